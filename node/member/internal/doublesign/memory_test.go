package doublesign

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"truceline/consensus/finality"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// signer makes the signed statements that a reply can contain.
type signer struct {
	f *treatytest.Fixture
	t testing.TB
}

func (r signer) signed(by treaty.Nation, t treaty.ContentType, v any) []byte {
	raw, err := r.f.Signers[by].Sign(t, treaty.Encode(v))
	if err != nil {
		r.t.Fatal(err)
	}
	return raw
}

func (r signer) vote(by treaty.Nation, step treaty.Step, height, round uint64, what string) []byte {
	v := treaty.Vote{Height: height, Round: round, Step: step, Checkpoint: checkpointOf(what)}
	if step == treaty.StepCommit {
		v.Prepared = treaty.HashOf([]byte("q prepares"))
	}
	return r.signed(by, treaty.TypeVote, v)
}

func (r signer) roundChange(by treaty.Nation, height, round uint64) []byte {
	return r.signed(by, treaty.TypeRoundChange, treaty.RoundChange{Height: height, Round: round})
}

func (r signer) record(by treaty.Nation, seq uint64) []byte {
	rec, err := r.f.Signers[by].SignRecord(seq, treaty.TimeOf(time.Unix(1_700_000_000, 0)),
		&treaty.Remark{Text: "said before"})
	if err != nil {
		r.t.Fatal(err)
	}
	return rec.Raw()
}

func (r signer) certificate(step treaty.Step, height uint64, by ...treaty.Nation) []byte {
	c := treaty.Certificate{Height: height, Step: step, Checkpoint: checkpointOf("certified")}
	for _, k := range by {
		raw := r.vote(k, step, height, 0, "certified")
		s, err := treaty.ParseSigned(raw, treaty.MaxVote)
		if err != nil {
			r.t.Fatal(err)
		}
		var v treaty.Vote
		if err := treaty.Decode(s.Payload, treaty.MaxVote, &v); err != nil {
			r.t.Fatal(err)
		}
		c.Sigs = append(c.Sigs, treaty.VoteSigOf(s, v))
	}
	return treaty.Encode(&c)
}

func checkpointOf(what string) treaty.Checkpoint {
	return treaty.Checkpoint{Size: 9, Root: treaty.HashOf([]byte(what)), Index: 3, Term: 1}
}

// onDisk is AUT's stored vote state. Its last stored record is number 7.
var onDisk = finality.State{
	Height: 5, Round: 2,
	Prepared:  &finality.Cast{Round: 2, Checkpoint: checkpointOf("p")},
	Committed: &finality.Cast{Round: 1, Checkpoint: checkpointOf("c")},
}

