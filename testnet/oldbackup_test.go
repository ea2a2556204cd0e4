//go:build linux

package testnet_test

import (
	"os"
	"path/filepath"
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet"
	"truceline/treaty"
)

// Would catch a nation that contradicts itself after its data is restored from an old backup.
func TestOldBackup(t *testing.T) {
	fullset.Only(t, "starts processes")
	l := newLab(t, 5, "")
	l.oldBackup()
	l.end()
}

// oldBackup restarts a nation from an old copy of its data, which lacks its latest signatures. The node must detect
// that, sign nothing contradictory, and rejoin. No background records are submitted, because any that only the lost
// disk held would be lost.
func (l *lab) oldBackup() {
	t := l.t
	t.Helper()
	s := l.honest[2]
	data := filepath.Join(s.Dir, testnet.DataName)
	must(t, l.p.Stop(t.Context(), s))
	run(t, "cp", "-a", data, data+".old")
	must(t, l.p.Restart(t.Context(), s))
	l.expectFinality("a backup is taken", l.honest)
	must(t, l.p.Kill(t.Context(), s))
	must(t, os.Rename(data, data+".lost"))
	must(t, os.Rename(data+".old", data))
	l.forget(s)
	must(t, l.p.Restart(t.Context(), s))
	l.expectFinality("an old backup in its place: the others", l.others(s.Nation))
	l.expectFinality("it is back", l.honest)
}

// forget makes the lab read a nation's ledger from the start again, because the restored ledger is shorter.
func (l *lab) forget(s testnet.Seat) {
	r := l.seen[s.Nation]
	r.size, r.ids = 0, map[treaty.Hash]bool{}
}
