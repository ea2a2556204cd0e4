package sound

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/weapon"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Shot is an event as located from the evidence of one set of nations. Its methods return the facts that a judge needs.
type Shot struct {
	s     *scene
	found *found
	// Places lists the shot's possible locations. Normally each is an estimate with a covariance, and the most probable
	// comes first. If [Shot.Points] returns true, they are instead weighted points that sample a region.
	Places []Place

	traced bool // a radar tracked the projectile to an impact that microphones heard
}

// Place is one possible location of an event, with its probability and origin time. Cov is the covariance of east,
// north and time, in m² and s². Cov is zero if the place is one of many points that sample a region (see
// [Shot.Points]).
type Place struct {
	Weight   float64
	Time     treaty.Time
	Position treaty.Position
	Cov      [3][3]float64
}

// Points reports whether o.Places holds weighted points that sample a region, as [Review.Whereabouts] returns them,
// instead of estimates with a covariance.
func (o *Shot) Points() bool { return o.Places[0].Cov == [3][3]float64{} }

// SamePlace reports whether the shot ofSome, which a subset of the nations located, lies near one of o's possible
// locations. If not, the subset may have heard a different shot, and then o's place and time rest only on the nations
// outside the subset.
func (o *Shot) SamePlace(ofSome *Shot) bool {
	for i := range o.Places {
		p := &o.Places[i]
		at := o.s.frame.Local(p.Position)
		most := sameshot.PlaceRadius(p.Cov[0][0] + p.Cov[1][1])
		for k := range ofSome.Places {
			if v := o.s.frame.Local(ofSome.Places[k].Position).Sub(at); num.Sq(v[0])+num.Sq(v[1]) < num.Sq(most) {
				return true
			}
		}
	}
	return false
}

// shot converts a located event to a Shot.
func (s *scene) shot(f *found) *Shot {
	o := &Shot{s: s, found: f}
	for i := range f.modes {
		m := &f.modes[i]
		o.Places = append(o.Places, Place{m.weight, s.timeAt(m.state[iTime]), s.placeOf(&m.state), m.cov})
	}
	return o
}

// Event returns the shot as an event.Event, with its corroborating detections.
func (o *Shot) Event() event.Event { return o.s.event(o.found) }

// Landed reports whether the blast is classified as the impact of a munition.
func (o *Shot) Landed() bool { return o.found.impact }

// Heard reports whether the shot was located from acoustic arrivals.
func (o *Shot) Heard() bool { return len(o.found.fit.picks) > 0 }

// MayHaveLanded reports whether the evidence fails to prove that the blast was outgoing fire.
func (o *Shot) MayHaveLanded() bool { return !o.traced && !o.s.outgoing(o.found).Fired }

// Classes returns the posterior probability of each class of source.
func (o *Shot) Classes() weapon.Classes { return o.s.classify(o.found) }

// Score returns the log odds, in nats, that the shot is a real event rather than a chance association.
func (o *Shot) Score() float64 { return o.found.score }

// Misfit returns the reduced chi-squared of the shot's fit.
func (o *Shot) Misfit() float64 { return o.found.fit.misfit }

// maxFindingMisfit is the largest reduced chi-squared that allows a finding.
const maxFindingMisfit = 3

// Disagree reports whether the shot's arrivals fit too badly for a finding. Arrivals more than lateCut sigmas late are
// ignored if enough others remain, because the fit gives them no weight. The limit on the reduced chi-squared is
// normally maxFindingMisfit. If nations were left out and few arrivals remain, the limit rises to the 99.9 % quantile
// of the chi-squared distribution. The judge tests many subsets of nations, and some of them fit badly by chance.
// With all nations, the arrivals also disagree if the fit had to discard many of them (see review_strays.go).
func (o *Shot) Disagree() bool {
	if o.Points() { // the sample points' weights already reflect the residuals
		return false
	}
	f, most := &o.found.fit, float64(maxFindingMisfit)
	misfit, dof := f.misfit, len(f.picks)-3
	if n, sum := f.costWithoutLate(); n > 0 {
		misfit, dof = sum/float64(n), n
	}
	if o.s.query.goal == leaveOutRun && dof > 0 && dof < len(num.ManyChiSquared) {
		most = max(most, num.ManyChiSquared[dof]/float64(dof))
	}
	return misfit > most || o.s.query.goal == locateEvent && !o.found.dense && o.s.hasManyStrays(f)
}

