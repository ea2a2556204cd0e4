package thinning

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Config holds the settings of a Thinner. The zero value is valid.
type Config struct {
	Lines Lines
	// Extrapolate adds the missing origin and impact to a round's trajectory.
	Extrapolate func(*treaty.Detection)
}

// Sink receives a Thinner's results. A tag is the caller's value that was passed to Add with a detection. Each tag
// reaches exactly one of the three functions, once.
type Sink[T any] struct {
	// Keep receives a detection that is to be sealed on its own.
	Keep func(d *treaty.Detection, tag T)
	// Replace receives a trajectory that is to be sealed in place of some detections.
	Replace func(d *treaty.Detection, tags []T)
	// Drop receives the tag of a radar plot that is discarded because it adds nothing.
	Drop func(tag T)
}

// Thinner thins the detections of one nation. It is not safe for concurrent use.
type Thinner[T any] struct {
	cfg  Config
	sink Sink[T]

	tracks     []*track[T] // oldest first
	numbered   map[key]*track[T]
	unnumbered map[key][]*track[T]
	rounds     []*round[T] // oldest first
	named      map[key]*round[T]

	held int
	due  treaty.Time
}

// key identifies a sensor's track. It includes the detection's mode (such as real or simulated), so that reports from
// exercises and real reports never share a track.
type key struct {
	sensor treaty.SensorID
	mode   treaty.Mode
	track  string
}

func keyOf(d *treaty.Detection) key { return key{d.Sensor, d.Mode, d.Track()} }

// report is a detection with the value that the caller passed along with it.
type report[T any] struct {
	*treaty.Detection
	tag T
}

const (
	// trackQuiet is the time without a report after which a track ends.
	trackQuiet = 2 * time.Second
	// sweepEvery is the least time between two searches for tracks that have ended.
	sweepEvery = 250 * time.Millisecond
	// To bound its memory, the Thinner ends all tracks and passes on their reports when it has maxTracks open tracks
	// (including those of projectiles), or maxHeld undecided reports.
	maxTracks, maxHeld = 8192, 65_536
)

// New returns a Thinner.
func New[T any](cfg Config, sink Sink[T]) *Thinner[T] {
	return &Thinner[T]{
		cfg: cfg, sink: sink,
		numbered: map[key]*track[T]{}, unnumbered: map[key][]*track[T]{}, named: map[key]*round[T]{},
	}
}

// Add takes a valid detection. `now` is the time at which it arrived. The caller must not change the detection
// afterwards.
func (t *Thinner[T]) Add(now treaty.Time, d *treaty.Detection, tag T) {
	t.Expire(now)
	if len(t.tracks)+len(t.rounds) >= maxTracks || t.held >= maxHeld {
		t.Flush()
	}
	t.held++
	r := report[T]{d, tag}
	if part := partOf(d); part != noPart {
		t.addToRound(now, r, part)
	} else {
		t.thin(now, r)
	}
}

// Held returns the number of detections that have not reached the sink yet.
func (t *Thinner[T]) Held() int { return t.held }

// Due returns the next time at which Expire must be called, or 0 if nothing is waiting.
func (t *Thinner[T]) Due() treaty.Time { return t.due }

// Expire ends the tracks, including those of projectiles, that have had no report for some seconds.
func (t *Thinner[T]) Expire(now treaty.Time) {
	// Return if nothing is due yet. A due time more than 2*roundQuiet ahead means that the clock was set back, and does
	// not delay the search.
	if t.due == 0 || now < t.due && t.due.Sub(now) <= 2*roundQuiet {
		return
	}
	t.sweep(now, func(heard treaty.Time, quiet time.Duration) bool {
		if now.Sub(heard).Abs() >= quiet {
			return true
		}
		t.wake(min(max(heard.Add(quiet), now.Add(sweepEvery)), now.Add(2*roundQuiet)))
		return false
	})
}

// Flush ends all tracks and rounds.
func (t *Thinner[T]) Flush() {
	for len(t.tracks)+len(t.rounds) > 0 {
		t.sweep(0, func(treaty.Time, time.Duration) bool { return true })
	}
}

func (t *Thinner[T]) sweep(now treaty.Time, ended func(heard treaty.Time, quiet time.Duration) bool) {
	t.due = 0
	for _, r := range t.rounds {
		if r.removed || !ended(r.heard, r.patience()) {
			continue
		}
		if !t.awaitImpact(r) || ended(r.heard, r.patience()) {
			t.endRound(now, r)
		}
	}
	t.rounds = slices.DeleteFunc(t.rounds, func(r *round[T]) bool { return r.removed })
	t.tracks = slices.DeleteFunc(t.tracks, func(tr *track[T]) bool {
		over := ended(tr.heard, trackQuiet)
		if over {
			t.endTrack(tr)
		}
		return over
	})
	if len(t.tracks)+len(t.rounds) == 0 {
		t.due = 0
	}
}

// wake schedules Expire for the given time, unless Expire is already due earlier.
func (t *Thinner[T]) wake(at treaty.Time) {
	if t.due == 0 || at < t.due {
		t.due = at
	}
}

func (t *Thinner[T]) decide(r report[T], keep bool) {
	t.held--
	if keep {
		t.sink.Keep(r.Detection, r.tag)
	} else {
		t.sink.Drop(r.tag)
	}
}

// replace emits the trajectory d in place of some reports. If d is invalid, for example at an absurd height, it keeps
// the reports instead.
func (t *Thinner[T]) replace(d *treaty.Detection, reports ...report[T]) {
	if d.Check() != nil {
		for _, r := range reports {
			t.decide(r, true)
		}
		return
	}
	tags := make([]T, len(reports))
	for i, r := range reports {
		tags[i] = r.tag
	}
	t.held -= len(reports)
	t.sink.Replace(d, tags)
}
