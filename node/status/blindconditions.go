package status

import (
	"fmt"

	"truceline/node/alert"
)

// blindSectors adds one condition for each sector that has lost its coverage.
func (c *conditions) blindSectors() {
	for _, s := range c.s.BlindSectors {
		lost := "fire and vehicles"
		switch {
		case !s.Vehicles:
			lost = "fire"
		case !s.Fire:
			lost = "vehicles"
		}
		side := "both sides"
		if len(s.Sides) == 1 {
			side = "the side of " + string(s.Sides[0])
		}
		advice := "tell your government that an attack there may go unseen, and ask those nations what happened; " +
			"do not publish the location"
		for _, party := range s.Sides {
			advice += c.returnFire(party, s.Middle)
		}
		lat, lon := s.Middle.Degrees()
		c.add(alert.Condition{
			Kind: alert.SectorBlind, Class: alert.Fault, About: s.ID, Since: c.wallTime(s.Since),
			What: fmt.Sprintf("%d km of the line have lost coverage of %s on %s: km %d to %d, around %.3f, %.3f. "+
				"Sensors of %s fell silent after %s", s.Km, lost, side, s.FromKm, s.ToKm, lat, lon,
				list(s.Nations), moment(s.Since.Std())),
			Do: advice,
		})
	}
}
