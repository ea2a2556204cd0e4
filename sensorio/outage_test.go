package sensorio

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

// wire is a source whose connection a test cuts and repairs.
type wire struct {
	mu         sync.Mutex
	down, open bool
	cut        chan struct{} // closed when the connection ends
	in         chan []byte
}

func newWire() *wire { return &wire{cut: make(chan struct{}), in: make(chan []byte)} }

func (w *wire) Connect(context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.down {
		return errors.New("refused")
	}
	w.cut, w.open = make(chan struct{}), true
	return nil
}

func (w *wire) Close() error { return nil }

func (w *wire) Read(ctx context.Context) (Raw, Ack, error) {
	w.mu.Lock()
	cut := w.cut
	w.mu.Unlock()
	select {
	case b := <-w.in:
		return Raw{MediaType: MediaNDJSON, Bytes: b}, nil, nil
	case <-cut:
		return Raw{}, nil, ErrNotConnected
	case <-ctx.Done():
		return Raw{}, nil, ctx.Err()
	}
}

// set cuts the connection, or lets it come back.
func (w *wire) set(down bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.down = down; down && w.open {
		close(w.cut)
		w.open = false
	}
}

// Would catch an outage that gaps do not cover fully and promptly, a gap where nothing was lost, a stopped node without
// a gap, and a flapping connection that floods the batch with gaps.
func TestNobodyListened(t *testing.T) {
	memory := filepath.Join(t.TempDir(), "w.heard")
	for _, c := range []struct {
		name    string
		resumes bool
		// outage runs 20 s after the only message. The backoff of Connect prolongs it by up to 20 s.
		outage  func(w *wire)
		covered time.Duration // time that gaps must cover, from the message onwards; 0 for no gap
		most    int           // maximum number of gaps for one station
	}{
		{name: "a moment", covered: 20 * time.Second, most: 3, outage: func(w *wire) { w.set(true); w.set(false) }},
		{name: "long", covered: 620 * time.Second, most: 15, outage: func(w *wire) {
			w.set(true)
			time.Sleep(10 * time.Minute)
			w.set(false)
		}},
		{name: "not over", covered: 575 * time.Second, most: 15, outage: func(w *wire) {
			w.set(true)
			time.Sleep(10 * time.Minute)
		}},
		{name: "comes and goes", covered: 300 * time.Second, most: 14, outage: func(w *wire) {
			for range 300 {
				w.set(true)
				time.Sleep(100 * time.Millisecond)
				w.set(false)
				time.Sleep(900 * time.Millisecond)
			}
		}},
		{name: "a moment, and all comes yet", resumes: true, outage: func(w *wire) {
			w.set(true)
			time.Sleep(10 * time.Second)
			w.set(false)
		}},
		{
			name: "long, and all comes too late", resumes: true, covered: 575 * time.Second, most: 15,
			outage: func(w *wire) {
				w.set(true)
				time.Sleep(10 * time.Minute)
				w.set(false)
			},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, sealer := newWire(), sealing{}
			live := &Live{Memory: memory}
			if c.resumes {
				live.Resumed = func() bool { return true }
			}
			source := SourceConfig{
				ID: "w", Source: w, Decoder: NDJSON{},
				Stations: []Station{station("radar:1"), station("radar:2")}, Live: live,
			}
			var last treaty.Time
			in := intake(t, openLog(t, vfs.NewMem()), sealer.hand, nil, source)
			if err := run(t, in, func() {
				time.Sleep(10 * time.Minute) // let the time before startup be reported
				sealer.mu.Lock()
				sealer.open = nil
				sealer.mu.Unlock()
				w.in <- line(t, detection(1))
				last = treaty.TimeOf(time.Now())
				time.Sleep(20 * time.Second)
				c.outage(w)
				time.Sleep(time.Minute)
			}); err != nil {
				t.Fatal(err)
			}
			to, gaps := last, 0
			for _, d := range sealer.open {
				g := d.Gap
				if g == nil || d.Sensor != "radar:1" {
					continue
				}
				gaps++
				if g.Begin > to {
					t.Errorf("%s: nothing is told of %s to %s", c.name, to, g.Begin)
				}
				to = g.End
			}
			if got := to.Sub(last); got < c.covered || c.covered == 0 && gaps > 0 || gaps > c.most {
				t.Errorf("%s: %d gaps up to %s after the last message, want at most %d, and %s", c.name, gaps, got,
					c.most, c.covered)
			}
		})
	}

	// The node is stopped for three days, and later for a moment, in which a resuming source loses nothing.
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			off, least, most time.Duration
			gaps             int
			resumed          func() bool
		}{
			{72 * time.Hour, 72 * time.Hour, 72*time.Hour + 10*time.Second, 4, nil},
			{0, 0, 10 * time.Second, 2, nil},
			{72 * time.Hour, 72 * time.Hour, 72*time.Hour + 10*time.Second, 4, func() bool { return true }},
			{0, 0, 0, 0, func() bool { return true }},
		} {
			before := treaty.TimeOf(time.Now())
			(&Live{Memory: memory}).storeWatermark(before)
			time.Sleep(c.off)
			var sealer sealing
			source := SourceConfig{
				ID: "w", Source: newWire(), Decoder: NDJSON{},
				Stations: []Station{station("radar:1"), station("radar:2")},
				Live:     &Live{Memory: memory, Resumed: c.resumed},
			}
			if err := run(t, intake(t, openLog(t, vfs.NewMem()), sealer.hand, nil, source), func() { time.Sleep(time.Hour) }); err != nil {
				t.Fatal(err)
			}
			if len(sealer.open) != c.gaps {
				t.Fatalf("%d gaps, want %d", len(sealer.open), c.gaps)
			}
			if c.gaps == 0 {
				continue
			}
			g := sealer.open[c.gaps-1].Gap
			if sealer.open[0].Gap.Begin != before || g.End.Sub(before) < c.least || g.End.Sub(before) > c.most ||
				g.End.Sub(g.Begin) > maxOutageInterval {
				t.Errorf("%s off: %+v to %+v", c.off, sealer.open[0].Gap, g)
			}
			if known := (&Live{Memory: memory}).loadWatermark(); treaty.TimeOf(time.Now()).Sub(known) > 2*outageTick {
				t.Errorf("after an hour all is told up to %s only", known)
			}
		}
	})
}

