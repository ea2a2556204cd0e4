package sensorio

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// statusOf returns a REAL status of a sensor whose name starts with its modality.
func statusOf(t *testing.T, sensor string, s treaty.SensorStatus) []byte {
	d := detection(1)
	modality, _, _ := strings.Cut(sensor, ":")
	if err := d.Modality.UnmarshalText([]byte(modality)); err != nil {
		t.Fatal(err)
	}
	s.System, d.Time.Value, d.NativeID = "OK", treaty.TimeOf(time.Now()), ""
	d.Sensor, d.Mode, d.Arrival, d.Status = treaty.SensorID(sensor), treaty.ModeReal, nil, &s
	return line(t, d)
}

func inventoryOf(t *testing.T, entries ...string) *inventory.Inventory {
	inv, err := inventory.Parse([]byte("sensors:\n"+strings.Join(entries, "\n")), nil)
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

func microphone(name, more string) string {
	return fmt.Sprintf(`- {sensor: "acoustic:%s", modality: acoustic, lat: 48, lon: 37, pose_sigma_m: 1, %s}`,
		name, more)
}

// Would catch a sensor that gives no coverage or is believed anywhere without an alarm, an alarm about a sensor that
// needs nothing, and a suggested line that does not end the alarm, or ends it without giving coverage.
func TestUnlisted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		take := func(entries []string) (*Intake, map[treaty.SensorID]int64) {
			inv, exercise := inventoryOf(t, entries...), detection(1)
			exercise.Sensor, exercise.Mode = "acoustic:exercise", treaty.ModeExercise
			f := &feed{lines: [][]byte{
				statusOf(t, "acoustic:new", treaty.SensorStatus{}),
				statusOf(t, "acoustic:new, ranged", treaty.SensorStatus{RangeM: 4000}),
				statusOf(t, "acoustic:placed", treaty.SensorStatus{}),
				statusOf(t, "acoustic:ranged", treaty.SensorStatus{RangeM: 4000}),
				statusOf(t, "acoustic:complete", treaty.SensorStatus{RangeM: 3000}),
				statusOf(t, "acoustic:clock", treaty.SensorStatus{Clock: "LOCKED"}),
				statusOf(t, "acoustic:mobile", treaty.SensorStatus{}),
				statusOf(t, "seismic:new", treaty.SensorStatus{}),
				statusOf(t, "camera:passing", treaty.SensorStatus{}),
				line(t, exercise),
			}}
			var s sealing
			in := intake(t, openLog(t, vfs.NewMem()), s.hand, func(c *IntakeConfig) { c.Inventory = inv },
				SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, Inventory: inv})
			if err := run(t, in, func() {}); err != nil || len(s.open) != len(f.lines) {
				t.Fatalf("%d detections, %v", len(s.open), err)
			}
			ranges := map[treaty.SensorID]int64{}
			for _, d := range s.open {
				if d.Status != nil && d.Status.RangeM > 0 {
					ranges[d.Sensor] = d.Status.RangeM
				}
			}
			return in, ranges
		}
		entries := []string{
			microphone("ranged", ""), microphone("complete", "hears: 9km"), microphone("clock", "hears: 9km"),
			microphone("mobile", "mobile: true"),
		}
		in, _ := take(append(entries, microphone("placed", "")))
		var names []string
		for _, u := range in.Stats().Unlisted {
			names = append(names, string(u.Sensor))
			entries = append(entries, strings.Replace(u.Entry, "RANGE", "7km", 1))
		}
		want := []string{"acoustic:clock", "acoustic:new", "acoustic:new, ranged", "acoustic:placed", "seismic:new"}
		if !slices.Equal(names, want) {
			t.Errorf("unlisted: %q, want %q", names, want)
		}

		in, ranges := take(entries)
		if got := in.Stats().Unlisted; !slices.Equal(got, []Unlisted{{Sensor: "acoustic:clock"}}) {
			t.Errorf("with the suggested lines: %v", got)
		}
		const sealed = "map[acoustic:complete:3000 acoustic:new:7000 acoustic:new, ranged:4000 acoustic:placed:7000 " +
			"acoustic:ranged:4000]"
		if fmt.Sprint(ranges) != sealed {
			t.Errorf("sealed ranges: %v", ranges)
		}
		if time.Sleep(unlistedFor + time.Second); len(in.Stats().Unlisted) > 0 {
			t.Error("a removed sensor keeps its alarm")
		}
	})
}

