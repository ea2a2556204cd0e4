package events

import "truceline/treaty"

// Totals counts events. Each event is in exactly one count, except that a withdrawn event adds only its harm.
type Totals struct {
	// Parties are in the accord's order.
	Parties [2]PartyTotals `json:"parties"`
	// OtherCrossings counts the crossings from the sea or a third state.
	OtherCrossings int `json:"other_crossings"`
	NoBreach       int `json:"no_breach"`
	Undecided      int `json:"undecided"`
	Impacts        int `json:"impacts"`
	Unconfirmed    int `json:"unconfirmed"`
	// Incursions counts the incursions for which no party is named.
	Incursions int `json:"incursions,omitempty"`
	// Harm is not split by party, since it is seldom proven which gun caused it.
	Harm Harm `json:"harm"`
	// Sizes holds the sizes of the events that accuse no party. Only Measure sets it. Crossings need no size, because
	// each is one act.
	Sizes OtherSizes `json:"sizes"`
	// PeriodCoverage is set only by Unjudged.Qualify.
	PeriodCoverage
}

// OtherSizes holds, for each status that accuses no party, the total size of the events with that status.
type OtherSizes struct {
	NoBreach    Size `json:"no_breach"`
	Undecided   Size `json:"undecided"`
	Impacts     Size `json:"impacts"`
	Unconfirmed Size `json:"unconfirmed"`
}

// PartyTotals counts one party's breaches by basis, and the crossings from its ground that accuse no party.
type PartyTotals struct {
	Party     treaty.Party `json:"party"`
	Measured  int          `json:"measured"`
	Presumed  int          `json:"presumed"`
	Inquiry   int          `json:"inquiry"`
	Crossings int          `json:"crossings"`
	// Size is the total size of the party's breaches. Only Measure sets it.
	Size
}

// Breaches returns the party's breaches of any basis.
func (p PartyTotals) Breaches() int { return p.Measured + p.Presumed + p.Inquiry }

// Breaches returns both parties' breaches of any basis.
func (t Totals) Breaches() int { return t.Parties[0].Breaches() + t.Parties[1].Breaches() }

// Crossings returns the number of crossings of any origin that accuse no party.
func (t Totals) Crossings() int {
	return t.Parties[0].Crossings + t.Parties[1].Crossings + t.OtherCrossings
}

// Plus returns the sum of two totals, with t's parties and without Known.
func (t Totals) Plus(u Totals) Totals {
	for i, q := range u.Parties {
		p := &t.Parties[i]
		p.Measured, p.Presumed, p.Inquiry = p.Measured+q.Measured, p.Presumed+q.Presumed, p.Inquiry+q.Inquiry
		p.Crossings += q.Crossings
	}
	t.OtherCrossings, t.NoBreach = t.OtherCrossings+u.OtherCrossings, t.NoBreach+u.NoBreach
	t.Undecided, t.Impacts = t.Undecided+u.Undecided, t.Impacts+u.Impacts
	t.Unconfirmed, t.Incursions = t.Unconfirmed+u.Unconfirmed, t.Incursions+u.Incursions
	t.Harm.add(u.Harm.Confirmed, u.Harm.Reported)
	more := u.sizes()
	for i, size := range t.sizes() {
		*size = size.Plus(*more[i])
	}
	t.PeriodCoverage = PeriodCoverage{}
	return t
}

// An Outline holds what totals need of an event.
type Outline struct {
	_             struct{} `cbor:",toarray"`
	Time, Last    treaty.Time
	Status        Status
	Party, Origin treaty.Party
	Basis         treaty.Basis
	Size          Size
	Harm          *Harm // nil unless it counts
}

// Outline returns the event's outline.
func (e *Event) Outline() Outline {
	o := Outline{
		Time: e.Time, Last: e.Last, Status: e.Status, Party: e.Party, Origin: e.Origin, Basis: e.Basis, Size: e.Size,
	}
	if e.countsHarm() {
		o.Harm = e.Harm
	}
	return o
}

// Measure returns the totals of some events with their sizes.
func Measure(a *treaty.Accord, list []Event) Totals {
	t := Count(a, nil)
	for i := range list {
		t.Add(a, new(list[i].Outline()))
	}
	return t
}

// Add counts an event with its size.
func (t *Totals) Add(a *treaty.Accord, e *Outline) {
	t.count(a, e)
	if sum := t.sizeFor(a, e); sum != nil {
		*sum = sum.Plus(e.Size)
	}
}

// sizeFor returns the field of t to which the event's size must be added, or nil.
func (t *Totals) sizeFor(a *treaty.Accord, e *Outline) *Size {
	switch e.Status {
	case Breach:
		if i := a.Party(e.Party); i >= 0 {
			return &t.Parties[i].Size
		}
	case NoBreach:
		return &t.Sizes.NoBreach
	case Undecided:
		return &t.Sizes.Undecided
	case Impact:
		return &t.Sizes.Impacts
	case Unconfirmed:
		return &t.Sizes.Unconfirmed
	}
	return nil
}

// Count counts events like [Measure], but does not add up their sizes (rounds, strikes and so on). Texts for people
// should use Measure, because one event may consist of a hundred rounds.
func Count(a *treaty.Accord, list []Event) (t Totals) {
	for i := range t.Parties {
		t.Parties[i].Party = a.Parties[i].Code
	}
	for i := range list {
		t.count(a, new(list[i].Outline()))
	}
	return t
}

func (t *Totals) count(a *treaty.Accord, e *Outline) {
	switch e.Status {
	case Breach:
		if i := a.Party(e.Party); i >= 0 {
			t.Parties[i].addBreach(e.Basis)
		}
	case Crossing:
		if i := a.Party(e.Origin); i >= 0 {
			t.Parties[i].Crossings++
		} else {
			t.OtherCrossings++
		}
	case NoBreach:
		t.NoBreach++
	case Undecided:
		t.Undecided++
	case Impact:
		t.Impacts++
	case Unconfirmed:
		t.Unconfirmed++
	case Incursion:
		t.Incursions++
	}
	if e.Harm != nil {
		t.Harm.add(e.Harm.Confirmed, e.Harm.Reported)
	}
}

func (p *PartyTotals) addBreach(basis treaty.Basis) {
	switch basis {
	case treaty.BasisMeasured:
		p.Measured++
	case treaty.BasisPresumed:
		p.Presumed++
	case treaty.BasisInquiry:
		p.Inquiry++
	}
}
