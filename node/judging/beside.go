package judging

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// Where one accord follows another, two ledgers tell what was allowed: an exercise that was announced under the old
// accord goes on under the new one, and acts near the change are judged under both. No ledger knows of the other; the
// nations weigh both when they assess.

// nearChange is how near to the change both accords judge an act, and call it a breach only where both forbid it: the
// two networks may find times for it that lie on either side.
const nearChange = 10 * time.Second

// isNear says whether an act is within nearChange of a change; zero is no change.
func isNear(at, change treaty.Time) bool {
	return change != 0 && at >= change.Add(-nearChange) && at < change.Add(nearChange)
}

// longestNotice is how long a notice runs at most.
const longestNotice = 30 * 24 * time.Hour

// besideWait is for how much ledger time an act waits for the notices of the accord beside: nearly as long as the live
// search still knows it, for on a quiet line that ledger's time moves once a minute.
const besideWait = liveDepth - 40*time.Second

// Beside is an accord next to this one, the one before or the one that follows, and the notices that count in its
// ledger at the change.
type Beside struct {
	Accord  *treaty.Accord         `cbor:"1,keyasint"`
	Notices []treaty.CountedNotice `cbor:"2,keyasint,omitempty"`

	// withdrawn are the findings withdrawn in its ledger. Only this nation's own node there reports them: they are
	// neither stored nor sent.
	withdrawn []*treaty.Verdict
}

// noticesThrough is the ledger time up to which notices count for the accord beside: that for the last act that both
// judge.
func noticesThrough(a *treaty.Accord, change treaty.Time) treaty.Time {
	through, _ := a.NoticesUntil(change.Add(nearChange))
	return through
}

// TellBeside is what the accord beside must know of this one; nil until the ledger is FINAL so far. Any goroutine may
// ask.
func (p *Pipeline) TellBeside(change treaty.Time) *Beside {
	through := noticesThrough(p.cfg.Net.Accord, change)
	var d *treaty.Docket
	var decided bool
	p.cfg.Tally(func(s *tally.State) { d, decided = s.Docket(through), s.TakesOver() != 0 })
	switch last := p.cfg.HandedOver; {
	case last != nil && !decided:
		if root, err := p.cfg.Ledger.RootAt(last.Size); err != nil || root != last.Root {
			return nil // another nation has all of it
		}
		d.Filings = slices.DeleteFunc(d.Filings, func(f treaty.Filing) bool {
			at, _, ok := p.cfg.Ledger.Find(f.Record)
			return !ok || at >= last.Size
		})
	case p.cfg.Ledger.FinalLedgerTime() <= through:
		return nil
	}
	notices := d.Counted(p.cfg.Net.F + 1)
	for i := range notices {
		notices[i].Accord = p.cfg.Net.Digest
	}
	notices = append(notices, p.before.carried()...) // one may outlast two accords
	return &Beside{Accord: p.cfg.Net.Accord, Notices: notices, withdrawn: p.cases.withdrawals.findings()}
}

// awaitedBeside says whether the accord that has taken over waits for this ledger: on a quiet line its time would move
// once a minute.
func (p *Pipeline) awaitedBeside() bool {
	var until treaty.Time
	p.cfg.Tally(func(s *tally.State) { until = s.TakesOver() })
	now := p.cfg.Clock()
	return until != 0 && now >= until && now < until.Add(lackAfter) && // then this network may have ended
		p.cfg.Ledger.FinalLedgerTime() <= noticesThrough(p.cfg.Net.Accord, until)
}

// otherTerms are the accord beside, made ready to judge by.
type otherTerms struct {
	*Beside
	judge   *attribution.Judge
	through treaty.Time            // its notices are complete up to here
	carried []treaty.CountedNotice // what they are worth under this accord
}

// newOtherTerms takes the terms of the accord beside, and from this one who the witnesses are and how sure they are to
// be.
func newOtherTerms(own *treaty.Accord, b *Beside, change treaty.Time) (*otherTerms, error) {
	mixed := *b.Accord
	mixed.Members, mixed.Policy = own.Members, own.Policy
	judge, err := attribution.New(attribution.Config{Net: &treaty.Network{Accord: &mixed}})
	return &otherTerms{b, judge, noticesThrough(b.Accord, change), own.Carry(b.Accord, b.Notices)}, err
}

