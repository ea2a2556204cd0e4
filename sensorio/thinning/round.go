package thinning

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// part is the role of a weapon radar's report in the trajectory of a round.
type part int

const (
	noPart part = iota
	plotPart
	originPart
	impactPart
)

func partOf(d *treaty.Detection) part {
	if d.Modality != treaty.ModalityWeaponRadar || d.NotFiring || d.SelfReported() {
		return noPart
	}
	if t := d.Trajectory; t != nil && len(t.Points) == 0 && t.Launch == nil && t.Impact != nil {
		return impactPart
	}
	hasHeight := d.Location != nil && d.Location.Position.HAEmm != 0 ||
		d.RangeBearing != nil && d.RangeBearing.Elevation != nil
	switch d.Class {
	case treaty.ClassLaunch:
		if hasPlace(d) {
			return originPart
		}
	case treaty.ClassImpact:
		if hasPlace(d) {
			return impactPart
		}
	}
	if hasHeight && d.Track() != "" && (isRound(d.Class) || isUnclassified(d.Class) || d.Class == treaty.ClassMissile) {
		return plotPart
	}
	return noPart
}

// isRound reports whether a class denotes a projectile, or the kind of weapon that fired one.
func isRound(c treaty.EventClass) bool { return c == treaty.ClassProjectile || isWeapon(c) }

func isWeapon(c treaty.EventClass) bool {
	return c == treaty.ClassArtillery || c == treaty.ClassMortar || c == treaty.ClassRocketArtillery
}

// round collects a weapon radar's reports of one projectile, which share a track number.
type round[T any] struct {
	key          key
	began, heard treaty.Time // the arrival times of the first and the latest report

	plots            []report[T] // by time
	origins, impacts []report[T] // by arrival: a radar may refine its estimates

	// `closed` is set once the projectile's reports have been passed on. Further plots with its track number are
	// thinned like those of any other track.
	closed  bool
	removed bool
	moved   bool // set on closing, if the plots are of a moving object
	// hasRival is set if the radar reported only this projectile's origin or only its impact, while other such unpaired
	// reports were waiting. It is then ambiguous which origin belongs to which impact.
	hasRival bool
	// inFlight is set while a lone origin waits beyond roundQuiet for the impact with its track name.
	inFlight bool
	// nameShared is set if another gun's round with this track name was in flight, so an impact may be either's.
	nameShared bool
}

const (
	// roundQuiet is the time without a further report after which a projectile's track counts as complete.
	roundQuiet = 5 * time.Second
	// longestRound bounds the wait for the end of a projectile's track, so that its trajectory is sealed in time.
	longestRound = 40 * time.Second
	// longestFlight bounds the wait for an origin's impact. It exceeds the longest flight that the judge assumes, and
	// still lets an origin without an impact be sealed before its shot is assessed for the last time.
	longestFlight = 2 * time.Minute
	// A track counts as a projectile's only if it has at least leastPlots plots. Once a track has lasted for the
	// duration speedKnown, its average speed must also exceed slowestRound, in m/s.
	leastPlots, slowestRound, speedKnown = 3, 30, 2 * time.Second
	// roundPoints is the most points in a trajectory. The ballistic fit uses no more than that.
	roundPoints = 16
)

func (t *Thinner[T]) addToRound(now treaty.Time, x report[T], p part) {
	k := keyOf(x.Detection)
	r := t.named[k]
	nameShared := r != nil && r.inFlight && p == originPart && (r.nameShared || areApart(r.origins[0], x))
	if r != nil && r.isOver(x.Time.Value, p) {
		t.endRound(now, r)
		r = nil
	}
	if r == nil {
		r = &round[T]{key: k, began: now, nameShared: nameShared}
		t.rounds = append(t.rounds, r)
		if k.track != "" {
			t.named[k] = r
		}
	}
	r.heard, r.inFlight = now, false
	t.wake(now.Add(roundQuiet))
	switch {
	case r.closed:
		r.plots[0] = x
		t.thin(now, r.asPlot(x))
		return
	case p == originPart:
		r.origins = append(r.origins, x)
	case p == impactPart:
		r.impacts = append(r.impacts, x)
	default:
		i, _ := slices.BinarySearchFunc(r.plots, x.Time.Value, func(o report[T], at treaty.Time) int {
			return cmp.Compare(o.Time.Value, at)
		})
		r.plots = slices.Insert(r.plots, i, x)
	}
	switch {
	// Slow plots with a weapon's class wait, because only time tells a drone from repeated reports of a gun's position.
	case r.span() >= longestRound || r.span() >= speedKnown && !r.isFast() && !isWeapon(x.Class):
		t.closeRound(now, r)
	case now.Sub(r.began) >= longestRound+roundQuiet:
		t.endRound(now, r)
	}
}

