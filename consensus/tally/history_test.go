package tally_test

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"

	"github.com/cockroachdb/datadriven"
)

// start is second 0 of every history: a multiple of the window.
var start = treaty.TimeOf(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

// history drives one tally with the script language that testdata/README describes.
type history struct {
	*treatytest.Fixture
	state   *tally.State
	applied []*treaty.Record
	leaves  []*treaty.Record
	seq     map[treaty.Nation]uint64
	last    map[treaty.Nation]treaty.Hash // last accepted seal
	ids     map[string]treaty.Hash
	names   map[treaty.Hash]string
	stamp   map[treaty.Nation]treaty.Time
	records map[string]*treaty.Record
	verdict int
	// verdicts holds all verdicts so far, by their names V1, V2 and so on.
	verdicts map[string]*treaty.Verdict
	earlier  map[string][]byte // the predecessor accord's entries, by their names P1, P2 and so on
	latest   treaty.Hash       // the id of the latest consultation
}

func newHistory(n int, change func(*treaty.Accord)) *history {
	f := treatytest.NewWith(n, change)
	return &history{
		Fixture: f, state: tally.New(f.Net), seq: map[treaty.Nation]uint64{}, last: map[treaty.Nation]treaty.Hash{},
		ids: map[string]treaty.Hash{}, names: map[treaty.Hash]string{}, stamp: map[treaty.Nation]treaty.Time{},
		records: map[string]*treaty.Record{}, verdicts: map[string]*treaty.Verdict{},
	}
}

// inherit makes the verdicts of the predecessor accord's history available by name.
func (h *history) inherit(before *history) {
	h.earlier = map[string][]byte{}
	for name, v := range before.verdicts {
		name, entry := "P"+name[1:], before.Net.VerdictEntry(v)
		h.earlier[name], h.names[treaty.HashOf(entry)] = entry, name
	}
}

// TestHistories checks the guarantees of the package comment against the readable scripts in testdata/histories.
func TestHistories(t *testing.T) {
	datadriven.Walk(t, "testdata/histories", func(t *testing.T, path string) {
		var h *history
		var digests strings.Builder
		end := func(t *testing.T) {
			if h != nil {
				fmt.Fprintf(&digests, "rules %d: %x\n", h.Net.Accord.Policy.Rules, h.checkReplays(t))
			}
		}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "network":
				end(t)
				before := h
				n, change := networkOf(t, d)
				h = newHistory(n, func(a *treaty.Accord) {
					change(a)
					if d.HasArg("follows") {
						a.Follows, a.Epoch = before.Net.Digest, before.Net.Accord.Epoch+1
					}
				})
				if before != nil {
					h.inherit(before)
				}
				return fmt.Sprintf("n=%d f=%d q=%d\n", h.Net.N, h.Net.F, h.Net.Q)
			case "run":
				var b strings.Builder
				for _, line := range strings.Split(d.Input, "\n") {
					if f := strings.Fields(line); len(f) > 0 && !strings.HasPrefix(line, "#") {
						out, err := h.run(f)
						if err != nil {
							d.Fatalf(t, "%s: %v", line, err)
						}
						b.WriteString(out)
					}
				}
				return b.String()
			case "state":
				return h.state.Describe(h.name)
			case "published":
				return fmt.Sprintf("%d entries\n", h.state.Published())
			}
			d.Fatalf(t, "unknown directive %s", d.Cmd)
			return ""
		})
		end(t)
		checkDigests(t, filepath.Join("testdata/digests", filepath.Base(path)), digests.String())
	})
}

