package cover

import (
	"slices"

	"truceline/treaty"
)

// Map is a bitmap of the covered cells, in the order of Hearing.Cells.
type Map []byte

// Has reports whether the cell with the given index is covered.
func (m Map) Has(cell int) bool { return cell/8 < len(m) && m[cell/8]>>(cell%8)&1 == 1 }

// Uncover marks all cells of a kilometre as not covered.
func (m Map) Uncover(km int) {
	for cell := km * cellsOfKm; cell < (km+1)*cellsOfKm && cell/8 < len(m); cell++ {
		m[cell/8] &^= 1 << (cell % 8)
	}
}

// hourQuarters is the number of quarter-hours in an hour.
const hourQuarters = 4

// pieceKm is the length of the pieces of line for which daily coverage is reported.
const pieceKm = int(treaty.CoveragePieceMm / treaty.CoverageKmMm)

// DayQuarters is the number of quarter-hours in a day.
const DayQuarters = 24 * hourQuarters

// Hours returns, for each piece of the line (pieceKm kilometres), how many hours of the day were fully covered for one
// kind of fire. An hour counts if every kilometre of the piece was covered on both sides in all four quarter-hours.
// `km` is the length of the whole line. `day` holds one Map for each quarter-hour, or nil where there is no data.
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

// DenseHours returns, for each piece of the line (pieceKm kilometres), the number of hours in which fire was too dense
// to judge anywhere in the piece. `day` has a flag for each quarter-hour and kilometre, which is set for dense fire. A
// nil slice is a quarter-hour without dense fire.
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
