package raftlog_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/raftlog"
	"truceline/internal/fsck"
	"truceline/internal/kv"
)

// Each case damages one value. Would catch a log on which Raft cannot start but that Check passes, and a repair that
// erases this node's vote without backup mode.
func TestCheck(t *testing.T) {
	key := func(kind string, index byte) []byte { return append([]byte("r"+kind), 0, 0, 0, 0, 0, 0, 0, index) }
	for _, c := range []struct {
		name   string
		do     func(db kv.DB) error
		at     string
		backup bool
	}{
		{"nothing", func(kv.DB) error { return nil }, "", false},
		{"an entry", func(db kv.DB) error { return db.Set(key("l", 4), []byte("x"), nil) }, "entry 4", false},
		{"a gap", func(db kv.DB) error { return db.Delete(key("l", 4), nil) }, "entry 5", false},
		{"a term that falls", func(db kv.DB) error {
			v, closer, err := db.Get(key("l", 2))
			if err != nil {
				return err
			}
			defer func() { _ = closer.Close() }()
			return db.Set(key("l", 8), v, nil)
		}, "entry 8", false},
		{"a term of the future", func(db kv.DB) error {
			return db.Set([]byte("rsCurrentTerm"), key("", 1)[1:], nil)
		}, "entry 9", false},
		{"no term", func(db kv.DB) error { return db.Delete([]byte("rsCurrentTerm"), nil) }, "CurrentTerm", true},
		{"half a vote", func(db kv.DB) error {
			return db.Set([]byte("rsLastVoteTerm"), []byte("x"), nil)
		}, "LastVoteTerm", true},
		{"a value of nobody", func(db kv.DB) error { return db.Set([]byte("rsx"), nil, nil) }, "x", false},
	} {
		f := open(t, vfs.NewMem())
		fill(t, f, 1, 6, 1)
		fill(t, f, 7, 9, 2)
		if err := f.SetUint64([]byte("CurrentTerm"), 2); err != nil {
			t.Fatal(err)
		}
		if err := c.do(f.db); err != nil {
			t.Fatal(err)
		}
		var out fsck.Report
		if err := raftlog.Check(f.db, &out, nil); err != nil {
			t.Fatal(err)
		}
		switch {
		case c.at == "" && len(out.Findings) == 0:
		case len(out.Findings) != 1 || out.Findings[0].Key != c.at || out.Findings[0].Backup != c.backup ||
			(out.Findings[0].Remove == nil) != c.backup:
			t.Errorf("%s: %+v", c.name, out.Findings)
		}
		f.close(t)
	}
}
