package promise

import (
	"cmp"
	"context"
	"math"
	"slices"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// checkConsent counts, for each verdict that replaces another, the nations that knew the replaced one. An attestation
// names the verdict that it amends, and a hostile nation knows everything.
func (c *Checker) checkConsent(all ledgers) {
	outcomes := map[treaty.Hash]treaty.Finding{}
	for _, l := range all {
		for _, v := range l.verdicts {
			outcomes[v.ID] = v.Outcome
			byOfficers := v.Withdrawn || v.Basis == treaty.BasisInquiry
			stillUndecided := !byOfficers && v.Outcome == treaty.Inconclusive && outcomes[v.Amends] == treaty.Inconclusive
			if v.Amends.IsZero() || stillUndecided {
				continue
			}
			knew := slices.DeleteFunc(slices.Clone(v.Attesters), func(k treaty.Nation) bool {
				return byOfficers && !c.plot.IsHostile(k) && !slices.Contains(c.statements, statement{k, v.Amends})
			})
			stale := symptomIf(!v.Withdrawn && byOfficers && len(v.Attesters) >= l.accord.Net.Q, staleVotes)
			c.expectOr(Consent, stale, len(knew) >= l.accord.Net.Q, v.LedgerTime,
				"verdict %s (%s) replaces %s, which of its signers %v only %v knew; the quorum is %d",
				v.ID.Short(), v.Word(), v.Amends.Short(), v.Attesters, knew, l.accord.Net.Q)
		}
	}
}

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
	var unfinished []consultation // under the previous accord
	for _, l := range all {
		held, err := c.readConsultations(ctx, l)
		if !c.expect(Guarantee, err == nil, now(), "%s does not list the consultations: %v", l.reader, err) {
			return
		}
		for _, party := range l.accord.Net.Accord.Parties {
			c.expectOpened(l, party.Code, held)
		}
		for _, k := range held {
			c.expectGrounded(l, k)
		}
		for _, old := range unfinished {
			continued := slices.ContainsFunc(held, func(k consultation) bool { return k.Party == old.Party })
			c.expect(Guarantee, continued, l.accord.Judged, "the consultation about %s does not continue under accord %d",
				old.Party, l.accord.Net.Accord.Epoch)
		}
		unfinished = slices.DeleteFunc(held, func(k consultation) bool {
			return k.State != treaty.ConsultationOpen && k.State != treaty.ConsultationAffirmed
		})
	}
}

// expectOpened demands a consultation as soon as a party's breaches meet a trigger, before any further verdict.
func (c *Checker) expectOpened(l *ledger, party treaty.Party, held []consultation) {
	for i, v := range l.verdicts {
		for _, trigger := range l.accord.Net.Accord.Triggers {
			if v.Party != party || !l.meets(trigger, party, v.Index+1) {
				continue
			}
			next := uint64(math.MaxUint64)
			if i+1 < len(l.verdicts) {
				next = l.verdicts[i+1].Index
			}
			opened := slices.ContainsFunc(held, func(k consultation) bool { return k.Party == party && k.Index < next })
			c.expect(Guarantee, opened, v.LedgerTime, "with verdict %s the breaches of %s meet the trigger %q, and no "+
				"consultation opens", v.ID.Short(), party, trigger.ID)
			return
		}
	}
}

// expectGrounded demands that breaches met each trigger that a consultation cites. Honest officers request no
// consultation, so one without a trigger must continue an earlier accord's.
func (c *Checker) expectGrounded(l *ledger, k consultation) {
	grounded := k.Continues != "" && l.accord.Before != nil
	for _, e := range k.Events {
		if e.Grounds == nil {
			continue
		}
		met := slices.ContainsFunc(l.accord.Net.Accord.Triggers, func(t treaty.Trigger) bool {
			return t.ID == e.Grounds.Trigger && l.meets(t, k.Party, e.Index)
		})
		c.expect(Guarantee, met, k.OpenedAt, "consultation %s cites the trigger %q, which the breaches of %s do not meet",
			k.ID.Short(), e.Grounds.Trigger, k.Party)
		grounded = grounded || e.Index == k.Index
	}
	c.expect(Guarantee, grounded, k.OpenedAt, "consultation %s about %s opened at %s without a trigger",
		k.ID.Short(), k.Party, plot.Clock(k.OpenedAt))
}

// meets reports whether the breaches that stood below a ledger index meet a trigger. A plot is shorter than any
// trigger's period.
func (l *ledger) meets(t treaty.Trigger, party treaty.Party, below uint64) bool {
	standing := map[treaty.Hash]verdict{}
	for _, v := range l.verdicts {
		if v.Index < below {
			delete(standing, v.Amends)
			standing[v.ID] = v
		}
	}
	quarters := map[treaty.Time]bool{}
	for _, v := range standing {
		if v.Outcome == treaty.Breach && v.Party == party && t.Covers(v.Clause) {
			quarters[cmp.Or(v.CountsAt, v.Time)/treaty.Time(treaty.Quarter)] = true
		}
	}
	return len(quarters) >= int(t.Quarters)
}
