package sight

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Reader reads what detections say of a shot, in somebody's frame and seconds.
type Reader struct {
	Frame  *ground.Frame
	Base   treaty.Time // at which the seconds begin
	Sound  float64     // its speed, m/s
	Rock   Rock
	Spread float64 // by which part the air leaves that open
}

func (s *Reader) seconds(t treaty.Time) float64 { return float64(t-s.Base) / 1e9 }

// Read is what a detection says of a shot: one line, or both ends of a radar's track. f is that track's flight, where
// it was computed.
func (s *Reader) Read(d *treaty.Detection, f *Flight) []Line {
	if moves(d.Class) {
		return nil
	}
	if d.Trajectory != nil {
		return s.ends(d, f)
	}
	if w, ok := s.line(d); ok {
		return []Line{w}
	}
	return nil
}

// moves reports whether a class is that of a vehicle, an aircraft, a bomb or a person, whose position says nothing of a
// shot.
func moves(c treaty.EventClass) bool {
	return c == treaty.ClassVehicle || c == treaty.ClassUAV || c == treaty.ClassPerson || c == treaty.ClassAircraft ||
		c == treaty.ClassGlideBomb
}

// speeds reports whether a class is that of a shell, a bomb, a missile or an aircraft in flight.
func speeds(c treaty.EventClass) bool {
	return c == treaty.ClassProjectile || c == treaty.ClassMissile || c == treaty.ClassGlideBomb || c == treaty.ClassAircraft
}

// craterSigma is the least that a crater's azimuth is off by, radians: 5 degrees.
const craterSigma = 0.087

// Infrasound that bends back from above has a celerity of 300 m/s, +-20 (Blom et al. 2015).
const infraSpeed, infraSpread = 300.0, 0.067

// line is what any other detection than a track says; false where that is nothing of a shot's place.
func (s *Reader) line(d *treaty.Detection) (w Line, ok bool) {
	// The plot of a missile or a shell in flight says where that is, and not where it was fired.
	if d.Class == treaty.ClassIllumination || speeds(d.Class) && d.Arrival == nil && d.Human == nil {
		return w, false
	}
	w = Line{
		At: s.Frame.Local(d.Pose.Position),
		T:  s.seconds(d.Time.Value), SigmaT: math.Sqrt(num.Sq(float64(d.Time.SigmaNs)/1e9) + num.Sq(0.1)), early: 2,
		late: 2,
	}
	w.east, w.north = s.Frame.Axes(d.Pose.Position)
	switch {
	case Infrasound(d):
		w.speed, w.spread = infraSpeed, infraSpread
	case d.Modality == treaty.ModalityAcoustic:
		w.speed, w.spread = s.Sound, s.Spread
	case d.Modality == treaty.ModalitySeismic && d.Arrival != nil: // it takes two of them to tell anything (tremor.go)
		return w, false
	}
	aim := func(a treaty.Angle) { w.az, w.sigmaAz = float64(a.Urad)/1e6, float64(a.SigmaUrad)/1e6 }
	switch {
	case d.Bearing != nil:
		aim(d.Bearing.Azimuth)
	case d.RangeBearing != nil:
		aim(d.RangeBearing.Azimuth)
		w.r, w.sigmaR = float64(d.RangeBearing.RangeMm)/1000, float64(d.RangeBearing.SigmaRangeMm)/1000
	case d.Arrival != nil:
		if a := d.Arrival.BackAzimuth; a != nil {
			aim(*a)
		}
		switch {
		case event.Heard(d):
			w.SigmaT = 0 // its time is in the fit as an arrival's
		case w.speed == s.Sound: // the shock wave of a bullet comes from its path, not from the gun
			return w, false
		}
		// which is so slow that its time alone fits anything
		return w, w.sigmaAz > 0 || w.SigmaT > 0 && w.speed != infraSpeed
	case d.Location != nil:
		w.setPlace(s, &d.Location.Position, d.Location.Covariance)
		w.End = EndSaid(d)
	case d.Thermal != nil:
		// Uniform over the pixel, and the satellite's own error. It burns for hours, and much that burns was not fired:
		// what it says counts half.
		t := d.Thermal
		w.At, w.named = s.Frame.Local(t.Position), true
		w.ee = float64(2 * (num.Sq(float64(t.ScanM))/12 + num.Sq(75)))
		w.nn = float64(2 * (num.Sq(float64(t.TrackM))/12 + num.Sq(75)))
		w.SigmaT, w.early, w.late = 0, 3*3600, 60
	case d.Human != nil:
		return w.readReport(d)
	default:
		return w, false
	}
	return w, true
}

