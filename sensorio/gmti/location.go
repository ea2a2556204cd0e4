package gmti

import (
	"math"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// groundSigmaM is one sigma of the ground's height where a report does not say it: DTED level 1 is good to 30 m at 90 %
// (MIL-PRF-89020B, 3.13), which is 18 m.
const groundSigmaM = 18

// maxSigmaM: what is known no better than to 10 km is not a place.
const maxSigmaM = 10_000

// locate is a target's place. Its errors are of three kinds: along the line of sight, which on the ground is longer by
// 1/cos(grazing angle) and moves with the ground's height by its tangent; across it; and the platform's own.
func (c Decoder) locate(s *Dwell, t *Target, job *JobDefinition, pose *treaty.Pose) (*treaty.Location, error) {
	lat, lon := s.Place(t)
	at := treaty.Position{LatE7: lat, LonE7: lon}
	if s.Mask.Has(TargetHeight) {
		at.HAEmm = int64(t.HeightM) * 1000
	}
	e, n, u := wgs84.Offset(at, pose.Position)
	ground := math.Hypot(e, n)
	far := math.Hypot(ground, u)
	if ground < far/20 || far < 1 {
		return nil, bad("it is right below the radar, where a range gives no position")
	}
	slant, cross := c.SlantSigmaM, c.CrossSigmaDeg*math.Pi/180*far
	if job != nil && job.SlantCm != 0 && job.SlantCm != 0xffff {
		slant = float64(job.SlantCm) / 100
	}
	if job != nil && job.CrossRange != 0 && job.CrossRange < 0x8000 { // half a turn and more: no statement
		cross = job.CrossRange.Degrees() * math.Pi / 180 * far
	}
	if t.SlantCm != 0 {
		slant = float64(t.SlantCm) / 100
	}
	if t.CrossDm != 0 {
		cross = float64(t.CrossDm) / 10
	}
	height := float64(groundSigmaM)
	if t.HeightSigmaM != 0 {
		height = float64(t.HeightSigmaM)
	}
	along := math.Hypot(slant*far/ground, height*u/ground)
	if max(along, cross) > maxSigmaM {
		return nil, bad("its position is accurate to only %.0f km", max(along, cross)/1000)
	}
	own := float64(pose.SigmaMm) * float64(pose.SigmaMm)
	a, b, sin, cos := along*along*1e6, cross*cross*1e6, e/ground, n/ground
	return &treaty.Location{Position: at, Covariance: treaty.Covariance{
		EE: int64(math.Ceil(own + a*sin*sin + b*cos*cos)),
		EN: int64((a - b) * sin * cos),
		NN: int64(math.Ceil(own + a*cos*cos + b*sin*sin)),
	}}, nil
}
