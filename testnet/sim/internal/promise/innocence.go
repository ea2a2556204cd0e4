package promise

import (
	"slices"

	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// checkInnocence checks that each BREACH verdict that rests on sensors matches a true act, unless the nodes have
// amended the verdict. A verdict that officers withdrew is still checked, because it stood for a time and may have
// opened a consultation.
func (c *Checker) checkInnocence(all ledgers) {
	for i, l := range all {
		c.expectAttested(l)
		c.checkInquiries(l)
		until := never
		if i+1 < len(all) {
			until = all[i+1].accord.From
		}
		amended := map[treaty.Hash]bool{}
		for _, v := range l.verdicts {
			amended[v.Amends] = !v.Withdrawn && v.Basis != treaty.BasisInquiry
		}
		for _, row := range scenario.Score(c.plot.Truth, l.sensorBreaches(amended)).Rows {
			v := row.Verdict
			if v == nil || c.plot.MovementAt(v.Position) != nil {
				continue
			}
			act := c.plot.ActOf(&treaty.Verdict{Time: v.Time, Position: v.Position})
			isTrue := row.Result == scenario.ResultRight && !c.excused(row.Event, c.timeError())
			if row.Result == scenario.ResultMisplaced && !c.excused(row.StandsFor, c.timeError()) {
				isTrue = true
				c.countMisplaced()
			}
			c.expect(Innocence, isTrue, v.Time,
				"verdict %.12s accuses %s of %s at %s; the truth is %v (%s)", v.ID, v.Party, v.Class, plot.Clock(v.Time),
				act, row.Result)
			// Two ledgers may have a verdict on one act only near the change of accord, where pages count it once.
			if v.Time < l.accord.From.Add(-bothJudge) || v.Time > until.Add(bothJudge) {
				c.expect(Innocence, false, v.Time, "%s has judged the act at %s, when it was not in force", l, plot.Clock(v.Time))
			}
		}
	}
}

func (c *Checker) countMisplaced() {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.outcomes[Innocence]
	o.Misplaced++
	c.outcomes[Innocence] = o
}

// sensorBreaches returns a ledger's BREACH verdicts that rest on sensors rather than on an inquiry. It leaves out the
// verdicts whose ids are in skip.
func (l *ledger) sensorBreaches(skip map[treaty.Hash]bool) (judged []scenario.Judged) {
	for _, v := range l.verdicts {
		if v.Outcome == treaty.Breach && v.Basis != treaty.BasisInquiry && !skip[v.ID] {
			judged = append(judged, scenario.JudgedOf(v.ID.String(), v.Verdict, 0))
		}
	}
	return judged
}

// expectAttested checks that a quorum has signed each finding. It also checks that an inquiry accuses the true party.
func (c *Checker) expectAttested(l *ledger) {
	for _, v := range l.verdicts {
		if v.Outcome == treaty.Inconclusive && (v.Basis != treaty.BasisInquiry || v.Withdrawn) && !isCount(v.Verdict) {
			continue
		}
		signers := l.signers(v.Index, func(r *treaty.Record) bool {
			if a := r.Attestation; a != nil && v.Basis != treaty.BasisInquiry {
				return a.Incident == v.Incident && a.Assessment.Finding == v.Outcome && a.Assessment.Party == v.Party
			}
			d := r.Determination
			return d != nil && d.Inquiry == v.Inquiry && d.Finding == v.Outcome && d.Party == v.Party
		})
		forged := slices.ContainsFunc(v.Attesters, func(k treaty.Nation) bool { return !slices.Contains(signers, k) })
		c.expect(Innocence, min(len(v.Attesters), len(signers)) >= l.q && !forged, v.LedgerTime,
			"verdict %s lists the attesters %v, and %v have signed it; the quorum is %d", v, v.Attesters, signers, l.q)
		if v.Basis == treaty.BasisInquiry && v.Outcome == treaty.Breach {
			act := c.plot.ActOf(v.Verdict)
			c.expect(Innocence, act != nil && act.Party == v.Party, v.LedgerTime,
				"the inquiry of verdict %s accuses %s; the truth is %v", v, v.Party, act)
		}
	}
}

// checkInquiries checks that hostile nations alone open no inquiry, and supply no source. An inquiry into an area needs
// the exhibits of two nations for a breach, and honest nations must have relied on both.
func (c *Checker) checkInquiries(l *ledger) {
	isHonest := func(k treaty.Nation) bool { return !c.plot.IsHostile(k) }
	for _, e := range l.entries {
		q := e.inquiry
		if q == nil {
			continue
		}
		subject, _ := q.Request.Subject()
		opensItself := subject != nil && subject.Incursion != nil
		if !opensItself && len(q.Joined) > 0 && !slices.ContainsFunc(q.Joined, isHonest) {
			c.expect(Innocence, false, e.time, "the hostile nations %v have opened an inquiry", q.Joined)
		}
		i := slices.IndexFunc(l.verdicts, func(v verdict) bool { return v.ID == q.Verdict })
		if i < 0 || l.verdicts[i].Outcome != treaty.Breach || subject != nil {
			continue
		}
		files := map[treaty.Hash]bool{}
		for _, earlier := range l.entries[:l.verdicts[i].Index] {
			if r := earlier.record; r != nil && r.Determination != nil && isHonest(r.Nation) &&
				r.Determination.Inquiry == q.Request.ID() {
				for _, x := range r.Determination.Exhibits {
					files[x.File] = true
				}
			}
		}
		c.expect(Innocence, len(files) >= 2, e.time, "honest nations have relied on %d exhibits for verdict %s",
			len(files), l.verdicts[i])
	}
}
