package finality

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func signed(t testing.TB, fix *treatytest.Fixture, i int, typ treaty.ContentType, v any) []byte {
	t.Helper()
	raw, err := fix.Signers[fix.Net.Nations()[i]].Sign(typ, treaty.Encode(v))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// prepareCertificate returns a valid certificate of q signed prepares.
func prepareCertificate(
	t testing.TB, fix *treatytest.Fixture, height, round uint64, c treaty.Checkpoint,
) *treaty.Certificate {
	t.Helper()
	v := treaty.Vote{Height: height, Round: round, Step: treaty.StepPrepare, Checkpoint: c}
	cert := &treaty.Certificate{Height: height, Round: round, Step: v.Step, Checkpoint: c}
	for i := range fix.Net.Q {
		msg, err := Open(fix.Net, signed(t, fix, i, treaty.TypeVote, v))
		if err != nil {
			t.Fatal(err)
		}
		cert.Sigs = append(cert.Sigs, msg.Vote.Sig)
	}
	return cert
}

// Every malformed message, and every message with invalid contents, must be refused with the right kind of error. Would
// catch a check dropped from Parse, Finish or checkPrepared.
func TestOpenRefuses(t *testing.T) {
	fix := treatytest.New(4)
	c := point(2, false)
	good := prepareCertificate(t, fix, 1, 0, c)
	bent := func(f func(c *treaty.Certificate)) *treaty.Certificate {
		x := *good
		x.Sigs = append([]treaty.VoteSig(nil), good.Sigs...)
		f(&x)
		return &x
	}
	vote := treaty.Vote{Height: 1, Step: treaty.StepPrepare, Checkpoint: c}
	change := func(f func(v *treaty.Vote)) []byte {
		v := vote
		f(&v)
		return signed(t, fix, 0, treaty.TypeVote, v)
	}
	roundChange := func(c *treaty.Certificate) []byte {
		return signed(t, fix, 0, treaty.TypeRoundChange, treaty.RoundChange{Height: 1, Round: 2, Prepared: c})
	}
	proposal := func(ws ...[]byte) []byte {
		return signed(t, fix, 0, treaty.TypeProposal, treaty.Proposal{Height: 1, Round: 2, Checkpoint: c, RoundChanges: ws})
	}
	flip := func(raw []byte) []byte {
		raw = bytes.Clone(raw)
		raw[len(raw)-1] ^= 1
		return raw
	}
	ok := signed(t, fix, 0, treaty.TypeVote, vote)
	stranger := treatytest.New(5)
	other := treatytest.NewWith(4, func(a *treaty.Accord) { a.Name = "Another line" })
	for _, k := range []struct {
		name string
		raw  []byte
		want error
	}{
		{"nothing", nil, treaty.ErrMalformed},
		{"not CBOR", []byte("hello"), treaty.ErrMalformed},
		{"cut short", ok[:len(ok)-1], treaty.ErrMalformed},
		{"a byte too many", append(bytes.Clone(ok), 0), treaty.ErrMalformed},
		{"too large", bytes.Repeat([]byte{0}, treaty.MaxVote+1), treaty.ErrTooLarge},
		{"a bad signature", flip(ok), treaty.ErrBadSignature},
		{
			"another kind of statement", signed(t, fix, 0, treaty.TypeVote, treaty.Status{Height: 1}),
			treaty.ErrMalformed,
		},
		{"vote of no step", change(func(v *treaty.Vote) { v.Step = 0 }), treaty.ErrMalformed},
		{"vote of step 3", change(func(v *treaty.Vote) { v.Step = 3 }), treaty.ErrMalformed},
		{"vote at height 0", change(func(v *treaty.Vote) { v.Height = 0 }), treaty.ErrMalformed},
		{"vote in round 2^41", change(func(v *treaty.Vote) { v.Round = 1 << 41 }), treaty.ErrMalformed},
		{"vote for nothing", change(func(v *treaty.Vote) { v.Checkpoint.Size = 0 }), treaty.ErrMalformed},
		{"prepare that rests on something", change(func(v *treaty.Vote) { v.Prepared = c.Root }), treaty.ErrMalformed},
		{"commit that rests on nothing", change(func(v *treaty.Vote) {
			v.Step = treaty.StepCommit
		}), treaty.ErrMalformed},
		{"wish at height 0", signed(t, fix, 0, treaty.TypeRoundChange, treaty.RoundChange{Round: 1}), treaty.ErrMalformed},
		{"wish for round 0", signed(t, fix, 0, treaty.TypeRoundChange, treaty.RoundChange{Height: 1}), treaty.ErrMalformed},
		{"lock of another height", roundChange(prepareCertificate(t, fix, 2, 0, c)), treaty.ErrMalformed},
		{"lock of the wish's own round", roundChange(prepareCertificate(t, fix, 1, 2, c)), treaty.ErrMalformed},
		{"lock that is a commit certificate", roundChange(bent(func(c *treaty.Certificate) {
			c.Step = treaty.StepCommit
		})), treaty.ErrMalformed},
		{"lock short of a signature", roundChange(bent(func(c *treaty.Certificate) {
			c.Sigs = c.Sigs[1:]
		})), treaty.ErrNoQuorum},
		{"lock with one signature twice", roundChange(bent(func(c *treaty.Certificate) {
			c.Sigs[1] = c.Sigs[0]
		})), treaty.ErrMalformed},
		{"lock for something else", roundChange(bent(func(c *treaty.Certificate) {
			c.Checkpoint = point(3, false)
		})), treaty.ErrBadSignature},
		{"lock of another round", roundChange(bent(func(c *treaty.Certificate) { c.Round = 1 })), treaty.ErrBadSignature},
		{"proposal with a vote for a wish", proposal(ok), treaty.ErrMalformed},
		{"proposal with a bad wish", proposal(flip(roundChange(good))), treaty.ErrBadSignature},
		{"proposal with a wish whose lock is short", proposal(roundChange(bent(func(c *treaty.Certificate) {
			c.Sigs = c.Sigs[1:]
		}))), treaty.ErrNoQuorum},
		{"proposal with two wishes of one nation", proposal(roundChange(good), roundChange(nil)), treaty.ErrMalformed},
		{
			"proposal with a wish for another round",
			proposal(signed(t, fix, 1, treaty.TypeRoundChange, treaty.RoundChange{Height: 1, Round: 3})), treaty.ErrMalformed,
		},
		{"proposal with 41 wishes", proposal(make([][]byte, treaty.MaxNations+1)...), treaty.ErrTooLarge},
		{"vote of a stranger", signed(t, stranger, 4, treaty.TypeVote, vote), nil},
		{"vote under another accord", signed(t, other, 0, treaty.TypeVote, vote), nil},
		{"a record's type", signed(t, fix, 0, treaty.TypeRemark, vote), treaty.ErrMalformed},
	} {
		_, err := Open(fix.Net, k.raw)
		if err == nil || k.want != nil && !errors.Is(err, k.want) {
			t.Errorf("%s: got %v, want %v", k.name, err, k.want)
		}
	}
	second := signed(t, fix, 1, treaty.TypeRoundChange, treaty.RoundChange{Height: 1, Round: 2, Prepared: good})
	for name, raw := range map[string][]byte{
		"vote": ok, "wish": roundChange(good), "wish without a lock": roundChange(nil),
		"proposal": proposal(roundChange(good), second),
	} {
		if _, err := Open(fix.Net, raw); err != nil {
			t.Errorf("a good %s is refused: %v", name, err)
		}
	}
}

// Would catch a machine that accepts a proposal justified by valid round changes for another height.
func TestProposalWithRoundChangesOfAnotherHeight(t *testing.T) {
	w, err := newWorld(4, time.Second, false)
	if err != nil {
		t.Fatal(err)
	}
	m := w.nodes[0].m
	p := &Proposal{Proposal: treaty.Proposal{Height: 1, Round: 1, Checkpoint: point(1, false)}}
	for _, s := range w.nodes[1:] {
		p.Opened = append(p.Opened, SignedRoundChange{RoundChange: treaty.RoundChange{Height: 1, Round: 1}, From: s.nation})
	}
	if !m.justified(p) {
		t.Fatal("q wishes of its round justify a proposal")
	}
	p.Opened[2].Height = 2
	if m.justified(p) {
		t.Error("a wish of another height counts")
	}
	p.Opened[2] = p.Opened[1]
	if m.justified(p) {
		t.Error("a wish counts twice")
	}
}

// Would catch a voting state that does not decode exactly, and a lenient decoder. A node that cannot read its votes
// must not vote.
func TestStateIsStrict(t *testing.T) {
	fix := treatytest.New(40) // 40 nations give the largest certificate
	c := point(2, false)
	s := &State{
		Height: 1, Round: 5, Prepared: &Cast{Round: 4, Checkpoint: c},
		Committed: &Cast{Round: 3, Checkpoint: c, Prepared: c.Root}, Lock: prepareCertificate(t, fix, 1, 3, c),
	}
	b := s.Encode()
	again, err := DecodeState(b)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(again.Encode(), b) || again.Lock.Digest() != s.Lock.Digest() || *again.Prepared != *s.Prepared ||
		*again.Committed != *s.Committed {
		t.Errorf("came back as %+v", again)
	}
	for cut := range b {
		if _, err := DecodeState(b[:cut]); err == nil {
			t.Fatalf("%d of %d bytes are taken for a state", cut, len(b))
		}
	}
	for name, bad := range map[string][]byte{
		"trailing byte": append(bytes.Clone(b), 0),
		"unknown field": {0xa1, 0x09, 0x01}, "field twice": {0xa2, 0x01, 0x01, 0x01, 0x01},
		"long form": {0xa1, 0x01, 0x18, 0x01},
	} {
		if _, err := DecodeState(bad); err == nil || !strings.Contains(err.Error(), "must not vote") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Would catch a node that votes after its store was rolled back, before it has regained the height of its last vote.
func TestNewRefusesRolledBackStore(t *testing.T) {
	fix := treatytest.New(4)
	cfg := Config{
		Net: fix.Net, Self: fix.Net.Nations()[0], View: &seat{}, Timeout: time.Second,
		State: &State{Height: 3, Round: 1},
	}
	m, err := New(cfg, 0)
	if err != nil {
		t.Fatal(err)
	}
	for height := uint64(1); height < 3; height++ {
		if !m.Muted() || m.Height() != height {
			t.Errorf("at height %d (wanted %d) it may vote, and has voted at 3", m.Height(), height)
		}
		for _, e := range append(m.Advance(0), m.Tick(time.Hour)...) {
			if e.Persist != nil || e.Say != nil && (e.Say.Vote != nil || e.Say.RoundChange != nil || e.Say.Proposal != nil) {
				t.Errorf("at height %d it said %+v", height, e)
			}
		}
		m.Settled(0, &treaty.Certificate{
			Height: height, Step: treaty.StepCommit,
			Checkpoint: treaty.Checkpoint{Size: height},
		}, nil)
	}
	if m.Muted() || m.state.Round != 1 {
		t.Errorf("at height %d it must go on where it was: %+v", m.Height(), m.state)
	}
	if err := (Config{Self: "XXX"}).Validate(); err == nil || strings.Count(err.Error(), "\n") != 1 {
		t.Errorf("Validate must report both problems, got: %v", err)
	}
}

// At each height every nation proposes once in n rounds, and over many heights each comes first about equally often.
// Would catch an order that depends on names or on the leader, or that a nation could influence.
func TestProposersTakeTurns(t *testing.T) {
	for _, n := range []int{4, 7, 35} {
		m := &Machine{cfg: Config{Net: treatytest.New(n).Net}}
		first := map[treaty.Nation]int{}
		heights := uint64(60 * n)
		for h := uint64(1); h <= heights; h++ {
			first[m.Proposer(h, 0)]++
			if h > 20 {
				continue
			}
			turn := map[treaty.Nation]bool{}
			for r := range uint64(n) {
				turn[m.Proposer(h, r)] = true
				if m.Proposer(h, r) != m.Proposer(h, r+uint64(n)) {
					t.Fatalf("n=%d height %d: the order changes after %d rounds", n, h, n)
				}
			}
			if len(turn) != n {
				t.Fatalf("n=%d height %d: %d nations propose in %d rounds", n, h, len(turn), n)
			}
		}
		for _, k := range m.cfg.Net.Nations() { // 60 expected, standard deviation under 8
			if c := first[k]; c < 25 || c > 95 {
				t.Errorf("n=%d: %s comes first at %d of %d heights", n, k, c, heights)
			}
		}
	}
}

// FuzzOpen passes arbitrary bytes to Parse and Finish. Would catch a panic, and an accepted message that was not
// signed.
func FuzzOpen(f *testing.F) {
	fix := treatytest.New(4)
	c := point(2, false)
	good := prepareCertificate(f, fix, 1, 0, c)
	w := signed(f, fix, 1, treaty.TypeRoundChange, treaty.RoundChange{Height: 1, Round: 2, Prepared: good})
	for typ, v := range map[treaty.ContentType]any{
		treaty.TypeStatus:      treaty.Status{Height: 1, Frontier: c},
		treaty.TypeRoundChange: treaty.RoundChange{Height: 1, Round: 2, Prepared: good},
		treaty.TypeVote:        treaty.Vote{Height: 1, Step: treaty.StepPrepare, Checkpoint: c},
		treaty.TypeProposal:    treaty.Proposal{Height: 1, Round: 2, Checkpoint: c, RoundChanges: [][]byte{w, w}},
	} {
		f.Add(signed(f, fix, 0, typ, v))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		o, err := Parse(raw)
		if err != nil {
			return
		}
		msg, err := o.Finish(fix.Net)
		if err != nil {
			return
		}
		set := 0
		for _, is := range []bool{msg.Status != nil, msg.Proposal != nil, msg.Vote != nil, msg.RoundChange != nil} {
			if is {
				set++
			}
		}
		if set != 1 || msg.From == "" || fmt.Sprint(o.Height) != fmt.Sprint(heightOf(msg)) {
			t.Errorf("a message of %d kinds from %q at height %d", set, msg.From, o.Height)
		}
	})
}

// FuzzDecodeState passes arbitrary bytes to DecodeState. An accepted state must encode to the same bytes.
func FuzzDecodeState(f *testing.F) {
	f.Add((&State{Height: 1, Round: 2, Prepared: &Cast{Checkpoint: point(1, false)}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, err := DecodeState(b); err == nil && !bytes.Equal(s.Encode(), b) {
			t.Errorf("%x is taken for a state that encodes to %x", b, s.Encode())
		}
	})
}
