package svgmap

import (
	"math"
	"unicode/utf8"

	"truceline/treaty"
)

// Halo draws a dark ring around a position. Symbols that are drawn later remain visible inside it.
func (c *Canvas) Halo(at treaty.Position, radius float64) {
	x, y := c.Point(at)
	c.Reserve(x-radius, y-radius, x+radius, y+radius)
	c.Printf(`<circle class="halo" cx="%.0f" cy="%.0f" r="%.0f" fill="%s" fill-opacity=".2" stroke="%[4]s" `+
		`stroke-width="3"/>`, x, y, radius, Ink)
}

// Callout writes a text on a dark plate beside a circle around a position, if there is room. If the position is off the
// map, the plate lies at the nearest edge, and has an arrow that points there.
func (c *Canvas) Callout(at treaty.Position, radius float64, text string) {
	x, y := c.Point(at)
	outside := x < 0 || y < 0 || x > c.Width || y > c.Height
	if outside {
		eighths := int(math.Round(math.Atan2(y-c.Height/2, x-c.Width/2)*4/math.Pi)) & 7
		text = string([]rune("→↘↓↙←↖↑↗")[eighths]) + " " + text
	}
	half := min(8+3.7*float64(utf8.RuneCountInString(text)), c.Width/2-4)
	within := func(x, y float64) (float64, float64) {
		return min(max(x, half+4), c.Width-half-4), min(max(y, 20), c.Height-20)
	}
	if outside {
		x, y = within(x, y)
	}
	for gap := radius + 6; gap < radius+160; gap += 10 {
		for _, d := range [][2]float64{{0, -gap - 12}, {gap + half, 0}, {-gap - half, 0}, {0, gap + 12}} {
			px, py := within(x+d[0], y+d[1])
			if !c.TryReserve(px-half, py-12, px+half, py+12) {
				continue
			}
			if !outside {
				rim := min(1, radius/(math.Hypot(px-x, py-y)+1))
				c.Printf(`<path d="M%.0f %.0fL%.0f %.0f" stroke="%s"/>`, x+rim*(px-x), y+rim*(py-y), px, py, Ink)
			}
			c.Printf(`<g class="callout" transform="translate(%.0f %.0f)">`+
				`<rect x="%.0f" y="-12" width="%.0f" height="24" fill="%s"/>`+
				`<text y="4" fill="#fff" text-anchor="middle">%s</text></g>`,
				px, py, -half, 2*half, Ink, Escape(text))
			return
		}
	}
}
