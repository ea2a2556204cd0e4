package sight

import (
	"math"
	"slices"

	"truceline/attribution/ballistic"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A radar's plots are worth a calculation of our own: what the radar itself makes of them has its nation's word only,
// and a covariance that nobody can check. But a flight costs as much as thousands of arrivals, and whoever sends tracks
// decides how many. So the work is bounded by counts alone: of each nation so many flights a call, each from so many
// plots, with long steps. What lies beyond is taken as a finished report, by the launch point that the radar states.
const (
	MaxFlights  = 8  // of one nation, a call: about 25 ms of a slow core
	flightPlots = 16 // spread evenly over the track
	flightStep  = 0.25
)

// Priors of a flight of which nothing else is known. Half a step either way from the middle of ln K lie the shells of
// the 155 mm gun (2.1e-4 m²/kg) and the 120 mm mortar (3.5e-4), two sigmas off the 82 mm mortar (8.5e-4) and the 122 mm
// rocket (0.9e-4).
const (
	shellLogK, shellLogKSigma = -8.2, 0.6
	northSigma                = 0.001 // radians, a mil
	surveySigma               = 5.0   // metres
	// Where the radar does not say how high the ground is, it is as high as the radar.
	groundStated, groundGuessed = 10.0, 40.0
)

// endpoint is a place and time that a report names, with the covariance of east and north, m².
type endpoint struct {
	time       treaty.Time
	at         treaty.Position
	ee, en, nn float64
}

// Flight is a shell's way as a radar's plots give it.
type Flight struct {
	origin, landing endpoint
	Speed           float64 // at the origin, m/s
	Elevation       float64 // there, radians
}

// FlightOf is nil where the plots are not a shell's free flight, or say too little.
func FlightOf(d *treaty.Detection) *Flight { return flightOf(d, 0) }

// flightOf is FlightOf with ballistic.Track.VaguestImpact.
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
		LogK: shellLogK, LogKSigma: shellLogKSigma, WindSigma: 5, NorthSigma: northSigma,
		SurveySigma:  min(1000, math.Sqrt(num.Sq(surveySigma)+num.Sq(float64(d.Pose.SigmaMm)/1000))),
		OriginHeight: height(d.Trajectory.Launch), ImpactHeight: height(d.Trajectory.Impact),
		GroundSigma: groundGuessed, VaguestImpact: vaguestImpact,
	}
	if d.Trajectory.Launch != nil && d.Trajectory.Impact != nil && !slices.Contains(d.Originals, extrapolated) {
		tr.GroundSigma = groundStated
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
		Latitude: f.Lat, Height: f.Height, Air: &ballistic.Air{}, Curve: ballistic.G7(), Step: flightStep,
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

// MayBeBallistic reports whether a detection has a track that may be a shell's. An air radar follows all that flies, and
// a track that does not bend under gravity leads back to no gun. One that is too short to show that must rise or fall,
// unless the radar itself reports a launch or an impact.
func MayBeBallistic(d *treaty.Detection) bool {
	if d.Trajectory == nil || len(d.Trajectory.Points) == 0 || moves(d.Class) {
		return false
	}
	ps := d.Trajectory.Points
	if d.Modality == treaty.ModalityWeaponRadar {
		return true
	}
	first, mid, last := &ps[0], &ps[len(ps)/2], &ps[len(ps)-1]
	before, after := seconds(mid.Time.Sub(first.Time)), seconds(last.Time.Sub(mid.Time))
	freeFall := num.Mul(9810/2, num.Mul(before, after)) // how far the middle lies above the chord, millimetres
	if freeFall <= float64(8*mid.SigmaMm) {
		rise := last.Position.HAEmm - first.Position.HAEmm
		return d.Trajectory.Launch != nil || d.Trajectory.Impact != nil ||
			max(rise, -rise) >= max(int64(leastClimb*1000), int64(4*(first.SigmaMm+last.SigmaMm)))
	}
	chord := num.Mul(float64(last.Position.HAEmm-first.Position.HAEmm), before/(before+after))
	return float64(mid.Position.HAEmm-first.Position.HAEmm)-chord > freeFall/4 // drag straightens a shell's fall
}

// SpeedAlong is the median speed between neighbouring points of a radar's track, m/s, each as slow as its errors allow.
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

// LandsAt returns when the flight ends.
func (f *Flight) LandsAt() treaty.Time { return f.landing.time }