// Witnessed reports whether the evidence of the nations that located the shot includes any sight line, such as a
// bearing or a radar track.
func (o *Shot) Witnessed() bool { return len(o.s.sights) > 0 }

// Proof returns the log odds that the shot is real, as a search for unknown events would compute them. Unlike
// [Shot.Score], it does not count the shot's own arrivals as false alarms when it estimates each sensor's false-alarm
// rate. In a quiet period, those arrivals would make up most of that rate. Other shots from the same place may raise
// the prior, but only this shot's arrivals count as evidence that it was fired.
func (o *Shot) Proof() float64 {
	s, f := o.s, o.found
	if len(f.fit.picks) == 0 {
		return f.score
	}
	search, fit := *s, f.fit
	search.query.acceptNats = s.p.AcceptScore
	all, _ := search.score(f.cluster, &fit)
	if s.overlaidRounds == 0 {
		return all
	}
	search.query.ownRoundOnly = true
	alone, _ := search.score(f.cluster, &fit)
	return min(all, alone+s.repeatNats(&fit))
}

// Contributors returns the nations whose detections support the shot, and the sensor types of those detections. Only
// detections marked Independent count, because they cannot be copies. Both lists are sorted.
func (o *Shot) Contributors() ([]treaty.Nation, []treaty.Modality) {
	s, f := o.s, o.found
	var ns []treaty.Nation
	var ms []treaty.Modality
	add := func(e event.Evidence) {
		if e.Independent {
			ns, ms = append(ns, e.Nation), append(ms, e.Detection.Modality)
		}
	}
	for _, p := range f.fit.picks {
		if !s.picks[p].otherRound {
			add(*s.ev[s.picks[p].ev])
		}
	}
	if len(f.fit.picks) == 0 {
		for i := range f.fit.sights {
			add(*s.ev[f.fit.sights[i].Evidence])
		}
	}
	for _, e := range s.corroborate(f) {
		add(e)
	}
	slices.Sort(ns)
	slices.Sort(ms)
	return slices.Compact(ns), slices.Compact(ms)
}

const (
	// The interval that [Shot.When] returns extends timeSigmas standard deviations to each side of the origin time, and
	// at least minTimeMargin. That margin covers a leap second that all clocks missed. A finding can rest on one of the
	// accord's lines, zones or clauses only if that applies throughout the interval.
	timeSigmas    = 3
	minTimeMargin = 2 * time.Second
)

// When returns an interval that contains the shot's origin time with high confidence. For an event without acoustic
// arrivals, the interval is at least as wide as that of the most precise single report. Several reports do not narrow
// the interval, because their errors are correlated: observers who estimate the age of the same crater make the same
// error.
func (o *Shot) When() (from, until treaty.Time) {
	s, f := o.s, o.found
	seen := 0.0
	if len(f.fit.picks) == 0 {
		for i := range f.fit.sights {
			if st := f.fit.sights[i].SigmaT; st > 0 && (seen == 0 || st < seen) {
				seen = st
			}
		}
	}
	for i := range f.modes {
		t := s.timeAt(f.modes[i].state[iTime])
		off := max(minTimeMargin, time.Duration(num.Round(float64(timeSigmas*max(seen,
			math.Sqrt(f.modes[i].cov[2][2]))*1e9))))
		if i == 0 {
			from, until = t, t
		}
		from, until = min(from, t.Add(-off)), max(until, t.Add(off))
	}
	return from, until
}

// Told returns, for each nation, the number of its measurements that the shot's fit uses.
func (o *Shot) Told() map[treaty.Nation]int {
	told := map[treaty.Nation]int{}
	for _, p := range o.found.fit.picks {
		told[o.s.ev[o.s.picks[p].ev].Nation]++
	}
	for i := range o.found.fit.sights {
		told[o.s.ev[o.found.fit.sights[i].Evidence].Nation]++
	}
	return told
}
