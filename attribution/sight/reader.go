package sight

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Reader converts detections to sight lines (measurements of a shot's bearing, range or position), in the caller's
// local frame and time base.
type Reader struct {
	Frame  *ground.Frame
	Base   treaty.Time // the time that is 0 s
	Sound  float64     // speed of sound, m/s
	Rock   Rock
	Spread float64 // relative sigma of the speed of sound
}

func (s *Reader) seconds(t treaty.Time) float64 { return float64(t-s.Base) / 1e9 }

// Read returns the measurements of a shot that a detection gives. A radar track gives up to two, for its origin and its
// impact, and any other detection at most one. f is the track's fitted trajectory, or nil.
func (s *Reader) Read(d *treaty.Detection, f *Flight) []Line {
	if isMover(d.Class) {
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

// isMover reports whether c is a vehicle, drone, person, aircraft or glide bomb, whose position does not locate a shot.
func isMover(c treaty.EventClass) bool {
	return c == treaty.ClassVehicle || c == treaty.ClassUAV || c == treaty.ClassPerson || c == treaty.ClassAircraft ||
		c == treaty.ClassGlideBomb
}

// isFastFlyer reports whether c is a shell, missile, glide bomb or aircraft.
func isFastFlyer(c treaty.EventClass) bool {
	return c == treaty.ClassProjectile || c == treaty.ClassMissile || c == treaty.ClassGlideBomb ||
		c == treaty.ClassAircraft
}

// craterSigmaRad is the smallest error of an azimuth from crater analysis: 5 degrees.
const craterSigmaRad = 0.087

// Infrasound that is refracted by the upper atmosphere covers the ground at 300 ± 20 m/s (Blom et al. 2015).
const infraSpeedMps, infraSpread = 300.0, 0.067

// line converts a detection other than a track to a Line. ok is false if the detection does not constrain a shot's
// position.
func (s *Reader) line(d *treaty.Detection) (w Line, ok bool) {
	// The plot of a missile or shell in flight gives its current position, not its point of origin.
	if d.Class == treaty.ClassIllumination || isFastFlyer(d.Class) && d.Arrival == nil && d.Human == nil {
		return w, false
	}
	w = Line{
		At: s.Frame.Local(d.Pose.Position),
		T:  s.seconds(d.Time.Value), SigmaT: math.Sqrt(num.Sq(float64(d.Time.SigmaNs)/1e9) + num.Sq(0.1)), earlyS: 2,
		lateS: 2,
	}
	w.east, w.north = s.Frame.Axes(d.Pose.Position)
	switch {
	case Infrasound(d):
		w.speed, w.spread = infraSpeedMps, infraSpread
	case d.Modality == treaty.ModalityAcoustic:
		w.speed, w.spread = s.Sound, s.Spread
	// A single seismic onset gives no range. [Reader.Tremors] handles onsets in pairs instead.
	case d.Modality == treaty.ModalitySeismic && d.Arrival != nil:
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
			w.SigmaT = 0 // omit the time, which the fit of the microphones' arrival times already uses
		case w.speed == s.Sound: // a bullet's shock wave comes from its path, not from the gun
			return w, false
		}
		// Infrasound needs a bearing: its travel time is so uncertain that a time alone would fit any shot.
		return w, w.sigmaAz > 0 || w.SigmaT > 0 && w.speed != infraSpeedMps
	case d.Location != nil:
		w.setPlace(s, &d.Location.Position, d.Location.Covariance)
		w.End = EndSaid(d)
	case d.Thermal != nil:
		// A satellite has detected a fire. The position's variance is that of a uniform distribution over the pixel,
		// plus the satellite's own error. The variance is doubled, because fires burn for hours and many are not caused
		// by weapons.
		t := d.Thermal
		w.At, w.hasPosition = s.Frame.Local(t.Position), true
		w.ee = float64(2 * (num.Sq(float64(t.ScanM))/12 + num.Sq(75)))
		w.nn = float64(2 * (num.Sq(float64(t.TrackM))/12 + num.Sq(75)))
		w.SigmaT, w.earlyS, w.lateS = 0, 3*3600, 60
	case d.Human != nil:
		return w.readReport(d)
	default:
		return w, false
	}
	return w, true
}

// readReport converts a human report to a Line. Its errors depend on the kind of report. A crater (observation FOUND)
// shows the direction from which the shell came, within 5 degrees at best (US Army manual ATP 3-09.12). Listeners
// underestimate distances, and their relative error is a third (report ARL-TR-6520). Times in a log book are accurate
// to a few minutes.
func (w *Line) readReport(d *treaty.Detection) (Line, bool) {
	h := d.Human
	w.earlyS, w.lateS = 300, 300
	w.SigmaT, w.speed, w.spread = math.Sqrt(num.Sq(w.SigmaT)+num.Sq(100)), 0, 0
	if h.Azimuth != nil {
		w.az, w.sigmaAz = float64(h.Azimuth.Urad)/1e6, float64(h.Azimuth.SigmaUrad)/1e6
		if h.Observation == "FOUND" {
			w.sigmaAz, w.End = max(w.sigmaAz, craterSigmaRad), Muzzle
			w.round = &round{lands: w.At}
		}
	}
	if h.DistanceMaxMm > 0 && h.Observation != "FOUND" {
		hi := float64(h.DistanceMaxMm) / 1000
		lo := max(float64(h.DistanceMinMm)/1000, float64(hi/4))
		w.logRange = true
		w.r = float64((num.Log(lo)+num.Log(hi))/2) + 0.1
		w.sigmaR = math.Sqrt(num.Sq(0.35) + num.Sq(num.Log(hi/lo))/12)
	}
	return *w, w.sigmaAz > 0 || w.sigmaR > 0
}

func (w *Line) setPlace(s *Reader, p *treaty.Position, c treaty.Covariance) {
	w.At, w.hasPosition = s.Frame.Local(*p), true
	w.ee, w.en, w.nn = float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	w.speed = 0
}

// ends returns the origin and impact of a radar track: from the fitted trajectory f, or else as the radar reports them.
func (s *Reader) ends(d *treaty.Detection, f *Flight) []Line {
	grade := gradeTrack(d)
	if grade == noRound {
		return nil
	}
	out := s.endpoints(d, f)
	// Record the projectile's flight, so that [Line.ShowsFire] can check that it is outgoing fire. If the radar reports
	// only a launch point, without plots or an impact, there is no flight to check, and the launch is accepted as
	// reported.
	if len(out) > 1 || len(out) == 1 && len(d.Trajectory.Points) > 0 {
		r := &round{rose: climbs(d), mayBeAircraft: grade != sureRound, landsSigmaM: -1}
		if last := &out[len(out)-1]; last.End == Landing {
			r.lands, r.landsSigmaM = last.At, math.Sqrt(last.Spread2()/2)
		}
		out[0].round = r
	}
	return out
}

func (s *Reader) endpoints(d *treaty.Detection, f *Flight) (out []Line) {
	t := d.Trajectory
	add := func(at End, when treaty.Time, p treaty.Position, ee, en, nn, sigma float64) {
		out = append(out, Line{
			End: at, At: s.Frame.Local(p), hasPosition: true, Flight: f, ee: ee, en: en, nn: nn,
			T: s.seconds(when), SigmaT: sigma, earlyS: 3, lateS: 3,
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
	// A radar first sees a shell a few seconds after the shot, so the launch is dated 4 s earlier. The radar does not
	// report the time of flight, so the impact gets no measured time.
	if l := t.Launch; l != nil {
		add(Muzzle, first, l.Position, float64(l.Covariance.EE)/1e6, float64(l.Covariance.EN)/1e6,
			float64(l.Covariance.NN)/1e6, 5)
		out[0].T -= 4
		out[0].earlyS = 25
	}
	if l := t.Impact; l != nil {
		add(Landing, first, l.Position, float64(l.Covariance.EE)/1e6, float64(l.Covariance.EN)/1e6,
			float64(l.Covariance.NN)/1e6, 0)
		out[len(out)-1].lateS = 150
	}
	return out
}

// Infrasound reports whether d is an infrasound detection. It checks the type of the wave (Arrival.Phase) as well as
// the type of the sensor, because an infrasound microphone may be reported as an ordinary one.
func Infrasound(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityInfrasound || d.Arrival != nil && d.Arrival.Phase == treaty.PhaseInfrasound
}

// HasLine reports whether [Reader.Read] may return a Line for d. It is false for status and outage reports, and for
// sounds without a bearing.
func HasLine(d *treaty.Detection) bool {
	return d.Status == nil && d.Gap == nil && !(event.Heard(d) && d.Arrival.BackAzimuth == nil)
}

// OfFlight reports whether d is a drone, or an air radar's detection of anything but a shell. Such detections are so
// numerous under air surveillance that they would crowd out the evidence of fire.
func OfFlight(d *treaty.Detection) bool {
	return d.Class == treaty.ClassUAV || d.Modality == treaty.ModalityRadar && event.Airborne(d) && !MayBeBallistic(d)
}

// TellsOfFire reports whether d's own class or trajectory indicates fire. Radars and cameras report every moving
// object, so an unclassified detection may corroborate an event but cannot start one.
func TellsOfFire(d *treaty.Detection) bool {
	switch d.Class {
	case treaty.ClassUndetermined, treaty.ClassOther, treaty.ClassThermal:
		return d.Trajectory != nil
	}
	return true
}

// OnlySeen reports whether d is a sighting or an image of a weapon, with no sign of firing. The weapon may be parked,
// so d can locate a shot but does not prove one. A crater or a heard shot does indicate fire.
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
