package sapient

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch a lost sub-class or confidence, and an unconfigured class that Unused does not list.
func TestSubClasses(t *testing.T) {
	t.Parallel()
	level := func(field protowire.Number) func(string, float32, ...[]byte) []byte {
		return func(name string, p float32, subs ...[]byte) []byte {
			if p != 0 {
				subs = append(subs, flt(2, p))
			}
			return msg(field, append(subs, str(1, name))...)
		}
	}
	top, sub, subSub := level(11), level(3), level(4)
	d := decoder(func(n *Node) {
		n.Confidence = treaty.Certain
		n.Classes = map[string]treaty.EventClass{
			"Air/Quad": treaty.ClassUAV, "Air/Wing": treaty.ClassUAV, "Land": treaty.ClassVehicle,
			"Land/Tracked/Tank": treaty.ClassTank,
		}
	})
	for _, c := range []struct {
		parts        [][]byte
		want, unused string
	}{
		{[][]byte{top("AIR", 0.8, sub("quad ", 0))}, "UAV 800000", ""},
		{[][]byte{top("Air", 0.9, sub("Quad", 0.3), sub("Wing", 0.4))}, "UAV 700000", ""},
		{[][]byte{top("Air", 0.3, sub("Quad", 0)), top("Air", 0.4, sub("Wing", 0))}, "UAV 700000", ""},
		{[][]byte{top("Air", 0.6, sub("Quad", 1))}, "UAV 600000", ""},
		{[][]byte{top("Air", 0, sub("Quad", 0.8)), top("Land", 0.2)}, "UAV 800000", ""},
		{[][]byte{top("Air", 1, sub("Quad", 0.4))}, "UNDETERMINED 1000000", ""},
		{[][]byte{top("Land", 1, sub("Tracked", 0, subSub("Tank", 0.7)))}, "TANK 700000", ""},
		{[][]byte{top("Land", 0, sub("Tracked", 0, subSub("Tank", 0.2)))}, "VEHICLE 800000", ""},
		{[][]byte{top("Air", 1, sub("Kite", 0))}, "UNDETERMINED 1000000", `class "Air/Kite" (add it to classes)`},
		{[][]byte{top("Land", 1, sub("Tracked", 85))}, "VEHICLE 1000000", `an unreadable sub-class of "Land"`},
		{[][]byte{msg(19), msg(40)}, "UNDETERMINED 1000000", "enu_velocity, field 40 of a report"},
	} {
		raw := sensorio.Raw{Bytes: detection(append(c.parts, rb(1, 1, 10))...)}
		ds, err := d.Decode(raw)
		if err != nil || len(ds) != 1 {
			t.Fatalf("%q: %v, %v", c.parts, ds, err)
		}
		got, unused := fmt.Sprintf("%s %d", ds[0].Class, ds[0].Confidence), strings.Join(d.Unused(raw), ", ")
		if got != c.want || unused != c.unused {
			t.Errorf("%q: %s, unused %q; want %s, %q", c.parts, got, unused, c.want, c.unused)
		}
	}
}

// Would catch a jammed sensor that is reported healthy because its system field is OK.
func TestStatusLevel(t *testing.T) {
	t.Parallel()
	for level, want := range map[uint64]string{2: "OK", 3: "WARNING", 4: "WARNING"} {
		entry := msg(11, num(1, level), str(3, "jamming"), num(4, 2))
		ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: wrap(msg(6, str(1, ulid), num(2, 1), entry))})
		if err != nil || len(ds) != 1 || ds[0].Status.System != want {
			t.Errorf("level %d: %+v, %v, want %s", level, ds, err, want)
		}
	}
}
