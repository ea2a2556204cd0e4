package asterix

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// line is a source that delivers the messages that a test sends on the channel.
type line chan []byte

func (line) Connect(context.Context) error { return nil }
func (line) Close() error                  { return nil }
func (l line) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	select {
	case b, ok := <-l:
		if !ok {
			return sensorio.Raw{}, nil, sensorio.ErrEnd
		}
		return sensorio.Raw{Peer: "udp:1", MediaType: MediaType, Bytes: b}, nil, nil
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}

// Would catch a silent radar that is not reported, one that is reported because this node was busy, and one that is
// reported repeatedly.
func TestSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := Encode(34, values(t, who+"000=2 030=0"))
		if err != nil {
			t.Fatal(err)
		}
		sensors := []Sensor{radar(25, 201), radar(25, 202)}
		sensors[1].ID = "radar:2"
		l := make(line, 10)
		w := NewWatch(l, sensors, 30*time.Second)
		d, err := NewDecoder(Config{Sensors: sensors})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		if err := w.Connect(ctx); err != nil {
			t.Fatal(err)
		}
		// status reads from the Watch, and returns the sensor of a silence record, or "" for an ordinary message.
		status := func() (treaty.SensorID, time.Duration) {
			t.Helper()
			begin := time.Now()
			raw, _, err := w.Read(ctx)
			if err != nil {
				t.Fatal(err)
			}
			if raw.MediaType != MediaSilence {
				return "", time.Since(begin)
			}
			raw.Recv = treaty.TimeOf(time.Now())
			ds, err := d.Decode(raw)
			if err != nil || len(ds) != 1 || ds[0].Status.System != "ERROR" || ds[0].Time.Value != raw.Recv {
				t.Fatalf("%+v, %v", ds, err)
			}
			return ds[0].Sensor, time.Since(begin)
		}
		time.AfterFunc(20*time.Second, func() { l <- b })
		if id, _ := status(); id != "" {
			t.Errorf("%s is silent too soon", id)
		}
		time.Sleep(time.Hour) // the node was busy
		if id, after := status(); id != "radar:2" || after != 10*time.Second {
			t.Errorf("%s is silent after %s", id, after)
		}
		if id, after := status(); id != "radar:1" || after != 20*time.Second {
			t.Errorf("%s is silent after %s", id, after)
		}
		time.AfterFunc(time.Hour, func() { l <- b })
		if id, after := status(); id != "" || after != time.Hour {
			t.Errorf("%s is silent again after %s", id, after)
		}
		if id, after := status(); id != "radar:1" || after != 30*time.Second {
			t.Errorf("%s is silent after %s", id, after)
		}
		cancel()
		if _, _, err := w.Read(ctx); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		close(l)
		if _, _, err := w.Read(t.Context()); !errors.Is(err, sensorio.ErrEnd) {
			t.Error(err)
		}
		for _, text := range []string{
			"", "25/201 silent for 5 until 7 ", "25/9 silent for 5 until 7",
			"25/201 silent for 0 until 7", "25/201 silent for 5 until -7",
		} {
			if ds, err := d.Decode(sensorio.Raw{MediaType: MediaSilence, Bytes: []byte(text)}); err == nil {
				t.Errorf("%q: %+v", text, ds)
			}
		}
	})
}
