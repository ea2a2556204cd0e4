package analysis

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/node/inquiry/exhibit"
	"truceline/treaty"
)

// A Ruling is the result of applying the accord's clauses on the presence of weapons to an annotated object.
type Ruling struct {
	Exhibit treaty.Hash `json:"exhibit"`
	File    string      `json:"file"`
	exhibit.Object
	// Ground is the party that holds the place, if that is sure. LineM is the distance from the line, or -1 if no line
	// is in force.
	Ground treaty.Party `json:"ground,omitempty"`
	LineM  int64        `json:"line_m"`
	// Breaches lists the clauses that the object breaches, the most specific and severe first.
	Breaches []treaty.ClauseID `json:"breaches,omitempty"`
	// Possible lists the clauses that the object may breach. The doubt comes from an unknown calibre, time or side,
	// from a claimed exception, or from the analyst.
	Possible []treaty.ClauseID `json:"possible,omitempty"`
}

// sure is the least probability at which the report states without reservation who holds a place, or that a clause is
// breached.
const sure = treaty.Whole / 100 * 99

// periodShown returns when an exhibit's objects were present. It uses the exhibit's own time, or else the time of the
// exhibits from which it was derived, or else the period under inquiry.
func (in *Input) periodShown(x Exhibit) (from, until treaty.Time) {
	if x.From != 0 {
		return x.From, max(x.From, x.Until)
	}
	for _, original := range in.Exhibits {
		if original.From != 0 && slices.Contains(x.DerivedFrom, original.File) {
			from, until = min(cmp.Or(from, original.From), original.From), max(until, original.From, original.Until)
		}
	}
	return cmp.Or(from, in.Subject.From), cmp.Or(until, in.Subject.Until)
}

// longestDay is the length of one date whose time zone is unknown.
const longestDay = 40 * time.Hour

// periodOf returns when an object may have been present, given the period that its exhibit shows. The analyst's dates
// extend that period, unless they are a single day that agrees with it.
func periodOf(o exhibit.Object, from, until treaty.Time) (treaty.Time, treaty.Time) {
	from, until = cmp.Or(o.Time, from), cmp.Or(o.Time, until)
	if o.From == 0 || o.Until.Sub(o.From) <= longestDay && o.From <= until && from <= o.Until {
		return from, until
	}
	return min(from, o.From), max(until, o.Until)
}

func (in *Input) rulings(atlas *ground.Atlas, rules *treaty.Rules, x Exhibit) (rulings []Ruling) {
	from, until := in.periodShown(x)
	for _, o := range x.Content.Objects[:min(len(x.Content.Objects), maxComputed)] {
		// A clause or a line may have changed during the period, so a breach must hold both at its start and at its
		// end.
		start, end := periodOf(o, from, until)
		first, last := in.rule(atlas, rules, o, start), in.rule(atlas, rules, o, end)
		r := Ruling{Exhibit: x.ID, File: x.Name, Object: o, LineM: last.LineM}
		if first.Ground == last.Ground || first.LineM < 0 {
			r.Ground = last.Ground
		}
		established := r.Ground != "" && !o.Doubtful
		for _, id := range slices.Concat(last.Breaches, first.Breaches, last.Possible, first.Possible) {
			list := &r.Possible
			if established && slices.Contains(first.Breaches, id) && slices.Contains(last.Breaches, id) {
				list = &r.Breaches
			}
			if !slices.Contains(*list, id) {
				*list = append(*list, id)
			}
		}
		rulings = append(rulings, r)
	}
	return rulings
}

// rule judges whether an object that an analyst has marked breaches the accord's clauses on the presence of weapons. It
// uses the clauses and the line that are in force at t.
func (in *Input) rule(atlas *ground.Atlas, rules *treaty.Rules, o exhibit.Object, t treaty.Time) Ruling {
	frame := ground.NewFrame(o.Position)
	here := atlas.At(&frame, t).Here()
	spot, r := here.Treaty(), Ruling{LineM: -1}
	if spot.LineMm >= 0 {
		r.LineM = spot.LineMm / 1000
	}
	for side, holds := range spot.Holds {
		if holds >= sure {
			r.Ground = in.Net.Accord.Parties[side].Code
		}
	}
	if o.Class == 0 {
		return r
	}
	charges := rules.Weigh(&treaty.Conduct{
		Act: treaty.ActPresence, Time: t, Places: []treaty.Spot{spot},
		Region:  treaty.Circle{Centre: o.Position, RadiusM: 1},
		Weapons: []treaty.Hypothesis{{Class: o.Class, Odds: treaty.Whole, FromMm: o.CalibreMm, ToMm: o.CalibreMm}},
	}, in.Facts)
	slices.SortStableFunc(charges, func(a, b treaty.Charge) int {
		return cmp.Or(cmp.Compare(b.Depth, a.Depth), cmp.Compare(b.Clause.Severity, a.Clause.Severity))
	})
	for _, c := range charges {
		switch {
		case c.Class >= sure && max(c.Place[0], c.Place[1]) >= sure:
			r.Breaches = append(r.Breaches, c.Clause.ID)
		case c.Class+c.Maybe > 0 && c.Area-c.Exempt > treaty.Whole-sure:
			r.Possible = append(r.Possible, c.Clause.ID)
		}
	}
	return r
}
