package sim

import (
	"log/slog"

	"truceline/node"
)

// fsckAll runs fsck on every node's disk. Call it after End. Fsck must find no problem at an honest nation, whatever
// faults occurred. Problems at a hostile nation are tolerated, because its attack code may have signed records that its
// node never stored.
func (w *World) fsckAll() {
	w.t.Helper()
	for _, s := range w.seats {
		report, err := node.Fsck(node.FsckConfig{
			Dir: "/data", FS: s.disk.mem, Net: w.Net, Nation: s.nation, Log: slog.New(slog.DiscardHandler),
		})
		if err != nil || len(report.Findings) > 0 && s.tamper == nil {
			w.t.Errorf("VIOLATION: fsck of %s: %+v, %v", s.nation, report, err)
		}
	}
}
