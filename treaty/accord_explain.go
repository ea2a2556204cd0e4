package treaty

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/decimal"
)

// This file describes clauses, triggers and the result of applying clauses to an act in plain English, for duty
// officers and negotiators.

// Explain describes, one step per line, how the accord's clauses apply to the act c. The argument `charges` must be the
// result of Rules.Weigh for c.
func (r *Rules) Explain(c *Conduct, charges []Charge) []string {
	out := []string{fmt.Sprintf("Act: %s at %s.", c.Act, c.Time)}
	for _, h := range c.Weapons {
		out = append(out, fmt.Sprintf("Weapon: %s, %s, %s.", h.Class, calibreOf(&h), h.Odds))
	}
	var holds [2]uint64
	for i := range c.Places {
		s := &c.Places[i]
		for x := range holds {
			holds[x] += uint64(s.Odds) * uint64(c.faultOdds(s, x))
		}
	}
	a, b := PPB(holds[0]/uint64(Whole)), PPB(holds[1]/uint64(Whole))
	out = append(out, fmt.Sprintf("At fault, if anybody: %s %s, %s %s.", r.accord.Parties[0].Code, a,
		r.accord.Parties[1].Code, b))
	for i := range charges {
		out = append(out, r.step(&charges[i], c))
	}
	return out
}

func (r *Rules) step(ch *Charge, c *Conduct) string {
	head := fmt.Sprintf("Clause %s: ", ch.Clause.ID)
	switch ch.Inapplicable {
	case ClauseNotInForce:
		return head + "not in force then."
	case ClauseForOtherAct:
		return head + fmt.Sprintf("does not forbid %s.", c.Act)
	}
	var out []string
	say := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	switch {
	case ch.Class == 0 && ch.Maybe == 0:
		return head + "does not forbid this weapon."
	case ch.Maybe > 0:
		say("forbids the weapon: surely %s, perhaps %s more (its calibre or make is not known: %s)", ch.Class, ch.Maybe,
			ReasonClassAmbiguous)
	default:
		say("forbids the weapon: %s", ch.Class)
	}
	switch hasSites := !r.accord.SitesOf(ch.Clause.ID).IsEmpty(); {
	case ch.Unproven > 0:
		say("holds only if the round crosses the line and lands in one of its protected zones")
	case hasSites && ch.Area == 0:
		say("binds nobody at fault for a round that lands there (%s)", ReasonOutsideZones)
	case ch.Area == 0:
		say("binds nobody at fault at that place (%s)", ReasonOutsideZones)
	default:
		say("holds at that place: %s", ch.Area)
	}
	if ch.Exempt > 0 {
		say("an exception allows it: %s (%s)", ch.Exempt, ReasonException)
	}
	if ch.Claimed > 0 {
		say("an exception is claimed or may still be notified, people must decide: %s (%s)", ch.Claimed,
			ReasonException)
	}
	if ch.Unheld > 0 {
		say("neither party holds the place, so nobody is named or cleared: %s (%s)", ch.Unheld, ReasonOwnerUnknown)
	}
	for x, p := range ch.Place {
		if like := p.times(min(ch.Class, Whole)); like > 0 {
			say("broken by %s: %s", r.accord.Parties[x].Code, like)
		}
	}
	return head + strings.Join(out, "; ") + "."
}

// String returns the probability in percent, rounded down.
func (p PPB) String() string { return decimal.Format(int64(p/100_000), 2) + " %" }

func calibreOf(h *Hypothesis) string {
	switch {
	case h.ToMm == 0:
		return "calibre not known"
	case h.FromMm == h.ToMm:
		return fmt.Sprintf("%d mm", h.ToMm)
	}
	return fmt.Sprintf("%d to %d mm", h.FromMm, h.ToMm)
}

// Describe returns a clause's effect in plain words: the forbidden act, its place, its period and its exceptions.
func (a *Accord) Describe(c *Clause) []string {
	out := []string{"Forbidden: " + a.actWords(c) + ".", "Where: " + a.placeWords(c) + "."}
	switch {
	case a.BlamesOrigin(c.ID):
		out = append(out, "Who: the party from whose ground it came. Unless it is a missile or a glide bomb, that is presumed.")
	case c.Act.NeedsInquiry():
		out = append(out, "Who: sensors name nobody; a quorum of officers can name a party.")
	case c.Act.IsFlight():
		out = append(out, "Who: for a missile or a glide bomb, the party from whose ground it came. Otherwise nobody is named.")
	}
	for _, id := range c.ExceptIn {
		out = append(out, fmt.Sprintf("Except: in %s, without notice.", a.zoneWords(id)))
	}
	for i := range c.Exceptions {
		out = append(out, "Except: "+a.exceptionWords(&c.Exceptions[i], c.Act)+".")
	}
	when := "When: from " + c.From.String()
	if c.Until != 0 {
		when += " until " + c.Until.String()
	}
	out = append(out, when+".", fmt.Sprintf("Severity: %d of 5.", c.Severity))
	if up := c.ID.Parent(); up != "" {
		out = append(out, fmt.Sprintf("Holds only where clause %s holds, with its exceptions.", up))
	}
	return out
}

