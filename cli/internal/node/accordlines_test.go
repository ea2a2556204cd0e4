package node

import (
	"io"
	"strings"
	"testing"
	"time"

	"truceline/cli/internal/term"
	"truceline/node/status"
	"truceline/publish/view"
	"truceline/treaty"
)

// Would catch an accord that the status omits or wrongly shows as in force, and a leaving nation whose status reads
// "Nothing is wrong".
func TestStatusShowsAllAccords(t *testing.T) {
	now := time.Date(2027, 5, 1, 12, 0, 0, 0, time.UTC)
	in := func(days int) treaty.Time { return treaty.TimeOf(now.AddDate(0, 0, days)) }
	id := func(name string) treaty.Hash { return treaty.HashOf([]byte(name)) }
	s := &status.Status{
		Now: now, Founded: in(-10), Clock: status.Clock{Now: in(0), Speed: 1},
		Network: view.Network{
			Exercise: true, Accord: id("ours"), N: 4, F: 1, Quorum: 3,
			Node: view.Node{Nation: "AUT", Margin: 1},
		},
		Accords: []status.Accord{
			{Accord: id("next"), From: in(5), Runs: true},
			{Accord: id("ended"), From: in(-400), Ended: true},
			{Accord: id("before"), From: in(-90), Until: in(-10), Runs: true, Wrong: "the disk"},
			{Accord: id("damaged"), Why: "founding.cbor is missing"},
		},
		Successors: []status.Successor{
			{Accord: id("next"), From: in(5), DecideBy: in(4), Decided: true},
			{Accord: id("failed"), From: in(1), DecideBy: in(0), Supporters: []treaty.Nation{"BEL"}},
		},
	}
	lines := func() string {
		all := StatusLines(s, term.NewDisplay(io.Discard), now)
		for _, l := range all {
			if len(l) > statusWidth {
				t.Errorf("%d columns: %s", len(l), l)
			}
		}
		return strings.Join(strings.Fields(strings.Join(all, " ")), " ")
	}
	text := lines()
	for name, want := range map[string]string{
		"damaged": "cannot run", "ended": "has ended; its ledger can be read", "ours": "is in force accord",
		"before": "takes late evidence until 2027-05-22T12:00:00Z; see truceline node status --dir FOLDER/accords/" +
			id("before").Short() + "*",
		"next":   "takes over at 2027-05-06T12:00:00Z",
		"failed": "does not take over: 1 of 4 nations supported it, and 3 are needed",
	} {
		if want = "accord " + id(name).Short() + " " + want; !strings.Contains(text, want) {
			t.Errorf("%q is not in the status:\n%s", want, text)
		}
	}
	s.Accords = []status.Accord{{Accord: id("next"), From: in(5), Outside: true}}
	if text = lines(); !strings.Contains(text, "without AUT") || !strings.Contains(text, "keep it running") || strings.Contains(text, "Nothing is wrong") {
		t.Errorf("this nation leaves, and reads:\n%s", text)
	}
	s.Accords, s.Successors = []status.Accord{{Accord: id("before"), From: in(-10), Runs: true}}, nil
	s.Network.Accord, s.Founded = id("next"), in(5)
	if text = lines(); !strings.Contains(text, "accord "+id("next").Short()+" is to begin at 2027-05-06T12:00:00Z") {
		t.Errorf("the next accord's node says:\n%s", text)
	}
	s.Accords = nil
	if text = lines(); strings.Count(text, "accord ") != 1 || !strings.Contains(text, "Nothing is wrong") {
		t.Errorf("with one accord:\n%s", text)
	}
}
