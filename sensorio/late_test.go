package sensorio

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

// A sender must learn that its detections are late, not only that they were accepted. Would catch a wrong time zone
// that goes unnoticed, and a sensor that is reported as late although it is on time or exempt.
func TestLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sealing{}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, PushSource("http"))
		h, err := in.Handler("http")
		if err != nil {
			t.Fatal(err)
		}
		now := treaty.TimeOf(time.Now())
		if err := run(t, in, func() {
			for i, c := range []struct {
				ago    time.Duration
				change func(*treaty.Detection)
				late   int
			}{
				{treaty.MaxBehind, nil, 0},
				{treaty.MaxBehind + time.Second, nil, 1},
				{treaty.MaxBehind + time.Second, func(d *treaty.Detection) { d.Time.SigmaNs = int64(time.Second) }, 0},
				{time.Hour, func(d *treaty.Detection) { d.Mode = treaty.ModeReplay }, 0},
				{time.Hour, func(d *treaty.Detection) {
					d.Arrival, d.Status = nil, &treaty.SensorStatus{System: "OK"}
				}, 0},
			} {
				d := detection(i)
				if d.Time.Value = now.Add(-c.ago); c.change != nil {
					c.change(&d)
				}
				w := httptest.NewRecorder()
				h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/v1/detections", bytes.NewReader(line(t, d))))
				var a Answer
				if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil || a.Accepted != 1 || a.Late != c.late {
					t.Errorf("%d: %v %s", i, err, w.Body)
				}
			}
		}); err != nil {
			t.Fatal(err)
		}
		if p := in.Stats().Sources[0]; p.LateAt != now || p.LateBy != treaty.MaxBehind+time.Second {
			t.Errorf("%+v", p)
		}
	})
}

// crashing is a source that delivers one message after each Connect, and then fails.
type crashing struct {
	feed
	starts int
}

func (c *crashing) Connect(context.Context) error { c.starts++; return nil }

func (c *crashing) Read(ctx context.Context) (Raw, Ack, error) {
	if c.next >= c.starts {
		return Raw{}, nil, errors.New("exit status 1")
	}
	return c.feed.Read(ctx)
}

// An adapter that crashes after each message appears connected at almost any moment. Would catch statistics that do not
// show its disconnections.
func TestLosses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := &sealing{}, &crashing{}
		for i := range 100 {
			c.lines = append(c.lines, line(t, detection(i)))
		}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, SourceConfig{ID: "a", Source: c, Decoder: NDJSON{}})
		if err := run(t, in, func() { time.Sleep(2 * time.Second) }); err != nil { // synctest's fake time
			t.Fatal(err)
		}
		p := in.Stats().Sources[0]
		if c.starts <= KeptLosses || len(p.Losses) != KeptLosses || p.LastError != "exit status 1" {
			t.Errorf("%d starts: %+v", c.starts, p)
		}
	})
}