// Would catch an outage that goes unreported because the clock was ahead at the previous report. Many machines start
// with a wrong clock, and correct it when their network comes up.
func TestDeafWhileTheClockIsSetBack(t *testing.T) {
	const day = 24 * time.Hour
	now := treaty.Time(1e18)
	for _, resumes := range []bool{false, true} {
		var l outage
		l.begin(now.Add(day), 0, resumes)
		l.down(now.Add(day), resumes)
		l.due(now.Add(day + 2*time.Second))
		var told time.Duration
		for s := time.Duration(0); s < 10*time.Minute; s += outageTick { // the clock has been corrected
			for _, r := range l.due(now.Add(s)) {
				loss, err := ParseLoss(r.Bytes)
				if err != nil || r.Recv > now.Add(s) {
					t.Fatalf("%s at %s: %v", r.Bytes, s, err)
				}
				told += loss.Within
			}
		}
		if told < 8*time.Minute {
			t.Errorf("resumes %v: of 10 minutes without a connection %s are told", resumes, told)
		}
	}
}

// Would catch a dead connection whose time before detection gets no gap, because the last message arrived while the
// clock was ahead.
func TestDeadSinceTheClockWasSetBack(t *testing.T) {
	now := treaty.Time(1e18)
	var l outage
	l.begin(now.Add(time.Hour), 0, false)
	l.due(now) // the clock has been corrected
	l.down(now.Add(2*time.Minute), false)
	var told time.Duration
	for _, r := range l.due(now.Add(2*time.Minute + outageTick)) {
		loss, err := ParseLoss(r.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		told += loss.Within
	}
	if told < 2*time.Minute {
		t.Errorf("nothing was heard for two minutes, and %s are told", told)
	}
}

// Would catch the report of an outage that waits a minute for a resumption, although the source is back without one.
func TestOutageWithoutResumption(t *testing.T) {
	const start = treaty.Time(1e18)
	var l outage
	l.begin(start, start.Add(-9*time.Second), true)
	if got := l.due(start.Add(time.Second)); len(got) > 0 {
		t.Errorf("reported before the source could resume: %v", got)
	}
	l.up(start.Add(time.Second), false)
	if got := l.due(start.Add(2 * time.Second)); len(got) != 1 {
		t.Errorf("reports: %v", got)
	}
}

// Would catch a loss that is forgotten because the connection flaps once more, and resumes, before the next report.
func TestLossSurvivesAResumedConnection(t *testing.T) {
	var l outage
	now := treaty.Time(1e18)
	l.begin(now, 0, true)
	for i, resumed := range [][]bool{{false, true}, {true, true}} {
		for _, r := range resumed {
			l.down(now, true)
			now = now.Add(time.Second)
			l.up(now, r)
		}
		if now = now.Add(time.Minute); (len(l.due(now)) > 0) != (i == 0) {
			t.Errorf("connections that resumed %v are reported wrongly", resumed)
		}
		l.lastMessage = now
	}
}
