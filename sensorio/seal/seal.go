package seal

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/treaty"
)

// Config configures a Sealer.
type Config struct {
	// Accord is the accord's digest, bound into every batch.
	Accord treaty.Hash
	Nation treaty.Nation
	Policy treaty.Policy
	// Last is the window of this nation's last signed seal, whether or not it reached the ledger, or 0 if there is
	// none. With too low a value the node would seal a window twice, and the ledger would refuse the second seal.
	Last treaty.Window
}

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	if c.Accord.IsZero() {
		errs = append(errs, errors.New("seal: no accord digest"))
	}
	if !c.Nation.Valid() {
		errs = append(errs, fmt.Errorf("seal: nation %q is not three capital letters", c.Nation))
	}
	if c.Policy.WindowNs <= 0 {
		errs = append(errs, fmt.Errorf("seal: the policy's window is %d ns, must be more than 0", c.Policy.WindowNs))
	}
	if c.Policy.HeartbeatNs < c.Policy.WindowNs {
		errs = append(errs, fmt.Errorf("seal: the policy's heartbeat of %d ns is shorter than its window",
			c.Policy.HeartbeatNs))
	}
	return errors.Join(errs...)
}

// A Sealer holds the detections that are not sealed yet. It is not safe for concurrent use.
type Sealer struct {
	cfg        Config
	last       treaty.Window
	pending    []item          // sorted by window
	asked      []treaty.Window // windows that other nations have sealed and this one has not, ascending
	unrevealed bool
	limit      treaty.Window // the last window that may be sealed
}

// item is a detection that waits for its window to end.
type item struct {
	window treaty.Window
	size   int
	d      treaty.Detection
}

// maxAsked bounds how many windows the Sealer remembers as sealed by other nations (see CloseFor). It keeps the
// earliest windows, so a nation that seals windows in the far future cannot displace the genuine ones.
const maxAsked = 64

// batchOverhead is an upper bound on the encoded size of a batch without its detections. The accord's digest and the
// salt each take 34 bytes and a CBOR key. The nation takes 5 bytes, the window 10, and the header of the list of
// detections 6.
const batchOverhead = 128

// New returns a Sealer that continues after the window cfg.Last.
func New(cfg Config) (*Sealer, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Sealer{cfg: cfg, last: cfg.Last, limit: math.MaxUint64}, nil
}

// Closed is one window's seal, and its batch when there were detections.
type Closed struct {
	// Batch has no detections if Seal.Count is 0, and then need not be stored or revealed.
	Batch treaty.Batch
	Seal  treaty.Seal
}

// Add queues detections that arrived at the given time. They belong to the window of their arrival, regardless of when
// they were measured. The caller must have checked each with treaty.Detection.Check.
func (s *Sealer) Add(now treaty.Time, ds ...treaty.Detection) {
	// If the clock was set back, these detections must neither go into a window that is already sealed, nor get ahead
	// of detections that were added earlier.
	w := max(treaty.WindowOf(now, s.cfg.Policy.Window()), s.last+1)
	s.clampPending(w)
	if n := len(s.pending); n > 0 {
		w = max(w, s.pending[n-1].window)
	}
	for _, d := range ds {
		d = s.cfg.Policy.NearestDetection(d)
		s.pending = append(s.pending, item{window: w, size: len(treaty.Encode(&d)), d: d})
	}
}

// Backdate moves each pending detection from the window of its arrival back to the window in which it was measured. If
// that window is already sealed, the detection moves to the first unsealed window. A detection that was measured before
// the window `open` is not moved. Backdate is meant for the backlog from a period in which no nation sealed.
func (s *Sealer) Backdate(open treaty.Window) {
	for i := range s.pending {
		x := &s.pending[i]
		if own := treaty.WindowOf(x.d.Time.Value, s.cfg.Policy.Window()); own >= open {
			x.window = min(x.window, max(own, s.last+1))
		}
	}
	slices.SortStableFunc(s.pending, func(a, b item) int { return cmp.Compare(a.window, b.window) })
}

// clampPending moves the pending detections of windows later than w back to w. Such detections exist if the clock was
// set back.
func (s *Sealer) clampPending(w treaty.Window) {
	for i := len(s.pending) - 1; i >= 0 && s.pending[i].window > w; i-- {
		s.pending[i].window = w
	}
}

// CloseFor notes that another nation has sealed window k. This nation then seals k too, even if it has no detections.
// An empty seal commits the nation to having heard nothing, and advances ledger time.
func (s *Sealer) CloseFor(k treaty.Window) {
	if k <= s.last {
		return
	}
	i, found := slices.BinarySearch(s.asked, k)
	if found {
		return
	}
	s.asked = slices.Insert(s.asked, i, k)
	if len(s.asked) > maxAsked {
		s.asked = s.asked[:maxAsked]
	}
}

// Unrevealed tells the Sealer whether the node is waiting for ledger time to advance, for example in order to reveal a
// batch. While that is so, every window is sealed, even an empty one, because seals advance ledger time.
func (s *Sealer) Unrevealed(yes bool) { s.unrevealed = yes }

