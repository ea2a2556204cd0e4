package report

import (
	"cmp"
	"slices"

	"truceline/internal/messages"
	"truceline/treaty"
)

// Flights counts a day's passages and strikes of one kind and origin.
type Flights struct {
	Kind treaty.FlightKind `json:"kind"`
	// CameFrom is the party from whose territory the flights came. If it is empty, they came from Outside (the sea or a
	// third state), or their origin is unknown.
	CameFrom treaty.Party `json:"came_from,omitempty"`
	Name     string       `json:"name,omitempty"` // the name of that party
	Outside  bool         `json:"outside,omitempty"`

	Passages        int `json:"passages"`
	PassageBreaches int `json:"passage_breaches"`
	Strikes         int `json:"strikes"`
	StrikeBreaches  int `json:"strike_breaches"`
}

func flightsOf(a *treaty.Accord, f *treaty.Flight) Flights {
	row := Flights{Kind: f.Kind, CameFrom: f.CameFrom, Name: string(f.CameFrom), Outside: f.CameFrom == "" && f.Towards != ""}
	if i := a.Party(f.CameFrom); i >= 0 {
		row.Name = a.Parties[i].Name
	}
	return row
}

// origin says where the flights came from.
func (f *Flights) origin(w *messages.Catalogue) string {
	switch {
	case f.CameFrom != "":
		return w.Text("flight.from.party", messages.Args{"party": f.Name})
	case f.Outside:
		return w.Text("flight.from.outside")
	}
	return w.Text("flight.from.unknown")
}

// countFlight adds the verdict on a passage or a strike. The rows stay sorted by kind and origin.
func (r *Report) countFlight(a *treaty.Accord, v *treaty.Verdict) {
	added := flightsOf(a, v.Flight)
	i, found := slices.BinarySearchFunc(r.Flights, added, func(x, y Flights) int {
		return cmp.Or(cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.CameFrom, y.CameFrom),
			cmp.Compare(one(x.Outside), one(y.Outside)))
	})
	if !found {
		r.Flights = slices.Insert(r.Flights, i, added)
	}
	row, breach := &r.Flights[i], one(v.Outcome == treaty.Breach)
	if v.Flight.Act == treaty.ActPassage {
		row.Passages, row.PassageBreaches = row.Passages+1, row.PassageBreaches+breach
	} else {
		row.Strikes, row.StrikeBreaches = row.Strikes+1, row.StrikeBreaches+breach
	}
}

func one(is bool) int {
	if is {
		return 1
	}
	return 0
}

// flights returns the section on flights, if there were any.
func (r *Report) flights(w *messages.Catalogue) []Section {
	if len(r.Flights) == 0 {
		return nil
	}
	s := Section{
		Title: w.Text("report.flights"), Notes: []string{w.Text("report.flights.note")}, Numbers: 4,
		Head: append([]string{w.Text("flight.kind"), w.Text("flight.from")},
			heads(w, "passages", "breached", "strikes", "breached")...),
	}
	for _, f := range r.Flights {
		s.Rows = append(s.Rows, []string{
			w.Text("flight." + f.Kind.String()), f.origin(w), number(w, f.Passages), number(w, f.PassageBreaches),
			number(w, f.Strikes), number(w, f.StrikeBreaches),
		})
	}
	return []Section{s}
}

// FlightOrigin says where a flight came from.
func FlightOrigin(w *messages.Catalogue, a *treaty.Accord, f *treaty.Flight) string {
	return new(flightsOf(a, f)).origin(w)
}
