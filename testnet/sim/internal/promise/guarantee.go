package promise

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// consultation is a consultation as the API shows it.
type consultation struct {
	ID        treaty.Hash
	Index     uint64
	Party     treaty.Party
	State     treaty.ConsultationState
	OpenedAt  treaty.Time `json:"opened_at"`
	Continues string
	Breaches  []verdict
	Events    []struct{ Index uint64 }
}

func (c *Checker) readConsultations(ctx context.Context, l *ledger) (all []consultation, _ error) {
	get := func(path string) ([]byte, error) { return c.tools.GetLedger(ctx, l.reader, l.accord.Net.Digest, path) }
	list, err := access.JSON[struct{ Consultations []consultation }](get("/v1/consultations"))
	for _, summary := range list.Consultations {
		whole, err := access.JSON[consultation](get("/v1/consultations/" + summary.ID.String()))
		if err != nil {
			return nil, err
		}
		all = append(all, whole)
	}
	return all, err
}

// checkGuarantee recounts the consultations of each ledger, and compares them with those that the API shows.
func (c *Checker) checkGuarantee(ctx context.Context, all ledgers) {
	var previous []verdict
	var heldBefore []consultation
	confirming := c.checkTriggerTimes(all)
	c.expectCountedOnce(all)
	for _, l := range all {
		held, err := c.readConsultations(ctx, l)
		if !c.expect(Guarantee, err == nil, now(), "%s does not list the consultations: %v", l.reader, err) {
			return
		}
		for _, party := range l.accord.Net.Accord.Parties {
			c.recount(l, party.Code, confirming)
			if l == all[len(all)-1] {
				c.expectRestoredCovered(l, party.Code)
			}
			if l.accord.Before != nil {
				c.expectCarriedOver(l, party.Code, previous, heldBefore, held)
			}
		}
		c.expectShown(l, held)
		for _, k := range held {
			c.expectGrounded(l, k, previous)
		}
		previous, heldBefore = l.verdicts, held
	}
}

// expectShown checks that the API shows each consultation in the state of its last entry.
func (c *Checker) expectShown(l *ledger, held []consultation) {
	states := map[treaty.Hash]treaty.ConsultationState{}
	for _, e := range l.entries {
		if k := e.consultation; k != nil {
			states[cmp.Or(k.Opened, e.id)] = k.State
		}
	}
	for id, state := range states {
		i := slices.IndexFunc(held, func(k consultation) bool { return k.ID == id })
		// A deadline may have passed since the entries were read.
		unread := func(e struct{ Index uint64 }) bool { return e.Index >= uint64(len(l.entries)) }
		shown := i >= 0 && (held[i].State == state || slices.ContainsFunc(held[i].Events, unread))
		c.expect(Guarantee, shown, now(), "%s does not show consultation %s as %s", l.reader, id.Short(), state)
	}
}

// checkTriggerTimes checks the time at which each breach found by an inquiry counts towards a trigger. That is the time
// of the act or, under rules 3, of the verdict. A verdict that confirms an earlier breach must keep that breach's time.
// checkTriggerTimes returns the ids of the verdicts that confirm a breach of an earlier accord.
func (c *Checker) checkTriggerTimes(all ledgers) (confirming map[treaty.Hash]bool) {
	confirming = map[treaty.Hash]bool{}
	byID := map[treaty.Hash]verdict{}
	for _, l := range all {
		accord, first := l.accord.Net.Accord, map[treaty.Hash]bool{}
		for _, v := range l.verdicts {
			byID[v.ID] = v
			if v.Outcome != treaty.Breach || v.Basis != treaty.BasisInquiry {
				first[v.ID] = true
				continue
			}
			want := v.LedgerTime
			if accord.Policy.Rules >= 4 {
				want = v.Time
			}
			if old, ok := confirmedBy(v, byID[v.Amends], l.below(v.Index), accord.Triggers); ok {
				want, confirming[v.ID] = cmp.Or(old.CountsAt, old.Time), !first[old.ID]
			}
			first[v.ID] = !confirming[v.ID]
			c.expect(Guarantee, v.CountsAt == want, v.LedgerTime, "breach %s counts at %s, and not at %s",
				v.ID.Short(), v.CountsAt, want)
		}
	}
	return confirming
}

// confirmedBy returns the breach through which the act of an inquiry's verdict v has already counted. That is the
// inquiry's subject, or else another inquiry's standing breach among the ledger's earlier verdicts. The latter can
// exist near a change of accord, where one act gets a verdict under each.
func confirmedBy(v, subject verdict, earlier []verdict, triggers []treaty.Trigger) (verdict, bool) {
	counts := func(old verdict) bool {
		return old.Party == v.Party &&
			slices.ContainsFunc(triggers, func(t treaty.Trigger) bool { return covers(t, old.Clause) })
	}
	if subject.Verdict != nil && counts(subject) {
		return subject, true
	}
	superseded := ledgers{{verdicts: earlier}}.superseded()
	for _, old := range earlier {
		if old.Basis == treaty.BasisInquiry && !superseded[old.ID] && counts(old) && old.SameAct(v.Verdict) {
			return old, true
		}
	}
	return verdict{}, false
}