// Limit sets the last window that may be sealed. Later windows keep their detections until the limit is raised.
func (s *Sealer) Limit(last treaty.Window) { s.limit = last }

// Limited reports whether sealing is held up by [Sealer.Limit], because a window beyond the limit has already ended.
// [Sealer.Next] may then return a time in the past.
func (s *Sealer) Limited(now treaty.Time) bool {
	current := treaty.WindowOf(now, s.cfg.Policy.Window())
	return current > 0 && current-1 > s.limit
}

// Pending returns the number of detections that wait to be sealed.
func (s *Sealer) Pending() int { return len(s.pending) }

// Last returns the last sealed window, or 0 if there is none.
func (s *Sealer) Last() treaty.Window { return s.last }

// Due reports whether Close would seal a window now.
func (s *Sealer) Due(now treaty.Time) bool {
	_, ok := s.next(now)
	return ok
}

// Next returns the earliest time at which a window can become due for sealing without further input. That is either the
// given time or the end of a window.
func (s *Sealer) Next(now treaty.Time) treaty.Time {
	if s.Due(now) {
		return now
	}
	w := s.cfg.Policy.Window()
	at := max(s.heartbeat(), (s.last + 1).End(w))
	if len(s.pending) > 0 {
		at = min(at, s.deadline().End(w))
	}
	if len(s.asked) > 0 {
		at = min(at, s.asked[0].End(w))
	}
	if s.unrevealed {
		at = min(at, max(treaty.WindowOf(now, w), s.last+1).End(w))
	}
	return at
}

// heartbeat returns the time at which a seal is due even without detections: one heartbeat interval of the policy after
// the last sealed window. If the accord has a public log, a seal is also due at each whole minute. Without these
// regular seals, the public log would grow only when the nations detect something, and so would reveal the times of
// detections.
func (s *Sealer) heartbeat() treaty.Time {
	p := &s.cfg.Policy
	end := s.last.End(p.Window())
	at := end.Add(p.Heartbeat())
	if p.HasPublicLog() {
		at = min(at, treaty.WindowOf(p.EntryTime(end)-1, p.Window()).End(p.Window()))
	}
	return at
}

// next returns the window that is due to be sealed, and reports whether there is one.
func (s *Sealer) next(now treaty.Time) (k treaty.Window, ok bool) {
	w := s.cfg.Policy.Window()
	current := treaty.WindowOf(now, w)
	if current == 0 {
		return 0, false
	}
	s.clampPending(max(current, s.last+1))
	ended := min(current-1, s.limit) // the latest window that has ended and may be sealed
	if ended <= s.last {
		return 0, false
	}
	for _, a := range s.asked {
		if a <= ended {
			k, ok = a, true
		}
	}
	if s.unrevealed || now >= s.heartbeat() || s.last == 0 {
		k, ok = ended, true
	}
	if len(s.pending) == 0 {
		return k, ok
	}
	// Sealing window k would skip any earlier unsealed windows. Seal an earlier window first in two cases. The first is
	// that a pending detection must be sealed in that window. The second is that another nation has sealed that window
	// while status reports of this nation's sensors were waiting, because the search for events in that window needs
	// those reports.
	first := s.deadline()
	if i, _ := slices.BinarySearch(s.asked, s.pending[0].window); i < len(s.asked) {
		first = min(first, s.asked[i])
	}
	if first <= ended && (!ok || first < k) {
		return first, true
	}
	return k, ok
}

// Close seals the window that is due, or returns false if none is. `salt` must be fresh from crypto/rand, and `prev` is
// the record id of this nation's previous seal. The Sealer forgets the returned detections, so the caller must store
// them at once.
func (s *Sealer) Close(now treaty.Time, prev, salt treaty.Hash) (c Closed, ok bool) {
	k, ok := s.next(now)
	if !ok {
		return Closed{}, false
	}
	n, size := 0, batchOverhead
	for n < len(s.pending) && s.pending[n].window <= k && n < treaty.MaxDetections &&
		size+s.pending[n].size <= treaty.MaxBatch {
		size += s.pending[n].size
		n++
	}
	c.Seal = treaty.Seal{Window: k, Prev: prev, Count: uint32(n)}
	c.Batch = treaty.Batch{Accord: s.cfg.Accord, Nation: s.cfg.Nation, Window: k, Salt: salt}
	if n > 0 {
		c.Batch.Detections = make([]treaty.Detection, n)
		for i := range n {
			c.Batch.Detections[i] = s.pending[i].d
		}
		c.Seal.Digest = c.Batch.Digest()
		if s.cfg.Policy.SealsHaveRoots() {
			c.Seal.Root = c.Batch.Root()
		}
	}
	s.pending = slices.Clone(s.pending[n:]) // a copy, so that the memory of a burst is freed
	for i := range s.pending {
		if s.pending[i].window > k {
			break
		}
		s.pending[i].window = k + 1 // this detection did not fit into the batch of window k
	}
	s.last = k
	s.asked = slices.DeleteFunc(s.asked, func(a treaty.Window) bool { return a <= k })
	return c, true
}
