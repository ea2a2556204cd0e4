package filing

import (
	"context"
	"math"
	"slices"
	"time"

	"truceline/consensus/tally/consult"
	"truceline/internal/sleep"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/treaty"
)

// backlogMemory is how long a breach can matter: it can be restored until an inquiry into its incursion has ended, and
// then meets a trigger together with earlier breaches. It bounds the memory, and the reading after a start.
const backlogMemory = treaty.ContestLife + treaty.LongestInquiry + treaty.MaxWithin

// A backlog follows the FINAL ledger, and holds each party's breaches that no round of answers has covered. It derives
// from the ledger alone, so a restart changes nothing. Of the verdicts it decodes only breaches.
type backlog struct {
	parties     map[treaty.Party]*partyBacklog
	first, next uint64      // the log indexes that have been read
	now         treaty.Time // FINAL ledger time then
}

type partyBacklog struct {
	marks    []mark
	inRound  bool
	breaches []consult.Uncovered // since the last mark; some may be superseded
	read     uint64              // the log index up to which `breaches` is complete
	askedAt  treaty.Time         // when this node last requested a round since the last mark, or zero
}

// A mark is an entry that puts a party's standing breaches before the governments: the start of a round of answers, or
// the closing of a consultation.
type mark struct {
	index uint64
	// seen is the log index below which the governments knew the verdicts (see Filer.seenBy).
	seen  uint64
	event treaty.ConsultationEvent
	at    treaty.Time
	// until is the time before which acts are covered, even if their verdicts follow.
	until treaty.Time
}

// markBefore returns the last mark below a log index, or the zero value.
func (p *partyBacklog) markBefore(i uint64) mark {
	for _, m := range slices.Backward(p.marks) {
		if m.index < i {
			return m
		}
	}
	return mark{}
}

// follow applies the consultation's entry c, which has the log index i.
func (p *partyBacklog) follow(i, seen uint64, c *treaty.Consultation) {
	last := p.markBefore(i)
	switch {
	case c.Event == treaty.EventTrigger, c.Event == treaty.EventAsked, c.Event == treaty.EventClosed:
		m := mark{i, seen, c.Event, c.LedgerTime, max(c.LedgerTime, last.until)}
		if c.Grounds != nil {
			m.until = max(m.until, c.Grounds.Until)
		}
		p.marks = append(p.marks, m)
	case c.Event == treaty.EventUndone && c.State == treaty.ConsultationVoid: // its rounds have covered nothing
		for len(p.marks) > 0 && p.marks[len(p.marks)-1].event == treaty.EventTrigger {
			p.marks = p.marks[:len(p.marks)-1]
		}
	}
	if m := p.markBefore(index.End); m != last {
		p.breaches, p.read, p.askedAt = nil, m.seen, 0
	}
	p.inRound = c.Full != 0
}

