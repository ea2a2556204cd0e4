package sound

import (
	"math"

	"truceline/attribution/num"
)

// voterDistance is an index into the list of sensors that vote in grid.sweep, and a squared distance to that sensor in
// m². It holds no pointer, for speed: one pass over the grid writes millions of these values.
type voterDistance struct {
	voter int
	d2    float64
}

// rowVoters tracks the sensors in range of one row of grid cells. Most cells have too few sensors in range for an
// event. The running count inRange lets grid.sweep skip those cells without testing each sensor.
type rowVoters struct {
	voters  []voter
	row     []voterDistance // the sensors in range of the row, with their squared distances from the row
	delta   []int           // by column: the change of inRange from the previous column
	inRange int             // upper bound on the number of sensors in range of the current cell
}

// enter resets the receiver for the row of cells whose centres have the north coordinate y.
func (a *rowVoters) enter(g *grid, y float64) {
	a.row, a.inRange = a.row[:0], 0
	clear(a.delta)
	for i := range a.voters {
		v := &a.voters[i]
		r2 := num.Sq(v.y - y)
		if r2 > v.reach2 {
			continue
		}
		a.row = append(a.row, voterDistance{i, r2})
		wide := math.Sqrt(v.reach2 - r2)
		// Add one column on each side for rounding errors.
		a.delta[min(max(0, int((v.x-wide-g.x0)/g.cellM)-1), g.cols)]++
		a.delta[min(max(0, int((v.x+wide-g.x0)/g.cellM)+2), g.cols)]--
	}
}

// A patch is a square of patchCells by patchCells cells. Its centre gets every vote that one of its cells would get,
// under a wider tolerance. Most patches have too few even so, and grid.sweep skips their cells.
type patch struct{ isTested, mayHavePeak bool }

const patchCells = 3

// votersOfPatch appends to `near` the voters in range of any cell in the patch of the given cell, with their distances
// from its centre. It also returns the radius around that centre which holds the centres of all its cells.
func (g *grid) votersOfPatch(near []voterDistance, vs []voter, cell int) (_ []voterDistance, radiusM float64) {
	middle := func(i int) float64 { return num.Mul(float64(i-i%patchCells)+float64(patchCells/2.0), g.cellM) }
	x, y := g.x0+middle(cell%g.cols), g.y0+middle(cell/g.cols)
	radiusM = float64((patchCells-1)*g.cellM*math.Sqrt2/2) + 1 // a metre for rounding errors
	for i := range vs {
		v := &vs[i]
		if d2 := num.Sq(v.x-x) + num.Sq(v.y-y); d2 <= num.Sq(math.Sqrt(v.reach2)+radiusM) {
			near = append(near, voterDistance{i, d2})
		}
	}
	return near, radiusM
}
