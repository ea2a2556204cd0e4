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
	// Independent is true if the batch was sealed before any nation revealed its window, so it cannot be a copy.
	Independent bool
}

// evidence returns the batch's i-th detection as evidence.
func (b Batch) evidence(i int) attribution.Evidence {
	return attribution.Evidence{
		Ref: treaty.Ref{Seal: b.Seal, Index: uint32(i)}, Nation: b.Nation, Detection: &b.Detections[i], Independent: b.Independent,
	}
}

// Store holds the last minutes of evidence, for the periodic search. It is not safe for concurrent use.
type Store struct {
	net        *treaty.Network
	buffer     *buffer
	weapons    weaponReports
	unsearched unsearched
}

// NewStore returns an empty store.
func NewStore(net *treaty.Network) *Store {
	return &Store{net, newEvidenceBuffer(net), weaponReports{watches: net.Watches}, unsearched{}}
}

// Intake is the result of Store.Add.
type Intake struct {
	// OverShare lists the nation's measurements that are not searched, because they exceed its quota.
	OverShare []attribution.Evidence
	// Uncounted is len(OverShare) plus the number of status reports that were dropped because the nation has too many
	// sensors.
	Uncounted int
	// Revisit lists the past times to search again. The batch reports a stationary weapon, and together with other
	// reports from those times it may now form an event.
	Revisit []treaty.Time
}

// Add adds a batch. The order of batches does not matter.
func (s *Store) Add(b Batch) Intake {
	s.unsearched.add(b.Batch)
	over, statuses := s.buffer.add(b)
	return Intake{OverShare: over, Uncounted: len(over) + statuses, Revisit: s.weapons.add(b)}
}

// Forget drops the evidence that has expired at the given final ledger time.
func (s *Store) Forget(final treaty.Time) {
	s.buffer.forget(final.Add(-EvidenceDepth))
	s.weapons.forget(final)
}

// Release drops the evidence that no live search needs once all windows up to the given time have been searched.
// [Store.Forget] keeps a further MaxAhead, for a search that lags.
func (s *Store) Release(searched treaty.Time) {
	s.buffer.forget(searched.Add(MaxAhead - EvidenceDepth))
}

// HasNews reports whether any window up to the given one holds a measurement that [Store.Live] has not returned yet.
func (s *Store) HasNews(last treaty.Window) bool { return s.unsearched.any(last) }

// Evidence returns all evidence that fits into the nations' quotas, sorted by time and then by treaty.Ref.
func (s *Store) Evidence() []attribution.Evidence { return s.buffer.all() }

// Snapshot is the evidence of one search. It is immutable.
type Snapshot struct {
	Evidence []attribution.Evidence // sorted by time and then by treaty.Ref
	Omitted  []attribution.Evidence // samples of the measurements that exceeded a quota
	// From and Until delimit the times of the events to report: [From, Until). The evidence extends beyond both ends,
	// so that the stray detections of a neighbouring event are not mistaken for a new event.
	From, Until treaty.Time
	// NewSince is the time of the earliest measurement that is new since the previous call of [Store.Live].
	NewSince treaty.Time
}

// Live returns the snapshot for the periodic search: the last minutes of evidence, up to and including the given
// window. That window must be complete. Otherwise nations would hold different batches of it, and find different
// events.
func (s *Store) Live(through treaty.Window) Snapshot {
	return Snapshot{
		Evidence: withReports(s.buffer.through(through), s.weapons.through(through)), Omitted: s.buffer.allOmitted(),
		From: s.buffer.begin(through).Add(Lead), Until: never, NewSince: s.unsearched.take(through),
	}
}

// never is later than any real time.
const never = treaty.Time(math.MaxInt64)

// unsearched maps each window to the time of its earliest measurement that Store.Live has not returned yet.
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

// any reports whether the given window or an earlier one has unsearched measurements.
func (u unsearched) any(last treaty.Window) bool {
	for w := range u {
		if w <= last {
			return true
		}
	}
	return false
}

// take removes the windows up to and including `last`, and returns the time of their earliest measurement. If there is
// no such window, it returns the constant `never`.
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
