package cases

import (
	"fmt"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Notices stay valid across a change of accord: an exercise announced under one accord continues under its successor,
// and both accords judge the acts near the change. Neither ledger refers to the other, so each nation combines the
// notices of both when it assesses an event (rules S1 and S3 in doc.go).

// LongestNotice is the longest period that a notice can cover.
const LongestNotice = 30 * 24 * time.Hour

// Adjacent is the predecessor or successor of this accord, with the notices that are valid in its ledger at the time of
// the change.
type Adjacent struct {
	Accord  *treaty.Accord
	Notices []treaty.CountedNotice
}

// NoticesThrough returns the last ledger time at which a notice can be filed under the given accord and still count for
// its predecessor or successor. `change` is the time of the change of accord. The result is the deadline for filing a
// notice about the last act that both accords judge.
func NoticesThrough(a *treaty.Accord, change treaty.Time) treaty.Time {
	through, _ := a.NoticesUntil(change.Add(NearChange))
	return through
}

// adjacentJudge is the predecessor or successor accord, with a Judge that applies that accord's lines and clauses.
type adjacentJudge struct {
	*Adjacent
	judge   *attribution.Judge
	through treaty.Time            // the ledger time up to which the other accord's notices are complete
	carried []treaty.CountedNotice // the other accord's notices, converted to apply under this accord
}

// grounds returns the context in which an act at time t is judged: the notices, the earlier passages, the contested
// ground and, near a change of accord, the predecessor or successor. ok is false while some of these may still arrive.
func (m *Machine) grounds(t treaty.Time) (g search.Grounds, ok bool) {
	g.Facts, ok = m.facts(t)
	if !ok {
		return g, false
	}
	var passages treaty.Passages
	m.view.Tally(func(s *tally.State) { passages = s.Passages(t) })
	// patience bounds the wait for the notices of the predecessor or successor accord. The wait must be long, because
	// ledger time advances only once a minute when there is little activity. It ends shortly before the act becomes too
	// old for the periodic search of recent evidence.
	const patience = search.LiveDepth - 40*time.Second
	term, own := m.view.Term(), m.cfg.Net.Accord
	_, usesNotices := own.NoticesUntil(t)
	ownNotices := g.Facts.Counted(m.cfg.Net.F + 1)
	for _, change := range [...]Change{term.Begin, term.End} {
		near := change.isNear(t)
		if !near && (change.Time == 0 || change != term.Begin || !usesNotices) {
			continue
		}
		other := m.adjacentAt(change)
		switch {
		case other != nil:
			g.Facts.Carried = append(g.Facts.Carried, other.carried...)
		case !near && t >= change.Time.Add(LongestNotice): // the predecessor's notices have all expired
		case m.view.FinalTime() <= t.Add(patience):
			m.waits.LedgerTime = true
			return g, false
		// The wait for the other accord's notices has timed out. Use an empty LedgerFacts, which tells the judge that
		// any notice may still arrive. The judge then finds no BREACH in an act that a notice could excuse.
		default:
			g.Facts = new(treaty.LedgerFacts)
		}
		g.NearChange = g.NearChange || near
		if near && other != nil {
			notices := append(other.Accord.Carry(own, ownNotices), other.Notices...)
			g.Adjacent, g.AdjacentFacts = other.judge, &treaty.LedgerFacts{Through: other.through, Carried: notices}
		}
	}
	g.Facts.Passages, g.Facts.Contested = passages, m.view.Contested()
	return g, true
}

// facts returns the notices that may excuse an act at t. ok is false until final ledger time has passed the deadline
// for filing them.
func (m *Machine) facts(t treaty.Time) (d *treaty.LedgerFacts, ok bool) {
	through, usesNotices := m.cfg.Net.Accord.NoticesUntil(t)
	if !usesNotices {
		return new(treaty.LedgerFacts), true
	}
	if m.view.FinalTime() <= through {
		m.waits.LedgerTime = true
		return nil, false
	}
	m.view.Tally(func(s *tally.State) { d = s.Facts(through) })
	filers := map[treaty.Notice]int{}
	for _, f := range d.Filings {
		filers[f.Notice]++
	}
	// A notice filed by at most f nations never counts. Dropping it here keeps Byzantine nations from slowing the
	// assessment, which is repeated with each nation left out.
	d.Filings = slices.DeleteFunc(d.Filings, func(f treaty.Filing) bool { return filers[f.Notice] <= m.cfg.Net.F })
	return d, true
}

// adjacentAt returns the accord on the other side of a change, or nil while it is unknown. The returned judge uses that
// accord's lines and clauses. It uses this accord's members and policy, because the evidence comes from this accord's
// nations.
func (m *Machine) adjacentAt(change Change) *adjacentJudge {
	if known := m.adjacent[change.Time]; known != nil {
		return known
	}
	other, own := m.view.Adjacent(change.Accord, change.Time), m.cfg.Net.Accord
	if other == nil {
		return nil
	}
	mixed := *other.Accord
	mixed.Members, mixed.Policy = own.Members, own.Policy
	judge, err := attribution.New(attribution.Config{Net: &treaty.Network{Accord: &mixed}})
	if err != nil {
		m.emit(Fault{fmt.Errorf("cannot judge by the adjacent accord: %w", err)})
		return nil
	}
	m.adjacent[change.Time] = &adjacentJudge{
		Adjacent: other, judge: judge, through: NoticesThrough(other.Accord, change.Time),
		carried: own.Carry(other.Accord, other.Notices),
	}
	return m.adjacent[change.Time]
}
