package promise

import (
	"math"
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// reachM is how far an incursion of vehicles contests ground in its first hour.
const reachM = 30_000

// mortarReachM is how far any incursion protects the invaded party's mortars.
const mortarReachM = 5_000

// contestLead is how long before the crossing ground is contested.
const contestLead = 2 * time.Minute

// placeErrorM is how far a verdict may place an incursion from the middle of the column.
const placeErrorM = 1000

// isCount reports whether a verdict is the sensors' count of an incursion.
func isCount(v *treaty.Verdict) bool {
	return v.Incursion != nil && v.Basis != treaty.BasisInquiry && !v.Withdrawn
}

// counts returns the sensors' verdicts on incursions.
func (l *ledger) counts() []verdict {
	return slices.DeleteFunc(slices.Clone(l.verdicts), func(v verdict) bool { return !isCount(v.Verdict) })
}

// restoringRules are the first rules under which only a major incursion contests ground, and only until it is dismissed.
const restoringRules = 6

// protects reports whether a verdict on an incursion contests ground below a ledger index.
func (l *ledger) protects(v verdict, below uint64) bool {
	if v.Incursion == nil || l.accord.Rules < restoringRules {
		return v.Incursion != nil
	}
	grave := v.Outcome == treaty.Breach || v.Incursion.Major && v.Outcome == treaty.Inconclusive
	return grave && !slices.ContainsFunc(l.below(below), func(later verdict) bool { return later.Amends == v.ID })
}

// dismissal returns the verdict that has withdrawn or cleared an incursion under rules that then restore breaches.
func (l *ledger) dismissal() (verdict, bool) {
	i := slices.IndexFunc(l.verdicts, func(v verdict) bool {
		return (v.Withdrawn || v.Outcome == treaty.NoBreach) && slices.ContainsFunc(l.verdicts, func(old verdict) bool {
			return old.ID == v.Amends && old.Incursion != nil
		})
	})
	if i < 0 || l.accord.Rules < restoringRules {
		return verdict{}, false
	}
	return l.verdicts[i], true
}

// setsAside reports whether a verdict withholds a quorum's accusation because of contested ground.
func (l *ledger) setsAside(v verdict) bool {
	accusers := slices.DeleteFunc(slices.Clone(v.Dissents), func(d treaty.Dissent) bool { return d.Party == "" })
	return len(accusers) >= l.q && slices.Contains(v.Reasons, treaty.ReasonContestedGround)
}

// contests reports whether an incursion's verdict below a ledger index contests the ground of a sensors' breach.
func (l *ledger) contests(breach *treaty.Verdict, below uint64) bool {
	return breach.Outcome == treaty.Breach && breach.Basis != treaty.BasisInquiry &&
		slices.ContainsFunc(l.below(below), func(v verdict) bool {
			return l.protects(v, below) && v.Incursion.CameFrom != breach.Party &&
				breach.Time >= v.Time.Add(-contestLead-time.Second) &&
				wgs84.Apart(v.Position, breach.Position) < reachM+placeErrorM
		})
}

// mayBeContested reports whether the attack may keep the sensors from naming the party of a true breach.
func (c *Checker) mayBeContested(e *scenario.Event) bool {
	const passageM = 3000 // a strike falls with its passage, which is this far away
	a := c.plot.Attack
	older := slices.ContainsFunc(c.plot.Accords, func(x *plot.Accord) bool { return x.Rules < restoringRules })
	if a == nil || e.Party == a.Party || e.Time < a.From.Add(-contestLead) {
		return false
	}
	apartM := wgs84.Apart(e.Position, a.Place) - placeErrorM
	return (a.Major() || older) && apartM < reachM+passageM || e.Kind == scenario.KindMortar && apartM < mortarReachM
}

// checkAttack checks the verdicts on incursions, and what must follow from them.
func (c *Checker) checkAttack(all ledgers) {
	a := c.plot.Attack
	for _, l := range all {
		for i, v := range l.counts() {
			isTrue := a != nil && v.Incursion.CameFrom == a.Party && (a.Major() || !v.Incursion.Major) &&
				wgs84.Apart(v.Position, a.Place) < placeErrorM && v.Time >= a.From && v.Time <= a.Until
			c.expect(Innocence, isTrue && v.Outcome == treaty.Inconclusive && v.Party == "", v.LedgerTime,
				"verdict %s names %q for the incursion %+v; the truth is %v", v, v.Party, *v.Incursion, a)
			c.expect(NoSuppression, !v.Incursion.FewVehicles() || !omitsFewVehicles(l), v.LedgerTime,
				"verdict %s lets a few vehicles excuse guns", v)
			c.expect(OneAccount, i == 0 || !v.Amends.IsZero(), v.LedgerTime, "verdict %s repeats an incursion", v)
		}
	}
	if a == nil {
		return
	}
	if !slices.ContainsFunc(all, omitsFewVehicles) {
		c.expectCounted(all, false)
	}
	if a.Major() {
		c.expectCounted(all, true)
	}
	for _, l := range all {
		if counts := l.counts(); len(counts) > 0 {
			c.expectDefenderSpared(all, l)
			c.expectRestored(all, l)
			c.expectAlerted(l, counts[0])
			c.expectInquiry(l)
		}
	}
}

func omitsFewVehicles(l *ledger) bool { return !l.accord.Net.Accord.Policy.ReportsFewVehicles() }

// expectCounted checks that the column is reported promptly if e+1 honest nations have delivered their view of it on
// time. To be reported as major, it needs e+2.
func (c *Checker) expectCounted(all ledgers, major bool) {
	a, needed := c.plot.Attack, plot.LeastWitnesses-1
	if major {
		needed++
	}
	witnesses := c.timelyWitnesses(a.Witnesses, a.From, a.Until)
	if len(witnesses) < needed || c.healedAfter(a.Until).Add(c.plot.Limit()/2) > a.From.Add(c.plot.Horizon) {
		return
	}
	var first naming
	var counts []treaty.Incursion
	for _, l := range slices.Backward(all) {
		for _, v := range slices.Backward(l.counts()) {
			counts = append(counts, *v.Incursion)
			if v.Incursion.Major || !major {
				first = naming{l.accord, v.Index}
			}
		}
	}
	if c.expect(NoSuppression, first.accord != nil, a.At,
		"the column of %d, which %v saw, is not reported (as major: %t): %+v", a.Vehicles, witnesses, major, counts) {
		c.checkPromptness(&scenario.Event{Time: a.Until}, first.accord, first.index)
	}
}

// expectDefenderSpared checks that the sensors accuse the defender of nothing on contested ground, under any accord.
// An accusation from before the incursion's verdict in the ledger `counting` must not stand.
func (c *Checker) expectDefenderSpared(all ledgers, counting *ledger) {
	a, superseded := c.plot.Attack, all.superseded()
	counts := slices.DeleteFunc(counting.counts(), func(v verdict) bool { return !counting.protects(v, v.Index) })
	dismissed := never
	for _, l := range all {
		if v, ok := l.dismissal(); ok {
			dismissed = min(dismissed, v.LedgerTime)
		}
	}
	for _, l := range all {
		for _, v := range l.verdicts {
			i := slices.IndexFunc(counts, func(count verdict) bool {
				return wgs84.Apart(v.Position, count.Position) < reachM-placeErrorM
			})
			if i < 0 || v.Time < a.From || v.Basis == treaty.BasisInquiry || v.LedgerTime >= dismissed {
				continue
			}
			reversed := superseded[v.ID] && v.LedgerTime <= counts[i].LedgerTime
			c.expect(Innocence, v.Party != plot.Other(a.Party) || reversed, v.LedgerTime,
				"verdict %s of %s accuses the defender of the act at %s, on ground that verdict %s contests",
				v, l, plot.Clock(v.Time), counts[i])
		}
	}
}

// expectRestored checks that a dismissed incursion leaves no breach set aside, and no inquiry open.
func (c *Checker) expectRestored(all ledgers, l *ledger) {
	by, ok := l.dismissal()
	if !ok || slices.ContainsFunc(l.verdicts, func(v verdict) bool { return l.protects(v, math.MaxUint64) }) {
		return
	}
	superseded := all.superseded()
	for _, v := range l.verdicts {
		c.expect(NoSuppression, !l.setsAside(v) || superseded[v.ID],
			by.LedgerTime, "verdict %s still sets a breach aside, although %s has dismissed the incursion", v, by)
	}
	open := map[treaty.Hash]bool{}
	for _, e := range l.entries {
		if q := e.inquiry; q != nil && q.Opened <= by.LedgerTime {
			subject, _ := q.Request.Subject()
			open[q.Request.ID()] = subject != nil && isCount(subject) && q.State == treaty.InquiryOpen
		}
	}
	for id, isOpen := range open {
		c.expect(Guarantee, !isOpen, by.LedgerTime, "inquiry %s outlasts its incursion", id.Short())
	}
}

// expectAlerted checks that every honest node has sent an alert about an incursion, unless it was absent until an
// inquiry had decided it.
func (c *Checker) expectAlerted(l *ledger, count verdict) {
	decided := slices.IndexFunc(l.verdicts, func(v verdict) bool {
		return v.Basis == treaty.BasisInquiry && v.Index > count.Index &&
			slices.ContainsFunc(l.counts(), func(earlier verdict) bool { return earlier.ID == v.Amends })
	})
	for _, k := range c.plot.Honest(l.accord) {
		absent := func(t treaty.Time) bool { return slices.Contains(c.stateAt(l.accord, t).absent, k) }
		if decided >= 0 && absent(count.LedgerTime) && absent(l.verdicts[decided].LedgerTime) {
			continue
		}
		c.mu.Lock()
		sent := slices.ContainsFunc(c.alerts, func(a alert) bool {
			return a.Data.Nation == k && a.Data.Kind == "incursion"
		})
		c.mu.Unlock()
		c.expect(Alarms, sent, count.LedgerTime, "%s has sent no alert for the incursion %s", k, count)
	}
}

// expectBlind checks that a node has raised and sent the alarm about the destroyed sensors. It returns the node's other
// alarms.
func (c *Checker) expectBlind(k treaty.Nation, alarms []alarm) []alarm {
	if !c.blinded() {
		return alarms
	}
	isBlind := func(a alarm) bool { return a.Kind == "sector-blind" }
	// A machine cannot miss the sensors of which it has never heard.
	if slices.Contains(c.plot.Accords[0].Nations, k) && !c.faultsSoFar().at(k, 0, now(), plot.Replacement) {
		raised := slices.ContainsFunc(alarms, isBlind)
		paged := slices.ContainsFunc(c.openAlerts(k), func(a alert) bool { return isBlind(a.Data.alarm) })
		c.expect(Alarms, raised && paged, now(), "%s misses the sensors that were destroyed at %s: alarm %t, alert %t",
			k, plot.Clock(c.plot.Attack.Blinded), raised, paged)
	}
	return slices.DeleteFunc(alarms, isBlind)
}

func (c *Checker) blinded() bool { return c.plot.Attack != nil && now() > c.plot.Attack.Blinded }

// expectInquiry checks that exactly one inquiry opens by itself, together with the first verdict on a major incursion.
// It must name the attacker if a quorum has done so in time, and a consultation must follow.
func (c *Checker) expectInquiry(l *ledger) {
	counts := l.counts()
	major := slices.IndexFunc(counts, func(v verdict) bool { return v.Incursion.Major })
	var opened []entry
	for _, e := range l.entries {
		known := func(o entry) bool { return o.inquiry.Opened == e.inquiry.Opened }
		if e.inquiry != nil && len(e.inquiry.Joined) == 0 && !slices.ContainsFunc(opened, known) {
			opened = append(opened, e)
		}
	}
	if major < 0 {
		c.expect(Guarantee, len(opened) == 0, now(), "an inquiry has opened by itself without a major incursion")
		return
	}
	v := counts[major]
	if c.expect(Guarantee, len(opened) == 1 && opened[0].time == l.entries[v.Index].time, v.LedgerTime,
		"the major incursion %s of %s opens no inquiry at once, or several: %d", v, l, len(opened)) {
		c.expectAttackerNamed(l, opened[0].inquiry)
	}
}

func (c *Checker) expectAttackerNamed(l *ledger, q *treaty.Inquiry) {
	// A public log rounds the hearing up to a minute, and a quiet ledger's time advances once a minute.
	const slack = 2 * time.Minute
	attacker, id := c.plot.Attack.Party, q.Request.ID()
	accusing, last := map[treaty.Nation]bool{}, treaty.Time(0)
	for _, e := range l.entries {
		r := e.record
		if r == nil || r.Determination == nil || r.Determination.Inquiry != id || c.plot.IsHostile(r.Nation) {
			continue
		}
		if accusing[r.Nation], last = true, e.time; r.Determination.Party != attacker {
			delete(accusing, r.Nation)
		}
	}
	named := slices.ContainsFunc(l.verdicts, func(v verdict) bool { return v.Inquiry == id && v.Party == attacker })
	if len(accusing) >= l.q && last.Add(plot.UrgentHearing+slack) < min(q.Deadline, l.entries[len(l.entries)-1].time) {
		c.expect(Guarantee, named, last, "%d officers name the attacker in %s, and no verdict does", len(accusing), l)
	}
	if named {
		c.expect(Guarantee, slices.ContainsFunc(l.entries, func(e entry) bool {
			return e.consultation != nil && e.consultation.Party == attacker
		}), last, "the attacker is named in %s, and no consultation opens", l)
	}
}
