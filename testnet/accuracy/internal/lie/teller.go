package lie

import (
	"hash/crc32"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// teller applies the steps of one lie.
type teller struct {
	Scene
	told []*treaty.Detection

	// The remaining fields describe the current step.
	Step
	*rand.Rand
	act      Act             // the act that the step is about
	modality treaty.Modality // the kind of sensor that it changes; 0 for all kinds
	part     float64         // the share of those sensors that it changes
}

func (t *teller) begin(s Step) {
	t.Step, t.Rand = s, rand.New(rand.NewPCG(s.Seed, 145))
	t.act, t.modality, t.part = pick(t, t.Acts...), 0, min(1, 0.2+1.6*t.Float64())
	var kinds []treaty.Modality
	for _, e := range t.Others {
		if d := e.Detection; d.Status == nil && !slices.Contains(kinds, d.Modality) {
			kinds = append(kinds, d.Modality)
		}
	}
	if slices.Sort(kinds); len(kinds) > 0 && t.either() {
		t.modality = pick(t, kinds...)
	}
}

func pick[T any](t *teller, of ...T) T { return of[t.IntN(len(of))] }

func (t *teller) either() bool { return t.IntN(2) == 0 }

// size returns the step's magnitude, between the given bounds.
func (t *teller) size(least, most float64) float64 { return least * math.Pow(most/least, t.Size) }

// draw returns a log-uniform number between the given bounds.
func (t *teller) draw(least, most float64) float64 { return least * math.Pow(most/least, t.Float64()) }

func (t *teller) sign() float64 { return pick(t, -1.0, 1) }

// heading returns a random unit vector.
func (t *teller) heading() (east, north float64) { return math.Sincos(2 * math.Pi * t.Float64()) }

// near returns a position at the given distance from p, in a random direction.
func (t *teller) near(p treaty.Position, metres float64) treaty.Position {
	east, north := t.heading()
	return attribution.Shifted(p, metres*east, metres*north, 0)
}

// lot returns a number from 0 to 1 that depends only on the step and on a detection's sensor.
func (t *teller) lot(d *treaty.Detection) float64 {
	return rand.New(rand.NewPCG(t.Seed, uint64(crc32.ChecksumIEEE([]byte(d.Sensor))))).Float64()
}

// selects reports whether the step changes the detections of d's sensor.
func (t *teller) selects(d *treaty.Detection) bool {
	return (t.modality == 0 || d.Modality == t.modality) && t.lot(d) < t.part
}

// measurements returns the detections of the selected sensors, without their statuses.
func (t *teller) measurements() []*treaty.Detection {
	return slices.DeleteFunc(slices.Clone(t.told), func(d *treaty.Detection) bool { return d.Status != nil || !t.selects(d) })
}

// factors returns a factor for each sensor: the same for all, or alternately positive and negative.
func (t *teller) factors() func(*treaty.Detection) float64 {
	sign, alternate := t.sign(), t.either()
	return func(d *treaty.Detection) float64 {
		if alternate && int(1000*t.lot(d))%2 == 0 {
			return -sign
		}
		return sign
	}
}

func seconds(s float64) time.Duration { return time.Duration(s * 1e9) }

// clone returns a copy of d that shares no measurement with it.
func clone(d *treaty.Detection) *treaty.Detection {
	c := *d
	c.Originals = slices.Clone(c.Originals)
	if detach(&c.Arrival) {
		detach(&c.Arrival.BackAzimuth)
	}
	detach(&c.Bearing)
	detach(&c.RangeBearing)
	detach(&c.Location)
	detach(&c.Status)
	if detach(&c.Trajectory) {
		c.Trajectory.Points = slices.Clone(c.Trajectory.Points)
		detach(&c.Trajectory.Launch)
		detach(&c.Trajectory.Impact)
	}
	return &c
}

// detach points *p at a copy of its target, and reports whether it has one.
func detach[T any](p **T) bool {
	if *p != nil {
		*p = new(**p)
	}
	return *p != nil
}

// retime replaces each time in d.
func retime(d *treaty.Detection, to func(treaty.Time) treaty.Time) {
	d.Time.Value = to(d.Time.Value)
	if tr := d.Trajectory; tr != nil && len(tr.Points) > 0 {
		for i := range tr.Points {
			tr.Points[i].Time = to(tr.Points[i].Time)
		}
		if tr.Points[0].Time > tr.Points[len(tr.Points)-1].Time {
			slices.Reverse(tr.Points)
			tr.Launch, tr.Impact = tr.Impact, tr.Launch
		}
	}
}

func delay(d *treaty.Detection, s float64) {
	retime(d, func(t treaty.Time) treaty.Time { return t.Add(seconds(s)) })
}

// move shifts the sensor of d, and every position that d reports, by the given metres.
func move(d *treaty.Detection, east, north, up float64) {
	shift := func(p *treaty.Position) { *p = attribution.Shifted(*p, east, north, up) }
	shift(&d.Pose.Position)
	for _, l := range locations(d) {
		shift(&l.Position)
	}
	if tr := d.Trajectory; tr != nil {
		for i := range tr.Points {
			shift(&tr.Points[i].Position)
		}
	}
}

func locations(d *treaty.Detection) []*treaty.Location {
	all := []*treaty.Location{d.Location}
	if tr := d.Trajectory; tr != nil {
		all = append(all, tr.Launch, tr.Impact)
	}
	return slices.DeleteFunc(all, func(l *treaty.Location) bool { return l == nil })
}

func azimuths(d *treaty.Detection) (all []*treaty.Angle) {
	if d.Arrival != nil && d.Arrival.BackAzimuth != nil {
		all = append(all, d.Arrival.BackAzimuth)
	}
	if d.Bearing != nil {
		all = append(all, &d.Bearing.Azimuth)
	}
	if d.RangeBearing != nil {
		all = append(all, &d.RangeBearing.Azimuth)
	}
	return all
}

// scaleErrors multiplies every standard deviation that d states.
func scaleErrors(d *treaty.Detection, factor float64) {
	scale := func(sigma *int64) { *sigma = max(1, int64(float64(*sigma)*factor)) }
	scale(&d.Time.SigmaNs)
	for _, a := range azimuths(d) {
		scale(&a.SigmaUrad)
	}
	for _, l := range locations(d) {
		c := &l.Covariance
		c.EN = 0
		for _, variance := range []*int64{&c.EE, &c.EE, &c.NN, &c.NN} { // twice, for the square
			scale(variance)
		}
	}
	if d.RangeBearing != nil {
		scale(&d.RangeBearing.SigmaRangeMm)
	}
	if tr := d.Trajectory; tr != nil {
		for i := range tr.Points {
			scale(&tr.Points[i].SigmaMm)
		}
	}
}