// Would catch a stale disk that goes unnoticed, and a peer that forces backup mode without this nation's signature.
func TestCheckMemoryReply(t *testing.T) {
	t.Parallel()
	r := signer{treatytest.New(4), t}
	all := r.f.Net.Nations()
	self, others := all[0], all[1:]
	enc := func(x reply) []byte { return treaty.Encode(x) }
	votes := func(vs ...[]byte) []byte { return enc(reply{Votes: vs}) }
	flipped := bytes.Clone(r.roundChange(self, 9, 1))
	flipped[len(flipped)-1] ^= 1
	for _, c := range []struct {
		name   string
		raw    []byte
		beyond string // a substring of Answer.Unstored, or "" if that must be empty
		bad    bool   // the reply must be rejected
	}{
		{"nothing", enc(reply{}), "", false},
		{"the same prepare", votes(r.vote(self, treaty.StepPrepare, 5, 2, "p")), "", false},
		{"an older prepare", votes(r.vote(self, treaty.StepPrepare, 5, 1, "x")), "", false},
		{"a prepare of an older height", votes(r.vote(self, treaty.StepPrepare, 4, 9, "x")), "", false},
		{
			"another prepare in that round", votes(r.vote(self, treaty.StepPrepare, 5, 2, "x")), "height 5, round 2",
			false,
		},
		{"a later prepare", votes(r.vote(self, treaty.StepPrepare, 5, 3, "p")), "round 3", false},
		{"a prepare of a later height", votes(r.vote(self, treaty.StepPrepare, 6, 0, "p")), "height 6", false},
		{"the same commit", votes(r.vote(self, treaty.StepCommit, 5, 1, "c")), "", false},
		{"a later commit", votes(r.vote(self, treaty.StepCommit, 5, 2, "c")), "round 2", false},
		{"another commit", votes(r.vote(self, treaty.StepCommit, 5, 1, "x")), "round 1", false},
		{"the same wish", votes(r.roundChange(self, 5, 2)), "", false},
		{"a later wish", votes(r.roundChange(self, 5, 3)), "round 3", false},
		{"good ones first", votes(r.roundChange(self, 5, 2), r.vote(self, treaty.StepCommit, 5, 2, "c")), "round 2", false},
		{"its last record", enc(reply{Record: r.record(self, 7)}), "", false},
		{"a later record", enc(reply{Record: r.record(self, 8)}), "record 8", false},
		{
			"a certificate without its commit",
			enc(reply{Certificate: r.certificate(treaty.StepCommit, 9, others...)}), "", false,
		},
		{
			"its commit in a certificate",
			enc(reply{Certificate: r.certificate(treaty.StepCommit, 6, self, others[0], others[1])}), "height 6",
			false,
		},
		{
			"its stored commit in a certificate",
			enc(reply{Certificate: r.certificate(treaty.StepCommit, 5, self, others[0], others[1])}), "", false,
		},

		{"another nation's vote", votes(r.vote(others[0], treaty.StepPrepare, 9, 0, "p")), "", true},
		{"another nation's record", enc(reply{Record: r.record(others[0], 99)}), "", true},
		{"a bad signature", votes(flipped), "", true},
		{
			"a certificate short of a signature",
			enc(reply{Certificate: r.certificate(treaty.StepCommit, 9, others[:2]...)}), "", true,
		},
		{
			"a prepare certificate", enc(reply{Certificate: r.certificate(treaty.StepPrepare, 9, others...)}), "",
			true,
		},
		{"a status instead of a vote", votes(r.signed(self, treaty.TypeStatus, treaty.Status{Height: 9})), "", true},
		{"four votes", votes(r.roundChange(self, 5, 2), r.roundChange(self, 5, 1), r.roundChange(self, 4, 1), r.roundChange(self, 3, 1)), "", true},
		{"an unknown instance state", enc(reply{Others: NewerInstanceRuns + 1}), "", true},
		{"trailing bytes", append(enc(reply{}), 0), "", true},
		{"no bytes", nil, "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			answer, err := VerifyReply(r.f.Net, self, c.raw, onDisk, 7)
			if (err != nil) != c.bad {
				t.Fatalf("error %v", err)
			}
			if err == nil && ((answer.Unstored == "") != (c.beyond == "") ||
				!strings.Contains(answer.Unstored, c.beyond)) {
				t.Errorf("Unstored is %q, want %q", answer.Unstored, c.beyond)
			}
		})
	}
}

// Would catch overlapping instances that go unnoticed, and a restart that a delayed request makes look like an overlap.
func TestNoteInstance(t *testing.T) {
	t.Parallel()
	at := func(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }
	first, second := Instance{1}, Instance{2}
	for _, c := range []struct {
		name string
		asks []float64      // request times in seconds, negated for the first instance
		want OtherInstances // the reply to the last request
	}{
		{"a single instance", []float64{-1, -4, -7}, NoOtherInstance},
		{"restarted at once", []float64{-1, -4, 5}, OtherInstanceRecent},
		{"restarted, and asked again", []float64{-1, -4, 5, 8}, OtherInstanceRecent},
		{"restarted long after", []float64{-1, 20}, NoOtherInstance},
		{"restarted, the first has expired", []float64{-1, -4, 5, 8, 11, 14}, NoOtherInstance},
		{"both run: the second", []float64{-1, 2, -4, 5, -7, 8}, OlderInstanceRuns},
		{"both run: the first", []float64{-1, 2, -4, 5, -7}, NewerInstanceRuns},
		{"a last request arrives after the restart", []float64{-1, 2, -3, 5}, OtherInstanceRecent},
		{"a last request arrives very late", []float64{-1, -4, 5, 8, -10, 11}, OtherInstanceRecent},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := New()
			m.started = at(0)
			var got OtherInstances
			tokens := map[Instance]uint64{}
			for _, s := range c.asks {
				id, now := second, at(max(s, -s))
				if s < 0 {
					id = first
				}
				got = m.noteInstance("AUT", id, tokens[id], now)
				tokens[id] = m.token(now)
			}
			if got != c.want {
				t.Errorf("got %d, want %d", got, c.want)
			}
		})
	}
}

