package thinning

import (
	"math"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// vec is an earth-centred position, or the difference of two, in metres.
type vec [3]float64

func (v vec) sub(o vec) vec     { return vec{v[0] - o[0], v[1] - o[1], v[2] - o[2]} }
func (v vec) dot(o vec) float64 { return v[0]*o[0] + v[1]*o[1] + v[2]*o[2] }

// advance returns v + k·by.
func (v vec) advance(by vec, k float64) vec {
	return vec{v[0] + k*by[0], v[1] + k*by[1], v[2] + k*by[2]}
}

func (v vec) distance(o vec) float64 {
	d := v.sub(o)
	return math.Sqrt(d.dot(d))
}

func centred(p treaty.Position) vec {
	x, y, z := wgs84.Centred(p)
	return vec{x, y, z}
}

// position converts v to latitude, longitude and height. It is the inverse of `centred`.
func (v vec) position() treaty.Position {
	const e2 = wgs84.Ecc2
	fromAxis := math.Hypot(v[0], v[1])
	lat, height := math.Atan2(v[2], fromAxis*(1-e2)), 0.0
	for range 3 {
		sin, cos := math.Sincos(lat)
		w := math.Sqrt(1 - e2*sin*sin)
		height = fromAxis*cos + v[2]*sin - wgs84.Axis*w
		lat = math.Atan2(v[2]+e2*wgs84.Axis/w*sin, fromAxis)
	}
	e7 := func(rad float64) int64 { return int64(math.Round(rad * 180e7 / math.Pi)) }
	return treaty.Position{LatE7: e7(lat), LonE7: e7(math.Atan2(v[1], v[0])), HAEmm: int64(math.Round(height * 1000))}
}

// placeOf returns the position of a detection that has a location, or a range and bearing. It also returns the standard
// error in metres.
func placeOf(d *treaty.Detection) (at vec, sigma float64) {
	if l := d.Location; l != nil {
		return centred(l.Position), math.Sqrt(float64(max(l.Covariance.EE, l.Covariance.NN))) / 1000
	}
	r := d.RangeBearing
	slant, elevation, angleSigma := float64(r.RangeMm)/1000, 0.0, r.Azimuth.SigmaUrad
	if r.Elevation != nil {
		elevation, angleSigma = float64(r.Elevation.Urad)/1e6, max(angleSigma, r.Elevation.SigmaUrad)
	}
	lat, lon := d.Pose.Position.Degrees()
	sinLat, cosLat := math.Sincos(lat * math.Pi / 180)
	sinLon, cosLon := math.Sincos(lon * math.Pi / 180)
	east, north := math.Sincos(float64(r.Azimuth.Urad) / 1e6)
	up, level := math.Sincos(elevation)
	at = centred(d.Pose.Position).
		advance(vec{-sinLon, cosLon, 0}, slant*level*east).
		advance(vec{-sinLat * cosLon, -sinLat * sinLon, cosLat}, slant*level*north).
		advance(vec{cosLat * cosLon, cosLat * sinLon, sinLat}, slant*up)
	return at, max(float64(r.SigmaRangeMm)/1000, slant*float64(angleSigma)/1e6)
}

// Lines are the accord's lines, near which more of a track's plots are kept. The zero value has no lines.
type Lines struct{ segments [][2]vec }

// LinesOf returns all lines of an accord, regardless of when they are in force.
func LinesOf(a *treaty.Accord) (l Lines) {
	for i := range a.Lines {
		l = l.With(a.Lines[i].Vertices)
	}
	return l
}

// With returns a copy of l that also has the line through the given vertices.
func (l Lines) With(vertices []treaty.Position) Lines {
	all := l.segments[:len(l.segments):len(l.segments)]
	for i := 1; i < len(vertices); i++ {
		all = append(all, [2]vec{onSurface(vertices[i-1]), onSurface(vertices[i])})
	}
	return Lines{all}
}

func onSurface(p treaty.Position) vec {
	p.HAEmm = 0
	return centred(p)
}

// distance returns how far the nearest line is from the ground below a place, in metres.
func (l Lines) distance(at vec) float64 {
	below := onSurface(at.position())
	least, foot := math.Inf(1), vec{}
	for _, s := range l.segments {
		along := s[1].sub(s[0])
		p := s[0].advance(along, min(1, max(0, below.sub(s[0]).dot(along)/max(1, along.dot(along)))))
		if off := p.sub(below); off.dot(off) < least {
			least, foot = off.dot(off), p
		}
	}
	if len(l.segments) == 0 {
		return least
	}
	// The segments are straight in three dimensions, so a long one runs below the Earth's curved surface. Raise the
	// nearest point to the surface before measuring the distance.
	return onSurface(foot.position()).distance(below)
}
