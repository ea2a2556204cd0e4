package offline_test

import (
	"crypto/ed25519"
	"errors"
	"slices"
	"strings"
	"testing"

	"truceline/publish/offline"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a chain of links that leads from the trusted accord to a successor that was never decided, or fails to
// reach the one that was.
func TestWalk(t *testing.T) {
	first := treatytest.NewWith(4, treatytest.Consulting)
	second := treatytest.Next(first, 5, nil)
	third := treatytest.Next(second, 4, nil)
	rival := treatytest.Next(first, 4, func(a *treaty.Accord) { a.Name = "Rival" })
	one, two := first.LinkTo(second), second.LinkTo(third)
	changed := func(l *treaty.Link, change func(*treaty.Link)) *treaty.Link {
		c := *l
		change(&c)
		return &c
	}
	oldKey := treatytest.Next(first, 4, func(a *treaty.Accord) {
		a.Members[0].Keys[1].Public = first.Keys["AUT"].Cosign.Public().(ed25519.PublicKey)
	})
	for name, c := range map[string]struct {
		links []*treaty.Link
		want  []*treatytest.Fixture // the expected accords after the first
		sure  bool                  // the ledgers confirm all of them
		err   error
		text  string
	}{
		"nothing followed": {nil, nil, true, nil, ""},
		"two links in any order": {
			[]*treaty.Link{two, one, one},
			[]*treatytest.Fixture{second, third},
			true,
			nil, "",
		},
		"a missing link": {
			[]*treaty.Link{two},
			nil, false, offline.ErrMissing,
			"from accord " + first.Net.Digest.Short() + " on",
		},
		"a member that has not signed": {[]*treaty.Link{changed(one, func(l *treaty.Link) {
			l.Founding = second.Founding("AUT", "BEL", "CZE", "DNK")
		})}, nil, false, treaty.ErrIncomplete, "EST"},
		"another accord than was chosen": {[]*treaty.Link{changed(one, func(l *treaty.Link) {
			l.Founding = rival.Founding()
		})}, nil, false, treaty.ErrWrongAccord, "says that accord"},
		"an old key": {
			[]*treaty.Link{first.LinkTo(oldKey)},
			nil, false, treaty.ErrMalformed,
			"every member makes new keys",
		},
		"a decision that is not FINAL": {[]*treaty.Link{changed(one, func(l *treaty.Link) {
			l.Proof = l.Proof[:len(l.Proof)-300]
		})}, nil, false, treaty.ErrNotFinal, ""},
		"governments, for a dead network": {
			[]*treaty.Link{first.HandOver(second, 3), two},
			[]*treatytest.Fixture{second, third},
			false, nil, "",
		},
		"too few governments": {
			[]*treaty.Link{first.HandOver(second, 2)},
			nil, false, treaty.ErrNoQuorum,
			"2 governments",
		},
		"one government twice": {[]*treaty.Link{changed(first.HandOver(second, 2), func(l *treaty.Link) {
			l.Handovers = append(l.Handovers, l.Handovers[0])
		})}, nil, false, treaty.ErrNoQuorum, "2 governments"},
		"a checkpoint that never was": {[]*treaty.Link{changed(first.HandOver(second, 3), func(l *treaty.Link) {
			_, l.Checkpoint = first.Prove([]byte("other"), 3)
		})}, nil, false, treaty.ErrMalformed, ""},
		"the ledger against governments": {
			[]*treaty.Link{first.HandOver(rival, 3), one},
			[]*treatytest.Fixture{second},
			true, nil, "",
		},
		"governments against governments": {
			[]*treaty.Link{first.HandOver(rival, 3), first.HandOver(second, 3)},
			nil,
			false, treaty.ErrNoQuorum, "no file can decide",
		},
		"a bad link beside a good one": {
			[]*treaty.Link{first.HandOver(rival, 1), one},
			[]*treatytest.Fixture{second},
			true, nil, "",
		},
	} {
		h, err := offline.Walk(first.Net, c.links)
		if !errors.Is(err, c.err) || err != nil && !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: %v, want %v with %q", name, err, c.err, c.text)
		}
		if err != nil {
			continue
		}
		got, want := []treaty.Hash{}, []treaty.Hash{first.Net.Digest}
		for _, s := range h.Steps {
			got = append(got, s.Accord)
		}
		for _, f := range c.want {
			want = append(want, f.Net.Digest)
		}
		if !slices.Equal(got, want) || slices.ContainsFunc(h.Steps, func(s offline.Step) bool {
			return !s.Confirmed
		}) == c.sure {
			t.Errorf("%s: %+v", name, h.Steps)
		}
		if n, err := h.To(want[len(want)-1]); err != nil || n.Digest != want[len(want)-1] {
			t.Errorf("%s: the last: %v", name, err)
		}
		if _, err := h.To(treaty.HashOf(nil)); !errors.Is(err, offline.ErrMissing) {
			t.Errorf("%s: a stranger: %v", name, err)
		}
	}
}

// Would catch a history that is rejected because it also has links that precede the trusted accord.
func TestWalkFromTheMiddle(t *testing.T) {
	first := treatytest.New(4)
	second := treatytest.Next(first, 4, nil)
	third := treatytest.Next(second, 4, nil)
	h, err := offline.Walk(second.Net, []*treaty.Link{first.LinkTo(second), second.LinkTo(third)})
	if err != nil || len(h.Steps) != 2 || h.Last().Digest != third.Net.Digest {
		t.Errorf("%+v, %v", h, err)
	}
}
