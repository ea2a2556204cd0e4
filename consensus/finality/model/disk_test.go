package model

import (
	"fmt"
	"maps"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/datadriven"

	"truceline/internal/fullset"
)

// diskBugs are the names of the seeded bugs in testdata.
var diskBugs = map[string]DiskRules{
	"margin-of-one":     {ShortMargin: true},
	"q-1-replies":       {FewReplies: true},
	"backup-replies":    {BackupReplies: true},
	"discarded-entries": {DiscardEntries: true},
	"wish-without-lock": {Rules: Rules{Forgetful: true}},
}

func diskModel(t *testing.T, b DiskBound) *DiskModel {
	t.Helper()
	m, err := NewDiskModel(b)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// diskSearches runs a file of searches. One marked "long" is left out of short runs.
func diskSearches(t *testing.T, file string) {
	datadriven.RunTest(t, filepath.Join("testdata", file), func(t *testing.T, d *datadriven.TestData) string {
		if d.HasArg("long") && testing.Short() {
			return d.Expected
		}
		var b DiskBound
		d.ScanArgs(t, "nations", &b.Nations)
		d.ScanArgs(t, "heights", &b.Heights)
		d.ScanArgs(t, "rounds", &b.Rounds)
		d.ScanArgs(t, "disks", &b.Disks)
		var bug string
		if d.MaybeScanArgs(t, "bug", &bug) {
			b.Rules = diskBugs[bug]
		}
		m, err := NewDiskModel(b)
		if err != nil {
			return err.Error() + "\n"
		}
		res := m.Search()
		if (res.Violation == "" && res.Forgotten == 0) != (bug == "") { // so that -rewrite cannot accept it
			t.Errorf("%s: with bug %q the search finds %+v", d.Pos, bug, res)
		}
		out := fmt.Sprintf("%d states, %d steps\n", res.States, res.Steps)
		if res.Violation != "" {
			return out + res.Trace + "VIOLATION: " + res.Violation + "\n"
		}
		return out + fmt.Sprintf("no violation; a restored nation has voted again in %d states\n", res.Resumed)
	})
}

// Would catch a rule of backup mode or of rollbacks that lets the ledger fork or stall, and a model that could not see
// it: each seeded bug must lead to a violation, whose shortest run is in the file.
func TestLostDisks(t *testing.T) {
	fullset.InCI(t)
	diskSearches(t, "disks")
}

// TestLostDisksFullBound is TestLostDisks with wider bounds.
func TestLostDisksFullBound(t *testing.T) {
	fullset.Only(t, "a minute, and millions of states")
	if testing.Short() {
		t.Skip("too large for -short, which the race step uses")
	}
	diskSearches(t, "disks-full")
}

// Without a lost disk the nations must sign exactly what they can sign in Model. Would catch a DiskModel that has other
// voting rules than those that are compared with the real machine.
func TestIntactDisksFollowTheModel(t *testing.T) {
	m := diskModel(t, DiskBound{Nations: 4, Heights: 1, Rounds: 2})
	want := m.votes.collect(func(s State) State {
		for i := range s.nation {
			s.set(i, settled(0), 0)
		}
		return s
	})
	got := map[State]bool{}
	m.graph().walk(func(s *diskState, _ int) bool {
		signed, _ := s.statements()
		got[m.votes.canonical(signed)] = true
		return true
	})
	if !maps.Equal(got, want) {
		t.Errorf("the nations can sign %d sets of statements, but %d in Model", len(got), len(want))
	}
}

// A search without symmetry reduction must reach the same states, up to renaming. Would catch a renaming that mixes up
// the peers that have replied, and so hides or invents runs.
func TestDiskSymmetryLosesNothing(t *testing.T) {
	m := diskModel(t, DiskBound{Nations: 4, Heights: 2, Rounds: 1, Disks: 1, Rules: DiskRules{ShortMargin: true}})
	named := m.graph()
	named.canonical = func(s diskState) diskState { return s }
	reachable, want, got := map[diskState]bool{}, map[diskState]bool{}, map[diskState]bool{}
	named.walk(func(s *diskState, _ int) bool {
		reachable[*s], want[m.canonical(*s)] = true, true
		return true
	})
	m.graph().walk(func(s *diskState, _ int) bool {
		got[*s] = true
		if !reachable[*s] {
			t.Fatalf("no run leads to %+v", *s)
		}
		return true
	})
	for s := range want {
		if !hasRenaming(got, s) {
			t.Fatalf("the search misses %+v", s)
		}
	}
	if len(got)*3 > len(reachable) {
		t.Errorf("symmetry reduces %d states only to %d", len(reachable), len(got))
	}
}

// hasRenaming reports whether set contains s under any permutation of its three honest nations.
func hasRenaming(set map[diskState]bool, s diskState) bool {
	for k := range 6 { // alternating exchanges of neighbours pass through all six orders
		i, j := k%2, k%2+1
		s.nations[i], s.nations[j] = s.nations[j], s.nations[i]
		for x := range s.nations {
			if r := &s.nations[x].replied; *r>>i&1 != *r>>j&1 {
				*r ^= 1<<i | 1<<j
			}
		}
		if set[s] || set[s.withSwappedValues()] {
			return true
		}
	}
	return false
}
