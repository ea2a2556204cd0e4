package briefing

import (
	"strings"

	"truceline/treaty"
)

// placeOfBreach names a breach's place. Beside a clause that protects a site, it says that the place is the weapon's.
func (p *page) placeOfBreach(accord *treaty.Accord, v *treaty.Verdict) string {
	place := p.place(v.Position)
	if p.Format < Current || v.Basis != treaty.BasisMeasured || accord.SitesOf(v.Clause).IsEmpty() {
		return place
	}
	return strings.TrimSuffix(p.Text("event.fired", "place", place), ".")
}

// siteNames labels the protected zones.
func (d *drawing) siteNames() {
	for _, z := range d.Net.Accord.In(d.Language).Zones {
		if d.Format < Current || z.Kind != treaty.ZoneProtected || z.Ring == nil ||
			!inForce(z.From, z.Until, d.Last.LedgerTime) {
			continue
		}
		var x, y float64
		for _, corner := range z.Ring[1:] {
			cornerX, cornerY := d.Point(corner)
			x, y = x+cornerX, y+cornerY
		}
		const clearOfCircle = 16 // the rounds that have hit the site are drawn on it
		n := float64(len(z.Ring) - 1)
		d.label("named", z.Name, x/n, y/n, clearOfCircle)
	}
}