// isOver reports whether a new report with r's track number belongs to a different projectile than r. That can happen
// because radars reuse their track numbers.
func (r *round[T]) isOver(at treaty.Time, p part) bool {
	apart := func(earlier []report[T]) bool {
		return len(earlier) > 0 && at.Sub(earlier[len(earlier)-1].Time.Value).Abs() > roundQuiet
	}
	if r.inFlight && p != originPart {
		flight := at.Sub(r.origins[0].Time.Value)
		return p == plotPart || r.nameShared || flight < -roundQuiet || flight > treaty.MaxBehind
	}
	return r.closed && p != plotPart || p == plotPart && apart(r.plots) || p == originPart && apart(r.origins)
}

func (r *round[T]) span() time.Duration {
	if len(r.plots) == 0 {
		return 0
	}
	return r.plots[len(r.plots)-1].Time.Value.Sub(r.plots[0].Time.Value)
}

// isFast reports whether the radar plots move as fast as a projectile. This excludes birds, and repeated reports of a
// gun's position.
func (r *round[T]) isFast() bool {
	first, _ := placeOf(r.plots[0].Detection)
	last, _ := placeOf(r.plots[len(r.plots)-1].Detection)
	return first.distance(last) > slowestRound*r.span().Seconds()
}

// areApart reports whether two reports are further apart than their errors explain.
func areApart[T any](a, b report[T]) bool {
	const least, sigmas = 100, 4
	first, sigma1 := placeOf(a.Detection)
	last, sigma2 := placeOf(b.Detection)
	return first.distance(last) > max(least, sigmas*math.Hypot(sigma1, sigma2))
}

// asPlot prepares a report that joins no trajectory. With a weapon's class it would claim that the weapon fired at its
// place, so the plot of a moving object becomes a projectile's.
func (r *round[T]) asPlot(x report[T]) report[T] {
	if r.moved && isWeapon(x.Class) {
		d := *x.Detection
		d.Class, x.Detection = treaty.ClassProjectile, &d
	}
	return x
}

// changesHeight reports whether the radar plots rise or fall by more than their errors. A track that the radar has not
// classified as a projectile must pass this test to count as one. Otherwise a few seconds of an aircraft's level flight
// could be taken for a shell at its apex.
func (r *round[T]) changesHeight() bool {
	const least, heightSigmas = 100, 4
	lowestTop, highestBottom := math.Inf(1), math.Inf(-1)
	for _, x := range r.plots {
		at, sigma := placeOf(x.Detection)
		height, off := at.position().Height(), max(least/2, heightSigmas*sigma)
		lowestTop, highestBottom = min(lowestTop, height+off), max(highestBottom, height-off)
	}
	return highestBottom > lowestTop
}

// patience returns how long after its latest report a round ends.
func (r *round[T]) patience() time.Duration {
	if !r.inFlight {
		return roundQuiet
	}
	return longestFlight - max(0, r.heard.Sub(r.origins[0].Time.Value))
}

// awaitImpact keeps a quiet round open if it is a named origin without an impact, and reports whether it did.
func (t *Thinner[T]) awaitImpact(r *round[T]) bool {
	if p, _ := r.sole(); p != originPart || r.key.track == "" || t.partner(r) != nil {
		return false
	}
	r.inFlight = true
	return true
}

func (t *Thinner[T]) endRound(now treaty.Time, r *round[T]) {
	if !r.closed {
		if o := t.partner(r); o != nil {
			r.origins, r.impacts = append(r.origins, o.origins...), append(r.impacts, o.impacts...)
			t.remove(o)
		}
		t.closeRound(now, r)
	}
	t.remove(r)
}

func (t *Thinner[T]) remove(r *round[T]) {
	r.removed = true
	if t.named[r.key] == r {
		delete(t.named, r.key)
	}
}

// sole reports whether the radar gave only the origin or only the impact of this projectile. If so, it returns
// originPart or impactPart, with the time of that report. Otherwise it returns noPart, as it does for a round in
// flight, which only its track name can complete.
func (r *round[T]) sole() (part, treaty.Time) {
	switch {
	case r.removed || r.inFlight || len(r.plots) > 0 || (len(r.origins) > 0) == (len(r.impacts) > 0):
		return noPart, 0
	case len(r.origins) > 0:
		return originPart, r.origins[0].Time.Value
	}
	return impactPart, r.impacts[0].Time.Value
}

