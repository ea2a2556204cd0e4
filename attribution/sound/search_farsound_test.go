package sound

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// ducted is a gun that the whole line hears, as under an inversion.
var ducted = worldtest.Source{Level: 185, Period: 0.05, Reach: 60_000}

// watchedLine returns 30 km of line, whose microphones state a range of 8 km, and a Finder for it.
func watchedLine(seed uint64) (*worldtest.World, *Finder) {
	w := worldtest.New(seed, 4, 120, 30_000, 3500)
	w.Weather(8000)
	return w, New(treatytest.New(4).Net.Accord, DefaultParams())
}

func eventsIn(j *Finder, w *worldtest.World) []event.Event {
	return j.Events(j.Prepare(event.Sort(w.Evidence)))
}

// near returns a predicate for the events within a distance of a place.
func near(w *worldtest.World, x, y, metres float64) func(event.Event) bool {
	return func(e event.Event) bool {
		v := w.Frame.Local(e.Position)
		return math.Hypot(v[0]-x, v[1]-y) < metres
	}
}

// A gun far beyond the microphones' range is heard by all of them. Would catch events that are made of its sound, and
// the loss of a real shot that is fired while that sound passes.
func TestFarSoundIsNoEvent(t *testing.T) {
	phantoms := 0
	for seed := range uint64(4) {
		w, j := watchedLine(seed)
		w.Shoot(-15_000, 20_000, 10, ducted, nil)
		w.Shoot(0, 2500, 80, worldtest.Source{Level: 166, Period: 0.019, Reach: 4000}, nil)
		w.Clutter(100, 200)
		events := eventsIn(j, w)
		if !slices.ContainsFunc(events, near(w, 0, 2500, 200)) {
			t.Errorf("seed %d: the near shot is lost", seed)
		}
		for _, e := range slices.DeleteFunc(events, near(w, 0, 2500, 200)) {
			if len(e.Members) >= 2*MinArrivals {
				phantoms++
			}
		}
	}
	if phantoms > 1 {
		t.Errorf("%d events of eight arrivals or more, at which nothing happened", phantoms)
	}
}

// One nation reports a front that passes the honest microphones just as they hear a real shot. Would catch a liar who
// hides a shot as far sound.
func TestInventedFrontHidesNoShot(t *testing.T) {
	w, j := watchedLine(1)
	for i := range w.At { // the honest nations stand close together, so that a far source fits their arrivals too
		if i%4 > 0 && i < 12 {
			w.At[i] = ground.Vec{100 * float64(i-6), 700 * float64(i%3), 0}
		}
	}
	w.Evidence = nil
	w.Weather(8000)
	arrive := func(i int, y, t float64) {
		w.Arrival(i, t+math.Hypot(w.At[i][0], w.At[i][1]-y)/speedOfSound(w.Temp), treaty.ClassLaunch, 100, 0.05)
	}
	for i := range w.At {
		if i%4 == 0 {
			arrive(i, 25_000, 100-22_000/speedOfSound(w.Temp))
		} else if i < 12 {
			arrive(i, 3000, 100)
		}
	}
	if !slices.ContainsFunc(eventsIn(j, w), near(w, 0, 3000, 1000)) {
		t.Error("the shot is lost")
	}
}

// Radars track a far gun's shell, and acoustic arrays take the bearing of its sound. Would catch a review that replaces
// the radars' location with a chance fit of that sound.
func TestFarSoundDoesNotMoveTrackedLaunch(t *testing.T) {
	for seed := range uint64(3) {
		w, j := watchedLine(seed)
		gun := ground.Vec{0, 18_000, 0}
		w.Shoot(gun[0], gun[1], 10, ducted, nil)
		for i, e := range w.Evidence {
			if d := e.Detection; d.Arrival != nil && i%10 == 0 {
				d.Arrival.BackAzimuth = new(worldtest.Angle(w.Frame.Local(d.Pose.Position), gun, 0, 0.03))
			}
		}
		for nation := range 3 {
			w.Radar(nation, ground.Vec{4000 * float64(nation-1), -5000, 0}, gun, 10, 700, 0.7, math.Pi, 6)
		}
		m := j.Prepare(event.Sort(w.Evidence))
		events, atGun := j.Events(m), near(w, gun[0], gun[1], 500)
		i := slices.IndexFunc(events, atGun)
		if i < 0 {
			t.Fatalf("seed %d: the launch is not found", seed)
		}
		q := m.Review(&events[i])
		if shot := q.Locate(); shot == nil || !atGun(shot.Event()) {
			t.Errorf("seed %d: the review has lost or moved the launch", seed)
		}
	}
}

// Two tracked launches share a listener's report, which is vague in time. The second launch is fitted again without it.
// Would catch that fit failing because its first measurement is a bearing.
func TestLaunchSurvivesLossOfAReport(t *testing.T) {
	for seed := range uint64(6) {
		w, j := watchedLine(seed)
		guns := []ground.Vec{{0, 14_000, 0}, {0, 22_000, 0}}
		listen := func(nation int, from, gun ground.Vec, at float64) {
			w.Witness(nation, from, at, 30, treaty.ModalityHuman, func(d *treaty.Detection) {
				d.Class = treaty.ClassLaunch
				d.Human = &treaty.HumanReport{Observation: "HEARD", Azimuth: new(worldtest.Angle(from, gun, 0, 0.02))}
			})
		}
		listen(3, ground.Vec{}, guns[0], 60)
		for i, gun := range guns {
			at := 10 + 60*float64(i)
			for nation := range 3 {
				w.Radar(nation, ground.Vec{4000 * float64(nation-1), -5000, 0}, gun, at, 700, 0.7, math.Pi, 6)
				listen(nation, ground.Vec{12_000 + 500*float64(nation), 0, 0}, gun, at+50)
			}
		}
		events := eventsIn(j, w)
		for _, gun := range guns {
			if !slices.ContainsFunc(events, near(w, gun[0], gun[1], 500)) {
				t.Errorf("seed %d: the launch at %v is lost", seed, gun)
			}
		}
	}
}
