package cover_test

import (
	"testing"
	"time"

	"truceline/attribution/cover"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a microphone that counts although it misses nearby shots or reports only unrelated sounds; one that is
// rated deaf on shots that were too distant, few or quiet; and one that never recovers.
func TestDeaf(t *testing.T) {
	net, ears, now := treatytest.New(4).Net, cover.NewEars(), noon
	device := func(name treaty.SensorID) cover.Device { return cover.Device{Nation: 1, Sensor: name} }
	all := []cover.Microphone{
		{Device: device("good"), At: at(net, 70, 500), ReachM: 9000},
		{Device: device("deaf"), At: at(net, 70, 500), ReachM: 9000},
		{Device: device("far"), At: at(net, 76, 500), ReachM: 9000},
		{Device: device("weak"), At: at(net, 70, 500), ReachM: 900},
	}
	shots := func(n int, class treaty.EventClass, heard ...treaty.SensorID) {
		for range n {
			now = now.Add(time.Minute)
			for _, name := range []treaty.SensorID{"good", "deaf"} {
				d := status(string(name), now.Add(20*time.Second), all[0].At, 0) // an unrelated sound
				for _, h := range heard {
					if h == name {
						d.Time.Value = now.Add(2940 * time.Millisecond) // travel time over 1 km
					}
				}
				d.Status, d.Arrival = nil, &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast}
				ears.Hear(1, d)
			}
			ears.Shot(all, at(net, 71, 500), now, class)
			ears.Forget(now)
		}
	}
	check := func(when string, deaf bool) {
		t.Helper()
		if ears.Deaf(device("deaf")) != deaf {
			t.Errorf("%s: deaf %v", when, !deaf)
		}
		for _, other := range []treaty.SensorID{"good", "far", "weak", "unknown"} {
			if ears.Deaf(device(other)) {
				t.Errorf("%s: %s is taken for deaf", when, other)
			}
		}
	}
	shots(4, treaty.ClassArtillery, "good")
	check("after four shots", false)
	shots(1, treaty.ClassThunder)
	check("after thunder", false)
	shots(1, treaty.ClassArtillery, "good")
	check("after five shots", true)
	shots(400, treaty.ClassArtillery, "good")
	shots(30, treaty.ClassArtillery, "good", "deaf")
	check("once it is repaired", false)
}