// expectCountedOnce checks that each deep strike or column has at most one standing breach, however many inquiries
// concern it.
func (c *Checker) expectCountedOnce(all ledgers) {
	superseded := all.superseded()
	for _, act := range c.plot.Acts {
		if act.Kind != plot.DeepStrike && act.Kind != plot.Column {
			continue
		}
		var breaches []string
		for _, l := range all {
			for _, v := range l.verdicts {
				if v.Outcome == treaty.Breach && !superseded[v.ID] && c.plot.ActOf(v.Verdict) == act {
					breaches = append(breaches, v.ID.Short())
				}
			}
		}
		c.expect(Guarantee, len(breaches) <= 1, act.At, "the act at %s counts as the breaches %v",
			plot.Clock(act.At), breaches)
	}
}

// below returns the verdicts below a ledger index.
func (l *ledger) below(index uint64) []verdict {
	return slices.DeleteFunc(slices.Clone(l.verdicts), func(v verdict) bool { return v.Index >= index })
}

// requestWithin is how long the nodes may take to request a consultation whose grounds lie partly in the previous
// accord's ledger. The tally of one ledger cannot open such a consultation by itself.
const requestWithin = 90 * time.Second

// expectCarriedOver checks that a successor opens a consultation if one was unfinished under its predecessor, or if the
// breaches under both accords together meet a trigger.
func (c *Checker) expectCarriedOver(l *ledger, party treaty.Party, previous []verdict, heldBefore, held []consultation) {
	about := func(k consultation) bool { return k.Party == party }
	opened, epoch := slices.ContainsFunc(held, about), l.accord.Net.Accord.Epoch
	if i := slices.IndexFunc(heldBefore, about); i >= 0 {
		if s := heldBefore[i].State; s == treaty.ConsultationOpen || s == treaty.ConsultationAffirmed {
			c.expect(Guarantee, opened, l.accord.Judged,
				"the consultation about %s does not continue under accord %d", party, epoch)
		}
		return
	}
	// Nodes add up the breaches under both accords only while the predecessor's node runs, so ignore later breaches.
	// Only a rehearsal needs this exemption: in reality the predecessor's node runs for longer than any trigger's
	// period.
	settled := slices.DeleteFunc(slices.Concat(previous, l.verdicts), func(v verdict) bool {
		return v.Outcome == treaty.Breach && v.LedgerTime > l.accord.Judged.Add(-requestWithin)
	})
	if met := l.triggersMet(party, settled); len(met) > 0 {
		c.expect(Guarantee, opened, l.accord.Judged,
			"the breaches of %s under accord %d and its predecessor meet the triggers %v, "+
				"and no consultation opens", party, epoch, met)
	}
}

// expectGrounded checks a consultation that nations have requested. Unless the plot has enough officers ask for it, the
// nodes have asked. It must then continue a consultation of the previous accord, or rest on that accord's breaches
// or on restored ones.
func (c *Checker) expectGrounded(l *ledger, k consultation, previous []verdict) {
	if l.entries[k.Index].consultation.Event != treaty.EventAsked {
		return
	}
	// Ignore verdicts that withdrew a breach shortly before the consultation opened. The nodes' requests for the
	// consultation may already have been under way.
	both := slices.DeleteFunc(slices.Concat(previous, l.below(k.Index)), func(v verdict) bool {
		return v.Outcome != treaty.Breach && v.LedgerTime > k.OpenedAt.Add(-requestWithin)
	})
	carried := l.accord.Before != nil && (k.Continues != "" || len(l.triggersMet(k.Party, both)) > 0)
	asking := slices.DeleteFunc(slices.Clone(l.accord.Nations), func(n treaty.Nation) bool {
		return !c.plot.IsHostile(n) && !slices.ContainsFunc(c.plot.Requests, func(r plot.Request) bool {
			return r.Party == k.Party && slices.Contains(r.Nations, n)
		})
	})
	restored, others := l.sinceLastRound(k.Party, k.Index)
	carried = carried || len(restored) > 0 && len(l.triggersMet(k.Party, slices.Concat(restored, others))) > 0
	c.expect(Guarantee, carried || len(asking) > l.f, k.OpenedAt,
		"consultation %s about %s opened at %s without a trigger", k.ID.Short(), k.Party, plot.Clock(k.OpenedAt))
}

