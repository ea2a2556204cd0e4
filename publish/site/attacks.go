package site

import (
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/publish/report"
	"truceline/treaty"
)

// attacksDuring describes the incursions and occupations of the period [from, until). `list` holds the notable events
// of that period, and may hold earlier ones.
func (b *Builder) attacksDuring(
	lang *messages.Catalogue, from, until treaty.Time, list []events.Event,
) ([]report.Attack, error) {
	established, err := b.views.EstablishedAttacks()
	a := b.views.Accord()
	return report.AttacksOf(lang, a, b.views.Places, incursiontext.During(a, from, until, list, established)), err
}

// attackList is a list of attacks, of which Rest is collapsed.
type attackList struct {
	Title       string
	First, Rest []report.Attack
}

// OtherAttacks returns the period's incursions and occupations, except for the lead story.
func (p *period) OtherAttacks() attackList {
	const shownAtOnce = 3
	others := slices.DeleteFunc(slices.Clone(p.Attacks), func(x report.Attack) bool {
		if lasting := p.Lasting(); lasting != nil {
			return x.Verdict == lasting.Verdict
		}
		return p.Gravest != nil && x.Verdict == p.Gravest.ID && p.Length == 0
	})
	n := min(len(others), shownAtOnce)
	title := p.l.Text("attack.title")
	if len(others) < len(p.Attacks) {
		title = p.l.say("attack.more", "n", len(others))
	}
	return attackList{title, others[:n], others[n:]}
}

// graveAttack returns the title of the period's gravest attack, or "" if none is grave. It may have begun earlier.
func (p *period) graveAttack() string {
	if len(p.Attacks) == 0 || !p.Attacks[0].Grave {
		return ""
	}
	return p.Attacks[0].Title
}
