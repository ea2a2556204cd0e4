package incursiontext

import (
	"fmt"
	"math"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// Symbol is an incursion or an occupation on a map. The site's map.js draws the same shapes from its JSON.
type Symbol struct {
	Party int    `json:"party"` // the index of the party in breach, or -1
	Name  string `json:"name"`
	// Grave is false for an incursion that may be a stray patrol. Its arrow is half as wide.
	Grave bool `json:"grave,omitempty"`
	// Path leads from an incursion's crossing to its depth, at a right angle to the line. It is not the group's track.
	Path []treaty.Position `json:"path,omitempty"`
	// Ring is the outline of occupied ground.
	Ring []treaty.Position `json:"ring,omitempty"`
}

// SymbolOf returns the symbol of a verdict for which events.IsAttack is true.
func SymbolOf(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict) Symbol {
	s := Symbol{Party: a.Party(v.Party), Name: Name(w, v), Grave: events.IsGraveAttack(v)}
	if v.Occupation != nil {
		s.Ring, s.Name = v.Occupation.Ring, Area(w, v.Occupation)
	}
	if v.Incursion != nil {
		s.Path = pathOf(a, v)
	}
	return s
}

func pathOf(a *treaty.Accord, v *treaty.Verdict) []treaty.Position {
	const leastDepthM = 100 // gives a direction to an incursion without a depth
	metres := svgmap.Fit([]treaty.Position{v.Position}, 2, 2, 2)
	line, _ := svgmap.TermsAt(a, max(v.Time, a.Founded)).NearestLine(metres)
	if line == nil {
		return nil
	}
	start, left := metres.Nearest(line.Vertices)
	if !isCounted(v.Incursion) { // the crossing is unknown, so keep the place that the officers have named
		start = [2]float64{}
	}
	depth := float64(max(v.Incursion.DepthM, leastDepthM))
	if a.Party(v.Incursion.CameFrom) == 0 { // the first party holds the left side
		depth = -depth
	}
	point := func(m float64) treaty.Position {
		return metres.Position(1+start[0]+float64(m*left[0]), 1-start[1]-float64(m*left[1]))
	}
	return []treaty.Position{point(0), point(depth)}
}

// Positions returns the places that a map must include to show the symbols.
func Positions(symbols []Symbol) (all []treaty.Position) {
	for _, s := range symbols {
		all = append(append(all, s.Path...), s.Ring...)
	}
	return all
}

// An arrow has a least size in map units, so that it is visible on a map of the whole line.
const arrowTail, arrowReach, arrowHead = 22, 22, 14

// SVG returns the markup of the symbols. It needs no stylesheet.
func SVG(p svgmap.Projection, symbols []Symbol) string {
	var rings, arrows string
	for _, s := range slices.Backward(symbols) {
		colour, title := svgmap.Ink, svgmap.Escape(s.Name)
		if s.Party == 0 || s.Party == 1 {
			colour = svgmap.SideColour(s.Party)
		}
		if len(s.Ring) > 0 {
			rings += fmt.Sprintf(`<path class="occupied" d="%sZ" fill="%s" fill-opacity=".35" stroke="%[2]s" `+
				`stroke-width="3"><title>%s</title></path>`, p.Path(s.Ring), colour, title)
		}
		if len(s.Path) == 2 {
			x, y := p.Point(s.Path[0])
			toX, toY := p.Point(s.Path[1])
			neck := max(arrowReach, math.Hypot(toX-x, toY-y)) - arrowHead
			angle := int(math.Round(math.Atan2(toY-y, toX-x) * 180 / math.Pi))
			transform := fmt.Sprintf("translate(%.0f %.0f) rotate(%d)", x, y, angle)
			if !s.Grave {
				transform += " scale(1 .5)"
			}
			arrows += fmt.Sprintf(`<path class="incursion" d="M-%d-5H%.0fv-7l%d 12l-%[3]d 12v-7H-%[1]dZ" fill="%[4]s" `+
				`stroke="#fff" stroke-width="1.5" transform="%s"><title>%s</title></path>`,
				arrowTail, neck, arrowHead, colour, transform, title)
		}
	}
	return rings + arrows
}

// Label reserves the symbols' room on a map, and calls `write` with each name and a circle beside which it belongs.
func Label(l *svgmap.Layout, symbols []Symbol, write func(name string, x, y, radius float64)) {
	for _, s := range symbols {
		if len(s.Path) > 0 {
			x, y := l.Point(s.Path[0])
			l.Reserve(x-arrowTail, y-arrowTail, x+arrowTail, y+arrowTail)
		}
	}
	for _, s := range symbols {
		left, top, right, bottom := math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)
		for _, p := range slices.Concat(s.Path, s.Ring) {
			x, y := l.Point(p)
			left, top, right, bottom = min(left, x), min(top, y), max(right, x), max(bottom, y)
		}
		if left <= right {
			write(s.Name, (left+right)/2, (top+bottom)/2, max(arrowTail, (right-left)/2, (bottom-top)/2))
		}
	}
}
