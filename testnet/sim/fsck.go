package sim

import (
	"log/slog"
	"slices"
	"strings"

	"truceline/internal/fsck"
	"truceline/node/backup"
	"truceline/treaty"
)

// fsckAll runs fsck on every node's disk. Call it after End. Fsck must find no problem at an honest nation, whatever
// faults occurred. Problems at a hostile nation are tolerated, because its attack code may have signed records that its
// node never stored.
func (w *World) fsckAll() {
	w.t.Helper()
	for _, s := range w.seats {
		findings, err := w.unexcusedDamage(s)
		if err != nil || len(findings) > 0 && s.tamper == nil {
			w.t.Errorf("VIOLATION: fsck of %s: %+v, %v", s.nation, findings, err)
		}
	}
}

// unexcusedDamage returns what fsck finds on a nation's disk. It leaves out an exhibit whose only copy was on a disk
// that has been replaced, because only its officer can restore that (docs/operators/recovery.md).
func (w *World) unexcusedDamage(s *seat) ([]fsck.Finding, error) {
	report, err := backup.Fsck(backup.FsckConfig{
		Dir: "/data", FS: s.disk.mem, Net: w.Net, Nation: s.nation, Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(report.Findings, func(f fsck.Finding) bool {
		return s.newDisk && f.Store == "exhibits" && !w.honestNationHolds(f.Key)
	}), nil
}

// honestNationHolds reports whether an honest nation's disk has the content of the exhibit that a finding's key names.
func (w *World) honestNationHolds(key string) bool {
	for _, i := range w.honest() {
		names, _ := w.seats[i].disk.mem.List("/data/exhibits") // the folder is missing until it has a file
		for _, name := range names {
			var hash treaty.Hash
			if hash.UnmarshalText([]byte(name)) == nil && strings.Contains(key, hash.Short()) {
				return true
			}
		}
	}
	return false
}
