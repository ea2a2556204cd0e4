package sight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// Line is what anything but a lone microphone says of a shot: a direction, a distance, a time, a place, or some of
// them. Each has its measurement model in residuals; a sigma of 0 says that it does not tell.
type Line struct {
	End    End
	At     ground.Vec // where the sensor stands, or the place that it names
	T      float64    // seconds
	SigmaT float64
	Flight *Flight // of a shell, where a radar's plots gave one

	early, late   float64 // how long before and after t the shot may have been, seconds, beyond the sound's way
	speed, spread float64 // of the wave that it senses, m/s, and its sigma as a part of that; 0: light
	east, north   ground.Vec
	az, sigmaAz   float64 // radians
	r, sigmaR     float64 // metres
	guessed       bool    // r and sigmaR are of the distance's logarithm
	named         bool    // at is the shot's place
	felt          bool    // by a seismic station
	perSecond     float64 // metres for each second between its waves
	ownR          float64 // what of sigmaR no other station shares
	ee, en, nn    float64 // with this covariance
	round         *round  // of a track or a crater

	// Whoever gathers lines fills in the rest.
	Evidence int     // the evidence it comes from
	Nation   int     // whose it is
	ID       int     // its own number
	InFit    int     // how many its nation has in the same fit
	Interval float64 // in how long a time its nation makes one such report, seconds
}

// What a nation's instruments have in common, one sigma: so many of them together say no more than this lets them.
const (
	commonAz    = math.Pi / 360
	commonPlace = 15.0
	commonTime  = 0.02
)

// Guess is where and when a shot may have been, metres and seconds, and the wind on the way, m/s.
type Guess struct {
	At          ground.Vec
	T           float64
	East, North float64
}

// Residual is one number of a measurement model: measured less predicted, its sigma, the prediction's derivatives by
// each number of the guess, and over how wide a span a false report would lie anywhere.
type Residual struct {
	R, Sigma, Span float64
	By             Guess
}

// MaxResiduals is how many numbers one line has: azimuth, distance, time; or place and time.
const MaxResiduals = 3

// Residuals compares a line with a guess, and says how many numbers that are.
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
	if w.named {
		ee, nn := w.ee+float64(share*num.Sq(commonPlace)), w.nn+float64(share*num.Sq(commonPlace))
		b := w.en / ee
		add(-d[0], math.Sqrt(ee), anywhere).By.At[0] = 1
		l := add(-d[1]+num.Mul(b, d[0]), math.Sqrt(max(1e-4, nn-num.Mul(b, w.en))), anywhere)
		l.By.At[0], l.By.At[1] = -b, 1
	}
	if w.sigmaAz > 0 {
		e, no := d.Dot(w.east), d.Dot(w.north)
		h2 := max(1, num.Sq(e)+num.Sq(no))
		sa, ca := num.Sincos(w.az)
		l := add(-num.Atan2(num.Mul(e, ca)-num.Mul(no, sa), num.Mul(e, sa)+num.Mul(no, ca)),
			math.Sqrt(num.Sq(w.sigmaAz)+float64(share*num.Sq(commonAz))), 2*math.Pi)
		for k := range 3 {
			l.By.At[k] = (num.Mul(no, w.east[k]) - num.Mul(e, w.north[k])) / h2
		}
		if w.speed > 0 {
			// A side wind carries the wave along: it seems to come from further downwind.
			l.By.East, l.By.North = ca/w.speed, -sa/w.speed
			l.R -= num.Mul(l.By.East, g.East) + num.Mul(l.By.North, g.North)
		}
	}
	if w.sigmaR > 0 {
		r, by, span := w.r-far, far, anywhere
		if w.guessed {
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
			float64(share*num.Sq(commonTime))), w.Interval)
		for k := range 3 {
			l.By.At[k] = num.Mul(d[k], slow)
		}
		l.By.T = 1
	}
	return n
}

// anywhere is how wide the ground is on which a false report may lie, metres.
const anywhere = 50_000.0

// off is the squared distance, in sigmas, of a line from a guess that is known as well as cov (east, north, time) and
// the wind's sigma say, and how many numbers that is over. Each is compared with what the ones before it leave open.
func (w *Line) off(g *Guess, cov *[3][3]float64, wind float64) (d2 float64, numbers int) {
	travel := 0.0
	if w.speed > 0 {
		d := g.At.Sub(w.At)
		travel = num.Norm3(d[0], d[1], d[2]) / w.speed
	}
	slack := float64(4*math.Sqrt(num.Sq(w.SigmaT)+cov[2][2])) + float64(4*w.spread*travel)
	if dt := w.T - travel - g.T; dt > w.early+slack || -dt > w.late+slack {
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

// Agrees reports whether a line fits the guess of a shot, or of a shell that came down.
func (w *Line) Agrees(g *Guess, cov *[3][3]float64, wind float64, down bool) bool {
	if w.End == Muzzle && down || w.End == Landing && !down {
		return false
	}
	d2, n := w.off(g, cov, wind)
	return n > 0 && d2 < num.ChiSquared[n]
}

// NamesPlace reports whether a line names a place by itself.
func (w *Line) NamesPlace() bool { return w.named || w.sigmaAz > 0 && w.sigmaR > 0 && !w.guessed }

// GivesDirection reports whether a line gives a direction and no place.
func (w *Line) GivesDirection() bool { return !w.NamesPlace() && w.sigmaAz > 0 && !w.guessed }

// Cov is how well a line knows the place that it names: of east and north, m².
func (w *Line) Cov() [3][3]float64 { return [3][3]float64{{w.ee, w.en}, {w.en, w.nn}} }

// Spread2 is how far the place that a line names may be off, m².
func (w *Line) Spread2() float64 { return w.ee + w.nn }

// Origin is when something happened that a line tells of, if it was at a place.
func (w *Line) Origin(at ground.Vec) float64 {
	if w.speed == 0 {
		return w.T
	}
	return w.T - num.Norm3(w.At[0]-at[0], w.At[1]-at[1], w.At[2]-at[2])/w.speed
}

// PlaceOf is the place that the first of some lines names, or at which the first two cross.
func PlaceOf(ws []Line) (x, y float64, ok bool) {
	if len(ws) == 0 {
		return 0, 0, false
	}
	w := &ws[0]
	x, y = w.At[0], w.At[1]
	switch {
	case w.named:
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

// Intersection is where two directions cross in the plane, if they do so ahead of both at more than three sigmas'
// angle.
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
