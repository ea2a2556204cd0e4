package offline

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"truceline/consensus/tally/consult"
	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// A roundVerdict is a verdict of an excerpt.
type roundVerdict struct {
	entry        []byte
	id, incident treaty.Hash
	witnesses    int
	// verdict is nil if it accuses nobody, supersedes nothing, and is about neither an attack nor an inquiry. One
	// nation can cause such verdicts by the hundred thousand, so they are not kept in their decoded form.
	verdict *treaty.Verdict
}

// selectVerdicts returns the verdicts among `entries` that were decided since a time, and sets c.caseOf.
func (c *checked) selectVerdicts(entries [][]byte, since treaty.Time) (verdicts []roundVerdict, _ error) {
	c.caseOf = map[treaty.Hash]treaty.Hash{}
	for _, e := range entries {
		if !treaty.IsVerdict(e) {
			continue
		}
		id := treaty.HashOf(e)
		v, err := c.net.ParseVerdict(e)
		if err != nil {
			return nil, fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		if v.LedgerTime < since {
			continue
		}
		if strings.HasSuffix(v.Summary, yieldsText) {
			c.caseOf[id], c.caseOf[v.Incident] = v.Case, v.Case
		}
		kept := roundVerdict{entry: e, id: id, incident: v.Incident, witnesses: v.IndependentNations()}
		if v.Outcome == treaty.Breach || !v.Amends.IsZero() || !v.Inquiry.IsZero() || events.IsAttack(v) ||
			v.Interference {
			kept.verdict = v
		}
		verdicts = append(verdicts, kept)
	}
	return verdicts, nil
}

// maxIdle is the number of idle verdicts (see withoutFlood) that are joined into events. It is ten days of heavy
// fighting, and five hours of one nation's false incidents.
const maxIdle = 50_000

// withoutFlood removes idle verdicts if there are over maxIdle, and returns how many it has removed. A verdict is idle
// if it is not kept decoded, and no verdict, inquiry or id in `subjects` refers to it. Those that rest on a single
// nation go first. No breach, correction or harm depends on an idle verdict.
func withoutFlood(all []roundVerdict, subjects map[treaty.Hash]bool, others [][]byte) (_ []roundVerdict, removed int) {
	for _, v := range all {
		if v.verdict != nil {
			subjects[v.verdict.Amends] = true
		}
	}
	for _, e := range others {
		if q, _, _, err := treaty.PeekInquiry(e); err == nil {
			subjects[treaty.HashOf(q.Request.Verdict)] = true
		}
	}
	isIdle := func(v roundVerdict) bool { return v.verdict == nil && !subjects[v.id] && !subjects[v.incident] }
	before, idle := len(all), 0
	for _, v := range all {
		if isIdle(v) {
			idle++
		}
	}
	for _, witnesses := range []int{1, math.MaxInt} {
		if idle-(before-len(all)) > maxIdle {
			all = slices.DeleteFunc(all, func(v roundVerdict) bool { return isIdle(v) && v.witnesses <= witnesses })
		}
	}
	return all, before - len(all)
}

// selectGrounds returns, for each of a consultation's entries, the breaches that met its trigger. It skips the rounds
// before the period, and counts them in r.earlier.
func (r *round) selectGrounds(a *treaty.Accord, told []*treaty.Consultation, all []roundVerdict) [][]Proven {
	var known, whole standing.Set // the verdicts up to an entry, and all of them
	entries := map[treaty.Hash][]byte{}
	all = slices.DeleteFunc(slices.Clone(all), func(v roundVerdict) bool { return v.verdict == nil })
	for _, v := range all {
		whole.Add(v.id, v.verdict)
		entries[v.id] = v.entry
	}
	successor := func(id treaty.Hash) (standing.Entry, error) { return whole.Successor(id), nil }
	grounds := make([][]Proven, len(told))
	for i, c := range told {
		g := c.Grounds
		if beginsRound(c) && periodStart(a, c) < r.from {
			if r.earlier.Rounds++; g != nil {
				r.earlier.Verdicts, r.earlierUntil = r.earlier.Verdicts+int(g.Count), max(r.earlierUntil, g.Until)
			}
			continue
		}
		k := slices.IndexFunc(a.Triggers, func(t treaty.Trigger) bool { return g != nil && t.ID == g.Trigger })
		if k < 0 {
			continue
		}
		// The hourly counts do not order an entry among the verdicts of the same ledger time. So try each place, until
		// the breaches have the digest that the entry states.
		for {
			isLast := len(all) == 0 || all[0].verdict.LedgerTime > c.LedgerTime
			if isLast || all[0].verdict.LedgerTime == c.LedgerTime {
				met, _ := known.Grounds(c, &a.Triggers[k], successor)
				var ids []treaty.Hash
				grounds[i] = nil
				for _, v := range met {
					ids, grounds[i] = append(ids, v.ID), append(grounds[i], placed(entries[v.ID], 0))
				}
				if isLast || consult.Digest(ids) == g.Verdicts {
					break
				}
			}
			known.Add(all[0].id, all[0].verdict)
			all = all[1:]
		}
	}
	return grounds
}

// countCorrected returns the number of the party's breaches from before the listed ones that were withdrawn, were
// overturned or have lost their sources. `others` holds the entries of the inquiries.
func (r *round) countCorrected(told []*treaty.Consultation, all []roundVerdict, others [][]byte) int {
	corrected := map[treaty.Hash]bool{}
	for _, c := range told {
		if c.Event == treaty.EventWithdrawn {
			corrected[c.Withdrawn] = true
		}
	}
	accuses := func(vote treaty.InquiryVote) bool { return vote.Party == told[0].Party }
	for _, e := range others {
		if q, _, _, err := treaty.PeekInquiry(e); err == nil && q.Unsourced && slices.ContainsFunc(q.Votes, accuses) {
			corrected[q.Verdict] = true
		}
	}
	for _, v := range all {
		if v.verdict != nil && v.verdict.TriggerTime() >= r.earlierUntil {
			delete(corrected, v.id)
		}
	}
	return len(corrected)
}