// partner pairs a projectile's origin with its impact if the radar reported them under different track numbers. r holds
// one of the two reports, and the result holds the other. The two must be the sensor's only unpaired reports, or its
// only unpaired reports with that time. Otherwise partner returns nil.
func (t *Thinner[T]) partner(r *round[T]) *round[T] {
	own, at := r.sole()
	if own == noPart {
		return nil
	}
	var waiting, simultaneous []*round[T]
	for _, o := range t.rounds {
		p, when := o.sole()
		if p == noPart || o == r || o.key.sensor != r.key.sensor || o.key.mode != r.key.mode ||
			when.Sub(at).Abs() > treaty.MaxBehind {
			continue
		}
		if waiting = append(waiting, o); when == at {
			simultaneous = append(simultaneous, o)
		}
	}
	if len(simultaneous) == 0 && !r.hasRival {
		simultaneous = waiting
	}
	if len(simultaneous) == 1 {
		if p, _ := simultaneous[0].sole(); p != own {
			return simultaneous[0]
		}
	}
	for _, o := range waiting {
		o.hasRival = true
	}
	return nil
}

// closeRound emits the reports of one projectile as a single trajectory. If they do not form a trajectory, it thins
// them like other reports.
func (t *Thinner[T]) closeRound(now treaty.Time, r *round[T]) {
	plots, ends := r.plots, slices.Concat(r.origins, r.impacts)
	r.moved = len(plots) > 0 && areApart(plots[0], plots[len(plots)-1])
	if len(plots) >= leastPlots && r.isFast() && (len(ends) > 0 || isRound(commonClass(plots)) || r.changesHeight()) {
		d := r.trajectory(plots)
		if t.cfg.Extrapolate != nil {
			t.cfg.Extrapolate(d)
		}
		t.replace(d, slices.Concat(plots, ends)...)
		plots, ends = nil, nil
	} else if len(r.origins) > 0 && len(r.impacts) > 0 {
		t.replace(r.trajectory(nil), ends...)
		ends = nil
	}
	for _, x := range slices.Concat(plots, ends) {
		t.thin(now, r.asPlot(x))
	}
	r.closed, r.origins, r.impacts = true, nil, nil
	r.plots = slices.Clone(r.plots[max(0, len(r.plots)-1):]) // keep the last plot, for round.isOver
}

// trajectory combines the reports of one projectile into one detection. The detection has the time, id and raw digest
// of the first report, so that the node can show that report's original message as evidence.
func (r *round[T]) trajectory(plots []report[T]) *treaty.Detection {
	all := slices.Concat(plots, r.origins, r.impacts)
	d := *all[0].Detection
	d.Location, d.RangeBearing, d.Originals, d.Class = nil, nil, nil, commonClass(plots)
	d.SetTrack(r.key.track)
	for _, x := range all {
		// A larger Trust value means less trust, so the result is trusted as little as its weakest report.
		d.Confidence, d.Trust = max(d.Confidence, x.Confidence), max(d.Trust, x.Trust)
	}
	d.Trajectory = &treaty.Trajectory{Launch: newest(r.origins), Impact: newest(r.impacts)}
	plots = slices.CompactFunc(slices.Clone(plots), func(a, b report[T]) bool { return a.Time.Value == b.Time.Value })
	n := min(len(plots), roundPoints)
	for i := range n {
		x := plots[i*(len(plots)-1)/max(1, n-1)]
		at, sigma := placeOf(x.Detection)
		d.Trajectory.Points = append(d.Trajectory.Points, treaty.TrackPoint{
			Time: x.Time.Value, Position: at.position(), SigmaMm: max(1, int64(math.Round(sigma*1000))),
		})
	}
	return &d
}

// commonClass returns the most frequent class of some plots, or PROJECTILE if there are none.
func commonClass[T any](plots []report[T]) treaty.EventClass {
	class, votes := treaty.ClassProjectile, map[treaty.EventClass]int{}
	for _, x := range plots {
		if votes[x.Class]++; votes[x.Class] > votes[class] {
			class = x.Class
		}
	}
	return class
}

// newest returns the position in the radar's latest estimate of a projectile's origin or impact, or nil if there are no
// estimates.
func newest[T any](estimates []report[T]) *treaty.Location {
	if len(estimates) == 0 {
		return nil
	}
	d := estimates[len(estimates)-1].Detection
	switch {
	case d.Trajectory != nil:
		return d.Trajectory.Impact
	case d.Location != nil:
		return d.Location
	}
	at, sigma := placeOf(d)
	variance := max(1, int64(min(sigma*sigma*1e6, 1<<62)))
	return &treaty.Location{Position: at.position(), Covariance: treaty.Covariance{EE: variance, NN: variance}}
}
