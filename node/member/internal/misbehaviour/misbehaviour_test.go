package misbehaviour

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// fixture is AUT's reporter with a real ledger and pool. Its reports are ordered at once.
type fixture struct {
	t        *testing.T
	f        *treatytest.Fixture
	reporter *Reporter
	seq      uint64
	mu       sync.Mutex // serializes order, as Raft does
	index    uint64     // guarded by mu
	reported chan *treaty.Misbehaviour
}

func newFixture(t *testing.T) *fixture {
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	s := &fixture{t: t, f: treatytest.New(4), index: 1, reported: make(chan *treaty.Misbehaviour, 64)}
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	l, err := ledger.Open(tallyledger.Config(db, s.f.Net, log))
	if err != nil {
		t.Fatal(err)
	}
	s.reporter = New(Config{
		Net: s.f.Net, Nation: "AUT", Ledger: l, Pool: pool.New(s.f.Net), Log: log,
		Submit: func(_ context.Context, body treaty.Body) (*treaty.Record, error) {
			r := s.sign("AUT", s.seq+1, body)
			s.seq++
			s.order(r)
			s.reported <- r.Misbehaviour
			return r, nil
		},
	})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.reporter.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
		_ = db.Close()
	})
	return s
}

func (s *fixture) sign(k treaty.Nation, seq uint64, body treaty.Body) *treaty.Record {
	r, err := s.f.Signers[k].SignRecord(seq, treatytest.Founded.Add(time.Hour), body)
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

// order applies a record as if Raft had committed it.
func (s *fixture) order(r *treaty.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.index++
	for _, leaf := range s.reporter.cfg.Ledger.Apply(s.index, 1, []*treaty.Record{r}) {
		if leaf.Record != nil {
			s.reporter.CheckOrdered(leaf.Record)
			s.reporter.cfg.Pool.Applied(leaf.Record.Nation, leaf.Record.Seq)
		}
	}
}

// arrive handles a record as if a peer had sent it.
func (s *fixture) arrive(r *treaty.Record) {
	if fresh, _ := s.reporter.cfg.Pool.Add(r, time.Now()); !fresh {
		s.reporter.CheckRepeat(r)
	}
}

// want waits for one report, and checks that it proves the accused nation's misbehaviour.
func (s *fixture) want(what string, kind treaty.MisbehaviourKind, accused treaty.Nation) {
	s.t.Helper()
	m := <-s.reported
	if m.Kind != kind || m.Accused != accused {
		s.t.Fatalf("%s: reported two %s of %s", what, m.Kind, m.Accused)
	}
	if _, err := s.f.Net.CheckMisbehaviour(m); err != nil {
		s.t.Fatalf("%s: %v", what, err)
	}
}

func (s *fixture) vote(round uint64, root string) finality.Vote {
	v := treaty.Vote{
		Height: 1, Round: round, Step: treaty.StepPrepare,
		Checkpoint: treaty.Checkpoint{Size: 3, Root: treaty.HashOf([]byte(root)), Index: 1, Term: 1},
	}
	raw, err := s.f.Signers["DNK"].SignVote(v)
	if err != nil {
		s.t.Fatal(err)
	}
	m, err := finality.Open(s.f.Net, raw)
	if err != nil {
		s.t.Fatal(err)
	}
	return *m.Vote
}

// Would catch a missed, duplicate or unfounded report. Reports keep their order, so a surplus one fails the next check.
func TestReporter(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	remark := func(text string) treaty.Body { return &treaty.Remark{Text: text} }
	seal := func(w treaty.Window, digest string, prev treaty.Hash) treaty.Body {
		return &treaty.Seal{Window: w, Count: 1, Digest: treaty.HashOf([]byte(digest)), Prev: prev}
	}
	// A repeated pair of votes, and votes of different rounds, cause no report.
	x, y := s.vote(0, "x"), s.vote(0, "y")
	s.reporter.NoteVotes(finality.Equivocation{Nation: "DNK", A: x, B: y})
	s.want("votes", treaty.TwoVotes, "DNK")
	s.reporter.NoteVotes(finality.Equivocation{Nation: "DNK", A: y, B: x})
	s.reporter.NoteVotes(finality.Equivocation{Nation: "DNK", A: x, B: s.vote(1, "y")})

	// Two records share a sequence number. The first is in the pool, or recently ordered, or overtaken by the second.
	s.arrive(s.sign("BEL", 1, remark("one")))
	s.arrive(s.sign("BEL", 1, remark("one")))
	s.arrive(s.sign("BEL", 1, remark("other")))
	s.want("the first is in the pool", treaty.TwoRecords, "BEL")
	s.order(s.sign("CZE", 1, remark("one")))
	s.arrive(s.sign("CZE", 1, remark("other")))
	s.want("the first is ordered", treaty.TwoRecords, "CZE")
	s.arrive(s.sign("CZE", 2, remark("one")))
	s.order(s.sign("CZE", 2, remark("other")))
	s.want("the second is ordered first", treaty.TwoRecords, "CZE")

	// Two seals of one window, both in the ledger, under two numbers.
	w := treaty.WindowOf(treatytest.Founded, s.f.Net.Accord.Policy.Window())
	first := s.sign("DNK", 1, seal(w, "batch", treaty.Hash{}))
	s.order(first)
	s.order(s.sign("DNK", 2, seal(w+1, "next", first.ID)))
	s.order(s.sign("DNK", 3, seal(w, "other batch", first.ID)))
	s.want("seals", treaty.TwoSeals, "DNK")

	// Two attestations to one incident.
	cites := treaty.NewCites([]treaty.Ref{{Seal: first.ID}})
	incident := s.sign("DNK", 4, &treaty.Incident{Time: treatytest.Founded, Class: treaty.ClassMortar, Cites: cites})
	s.order(incident)
	attest := func(likelihood treaty.PPM) treaty.Body {
		return &treaty.Attestation{Incident: incident.ID, Assessment: treaty.Assessment{
			Finding: treaty.NoBreach, Class: treaty.ClassThunder, Time: treatytest.Founded, Likelihood: likelihood,
			Confidence: treaty.ConfidenceLow, Control: treaty.PartyOdds{Neither: treaty.Certain},
			Covariance: treaty.Covariance{EE: 1, NN: 1}, Cites: cites,
		}}
	}
	s.order(s.sign("DNK", 5, attest(1)))
	s.order(s.sign("DNK", 6, attest(1))) // a repeat
	s.order(s.sign("DNK", 7, attest(2)))
	s.want("attestations", treaty.TwoAttestations, "DNK")

	// An offence that another nation has reported is not reported again.
	head := func(chain string) []byte {
		raw, err := s.f.Signers["BEL"].SignHead(treaty.Head{
			Term: 1, Start: treaty.HashOf([]byte("run")), Index: 1, Chain: treaty.HashOf([]byte(chain)),
		})
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	m, err := treaty.NewMisbehaviour("BEL", treaty.TwoHeads, head("one"), head("two"))
	if err != nil {
		t.Fatal(err)
	}
	s.order(s.sign("CZE", 3, m))
	s.reporter.note("BEL", treaty.TwoHeads, head("one"), head("two"))
	s.reporter.NoteVotes(finality.Equivocation{Nation: "DNK", A: s.vote(2, "x"), B: s.vote(2, "y")})
	s.want("after a known offence", treaty.TwoVotes, "DNK")

	// A nation fills its quota of proofs by reporting itself. A further report would only spend the reporter's allowance.
	for seq := uint64(3); seq < 3+tally.MaxMisbehaviour; seq++ {
		a, b := s.sign("CZE", 100+seq, remark("one")), s.sign("CZE", 100+seq, remark("other"))
		if m, err = treaty.NewMisbehaviour("CZE", treaty.TwoRecords, a.Raw(), b.Raw()); err != nil {
			t.Fatal(err)
		}
		s.order(s.sign("CZE", seq+1, m))
	}
	s.reporter.checkSequence(s.sign("CZE", 200, remark("one")), s.sign("CZE", 200, remark("other")))
	s.reporter.NoteVotes(finality.Equivocation{Nation: "DNK", A: s.vote(3, "x"), B: s.vote(3, "y")})
	s.want("after a full quota", treaty.TwoVotes, "DNK")
	if len(s.reported) != 0 {
		t.Errorf("%d reports too many", len(s.reported))
	}
}

// Would catch a hostile nation that causes unbounded memory use or reports.
func TestReporterIsBounded(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	for round := range uint64(3 * tally.MaxMisbehaviour) {
		s.reporter.NoteVotes(finality.Equivocation{Nation: "DNK", A: s.vote(round, "x"), B: s.vote(round, "y")})
	}
	for range tally.MaxMisbehaviour {
		s.want("a vote", treaty.TwoVotes, "DNK")
	}
	s.reporter.note("BEL", treaty.TwoVotes, nil, nil) // malformed statements are ignored
	s.reporter.mu.Lock()
	noted := len(s.reporter.reported)
	s.reporter.mu.Unlock()
	if noted != tally.MaxMisbehaviour || len(s.reporter.queue) != 0 {
		t.Errorf("%d noted, %d queued", noted, len(s.reporter.queue))
	}
}
