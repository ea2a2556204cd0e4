package sight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// Line is a sight line: any measurement of a shot other than a single microphone's time of arrival. It may have a
// bearing, a range, a time and a position, in any combination. A sigma of 0 marks a quantity as not measured.
// [Line.Residuals] compares the measurement with a hypothesis.
type Line struct {
	End    End
	At     ground.Vec // the sensor's position, or the shot's position if hasPosition is set
	T      float64    // seconds
	SigmaT float64
	Flight *Flight // the shell's fitted trajectory, or nil

	// earlyS and lateS bound how many seconds before and after T the shot may have been fired, once the wave's travel
	// time is subtracted from T.
	earlyS, lateS  float64
	speed, spread  float64 // speed of the sensed wave in m/s (0 for light), and its relative sigma
	east, north    ground.Vec
	az, sigmaAz    float64 // azimuth and its sigma, radians
	r, sigmaR      float64 // range and its sigma, metres
	logRange       bool    // set if r and sigmaR describe the logarithm of an estimated range
	hasPosition    bool    // set if the field At is the shot's position
	seismic        bool    // set if the measurement comes from a seismic station
	rangePerLagMps float64 // metres of range for each second by which the seismic S wave lags the P wave
	ownSigmaR      float64 // the part of sigmaR that is independent of other stations
	ee, en, nn     float64 // covariance of the shot's position if hasPosition is set, m²
	round          *round  // the projectile's flight, if a track or a crater shows it

	// The caller that collects the measurements of a shot sets the remaining fields.
	Evidence int     // index of the source detection
	Nation   int     // index of the reporting nation
	ID       int     // index of this measurement
	InFit    int     // number of the same nation's measurements (Lines) in the shot's fit
	Interval float64 // mean time between such reports by the nation, seconds
}

// Sigmas of the bearing, position and time errors that all instruments of one nation share. More measurements from one
// nation do not average these errors out.
const (
	sharedSigmaRad = math.Pi / 360
	sharedSigmaM   = 15.0
	sharedSigmaS   = 0.02
)

// Guess is a hypothesis for a shot: its position (m), its time (s), and the wind along the path (m/s).
type Guess struct {
	At          ground.Vec
	T           float64
	East, North float64
}

// Residual compares one measured quantity, such as a bearing, with the value that a Guess predicts. R is the measured
// minus the predicted value, and Sigma is the error of R. Span is the width of the interval over which false reports of
// the quantity are assumed to be uniform. The field By holds the prediction's partial derivatives with respect to the
// Guess.
type Residual struct {
	R, Sigma, Span float64
	By             Guess
}

// MaxResiduals is the greatest number of residuals of one Line: azimuth, range and time, or east, north and time.
const MaxResiduals = 3

// Residuals writes to `out` the differences between the measurement w and the values that the guess g predicts. It
// returns the number of differences.
func (w *Line) Residuals(g *Guess, out *[MaxResiduals]Residual) int {
	n := 0
	add := func(r, sigma, span float64) *Residual {
		out[n] = Residual{R: r, Sigma: sigma, Span: span}
		n++
		return &out[n-1]
	}
	share := float64(max(1, w.InFit))
	d := g.At.Sub(w.At)
	far := max(1, num.Norm3(d[0], d[1], d[2]))
	if w.hasPosition {
		ee, nn := w.ee+float64(share*num.Sq(sharedSigmaM)), w.nn+float64(share*num.Sq(sharedSigmaM))
		b := w.en / ee
		add(-d[0], math.Sqrt(ee), clutterSpanM).By.At[0] = 1
		l := add(-d[1]+num.Mul(b, d[0]), math.Sqrt(max(1e-4, nn-num.Mul(b, w.en))), clutterSpanM)
		l.By.At[0], l.By.At[1] = -b, 1
	}
	if w.sigmaAz > 0 {
		e, no := d.Dot(w.east), d.Dot(w.north)
		h2 := max(1, num.Sq(e)+num.Sq(no))
		sa, ca := num.Sincos(w.az)
		l := add(-num.Atan2(num.Mul(e, ca)-num.Mul(no, sa), num.Mul(e, sa)+num.Mul(no, ca)),
			math.Sqrt(num.Sq(w.sigmaAz)+float64(share*num.Sq(sharedSigmaRad))), 2*math.Pi)
		for k := range 3 {
			l.By.At[k] = (num.Mul(no, w.east[k]) - num.Mul(e, w.north[k])) / h2
		}
		if w.speed > 0 {
			// A crosswind deflects the wave, so the source appears further downwind.
			l.By.East, l.By.North = ca/w.speed, -sa/w.speed
			l.R -= num.Mul(l.By.East, g.East) + num.Mul(l.By.North, g.North)
		}
	}
	if w.sigmaR > 0 {
		r, by, span := w.r-far, far, clutterSpanM
		if w.logRange {
			r, by, span = w.r-num.Log(far), num.Sq(far), 3
		}
		l := add(r, w.sigmaR, span)
		for k := range 3 {
			l.By.At[k] = d[k] / by
		}
	}
	if w.SigmaT > 0 && n < MaxResiduals {
		travel, slow := 0.0, 0.0
		if w.speed > 0 {
			travel, slow = far/w.speed, 1/float64(far*w.speed)
		}
		l := add(w.T-g.T-travel, math.Sqrt(num.Sq(w.SigmaT)+num.Sq(num.Mul(w.spread, travel))+
			float64(share*num.Sq(sharedSigmaS))), w.Interval)
		for k := range 3 {
			l.By.At[k] = num.Mul(d[k], slow)
		}
		l.By.T = 1
	}
	return n
}

