package adversary

import (
	"bytes"
	"strings"
	"testing"

	"truceline/consensus/finality"
	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func self(f *treatytest.Fixture, i int) Self {
	k := f.Net.Nations()[i]
	return Self{Net: f.Net, Nation: k, Key: f.Keys[k].Treaty, Seed: 1}
}

// vote returns a finality frame with a prepare vote of nation i, as a node sends it.
func vote(t *testing.T, f *treatytest.Fixture, i int) []byte {
	t.Helper()
	raw, err := f.Signers[f.Net.Nations()[i]].SignVote(treaty.Vote{
		Height: 3, Step: treaty.StepPrepare,
		Checkpoint: treaty.Checkpoint{Size: 5, Root: treaty.HashOf([]byte("root")), Index: 7, Term: 1},
	})
	if err != nil {
		t.Fatal(err)
	}
	return append([]byte{1}, raw...)
}

// An equivocator's two votes must form a valid proof of misbehaviour, and one nation must receive both. Would catch an
// equivocator whose votes do not verify or concern different steps, which would test nothing.
func TestEquivocatorConvictsItself(t *testing.T) {
	f := treatytest.New(4)
	e := NewEquivocator(self(f, 0))
	frame := vote(t, f, 0)
	kinds := map[string]int{}
	var lie []byte
	for _, k := range f.Net.Nations()[1:] {
		out := e.Out(k, peer.Votes, frame)
		switch {
		case len(out) == 2:
			kinds["both"]++
			lie = out[1]
		case bytes.Equal(out[0], frame):
			kinds["true"]++
		default:
			kinds["false"]++
		}
	}
	if kinds["both"] != 1 || kinds["true"] != 1 || kinds["false"] != 1 {
		t.Fatalf("of three nations: %v", kinds)
	}
	var said [2][]byte
	for i, fr := range [][]byte{frame, lie} {
		m, err := finality.Open(f.Net, fr[1:])
		if err != nil {
			t.Fatal(err)
		}
		said[i] = f.Net.VoteMessage(m.Vote.Vote, m.Vote.Sig)
	}
	m, err := treaty.NewMisbehaviour(e.Nation, treaty.TwoVotes, said[0], said[1])
	if err == nil {
		_, err = f.Net.CheckMisbehaviour(m)
	}
	if err != nil {
		t.Error(err)
	}
}

// Would catch an equivocator that changes other nations' votes or other frames. An adversary has only its own key.
func TestEquivocatorLeavesOthersAlone(t *testing.T) {
	f := treatytest.New(4)
	e := NewEquivocator(self(f, 0))
	for _, frame := range [][]byte{vote(t, f, 1), {1}, {1, 2, 3}, {}} {
		for _, k := range f.Net.Nations()[1:] {
			if out := e.Out(k, peer.Votes, frame); len(out) != 1 || !bytes.Equal(out[0], frame) {
				t.Errorf("%x became %x", frame, out)
			}
		}
	}
}

// Would catch a combination of behaviours in which one of them has no effect.
func TestAll(t *testing.T) {
	f := treatytest.New(4)
	to := f.Net.Nations()[1]
	frame := vote(t, f, 0)
	for _, tc := range []struct {
		name   string
		all    All
		class  peer.Class
		frames int
		serve  bool
	}{
		{"nothing", nil, peer.Votes, 1, true},
		{"silent then equivocator", All{NewSilent(self(f, 0)), NewEquivocator(self(f, 0))}, peer.Votes, 0, false},
		{"withholder: votes", All{NewWithholder(self(f, 0), ""), NewPoisoner(self(f, 0))}, peer.Votes, 1, false},
		{"withholder: evidence", All{NewPoisoner(self(f, 0)), NewWithholder(self(f, 0), "")}, peer.Evidence, 0, false},
		{"withholder's friend", All{NewWithholder(self(f, 0), to)}, peer.Evidence, 1, true},
	} {
		if got := len(tc.all.Out(to, tc.class, frame)); got != tc.frames {
			t.Errorf("%s: %d frames, want %d", tc.name, got, tc.frames)
		}
		if got := tc.all.Serve(to); got != tc.serve {
			t.Errorf("%s: serves %t, want %t", tc.name, got, tc.serve)
		}
	}
	var _ node.Tamper = All{}
}

// A copycat's seal must carry another nation's digest, but the copycat's own window.
func TestCopycatCopies(t *testing.T) {
	f := treatytest.New(4)
	c := NewCopycat(self(f, 0))
	other := &treaty.Seal{Window: 9, Count: 2, Digest: treaty.HashOf([]byte("batch"))}
	r, err := f.Signers[f.Net.Nations()[1]].SignRecord(1, treatytest.Founded, other)
	if err != nil {
		t.Fatal(err)
	}
	if !c.In(f.Net.Nations()[1], peer.Records, r.Raw()) {
		t.Error("the record is not heard")
	}
	got := c.Author(&treaty.Seal{Window: 10}).(*treaty.Seal)
	if got.Window != 10 || got.Digest != other.Digest || got.Count != 2 || c.Copied() != 1 {
		t.Errorf("%+v", got)
	}
	if again := c.Author(&treaty.Seal{Window: 11}).(*treaty.Seal); !again.Digest.IsZero() {
		t.Errorf("copied twice: %+v", again)
	}
}

// Would catch a misspelt behaviour that is silently ignored, which would leave an exercise without its adversary.
func TestParseCast(t *testing.T) {
	f := treatytest.New(4)
	ks := f.Net.Nations()
	for _, good := range []string{
		"silent", "censor:" + string(ks[1]), "withholder",
		"withholder:" + string(ks[2]) + "+flooder+zombie",
	} {
		c, err := ParseCast(good, f.Net)
		if err != nil || c.String() != good {
			t.Errorf("%q is read as %q: %v", good, c, err)
		}
		if _, err := c.Play(self(f, 0)); err != nil {
			t.Errorf("%q: %v", good, err)
		}
	}
	for bad, want := range map[string]string{
		"":                           "is not a behaviour: use one of accuser",
		"Silent":                     "is not a behaviour",
		"censor":                     "needs a nation: write censor:NATION",
		"censor:XXX":                 "is not in the accord's roster",
		"censor:":                    "is not in the accord's roster",
		"silent:" + string(ks[1]):    "leave out",
		"silent+":                    "is not a behaviour",
		strings.Repeat("silent+", 9): "at most 8",
	} {
		if _, err := ParseCast(bad, f.Net); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", bad, err, want)
		}
	}
}
