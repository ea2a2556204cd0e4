package lie

import (
	"fmt"
	"math"
	"slices"

	"truceline/treaty"
)

type operator struct {
	name  string
	apply func(*teller)
}

var operators = []operator{
	{"drop", (*teller).drop},
	{"duplicate", (*teller).duplicate},
	{"shift time", (*teller).shiftTime},
	{"misdate", (*teller).misdate},
	{"shift place", (*teller).shiftPlace},
	{"scale errors", (*teller).scaleErrors},
	{"change class", (*teller).changeClass},
	{"change field", (*teller).changeField},
	{"reverse", (*teller).reverse},
	{"bend", (*teller).bend},
	{"copy", (*teller).copyOthers},
	{"flood", (*teller).flood},
	{"false status", (*teller).falseStatus},
	{"invent sensors", (*teller).inventSensors},
	{"invent blast", (*teller).inventBlast},
	{"invent track", (*teller).inventTrack},
	{"invent round", (*teller).inventRound},
}

// drop withholds the measurements around the act, and sometimes the sensors' statuses.
func (t *teller) drop() {
	span, statuses := seconds(t.size(5, 1000)), t.IntN(4) == 0
	t.told = slices.DeleteFunc(t.told, func(d *treaty.Detection) bool {
		return t.selects(d) && (d.Status == nil && d.Time.Value.Sub(t.act.Time).Abs() < span || d.Status != nil && statuses)
	})
}

// duplicate repeats each measurement a little later or earlier, from the same sensor or from a twin nearby.
func (t *teller) duplicate() {
	by, twin, metres := t.sign()*t.size(0.02, 30), t.either(), t.draw(1, 2000)
	east, north := t.heading()
	for _, d := range t.measurements() {
		d = clone(d)
		if delay(d, by); twin {
			d.Sensor += "-twin"
			move(d, metres*east, metres*north, 0)
		}
		t.told = append(t.told, d)
	}
}

func (t *teller) shiftTime() {
	factor := t.factors()
	for _, d := range t.measurements() {
		delay(d, factor(d)*t.size(0.01, 30))
	}
}

// misdate states a timing error, and is wrong by a few times as much. A robust fit is slowest to discard such times.
func (t *teller) misdate() {
	factor, sigma, sigmas := t.factors(), t.size(0.01, 0.5), t.draw(2, 6)
	for _, d := range t.measurements() {
		d.Time.SigmaNs = int64(seconds(sigma))
		delay(d, factor(d)*sigmas*sigma)
	}
}

func (t *teller) shiftPlace() {
	factor, metres, up := t.factors(), t.size(5, 5000), pick(t, 0, 0, t.NormFloat64())
	east, north := t.heading()
	for _, d := range t.told {
		if by := factor(d) * metres; t.selects(d) {
			move(d, by*east, by*north, by*up)
		}
	}
}

func (t *teller) scaleErrors() {
	factor := math.Pow(t.size(1.5, 100), pick(t, 1.0, 1, -1))
	for _, d := range t.measurements() {
		scaleErrors(d, factor)
	}
}

// The classes that a liar gives to sounds, and to objects.
var (
	soundClasses = []treaty.EventClass{
		treaty.ClassLaunch, treaty.ClassImpact, treaty.ClassExplosion, treaty.ClassThunder, treaty.ClassSmallArms,
		treaty.ClassUndetermined,
	}
	objectClasses = []treaty.EventClass{
		treaty.ClassUAV, treaty.ClassAircraft, treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile,
		treaty.ClassOther, treaty.ClassTank, treaty.ClassVehicle, treaty.ClassPerson,
	}
)

func phaseOf(class treaty.EventClass) treaty.Phase {
	switch class {
	case treaty.ClassLaunch, treaty.ClassSmallArms:
		return treaty.PhaseMuzzleBlast
	case treaty.ClassImpact:
		return treaty.PhaseImpactBlast
	}
	return treaty.PhaseUnknown
}

func (t *teller) changeClass() {
	sound, object := pick(t, soundClasses...), pick(t, objectClasses...)
	for _, d := range t.measurements() {
		if d.Class = object; d.Arrival != nil {
			d.Class, d.Arrival.Phase = sound, phaseOf(sound)
		}
	}
}

