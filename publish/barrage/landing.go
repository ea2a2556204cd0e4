package barrage

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// flightSpreadS is the spread of the times of flight of one battery's rounds at one target: its guns stand apart,
	// and charges vary.
	flightSpreadS = 2
	// maxCandidates bounds the barrages that are tried as the source of one series of impacts, and maxPairs the
	// launch-impact pairs tried for each. Beyond either limit the fire is too dense to link.
	maxCandidates, maxPairs = 8, 4096
)

// Shot is a launch and an impact that fit one shell. No other launch among the verdicts explains the impact equally
// well.
type Shot struct {
	Launch   treaty.Hash `json:"launch"` // Launch and Impact are verdict IDs
	Impact   treaty.Hash `json:"impact"`
	FlightNs int64       `json:"flight_ns"`
	RangeM   int64       `json:"range_m"`
}

// land links each barrage of launches to the series of impacts that it may have caused. It returns the shots whose
// launch and impact can be paired unambiguously. The links must be inferred, because a launch and its impact get
// separate verdicts that do not refer to each other.
func (r *reader) land() []Shot {
	var found []landing
	var flying []*series
	// `flying` holds at most maxOpen barrages. Until the time in `busy`, a barrage that was evicted from `flying` may
	// still have rounds in the air, so impacts are not traced to a source.
	busy := treaty.Time(0)
	for _, y := range r.all {
		y.moments = r.distinctMoments(y, func(*Incident) bool { return true })
		flying = slices.DeleteFunc(flying, func(x *series) bool { return r.first(y).Sub(r.last(x)) > maxFlight })
		// A barrage with a BREACH was found to be a party's fire, so it must never be shown as the impacts of other
		// fire.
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

// landing is the hypothesis that the rounds of the barrage `fire` caused the series `impacts`. `explained` counts the
// impacts that fit a single time of flight. `pairs` holds the launch-impact pairs if they are unambiguous.
type landing struct {
	fire, impacts *series
	explained     int
	pairs         []pair
}

// settle decides which barrages caused which series of impacts, and returns the unambiguous launch-impact pairs. It
// takes the hypotheses in `found` in order, beginning with those that explain the most impacts.
//
// A hypothesis is accepted only if its barrage fired enough rounds for the impacts, allowing that one launch in four
// may have gone unheard. If two barrages explain the same impacts equally well, both are linked to the impacts, but
// neither yields pairs.
func settle(found []landing) (told []pair) {
	slices.SortStableFunc(found, func(a, b landing) int { return cmp.Compare(b.explained, a.explained) })
	var all []landing
	for len(found) > 0 {
		alike := 1
		for alike < len(found) && found[alike].explained == found[0].explained {
			alike++
		}
		from := len(all)
		for _, l := range found[:alike] {
			if 3*len(l.impacts.moments) <= 4*(len(l.fire.members)-l.fire.landed) {
				l.fire.landedAt, l.impacts.landingOf = append(l.fire.landedAt, l.impacts),
					append(l.impacts.landingOf, l.fire)
				all = append(all, l)
			}
		}
		for _, l := range all[from:] {
			if len(l.impacts.landingOf) == 1 {
				l.fire.landed += len(l.impacts.moments)
			}
		}
		found = found[alike:]
	}
	for _, l := range all {
		if len(l.impacts.landingOf) == 1 {
			told = append(told, l.pairs...)
		}
	}
	return told
}

// candidate is a barrage that may have caused some impacts, with its distance to them and the possible times of flight.
type candidate struct {
	fire              *series
	rangeM            float64
	shortest, longest float64 // seconds
}

// trace returns a hypothesis for each barrage in `flying` that may have caused the series of impacts y.
func (r *reader) trace(y *series, flying []*series) (found []landing) {
	var candidates []candidate
	for _, x := range flying {
		e, n := x.at(y.place(y.east, y.north))
		far := length(e-x.east, n-x.north)
		slack := batteryWidthM + num.Mul(gateSigmas, math.Sqrt(1/x.weight+1/y.weight))
		lo, hi, ok := timeOfFlight(x.tables, far-slack, far+slack)
		if ok && r.first(y).Sub(r.first(x)).Seconds() >= lo && r.last(y).Sub(r.last(x)).Seconds() <= hi {
			candidates = append(candidates, candidate{x, far, lo, hi})
		}
	}
	if len(candidates) > maxCandidates {
		return nil
	}
	for _, v := range candidates {
		if n, told := r.match(&v, y); n > 0 {
			found = append(found, landing{v.fire, y, n, told})
		}
	}
	return found
}

// pair is a launch and an impact, as indices into reader.in, with the time of flight and the range between them.
type pair struct {
	launch, impact  int
	flightS, rangeM float64
}

// match finds the time of flight that pairs the most impacts of the series y with launches of the candidate barrage v.
// It returns the number of paired impacts, or 0 if fewer than three impacts in four are paired.
//
// It returns the pairs themselves only if that time of flight explains all impacts, and explains more than twice as
// many as any other time of flight. Fire at regular intervals therefore gives no pairs, because each impact fits the
// previous launch nearly as well.
func (r *reader) match(v *candidate, y *series) (n int, told []pair) {
	var ps []pair
	for _, i := range y.moments {
		at := r.in[i].Time
		k, _ := slices.BinarySearchFunc(v.fire.moments, at-treaty.Time(v.longest*1e9), func(l int, t treaty.Time) int {
			return cmp.Compare(r.in[l].Time, t)
		})
		for ; k < len(v.fire.moments); k++ {
			l := v.fire.moments[k]
			secs := at.Sub(r.in[l].Time).Seconds()
			if secs < v.shortest {
				break
			}
			if ps = append(ps, pair{l, i, secs, v.rangeM}); len(ps) > maxPairs {
				return 0, nil
			}
		}
	}
	slices.SortFunc(ps, func(a, b pair) int {
		return cmp.Or(cmp.Compare(a.flightS, b.flightS), cmp.Compare(a.launch, b.launch),
			cmp.Compare(a.impact, b.impact))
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

// fullest finds the group of launch-impact pairs, ps[from:to], that contains the most distinct impacts while its times
// of flight differ by at most flightSpreadS. `most` is the number of those impacts. In a tie the first group wins. ps
// must be sorted by time of flight.
func fullest(ps []pair) (from, to, most int) {
	seen, lo := map[int]int{}, 0
	for hi, p := range ps {
		seen[p.impact]++
		for p.flightS-ps[lo].flightS > flightSpreadS {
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

// shots returns the pairs that share neither launch nor impact with another pair, sorted by launch.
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
				RangeM: int64(p.rangeM),
			})
		}
	}
	return out
}
