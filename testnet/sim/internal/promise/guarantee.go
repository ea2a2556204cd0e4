package promise

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"truceline/internal/wgs84"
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
	Events    []struct {
		Index   uint64
		Grounds *treaty.Grounds
	}
	Earlier string
}

func (c *Checker) readConsultations(ctx context.Context, l *ledger) (all []consultation, _ error) {
	get := func(path string) ([]byte, error) { return c.tools.GetLedger(ctx, l.reader, l.accord.Net.Digest, path) }
	list, err := access.JSON[struct{ Consultations []consultation }](get("/v1/consultations"))
	for _, summary := range list.Consultations {
		whole, err := access.JSON[consultation](get("/v1/consultations/" + summary.ID.String()))
		for page := whole; err == nil && page.Earlier != ""; whole.Events = append(whole.Events, page.Events...) {
			page, err = access.JSON[consultation](get(page.Earlier))
		}
		if err != nil {
			return nil, err
		}
		all = append(all, whole)
	}
	return all, err
}

// checkGuarantee compares the consultations with the breaches that stood at each point of each ledger.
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
			c.expectOpened(l, party.Code, held, confirming)
			if l.accord.Before != nil {
				c.expectCarriedOver(l, party.Code, previous, heldBefore, held)
			}
		}
		for _, k := range held {
			c.expectGrounded(l, k, previous)
		}
		previous, heldBefore = l.verdicts, held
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
			old, amends := byID[v.Amends]
			if amends && old.Party == v.Party &&
				slices.ContainsFunc(accord.Triggers, func(t treaty.Trigger) bool { return t.Covers(old.Clause) }) {
				want, confirming[v.ID] = cmp.Or(old.CountsAt, old.Time), !first[old.ID]
			}
			first[v.ID] = !confirming[v.ID]
			c.expect(Guarantee, v.CountsAt == want, v.LedgerTime, "breach %s counts at %s, and not at %s",
				v.ID.Short(), plot.Clock(v.CountsAt), plot.Clock(want))
		}
	}
	return confirming
}

// expectCountedOnce checks that each deep strike has at most one standing breach, however many inquiries concern it.
func (c *Checker) expectCountedOnce(all ledgers) {
	superseded := all.superseded()
	for _, act := range c.plot.Acts {
		if act.Kind != plot.DeepStrike {
			continue
		}
		var breaches []string
		for _, l := range all {
			for _, v := range l.verdicts {
				if v.Outcome == treaty.Breach && !superseded[v.ID] && v.Time.Sub(act.At).Abs() < time.Minute &&
					wgs84.Apart(v.Position, act.Place) < 100 {
					breaches = append(breaches, v.ID.Short())
				}
			}
		}
		c.expect(Guarantee, len(breaches) <= 1, act.At, "the strike at %s counts as the breaches %v",
			plot.Clock(act.At), breaches)
	}
}

// below returns the verdicts below a ledger index.
func (l *ledger) below(index uint64) []verdict {
	return slices.DeleteFunc(slices.Clone(l.verdicts), func(v verdict) bool { return v.Index >= index })
}

// expectOpened checks that a consultation opens as soon as a party's breaches in one ledger meet a trigger, before any
// further verdict. It ignores a verdict that confirms a breach of an earlier accord, because that breach has already
// counted.
func (c *Checker) expectOpened(l *ledger, party treaty.Party, held []consultation, confirming map[treaty.Hash]bool) {
	for i, v := range l.verdicts {
		own := slices.DeleteFunc(l.below(v.Index+1), func(v verdict) bool { return confirming[v.ID] })
		met := l.triggersMet(party, own)
		if v.Party != party || len(met) == 0 {
			continue
		}
		next := uint64(math.MaxUint64)
		if i+1 < len(l.verdicts) {
			next = l.verdicts[i+1].Index
		}
		opened := slices.ContainsFunc(held, func(k consultation) bool { return k.Party == party && k.Index < next })
		c.expect(Guarantee, opened, v.LedgerTime, "with verdict %s the breaches of %s meet the triggers %v, and no "+
			"consultation opens", v.ID.Short(), party, met)
		return
	}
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
		return v.Outcome == treaty.Breach && v.Amends.IsZero() && v.LedgerTime > l.accord.Judged.Add(-requestWithin)
	})
	if met := l.triggersMet(party, settled); len(met) > 0 {
		c.expect(Guarantee, opened, l.accord.Judged,
			"the breaches of %s under accord %d and its predecessor meet the triggers %v, "+
				"and no consultation opens", party, epoch, met)
	}
}

// expectGrounded checks that the breaches met each trigger that a consultation cites. The rehearsal's honest officers
// never request a consultation. So a consultation that cites no trigger must continue one from the previous accord, or
// rest on that accord's breaches.
func (c *Checker) expectGrounded(l *ledger, k consultation, previous []verdict) {
	// Ignore verdicts that withdrew a breach shortly before the consultation opened. The nodes' requests for the
	// consultation may already have been under way.
	both := slices.DeleteFunc(slices.Concat(previous, l.below(k.Index)), func(v verdict) bool {
		return v.Outcome != treaty.Breach && v.LedgerTime > k.OpenedAt.Add(-requestWithin)
	})
	grounded := l.accord.Before != nil && (k.Continues != "" || len(l.triggersMet(k.Party, both)) > 0)
	for _, e := range k.Events {
		if e.Grounds != nil {
			c.expect(Guarantee, slices.Contains(l.triggersMet(k.Party, l.below(e.Index)), e.Grounds.Trigger),
				k.OpenedAt,
				"consultation %s cites the trigger %q, which the breaches of %s do not meet", k.ID.Short(), e.Grounds.Trigger, k.Party)
			grounded = grounded || e.Index == k.Index
		}
	}
	c.expect(Guarantee, grounded, k.OpenedAt, "consultation %s about %s opened at %s without a trigger",
		k.ID.Short(), k.Party, plot.Clock(k.OpenedAt))
}

// triggersMet returns the ids of the triggers that a party's standing breaches meet, counting only the given verdicts.
// It ignores the triggers' periods, which exceed the length of any rehearsal. It trusts Verdict.CountsAt, the time at
// which a breach counts towards a trigger, which checkTriggerTimes has verified.
func (l *ledger) triggersMet(party treaty.Party, verdicts []verdict) (ids []string) {
	superseded := map[treaty.Hash]bool{}
	for _, v := range verdicts {
		superseded[v.Amends] = true
	}
	for _, t := range l.accord.Net.Accord.Triggers {
		quarters := map[treaty.Time]bool{}
		for _, v := range verdicts {
			if v.Outcome == treaty.Breach && v.Party == party && !superseded[v.ID] && t.Covers(v.Clause) {
				quarters[cmp.Or(v.CountsAt, v.Time)/treaty.Time(treaty.Quarter)] = true
			}
		}
		if len(quarters) >= int(t.Quarters) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}
