package sensorio

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

func sensors(s ...treaty.SensorID) []treaty.SensorID { return s }

// Would catch two sources that may both report for one sensor, and a refusal of lists that do not overlap.
func TestCheckClaims(t *testing.T) {
	for _, c := range []struct {
		name string
		in   []SourceConfig
		want string
	}{
		{"apart", []SourceConfig{
			{ID: "a", Sensors: sensors("x:1", "y*")},
			{ID: "b", Sensors: sensors("x:2")},
			{ID: "open"},
		}, ""},
		{"same", []SourceConfig{{ID: "a", Sensors: sensors("x:1")}, {ID: "b", Sensors: sensors("x:1")}}, `source "b" claims sensor "x:1", which source "a"`},
		{"within", []SourceConfig{{ID: "a", Sensors: sensors("x:*")}, {ID: "b", Sensors: sensors("x:1")}}, `as "x:*"`},
		{"around", []SourceConfig{{ID: "a", Sensors: sensors("x:1")}, {ID: "b", Sensors: sensors("x*")}}, "only one source"},
		{"peers", []SourceConfig{{ID: "a", Bindings: []Binding{{"p", sensors("x:1")}, {"q", sensors("x:1")}}}}, `peer "q" of source "a"`},
		{"said twice", []SourceConfig{{ID: "a", Sensors: sensors("x:1", "x:1")}}, ""},
	} {
		err := CheckClaims(c.in)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
}

// Would catch a sensor that is accepted from a source without a list, or from another peer, although it is claimed
// elsewhere.
func TestClaimsAtRunTime(t *testing.T) {
	all := []SourceConfig{
		{ID: "guarded", Sensors: sensors("acoustic:1"), Bindings: []Binding{{"CN=seven", sensors("acoustic:7*")}}},
		{ID: "open"},
	}
	bindClaims(all)
	for _, c := range []struct {
		source int
		peer   string
		sensor treaty.SensorID
		want   error
	}{
		{0, "anybody", "acoustic:1", nil},
		{0, "CN=seven", "acoustic:71", nil},
		{0, "CN=eight", "acoustic:71", ErrClaimed},
		{0, "CN=seven", "acoustic:2", ErrIdentity},
		{1, "", "acoustic:2", nil},
		{1, "", "acoustic:1", ErrClaimed},
		{1, "CN=seven", "acoustic:7", ErrClaimed},
	} {
		d := detection(1)
		d.Sensor = c.sensor
		raw := Raw{Peer: c.peer, Recv: d.Time.Value.Add(time.Second)}
		if err := checkPolicy(&all[c.source], time.Second, &raw, &d); !errors.Is(err, c.want) {
			t.Errorf("%s from %q through %s: %v, want %v", c.sensor, c.peer, all[c.source].ID, err, c.want)
		}
	}
}

// BenchmarkClaims measures the cost, for each detection, of a list of 10,000 sensors.
func BenchmarkClaims(b *testing.B) {
	c := SourceConfig{ID: "a"}
	for i := range 10_000 {
		c.Sensors = append(c.Sensors, treaty.SensorID(fmt.Sprintf("acoustic:%d", i)))
	}
	all := []SourceConfig{c}
	bindClaims(all)
	b.ReportAllocs()
	for b.Loop() {
		if err := all[0].speaksFor("", "acoustic:9999"); err != nil {
			b.Fatal(err)
		}
	}
}
