package cover

import "truceline/treaty"

// Kind is fire of a class from a strip along both sides of the line.
type Kind struct {
	Class treaty.EventClass
	// FromMm and ToMm are how far from the line the strip begins and ends. Nearer to it many verdicts stay
	// INCONCLUSIVE, whoever listens, as the side is uncertain.
	FromMm, ToMm int64
	heard        int64 // how far it is heard, in thousandths of how far a howitzer is
}

// Kinds are all of them.
var Kinds = [...]Kind{
	{Class: treaty.ClassSmallArms, FromMm: 250_000, ToMm: 600_000, heard: 290},
	{Class: treaty.ClassMortar, FromMm: 250_000, ToMm: 2_000_000, heard: 550},
	{Class: treaty.ClassArtillery, FromMm: 250_000, ToMm: 4_000_000, heard: 1000},
}

// near is the part of its reach, in thousandths, within which a microphone counts: at its full reach it hears every
// second shot.
const near = 750

// Cell is a kilometre of the line, counted from its beginning, with a kind of fire from one of its sides.
type Cell struct {
	Km   int
	Kind int // in Kinds
	Side int // of the accord's Parties: who holds the ground there
}

// Device is a sensor of a nation.
type Device struct {
	Nation int // in the roster
	Sensor treaty.SensorID
}

// Microphone is one that says it works.
type Microphone struct {
	Device
	At     treaty.Position
	ReachM int64 // how far it hears a howitzer
}

// Hearing counts which microphones would hear what along the line.
type Hearing struct {
	net     *treaty.Network
	when    treaty.Time // the end of the day, whose line and watchers count
	nations int
	places  []treaty.Plane // those of a cell, nearest to the line first, are next to each other
	watches []treaty.Watch // of each place
	wide    []int64        // for each kilometre: how far its places lie from its first one, in centimetres
	counts  []uint16       // of microphones near each place, by nation
}

// placesOfCell are the two edges of its strip.
const placesOfCell = 2

// cellsOfKm is how many cells a kilometre has.
const cellsOfKm = len(Kinds) * 2

// NewHearing is that of nobody yet, along the line of a day.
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
		h.wide = append(h.wide, wide)
	}
	h.counts = make([]uint16, len(h.places)*h.nations)
	return h
}

// Km is how many kilometres the line has.
func (h *Hearing) Km() int { return len(h.places) / (cellsOfKm * placesOfCell) }

// Cells are all cells, in the order of Map.
func (h *Hearing) Cells() []Cell {
	out := make([]Cell, 0, len(h.places)/placesOfCell)
	for i := range cap(out) {
		out = append(out, Cell{Km: i / cellsOfKm, Kind: i % cellsOfKm / 2, Side: i % 2})
	}
	return out
}

// Add counts a microphone, unless it stands where its nation does not watch.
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

// eachNear calls f with every place at which a microphone counts.
func (h *Hearing) eachNear(m Microphone, f func(place int)) {
	var far [len(Kinds)]int64 // squared, in centimetres
	farthest, nation := int64(0), h.net.Accord.Members[m.Nation].Nation
	for i, k := range Kinds {
		cm := m.ReachM * 100 * k.heard / 1000 * near / 1000
		far[i] = cm * cm
		farthest = max(farthest, cm)
	}
	for km, wide := range h.wide {
		first := km * cellsOfKm * placesOfCell
		// Planes of neighbouring places disagree by much less than an eighth, which the root of 3/4 allows for.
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

// squaredDistance is how far a place lies from a plane's origin, squared, in centimetres.
func squaredDistance(from *treaty.Plane, to treaty.Position) int64 {
	north, east := from.Offset(to)
	return north*north + east*east
}

// Covered reports whether fire from a cell would reach a verdict, by its place in Cells.
func (h *Hearing) Covered(cell int) bool { return h.Lacking(cell) == 0 }

// Resilience returns e at each edge of a cell's strip, by its place in Cells.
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

// Near is how many microphones each nation has near each edge of a cell's strip, by its place in Cells. It is shared:
// do not change it.
func (h *Hearing) Near(cell int) (edges [placesOfCell][]uint16) {
	for i := range edges {
		place := cell*placesOfCell + i
		edges[i] = h.counts[place*h.nations : (place+1)*h.nations]
	}
	return edges
}

// Map is the cells that are covered.
func (h *Hearing) Map() Map {
	m := make(Map, (len(h.places)/placesOfCell+7)/8)
	for i := range len(h.places) / placesOfCell {
		if h.Covered(i) {
			m[i/8] |= 1 << (i % 8)
		}
	}
	return m
}
