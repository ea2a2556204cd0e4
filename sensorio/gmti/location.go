package gmti

import (
	"math"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// groundSigmaM is the default sigma of a target's height. Standard military terrain data (DTED level 1) is accurate to
// 30 m with 90 % probability (MIL-PRF-89020B, 3.13), which is a sigma of 18 m.
const groundSigmaM = 18

// maxSigmaM is the largest sigma of a usable position.
const maxSigmaM = 10_000

// locate returns a target's position and covariance. The covariance has three parts: the error along the radar's line
// of sight, the error across that line, and the error of the aircraft's position.
//
// The radar looks down at an angle g to the ground, so the first part must be projected onto the ground. An error in
// the range moves the target by that error divided by cos(g). An error in the target's height moves it by that error
// times tan(g). The two are combined as independent errors.
func (c Decoder) locate(s *Dwell, t *Target, job *JobDefinition, pose *treaty.Pose) (*treaty.Location, error) {
	lat, lon := s.Place(t)
	at := treaty.Position{LatE7: lat, LonE7: lon}
	if s.Mask.Has(TargetHeight) {
		at.HAEmm = int64(t.HeightM) * 1000
	}
	e, n, u := wgs84.Offset(at, pose.Position)
	groundRangeM := math.Hypot(e, n)
	slantRangeM := math.Hypot(groundRangeM, u)
	if groundRangeM < slantRangeM/20 || slantRangeM < 1 {
		return nil, malformed("it is right below the radar, where a range gives no position")
	}
	slant, cross := c.SlantSigmaM, c.CrossSigmaDeg*math.Pi/180*slantRangeM
	if job != nil && job.SlantCm != 0 && job.SlantCm != 0xffff {
		slant = float64(job.SlantCm) / 100
	}
	if job != nil && job.CrossRange != 0 && job.CrossRange < 0x8000 { // 180 degrees or more means "not stated"
		cross = job.CrossRange.Degrees() * math.Pi / 180 * slantRangeM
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
	along := math.Hypot(slant*slantRangeM/groundRangeM, height*u/groundRangeM)
	if max(along, cross) > maxSigmaM {
		return nil, malformed("its position is accurate to only %.0f km", max(along, cross)/1000)
	}
	poseVariance := float64(pose.SigmaMm) * float64(pose.SigmaMm)
	a, b, sin, cos := along*along*1e6, cross*cross*1e6, e/groundRangeM, n/groundRangeM
	return &treaty.Location{Position: at, Covariance: treaty.Covariance{
		EE: int64(math.Ceil(poseVariance + a*sin*sin + b*cos*cos)),
		EN: int64((a - b) * sin * cos),
		NN: int64(math.Ceil(poseVariance + a*cos*cos + b*sin*sin)),
	}}, nil
}
