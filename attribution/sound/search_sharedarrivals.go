package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A few sounds that were heard far off always fit some place and moment where nobody fired, and a liar who repeats
// what others heard doubles them. So an arrival that another event explains is not evidence of a second one: not when
// events are found, and not when one is looked for again.

// patched reports whether an event is patched together from the sounds of others: they explain three quarters of its
// arrivals, or leave it arrivals from two places, which fit anywhere. What explains them must be surer than it, or
// heard without any e nations: a true shot may seem less sure because this event took some of its arrivals. Events that
// are gone explain nothing.
func (s *scene) patched(fs []found, gone []bool, i int) bool {
	f := &fs[i]
	left, e := slices.Clone(f.fit.picks), s.resilienceAt(&f.fit)
	for k := range fs {
		if o := &fs[k]; k != i && !gone[k] && s.heardAtOnce(o, f) && (s.surer(o, f) || s.heardWithout(&o.fit, e)) {
			left = s.unexplained(left, &o.fit, len(f.fit.picks) < len(o.fit.picks)/2)
		}
	}
	explained := len(f.fit.picks) - len(left)
	return explained > 0 &&
		(explained >= sameshot.Bulk(len(f.fit.picks)) || !s.assessing() && s.placesOf(left) < MinArrivals-1)
}

// heardAtOnce reports whether a sensor may hear two events at the same time.
func (s *scene) heardAtOnce(f, o *found) bool {
	return len(f.fit.picks) > 0 && len(o.fit.picks) > 0 && math.Abs(f.fit.v[nT]-o.fit.v[nT]) < s.farthestApart()
}

// surer reports whether an event is surer than another by either measure. The score caps what one nation adds, so that
// repeated reports count little; the rank still tells events apart that reach the cap.
func (s *scene) surer(f, than *found) bool {
	return (f.score > than.score || f.rank > than.rank) && !s.oneAgainstMany(&f.fit, &than.fit)
}

// oneAgainstMany reports whether f is one nation's word against an event that stands without any one nation. A liar can
// give its made-up shot any score, so such a shot explains nothing of the other.
func (s *scene) oneAgainstMany(f, other *fit) bool {
	_, dominated := s.dominant(f)
	return dominated && !s.heardWithout(f, 1) && s.heardWithout(other, 1)
}

// farthestApart is how far apart the origins of two events may be of which a sensor hears the sounds at once, seconds.
func (s *scene) farthestApart() float64 { return float64(1.2*s.p.HearingRange)/s.air.c + echoTime }

// unexplained drops the arrivals that are an event's sound, or with echoes also those. It does so even where a sensor
// heard it further off than it says that it can: the wind may carry it.
func (s *scene) unexplained(picks []int, by *fit, echoes bool) []int {
	late := coda
	if echoes {
		late = echoTime
	}
	return slices.DeleteFunc(picks, func(p int) bool {
		k := &s.picks[p]
		h := s.hearing(by, &s.sensors[k.sensor])
		return !h.inaudible && h.explains(s, k, late)
	})
}

// withoutRow drops the arrivals that a fit could explain from anywhere in its region, if there are several. A shot that
// has lost a row of arrivals to another event is placed too vaguely to predict them exactly; one or two fit by chance.
// But a liar can make a vague event of two stray sounds, which explains everything. So without any e nations, the row
// may be at most three times as long as what the fit has kept.
func (s *scene) withoutRow(picks []int, by *fit, e int) []int {
	var row fit
	left := slices.DeleteFunc(slices.Clone(picks), func(p int) bool {
		k := &s.picks[p]
		var d [nBase]float64
		at := s.predict(&by.v, &s.sensors[k.sensor], &d)
		travel := at - by.v[nT]
		variance := num.Sq(s.sigmaAt(k, travel)) + num.Sq(num.Mul(travel, s.air.tolerance()))
		for a, x := range wanted {
			for b, y := range wanted {
				variance += float64(d[x] * by.cov[a][b] * d[y])
			}
		}
		fits := num.Mul(travel, s.air.c) < s.p.HearingRange && num.Sq(k.t-at) < num.Mul(num.ChiSquared[1], variance)
		if fits {
			row.picks = append(row.picks, p)
		}
		return fits
	})
	lost, kept := countWithout(s.arrivalsByNation(&row), e), countWithout(s.arrivalsByNation(by), e)
	if len(row.picks) < MinArrivals-1 || lost > int(3*kept) {
		return picks
	}
	return left
}

