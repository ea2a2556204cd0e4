package barrage

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// aim is by how much the times of flight of one battery's rounds at one aim differ, seconds: its guns stand apart,
	// and no two charges burn alike.
	aim = 2
	// maxRivals bounds the barrages that one may be the landing of, and maxPairs the pairs of rounds and landings that
	// are looked at for each. Where there are more, too much was going on to tell anything.
	maxRivals, maxPairs = 8, 4096
)

// Shot is a launch and an impact that can be one shell, where nothing else in the reading explains the impact as well.
type Shot struct {
	Launch   treaty.Hash `json:"launch"` // ids of verdicts
	Impact   treaty.Hash `json:"impact"`
	FlightNs int64       `json:"flight_ns"`
	RangeM   int64       `json:"range_m"`
}

// land finds which barrages may be where the rounds of others landed, and the shots whose two ends can be told. Both
// ends of a shot are judged as events by themselves, and no verdict says which end it is about.
func (r *reader) land() []Shot {
	var found []landing
	var flying []*series
	busy := treaty.Time(0) // until then something may land that is no longer in flying
	for _, y := range r.all {
		y.moments = r.apart(y, func(*Incident) bool { return true })
		flying = slices.DeleteFunc(flying, func(x *series) bool { return r.first(y).Sub(r.last(x)) > maxFlight })
		// A breach names who fired from there: what a reader is shown beside it must not say that nobody did.
		if r.first(y) > busy && y.kind != treaty.ClassSmallArms && y.party == "" {
			found = append(found, r.trace(y, flying)...)
		}
		if y.tables = flights(y.kind); y.tables == nil {
			continue
		}
		if len(flying) == maxOpen {
			busy = max(busy, r.last(flying[0]).Add(maxFlight))
			flying = slices.Delete(flying, 0, 1)
		}
		flying = append(flying, y)
	}
	return r.shots(settle(found))
}

// landing says that y may be where x landed: at one time of flight after its rounds lie n moments of y. told are the
// rounds and landings that belong together, if they can be told.
type landing struct {
	x, y *series
	n    int
	told []pair
}

// settle keeps the landings for which there are rounds enough, the best explained first, and notes them. A round lands
// once, so there are no more landings than rounds, but for one launch in four that was not heard. Of two that are
// explained as well neither is chosen. It returns the rounds and landings that belong together.
func settle(found []landing) (told []pair) {
	slices.SortStableFunc(found, func(a, b landing) int { return cmp.Compare(b.n, a.n) })
	var all []landing
	for len(found) > 0 {
		alike := 1
		for alike < len(found) && found[alike].n == found[0].n {
			alike++
		}
		from := len(all)
		for _, l := range found[:alike] {
			if 3*len(l.y.moments) <= 4*(len(l.x.members)-l.x.landed) {
				l.x.landedAt, l.y.landingOf = append(l.x.landedAt, l.y), append(l.y.landingOf, l.x)
				all = append(all, l)
			}
		}
		for _, l := range all[from:] {
			if len(l.y.landingOf) == 1 {
				l.x.landed += len(l.y.moments)
			}
		}
		found = found[alike:]
	}
	for _, l := range all {
		if len(l.y.landingOf) == 1 {
			told = append(told, l.told...)
		}
	}
	return told
}

// rival is a barrage that another may be the landing of, by the distance and the times of flight over it.
type rival struct {
	x                 *series
	far               float64 // metres
	shortest, longest float64 // seconds
}

// trace finds the barrages that y may be the landing of.
func (r *reader) trace(y *series, flying []*series) (found []landing) {
	var rivals []rival
	for _, x := range flying {
		e, n := x.at(y.place(y.east, y.north))
		far := length(e-x.east, n-x.north)
		slack := width + num.Mul(sure, math.Sqrt(1/x.weight+1/y.weight))
		lo, hi, ok := timeOfFlight(x.tables, far-slack, far+slack)
		if ok && r.first(y).Sub(r.first(x)).Seconds() >= lo && r.last(y).Sub(r.last(x)).Seconds() <= hi {
			rivals = append(rivals, rival{x, far, lo, hi})
		}
	}
	if len(rivals) > maxRivals {
		return nil
	}
	for _, v := range rivals {
		if n, told := r.match(&v, y); n > 0 {
			found = append(found, landing{v.x, y, n, told})
		}
	}
	return found
}

// pair is a round and a landing, by their place in the reader's incidents, and the seconds between.
type pair struct {
	launch, impact int
	secs, far      float64
}

// match is how many moments of y one time of flight explains as landings of a rival; 0 if that is less than three in
// four. If it explains all, and more than twice as many as any other time of flight, the shots can be told. Those of
// guns that fire by the clock cannot: their landings fit the round before nearly as well.
func (r *reader) match(v *rival, y *series) (n int, told []pair) {
	var ps []pair
	for _, i := range y.moments {
		at := r.in[i].Time
		k, _ := slices.BinarySearchFunc(v.x.moments, at-treaty.Time(v.longest*1e9), func(l int, t treaty.Time) int {
			return cmp.Compare(r.in[l].Time, t)
		})
		for ; k < len(v.x.moments); k++ {
			l := v.x.moments[k]
			secs := at.Sub(r.in[l].Time).Seconds()
			if secs < v.shortest {
				break
			}
			if ps = append(ps, pair{l, i, secs, v.far}); len(ps) > maxPairs {
				return 0, nil
			}
		}
	}
	slices.SortFunc(ps, func(a, b pair) int {
		return cmp.Or(cmp.Compare(a.secs, b.secs), cmp.Compare(a.launch, b.launch), cmp.Compare(a.impact, b.impact))
	})
	from, to, n := fullest(ps)
	if 4*n < 3*len(y.moments) {
		return 0, nil
	}
	_, _, before := fullest(ps[:from])
	_, _, after := fullest(ps[to:])
	if n == len(y.moments) && n > 2*max(before, after) {
		told = slices.Clone(ps[from:to])
	}
	return n, told
}

// fullest is the stretch of pairs, sorted by their seconds and no longer than aim, that explains the most landings: the
// first such.
func fullest(ps []pair) (from, to, most int) {
	seen, lo := map[int]int{}, 0
	for hi, p := range ps {
		seen[p.impact]++
		for p.secs-ps[lo].secs > aim {
			if seen[ps[lo].impact]--; seen[ps[lo].impact] == 0 {
				delete(seen, ps[lo].impact)
			}
			lo++
		}
		if len(seen) > most {
			from, to, most = lo, hi+1, len(seen)
		}
	}
	return from, to, most
}

// shots are the pairs that share no end with another, by their launch: a round lands once.
func (r *reader) shots(told []pair) []Shot {
	launched, landed := map[int]int{}, map[int]int{}
	for _, p := range told {
		launched[p.launch]++
		landed[p.impact]++
	}
	slices.SortFunc(told, func(a, b pair) int { return cmp.Compare(a.launch, b.launch) })
	out := []Shot{}
	for _, p := range told {
		if l, i := &r.in[p.launch], &r.in[p.impact]; launched[p.launch] == 1 && landed[p.impact] == 1 {
			out = append(out, Shot{
				Launch: l.Verdict, Impact: i.Verdict, FlightNs: int64(i.Time - l.Time),
				RangeM: int64(p.far),
			})
		}
	}
	return out
}