// checkDigests compares the digests of a file's histories with the stored ones. It would catch a renumbered key or any
// other change to the state's bytes, after which a node could not read the state that a release has stored.
func checkDigests(t *testing.T, path, got string) {
	t.Helper()
	if flag.Lookup("rewrite").Value.String() == "true" {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || string(want) != got {
		t.Errorf("%s differs (%v). If the history is new or edited, use -rewrite. Otherwise the stored format has "+
			"changed.\ngot:\n%swant:\n%s", path, err, got, want)
	}
}

func networkOf(t *testing.T, d *datadriven.TestData) (int, func(*treaty.Accord)) {
	n, res, one, rules, real, consulting := 4, 0, 3, 0, d.HasArg("real"), d.HasArg("consulting")
	d.ScanArgs(t, "n", &n)
	d.MaybeScanArgs(t, "resilience", &res)
	d.MaybeScanArgs(t, "one_modality", &one)
	d.MaybeScanArgs(t, "rules", &rules)
	return n, func(a *treaty.Accord) {
		a.Policy.Resilience, a.Policy.OneModalityNations, a.Policy.Rules = uint32(res), uint32(one), uint32(rules)
		if d.HasArg("findings") {
			a.Policy.Publish = treaty.PublishFindings
		}
		if real {
			a.Exercise, a.Origin = false, "verdicts.test/1"
		}
		if consulting {
			treatytest.Consulting(a)
		}
		if d.HasArg("inquiries") {
			treatytest.Inquiring(a)
			a.Policy.Rules = max(a.Policy.Rules, uint32(rules))
		}
		if d.HasArg("watchers") {
			a.Stretches = []treaty.Stretch{
				{ID: "west", ToMm: 70e6, Watchers: treaty.ListOf(treatytest.Names[:4]...)},
				{ID: "east", FromMm: 70e6, ToMm: 120e6, Watchers: treaty.ListOf(treatytest.Names[2:8]...), Resilience: 2},
			}
		}
		heavy := a.Clauses[2].Classes
		a.Clauses = append(a.Clauses,
			treaty.Clause{
				ID: "1.2.1", Text: "No howitzers\nat all.", Act: treaty.ActFire, Classes: heavy, Severity: 5,
				From: a.Founded,
			},
			treaty.Clause{
				ID: "1.2.2", Text: "No mortars.", Act: treaty.ActFire, Classes: heavy, Severity: 5,
				From: a.Founded,
			},
			treaty.Clause{
				ID: "2", Text: "Old rule.", Act: treaty.ActFire, Classes: heavy, From: a.Founded,
				Until: a.Founded.Add(time.Hour),
			})
		if d.HasArg("flights") {
			a.Clauses = append(a.Clauses,
				treaty.Clause{ID: "6", Text: "Nothing flies over.", Act: treaty.ActPassage, From: a.Founded},
				treaty.Clause{ID: "7", Text: "No strike.", Act: treaty.ActStrike, From: a.Founded})
		}
		if d.HasArg("origin") {
			a.Clauses = append(a.Clauses,
				treaty.Clause{ID: "8", Text: "No strike.", Act: treaty.ActStrike, By: treaty.ByOrigin, From: a.Founded})
		}
	}
}

func (h *history) name(id treaty.Hash) string {
	if id.IsZero() {
		return "none"
	}
	if s, ok := h.names[id]; ok {
		return s
	}
	return id.Short()
}

// checkReplays checks that applying the records again changes nothing. It also checks that three more tallies end with
// the same bytes: one reloaded after every record, one cloned after every record, and one that sees only the leaves.
// It returns a digest of the states after every record, since some fields are present only for a while.
func (h *history) checkReplays(t *testing.T) []byte {
	t.Helper()
	want := h.state.Encode()
	for _, r := range h.applied {
		if r.Seq > h.state.LastSeq(r.Nation) {
			continue // refused for a gap and never taken
		}
		if res := h.state.Apply(r); res.Taken || !res.Duplicate || len(res.Derived) > 0 {
			t.Errorf("replay of %s is not a no-op: %+v", h.name(r.ID), res)
		}
	}
	if !bytes.Equal(h.state.Encode(), want) {
		t.Error("replaying the history changed the state")
	}
	stored, cloned, leaves := tally.New(h.Net), tally.New(h.Net), tally.New(h.Net)
	digest := sha256.New()
	for i, r := range h.applied {
		a, b := stored.Apply(r), cloned.Apply(r)
		if fmt.Sprint(a) != fmt.Sprint(b) {
			t.Errorf("record %d: %+v after decoding, %+v after cloning", i, a, b)
		}
		encoded := stored.Encode()
		digest.Write(encoded)
		var err error
		if stored, err = tally.Decode(h.Net, encoded); err != nil {
			t.Fatalf("after record %d: %v", i, err)
		}
		cloned = cloned.Clone()
	}
	for _, r := range h.leaves {
		if !leaves.Apply(r).Taken {
			t.Errorf("leaf %s is not taken in a replay of the ledger", h.name(r.ID))
		}
	}
	for what, s := range map[string]*tally.State{"decoded": stored, "cloned": cloned, "leaves only": leaves} {
		if !bytes.Equal(s.Encode(), want) {
			t.Errorf("%s: another state:\n%s\nwant:\n%s", what, s.Describe(h.name), h.state.Describe(h.name))
		}
	}
	return digest.Sum(nil)
}
