package member

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/pool"
	"truceline/treaty"
)

// misbehaviourReporter turns contradictions that this node has seen with its own eyes into misbehaviour records, each
// once. It never judges: what treaty.CheckMisbehaviour does not prove from the signatures alone is dropped.
//
//	finalizer, Raft, verifier, order ──note──► queue ──► run ──► author
type misbehaviourReporter struct {
	cfg   misbehaviourConfig
	queue chan report

	mu       sync.Mutex
	recent   map[treaty.Nation]*[keepRecent]*treaty.Record // the latest ordered records, by number; guarded by mu
	reported map[offence]bool                              // guarded by mu
	// how many of one nation and kind (about is zero); guarded by mu
	reportedOfKind map[offence]int
}

// misbehaviourConfig is what the reporter needs from the node.
type misbehaviourConfig struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Ledger *ledger.Ledger
	Pool   *pool.Pool
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Stagger lies between the ranks of the nations that report one thing: usually one of them does.
	Stagger time.Duration
	Log     *slog.Logger
}

// offence names one contradiction of a nation, whoever reports it with whatever statements.
type offence struct {
	nation treaty.Nation
	kind   treaty.MisbehaviourKind
	about  treaty.Hash
}

// report is a misbehaviour record that waits for this nation's turn to submit it.
type report struct {
	offence
	body *treaty.Misbehaviour
	due  time.Time
}

// Limits of what a liar can make this node remember. A second record that comes after keepRecent later ones, or beside
// one of over keepBytes, is noticed only if it is ordered too.
const (
	keepRecent = 64
	keepBytes  = 8 << 10
)

func newMisbehaviourReporter(cfg misbehaviourConfig) *misbehaviourReporter {
	return &misbehaviourReporter{
		cfg: cfg, queue: make(chan report, 256), recent: map[treaty.Nation]*[keepRecent]*treaty.Record{},
		reported: map[offence]bool{}, reportedOfKind: map[offence]int{},
	}
}

// noteVotes takes two votes of one nation and step.
func (w *misbehaviourReporter) noteVotes(e finality.Equivocation) {
	w.note(e.Nation, treaty.TwoVotes, w.cfg.Net.VoteMessage(e.A.Vote, e.A.Sig),
		w.cfg.Net.VoteMessage(e.B.Vote, e.B.Sig))
}

// checkRepeat takes a verified record that the pool has no use for: a repeat, or another one of a number that is taken.
func (w *misbehaviourReporter) checkRepeat(r *treaty.Record) {
	w.compareNumber(r, w.recentRecord(r.Nation, r.Seq))
}

// ordered takes a record that has become a leaf, before the pool forgets its number.
func (w *misbehaviourReporter) ordered(r *treaty.Record) {
	w.compareNumber(r, nil)
	w.rememberRecord(r)
	var first treaty.Hash
	var kind treaty.MisbehaviourKind
	switch {
	case r.Attestation != nil:
		kind = treaty.TwoAttestations
		w.tally(func(s *tally.State) {
			if _, last := s.Contradictions(r.Nation); last.Second == r.ID {
				first = last.First
			}
		})
	case r.Seal != nil:
		kind = treaty.TwoSeals
		w.tally(func(s *tally.State) {
			if id, ok := s.SealAt(r.Nation, r.Seal.Window); ok && id != r.ID {
				first = id
			}
		})
	}
	if first.IsZero() {
		return
	}
	if raw := w.rawRecord(r.Nation, first); raw != nil {
		w.note(r.Nation, kind, raw, r.Raw())
	}
}

// compareNumber compares a record with what is held of the same number.
func (w *misbehaviourReporter) compareNumber(r, other *treaty.Record) {
	if other == nil {
		other = w.cfg.Pool.Held(r.Nation, r.Seq)
	}
	if other != nil && other.ID != r.ID {
		w.note(r.Nation, treaty.TwoRecords, other.Raw(), r.Raw())
	}
}

