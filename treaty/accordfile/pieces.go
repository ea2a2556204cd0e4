package accordfile

import (
	"errors"
	"fmt"
	"slices"

	"truceline/internal/decimal"
	"truceline/treaty"
)

// joinToleranceE7 is the largest gap between two pieces of a line that are joined: about a metre.
const joinToleranceE7 = 100

// maxLinePieces bounds the number of pieces of one line, because joining compares each piece with all others.
const maxLinePieces = 2000

// joinPieces joins pieces, given in any order, end to end into one line. The line has the direction of the first piece.
func joinPieces(pieces [][]treaty.Position) ([]treaty.Position, error) {
	pieces = slices.DeleteFunc(pieces, func(p []treaty.Position) bool { return len(p) == 0 })
	if len(pieces) == 0 {
		return nil, nil
	}
	if len(pieces) > maxLinePieces {
		return nil, fmt.Errorf("the line has %d pieces, at most %d: merge them", len(pieces), maxLinePieces)
	}
	line, rest := pieces[0], pieces[1:]
	for range 2 { // each pass extends the line's end and then reverses the line, so two passes extend both ends
		for i := 0; i < len(rest); i++ {
			end, next := line[len(line)-1], rest[i]
			if !meet(end, next[0]) {
				slices.Reverse(next)
			}
			if meet(end, next[0]) {
				line, rest, i = append(line, next[1:]...), slices.Delete(rest, i, i+1), -1
			}
		}
		slices.Reverse(line)
	}
	if len(rest) > 0 {
		at := rest[0][0]
		return nil, fmt.Errorf("the piece that ends at latitude %s, longitude %s does not meet an end of the line: "+
			"close the gap, or give the piece a line of its own", decimal.Format(at.LatE7, 7), decimal.Format(at.LonE7, 7))
	}
	if len(pieces) > 1 && meet(line[0], line[len(line)-1]) {
		return nil, errors.New("the pieces lead back to where they begin: remove the duplicate piece")
	}
	return line, nil
}

func meet(a, b treaty.Position) bool {
	return max(a.LatE7-b.LatE7, b.LatE7-a.LatE7, a.LonE7-b.LonE7, b.LonE7-a.LonE7) <= joinToleranceE7
}

// withoutRepeats drops each vertex that has the same latitude and longitude as the previous one.
func withoutRepeats(ps []treaty.Position) []treaty.Position {
	return slices.CompactFunc(ps, func(a, b treaty.Position) bool { return a.LatE7 == b.LatE7 && a.LonE7 == b.LonE7 })
}

// polygonAdvice is the remedy for a file that has a polygon instead of a line.
const polygonAdvice = "truceline accord line makes a line of the edge of held land, without its pockets"
