package site

import (
	"cmp"
	"fmt"
	"strings"

	"truceline/publish/events"
	"truceline/publish/report"
)

// score presents one party's totals. Rounds and strikes are as prominent as breaches, since a barrage is one breach.
type score struct {
	events.PartyTotals
	Link    string
	Count   figure
	Sizes   []figure
	Weapons string
}

// figure is a large number with its unit.
type figure struct {
	N           int
	Class, Unit string
	Change      string // against the period before, if the page compares the two
}

// Scores returns both parties' totals.
func (p *period) Scores() (scores [2]score) {
	units := [...]string{"size.breaches", "barrages.rounds", "size.strikes", "size.other"}
	numbers := func(t events.PartyTotals) [4]int { return [...]int{t.Breaches(), t.Rounds, t.Strikes, t.Other} }
	for party, t := range p.Totals.Parties {
		var figures []figure
		for i, class := range [...]string{"", "rounds", "strikes", "other"} {
			n, before := numbers(t)[i], 0
			key := units[i]
			if class == "other" {
				key = p.otherUnit(party)
			}
			unit := strings.Replace(p.l.say(key, "n", n), p.l.Number(int64(n)), "", 1)
			f := figure{N: n, Class: class, Unit: strings.TrimSpace(unit)}
			if p.Compares() {
				earlier := p.Trend.Before.Parties[party]
				before = numbers(earlier)[i]
				text := p.l.Number(int64(before))
				if i > 0 {
					text = p.l.acts(events.Size{Other: before, AtLeast: earlier.AtLeast})
				}
				f.Change = p.l.say("range.change."+direction(n, before), "b", text)
			}
			if i == 0 || n+before > 0 {
				figures = append(figures, f)
			}
		}
		scores[party] = score{t, p.Link("party", t.Party), figures[0], figures[1:], p.weapons(party)}
	}
	return scores
}

// otherUnit returns the key of the message that counts a party's acts without fire. It names them if all are alike.
func (p *period) otherUnit(party int) string {
	for _, k := range p.Kinds {
		if n := k.Sizes[party].Other; n > 0 && n == p.Totals.Parties[party].Other && p.l.Has("size.kind."+k.Kind) {
			return "size.kind." + k.Kind
		}
	}
	return "size.other"
}

// SingleActs reports whether every breach is one act, so that large figures for the acts would repeat the breaches.
func (p *period) SingleActs() bool {
	return !p.Compares() && p.Totals.Parties[0].Acts()+p.Totals.Parties[1].Acts() == p.Totals.Breaches()
}

func direction(now, before int) string {
	return [...]string{"down", "same", "up"}[1+cmp.Compare(now, before)]
}

// weapons lists a party's kinds of weapon. It counts the acts of each, unless the totals already imply those counts.
func (p *period) weapons(party int) string {
	var names, counted []string
	for _, k := range p.Kinds {
		if k.Counts[party] == 0 {
			continue
		}
		name, n := p.l.Text("kind."+k.Kind), p.l.Number(int64(k.Counts[party]))
		if k.Sizes[party].Acts() > 0 {
			n = p.l.acts(k.Sizes[party])
		}
		names, counted = append(names, name), append(counted, name+"\u00a0"+n)
	}
	if len(names) == 1 || len(names) == p.Totals.Parties[party].Acts() {
		return strings.Join(names, " · ")
	}
	return strings.Join(counted, " · ")
}

// Where names the settlements that a party's fire hit most often or, if most of it has no known impact, came from.
func (p *period) Where(party int) string {
	const shown = 2
	groups, acts := map[bool][]report.Village{}, map[bool]int{}
	for _, v := range p.Landings {
		if v.Party == party && v.Name != "" {
			groups[v.Origin], acts[v.Origin] = append(groups[v.Origin], v), acts[v.Origin]+v.Acts
		}
	}
	key, villages := "range.hit", groups[false]
	if acts[true] > acts[false] {
		key, villages = "range.from", groups[true]
	}
	var names []string
	for _, v := range villages[:min(len(villages), shown)] {
		names = append(names, fmt.Sprintf("%s\u00a0(%d)", v.Name, v.Acts))
	}
	if names == nil {
		return ""
	}
	return p.l.say(key, "towns", strings.Join(names, ", "))
}
