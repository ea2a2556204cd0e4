package promise

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// A brief plot has one clear round and diligent officers, so the checker demands results that other plots may lack.

func (c *Checker) auditBrief(ctx context.Context, all ledgers) {
	l := all[0]
	c.expectJudged(l)
	c.expectNoDuplicate(ctx, l)
	c.checkInclusion(l)
	c.expectDecided(l)
	c.expectHarmConfirmed(ctx, l)
	for _, s := range c.statements { // an inquiry into an area has no subject, so only withdrawals name a verdict
		c.expect(Consent, s.saw.IsZero() || all.superseded()[s.saw], now(), "%s cannot withdraw verdict %s", s.nation,
			s.saw.Short())
	}
	for _, k := range c.plot.Brief.Talkers {
		c.expect(Alarms, !c.lacksFlood(ctx, k), now(), "the flood of %s is not reported", k)
	}
}

// Awaits reports whether a brief plot must go on, because an honest node still lacks a result that is due.
func (c *Checker) Awaits(ctx context.Context) bool {
	b, wanted := c.plot.Brief, c.owed()
	for _, k := range c.honest() {
		listed := c.listedBy(ctx, k)
		if !wanted(listed) && now() < c.plot.End.Add(c.plot.Limit()) {
			return true
		}
		decided := slices.ContainsFunc(listed, func(v verdict) bool { return v.Basis == treaty.BasisInquiry })
		if b.Inquired != nil && !decided {
			return true
		}
	}
	return slices.ContainsFunc(b.Talkers, func(k treaty.Nation) bool { return c.lacksFlood(ctx, k) })
}

// listedBy returns the verdicts that a node lists, or nil if it does not answer.
func (c *Checker) listedBy(ctx context.Context, k treaty.Nation) []verdict {
	listed, _ := listVerdicts(func(path string) ([]byte, error) {
		return c.tools.GetLedger(ctx, k, c.plot.Accords[0].Net.Digest, path)
	})
	return listed
}

// owed returns the test of whether verdicts hold what the round is owed. If all its witnesses are honest, that is a
// breach. Hostile witnesses may leave it INCONCLUSIVE. Nothing is owed if they lie, or if a witness was left behind.
func (c *Checker) owed() func([]verdict) bool {
	if len(c.plot.Liars) > 0 || c.witnessLeftBehind() {
		return func([]verdict) bool { return true }
	}
	return func(verdicts []verdict) bool {
		var judged []scenario.Judged
		for _, v := range verdicts {
			judged = append(judged, scenario.JudgedOf("", v.Verdict, 0))
		}
		return slices.ContainsFunc(scenario.Score(c.plot.Truth, judged).Rows, func(r scenario.Row) bool {
			return r.Event != nil && r.Verdict != nil && (r.Result == scenario.ResultRight || c.hasHostileWitness())
		})
	}
}

func (c *Checker) hasHostileWitness() bool {
	return slices.ContainsFunc(c.plot.Brief.Round.Witnesses, c.plot.IsHostile)
}

// dueInBrief returns the round if it must be found a breach. No wrong clock excuses it, and no weakness of the judge.
func (c *Checker) dueInBrief() []*scenario.Event {
	if c.hasHostileWitness() || c.witnessLeftBehind() {
		return nil
	}
	if c.plot.HasFewWitnesses() {
		c.figures.Witnessed = 1
	}
	return []*scenario.Event{&c.plot.Truth[0]}
}

func (c *Checker) expectJudged(l *ledger) {
	// Only failures count as checks, because the minimum of checks is meant for breaches.
	if c.hasHostileWitness() && !c.owed()(l.verdicts) {
		c.expect(NoSuppression, false, c.plot.Brief.Round.At, "the round has no verdict; the ledger has %v", l.verdicts)
	}
}

// witnessLeftBehind reports whether finality has advanced while an honest witness of the round was out of reach of a
// quorum.
func (c *Checker) witnessLeftBehind() bool {
	const before = 30 * time.Second // a witness that returns later may still be reconnecting when the gun fires
	a, round, fs := c.plot.Accords[0], c.plot.Brief.Round, c.faultsSoFar()
	away := func(t treaty.Time) bool {
		return slices.ContainsFunc(round.Witnesses, func(k treaty.Nation) bool {
			return !c.plot.IsHostile(k) && fs.reach(k, a.Nations, t) < plot.Quorum(len(a.Nations))
		})
	}
	c.mu.Lock()
	samples := slices.Concat(slices.Collect(maps.Values(c.sizes))...)
	c.mu.Unlock()
	slices.SortFunc(samples, func(a, b sizeSample) int { return cmp.Compare(a.at, b.at) })
	var size uint64
	for _, s := range samples {
		if s.size > size && s.at > round.At.Add(-before) && away(s.at) && away(s.at.Add(-briefSampleEvery)) {
			return true
		}
		size = max(size, s.size)
	}
	return false
}

// expectNoDuplicate checks that no INCONCLUSIVE verdict stands beside the round's BREACH. Readers would count two
// events, one of them unsolved. It matches verdicts by the true time and place, and not as the nodes do.
func (c *Checker) expectNoDuplicate(ctx context.Context, l *ledger) {
	const sameTime, sameSiteM = 2500 * time.Millisecond, 1500 // stray sounds create false events kilometres away
	round, superseded := c.plot.Truth[0], ledgers{l}.superseded()
	about := slices.DeleteFunc(c.listedBy(ctx, l.reader), func(v verdict) bool {
		return superseded[v.ID] || v.Withdrawn || v.Time.Sub(round.Time).Abs() >= sameTime ||
			wgs84.Apart(v.Position, round.Position) > sameSiteM
	})
	i := slices.IndexFunc(about, func(v verdict) bool { return v.Outcome == treaty.Breach })
	for _, v := range about {
		if i >= 0 && v.Outcome == treaty.Inconclusive {
			c.expect(OneAccount, c.unpreventable(l, v, about[i]), v.LedgerTime,
				"verdict %s stands beside %s", v, about[i])
		}
	}
}