// Would catch a microphone that is credited with the inventory's whole range, in all directions, because it does not
// repeat in every status that it hears less.
func TestStatedRangeLimitsTheInventory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inv := inventoryOf(t, microphone("storm", "hears: 9km"), microphone("wall", "hears: 9km"))
		east := []treaty.Sector{{BeginUrad: 1_000_000, WidthUrad: 1_000_000, RangeM: 5000}}
		f := &feed{lines: [][]byte{
			statusOf(t, "acoustic:storm", treaty.SensorStatus{RangeM: 2000}),
			statusOf(t, "acoustic:wall", treaty.SensorStatus{Sectors: east}),
		}}
		time.Sleep(time.Second)
		f.lines = append(f.lines,
			statusOf(t, "acoustic:storm", treaty.SensorStatus{}), statusOf(t, "acoustic:wall", treaty.SensorStatus{}))
		var s sealing
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, func(c *IntakeConfig) { c.Inventory = inv },
			SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, Inventory: inv})
		err := run(t, in, func() {})
		var ranges []int64
		for _, d := range s.open {
			ranges = append(ranges, d.Status.RangeM)
		}
		if err != nil || !slices.Equal(ranges, []int64{2000, 0, 2000, 0}) {
			t.Errorf("sealed ranges: %v, %v", ranges, err)
		}
	})
}

// savedPositions is a PositionStore in memory.
type savedPositions struct{ b []byte }

func (s *savedPositions) Load() ([]byte, error) { return s.b, nil }
func (s *savedPositions) Save(b []byte) error   { s.b = b; return nil }

// Would catch an outage of the node that looks like quiet because the source's configuration has no positions, and a
// gap for a sensor of another source.
func TestLearnedStations(t *testing.T) {
	memory := filepath.Join(t.TempDir(), "w.heard")
	synctest.Test(t, func(t *testing.T) {
		positions := &savedPositions{}
		gaps := func(sensors []treaty.SensorID, lines ...[]byte) (of []treaty.SensorID) {
			var s sealing
			w, other := newWire(), &feed{lines: [][]byte{statusOf(t, "acoustic:other", treaty.SensorStatus{})}}
			in := intake(t, openLog(t, vfs.NewMem()), s.hand, func(c *IntakeConfig) { c.Positions = positions },
				SourceConfig{ID: "other", Source: other, Decoder: NDJSON{}, LearnsStations: true},
				SourceConfig{
					ID: "w", Source: w, Decoder: NDJSON{}, Live: &Live{Memory: memory}, LearnsStations: true,
					Sensors: sensors, Inventory: inventoryOf(t, microphone("listed", "")),
				})
			err := run(t, in, func() {
				for _, l := range lines {
					w.in <- l
				}
				time.Sleep(10 * time.Second)
			})
			if err != nil || in.Stats().DeadLetters > 0 {
				t.Fatalf("%v, %+v", err, in.Stats())
			}
			for _, d := range s.open {
				if d.Gap != nil && d.Modality == treaty.ModalityAcoustic && d.Pose == detection(1).Pose {
					of = append(of, d.Sensor)
				}
			}
			time.Sleep(time.Hour)
			return slices.Compact(slices.Sorted(slices.Values(of)))
		}
		both := []treaty.SensorID{"acoustic:listed", "acoustic:new"}
		gaps(both, statusOf(t, "acoustic:listed", treaty.SensorStatus{}),
			statusOf(t, "acoustic:new", treaty.SensorStatus{}))
		for _, c := range []struct{ identity, want []treaty.SensorID }{
			{both, both}, {nil, both}, {both[1:], both[1:]},
		} {
			if got := gaps(c.identity); !slices.Equal(got, c.want) {
				t.Errorf("identity %v: gaps of %v, want %v", c.identity, got, c.want)
			}
		}
	})
}
