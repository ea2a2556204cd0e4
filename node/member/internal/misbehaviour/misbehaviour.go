// Package misbehaviour detects nations that contradict their own signatures, and records the proof in the ledger.
package misbehaviour

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
)

// Reporter reports each contradiction once, and only if the signatures alone prove it. It is safe for concurrent use.
type Reporter struct {
	cfg   Config
	queue chan report

	mu       sync.Mutex
	recent   map[treaty.Nation]*[maxRecent]*treaty.Record // the latest ordered records, by sequence number
	reported map[offence]bool
	// reportedOfKind counts the reports for each nation and kind of misbehaviour. In its keys, offence.about is zero.
	reportedOfKind map[offence]int
}

// Config holds a Reporter's dependencies.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Ledger *ledger.Ledger
	Pool   *pool.Pool
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Stagger is the delay between the nations' turns to report an offence, so that usually only one does.
	Stagger time.Duration
	Log     *slog.Logger
}

// offence identifies a contradiction, regardless of its reporter and of the statements that prove it.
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

// These limits bound the number and size of each nation's recent records that are kept for comparison, and so the
// memory that a hostile nation can occupy. A conflict with an older or larger record is detected only if both records
// are ordered.
const (
	maxRecent      = 64
	maxRecentBytes = 8 << 10
)

// New returns a Reporter, which submits nothing until Run is called.
func New(cfg Config) *Reporter {
	return &Reporter{
		cfg: cfg, queue: make(chan report, 256), recent: map[treaty.Nation]*[maxRecent]*treaty.Record{},
		reported: map[offence]bool{}, reportedOfKind: map[offence]int{},
	}
}

// NoteVotes reports two conflicting votes.
func (rp *Reporter) NoteVotes(e finality.Equivocation) {
	rp.note(e.Nation, treaty.TwoVotes, rp.cfg.Net.VoteMessage(e.A.Vote, e.A.Sig),
		rp.cfg.Net.VoteMessage(e.B.Vote, e.B.Sig))
}

// CheckRepeat checks whether a verified record that the pool refused reuses the sequence number of another.
func (rp *Reporter) CheckRepeat(r *treaty.Record) {
	rp.checkSequence(r, rp.recentRecord(r.Nation, r.Seq))
}

// CheckOrdered checks whether a record that has entered the ledger contradicts another. Call it before the pool drops
// its own record with the same sequence number.
func (rp *Reporter) CheckOrdered(r *treaty.Record) {
	rp.checkSequence(r, nil)
	rp.rememberRecord(r)
	var first treaty.Hash
	var kind treaty.MisbehaviourKind
	switch {
	case r.Attestation != nil:
		kind = treaty.TwoAttestations
		tallyledger.Read(rp.cfg.Ledger, func(s *tally.State) {
			if _, last := s.Contradictions(r.Nation); last.Second == r.ID {
				first = last.First
			}
		})
	case r.Seal != nil:
		kind = treaty.TwoSeals
		tallyledger.Read(rp.cfg.Ledger, func(s *tally.State) {
			if id, ok := s.SealAt(r.Nation, r.Seal.Window); ok && id != r.ID {
				first = id
			}
		})
	}
	if first.IsZero() {
		return
	}
	if raw := rp.rawRecord(r.Nation, first); raw != nil {
		rp.note(r.Nation, kind, raw, r.Raw())
	}
}

// checkSequence reports misbehaviour if r differs from `other`, a record with the same author and sequence number. If
// `other` is nil, r is compared with the pool's record of that number.
func (rp *Reporter) checkSequence(r, other *treaty.Record) {
	if other == nil {
		other = rp.cfg.Pool.Held(r.Nation, r.Seq)
	}
	if other != nil && other.ID != r.ID {
		rp.note(r.Nation, treaty.TwoRecords, other.Raw(), r.Raw())
	}
}

func (rp *Reporter) rememberRecord(r *treaty.Record) {
	if len(r.Raw()) > maxRecentBytes {
		return
	}
	rp.mu.Lock()
	defer rp.mu.Unlock()
	ring := rp.recent[r.Nation]
	if ring == nil {
		ring = new([maxRecent]*treaty.Record)
		rp.recent[r.Nation] = ring
	}
	ring[r.Seq%maxRecent] = r
}

func (rp *Reporter) recentRecord(k treaty.Nation, seq uint64) *treaty.Record {
	rp.mu.Lock()
	defer rp.mu.Unlock()
	if ring := rp.recent[k]; ring != nil {
		if r := ring[seq%maxRecent]; r != nil && r.Seq == seq {
			return r
		}
	}
	return nil
}

