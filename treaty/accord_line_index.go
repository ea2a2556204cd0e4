package treaty

// lineIndex computes the same result as Line.project without visiting every vertex. It skips each block of segments
// whose bounding box is too far away to contain the nearest point.
type lineIndex struct {
	blocks []lineBlock
	length int64 // the line's length in centimetres
}

const (
	blockSegments = 16
	// blockSlackCm is a safety margin that exceeds the rounding error of a distance in Line.project.
	blockSlackCm = 100_000
)

// lineBlock is a run of consecutive segments of a line, with their bounding box.
type lineBlock struct {
	segments []segment
	// centre is a flat approximation of the Earth whose origin is the middle of the box. Its scales (centimetres per
	// degree) are the smallest that occur at any of the block's vertices, so that it never overestimates a distance.
	// `north` and `east` are half the box's height and width, in centimetres.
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
			north, east := cmPerDegree(v.LatE7)
			b.centre.cmPerLat, b.centre.cmPerLon = min(b.centre.cmPerLat, north), min(b.centre.cmPerLon, east)
		}
		if high.LonE7-low.LonE7 > 90e7 { // the block may cross the date line, so ignore longitude
			b.centre.cmPerLon = 0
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

// minDistSq returns a lower bound of the squared distance from p to the block, in cm².
func (b *lineBlock) minDistSq(p Position) int64 {
	north, east := b.centre.Offset(p)
	north, east = max(0, max(north, -north)-b.north-blockSlackCm), max(0, max(east, -east)-b.east-blockSlackCm)
	return north*north + east*east
}

// nearer searches all of the block's segments for a point nearer to p than the best so far (see segment.nearer).
func (b *lineBlock) nearer(p Position, alongCm, distSq int64) (int64, int64) {
	for i := range b.segments {
		alongCm, distSq = b.segments[i].nearer(p, alongCm, distSq)
	}
	return alongCm, distSq
}

// project finds the point of the line nearest to p. It returns that point's distance along the line, and its squared
// distance from p in cm².
func (x *lineIndex) project(p Position) (alongCm, distSq int64) {
	nearest, least := 0, int64(-1)
	for i := range x.blocks {
		if d := x.blocks[i].minDistSq(p); least < 0 || d < least {
			nearest, least = i, d
		}
	}
	_, bound := x.blocks[nearest].nearer(p, 0, -1)
	distSq = -1
	for i := range x.blocks {
		if b := &x.blocks[i]; b.minDistSq(p) <= bound {
			alongCm, distSq = b.nearer(p, alongCm, distSq)
		}
	}
	return alongCm, distSq
}
