package sapient

import (
	"bytes"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// registration returns a registration with the given UTM zone, which may be empty, and latency.
func registration(zone string, latency float32) []byte {
	return wrap(msg(4, msg(1, num(1, 6)), str(2, ICD), msg(6, msg(1, num(1, 4), flt(3, 10))),
		msg(7, msg(5, num(1, 4), flt(3, latency)), msg(10, msg(1, num(1, 5), num(3, 1), str(5, zone))))))
}

// statusAt returns a status report with the node's position, in UTM or degrees.
func statusAt(system uint64, x, y float64, more ...[]byte) []byte {
	at := msg(7, bytes.Join(append(more, dbl(1, x), dbl(2, y), num(7, system), num(8, 1)), nil))
	return wrap(msg(6, str(1, ulid), num(2, 1), num(3, 1), str(5, "Default"), at))
}

// last decodes the messages as one file, and returns the detection of the last one.
func last(t *testing.T, change func(*Node), messages ...[]byte) (treaty.Detection, error) {
	t.Helper()
	var stream []byte
	for _, m := range messages {
		var err error
		if stream, err = AppendFrame(stream, m); err != nil {
			t.Fatal(err)
		}
	}
	var ds []treaty.Detection
	var failed error
	for c := Cut(bytes.NewReader(stream)); ; {
		p, err := c.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		ds, failed = decoder(change).Decode(sensorio.Raw{Bytes: p.Bytes, MediaType: p.MediaType})
	}
	if len(ds) != 1 {
		return treaty.Detection{}, failed
	}
	return ds[0], failed
}

func near(t *testing.T, what string, got treaty.Position, lat, lon float64) {
	t.Helper()
	if a, o := got.Degrees(); math.Abs(a-lat) > 1e-5 || math.Abs(o-lon) > 1e-5 {
		t.Errorf("%s: %.6f %.6f, want %.6f %.6f", what, a, o, lat, lon)
	}
}

// Would catch an error of 450 km in position or 4.5 degrees in azimuth when a node near 36 E uses the neighbouring UTM
// zone. The position is that of TestUTM, mirrored about the central meridian.
func TestZones(t *testing.T) {
	border := func(n *Node) { n.Pose.Position = treaty.Position{LatE7: 48e7, LonE7: 361e6} } // zone 37 begins at 36 E
	// These coordinates are 48 N 34.25 E in zone 36, and 48 N 40.25 E in zone 37.
	const x, y = 1_000_000 - 406_756.3845, 5_317_056.1565
	place := detection(msg(6, dbl(1, x), dbl(2, y), num(7, 5), num(8, 1)))
	for name, before := range map[string][][]byte{"registered": {registration("36N", 0)}, "not heard": nil} {
		d, err := last(t, border, append(before, place)...)
		if err != nil {
			t.Fatal(err)
		}
		near(t, name, d.Location.Position, 48, 34.25)
	}
	// The expected grid convergence is atan(tan(36.1 - central meridian) sin 48).
	for zone, want := range map[string]float64{"": -2.156, "37N": -2.156, "36N": 2.304} {
		d, err := last(t, border, registration(zone, 0), detection(rb(1, 3, 100)))
		if err != nil || math.Abs(deg(d.Bearing.Azimuth.Urad)-100-want) > 0.001 {
			t.Errorf("grid north of zone %q: %.4f, %v, want %.4f", zone, deg(d.Bearing.Azimuth.Urad)-100, err, want)
		}
	}
}

// Would catch a mobile radar that keeps its configured position after moving, and a surveyed position that GNSS noise
// replaces.
func TestNodeMoves(t *testing.T) {
	report := detection(rb(1, 1, 90))
	for name, c := range map[string]struct {
		status   []byte
		lat, lon float64
		sigma    int64
	}{
		"moved":       {statusAt(1, 37.9, 48.1), 48.1, 37.9, 10_000},
		"moved, grid": {statusAt(5, 412345.5, 5321000.25, str(9, "37N")), 48.036269, 37.824103, 10_000},
		"noise":       {statusAt(1, 37.7501, 48.0001), 48, 37.75, 1500},
		"no fix":      {statusAt(1, 0, 0), 48, 37.75, 1500},
	} {
		for what, messages := range map[string][][]byte{
			"status": {c.status},
			"report": {c.status, registration("", 0), report},
		} {
			d, err := last(t, nil, messages...)
			if err != nil || d.Pose.SigmaMm != c.sigma {
				t.Errorf("%s: %s: %+v, %v", name, what, d.Pose, err)
			}
			near(t, name+": "+what, d.Pose.Position, c.lat, c.lon)
		}
	}
	if d, err := last(t, nil, statusAt(1, 48, 37.75)); err == nil || d.Status == nil || !strings.Contains(err.Error(), "node_location") {
		t.Errorf("x and y mixed up: %+v, %v", d, err)
	}
	if d, err := last(t, nil, statusAt(1, 48, 37.75), report); err == nil {
		t.Errorf("a report from nobody knows where: %+v", d)
	}
}

// Would catch the end of a track that counts as another sighting, and a time sigma that ignores the node's latency.
func TestStateAndLatency(t *testing.T) {
	good := rb(1, 1, 10)
	for state, want := range map[string]int{"object lost": 0, "lostInView": 0, "LOST": 0, "": 1, "new": 1} {
		ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: detection(str(4, state), good)})
		if err != nil || len(ds) != want {
			t.Errorf("%q: %v %v, want %d", state, ds, err, want)
		}
	}
	d, err := last(t, nil, registration("", 1.5), detection(good))
	if want := time.Duration(math.Sqrt(1.5*1.5/3+0.01*0.01) * 1e9); err != nil || (time.Duration(d.Time.SigmaNs)-want).Abs() > time.Microsecond {
		t.Errorf("sigma %v, %v, want %v", time.Duration(d.Time.SigmaNs), err, want)
	}
}
