package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/node/alert"
	"truceline/publish/view"
	"truceline/treaty"
)

// Would catch a change of accord that is reported too late: one that lacks support, has failed, finds the node unready,
// or leaves keys to destroy.
func TestChangeOfAccord(t *testing.T) {
	t.Parallel()
	const day = 24 * 3600.
	next := treaty.HashOf([]byte("next"))
	supported := func(by ...treaty.Nation) func(*Status) {
		return func(s *Status) {
			s.Successors = []Successor{{
				Accord: next, From: treaty.TimeOf(at(3 * day)),
				DecideBy: treaty.TimeOf(at(2 * day)), Supporters: by,
			}}
		}
	}
	decided := func(a ...Accord) func(*Status) {
		return func(s *Status) {
			supported("AUT", "BEL", "CZE")(s)
			s.Successors[0].Decided, s.Accords = true, a
		}
	}
	joined := Accord{Accord: next, Runs: true}
	outside := Accord{Accord: next, Outside: true}
	for _, c := range []struct {
		history string
		happen  func(*Status)
		days    float64 // after noon
		want    string  // the kind, and "!" if it needs action
		words   string
	}{
		{
			"two days are left", supported("BEL", "CZE"), 0, "support-missing!",
			"2 of 4 nations support it, and 3 must. Missing: AUT, DNK",
		},
		{"there is more time", supported("BEL", "CZE"), -0.1, "", ""},
		{"f supporters raise no alarm", supported("BEL"), 0, "", ""},
		{"only this nation supports it", supported("AUT"), 1, "support-missing!", "BEL, CZE, DNK"},
		{"this nation has joined a successor without support", func(s *Status) {
			supported()(s)
			s.Accords = []Accord{joined}
		}, 1, "support-missing!", "0 of 4 nations support it"},
		{"too late", supported("AUT", "BEL"), 2, "change-failed!", "2 of 4 nations supported it in time, and 3 must"},
		{
			"failed long ago, still supported here", supported("AUT", "BEL"), 9, "change-failed!",
			"The present accord stays in force",
		},
		{"failed long ago, never supported here", supported("BEL", "CZE"), 9, "", ""},
		{"another is decided", func(s *Status) {
			decided(joined)(s)
			s.Successors = append(s.Successors,
				Successor{Accord: treaty.Hash{1}, From: 1, DecideBy: 1, Supporters: []treaty.Nation{"AUT"}})
		}, 0, "takeover", "its node is ready"},
		{"it is decided, and nobody has joined", decided(), 0, "successor!", "has not joined it"},
		{
			"the others have two days to join", decided(Accord{Accord: next, Runs: true, Wrong: "no quorum"}), 1,
			"takeover", "",
		},
		{
			"the others are late", decided(Accord{Accord: next, Runs: true, Wrong: "no quorum"}), 2, "successor!",
			"not ready: no quorum",
		},
		{
			"the successor's node cannot run", decided(Accord{Accord: next, Why: "no keys"}), 0, "successor!",
			"has a fault: no keys",
		},
		{
			"the successor has taken over", decided(Accord{Accord: next, Runs: true, Front: true, Wrong: "the disk"}),
			4, "", "",
		},
		{"this nation leaves", decided(outside), 0, "leaving", "AUT is not a member of it"},
		{"this nation has left", decided(outside), 33, "leaving", "took over at"},
		{"this node is no longer needed", func(s *Status) {
			decided(outside)(s)
			s.Network.Node.Margin, s.Peers[0].Connected, s.KeysAt = -2, false, "/k"
		}, 35, "accord-ended!", "this node is no longer needed"},
		{"an old accord's keys are here", func(s *Status) {
			s.Accords = []Accord{{Accord: next, Ended: true, KeysAt: "/k"}}
		}, 0, "accord-ended!", "its keys are still here"},
		{"an earlier accord has stalled", func(s *Status) {
			s.Founded, s.Accords = 2, []Accord{{Accord: next, From: 1, Runs: true, Stalled: "no quorum"}}
		}, 0, "earlier-stalled!", "cannot take late evidence: no quorum"},
		{"the next accord lacks a connection", func(s *Status) {
			s.Accords = []Accord{{Accord: next, From: treaty.TimeOf(at(day)), Away: []treaty.Nation{"EST"}}}
		}, 0, "successor-unconnected", "no connection yet with EST"},
		{"old keys are destroyed", func(s *Status) { s.Accords = []Accord{{Accord: next, Ended: true}} }, 0, "", ""},
	} {
		s := healthy()
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE", "DNK"} {
			s.Network.Members = append(s.Network.Members, view.Member{Nation: k})
		}
		c.happen(s)
		s.Silence = nil
		s.advance(c.days * day)
		all := Conditions(s, time.Time{})
		var got []string
		for _, k := range all {
			got = append(got, string(k.Kind))
			if needsAction(k) {
				got[len(got)-1] += "!"
			}
			if !strings.Contains(k.What, c.words) || k.Do == "" || !slices.Contains(alert.Kinds(), k.Kind) {
				t.Errorf("%s: %+v, want %q", c.history, k, c.words)
			}
			if k.Kind == alert.AccordEnded && !strings.Contains(k.Do, "node.key in /k") {
				t.Errorf("%s: the remedy does not name the keys: %s", c.history, k.Do)
			}
		}
		if g := strings.Join(got, ", "); g != c.want {
			t.Errorf("%s: got %q, want %q", c.history, g, c.want)
		}
	}
}
