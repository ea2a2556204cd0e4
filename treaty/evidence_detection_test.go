package treaty_test

import (
	"errors"
	"strings"
	"testing"

	"truceline/treaty"
)

// Would catch a detection that Check lets into a batch and that no other nation can decode: the whole batch would be
// lost with it.
func TestCheckRefusesWhatPeersCannotDecode(t *testing.T) {
	report := func(change func(*treaty.Detection)) *treaty.Detection {
		d := &treaty.Detection{
			Sensor: "p:1", Modality: treaty.ModalityHuman, Mode: treaty.ModeReal, TimeSource: treaty.TimeManual,
			Class: treaty.ClassExplosion,
			Trust: treaty.TrustManual, Time: treaty.TimeQuantity{Value: 1, SigmaNs: 1}, Pose: treaty.Pose{SigmaMm: 1},
			Human: &treaty.HumanReport{Means: "PATROL", Observation: "HEARD", CountMin: 1, CountMax: 1},
		}
		change(d)
		return d
	}
	if d := report(func(*treaty.Detection) {}); d.Check() != nil || treaty.Decode(treaty.Encode(d), treaty.MaxDetection, new(treaty.Detection)) != nil {
		t.Fatalf("a good report is refused: %v", d.Check())
	}
	for name, change := range map[string]func(*treaty.Detection){
		"sensor":    func(d *treaty.Detection) { d.Sensor = "caf\xe9" },
		"native_id": func(d *treaty.Detection) { d.NativeID = "\xff" },
		"weapon":    func(d *treaty.Detection) { d.Human.Weapon = "\xab" },
		"text":      func(d *treaty.Detection) { d.Human.Text = "surrogate \xed\xa0\x80" },
	} {
		d := report(change)
		if treaty.Decode(treaty.Encode(d), treaty.MaxDetection, new(treaty.Detection)) == nil {
			t.Errorf("%s: a peer decodes it, so this test says nothing", name)
		}
		if err := d.Check(); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %v, want that it is malformed", name, err)
		}
	}
}

// Would catch the acceptance of a status or an original that is ambiguous or unbounded.
func TestCheckRefusesMeaningless(t *testing.T) {
	for name, c := range map[string]struct {
		status    treaty.SensorStatus
		originals []treaty.Original
	}{
		"clock":      {status: treaty.SensorStatus{Clock: "locked"}},
		"two ranges": {status: treaty.SensorStatus{RangeM: 1, Sectors: []treaty.Sector{{WidthUrad: 1, RangeM: 1}}}},
		"no width":   {status: treaty.SensorStatus{Sectors: []treaty.Sector{{RangeM: 1}}}},
		"over one turn": {status: treaty.SensorStatus{Sectors: []treaty.Sector{{
			BeginUrad: 6_283_186, WidthUrad: 1,
			RangeM: 1,
		}}}},
		"many sectors":   {status: treaty.SensorStatus{Sectors: make([]treaty.Sector, treaty.MaxSectors+1)}},
		"no value":       {originals: []treaty.Original{{Field: "lat"}}},
		"long value":     {originals: []treaty.Original{{Field: "lat", Value: strings.Repeat("1", treaty.MaxName+1)}}},
		"many originals": {originals: make([]treaty.Original, treaty.MaxOriginals+1)},
	} {
		d := treaty.Detection{
			Sensor: "p:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal, TimeSource: treaty.TimeGNSS,
			Class: treaty.ClassUndetermined,
			Trust: treaty.TrustChannel, Time: treaty.TimeQuantity{Value: 1, SigmaNs: 1}, Pose: treaty.Pose{SigmaMm: 1},
			Status: &treaty.SensorStatus{},
		}
		if err := d.Check(); err != nil {
			t.Fatal(err)
		}
		d.Status, d.Originals = &c.status, c.originals
		if err := d.Check(); !errors.Is(err, treaty.ErrMalformed) && !errors.Is(err, treaty.ErrTooLarge) {
			t.Errorf("%s: %v, want a refusal", name, err)
		}
	}
}

// Would catch an original that invalidates its detection or is truncated without a mark, and two copies of a detection
// that overwrite each other's originals.
func TestAddOriginal(t *testing.T) {
	d := treaty.Detection{
		Sensor: "p:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal, TimeSource: treaty.TimeGNSS,
		Class: treaty.ClassUndetermined,
		Trust: treaty.TrustChannel, Time: treaty.TimeQuantity{Value: 1, SigmaNs: 1}, Pose: treaty.Pose{SigmaMm: 1},
		Status: &treaty.SensorStatus{},
	}
	for said, want := range map[string]string{
		"500 m": "500 m", "": "", "\xff": "", "5\x005": "", strings.Repeat("\xbf", 100): "",
		"x" + strings.Repeat("é", 31) + "y": "x" + strings.Repeat("é", 31) + "y",
		strings.Repeat("é", 33):             strings.Repeat("é", 30) + "…", strings.Repeat("x", 65): strings.Repeat("x", 61) + "…",
	} {
		x := d
		x.AddOriginal(treaty.Original{Field: "time", Value: said})
		if err := x.Check(); err != nil || len(x.Originals) != min(1, len(want)) || want != "" && x.Originals[0].Value != want {
			t.Errorf("%q: %v, %v, want %q", said, x.Originals, err, want)
		}
	}
	for i := range treaty.MaxOriginals + 1 {
		a, b := d, d
		a.AddOriginal(treaty.Original{Field: "time", Value: "a"})
		b.AddOriginal(treaty.Original{Field: "time", Value: "b"})
		if err := a.Check(); err != nil || len(a.Originals) != min(i+1, treaty.MaxOriginals) || i < treaty.MaxOriginals && a.Originals[i].Value != "a" {
			t.Fatalf("%d: %v, %v", i, a.Originals, err)
		}
		d = a
	}
}