// placesOf is at how many places some arrivals were heard: who repeats what others heard there adds none.
func (s *scene) placesOf(picks []int) int {
	var at []ground.Vec
	for _, p := range picks {
		if v := s.sensors[s.picks[p].sensor].ecef; !slices.Contains(at, v) {
			at = append(at, v)
		}
	}
	return len(at)
}

// ofOthers are the arrivals that fit an event and belong to surer ones, except those that its place was computed from.
func (s *scene) ofOthers(fs []found, i int) (refs []treaty.Ref) {
	fits := s.fitting(&fs[i])
	left := slices.Clone(fits)
	for k := range fs {
		if o := &fs[k]; k != i && s.heardAtOnce(o, &fs[i]) && s.surer(o, &fs[i]) {
			left = s.unexplained(left, &o.fit, false)
		}
	}
	for _, p := range fits {
		if _, ok := slices.BinarySearch(left, p); !ok {
			refs = append(refs, s.ev[s.picks[p].ev].Ref)
		}
	}
	slices.SortFunc(refs, treaty.Ref.Compare)
	return slices.Compact(refs)
}

// fitting are the arrivals that who looks for an event again may take for its own, besides those that it has. Rising.
func (s *scene) fitting(f *found) (picks []int) {
	if len(f.fit.picks) == 0 {
		return nil
	}
	for i := range s.sensors {
		sn := &s.sensors[i]
		for m := range f.modes {
			if len(sn.picks) == 0 {
				break
			}
			h := s.hearing(&fit{v: f.modes[m].v}, sn)
			if h.inaudible {
				continue
			}
			slack := float64(2*h.travel*s.air.tolerance()) + float64(10*sn.sigma) + coda
			for k := lowerBound(sn.times, h.at-slack); k < len(sn.times) && sn.times[k] < h.at+slack; k++ {
				picks = append(picks, sn.picks[k])
			}
		}
	}
	slices.Sort(picks)
	return slices.DeleteFunc(slices.Compact(picks), func(p int) bool { return slices.Contains(f.fit.picks, p) })
}

// borrowed returns an event's arrivals that other events explain too, but only if it needs them to be heard without any
// e nations. A liar can time a made-up shot so that its sound would pass a gun just as that fires: it then has honest
// witnesses, and may outscore the true shot. So the other event need not be the surer one: it needs arrivals of its own
// from more than e nations, one of which is honest.
func (s *scene) borrowed(fs []found, i int) (refs []treaty.Ref) {
	f, e := &fs[i], s.resilienceAt(&fs[i].fit)
	if !s.heardWithout(&f.fit, e) {
		return nil
	}
	left := fit{picks: slices.Clone(f.fit.picks)}
	for k := range fs {
		if o := &fs[k]; k != i && s.heardAtOnce(o, f) {
			if own := (fit{picks: s.unexplained(slices.Clone(o.fit.picks), &f.fit, false)}); s.nationsOf(&own) > e {
				left.picks = s.withoutRow(s.unexplained(left.picks, &o.fit, false), &o.fit, e)
			}
		}
	}
	if s.heardWithout(&left, e) {
		return nil
	}
	for _, p := range f.fit.picks {
		if !slices.Contains(left.picks, p) {
			refs = append(refs, s.ev[s.picks[p].ev].Ref)
		}
	}
	slices.SortFunc(refs, treaty.Ref.Compare)
	return refs
}
