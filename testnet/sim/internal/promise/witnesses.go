package promise

import (
	"slices"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// checkWitnesses checks that honest nodes count every witness that has delivered on time. A verdict needs only a few
// witnesses, so it would hide the loss of the others. Only a modelled plot knows the witnesses.
func (c *Checker) checkWitnesses(l *ledger) {
	sealers := map[treaty.Hash]treaty.Nation{}
	for _, e := range l.entries {
		switch r := e.record; {
		case r == nil || c.plot.IsHostile(r.Nation):
		case r.Seal != nil:
			sealers[e.id] = r.Nation
		case r.Attestation != nil && len(r.Attestation.Assessment.Modalities) > 0: // the node has found the event
			c.expectIndependent(l, r, sealers)
		}
	}
}

func (c *Checker) expectIndependent(l *ledger, r *treaty.Record, sealers map[treaty.Hash]treaty.Nation) {
	x := &r.Attestation.Assessment
	e := c.plot.EventOf(&treaty.Verdict{Time: x.Time, Position: x.Position, Incursion: x.Incursion})
	if e == nil || e.Time.Sub(x.Time).Abs() > time.Second || c.plot.InForce(e.Time) != l.accord || !c.isPromised(e) {
		return
	}
	var s symptom
	if !l.accord.Net.Accord.Policy.SealsReportWait() && c.faults.at(r.Nation, e.Time, e.Time, plot.Outage) {
		s = lateAfterOutage
	}
	for _, k := range c.plot.Signals[e.ID].Witnesses {
		cited := slices.ContainsFunc(x.Cites, func(s treaty.SealCite) bool { return sealers[s.Seal] == k })
		// Only failures count as checks, because the minimum of checks is meant for breaches.
		if cited && !slices.Contains(x.Contributors, k) && c.onTime(l.accord, k, e.Time) {
			c.expectOr(NoSuppression, s, false, r.Time, "%s takes the evidence of %s on the event at %s for late",
				r.Nation, k, plot.Clock(e.Time))
		}
	}
}

// timelyWitnesses returns those of the nations that are honest, and have delivered their evidence of a period on time.
func (c *Checker) timelyWitnesses(nations []treaty.Nation, from, until treaty.Time) []treaty.Nation {
	return slices.DeleteFunc(slices.Clone(nations), func(k treaty.Nation) bool {
		for t := from; t <= until; t = t.Add(plot.HeardWithin) {
			if !c.onTime(c.plot.InForce(t), k, t) {
				return true
			}
		}
		return c.plot.IsHostile(k)
	})
}