func (a *Accord) actWords(c *Clause) string {
	var what []string
	for _, k := range c.Classes {
		what = append(what, k.String())
	}
	for _, id := range c.Weapons {
		for i := range a.Weapons {
			if a.Weapons[i].ID == id {
				what = append(what, a.Weapons[i].words())
			}
		}
	}
	if c.namesNoWeapon() && c.Act.NeedsInquiry() {
		return "any " + c.Act.String()
	}
	if c.namesNoWeapon() {
		what = append(what, "anything that flies")
	}
	return fmt.Sprintf("%s of %s", c.Act, strings.Join(what, ", "))
}

func (w *Weapon) words() string {
	s := fmt.Sprintf("%s (", w.Name)
	for i, k := range w.Classes {
		if i > 0 {
			s += ", "
		}
		s += k.String()
	}
	if w.FromMm > 0 {
		s += fmt.Sprintf(", from %d mm", w.FromMm)
	}
	if w.BelowMm > 0 {
		s += fmt.Sprintf(", below %d mm", w.BelowMm)
	}
	return s + ")"
}

func (a *Accord) placeWords(c *Clause) string {
	switch {
	case len(c.Zones) > 0:
		var zs []string
		for _, id := range c.Zones {
			words := a.zoneWords(id)
			if slices.ContainsFunc(a.Zones, func(z Zone) bool { return z.ID == id && z.isSiteOf(c) }) {
				words = "a round that crosses the line and lands in " + words
			}
			zs = append(zs, words)
		}
		return strings.Join(zs, "; or ")
	case c.WithinMm > 0:
		return fmt.Sprintf("both parties, within %s km of the line in force", decimal.Format(c.WithinMm, 6))
	}
	return "both parties, anywhere"
}

func (a *Accord) zoneWords(id string) string {
	for i := range a.Zones {
		z := &a.Zones[i]
		if z.ID != id {
			continue
		}
		s := fmt.Sprintf("%s (%s", z.Name, z.Kind)
		if z.Band != nil {
			s += fmt.Sprintf(", %s to %s km from the line in force", decimal.Format(z.Band.FromMm, 6),
				decimal.Format(z.Band.ToMm, 6))
		}
		if z.Party != "" {
			return s + "; binds " + string(z.Party) + ")"
		}
		return s + "; binds both)"
	}
	return id
}

func (a *Accord) exceptionWords(e *Exception, act Act) string {
	var s string
	switch e.Kind {
	case ExceptExercise:
		if s = "announced training is allowed"; act == ActFire {
			s = "announced training and demolitions are allowed unless a round crosses the line"
		}
	case ExceptObserverFly:
		s = "the observers' own flights are allowed"
	case ExceptConvoy:
		s = "an announced convoy is allowed"
	case ExceptAirDefence:
		s = "air defence is allowed, so fire is a breach only if its round is tracked over the line or heard to " +
			"land there"
	default:
		s = "return fire may be claimed: then people decide, and nobody is accused by computation"
	}
	for i, id := range e.Zones {
		if i == 0 {
			s += ", only in "
		} else {
			s += ", "
		}
		s += a.zoneWords(id)
	}
	if e.Kind == ExceptAirDefence {
		return s + ", without notice"
	}
	if e.AheadNs > 0 {
		return s + fmt.Sprintf(", with a notice of f+1 nations in the ledger %s before", time.Duration(e.AheadNs))
	}
	return s + fmt.Sprintf(", with a notice of f+1 nations in the ledger within %s", time.Duration(e.AfterNs))
}

// DescribeTrigger returns a trigger's condition and its consequence in plain words.
func (a *Accord) DescribeTrigger(t *Trigger) []string {
	ids := make([]string, len(t.Clauses))
	for i, c := range t.Clauses {
		ids[i] = string(c)
	}
	often := fmt.Sprintf("%d quarter-hours", t.Quarters)
	if t.Quarters == 1 {
		often = "one quarter-hour"
	}
	when := fmt.Sprintf("Met: by a party's breaches of clause %s, or of what refines it, in %s within %s",
		strings.Join(ids, " or "), often, SpanWords(t.Within()))
	switch {
	case t.Stretches == 1:
		when += ", in some stretch of the line"
	case t.Stretches > 1:
		when += fmt.Sprintf(", in %d stretches of the line", t.Stretches)
	}
	return []string{when + ".", fmt.Sprintf(
		"Then: the governments are asked whether the guarantee applies. Who is silent is listed after %s and after %s; nothing happens by itself.",
		SpanWords(a.Answers.First()), SpanWords(a.Answers.Full()))}
}

// DescribeAnswers returns the accord's procedure for consultations in plain words.
func (a *Accord) DescribeAnswers() []string {
	if a.Answers == nil {
		return []string{"Consultations: none. Breaches are found, and nothing follows from them under this accord."}
	}
	many := func(n uint32) string {
		if n == 0 {
			return "a quorum of the governments"
		}
		return fmt.Sprintf("%d governments", n)
	}
	late := "An answer counts whenever it comes, whatever parliaments say."
	if a.Policy.RoundsBind() {
		late = "Deadlines bind: what comes later counts in the next round at most. Who waits for parliament is counted apart."
	}
	return []string{
		fmt.Sprintf("Consultations: %s can say that the guarantee applies, %s that the matter is over.",
			many(a.Answers.Affirm), many(a.Answers.Close)),
		fmt.Sprintf("After %s without such a breach a consultation that was affirmed stands down.",
			SpanWords(a.Quiet())),
		"More than a third of the nations can ask for a consultation, whatever the triggers say.",
		late,
	}
}