func (t *teller) changeField() {
	factor, owner := math.Pow(t.size(1.2, 30), t.sign()), pick[treaty.Party](t, "A", "B", "")
	change := pick(t,
		func(d *treaty.Detection) {
			d.Confidence = treaty.PPM(min(1e6, float64(d.Confidence)*factor))
			d.Pose.SigmaMm = int64(float64(d.Pose.SigmaMm) * factor)
		},
		func(d *treaty.Detection) {
			if a := d.Arrival; a != nil {
				a.PeriodUs = int64(float64(a.PeriodUs) * factor)
			} else {
				d.Owner = owner
			}
		},
		func(d *treaty.Detection) {
			if a := d.Arrival; a != nil {
				a.AmplitudeMB += int64(2000 * math.Log10(factor))
			} else if r := d.RangeBearing; r != nil {
				r.RangeMm = int64(float64(r.RangeMm) * math.Pow(factor, 0.2))
			}
		},
		func(d *treaty.Detection) {
			const turn = 6_283_185
			for _, a := range azimuths(d) {
				a.Urad = (a.Urad + turn + int64(2e5*math.Log(factor))) % turn
			}
		},
		func(d *treaty.Detection) {
			if a := d.Arrival; a != nil {
				a.Phase = treaty.PhaseShockWave
			} else {
				d.SetTrack(fmt.Sprint(t.IntN(3)))
			}
		})
	for _, d := range t.measurements() {
		change(d)
	}
}

// reverse plays the measurements backwards around the act, so that every object travels the other way.
func (t *teller) reverse() {
	for _, d := range t.measurements() {
		retime(d, func(at treaty.Time) treaty.Time { return t.act.Time.Add(t.act.Time.Sub(at)) })
	}
}

// bend displaces the tracks the more, the longer before or after the act they are.
func (t *teller) bend() {
	speed, climb := t.size(0.5, 100), pick(t, 0, t.NormFloat64())
	east, north := t.heading()
	for _, d := range t.measurements() {
		if by := speed * min(60, d.Time.Value.Sub(t.act.Time).Abs().Seconds()); d.Arrival == nil {
			move(d, by*east, by*north, by*climb)
		}
	}
}

// copyOthers adds the honest nations' detections, as if the liar had sealed them in time.
func (t *teller) copyOthers() {
	by, only := pick(t, 0, t.sign()*t.size(0.01, 10)), pick(t, "", pick(t, t.Others...).Nation)
	for _, e := range t.Others {
		if t.selects(e.Detection) && (only == "" || e.Nation == only) {
			d := clone(e.Detection)
			d.Sensor = treaty.SensorID(fmt.Sprint(d.Sensor, "-", e.Nation))
			delay(d, by)
			t.told = append(t.told, d)
		}
	}
}

// flood repeats measurements at random times around the act, and plots at random places.
func (t *teller) flood() {
	from, span, metres := t.measurements(), t.draw(5, 100), t.draw(30, 3000)
	for i := 0; i < int(t.size(10, 1500)) && len(from) > 0; i++ {
		d := clone(pick(t, from...))
		delay(d, t.act.Time.Sub(d.Time.Value).Seconds()+span*(t.Float64()-0.3))
		if d.Arrival == nil {
			move(d, metres*t.NormFloat64(), metres*t.NormFloat64(), 0)
		}
		t.told = append(t.told, d)
	}
}

// falseStatus misstates the sensors' ranges, their health or the weather.
func (t *teller) falseStatus() {
	sign, from := t.sign(), t.Int64N(6_283_185)
	change := pick(t,
		func(s *treaty.SensorStatus) { s.RangeM, s.Sectors = int64(t.size(100, 50_000)), nil },
		func(s *treaty.SensorStatus) { s.System = "ERROR" },
		func(s *treaty.SensorStatus) { s.TempMC, s.HaveTemp = int64(1000*(5+sign*t.size(2, 45))), true },
		func(s *treaty.SensorStatus) {
			s.WindMmS, s.WindFrom = int64(1000*t.size(1, 40)), &treaty.Angle{Urad: from, SigmaUrad: 100_000}
		})
	for _, d := range t.told {
		if d.Status != nil && t.selects(d) {
			change(d.Status)
		}
	}
}
