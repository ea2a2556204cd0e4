package treaty

// lineIndex gives the answers of Line.along without visiting every vertex: it skips the blocks of segments whose
// bounding boxes are too far away to hold the nearest one.
type lineIndex struct {
	blocks []lineBlock
	length int64 // centimetres
}

const (
	blockSegments = 16
	// blockSlackCm exceeds what rounding can take from a distance in Line.along.
	blockSlackCm = 100_000
)

// lineBlock is a run of segments with its bounding box.
type lineBlock struct {
	segments []segment
	// centre is the box's middle, with the least scale of any of the vertices; north and east are half its size.
	centre      Plane
	north, east int64
}

func newLineIndex(vertices []Position) (x lineIndex) {
	for i := 0; i+1 < len(vertices); i += blockSegments {
		b, part := lineBlock{}, vertices[i:min(len(vertices), i+blockSegments+1)]
		low, high := vertices[i], vertices[i]
		b.centre = PlaneAt(vertices[i])
		for _, v := range part {
			low.LatE7, low.LonE7 = min(low.LatE7, v.LatE7), min(low.LonE7, v.LonE7)
			high.LatE7, high.LonE7 = max(high.LatE7, v.LatE7), max(high.LonE7, v.LonE7)
			north, east := perDegree(v.LatE7)
			b.centre.perNorth, b.centre.perEast = min(b.centre.perNorth, north), min(b.centre.perEast, east)
		}
		if high.LonE7-low.LonE7 > 90e7 { // it may cross the date line, so longitude says nothing
			b.centre.perEast = 0
		}
		b.centre.origin = Position{LatE7: (low.LatE7 + high.LatE7) / 2, LonE7: (low.LonE7 + high.LonE7) / 2}
		b.north, b.east = b.centre.Offset(high)
		for k := range part[1:] {
			s := newSegment(part[k], part[k+1], x.length)
			b.segments, x.length = append(b.segments, s), x.length+s.length
		}
		x.blocks = append(x.blocks, b)
	}
	return x
}

// leastAway returns a lower bound of the squared distance from a place to the block.
func (b *lineBlock) leastAway(p Position) int64 {
	north, east := b.centre.Offset(p)
	north, east = max(0, max(north, -north)-b.north-blockSlackCm), max(0, max(east, -east)-b.east-blockSlackCm)
	return north*north + east*east
}

// nearer is segment.nearer for all of the block's segments.
func (b *lineBlock) nearer(p Position, at, away int64) (int64, int64) {
	for i := range b.segments {
		at, away = b.segments[i].nearer(p, at, away)
	}
	return at, away
}

// along returns what Line.along does: where on the line the place lies, and the square of how far from it.
func (x *lineIndex) along(p Position) (at, away int64) {
	nearest, least := 0, int64(-1)
	for i := range x.blocks {
		if d := x.blocks[i].leastAway(p); least < 0 || d < least {
			nearest, least = i, d
		}
	}
	_, bound := x.blocks[nearest].nearer(p, 0, -1)
	away = -1
	for i := range x.blocks {
		if b := &x.blocks[i]; b.leastAway(p) <= bound {
			at, away = b.nearer(p, at, away)
		}
	}
	return at, away
}
