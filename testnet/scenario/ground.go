package scenario

import (
	"cmp"
	"slices"
	"time"

	"truceline/treaty"
)

// forbidGroundAttacks adds the rule packs' clauses on incursion, occupation and interference to an accord. Unless the
// scenario has its own, it also adds the inquiries and the trigger without which these clauses have no effect.
func forbidGroundAttacks(a *treaty.Accord) error {
	if !a.Forbids(treaty.ActIncursion) {
		packed := *a
		packed.Triggers = nil // they may name the clauses that are still missing
		if err := usePack(&packed, "plain"); err != nil {
			return err
		}
		others := func(c treaty.Clause) bool { return !c.Act.NeedsInquiry() }
		a.Clauses = append(a.Clauses, slices.DeleteFunc(packed.Clauses, others)...)
	}
	if a.Inquiries == nil {
		a.Inquiries = &treaty.InquiryTerms{
			HearingNs: int64(24 * time.Hour), WithinNs: int64(treaty.LongestInquiry), Sources: 2,
		}
	}
	invasion := treaty.Trigger{ID: "invasion", Quarters: 1, WithinNs: int64(24 * time.Hour)}
	for _, c := range a.Clauses {
		if c.Act == treaty.ActIncursion || c.Act == treaty.ActOccupation {
			invasion.Clauses = append(invasion.Clauses, c.ID)
		}
	}
	hasOwn := slices.ContainsFunc(a.Triggers, func(t treaty.Trigger) bool {
		return t.ID == invasion.ID || slices.ContainsFunc(invasion.Clauses, t.Covers)
	})
	if a.Answers != nil && !hasOwn && len(a.Triggers) < treaty.MaxTriggers {
		a.Triggers = append(a.Triggers, invasion)
		slices.SortFunc(a.Triggers, func(x, y treaty.Trigger) int { return cmp.Compare(x.ID, y.ID) })
	}
	return nil
}

// inBuffer reports whether the accord in force has a buffer at a distance from the line. Fire from it names nobody.
func (t *Terms) inBuffer(lineM float64) bool {
	return t.inForce != nil && slices.ContainsFunc(t.inForce.Zones, func(z treaty.Zone) bool {
		return z.Kind == treaty.ZoneBuffer && z.Band != nil &&
			within(lineM*1000, float64(z.Band.FromMm), float64(z.Band.ToMm))
	})
}
