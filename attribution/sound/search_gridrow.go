package sound

import (
	"math"

	"truceline/attribution/num"
)

// hearer is a voter and the square of how far it is. It has no pointer, as a sweep writes millions.
type hearer struct {
	voter int
	r     float64
}

// rowListeners is who may hear the cells of one row of a grid. Most cells are heard by fewer than make an event, and a
// sweep passes over them without a look at each voter.
type rowListeners struct {
	vs    []voter
	row   []hearer // who may hear some of the row, and how far north or south of it they are
	more  []int    // by column: how many more may hear it than the one before
	heads int      // how many may hear the cell at hand: never fewer than do
}

// enter goes to the row at y.
func (a *rowListeners) enter(g *grid, y float64) {
	a.row, a.heads = a.row[:0], 0
	clear(a.more)
	for i := range a.vs {
		v := &a.vs[i]
		r2 := num.Sq(v.y - y)
		if r2 > v.reach2 {
			continue
		}
		a.row = append(a.row, hearer{i, r2})
		wide := math.Sqrt(v.reach2 - r2)
		// A column more on either side, for what rounding may do.
		a.more[min(max(0, int((v.x-wide-g.x0)/g.size)-1), g.cols)]++
		a.more[min(max(0, int((v.x+wide-g.x0)/g.size)+2), g.cols)]--
	}
}
