package sensorio

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

// Would catch a restart that hands over detections that were sealed out of order, or that forgets duplicates.
func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := vfs.NewMem()
		f, s := &feed{}, &sealing{}
		for i := range 10 {
			f.lines = append(f.lines, line(t, detection(i)))
		}
		l := openLog(t, mem)
		in := intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}})
		if err := run(t, in, func() {
			if err := in.Sealed([]treaty.Detection{s.open[0], s.open[4], s.open[9]}); err != nil {
				t.Fatal(err)
			}
		}); err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		// The sensor missed the acknowledgement, and resends its last line and one that is already sealed.
		again, s2 := &feed{lines: [][]byte{f.lines[8], f.lines[0]}}, &sealing{}
		in = intake(t, openLog(t, mem), s2.hand, nil, SourceConfig{ID: "a", Source: again, Decoder: NDJSON{}})
		if err := run(t, in, func() {}); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, d := range s2.open {
			got = append(got, d.NativeID)
		}
		if want := []string{"1", "2", "3", "5", "6", "7", "8"}; !slices.Equal(got, want) {
			t.Errorf("handed over %v, want %v", got, want)
		}
	})
}

// wordy is a decoder whose newer version keeps the source's original wording.
type wordy struct {
	NDJSON
	newer bool
}

func (w wordy) Decode(r Raw) ([]treaty.Detection, error) {
	ds, err := w.NDJSON.Decode(r)
	for i := range ds {
		if w.newer {
			ds[i].AddOriginal(treaty.Original{Field: "time", Value: string(r.Bytes)})
		}
	}
	return ds, err
}

// Would catch evidence that counts twice: sealed before an upgrade, decoded again after it with its originals, and
// sealed again; or one report that came in two spellings.
func TestUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := vfs.NewMem()
		f, s := &feed{}, &sealing{}
		for i := range 3 {
			d := detection(i)
			d.NativeID = ""
			f.lines = append(f.lines, line(t, d))
		}
		l := openLog(t, mem)
		in := intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: wordy{}})
		if err := run(t, in, func() {
			if err := in.Sealed(s.open[1:2]); err != nil {
				t.Fatal(err)
			}
		}); err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		// same detection, new spelling
		again, s2 := &feed{lines: [][]byte{append([]byte{' '}, f.lines[0]...)}}, &sealing{}
		in = intake(t, openLog(t, mem), s2.hand, nil, SourceConfig{ID: "a", Source: again, Decoder: wordy{newer: true}})
		if err := run(t, in, func() {}); err != nil {
			t.Fatal(err)
		}
		if len(s2.open) != 2 || s2.open[0].Time.Value != s.open[0].Time.Value ||
			s2.open[1].Time.Value != s.open[2].Time.Value || len(s2.open[0].Originals) != 1 {
			t.Errorf("handed over %+v", s2.open)
		}
	})
}

// Would catch a checkpoint that grows with every detection that never came through the raw log.
func TestSealedWithoutRaw(t *testing.T) {
	l := openLog(t, vfs.NewMem())
	in := intake(t, l, (&sealing{}).hand, nil, PushSource("http"))
	for i := range 50 {
		if err := in.Sealed([]treaty.Detection{detection(i)}); err != nil {
			t.Fatal(err)
		}
	}
	if c := l.Checkpoint(); len(c.Done) > 0 {
		t.Errorf("%d detections in the checkpoint", len(c.Done))
	}
}
