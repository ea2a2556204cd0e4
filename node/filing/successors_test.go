package filing

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally/succession"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch support for an impossible successor: one that lacks signatures, has unknown rules, or starts too soon.
func TestCheckSupport(t *testing.T) {
	t.Parallel()
	first := treatytest.New(4)
	next := treatytest.Next(first, 5, nil)
	early := next.Net.Accord.Founded.Add(-first.Net.Accord.SuccessorLead())
	good := treaty.Support{Accord: next.Net.Digest, From: next.Net.Accord.Founded}
	decided := succession.New(first.Net)
	for i := range 3 {
		decided.Take(early, i, &good)
	}
	for name, c := range map[string]struct {
		founding []byte
		state    *succession.State
		own      treaty.Support
		now      treaty.Time
		want     string
	}{
		"good": {founding: next.Founding(), now: early},
		"an unwilling member": {
			founding: next.Founding("AUT", "BEL", "CZE", "DNK"), now: early,
			want: "EST: every member must sign",
		},
		"no successor": {
			founding: treatytest.New(5).Founding(), now: early,
			want: "names no accord that it follows",
		},
		"less than the lead time": {founding: next.Founding(), now: early.Add(time.Second), want: "1 minute before"},
		"supported already":       {founding: next.Founding(), own: good, now: early, want: "supports it already"},
		"after the decision": {
			founding: next.Founding(), state: decided, now: early,
			want: "continue with truceline node join",
		},
		"another is decided": {
			founding: treatytest.Next(first, 4, nil).Founding(), state: decided, now: early,
			want: "needs a successor of that accord",
		},
		"no support to retract": {now: early, want: "supports no successor"},
		"unknown rules": {founding: treatytest.Next(first, 5, func(a *treaty.Accord) {
			a.Policy.Rules = treaty.NewestRules + 1
		}).Founding(), now: early, want: "upgrade"},
		"no founding document": {founding: []byte("accord"), now: early, want: "founding document"},
	} {
		if c.state == nil {
			c.state = succession.New(first.Net)
		}
		b, _, err := checkSupport(first.Net.Accord, c.state, c.own, c.now, c.founding)
		switch {
		case c.want == "" && (err != nil || *b != good):
			t.Errorf("%s: %+v, %v", name, b, err)
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	b, _, err := checkSupport(first.Net.Accord, succession.New(first.Net), good, early, nil)
	if err != nil || *b != (treaty.Support{}) {
		t.Errorf("retracted support: %+v, %v", b, err)
	}
}

// Would catch a successor that no quorum can run, f nations that block a successor, and an error that does not name the
// nations that must upgrade.
func TestOutdatedNations(t *testing.T) {
	t.Parallel()
	net := treatytest.New(4).Net
	for _, c := range []struct {
		rules    uint32
		bel, cze *uint32
		want     string
	}{
		{0, new(uint32(1)), new(uint32(0)), "[CZE]"},
		{0, new(uint32(0)), new(uint32(0)), "[BEL CZE]"},
		{1, new(uint32(2)), new(uint32(1)), "[]"},
		{2, nil, new(uint32(1)), "[CZE]"},
		{2, new(uint32(1)), new(uint32(1)), "[BEL CZE]"},
	} {
		older, err := outdatedNations(c.rules, net,
			[]peer.PeerStatus{{Nation: "BEL", Rules: c.bel}, {Nation: "CZE", Rules: c.cze}, {Nation: "DNK"}})
		if fmt.Sprint(older) != c.want || (err != nil) != (len(older) > 1) {
			t.Errorf("%+v: %v, %v", c, older, err)
		}
		if err != nil && !strings.Contains(err.Error(), "BEL, CZE run versions") {
			t.Errorf("the error does not name the nations: %v", err)
		}
	}
}
