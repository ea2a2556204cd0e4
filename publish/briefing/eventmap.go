package briefing

import (
	"slices"

	"truceline/publish/events"
	"truceline/treaty"
)

// maxShots limits the lines that the map draws from a firing position to its target, so that a busy period stays
// legible.
const maxShots = 40

// shot links an event's origin to its target.
type shot struct {
	party    int
	from, to treaty.Position
}

// drawEvents returns the map for page format 5. Each breach is a circle that shows its number of acts, such as shots or
// strikes. The circle is at the point of impact if that is known, and otherwise at the origin.
func (p *page) drawEvents(breaches []events.Event) string {
	slices.SortStableFunc(breaches, func(a, b events.Event) int { return events.ByGravity(&a, &b) })
	var clusters []cluster
	var shots []shot
	for _, e := range breaches {
		c, at := cluster{party: p.Net.Accord.Party(e.Party), count: e.Size.Acts()}, e.Position
		if e.Hit != nil {
			at = e.Hit.Position
		}
		if e.Hit != nil && e.From != nil && len(shots) < maxShots {
			shots = append(shots, shot{c.party, e.From.Position, at})
		}
		c.hollow = e.Hit == nil && e.Size.Strikes == 0
		c.lat, c.lon = at.Degrees()
		if c.town, _, _ = nearestTown(at); c.town != nil {
			c.name = p.localName(c.town.Name, c.town.Local)
		}
		clusters = append(clusters, c)
	}
	return p.draw(clusters, shots)
}

func (d *drawing) shots(all []shot) {
	for _, s := range all {
		x, y := d.Point(s.from)
		toX, toY := d.Point(s.to)
		d.printf(`<g class="shot side-%d"><path d="M%.0f %.0fL%.0f %.0f"/>`+
			`<rect x="%.0f" y="%.0f" width="8" height="8"/></g>`, s.party, x, y, toX, toY, x-4, y-4)
	}
}
