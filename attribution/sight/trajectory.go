package sight

import (
	"math"
	"slices"

	"truceline/attribution/ballistic"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// The judge fits a trajectory to a radar's plots itself, because it cannot check the radar's own solution and
// covariance. But one fit costs as much as processing thousands of microphone detections, and a liar can send any
// number of tracks. These limits bound the work. For further tracks, the judge uses the launch point that the radar
// reports.
const (
	// MaxFlights is the greatest number of one nation's trajectories that are fitted for each area and 4 s of
	// evidence. That many fits take about 25 ms on a slow core.
	MaxFlights  = 8
	flightPlots = 16 // plots per fit, spread evenly over the track
	flightStepS = 0.25
)

// Priors for an unknown projectile. K is the drag constant. The mean of ln K lies between the values for the 155 mm
// shell (K = 2.1e-4 m²/kg) and the 120 mm mortar bomb (3.5e-4). The 82 mm mortar bomb (8.5e-4) and the 122 mm rocket
// (0.9e-4) are two sigmas from the mean.
const (
	shellLogK, shellLogKSigma = -8.2, 0.6
	northSigmaRad             = 0.001 // error of the radar's north alignment: one mil
	surveySigmaM              = 5.0   // error of the radar's position
	// Errors of the ground's height at the trajectory's ends. The first applies if the radar reports that height. The
	// second applies if it does not, and the ground is assumed to be level with the radar.
	statedGroundSigmaM, guessedGroundSigmaM = 10.0, 40.0
)

// endpoint is the time and position of one end of a trajectory, with the east-north covariance in m².
type endpoint struct {
	time       treaty.Time
	at         treaty.Position
	ee, en, nn float64
}

// Flight is a shell's trajectory, fitted to a radar's plots.
type Flight struct {
	origin, landing endpoint
	Speed           float64 // at the origin, m/s
	Elevation       float64 // at the origin, radians
}

// FlightOf fits a trajectory to the plots of d. It returns nil if the plots do not show an unpowered ballistic flight,
// or if the origin or the impact is too uncertain.
func FlightOf(d *treaty.Detection) *Flight { return flightOf(d, 0) }

// flightOf is like FlightOf, but accepts an impact error of up to vaguestImpact metres (see ballistic.Track).
func flightOf(d *treaty.Detection, vaguestImpact float64) *Flight {
	f := ground.NewFrame(d.Pose.Position)
	ps := d.Trajectory.Points
	height := func(l *treaty.Location) float64 {
		if l == nil {
			return 0
		}
		return float64(l.Position.HAEmm-d.Pose.Position.HAEmm) / 1000
	}
	tr := ballistic.Track{
		LogK: shellLogK, LogKSigma: shellLogKSigma, WindSigma: 5, NorthSigma: northSigmaRad,
		SurveySigma:  min(1000, math.Sqrt(num.Sq(surveySigmaM)+num.Sq(float64(d.Pose.SigmaMm)/1000))),
		OriginHeight: height(d.Trajectory.Launch), ImpactHeight: height(d.Trajectory.Impact),
		GroundSigma: guessedGroundSigmaM, VaguestImpact: vaguestImpact,
	}
	if d.Trajectory.Launch != nil && d.Trajectory.Impact != nil && !slices.Contains(d.Originals, extrapolated) {
		tr.GroundSigma = statedGroundSigmaM
	}
	n := min(len(ps), flightPlots)
	for i := range n {
		p := &ps[int(i*(len(ps)-1)/max(1, n-1))]
		v := f.Local(p.Position)
		level := math.Sqrt(num.Sq(v[0]) + num.Sq(v[1]))
		r := max(1, num.Norm3(v[0], v[1], v[2]))
		sigma := max(0.1, float64(p.SigmaMm)/1000)
		tr.Plots = append(tr.Plots, ballistic.Plot{
			T: float64(p.Time-ps[0].Time) / 1e9, Range: r, Azimuth: num.Atan2(v[0], v[1]),
			Elevation:  num.Atan2(v[2], level),
			SigmaRange: sigma, SigmaAz: max(1e-5, sigma/max(1, level)), SigmaEl: max(1e-5, sigma/r),
		})
	}
	w := ballistic.World{
		Latitude: f.Lat, Height: f.Height, Air: &ballistic.Air{}, Curve: ballistic.G7(), Step: flightStepS,
	}
	fix, err := w.Locate(&tr)
	if err != nil {
		return nil
	}
	place := func(p *ballistic.Place, up float64) endpoint {
		down := float64((num.Sq(p.East) + num.Sq(p.North)) / ground.Diameter)
		return endpoint{
			time: ps[0].Time + treaty.Time(num.Round(float64(p.T*1e9))),
			at:   f.Position(ground.Vec{p.East, p.North, up - down}),
			ee:   p.EE, en: p.EN, nn: p.NN,
		}
	}
	return &Flight{place(&fix.Origin, tr.OriginHeight), place(&fix.Impact, tr.ImpactHeight), fix.Speed, fix.Elevation}
}

// MayBeBallistic reports whether a detection has a track that may be a shell's. Any radar tracks other flying objects
// too, so the track must fly like a round. An air radar's track must also bend under gravity. If it is too short to
// show that bend it must climb or descend, unless the radar itself reports a launch or an impact.
func MayBeBallistic(d *treaty.Detection) bool {
	if d.Trajectory == nil || len(d.Trajectory.Points) == 0 || isMover(d.Class) || gradeTrack(d) == noRound {
		return false
	}
	ps := d.Trajectory.Points
	if d.Modality == treaty.ModalityWeaponRadar {
		return true
	}
	first, mid, last := &ps[0], &ps[len(ps)/2], &ps[len(ps)-1]
	before, after := seconds(mid.Time.Sub(first.Time)), seconds(last.Time.Sub(mid.Time))
	// freeFall is how far, in a vacuum, the middle point would lie above the straight line between the first and the
	// last point, in millimetres.
	freeFall := num.Mul(9810/2, num.Mul(before, after))
	if freeFall <= float64(8*mid.SigmaMm) {
		rise := last.Position.HAEmm - first.Position.HAEmm
		return d.Trajectory.Launch != nil || d.Trajectory.Impact != nil ||
			max(rise, -rise) >= max(int64(minClimbM*1000), int64(4*(first.SigmaMm+last.SigmaMm)))
	}
	chord := num.Mul(float64(last.Position.HAEmm-first.Position.HAEmm), before/(before+after))
	// Require only a quarter of the bend that the track would have in a vacuum, because drag straightens a shell's
	// fall.
	return float64(mid.Position.HAEmm-first.Position.HAEmm)-chord > freeFall/4
}

// SpeedAlong returns the median speed between consecutive track points, in m/s. It subtracts the points' errors from
// each distance, so that noise does not inflate the speed. It returns 0 for fewer than five points.
func SpeedAlong(ps []treaty.TrackPoint) float64 {
	var vs []float64
	for i := 1; i < len(ps); i++ {
		o := ground.ECEF(ps[i].Position).Sub(ground.ECEF(ps[i-1].Position))
		vs = append(vs, (num.Norm3(o[0], o[1],
			o[2])-float64(float64(ps[i].SigmaMm+ps[i-1].SigmaMm)/1000))/seconds(ps[i].Time.Sub(ps[i-1].Time)))
	}
	if len(vs) < 4 {
		return 0
	}
	return num.Median(vs)
}

// LandsAt returns the predicted time of impact.
func (f *Flight) LandsAt() treaty.Time { return f.landing.time }
