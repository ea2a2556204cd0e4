package events

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Record says when the nations monitored the line. It rests on facts that every accord publishes.
type Record struct {
	// Begin and End bound the record. Time outside it is neither watched nor unwatched.
	Begin, End treaty.Time
	// Unwatched holds the start of each hour in which the ledger stood still.
	Unwatched []treaty.Time
	// Uncovered holds the start of each day without a verdict, for which the nations claim no coverage of any place.
	Uncovered []treaty.Time
}

// PeriodCoverage is what is known of a period beside its own events. Totals of zero show a quiet period only if it
// IsWhole.
type PeriodCoverage struct {
	// Hours counts the period's hours on record. Unwatched and Uncovered count those of Record's two kinds.
	Hours     int `json:"recorded_hours,omitempty"`
	Unwatched int `json:"unwatched_hours,omitempty"`
	Uncovered int `json:"uncovered_hours,omitempty"`
	// BlindKm is the most kilometres of the line that had lost their coverage at once, on the period's days.
	BlindKm int `json:"blind_km,omitempty"`
	// Continued has, for each party, the time of its last act in the period that belongs to an earlier period's breach.
	Continued [2]treaty.Time `json:"continued_until,omitzero"`
}

// Watched returns the number of hours in which the line was monitored.
func (k PeriodCoverage) Watched() int { return k.Hours - k.Unwatched - k.Uncovered }

// IsBlank reports whether the line was not monitored at all.
func (k PeriodCoverage) IsBlank() bool { return k.Hours > 0 && k.Watched() == 0 }

// IsWhole reports whether the period was watched throughout, and no earlier breach reaches into it.
func (k PeriodCoverage) IsWhole() bool { return k == PeriodCoverage{Hours: k.Hours} }

// Compares reports whether the period's totals may be compared with another period's. That needs nine tenths of its
// hours to be monitored, because a gap would look like a fall in fire.
func (k PeriodCoverage) Compares() bool { return 10*k.Watched() >= 9*k.Hours }

// watch counts the hours that the period [from, until) touches.
func (r *Record) watch(from, until treaty.Time) (k PeriodCoverage) {
	const hour = treaty.Time(time.Hour)
	from, until = max(from, r.Begin), min(until, r.End)
	for at := from - from%hour; from < until && at < until; at += hour {
		k.Hours++
		if _, found := slices.BinarySearch(r.Unwatched, at); found {
			k.Unwatched++
		} else if slices.Contains(r.Uncovered, treaty.DayOf(at)) {
			k.Uncovered++
		}
	}
	return k
}

// Survey returns the totals of the events that began in [from, until), with all else that is known of that period.
// The list should begin a day earlier, so that it has the events that reach into the period.
func (u *Unjudged) Survey(a *treaty.Accord, list []Event, from, until treaty.Time) Totals {
	own := slices.DeleteFunc(slices.Clone(list), func(e Event) bool { return e.Time < from || e.Time >= until })
	return u.Qualify(a, Measure(a, own), list, from, until)
}

// Qualify adds to the totals of the period [from, until) all else that is known of it. The list must have the earlier
// events that reach into the period, and may have others.
func (u *Unjudged) Qualify(a *treaty.Accord, t Totals, list []Event, from, until treaty.Time) Totals {
	t = Count(a, nil).Plus(t) // zero totals name no parties
	t.PeriodCoverage = u.watch(from, until)
	for _, d := range u.Blind {
		if d.Day < until && from < d.Day.Add(treaty.CoverageDay) {
			t.BlindKm = max(t.BlindKm, d.Km)
		}
	}
	for i := range list {
		if e := &list[i]; e.Time < from && e.Last >= from {
			if party := a.Party(e.Party); party >= 0 {
				t.Continued[party] = max(t.Continued[party], e.lastBreachIn(from, until))
			}
		}
	}
	t.Mark(u.During(from, until))
	return t
}

// lastBreachIn returns the time of the event's last act in [from, until) that is a breach, or 0.
func (e *Event) lastBreachIn(from, until treaty.Time) treaty.Time {
	for _, m := range slices.Backward(e.Members) {
		if v := m.Verdict; v.Outcome == treaty.Breach && v.Time >= from && v.Time < until {
			return v.Time
		}
	}
	return 0
}
