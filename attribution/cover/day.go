package cover

import (
	"slices"

	"truceline/treaty"
)

// Map has a bit for each cell, in the order of Hearing.Cells: 1 where it is covered.
type Map []byte

// Has reports whether a cell is covered, by its place in the order.
func (m Map) Has(cell int) bool { return cell/8 < len(m) && m[cell/8]>>(cell%8)&1 == 1 }

// Uncover marks all cells of a kilometre as not covered.
func (m Map) Uncover(km int) {
	for cell := km * cellsOfKm; cell < (km+1)*cellsOfKm && cell/8 < len(m); cell++ {
		m[cell/8] &^= 1 << (cell % 8)
	}
}

// hourQuarters is how many quarter-hours an hour has.
const hourQuarters = 4

// pieceKm is the length of the pieces of which a day's coverage speaks.
const pieceKm = int(treaty.CoveragePieceMm / treaty.CoverageKmMm)

// DayQuarters is how many quarter-hours a day has.
const DayQuarters = 24 * hourQuarters

// Hours sums a day up: for a kind of fire and each piece of a line of so many kilometres, in how many hours every
// kilometre of it was covered, on both sides, in all four quarter-hours. A quarter-hour of which nothing is known is
// nil.
func Hours(kind, km int, day *[DayQuarters]Map) []uint8 {
	out := make([]uint8, (km+pieceKm-1)/pieceKm)
	for piece := range out {
		for hour := range DayQuarters / hourQuarters {
			if wholeHour(kind, piece*pieceKm, min(km, (piece+1)*pieceKm), day[hour*hourQuarters:][:hourQuarters]) {
				out[piece]++
			}
		}
	}
	return out
}

// DenseHours returns, for each piece of the line, the number of hours in which fire was too dense to judge in some
// kilometre and quarter-hour. day says so by quarter-hour and kilometre; nil stands for nowhere.
func DenseHours(pieces int, day *[DayQuarters][]bool) []uint8 {
	out := make([]uint8, pieces)
	for piece := range out {
		for hour := range DayQuarters / hourQuarters {
			if slices.ContainsFunc(day[hour*hourQuarters:][:hourQuarters], func(dense []bool) bool {
				return slices.Contains(dense[min(len(dense), piece*pieceKm):min(len(dense), (piece+1)*pieceKm)], true)
			}) {
				out[piece]++
			}
		}
	}
	return out
}

func wholeHour(kind, from, to int, quarters []Map) bool {
	for _, m := range quarters {
		for km := from; km < to; km++ {
			for side := range 2 {
				if !m.Has(km*cellsOfKm + kind*2 + side) {
					return false
				}
			}
		}
	}
	return true
}
