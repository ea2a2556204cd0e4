package sensorio

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio/inventory"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Would catch a reported position that is accepted although it contradicts the inventory, a refusal that loses the
// detection or is not counted, and a refusal that persists after the entry was corrected.
func TestPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listed := func(lat string) *inventory.Inventory {
			inv, err := inventory.Parse([]byte(`sensors: [{sensor: "acoustic:1", modality: acoustic, lat: `+lat+`, lon: 37, pose_sigma_m: 1}]`), nil)
			if err != nil {
				t.Fatal(err)
			}
			return inv
		}
		l, reg := openLog(t, vfs.NewMem()), prometheus.NewRegistry()
		other := detection(2)
		other.Sensor = "acoustic:2" // not in the inventory
		source := SourceConfig{
			ID: "a", Source: &feed{lines: [][]byte{line(t, detection(1)), line(t, other)}}, Decoder: NDJSON{},
			Inventory: listed("48.01"),
		}
		var s sealing
		in := intake(t, l, s.hand, func(c *IntakeConfig) { c.Registerer = reg }, source)
		if err := run(t, in, func() {}); err != nil {
			t.Fatal(err)
		}
		if len(s.open) != 1 || s.open[0].Sensor != "acoustic:2" || in.Stats().DeadLetters != 1 {
			t.Fatalf("%+v, %+v", s.open, in.Stats())
		}
		if err := l.Letters(func(m rawlog.Letter) error {
			if !strings.Contains(m.Reason, "1112 m from 48.010000,37.000000, and at most 10 m fit both errors") {
				t.Error(m.Reason)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		families, err := reg.Gather()
		if err != nil {
			t.Fatal(err)
		}
		counted := false
		for _, f := range families {
			for _, m := range f.Metric {
				for _, label := range m.Label {
					counted = counted || f.GetName() == "sensorio_rejected_total" && label.GetValue() == "place" &&
						m.Counter.GetValue() == 1
				}
			}
		}
		if !counted {
			t.Error("no metric counts it")
		}
		source.Source, source.Inventory = nil, listed("48.00001")
		in = intake(t, l, s.hand, nil, source)
		if done, err := in.Redrive(t.Context()); err != nil || done.Again != 1 {
			t.Errorf("%+v, %v", done, err)
		}
		if err := run(t, in, func() {}); err != nil {
			t.Fatal(err)
		}
		if n := len(s.open); n == 0 || s.open[n-1].Sensor != treaty.SensorID("acoustic:1") {
			t.Errorf("%+v", s.open)
		}
	})
}