func (w *misbehaviourReporter) rememberRecord(r *treaty.Record) {
	if len(r.Raw()) > keepBytes {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	ring := w.recent[r.Nation]
	if ring == nil {
		ring = new([keepRecent]*treaty.Record)
		w.recent[r.Nation] = ring
	}
	ring[r.Seq%keepRecent] = r
}

func (w *misbehaviourReporter) recentRecord(k treaty.Nation, seq uint64) *treaty.Record {
	w.mu.Lock()
	defer w.mu.Unlock()
	if ring := w.recent[k]; ring != nil {
		if r := ring[seq%keepRecent]; r != nil && r.Seq == seq {
			return r
		}
	}
	return nil
}

// rawRecord finds a record of the ledger: of late among the recent ones, else among the final. Nil when it is in
// between.
func (w *misbehaviourReporter) rawRecord(k treaty.Nation, id treaty.Hash) []byte {
	w.mu.Lock()
	if ring := w.recent[k]; ring != nil {
		if i := slices.IndexFunc(ring[:], func(r *treaty.Record) bool { return r != nil && r.ID == id }); i >= 0 {
			w.mu.Unlock()
			return ring[i].Raw()
		}
	}
	w.mu.Unlock()
	i, final, ok := w.cfg.Ledger.Find(id)
	if !ok || !final {
		return nil
	}
	raw, err := w.cfg.Ledger.Entry(i)
	if err != nil {
		return nil
	}
	return raw
}

func (w *misbehaviourReporter) tally(read func(*tally.State)) {
	w.cfg.Ledger.With(func(live ledger.Machine, _ uint64) { read(live.(tallyMachine).State) })
}

// note queues what two statements prove, once. It never blocks: when the queue is full, others have seen it too.
func (w *misbehaviourReporter) note(accused treaty.Nation, kind treaty.MisbehaviourKind, a, b []byte) {
	log := w.cfg.Log.With(slog.String("nation", string(accused)), slog.String("kind", kind.String()))
	m, err := treaty.NewMisbehaviour(accused, kind, a, b)
	if err != nil {
		log.Debug("a contradiction cannot be recorded", slog.Any("error", err))
		return
	}
	w.accuse(m)
}

// accuse queues what a misbehaviour proves, if it does.
func (w *misbehaviourReporter) accuse(m *treaty.Misbehaviour) {
	proven, err := w.cfg.Net.CheckMisbehaviour(m)
	if err != nil {
		return // identical repeats, other signatures over the same words: no misbehaviour
	}
	log := w.cfg.Log.With(slog.String("nation", string(m.Accused)), slog.String("kind", m.Kind.String()))
	p := offence{m.Accused, m.Kind, proven.About}
	all := offence{nation: m.Accused, kind: m.Kind}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reported[p] || w.reportedOfKind[all] >= tally.MaxMisbehaviour {
		return
	}
	select {
	case w.queue <- report{p, m, time.Now().Add(time.Duration(w.rank(p.about)) * w.cfg.Stagger)}:
		w.reported[p] = true
		w.reportedOfKind[all]++
		log.Error(proven.Text)
	default:
	}
}

// rank is this nation's turn to report: a permutation of the roster keyed by what is reported.
func (w *misbehaviourReporter) rank(about treaty.Hash) int {
	score := func(k treaty.Nation) treaty.Hash { return treaty.HashOf(append(about[:], k...)) }
	own, rank := score(w.cfg.Nation), 0
	for _, k := range w.cfg.Net.Nations() {
		if treaty.CompareHash(score(k), own) < 0 {
			rank++
		}
	}
	return rank
}

// recorded reports whether the ledger has it already, tentatively or not.
func (w *misbehaviourReporter) recorded(p offence) (yes bool) {
	w.tally(func(s *tally.State) {
		yes = slices.ContainsFunc(s.Misbehaviour(p.nation), func(m tally.Misbehaviour) bool {
			return m.Kind == p.kind && m.About == p.about
		})
	})
	return yes
}

// run reports what was noted and nobody else has reported by this nation's turn.
func (w *misbehaviourReporter) run(ctx context.Context) error {
	var pending []report
	for {
		var turn <-chan time.Time
		if len(pending) > 0 {
			turn = time.After(time.Until(pending[0].due))
		}
		select {
		case <-ctx.Done():
			return nil
		case a := <-w.queue:
			pending = append(pending, a)
			slices.SortStableFunc(pending, func(a, b report) int { return a.due.Compare(b.due) })
		case <-turn:
			a := pending[0]
			pending = pending[1:]
			if w.recorded(a.offence) {
				continue
			}
			r, err := w.cfg.Submit(ctx, a.body)
			if err != nil {
				if ctx.Err() == nil {
					w.cfg.Log.Error("a misbehaviour is not reported", slog.Any("error", err))
				}
				continue
			}
			w.cfg.Log.Info("misbehaviour reported", slog.String("nation", string(a.nation)),
				slog.String("kind", a.kind.String()), slog.String("record", r.ID.Short()))
		}
	}
}