// readReport is what a person says. A crater (FOUND, with an azimuth along which the round came) points back at the gun
// to 5 degrees at best (ATP 3-09.12). Heard distances are guessed too short, and to a third (ARL-TR-6520); a log book's
// times are good to some minutes.
func (w *Line) readReport(d *treaty.Detection) (Line, bool) {
	h := d.Human
	w.early, w.late = 300, 300
	w.SigmaT, w.speed, w.spread = math.Sqrt(num.Sq(w.SigmaT)+num.Sq(100)), 0, 0
	if h.Azimuth != nil {
		w.az, w.sigmaAz = float64(h.Azimuth.Urad)/1e6, float64(h.Azimuth.SigmaUrad)/1e6
		if h.Observation == "FOUND" {
			w.sigmaAz, w.End = max(w.sigmaAz, craterSigma), Muzzle
			w.round = &round{lands: w.At}
		}
	}
	if h.DistanceMaxMm > 0 && h.Observation != "FOUND" {
		hi := float64(h.DistanceMaxMm) / 1000
		lo := max(float64(h.DistanceMinMm)/1000, float64(hi/4))
		w.guessed = true
		w.r = float64((num.Log(lo)+num.Log(hi))/2) + 0.1
		w.sigmaR = math.Sqrt(num.Sq(0.35) + num.Sq(num.Log(hi/lo))/12)
	}
	return *w, w.sigmaAz > 0 || w.sigmaR > 0
}

func (w *Line) setPlace(s *Reader, p *treaty.Position, c treaty.Covariance) {
	w.At, w.named = s.Frame.Local(*p), true
	w.ee, w.en, w.nn = float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	w.speed = 0
}

// ends are both ends of a radar's track: as its plots give them, or else as the radar states them.
func (s *Reader) ends(d *treaty.Detection, f *Flight) []Line {
	out := s.endpoints(d, f)
	// A launch point alone is a finished report, which is taken at its word.
	if len(out) > 1 || len(out) == 1 && len(d.Trajectory.Points) > 0 {
		r := &round{rose: climbs(d), landsOff: -1}
		if last := &out[len(out)-1]; last.End == Landing {
			r.lands, r.landsOff = last.At, math.Sqrt(last.Spread2()/2)
		}
		out[0].round = r
	}
	return out
}

func (s *Reader) endpoints(d *treaty.Detection, f *Flight) (out []Line) {
	t := d.Trajectory
	add := func(at End, when treaty.Time, p treaty.Position, ee, en, nn, sigma float64) {
		out = append(out, Line{
			End: at, At: s.Frame.Local(p), named: true, Flight: f, ee: ee, en: en, nn: nn,
			T: s.seconds(when), SigmaT: sigma, early: 3, late: 3,
		})
	}
	if f != nil {
		add(Muzzle, f.origin.time, f.origin.at, f.origin.ee, f.origin.en, f.origin.nn, 0.3)
		add(Landing, f.landing.time, f.landing.at, f.landing.ee, f.landing.en, f.landing.nn, 0.5)
		return out
	}
	first := d.Time.Value
	if len(t.Points) > 0 {
		first = t.Points[0].Time
	}
	// A radar sees a shell some seconds after the shot; how long it flies, it does not say.
	if l := t.Launch; l != nil {
		add(Muzzle, first, l.Position, float64(l.Covariance.EE)/1e6, float64(l.Covariance.EN)/1e6,
			float64(l.Covariance.NN)/1e6, 5)
		out[0].T -= 4
		out[0].early = 25
	}
	if l := t.Impact; l != nil {
		add(Landing, first, l.Position, float64(l.Covariance.EE)/1e6, float64(l.Covariance.EN)/1e6,
			float64(l.Covariance.NN)/1e6, 0)
		out[len(out)-1].late = 150
	}
	return out
}

// Infrasound reports whether a detection is of infrasound: microphones that are made for it may be reported as any others.
func Infrasound(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityInfrasound || d.Arrival != nil && d.Arrival.Phase == treaty.PhaseInfrasound
}

// HasLine reports whether a detection tells more than a lone microphone does.
func HasLine(d *treaty.Detection) bool {
	return d.Status == nil && d.Gap == nil && !(event.Heard(d) && d.Arrival.BackAzimuth == nil)
}

// OfFlight reports whether a detection is of a drone, or is an air radar's of anything but a shell. Where the sky is
// watched there are so many that they would crowd out the evidence of fire.
func OfFlight(d *treaty.Detection) bool {
	return d.Class == treaty.ClassUAV || d.Modality == treaty.ModalityRadar && event.Airborne(d) && !MayBeBallistic(d)
}

// TellsOfFire reports whether a detection is of a shot by its own account. Radars and cameras report all that moves, and
// most of it is none: that may fit an event, but makes none.
func TellsOfFire(d *treaty.Detection) bool {
	switch d.Class {
	case treaty.ClassUndetermined, treaty.ClassOther, treaty.ClassThermal:
		return d.Trajectory != nil
	}
	return true
}

// OnlySeen reports whether somebody only saw a weapon, or a picture shows one. It may be parked: it says where a gun is
// that was fired, and not that it was. Whoever found a crater, or heard a gun, says more.
func OnlySeen(d *treaty.Detection) bool {
	switch d.Class {
	case treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassSmallArms:
	default:
		return false
	}
	switch d.Modality {
	case treaty.ModalityCamera, treaty.ModalitySatellite:
		return d.Trajectory == nil
	case treaty.ModalityHuman:
		return d.Human == nil || d.Human.Observation != "HEARD" &&
			(d.Human.Observation != "FOUND" || d.Human.Azimuth == nil)
	}
	return false
}
