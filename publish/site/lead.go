package site

import (
	"cmp"
	"slices"

	"truceline/publish/report"
	"truceline/treaty"
)

// Count states the number of breaches.
func (p *period) Count() string {
	n, key := p.Totals.Breaches(), "front.headline"
	asMany := func(day [2]int) bool { return sum(day) >= n }
	switch {
	case n == 0 && !p.Totals.IsWhole():
		return report.NoBreachHeadline(p.l.Catalogue, p.l.accord, p.Totals.PeriodCoverage)
	case n == 0 && p.graveAttack() != "":
		return p.l.Text("front.headline.nonew")
	case n == 0 && (p.Until == 0 || !p.IsDay()):
		return p.l.Text("range.none")
	case p.Until == 0 || !p.IsDay():
		key += ".day"
	case n == 0:
		key += ".none"
	case n > 1 && p.Weeks != nil && !slices.ContainsFunc(p.Days[:len(p.Days)-1], asMany):
		key += ".most"
	}
	return p.l.say(key, "n", n)
}

// Headline is like Count, but adds the rounds and strikes.
func (p *period) Headline() string {
	return report.WithSize(p.l.Catalogue, p.Count(), p.Totals.Parties[0].Plus(p.Totals.Parties[1].Size))
}

// Lead returns the page's first line: the gravest event, or else a grave attack that lasts, or else the counts. A month
// does not lead with fire that had no casualties, because a single shell would make the month look violent.
func (p *period) Lead() string {
	if p.Length > 0 {
		return cmp.Or(p.graveAttack(), p.WhoMore())
	}
	if g := p.Gravest; g != nil && (!p.IsMonth || g.Killed+g.Hurt > 0 || p.GravestIsAttack()) {
		return g.Headline
	}
	return cmp.Or(p.graveAttack(), p.Headline())
}

// OtherHarm states the harm that the lead story does not.
func (p *period) OtherHarm() string { return p.PeriodSummary.OtherHarm(p.l.Catalogue) }

// DayBefore describes the previous day's breaches, unless that day lies before the start of the node's ledgers.
func (p *period) DayBefore() string {
	if !p.IsDay() || p.Previous() == nil {
		return ""
	}
	i := len(p.Days) - 2
	switch k := p.known(i); {
	case sum(p.Days[i]) > 0:
	case k.IsWhole():
		return p.l.Text("front.before.none")
	default:
		return p.l.say("known.before", "text", report.NoBreachHeadline(p.l.Catalogue, p.l.accord, k))
	}
	count := p.l.say("size.breaches", "n", sum(p.Days[i]))
	return p.l.say("front.before", "what", count+" ("+report.SizeText(p.l.Catalogue, p.daySize(i))+")")
}

// Calm returns the lead story of a period in which no event stands out.
func (p *period) Calm() string {
	switch a, b := p.Totals.Parties[0].Breaches(), p.Totals.Parties[1].Breaches(); {
	case a > 0 && b > 0:
		return p.l.Text("front.both")
	case a+b > 0:
		return p.l.say("report.summary", "n", a+b)
	}
	text := p.l.Text("front.calm.period")
	switch k := p.Totals.PeriodCoverage; {
	case k.Continued != [2]treaty.Time{}:
		return p.l.Text("known.continued.note")
	case k.IsBlank():
		return p.Gaps()
	case !k.IsWhole():
		text = p.l.Text("known.part.note")
	case p.IsDay() && p.Until != 0:
		text = p.l.Text("front.calm")
	}
	for i, counts := range slices.Backward(p.Days) {
		if sum(counts) > 0 {
			text += " " + p.l.say("front.calm.last", "day", p.l.date("short", addDays(p.ChartStart(), i)))
			break
		}
	}
	others := 0
	for _, c := range p.Others() {
		others += c.Count
	}
	if others > 0 {
		text += " " + p.l.say("front.calm.others", "n", others)
	}
	return text + " " + p.l.Text("front.calm.caveat")
}

// Lasting returns the grave attack of an earlier period that leads the page, if any.
func (p *period) Lasting() *report.Attack {
	if p.Gravest != nil || p.graveAttack() == "" || p.Length > 0 {
		return nil
	}
	return &p.Attacks[0]
}

// Grounds states what the lead story rests on.
func (p *period) Grounds() string {
	switch g := p.Gravest; {
	case g.Withdrawn || g.Outcome == treaty.Inconclusive:
		return g.Certainty
	case g.Outcome == treaty.Breach && g.Basis == treaty.BasisMeasured:
		return p.l.say("front.sure", "what", report.LikelihoodText(p.l.Catalogue, g.Outcome, g.Likelihood))
	default:
		return p.l.Text("basis." + g.Basis.String() + ".note")
	}
}
