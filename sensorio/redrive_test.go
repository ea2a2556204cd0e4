package sensorio

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// twoForms fails on lines that begin with ! until it is repaired.
type twoForms struct{ mended *bool }

func (twoForms) Name() string { return "two/1" }
func (c twoForms) Decode(r Raw) ([]treaty.Detection, error) {
	var ds []treaty.Detection
	var errs []error
	for l := range bytes.Lines(r.Bytes) {
		l = bytes.TrimSpace(l)
		if bytes.HasPrefix(l, []byte("!")) {
			if !*c.mended {
				errs = append(errs, errors.New("a line with !"))
				continue
			}
			l = l[1:]
		}
		d, err := ndjson.Decode(l)
		errs = append(errs, err)
		ds = append(ds, d)
	}
	return ds, errors.Join(errs...)
}

// Would catch a redrive that repeats detections from the first attempt, or skips a letter that now decodes.
func TestRedrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		msg := slices.Concat(line(t, detection(1)), []byte("\n!"), line(t, detection(2)), []byte("\n"))
		f, s := &feed{lines: [][]byte{msg, []byte("!rubbish")}}, &sealing{}
		mended := false
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, func(c *IntakeConfig) { c.Dedupe = time.Second },
			SourceConfig{ID: "a", Source: f, Decoder: twoForms{&mended}})
		if err := run(t, in, func() {
			if len(s.open) != 1 {
				t.Fatalf("%d handed over", len(s.open))
			}
			mended = true
			time.Sleep(time.Hour) // in the bubble: long after the dedupe window
			for range 2 {
				if _, err := in.Redrive(t.Context()); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
			}
			if len(s.open) != 2 || s.open[1].NativeID != "2" {
				t.Errorf("handed over after redriving: %+v", s.open)
			}
			if r, err := in.Redrive(t.Context()); err != nil || r.Letters != 1 || r.Again != 0 {
				t.Errorf("%+v, %v", r, err)
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// Would catch a detection that is accepted twice because the corrected configuration changes its trust, and so its id.
// Would also catch one that is lost because its message decodes fully when it is reread after the restart. The valid
// half of the message is tested both sealed and unsealed before the restart.
func TestRedriveAfterMend(t *testing.T) {
	for _, sealed := range []int{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			boast := detection(1)
			boast.Trust, boast.NativeID = treaty.TrustChannel, ""
			msg := slices.Concat(line(t, boast), []byte("\n!"), line(t, detection(2)), []byte("\n"))
			f, s := &feed{lines: [][]byte{msg}}, &sealing{}
			mended := false
			fs := vfs.NewMem()
			l := openLog(t, fs)
			in := intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: twoForms{&mended}})
			if err := run(t, in, func() { s.seal(t, in, sealed) }); err != nil {
				t.Fatal(err)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			mended = true
			s = &sealing{}
			in = intake(t, openLog(t, fs), s.hand, nil,
				SourceConfig{ID: "a", Source: &feed{}, Decoder: twoForms{&mended}, Trust: treaty.TrustManual})
			if r, err := in.Redrive(t.Context()); err != nil || r.Again != 1 {
				t.Fatalf("%+v, %v", r, err)
			}
			if err := run(t, in, func() {}); err != nil {
				t.Fatal(err)
			}
			if len(s.open) != 2-sealed || s.open[len(s.open)-1].NativeID != "2" {
				t.Errorf("%d sealed: handed over after redriving: %+v", sealed, s.open)
			}
		})
	}
}

// Would catch a message that stays refused although the node's clock was at fault, and one that is accepted although
// the sensor's clock was, or its time is still to come.
func TestRedriveAfterWrongClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, s, inDoubt := &feed{}, &sealing{}, false
		for i, ahead := range []time.Duration{10 * time.Minute, time.Hour} {
			d := detection(i)
			d.Time.Value = treaty.TimeOf(time.Now().Add(ahead))
			f.lines = append(f.lines, line(t, d))
		}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, func(c *IntakeConfig) {
			c.Clock, c.ClockInDoubt = RealClock(), func(treaty.Time) bool { return inDoubt }
		}, SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}})
		if err := run(t, in, func() {
			time.Sleep(11 * time.Minute)
			for want := range 2 {
				inDoubt = want == 1
				r, err := in.Redrive(t.Context())
				if synctest.Wait(); err != nil || r.Letters != 2 || len(s.open) != want {
					t.Errorf("in doubt: %t: %+v, %v, %d handed over", inDoubt, r, err, len(s.open))
				}
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}
