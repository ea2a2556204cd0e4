package svgmap

import (
	"fmt"
	"html"
	"math"
	"strings"
	"unicode/utf8"

	"truceline/internal/plain"
	"truceline/treaty"
)

// The colours of all maps. They are written as SVG attributes, so that a map needs no stylesheet. A page may override
// them by CSS class.
const (
	Ink   = "#1b1d22"
	Grey  = "#5d6168"
	Red   = "#b00"
	paper = "#f5f4ef"
)

// SideColour returns the colour of a party by its index in the accord, or grey for -1.
func SideColour(party int) string { return [...]string{"#6b6f76", "#5a4a9f", "#b4570b"}[party+1] }

func sideClass(party int) string { return [...]string{"side-none", "side-0", "side-1"}[party+1] }

// Canvas is a map under construction. Later elements cover earlier ones, and later labels avoid earlier ones.
type Canvas struct {
	Layout
	body     strings.Builder
	labelled map[string]bool
	masks    int
}

// New returns an empty map.
func New(p Projection) *Canvas {
	c := &Canvas{Layout: Layout{Projection: p}, labelled: map[string]bool{}}
	// A page can show one map in two widths, and the ids of their masks must differ.
	c.masks = 1000 * int(p.Width)
	c.Reserve(0, p.Height-28, p.Width/5+70, p.Height) // the scale bar
	c.Reserve(p.Width-45, 0, p.Width, 30)             // the north arrow
	return c
}

// Escape makes any text safe as XML content or as an attribute.
func Escape(text string) string { return html.EscapeString(plain.Text(text)) }

// Printf appends a line of markup. It does not escape its arguments.
func (c *Canvas) Printf(format string, args ...any) { fmt.Fprintf(&c.body, format+"\n", args...) }

// Text writes a text with a halo, which keeps it readable on any background.
func (c *Canvas) Text(x, y float64, attributes, text string) {
	c.Printf(`<text x="%.0f" y="%.0f" stroke="%s" stroke-width="3" %s>%s</text>`, x, y, paper, attributes, Escape(text))
}

// Cross marks a position.
func (c *Canvas) Cross(at treaty.Position) {
	x, y := c.Point(at)
	c.Reserve(x-10, y-10, x+10, y+10)
	c.Printf(`<path d="M%.1f %.1fl14 14m0-14l-14 14" stroke="%s" stroke-width="3"><title>%s</title></path>`,
		x-7, y-7, Red, Escape(at.String()))
}

// Mark draws a labelled dot in a party's colour, within the circle of its uncertainty.
func (c *Canvas) Mark(at treaty.Position, radiusM float64, party int, label string) {
	x, y := c.Point(at)
	c.Reserve(x-7, y-7, x+7, y+7)
	c.Printf(`<g transform="translate(%.1f %.1f)" fill="%s"><circle class="region" r="%.1f" fill-opacity=".15"/>`+
		`<circle class="mark %s" r="7"/></g>`, x, y, SideColour(party), radiusM*c.Scale, sideClass(party))
	c.Label(label, x, y, 8, true)
}

// Arrow draws a path of at least two positions, with a head at its end.
func (c *Canvas) Arrow(path []treaty.Position, dashed bool) {
	fromX, fromY := c.Point(path[len(path)-2])
	x, y := c.Point(path[len(path)-1])
	dashes := "none"
	if dashed {
		dashes = "5 5"
	}
	c.Printf(`<g class="arrow" fill="none" stroke="%s"><path d="%s" stroke-dasharray="%s"/>`+
		`<path d="M-19-6L0 0L-19 6" transform="translate(%.1f %.1f) rotate(%.0f)"/></g>`,
		Ink, c.Path(path), dashes, x, y, math.Atan2(y-fromY, x-fromX)*180/math.Pi)
}

// Count draws a number in a circle of a party's colour.
func (c *Canvas) Count(x, y, radius float64, party, n int) {
	c.Reserve(x-radius, y-radius, x+radius, y+radius)
	c.Printf(`<g class="count %s" transform="translate(%.0f %.0f)" fill="#fff" font-weight="700" text-anchor="middle">`+
		`<circle r="%.1f" fill="%s"/><text y="4">%d</text></g>`, sideClass(party), x, y, radius, SideColour(party), n)
}

// HollowCount is like Count, but only outlines the circle.
func (c *Canvas) HollowCount(x, y, radius float64, party, n int) {
	c.Reserve(x-radius, y-radius, x+radius, y+radius)
	c.Printf(`<g class="count hollow %s" transform="translate(%.0f %.0f)" fill="%[4]s" font-weight="700" `+
		`text-anchor="middle"><circle r="%.1f" fill="#fff" stroke="%[4]s" stroke-width="2"/><text y="4">%[6]d</text></g>`,
		sideClass(party), x, y, SideColour(party), radius, n)
}

// Stamp writes a warning, such as EXERCISE, in the upper left corner.
func (c *Canvas) Stamp(text string) {
	width := 20 + 10*float64(utf8.RuneCountInString(text))
	c.Reserve(0, 0, width+10, 36)
	c.Printf(`<g class="stamp"><rect x="10" y="10" width="%g" height="24" rx="3" fill="#ffd54a"/>`+
		`<text x="20" y="27" font-weight="700">%s</text></g>`, width, Escape(text))
}

const root = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g" font-family="sans-serif" font-size="12"` +
	` stroke-linejoin="round" paint-order="stroke"`

// SVG returns the map with a scale bar and a north arrow. label describes it to screen readers.
func (c *Canvas) SVG(label string) string {
	var top Canvas
	length, distance := c.RoundDistance(c.Width / 5)
	top.Printf(`<path class="scale" d="M14 %gv6h%.1fv-6" fill="none" stroke="%s"/>`, c.Height-20, length, Ink)
	top.Text(22+length, c.Height-13, "", distance)
	top.Text(c.Width-14, 24, `text-anchor="end"`, "N ↑")
	return fmt.Sprintf(root+` class="land" role="img" aria-label="%s">`+
		`<rect width="100%%" height="100%%" fill="%s"/>`+"\n%s%s</svg>\n",
		c.Width, c.Height, Escape(label), paper, &c.body, &top.body)
}

// Nested returns the map as an element of a larger SVG drawing, with its upper edge at y = top.
func (c *Canvas) Nested(top float64, label string) string {
	return fmt.Sprintf(`<svg y="%g" width="%g" height="%g">%s</svg>`, top, c.Width, c.Height, c.SVG(label))
}

// Document returns an SVG file with a title and a subtitle above the map, and lines of legend and credits below it.
func (c *Canvas) Document(title, subtitle string, legend ...string) []byte {
	const top, lineHeight = 64, 15
	var page Canvas
	page.Printf(root+`><rect width="100%%" height="100%%" fill="%s"/>`,
		c.Width, top+c.Height+lineHeight*float64(len(legend)+1), paper)
	page.Text(14, 26, `font-size="18" font-weight="700"`, title)
	page.Text(14, 48, `font-size="13"`, subtitle)
	page.Printf("%s", c.Nested(top, title))
	for i, line := range legend {
		page.Text(14, top+c.Height+lineHeight*float64(i+1)+4, `font-size="11"`, line)
	}
	return []byte(page.body.String() + "</svg>\n")
}
