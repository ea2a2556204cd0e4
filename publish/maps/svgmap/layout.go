package svgmap

import (
	"slices"
	"unicode/utf8"
)

// Layout places labels on a map so that they do not overlap.
type Layout struct {
	Projection
	reserved []box
}

type box struct{ left, top, right, bottom float64 }

// Reserve keeps later labels out of a box.
func (l *Layout) Reserve(left, top, right, bottom float64) {
	l.reserved = append(l.reserved, box{left, top, right, bottom})
}

// TryReserve reserves a box if it is free and inside the map, and reports whether it did.
func (l *Layout) TryReserve(left, top, right, bottom float64) bool {
	overlaps := func(b box) bool { return right > b.left && left < b.right && bottom > b.top && top < b.bottom }
	if left < 0 || top < 0 || right > l.Width || bottom > l.Height || slices.ContainsFunc(l.reserved, overlaps) {
		return false
	}
	l.Reserve(left, top, right, bottom)
	return true
}

// PlaceLabel reserves room for a text beside a circle, and returns the text's offset from the circle's centre.
func (l *Layout) PlaceLabel(text string, x, y, radius float64) (dx, dy float64, ok bool) {
	width, gap := 7.6*float64(utf8.RuneCountInString(text)), radius+6
	for _, d := range [][2]float64{{gap, 4}, {-gap - width, 4}, {-width / 2, -gap - 3}, {-width / 2, gap + 12}} {
		if l.TryReserve(x+d[0], y+d[1]-12, x+d[0]+width, y+d[1]+3) {
			return d[0], d[1], true
		}
	}
	return 0, 0, false
}