// rawRecord returns the bytes of a record that is among the recently ordered ones or is final. It returns nil for any
// other record.
func (rp *Reporter) rawRecord(k treaty.Nation, id treaty.Hash) []byte {
	rp.mu.Lock()
	if ring := rp.recent[k]; ring != nil {
		if i := slices.IndexFunc(ring[:], func(r *treaty.Record) bool { return r != nil && r.ID == id }); i >= 0 {
			rp.mu.Unlock()
			return ring[i].Raw()
		}
	}
	rp.mu.Unlock()
	raw, err := rp.cfg.Ledger.FinalEntry(id)
	if err != nil {
		return nil
	}
	return raw
}

// note queues a report that the statements a and b contradict each other. If the queue is full, it leaves the report to
// other nations.
func (rp *Reporter) note(accused treaty.Nation, kind treaty.MisbehaviourKind, a, b []byte) {
	log := rp.cfg.Log.With(slog.String("nation", string(accused)), slog.String("kind", kind.String()))
	m, err := treaty.NewMisbehaviour(accused, kind, a, b)
	if err != nil {
		log.Debug("a contradiction cannot be recorded", slog.Any("error", err))
		return
	}
	rp.enqueue(m)
}

// enqueue queues m if it proves an offence that this node has not reported yet.
func (rp *Reporter) enqueue(m *treaty.Misbehaviour) {
	proven, err := rp.cfg.Net.CheckMisbehaviour(m)
	if err != nil {
		return // for example, two signatures over the same content
	}
	log := rp.cfg.Log.With(slog.String("nation", string(m.Accused)), slog.String("kind", m.Kind.String()))
	p := offence{m.Accused, m.Kind, proven.About}
	all := offence{nation: m.Accused, kind: m.Kind}
	rp.mu.Lock()
	defer rp.mu.Unlock()
	if rp.reported[p] || rp.reportedOfKind[all] >= tally.MaxMisbehaviour {
		return
	}
	select {
	case rp.queue <- report{p, m, time.Now().Add(time.Duration(rp.rank(p.about)) * rp.cfg.Stagger)}:
		rp.reported[p] = true
		rp.reportedOfKind[all]++
		log.Error(proven.Text)
	default:
	}
}

// rank returns this nation's place in the order in which the nations take turns to report an offence. The order is
// different for each offence.
func (rp *Reporter) rank(about treaty.Hash) int {
	score := func(k treaty.Nation) treaty.Hash { return treaty.HashOf(append(about[:], k...)) }
	own, rank := score(rp.cfg.Nation), 0
	for _, k := range rp.cfg.Net.Nations() {
		if treaty.CompareHash(score(k), own) < 0 {
			rank++
		}
	}
	return rank
}

// redundant reports whether the ledger, including its tentative entries, already contains the offence, or as many of its
// kind as the tally stores. The tally would then reject the report, whose size the accused has chosen.
func (rp *Reporter) redundant(p offence) bool {
	var proofs []tally.Misbehaviour
	tallyledger.Read(rp.cfg.Ledger, func(s *tally.State) { proofs = s.Misbehaviour(p.nation) })
	proofs = slices.DeleteFunc(proofs, func(m tally.Misbehaviour) bool { return m.Kind != p.kind })
	return len(proofs) >= tally.MaxMisbehaviour ||
		slices.ContainsFunc(proofs, func(m tally.Misbehaviour) bool { return m.About == p.about })
}

// Run submits each queued report at this nation's turn, unless another nation has reported the offence by then.
func (rp *Reporter) Run(ctx context.Context) error {
	var pending []report
	for {
		var turn <-chan time.Time
		if len(pending) > 0 {
			turn = time.After(time.Until(pending[0].due))
		}
		select {
		case <-ctx.Done():
			return nil
		case a := <-rp.queue:
			pending = append(pending, a)
			slices.SortStableFunc(pending, func(a, b report) int { return a.due.Compare(b.due) })
		case <-turn:
			a := pending[0]
			pending = pending[1:]
			if rp.redundant(a.offence) {
				continue
			}
			r, err := rp.cfg.Submit(ctx, a.body)
			if err != nil {
				if ctx.Err() == nil {
					rp.cfg.Log.Error("a misbehaviour is not reported", slog.Any("error", err))
				}
				continue
			}
			rp.cfg.Log.Info("misbehaviour reported", slog.String("nation", string(a.nation)),
				slog.String("kind", a.kind.String()), slog.String("record", r.ID.Short()))
		}
	}
}
