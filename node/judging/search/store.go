package search

import (
	"math"

	"truceline/attribution"
	"truceline/treaty"
)

// Batch is a revealed batch with the ID of its seal.
type Batch struct {
	*treaty.Batch
	Seal treaty.Hash
	// Independent says that it was sealed before any nation revealed that window.
	Independent bool
}

// evidence returns the batch's i-th detection as evidence.
func (b Batch) evidence(i int) attribution.Evidence {
	return attribution.Evidence{
		Ref: treaty.Ref{Seal: b.Seal, Index: uint32(i)}, Nation: b.Nation, Detection: &b.Detections[i], Independent: b.Independent,
	}
}

// Store holds the evidence of the live search. It is not safe for concurrent use.
type Store struct {
	net        *treaty.Network
	window     *window
	weapons    weaponReports
	unsearched unsearched
}

// NewStore returns an empty store.
func NewStore(net *treaty.Network) *Store {
	return &Store{net: net, window: newWindow(net), unsearched: unsearched{}}
}

// Intake is what came of adding a batch.
type Intake struct {
	// OverShare are the measurements of its nation that do not count, because its share is full.
	OverShare []attribution.Evidence
	// Uncounted is their number, plus that of the statuses of sensors beyond the nation's limit.
	Uncounted int
	// Revisit are the times of earlier reports of a standing weapon that the batch may make an event of.
	Revisit []treaty.Time
}

// Add adds a batch. The order of batches does not matter.
func (s *Store) Add(b Batch) Intake {
	s.unsearched.add(b.Batch)
	over, statuses := s.window.add(b)
	return Intake{OverShare: over, Uncounted: len(over) + statuses, Revisit: s.weapons.add(b)}
}

// Forget drops what is too old at a final ledger time.
func (s *Store) Forget(final treaty.Time) {
	s.window.forget(final.Add(-EvidenceDepth))
	s.weapons.forget(final)
}

// HasNews reports whether the windows up to the last hold a measurement that no live snapshot has had.
func (s *Store) HasNews(last treaty.Window) bool { return s.unsearched.any(last) }

// Evidence returns all that counts, in evidence order.
func (s *Store) Evidence() []attribution.Evidence { return s.window.all() }

// Snapshot is the evidence of one search. It is immutable.
type Snapshot struct {
	Evidence []attribution.Evidence // in evidence order
	Omitted  []attribution.Evidence // see attribution.Context
	// The search reports the events from From on and before Until. The evidence reaches further both ways, or the tail of
	// a neighbouring event would be taken for another event.
	From, Until treaty.Time
	// NewSince is the time of the earliest measurement that the previous live snapshot lacked.
	NewSince treaty.Time
}

// Live returns the last minutes of evidence, up to a window whose batches are all here. Nations hold different batches
// of an incomplete window, and would find different events.
func (s *Store) Live(through treaty.Window) Snapshot {
	return Snapshot{
		Evidence: withReports(s.window.through(through), s.weapons.through(through)), Omitted: s.window.allOmitted(),
		From: s.window.begin(through).Add(Lead), Until: never, NewSince: s.unsearched.take(through),
	}
}

// never is after every time.
const never = treaty.Time(math.MaxInt64)

// unsearched holds, by window, the earliest measurement that no live snapshot has had.
type unsearched map[treaty.Window]treaty.Time

func (u unsearched) add(b *treaty.Batch) {
	for i := range b.Detections {
		d := &b.Detections[i]
		if d.Status != nil {
			continue
		}
		if first, known := u[b.Window]; !known || d.Time.Value < first {
			u[b.Window] = d.Time.Value
		}
	}
}

// any reports whether there is something of the windows up to the last.
func (u unsearched) any(last treaty.Window) bool {
	for w := range u {
		if w <= last {
			return true
		}
	}
	return false
}

// take removes the windows up to the last, and returns their earliest measurement.
func (u unsearched) take(last treaty.Window) (earliest treaty.Time) {
	earliest = never
	for w, first := range u {
		if w <= last {
			earliest = min(earliest, first)
			delete(u, w)
		}
	}
	return earliest
}