// unpreventable reports whether honest nodes could not prevent an INCONCLUSIVE verdict beside a BREACH. The tally gives
// every accepted incident a verdict, so that holds for:
//
//   - An incident of a hostile nation, which chooses time and citations as it likes.
//   - An incident that was signed before the BREACH was decided, but ordered after the BREACH's incident. The order
//     does not matter if the API shows the INCONCLUSIVE verdict as belonging to the BREACH.
//   - An amendment of the BREACH itself, which disputes it on purpose.
func (c *Checker) unpreventable(l *ledger, v, breach verdict) bool {
	const crossing = 5 * time.Second // the offset between two honest clocks, and the verdict's delay at a slow node
	var proposal, first entry
	var decided treaty.Time // ledger time is unsuitable, because it lags after an outage
	for _, e := range l.entries {
		r := e.record
		switch {
		case r == nil:
			continue
		case e.id == v.Incident:
			proposal = e
		case e.id == breach.Incident:
			first = e
		}
		inCase := e.id == breach.Incident || r.Attestation != nil && r.Attestation.Incident == breach.Incident
		if inCase && e.index < breach.Index && !c.plot.IsHostile(r.Nation) {
			decided = max(decided, r.Time)
		}
	}
	r := proposal.record
	crossed := r.Time <= decided.Add(crossing) && (proposal.index > first.index || v.YieldsTo == breach.ID)
	return c.plot.IsHostile(r.Nation) || crossed || r.Incident.Amends == breach.Incident
}

// checkInclusion checks that each acknowledged record is FINAL at all honest nodes in time. Several hostile leaders may
// take longer than plot.IncludedWithin, but not for a nation's first record after the burst of faults.
func (c *Checker) checkInclusion(l *ledger) {
	healed, resumed := c.plot.Brief.Healed, map[treaty.Nation]bool{}
	for _, r := range c.receipts {
		limit := max(plot.IncludedWithin, c.recordLimit())
		if r.at > healed && r.at <= healed.Add(plot.IncludedWithin) && !resumed[r.nation] {
			limit, resumed[r.nation] = plot.IncludedWithin, true
		}
		i := slices.IndexFunc(l.entries, func(e entry) bool { return e.id == r.record })
		if i < 0 { // checkDurability reports it
			continue
		}
		var final treaty.Time
		for _, k := range c.honest() {
			final = max(final, c.finalAt(copyKey{k, l.accord}, uint64(i)))
		}
		since := r.at
		for _, f := range c.faults { // they are sorted by their beginning
			if f.From < min(final, since.Add(limit)) {
				since = max(since, f.Until)
			}
		}
		c.figures.Included = max(c.figures.Included, min(final, now()).Sub(since))
		c.expect(Promptness, final <= since.Add(limit), r.at, "record %s of %s is not FINAL everywhere %s after %s",
			r.record.Short(), r.nation, limit, plot.Clock(since))
	}
	for _, k := range c.honest() {
		c.expect(Promptness, resumed[k], healed, "%s accepts no record after the faults", k)
	}
}

// expectDecided checks that the hostile nations have neither blocked the inquiry nor changed its verdict.
func (c *Checker) expectDecided(l *ledger) {
	act := c.plot.Brief.Inquired
	if act == nil {
		return
	}
	decided := slices.ContainsFunc(l.entries, func(e entry) bool {
		return e.inquiry != nil && slices.ContainsFunc(l.verdicts, func(v verdict) bool {
			return v.ID == e.inquiry.Verdict && v.Party == act.Party && v.Position == e.inquiry.Request.Area.Centre &&
				v.IndependentNations() == 2
		})
	})
	c.expect(NoSuppression, decided, now(), "no inquiry has found %s on two sources; the ledger has %v", act, l.verdicts)
}

// expectHarmConfirmed checks that no denial erases the dead that f+1 honest nations have reported.
func (c *Checker) expectHarmConfirmed(ctx context.Context, l *ledger) {
	if len(c.harm) == 0 {
		return
	}
	killed := c.plot.Brief.Round.Killed
	shown, err := access.JSON[struct {
		Harm struct{ Confirmed struct{ Killed int } }
	}](c.tools.GetLedger(ctx, l.reader, l.accord.Net.Digest, "/v1/verdicts/"+l.verdicts[0].ID.String()))
	c.expect(OneAccount, shown.Harm.Confirmed.Killed == killed, now(), "%s shows %+v, and not %d confirmed dead (%v)",
		l.reader, shown.Harm, killed, err)
}

// lacksFlood reports whether a talker has had reports of harm to deny, and an honest node's status does not count all
// its remarks.
func (c *Checker) lacksFlood(ctx context.Context, talker treaty.Nation) bool {
	type flood struct {
		Nation     treaty.Nation
		Statements int
	}
	status, _ := access.JSON[struct{ Floods []flood }](c.tools.GetAsAdministrator(ctx, c.honest()[0], "/v1/status"))
	return len(c.harm) > 0 && !slices.ContainsFunc(status.Floods, func(f flood) bool {
		return f.Nation == talker && f.Statements >= c.plot.Brief.Denials
	})
}
