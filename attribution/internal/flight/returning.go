package flight

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// swapTime is how much later than a passage one the other way still counts as open. A sensor that swaps two tracks at the
// line reports two crossings at once.
const swapTime = 30 * time.Second

// ReturnsFrom returns the open passages that g may be coming home from (rule F6), of this picture and of known.
func (p *Picture) ReturnsFrom(g *Passage, known treaty.Passages) (open treaty.Passages) {
	for _, o := range slices.Concat(known, p.Open) {
		ended := !o.Strike.IsZero() && o.StruckAt < g.Time
		if o.Towards != g.CameFrom || o.Time > g.Time.Add(swapTime) || ended || !p.mayReturn(&o, &g.Passage) {
			continue
		}
		if o.Verdict.IsZero() && Judged(&o, known) != nil { // the ledger's entry knows whether it has ended
			continue
		}
		open = append(open, o)
	}
	return open
}

// mayReturn reports whether one thing can have made two passages. A drone can change its speed and height, so within
// the limits of a small one all drones may be the same.
func (f *Finder) mayReturn(out, back *treaty.Passage) bool {
	drones := out.Kind.Class() == treaty.ClassUAV && back.Kind.Class() == treaty.ClassUAV
	for k := treaty.FlightSmallDrone; k <= treaty.FlightAircraft; k++ {
		if !(out.Kind.MayBe(k) && back.Kind.MayBe(k)) && !(drones && k == treaty.FlightSmallDrone) {
			continue
		}
		l := f.accord.FlightLimit(k)
		if l.OpenForNs > 0 && back.Time.Sub(out.Time) <= l.OpenFor() && within(out.Position, back.Position, l.OpenWithinMm) {
			return true
		}
	}
	return false
}

// within reports whether two positions are at most some millimetres apart; 0 stands for any distance.
func within(a, b treaty.Position, mm int64) bool {
	return mm == 0 || distance(surface(a), surface(b)) <= float64(mm)/1000
}

// Same reports whether two records may be of one passage.
func Same(a, b *treaty.Passage) bool {
	return a.Towards == b.Towards && event.Within(a.Time, b.Time, sameshot.PassageWindow) &&
		distance(surface(a.Position), surface(b.Position)) <= sameshot.PassageRadius
}

// Judged returns the entry of known that has the verdict on a passage, or nil. Of several it returns the nearest.
func Judged(g *treaty.Passage, known treaty.Passages) (found *treaty.Passage) {
	least := 0.0
	for i := range known {
		o := &known[i]
		if o.Verdict.IsZero() || !Same(o, g) {
			continue
		}
		away := distance(surface(o.Position), surface(g.Position))
		if cost := num.Norm3(away, num.Mul(birdSpeed, elapsed(o.Time, g.Time)), 0); found == nil || cost < least {
			found, least = o, cost
		}
	}
	return found
}

// smallRange is how far a small drone flies at most, in metres.
const smallRange = 30_000

// MayHaveStruck returns the open passages of known that could have flown to a blast on a party's ground.
func (f *Finder) MayHaveStruck(blast *event.Event, holder treaty.Party, known treaty.Passages) (open treaty.Passages) {
	for _, o := range known {
		flown := blast.Time.Sub(o.Time)
		if o.Towards != holder || !o.Strike.IsZero() || flown <= 0 || flown > f.accord.Endurance(o.Kind) {
			continue
		}
		reach := num.Mul(topSpeed(o.Kind.Class()), flown.Seconds())
		if o.Kind == treaty.FlightSmallDrone {
			reach = min(smallRange, num.Mul(wingedSpeed, flown.Seconds()))
		}
		if distance(surface(o.Position), surface(blast.Position)) <= reach {
			open = append(open, o)
		}
	}
	return open
}

// Verdicts returns the verdicts on the latest of some passages, as Flight.Candidates lists them.
func Verdicts(ps treaty.Passages) (ids []treaty.Hash) {
	ps = slices.DeleteFunc(slices.Clone(ps), func(p treaty.Passage) bool { return p.Verdict.IsZero() })
	slices.SortStableFunc(ps, func(a, b treaty.Passage) int { return cmp.Compare(b.Time, a.Time) })
	for _, p := range ps[:min(len(ps), treaty.MaxCitedPassages)] {
		ids = append(ids, p.Verdict)
	}
	slices.SortFunc(ids, treaty.CompareHash)
	return slices.Compact(ids)
}