// grounds is what an act is judged by.
type grounds struct {
	docket *treaty.Docket // what the nations have filed about it
	// both: it is a breach only where the accord beside forbids it too, which other judges with otherDocket. Without
	// other nobody here knows that accord.
	both        bool
	other       *attribution.Judge
	otherDocket *treaty.Docket
}

// grounds is what an act at t is judged by, once that is complete: so all nations judge it by the same.
func (b *caseBook) grounds(t treaty.Time) (g grounds, ok bool) {
	if g.docket, ok = b.docket(t); !ok {
		return g, false
	}
	in := b.cfg.currentTerm()
	_, asked := b.cfg.Net.Accord.NoticesUntil(t)
	own := g.docket.Counted(b.cfg.Net.F + 1)
	for _, change := range [...]treaty.Time{in.from, in.until} {
		near := isNear(t, change)
		if !near && (change == 0 || change != in.from || !asked) {
			continue
		}
		x := b.otherTerms(change)
		switch {
		case x != nil:
			g.docket.Carried = append(g.docket.Carried, x.carried...)
		case !near && t >= change.Add(longestNotice): // what ran at the change is over
		case b.cfg.Ledger.FinalLedgerTime() <= t.Add(besideWait):
			b.awaitingTime = true
			return g, false
		default: // nobody is accused whom a notice could excuse
			g.docket = new(treaty.Docket)
		}
		if g.both = g.both || near; near && x != nil {
			notices := append(x.Accord.Carry(b.cfg.Net.Accord, own), x.Notices...)
			g.other, g.otherDocket = x.judge, &treaty.Docket{Through: x.through, Carried: notices}
		}
	}
	return g, true
}

// otherTerms are those of the accord from which this one takes over at a time, or which takes over from it; nil while
// they are not known.
func (b *caseBook) otherTerms(change treaty.Time) *otherTerms {
	if x := b.beside[change]; x != nil {
		return x
	}
	var told *Beside
	switch {
	case change == b.cfg.Net.Accord.Founded:
		told = b.before.known.Load()
	case b.cfg.Beside != nil:
		var next treaty.Hash
		b.cfg.Tally(func(s *tally.State) { next = b.cfg.successor(s).Accord })
		told = b.cfg.Beside(next, change)
	}
	if told == nil {
		return nil
	}
	x, err := newOtherTerms(b.cfg.Net.Accord, told, change)
	if err != nil {
		b.cfg.Log.Error("the accord beside this one cannot be judged by", "error", err)
		return nil
	}
	b.beside[change] = x
	return x
}

// lookAgain has what came to nothing assessed once more: the notices of the accord before are here now.
func (b *caseBook) lookAgain() {
	for _, c := range b.byTime {
		if c.ownFinding == treaty.Inconclusive && (c.verdict == nil || c.inconclusive()) {
			c.ownMembers, c.triedMembers = 0, 0
			b.finder.requestSearch(b.plausibleTime(c), b.cfg.Nation)
		}
	}
	clear(b.finder.assessments)
	b.reopenDue = true
}

// underBoth is an assessment of an act after the accord beside has been asked, if it has a say.
func (g *grounds) underBoth(a treaty.Assessment, ev []attribution.Evidence, e *attribution.Event) treaty.Assessment {
	if !g.both || a.Finding != treaty.Breach {
		return a
	}
	if g.other != nil {
		switch b := g.other.AssessWith(ev, *e, g.otherDocket); {
		case b.Finding != treaty.Breach:
			return b
		case b.Party == a.Party:
			return a
		}
	}
	return leftOpen(a)
}

// leftOpen is what remains of a breach near the change that the accord beside does not confirm.
func leftOpen(a treaty.Assessment) treaty.Assessment {
	a.Finding, a.Party, a.Clause, a.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
	a.Reasons = addReason(slices.Clone(a.Reasons), treaty.ReasonNearThreshold)
	return a
}