// clutterSpanM is the width of the area over which false reports are assumed to be uniform.
const clutterSpanM = 50_000.0

// mahalanobis2 returns the squared Mahalanobis distance between the measurement w and a guess, and its degrees of
// freedom. cov is the guess's covariance of east, north and time, and `wind` is the sigma of the wind in m/s. The
// residuals are applied one at a time, as in a Kalman update.
func (w *Line) mahalanobis2(g *Guess, cov *[3][3]float64, wind float64) (d2 float64, numbers int) {
	travel := 0.0
	if w.speed > 0 {
		d := g.At.Sub(w.At)
		travel = num.Norm3(d[0], d[1], d[2]) / w.speed
	}
	slack := float64(4*math.Sqrt(num.Sq(w.SigmaT)+cov[2][2])) + float64(4*w.spread*travel)
	if dt := w.T - travel - g.T; dt > w.earlyS+slack || -dt > w.lateS+slack {
		return math.Inf(1), 0
	}
	var ls [MaxResiduals]Residual
	n := w.Residuals(g, &ls)
	p, at := *cov, [3]float64{}
	for i := range n {
		l := &ls[i]
		j := [3]float64{l.By.At[0], l.By.At[1], l.By.T}
		r, v := l.R, num.Sq(l.Sigma)+num.Mul(num.Sq(l.By.East)+num.Sq(l.By.North), num.Sq(wind))
		var pj [3]float64
		for a := range 3 {
			for b := range 3 {
				pj[a] += num.Mul(p[a][b], j[b])
			}
			r -= num.Mul(j[a], at[a])
		}
		for a := range 3 {
			v += num.Mul(j[a], pj[a])
		}
		d2 += num.Sq(r) / v
		for a := range 3 {
			at[a] += float64(pj[a]*r) / v
			for b := range 3 {
				p[a][b] -= float64(pj[a]*pj[b]) / v
			}
		}
	}
	return d2, n
}

// Agrees reports whether the measurement w is consistent with the guess g, by a chi-squared test. `down` is true if the
// guess is an impact and not a launch.
func (w *Line) Agrees(g *Guess, cov *[3][3]float64, wind float64, down bool) bool {
	if w.End == Muzzle && down || w.End == Landing && !down {
		return false
	}
	d2, n := w.mahalanobis2(g, cov, wind)
	return n > 0 && d2 < num.ChiSquared[n]
}

// NamesPlace reports whether the measurement w alone determines a position.
func (w *Line) NamesPlace() bool {
	return w.hasPosition || w.sigmaAz > 0 && w.sigmaR > 0 && !w.logRange
}

// GivesDirection reports whether the measurement w is a bearing without a range.
func (w *Line) GivesDirection() bool { return !w.NamesPlace() && w.sigmaAz > 0 && !w.logRange }

// Cov returns the east-north covariance of the measured position, in m².
func (w *Line) Cov() [3][3]float64 { return [3][3]float64{{w.ee, w.en}, {w.en, w.nn}} }

// Spread2 returns the sum of the east and north variances of the measured position, in m².
func (w *Line) Spread2() float64 { return w.ee + w.nn }

// Origin returns the time of emission, in seconds, that the measurement w implies for a source at the given position.
func (w *Line) Origin(at ground.Vec) float64 {
	if w.speed == 0 {
		return w.T
	}
	return w.T - num.Norm3(w.At[0]-at[0], w.At[1]-at[1], w.At[2]-at[2])/w.speed
}

// PlaceOf returns the position that the first measurement in ws determines or, failing that, the intersection of the
// first two bearings.
func PlaceOf(ws []Line) (x, y float64, ok bool) {
	if len(ws) == 0 {
		return 0, 0, false
	}
	w := &ws[0]
	x, y = w.At[0], w.At[1]
	switch {
	case w.hasPosition:
	case w.sigmaAz > 0 && w.sigmaR > 0:
		sa, ca := num.Sincos(w.az)
		x += float64(w.r * (num.Mul(sa, w.east[0]) + num.Mul(ca, w.north[0])))
		y += float64(w.r * (num.Mul(sa, w.east[1]) + num.Mul(ca, w.north[1])))
	case len(ws) > 1:
		return Intersection(w, &ws[1])
	default:
		return 0, 0, false
	}
	return x, y, true
}

// Intersection returns the point at which two bearings cross in the plane. ok is false unless they cross ahead of both
// sensors, within 1,000 km, and at an angle of more than three sigmas.
func Intersection(a, b *Line) (x, y float64, ok bool) {
	way := func(w *Line) (x, y float64) {
		sa, ca := num.Sincos(w.az)
		return num.Mul(sa, w.east[0]) + num.Mul(ca, w.north[0]), num.Mul(sa, w.east[1]) + num.Mul(ca, w.north[1])
	}
	ax, ay := way(a)
	bx, by := way(b)
	det := num.Mul(ax, by) - num.Mul(ay, bx)
	if math.Abs(det) < float64(3*math.Sqrt(num.Sq(a.sigmaAz)+num.Sq(b.sigmaAz))) {
		return 0, 0, false
	}
	dx, dy := b.At[0]-a.At[0], b.At[1]-a.At[1]
	ra, rb := (num.Mul(dx, by)-num.Mul(dy, bx))/det, (num.Mul(dx, ay)-num.Mul(dy, ax))/det
	return a.At[0] + num.Mul(ra, ax), a.At[1] + num.Mul(ra, ay), ra > 0 && rb > 0 && max(ra, rb) < 1e6
}
