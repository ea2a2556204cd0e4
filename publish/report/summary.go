package report

import (
	"slices"

	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/standing"
	"truceline/treaty"
)

// A Summary holds what the pages of periods show of one day's events, in no language. Summaries add up (see Days), so
// that a period costs no more than its days, however many events they have.
type Summary struct {
	Totals events.Totals
	// These count breaches only. Stretches is keyed by the result of Accord.StretchOf.
	PresumedActs [2]int
	Kinds        map[string]KindCount
	BasisSizes   [2][3]events.Size
	Stretches    map[int]events.Totals

	Villages    [villageLists][]villageSum
	Corrections []events.Correction
	// Notable holds the few events that a page may name, or that matter beyond their counts, newest first.
	Notable []events.Event
}

// Summarize summarizes the events that began on one day.
func Summarize(a *treaty.Accord, places *gazetteer.List, list []events.Event) *Summary {
	s := &Summary{
		Totals: events.Measure(a, list), Kinds: map[string]KindCount{}, Stretches: map[int]events.Totals{},
		Villages: sumVillages(a, places, list), Corrections: correctionsIn(list), Notable: notable(a, list),
	}
	for i := range list {
		e := &list[i]
		party := a.Party(e.Party)
		if party < 0 {
			continue
		}
		k := KindCount{Kind: EventKind(e)}
		k.Counts[party], k.Sizes[party] = 1, e.Size
		s.Kinds[k.Kind] = k.plus(s.Kinds[k.Kind])
		s.BasisSizes[party][e.Basis] = s.BasisSizes[party][e.Basis].Plus(e.Size)
		s.PresumedActs[party] += one(e.Basis == treaty.BasisPresumed) * e.Size.Acts()
		stretch := a.StretchOf(e.Position, max(e.Time, a.Founded))
		s.Stretches[stretch] = events.Measure(a, list[i:i+1]).Plus(s.Stretches[stretch])
	}
	return s
}

// Rows returns the number of the summary's counts and corrections.
func (s *Summary) Rows() int {
	n := len(s.Stretches) + len(s.Corrections)
	for _, list := range s.Villages {
		n += len(list)
	}
	return n
}

func (k KindCount) plus(o KindCount) KindCount {
	for party := range k.Counts {
		k.Counts[party], k.Sizes[party] = k.Counts[party]+o.Counts[party], k.Sizes[party].Plus(o.Sizes[party])
	}
	return k
}

// notable selects from a day's events those on which gravestOf, unsourcedParties, incursiontext.During,
// incursiontext.WhoBegan and events.Unjudged.Qualify give the same results as on all.
func notable(a *treaty.Accord, list []events.Event) (chosen []events.Event) {
	var largest, first [2]*events.Event // by party
	var began [2]treaty.Time
	for i := range list {
		e := &list[i]
		if p := a.Party(e.Party); p >= 0 && (largest[p] == nil || e.Size.Acts() > largest[p].Size.Acts()) {
			largest[p] = e
		}
		for k := range e.Members {
			v := e.Members[k].Verdict
			if p := a.Party(v.Party); p >= 0 && (first[p] == nil || v.Time < began[p]) {
				first[p], began[p] = e, v.Time
			}
		}
	}
	extremes := slices.Concat(largest[:], first[:], []*events.Event{events.Gravest(list)})
	canLoseSources := func(m events.Member) bool { return standing.CanLoseSources(m.Verdict) }
	for i := range list {
		e := &list[i]
		if slices.Contains(extremes, e) || events.IsAttack(e.LeadVerdict()) ||
			treaty.DayOf(e.Last) != treaty.DayOf(e.Time) || slices.ContainsFunc(e.Members, canLoseSources) {
			chosen = append(chosen, *e)
		}
	}
	return chosen
}
