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

// Shot is an event as the evidence of some nations shows it, and what they know of it.
type Shot struct {
	s     *scene
	found *found
	// Places are where it may have been, best first.
	Places []Place

	traced bool // its round was followed to a landing that was heard
}

// Place is one place an event may have been at: how likely, when, and how well it is known (of east, north and time; m²
// and s²). One of many points that stand for all that is known together has no Cov.
type Place struct {
	Weight   float64
	Time     treaty.Time
	Position treaty.Position
	Cov      [3][3]float64
}

// Points reports whether the places are many points.
func (o *Shot) Points() bool { return o.Places[0].Cov == [3][3]float64{} }

// SamePlace reports whether some nations place a shot where all do. If not, they may have heard another one: then the time
// and the place of this one are only the word of those who were left out.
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

func (s *scene) shot(f *found) *Shot {
	o := &Shot{s: s, found: f}
	for i := range f.modes {
		m := &f.modes[i]
		o.Places = append(o.Places, Place{m.weight, s.timeAt(m.v[nT]), s.placeOf(&m.v), m.cov})
	}
	return o
}

// Event is its public form, with all that corroborates it.
func (o *Shot) Event() event.Event { return o.s.event(o.found) }

// Landed reports whether it is a shell that came down.
func (o *Shot) Landed() bool { return o.found.impact }

// Heard reports whether microphones located it.
func (o *Shot) Heard() bool { return len(o.found.fit.picks) > 0 }

// MayHaveLanded reports whether the evidence fails to prove that the blast was outgoing fire.
func (o *Shot) MayHaveLanded() bool { return !o.traced && !o.s.outgoing(o.found).Fired }

// Classes are the odds of what it was.
func (o *Shot) Classes() weapon.Classes { return o.s.classify(o.found) }

// Score is the log odds that it was an event at all, nats.
func (o *Shot) Score() float64 { return o.found.score }

// Misfit is how badly those who tell of it agree: the reduced chi squared.
func (o *Shot) Misfit() float64 { return o.found.fit.misfit }

// mostApart is the reduced chi squared up to which those who tell of an event agree well enough for a finding.
const mostApart = 3

// Disagree reports whether those who tell of it agree too badly for a finding. Where enough arrivals came in time, one
// that came late does not count: it tells the fit nothing (lateCut). Where some nations are left out, few may remain,
// and of the many ways to leave them out some leave the worst: they may be as far apart as one event in a thousand has
// them.
func (o *Shot) Disagree() bool {
	if o.Points() { // their odds say it
		return false
	}
	f, most := &o.found.fit, float64(mostApart)
	misfit, dof := f.misfit, len(f.picks)-3
	if n, sum := f.timely(); n > 0 {
		misfit, dof = sum/float64(n), n
	}
	if o.s.someLeftOut && dof > 0 && dof < len(num.ManyChiSquared) {
		most = max(most, num.ManyChiSquared[dof]/float64(dof))
	}
	return misfit > most
}

// Witnessed reports whether others than lone microphones have told anything.
func (o *Shot) Witnessed() bool { return len(o.s.sights) > 0 }

// Proof is the log odds that a search would give an event: it does not count the event's own arrivals among the noise,
// which an assessment does; where little else was heard they would be most of it. Other rounds from there help to place
// it, and make it likelier, but its own arrivals must say that there was one.
func (o *Shot) Proof() float64 {
	s, f := o.s, o.found
	if len(f.fit.picks) == 0 {
		return f.score
	}
	search, fit := *s, f.fit
	search.accept = s.p.AcceptScore
	all, _ := search.score(f.cluster, &fit)
	if s.rounds == 0 {
		return all
	}
	search.proving = true
	alone, _ := search.score(f.cluster, &fit)
	return min(all, alone+s.repeated(&fit))
}

// Contributors are the nations whose independent detections a finding rests on, and the modalities of those.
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
		if !s.picks[p].again {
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
	// timeSigmas is how many sigmas of an event's time a line, zone or clause must have held, and go on to hold;
	// leastEdge is the least time, for a leap second that all clocks missed.
	timeSigmas = 3
	leastEdge  = 2 * time.Second
)

// When is between which moments an event surely was. What was found and dated afterwards, by many who saw the same
// traces, is known no better than one of them says.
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
		t := s.timeAt(f.modes[i].v[nT])
		off := max(leastEdge, time.Duration(num.Round(float64(timeSigmas*max(seen,
			math.Sqrt(f.modes[i].cov[2][2]))*1e9))))
		if i == 0 {
			from, until = t, t
		}
		from, until = min(from, t.Add(-off)), max(until, t.Add(off))
	}
	return from, until
}

// Told is how much each nation has heard and seen of it.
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
