package sapient

import (
	"fmt"
	"strings"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// isEndOfRound reports whether p is a weapon radar's report of one end of a projectile's flight. `class` selects the
// end: launch or impact.
func (n *Node) isEndOfRound(p *DetectionReport, class treaty.EventClass) bool {
	if n.Modality != treaty.ModalityWeaponRadar || p.Location == nil {
		return false
	}
	var d treaty.Detection
	confidence.Classify(&d, n.candidates(p.taxa)...)
	return d.Class == class
}

// predictsImpact reports whether a report is a weapon radar's prediction of where a projectile will land.
func (n *Node) predictsImpact(p *DetectionReport) bool {
	state := strings.ToLower(p.State)
	return (strings.Contains(state, "predict") || strings.Contains(state, "extrapolat")) &&
		confidence.StanceOf(state) != confidence.Retracted && n.isEndOfRound(p, treaty.ClassImpact)
}

// setTrajectory replaces d's location with a projectile's trajectory in two cases: the report p is a predicted impact,
// or p is a launch that also predicts its impact point (prediction_location).
func (n *Node) setTrajectory(d *treaty.Detection, p *DetectionReport) error {
	var ends treaty.Trajectory
	switch {
	case n.predictsImpact(p):
		ends.Impact = d.Location
	case p.prediction != nil && n.isEndOfRound(p, treaty.ClassLaunch):
		var at *Location
		r := reader{name: "prediction_location"}
		r.each(p.prediction, func(v value) {
			if v.num == 2 {
				r.message(v, "location", func(b []byte) (err error) { at, err = parseLocation(b); return err })
			}
		})
		r.require(at != nil, "location")
		if err := r.err(); err != nil {
			return err
		}
		var impact treaty.Detection
		if err := n.location(&impact, at); err != nil {
			return fmt.Errorf("prediction_location: %w", err)
		}
		ends.Launch, ends.Impact = d.Location, impact.Location
	default:
		return nil
	}
	d.Class, d.Location, d.Trajectory = treaty.ClassProjectile, nil, &ends
	return nil
}
