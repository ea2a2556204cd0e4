package scenario

import (
	"math"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

func parseLike(like, more string) (*Scenario, error) {
	return Parse([]byte("name: test\nlike: " + like + "\n" + more))
}

func playLike(t *testing.T, like, more string) (all []treaty.Detection) {
	t.Helper()
	s, err := parseLike(like, more)
	if err != nil {
		t.Fatal(err)
	}
	for _, feed := range play(t, s, 4).Feed {
		for _, f := range feed {
			all = append(all, f.Detection)
		}
	}
	return all
}

// TestConditionsRefused catches an impossible condition that is accepted, or whose error does not name its key.
func TestConditionsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"sounding: [{height_m: 0}]":                            "number of levels is 1",
		"sounding: [{height_m: 180}, {height_m: 900}]":         "sounding 0: height_m 180",
		"sounding: [{height_m: 0}, {height_m: 0}]":             "sounding 1: height_m 0",
		"sounding: [{temp_c: 283}, {height_m: 900}]":           "temp_c 283",
		"sounding: [{wind_east_ms: 40}, {height_m: 900}]":      "sounding 0: the wind is 40",
		"sounding: [{}, {height_m: 900, wind_north_ms: .nan}]": "sounding 1: the wind is NaN",
		"noise: {shock_waves: true}":                           "use marked or launch",
		"sensors: {weapon_radar_duty: 25}":                     "sensors.weapon_radar_duty is 25",
		"sensors: {air_mast_m: -6}":                            "sensors.air_mast_m is -6",
		"tree_belts: {height_m: 12, every_m: 700}":             "needs sensors.air_mast_m",
		"tree_belts: {height_m: 12}":                           "tree_belts.every_m is 0",
		"tree_belts: {every_m: 700}":                           "tree_belts.height_m is 0",
	} {
		if _, err := parseLike("night", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

// TestMachCone catches a shock wave from the wrong point of a trajectory, of the wrong strength, or where none can be.
func TestMachCone(t *testing.T) {
	level := func(mach float64) (path []vec) {
		for i := range 200 {
			path = append(path, vec{x: float64(i) * flightStep * mach * soundSpeed(still.TempC)})
		}
		return path
	}
	shell, path := projectiles[KindArtillery], level(2)
	// At Mach 2 the wave leaves at 60 degrees to the flight. By hand, Whitham's formulae give 33.8 Pa and 7.8 ms.
	w, ok := shell.boomAt(path, vec{x: 5000, y: 2000}, still)
	if !ok || math.Abs(path[w.step].x-(5000-2000/math.Tan(60*deg))) > 70 || math.Abs(w.level-124.6) > 0.3 ||
		math.Abs(w.periodS-0.0078) > 0.0002 {
		t.Errorf("2 km beside the flight: %+v, %t", w, ok)
	}
	if _, ok := shell.boomAt(path, vec{x: 1000, y: 2000}, still); ok {
		t.Error("a shock wave beside the gun")
	}
	if _, ok := shell.boomAt(level(0.95), vec{x: 5000, y: 20}, still); ok {
		t.Error("a shock wave of a subsonic round")
	}
}

// TestShockWaves catches shock waves that are missing, are reported with the wrong phase, or follow the muzzle blast.
func TestShockWaves(t *testing.T) {
	const shot = `
duration: 2m
events: [{id: gun, kind: artillery, side: A, at: 5s, along_km: 14, off_m: 12000, impact_along_km: 14, impact_off_m: 9000}]
noise: {false_per_hour: 0, gusts: 0, convoys: 0, shock_waves: `
	s := Default()
	gun, fired := s.Terms.at(s.Terms.toPlane(14, 12_000)), treaty.TimeOf(s.Start.Add(5*time.Second))
	for setting, want := range map[string]treaty.Phase{
		`""`: 0, "marked": treaty.PhaseShockWave, "launch": treaty.PhaseMuzzleBlast,
	} {
		early, right := 0, 0
		for _, d := range playLike(t, "night", shot+setting+"}") {
			if d.Arrival != nil && d.Time.Value.Sub(fired).Seconds() < offset(gun, d.Pose.Position).apart(vec{})/350 {
				early++
				if d.Arrival.Phase == want {
					right++
				}
			}
		}
		if want == 0 && early > 0 || want != 0 && (right < 8 || 4*right < 3*early) {
			t.Errorf("shock_waves: %s: %d arrivals precede the muzzle blast, %d with the phase %v", setting, early, right, want)
		}
	}
}

// TestRadarDuty catches weapon radars that track rounds while they are off, or that all switch on together.
func TestRadarDuty(t *testing.T) {
	const fire = `
duration: 100m
events: [{id: m, kind: mortar, side: A, at: 5s, along_km: 14, off_m: 2000, impact_along_km: 14, impact_off_m: 2000, rounds: 50, every: 2m}]
sensors: {acoustic: 4, weapon_radars: 4, weapon_radar_owners: [0, 1, 2, 3], weapon_radar_duty: `
	tracked := func(duty string) (tracks float64, periods int) {
		seen := map[int64]bool{}
		for _, d := range playLike(t, "night", fire+duty+"}") {
			if d.Trajectory != nil {
				tracks++
				seen[int64(d.Time.Value)/int64(transmitPeriod)] = true
			}
		}
		return tracks, len(seen)
	}
	always, _ := tracked("0")
	if quarter, periods := tracked("0.25"); always < 100 || math.Abs(quarter/always-0.25) > 0.08 || periods < 25 {
		t.Errorf("%g tracks in %d of 50 periods, and %g if the radars always transmit", quarter, periods, always)
	}
}

// TestTreeBelts catches a line of sight that passes through trees, or that is blocked where there are none.
func TestTreeBelts(t *testing.T) {
	belts := TreeBelts{HeightM: 12, EveryM: 700}
	for _, c := range []struct {
		a, b   vec
		hidden bool
	}{
		{vec{100, 100, 6}, vec{600, 650, 3}, false}, // in one field
		{vec{100, 100, 6}, vec{800, 100, 3}, true},
		{vec{100, 100, 6}, vec{100, -100, 17}, true}, // 11.5 m at the belt
		{vec{100, 100, 6}, vec{100, -100, 19}, false},
		{vec{-600, 100, 15}, vec{-2100 + 50, 100, 3}, true},
		{vec{-600, 100, 15}, vec{-1400 + 50, 100, 3}, false}, // over the near belt, and before the next
	} {
		if belts.hide(c.a, c.b) != c.hidden || belts.hide(c.b, c.a) != c.hidden {
			t.Errorf("from %v to %v: want hidden %t", c.a, c.b, c.hidden)
		}
	}
	plots := func(more string) (n int) {
		for _, d := range playLike(t, "raid", `
duration: 4m
noise: {clutter: 0}
flights: [{id: d, kind: small-drone, side: A, silent: true, speed_ms: 20,
  path: [{along_km: 14, off_m: 2000, height_m: 8}, {along_km: 14, off_m: -2000, height_m: 8}]}]
`+more) {
			if d.RangeBearing != nil {
				n++
			}
		}
		return n
	}
	const trees = "tree_belts: {height_m: 12, every_m: 700}\nsensors: {air_mast_m: "
	if open, high, low := plots(""), plots(trees+"15}"), plots(trees+"6}"); !(open > high && high > 2*low && low > 0) {
		t.Errorf("%d plots in the open, %d behind trees from 15 m, and %d from 6 m", open, high, low)
	}
}
