package events

import (
	"slices"
	"time"

	"truceline/attribution/cover"
	"truceline/publish/barrage"
	"truceline/treaty"
)

// Shortfall is the reason why a count may be too low, so that texts must say "at least". It is empty if no such reason
// is known.
type Shortfall string

// The reasons for a shortfall.
const (
	ShortUnproven  Shortfall = "unproven"  // a case folder cannot show that all fire was judged
	ShortUndecided Shortfall = "undecided" // an event has more shots or impacts than counted rounds
	ShortPending   Shortfall = "pending"   // judging has not finished with that time
	ShortDense     Shortfall = "too_dense" // evidence went unjudged near that time and place
)

// shortfalls lists the reasons, the weightiest last.
var shortfalls = []Shortfall{ShortUnproven, ShortUndecided, ShortPending, ShortDense}

// Or returns the weightier of two reasons.
func (s Shortfall) Or(t Shortfall) Shortfall {
	if s == "" || slices.Index(shortfalls, t) > slices.Index(shortfalls, s) {
		return t
	}
	return s
}

// Unjudged describes the evidence whose verdicts are missing, for now or for good. It names no nation and no sensor.
type Unjudged struct {
	// Since is the time from which acts may still await their verdicts. It is zero if no act does.
	Since treaty.Time
	// Lagging means that Since lies further back than judging normally needs.
	Lagging bool
	Dense   []DenseFire
	// Blind lists the days on which sectors were blind. It is shared, and must not be modified.
	Blind []cover.BlindDay
	Record
}

// DenseFire is a period in which fire was too dense to judge on a 10 km piece of the line. It lies within one day.
type DenseFire struct {
	From, Until treaty.Time
	middle      treaty.Plane
}

// DenseOn returns the DenseFire of the given 10 km pieces of the line, numbered as in a day's coverage.
func DenseOn(a *treaty.Accord, from treaty.Time, length time.Duration, pieces []int) (dense []DenseFire) {
	if len(pieces) == 0 {
		return nil
	}
	const pieceKm = int(treaty.CoveragePieceMm / treaty.CoverageKmMm)
	stops := a.CoverageStops(treaty.DayOf(from))
	for _, piece := range pieces {
		middle := stops[min(piece*pieceKm+pieceKm/2, len(stops)-1)].Beside(0)
		dense = append(dense, DenseFire{from, from.Add(length), treaty.PlaneAt(middle)})
	}
	return dense
}

// denseReachCm is the distance from the middle of a piece within which dense fire may hide an event's rounds. Guns are
// named from up to 25 km, and a piece extends 5 km to each side.
const denseReachCm = 3_000_000

// affects reports whether the unjudged fire may have included rounds of e.
func (d *DenseFire) affects(e *Event) bool {
	if e.Last.Add(barrage.Pause) < d.From || e.Time.Add(-barrage.Pause) >= d.Until {
		return false
	}
	near := func(p treaty.Position) bool {
		north, east := d.middle.Offset(p)
		return north*north+east*east <= denseReachCm*denseReachCm
	}
	return near(e.Position) || e.Hit != nil && near(e.Hit.Position)
}

// Of returns the reason why an event may have more rounds or blasts than its size states. A round joins a barrage
// after a pause of up to barrage.Pause, so all evidence within that time of the event must have been judged.
func (u *Unjudged) Of(e *Event) Shortfall {
	switch {
	case e.Status == Withdrawn || e.Status == Unconfirmed || e.Size.Rounds+e.Size.Blasts == 0:
		return "" // a flight is one act, however many others were missed
	case slices.ContainsFunc(u.Dense, func(d DenseFire) bool { return d.affects(e) }):
		return ShortDense
	case u.Since != 0 && e.Last.Add(barrage.Pause) >= u.Since:
		return ShortPending
	case e.exceedsSize(e.From, RoleFire) || e.exceedsSize(e.Hit, RoleImpact):
		return ShortUndecided
	}
	return ""
}

// exceedsSize reports whether one end of the event, whose verdicts have the given role, has more acts than the event's
// size. It ignores unconfirmed proposals, which one nation can make at will.
func (e *Event) exceedsSize(end *End, role Role) bool {
	if end == nil {
		return false
	}
	surplus := end.Verdicts - e.Size.Acts()
	for i := 0; i < len(e.Members) && surplus > 0; i++ {
		if m := &e.Members[i]; m.Role == role && isUnconfirmed(m.Verdict) {
			surplus--
		}
	}
	return surplus > 0
}

// During returns the reason why whole events of either party may be missing from the period [from, until). The last
// minutes always await their verdicts, so they are a reason only while judging lags.
func (u *Unjudged) During(from, until treaty.Time) Shortfall {
	switch {
	case slices.ContainsFunc(u.Dense, func(d DenseFire) bool { return d.From < until && from < d.Until }):
		return ShortDense
	case u.Lagging && u.Since < until:
		return ShortPending
	}
	return ""
}

// Mark records a reason why the size may be too low.
func (s *Size) Mark(why Shortfall) { s.AtLeast = s.AtLeast.Or(why) }

func (t *Totals) sizes() []*Size {
	o := &t.Sizes
	return []*Size{&t.Parties[0].Size, &t.Parties[1].Size, &o.NoBreach, &o.Undecided, &o.Impacts, &o.Unconfirmed}
}

// Mark records a reason why all sizes may be too low.
func (t *Totals) Mark(why Shortfall) {
	for _, s := range t.sizes() {
		s.Mark(why)
	}
}

// Shortfall returns the weightiest reason why any of the sizes may be too low.
func (t *Totals) Shortfall() (why Shortfall) {
	for _, s := range t.sizes() {
		why = why.Or(s.AtLeast)
	}
	return why
}