// updateBacklog reads the entries that have become FINAL since the last call.
func (f *Filer) updateBacklog(ctx context.Context) (err error) {
	b := &f.backlog
	// An index that trails the ledger may have the breaches, but not yet the round that covers them.
	now, size := f.Ledger.CosignedLedgerTime(), f.Ledger.CosignedSize()
	for f.Index.Indexed() < size {
		if !sleep.For(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
	oldest := now.Add(-backlogMemory)
	if b.parties == nil {
		if b.first, err = f.Index.FirstDecidedAt(oldest); err != nil {
			return err
		}
		b.next, b.parties = b.first, map[treaty.Party]*partyBacklog{}
		for _, p := range f.Net.Accord.Parties {
			b.parties[p.Code] = new(partyBacklog)
		}
	}
	if err := f.readConsultations(size); err != nil {
		return err
	}
	for party, p := range b.parties {
		if err := f.readBreaches(ctx, party, p, size); err != nil {
			return err
		}
		p.breaches = slices.DeleteFunc(p.breaches, func(u consult.Uncovered) bool { return u.CountsAt < oldest })
		for len(p.marks) > 1 && p.marks[1].until < oldest {
			p.marks = p.marks[1:]
		}
	}
	b.now = now
	return nil
}

// readConsultations follows the consultations' entries up to a log index.
func (f *Filer) readConsultations(size uint64) error {
	b := &f.backlog
	derived, err := f.Index.Derived(b.next, max(b.next, size), math.MaxInt)
	if err != nil {
		return err
	}
	for _, i := range derived {
		entry, err := f.Ledger.Entry(i)
		if err != nil {
			return err
		}
		if treaty.IsConsultation(entry) {
			c, err := f.Net.ParseConsultation(entry)
			if err != nil {
				return err
			}
			b.parties[c.Party].follow(i, f.seenBy(i, c), c)
		}
		b.next = i + 1
	}
	b.next = max(b.next, size)
	return nil
}

// seenBy returns the log index below which the governments knew the verdicts, for the entry c with the log index i.
// The answers that close a consultation can be old, and a hostile government can time the last. So a closing counts
// from its f+1st latest answer.
func (f *Filer) seenBy(i uint64, c *treaty.Consultation) uint64 {
	var closing []uint64
	for _, a := range c.Answers {
		if c.Event == treaty.EventClosed && a.Stance == treaty.StanceClose {
			at, _, _ := f.Ledger.Find(a.Record)
			closing = append(closing, at)
		}
	}
	if len(closing) <= f.Net.F {
		return i
	}
	slices.Sort(closing)
	return closing[len(closing)-1-f.Net.F]
}

// readBreaches adds a party's uncovered breaches up to a log index.
func (f *Filer) readBreaches(ctx context.Context, party treaty.Party, p *partyBacklog, size uint64) error {
	from, filter := max(p.read, f.backlog.first), &index.Filter{Outcome: treaty.Breach, Party: party}
	found, err := f.Index.Matching(ctx, filter, from, max(from, size), math.MaxInt)
	if err != nil {
		return err
	}
	for _, i := range slices.Backward(found) {
		v, err := f.verdictAt(i)
		if err != nil {
			return err
		}
		covered, restored, err := f.isCovered(p, v, index.End)
		if err != nil {
			return err
		}
		if p.read = i + 1; !covered {
			p.breaches = append(p.breaches, consult.Uncovered{
				ID: v.ID, Clause: v.Verdict.Clause, Position: v.Verdict.Position, Restored: restored,
				Time: v.Verdict.Time, CountsAt: v.Verdict.TriggerTime(), Decided: v.Verdict.LedgerTime,
			})
		}
	}
	p.read = max(p.read, size)
	return nil
}

// isCovered reports whether a mark below the log index `before` covers the breach v, and whether v is restored. A mark
// covers every earlier act, except those that were set aside at the time.
func (f *Filer) isCovered(p *partyBacklog, v index.FinalVerdict, before uint64) (covered, restored bool, _ error) {
	m := p.markBefore(before)
	earlier, err := f.amendedBy(v)
	next := v // the verdict that supersedes `earlier`
	for err == nil && isSetAside(earlier.Verdict) {
		restored, next = true, earlier
		earlier, err = f.amendedBy(earlier)
	}
	stood := err == nil && earlier.Verdict != nil && earlier.Verdict.Outcome == treaty.Breach &&
		earlier.Verdict.Party == v.Verdict.Party
	switch {
	case err != nil:
		return false, false, err
	case !restored && stood:
		return f.isCovered(p, earlier, before)
	case !restored:
		return v.Verdict.TriggerTime() < m.until, false, nil
	case m.seen > v.Index:
		return true, true, nil
	// The tally restores a barrage in one step, and may begin its round after the first of those verdicts.
	case m.event == treaty.EventTrigger && f.Net.Accord.Policy.EntryTime(m.at) >= v.Verdict.LedgerTime:
		return true, true, nil
	case stood:
		covered, _, err = f.isCovered(p, earlier, next.Index)
	}
	return covered, true, err
}

func isSetAside(v *treaty.Verdict) bool {
	return v != nil && v.Outcome == treaty.Inconclusive && slices.Contains(v.Reasons, treaty.ReasonContestedGround)
}

// amendedBy returns the verdict that v supersedes, or the zero value if this ledger has none.
func (f *Filer) amendedBy(v index.FinalVerdict) (index.FinalVerdict, error) {
	if v.Verdict.Amends.IsZero() {
		return index.FinalVerdict{}, nil
	}
	i, final, _ := f.Ledger.Find(v.Verdict.Amends)
	if !final {
		return index.FinalVerdict{}, nil
	}
	return f.verdictAt(i)
}

func (f *Filer) verdictAt(i uint64) (index.FinalVerdict, error) {
	entry, err := f.Ledger.Entry(i)
	if err != nil {
		return index.FinalVerdict{}, err
	}
	v, err := f.Net.ParseVerdict(entry)
	return index.FinalVerdict{ID: treaty.HashOf(entry), Index: i, Verdict: v}, err
}

// dropSuperseded removes the breaches that a later verdict supersedes.
func (f *Filer) dropSuperseded(p *partyBacklog) (failure error) {
	p.breaches = slices.DeleteFunc(p.breaches, func(u consult.Uncovered) bool {
		superseded, err := standing.IsSuperseded(f.Index, u.ID)
		if err != nil {
			failure = err
		}
		return superseded
	})
	return failure
}
