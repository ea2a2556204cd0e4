package cover

import "truceline/treaty"

// Kind is a class of fire, with the strip on each side of the line in which its coverage is computed.
type Kind struct {
	Class treaty.EventClass
	// FromMm and ToMm are the distances of the strip's edges from the line. Closer to the line than FromMm, it is
	// uncertain which side fired, so many verdicts stay INCONCLUSIVE with any number of microphones.
	FromMm, ToMm  int64
	reachPermille int64 // audible range, in thousandths of a howitzer's
}

// Kinds lists the kinds of fire for which coverage is computed.
var Kinds = [...]Kind{
	{Class: treaty.ClassSmallArms, FromMm: 250_000, ToMm: 600_000, reachPermille: 290},
	{Class: treaty.ClassMortar, FromMm: 250_000, ToMm: 2_000_000, reachPermille: 550},
	{Class: treaty.ClassArtillery, FromMm: 250_000, ToMm: 4_000_000, reachPermille: 1000},
}

// countedReachPermille is the fraction of a microphone's range within which the microphone counts towards coverage. At
// its full range a microphone detects only half of the shots.
const countedReachPermille = 750

// Cell is the unit of coverage: one kilometre of the line, counted from its start, for one kind of fire from one side.
type Cell struct {
	Km   int
	Kind int // index into Kinds
	Side int // index into the accord's Parties of the party that holds the ground
}

// Device identifies one sensor of one nation.
type Device struct {
	Nation int // index into the accord's members
	Sensor treaty.SensorID
}

// Microphone is an acoustic sensor whose status reports that it works.
type Microphone struct {
	Device
	At     treaty.Position
	ReachM int64 // range at which it detects a howitzer
}

// Hearing counts, for each cell along the line, each nation's microphones in range.
type Hearing struct {
	net      *treaty.Network
	when     treaty.Time // the end of the day; the line and the watchers in force at that time apply
	nations  int
	places   []treaty.Plane      // sample points, placesOfCell per cell, the nearest to the line first
	watches  []treaty.WatcherSet // for each sample point, the nations whose evidence counts there
	radiusCm []int64             // for each kilometre, the greatest distance from its first sample point to its others
	counts   []uint16            // number of microphones in range, by sample point and nation
}

// placesOfCell is the number of sample points per cell: one on the near edge and one on the far edge of the strip of
// ground that the cell covers.
const placesOfCell = 2

// cellsOfKm is the number of cells per kilometre.
const cellsOfKm = len(Kinds) * 2

// NewHearing returns a Hearing without microphones for the line in force on the given day.
func NewHearing(net *treaty.Network, day treaty.Time) *Hearing {
	h := &Hearing{net: net, when: day.Add(treaty.CoverageDay - 1), nations: net.N}
	for _, s := range net.Accord.CoverageStops(day) {
		first := len(h.places)
		wide := int64(0)
		for _, k := range Kinds {
			for _, left := range [...]int64{1, -1} { // the first party is on the left
				for _, mm := range [placesOfCell]int64{k.FromMm, k.ToMm} {
					at := s.Beside(left * mm)
					h.places = append(h.places, treaty.PlaneAt(at))
					h.watches = append(h.watches, net.Watches.At(at, h.when))
					wide = max(wide, squareRoot(squaredDistance(&h.places[first], at)))
				}
			}
		}
		h.radiusCm = append(h.radiusCm, wide)
	}
	h.counts = make([]uint16, len(h.places)*h.nations)
	return h
}

// Km returns the length of the line in kilometres.
func (h *Hearing) Km() int { return len(h.places) / (cellsOfKm * placesOfCell) }

// Cells returns all cells, in the order of the bits of Map.
func (h *Hearing) Cells() []Cell {
	out := make([]Cell, 0, len(h.places)/placesOfCell)
	for i := range cap(out) {
		out = append(out, Cell{Km: i / cellsOfKm, Kind: i % cellsOfKm / 2, Side: i % 2})
	}
	return out
}

// Add counts a microphone towards the coverage of the places in its range. It ignores a microphone that stands in an
// area where its nation's evidence does not count.
func (h *Hearing) Add(m Microphone) {
	if !h.mayStand(m) {
		return
	}
	h.eachNear(m, func(place int) {
		if n := &h.counts[place*h.nations+m.Nation]; *n < 1<<16-1 {
			*n++
		}
	})
}

func (h *Hearing) mayStand(m Microphone) bool {
	return h.net.Watches.MicrophonesAt(m.At, h.when).Counts(h.net.Accord.Members[m.Nation].Nation)
}

// eachNear calls f with the index of every sample point that m helps to cover.
func (h *Hearing) eachNear(m Microphone, f func(place int)) {
	var far [len(Kinds)]int64 // squared range for each kind of fire, cm²
	farthest, nation := int64(0), h.net.Accord.Members[m.Nation].Nation
	for i, k := range Kinds {
		cm := m.ReachM * 100 * k.reachPermille / 1000 * countedReachPermille / 1000
		far[i] = cm * cm
		farthest = max(farthest, cm)
	}
	for km, wide := range h.radiusCm {
		first := km * cellsOfKm * placesOfCell
		// Skip a kilometre of the line if all its sample points are out of the microphone's range. Only the distance to
		// the first sample point is tested, and the other points use slightly different local projections. To be safe,
		// the squared distance is reduced by a quarter, which shortens the distance by about an eighth: far more than
		// the projections differ.
		if d := squaredDistance(&h.places[first], m.At); d-d/4 > (farthest+wide)*(farthest+wide) {
			continue
		}
		for i := first; i < first+cellsOfKm*placesOfCell; i++ {
			if squaredDistance(&h.places[i], m.At) <= far[i/placesOfCell%cellsOfKm/2] && h.watches[i].Counts(nation) {
				f(i)
			}
		}
	}
}

// squaredDistance returns the squared distance from a plane's origin to a position, in cm².
func squaredDistance(from *treaty.Plane, to treaty.Position) int64 {
	north, east := from.Offset(to)
	return north*north + east*east
}

// Covered reports whether fire from the cell with the given index would reach a verdict.
func (h *Hearing) Covered(cell int) bool { return h.Lacking(cell) == 0 }

// Resilience returns e, the number of nations that may lie, for the cell with the given index. A cell covers a strip of
// ground beside the line, and the result has one value for the strip's near edge and one for its far edge.
func (h *Hearing) Resilience(cell int) (edges [placesOfCell]int) {
	for i, counts := range h.Near(cell) {
		near := 0
		for _, n := range counts {
			near += min(1, int(n))
		}
		edges[i] = h.watches[cell*placesOfCell+i].ResilienceOr(treaty.Resilience(near))
	}
	return edges
}

// Near returns, for the near edge and the far edge of a cell, how many microphones of each nation are in range. The
// caller must not modify the slices.
func (h *Hearing) Near(cell int) (edges [placesOfCell][]uint16) {
	for i := range edges {
		place := cell*placesOfCell + i
		edges[i] = h.counts[place*h.nations : (place+1)*h.nations]
	}
	return edges
}

// Map returns the bitmap of the covered cells.
func (h *Hearing) Map() Map {
	m := make(Map, (len(h.places)/placesOfCell+7)/8)
	for i := range len(h.places) / placesOfCell {
		if h.Covered(i) {
			m[i/8] |= 1 << (i % 8)
		}
	}
	return m
}
