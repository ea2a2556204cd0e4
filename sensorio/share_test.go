package sensorio

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// chatter is a source that floods the intake with detections.
type chatter struct {
	t *testing.T
	n int
}

func (c *chatter) Connect(context.Context) error { return nil }
func (c *chatter) Close() error                  { return nil }

func (c *chatter) Read(ctx context.Context) (Raw, Ack, error) {
	c.n++
	if c.n%20 == 0 {
		if !sleep.For(ctx, 10*time.Millisecond) { // 2,000 a second
			return Raw{}, nil, ctx.Err()
		}
	}
	return Raw{MediaType: MediaNDJSON, Bytes: line(c.t, detection(c.n))}, nil, nil
}

// Would catch a shot that waits behind one sensor's flood until it is too late to be judged.
func TestShotBehindAChatter(t *testing.T) {
	fullset.InCI(t)
	const sealed = treaty.MaxDetections / 8 // an eighth of a window's capacity, like one source's share of the backlog
	synctest.Test(t, func(t *testing.T) {
		w, s := newWire(), &sealing{}
		shot := detection(1)
		shot.Sensor = "acoustic:2"
		var came, handed atomic.Int64
		in := intake(t, openLog(t, vfs.NewMem()), func(ctx context.Context, ds []treaty.Detection) error {
			for i := range ds {
				if ds[i].Sensor == shot.Sensor {
					handed.Store(time.Now().UnixNano())
				}
			}
			return s.hand(ctx, ds)
		}, func(c *IntakeConfig) {
			c.MaxPending, c.MaxBacklog = 4*sealed, 8<<20
		}, SourceConfig{ID: "a", Source: &chatter{t: t}, Decoder: NDJSON{}}, SourceConfig{ID: "b", Source: w, Decoder: NDJSON{}})
		if err := run(t, in, func() {
			for i := range 200 {
				if i == 60 {
					came.Store(time.Now().UnixNano())
					w.in <- line(t, shot)
				}
				time.Sleep(2 * time.Second)
				s.seal(t, in, sealed)
				if handed.Load() > 0 {
					break
				}
			}
		}); err != nil {
			t.Fatal(err)
		}
		if after := time.Duration(handed.Load() - came.Load()); after < 0 || after > time.Minute {
			t.Errorf("the shot was handed over after %s", after)
		}
	})
}
