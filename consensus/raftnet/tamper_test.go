//lint:file-ignore SA1019 Raft still reads a request's deprecated identity fields, so they are checked too

package raftnet

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"truceline/treaty"
)

// Would catch a Message that is encoded wrongly, so that an exercise's hostile member would not perform its intended
// attack.
func TestMessages(t *testing.T) {
	for _, m := range []*Message{
		{
			Kind: Append, From: "BEL", Term: 7, Index: 5, IndexTerm: 3, Commit: 4,
			Entries: []LogEntry{{99, 1 << 50, []byte("x")}, {5, 0, []byte("y")}},
		},
		{Kind: Append, From: "BEL", Term: 7},
		{Kind: Snapshot, From: "BEL", Term: 7, Index: 5, IndexTerm: 3, Config: []byte("c"), Data: []byte("d")},
		{Kind: Append + 1, Term: 7, Index: 5, Yes: true},
		{Kind: Snapshot + 1, Term: 7, Yes: true},
	} {
		b, err := m.Frame()
		if err != nil {
			t.Errorf("%+v: %v", m, err)
			continue
		}
		if got, err := ReadMessage(b); err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("%+v came back as %+v, %v", m, got, err)
		}
	}
	for _, b := range [][]byte{nil, {1, 2, 3}, {0, 0, 0, 1, 77}, {0, 0, 0, 1, byte(Append)}} {
		if m, err := ReadMessage(b); err == nil {
			t.Errorf("%x was read as %+v", b, m)
		}
	}
	if b := RosterBytes(fix.Net); len(raft.DecodeConfiguration(b).Servers) != fix.Net.N {
		t.Errorf("the roster is %x", b)
	}
}

// Would catch a Tamper that is accepted outside an exercise.
func TestTamperInExercisesOnly(t *testing.T) {
	real := *fix.Net.Accord
	real.Exercise, real.Origin = false, strings.TrimPrefix(real.Origin, "EXERCISE")
	net := *fix.Net
	net.Accord = &real
	for n, refused := range map[*treaty.Network]bool{fix.Net: false, &net: true} {
		err := (&Config{Net: n, Tamper: struct{ Tamper }{}}).Validate()
		if err == nil || refused != bytes.Contains([]byte(err.Error()), []byte("Tamper")) {
			t.Errorf("exercise %t: %v", n.Accord.Exercise, err)
		}
	}
}