// Would catch a peer that exhausts memory by inventing instances.
func TestInstancesAreBounded(t *testing.T) {
	t.Parallel()
	m := New()
	for i := range 1000 {
		m.noteInstance("AUT", Instance{byte(i), byte(i >> 8)}, 0, time.Unix(int64(i), 0))
	}
	if n := len(m.instances["AUT"]); n > maxInstances {
		t.Errorf("%d instances are tracked, want at most %d", n, maxInstances)
	}
}

// Would catch a reply that causes a panic, or that is believed without this nation's own signature.
func FuzzMemoryReply(f *testing.F) {
	r := signer{treatytest.New(4), f}
	all := r.f.Net.Nations()
	for _, x := range []reply{
		{},
		{
			Votes:  [][]byte{r.roundChange(all[0], 5, 3), r.vote(all[0], treaty.StepCommit, 6, 0, "c")},
			Others: OlderInstanceRuns,
		},
		{Record: r.record(all[0], 8), Certificate: r.certificate(treaty.StepCommit, 9, all[1:]...)},
		{Votes: [][]byte{r.roundChange(all[1], 5, 3)}, Record: r.record(all[1], 99)},
	} {
		f.Add(treaty.Encode(x))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		if len(raw) > peer.MaxMemory {
			return
		}
		answer, err := VerifyReply(r.f.Net, all[0], raw, onDisk, 7)
		if err != nil {
			return
		}
		var x reply
		if err := treaty.Decode(raw, peer.MaxMemory, &x); err != nil {
			t.Fatal(err)
		}
		if answer.Unstored != "" && len(x.Votes) == 0 && len(x.Record) == 0 && len(x.Certificate) == 0 {
			t.Errorf("%q has no proof in the reply", answer.Unstored)
		}
		for _, v := range x.Votes {
			s, err := treaty.ParseSigned(v, treaty.MaxVote)
			if err != nil || s.Header.Claims.Issuer != all[0] || r.f.Net.Verify(s) != nil {
				t.Errorf("a vote without this nation's signature is accepted: %v", err)
			}
		}
	})
}

// Would catch proofs that are withheld from a node that may not sign yet, or sent to one that ignores them.
func TestReplyDependsOnMode(t *testing.T) {
	t.Parallel()
	s, m := signer{treatytest.New(4), t}, New()
	record, err := treaty.ParseRecord(s.record("AUT", 8))
	if err != nil {
		t.Fatal(err)
	}
	m.RememberRecord(record)
	for _, mode := range []Mode{Starting, Backup, Signing} {
		raw, backup, errReply := m.Reply("AUT", Request(Instance{1}, 0, mode), nil)
		answer, err := VerifyReply(s.f.Net, "AUT", raw, onDisk, 7)
		if errReply != nil || err != nil || backup != (mode == Backup) || (answer.Record == nil) != (mode == Signing) {
			t.Errorf("mode %d: backup %v, %+v, %v, %v", mode, backup, answer, errReply, err)
		}
	}
	if _, _, err := m.Reply("AUT", Request(Instance{1}, 0, Signing+1), nil); err == nil {
		t.Error("an unknown mode is accepted")
	}
}