// sinceLastRound returns the verdicts below a ledger index that follow the last round or closing about a party. The
// first result holds the party's restored breaches.
func (l *ledger) sinceLastRound(party treaty.Party, below uint64) (restored, others []verdict) {
	var last uint64
	for _, e := range l.entries[:below] {
		if k := e.consultation; k != nil && k.Party == party &&
			(k.Event == treaty.EventTrigger || k.Event == treaty.EventAsked || k.Event == treaty.EventClosed) {
			last = e.index
		}
	}
	aside := map[treaty.Hash]bool{}
	for _, v := range l.below(below) {
		switch aside[v.ID] = l.setsAside(v); {
		case v.Index < last:
		case aside[v.Amends] && v.Outcome == treaty.Breach && v.Party == party:
			restored = append(restored, v)
		default:
			others = append(others, v)
		}
	}
	return restored, others
}

// expectRestoredCovered checks that breaches which were restored after the last consultation closed meet no trigger. It
// considers those that were set aside from the start, since no government can have seen them as breaches.
func (c *Checker) expectRestoredCovered(l *ledger, party treaty.Party) {
	closed, end := treaty.Time(0), l.entries[len(l.entries)-1].time
	for _, e := range l.entries {
		if k := e.consultation; k != nil && k.Party == party {
			if closed = 0; k.State == treaty.ConsultationClosed {
				closed = k.LedgerTime
			}
		}
	}
	restored, others := l.sinceLastRound(party, uint64(len(l.entries)))
	restored = slices.DeleteFunc(restored, func(v verdict) bool {
		return v.LedgerTime > end.Add(-requestWithin) || slices.ContainsFunc(l.below(v.Index), func(old verdict) bool {
			return old.Incident == v.Incident && old.Outcome == treaty.Breach
		})
	})
	others = slices.DeleteFunc(others, func(v verdict) bool { return v.Outcome == treaty.Breach })
	if met := l.triggersMet(party, slices.Concat(restored, others)); closed != 0 {
		c.expect(Guarantee, len(met) == 0, end,
			"restored breaches of %s meet the triggers %v, and no consultation opens", party, met)
	}
}

// triggersMet returns the ids of the triggers that a party's standing breaches meet, counting only the given verdicts.
func (l *ledger) triggersMet(party treaty.Party, verdicts []verdict) (ids []string) {
	for _, t := range l.accord.Net.Accord.Triggers {
		if l.meetsAcross(t, counting(t, party, verdicts, 0, never)) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

func covers(t treaty.Trigger, clause treaty.ClauseID) bool {
	return slices.ContainsFunc(t.Clauses, func(id treaty.ClauseID) bool {
		return strings.HasPrefix(string(clause)+".", string(id)+".")
	})
}

// countsAt returns the time at which a breach counts for triggers. checkTriggerTimes verifies Verdict.CountsAt.
func (v verdict) countsAt() treaty.Time { return cmp.Or(v.CountsAt, v.Time) }

// counting returns those of the verdicts that are standing breaches of a party, and count for a trigger in a period.
func counting(t treaty.Trigger, party treaty.Party, verdicts []verdict, from, until treaty.Time) []verdict {
	superseded := ledgers{{verdicts: verdicts}}.superseded()
	return slices.DeleteFunc(slices.Clone(verdicts), func(v verdict) bool {
		return v.Outcome != treaty.Breach || v.Party != party || superseded[v.ID] || !covers(t, v.Clause) ||
			v.countsAt() < from || v.countsAt() >= until
	})
}

// meets reports whether the breaches meet a trigger in the ledger's own tally. There an act is in no stretch if the
// accord's line was not yet in force.
func (l *ledger) meets(t treaty.Trigger, breaches []verdict) bool { return l.meetsFrom(t, breaches, 0) }

// meetsAcross is like meets, but places the acts before the founding on the accord's first line.
func (l *ledger) meetsAcross(t treaty.Trigger, breaches []verdict) bool {
	return l.meetsFrom(t, breaches, l.accord.Net.Accord.Founded)
}

// meetsFrom reports whether one period of a trigger holds breaches in enough quarter-hours and stretches. It places
// the acts before the time `line` on the line of that time.
func (l *ledger) meetsFrom(t treaty.Trigger, breaches []verdict, line treaty.Time) bool {
	const quarter = treaty.Time(15 * time.Minute)
	accord := l.accord.Net.Accord
	return slices.ContainsFunc(breaches, func(first verdict) bool {
		quarters, stretches := map[treaty.Time]bool{}, map[int]bool{}
		for _, v := range breaches {
			if later := v.countsAt()/quarter - first.countsAt()/quarter; later >= 0 && later*quarter < treaty.Time(t.WithinNs) {
				quarters[later], stretches[accord.StretchOf(v.Position, max(v.Time, line))] = true, true
			}
		}
		delete(stretches, -1)
		return len(quarters) >= int(t.Quarters) && len(stretches) >= int(t.Stretches)
	})
}
