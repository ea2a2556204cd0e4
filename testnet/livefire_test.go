package testnet

import (
	"os"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
	"truceline/treaty"
)

// Five real nodes must turn real sensors' raw pulses, most of them clutter, into the right verdicts. Would catch code
// that works only on simulated input. By default one test in nine is played. With TRUCELINE_LIVEFIRE=all, all 54 are
// played and must meet the targets of the acceptance test.
func TestLiveFire(t *testing.T) {
	fullset.Only(t, "runs networks in real time")
	cfg := EvaluateConfig{
		// At speed 20 the nodes of a busy machine would fall behind their sensors.
		Data: recordings.Path(t, "livefire_pittsburgh"), Nations: 5, Speed: 10, LineM: 200, Party: "A", Only: 9,
		Watch: Progress{Say: func(line string) { t.Log(line) }},
	}
	whole := os.Getenv("TRUCELINE_LIVEFIRE") == "all"
	if whole {
		cfg.Only = 0
	}
	rs, err := Evaluate(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	all := Total("all", rs)
	t.Logf("\n%s", FireTable(append(rs, all)))
	for _, r := range rs {
		if !r.OK() || r.Found < r.Shots || testing.Verbose() {
			t.Logf("%s\n%s", r.Name, r)
		}
		for _, x := range append(r.Proofs.Problems, r.Violations...) {
			t.Errorf("%s: %s", r.Name, x)
		}
	}
	if whole {
		for _, x := range all.Meets() {
			t.Error(x)
		}
		return
	}
	// In this small sample, one missed shot is tolerated.
	if all.Wrong > 0 || all.Found < all.Shots-1 || all.Spurious > 1 || all.ErrorM(0.5) > 4.5 {
		t.Errorf("found %d of %d, %d spurious, %d wrong, median error %.2f m", all.Found, all.Shots, all.Spurious,
			all.Wrong, all.ErrorM(0.5))
	}
}

// The score must count each verdict once, distinguish a missed shot from a wrong side, and count a second verdict on
// one shot as spurious. Would catch a lenient score that hides failures from the acceptance test.
func TestFireScore(t *testing.T) {
	at := treaty.Position{LatE7: 45e7, LonE7: 61e7}
	far := at
	far.LatE7 += 1000 // 11 m
	say := func(dt int64, p treaty.Position, f treaty.Finding, party treaty.Party) Sighting {
		s := Sighting{}
		s.Verdict = &treaty.Verdict{Time: 1e15 + treaty.Time(dt*1e6), Position: p, Outcome: f, Party: party}
		return s
	}
	shots := []Shot{
		{Test: "t", Index: 0, Time: 1e15, Position: at},
		{Test: "t", Index: 1, Time: 1e15 + 1e9, Position: at},
		{Test: "t", Index: 2, Time: 1e15 + 2e9, Position: at},
	}
	for _, x := range []struct {
		name                                     string
		verdicts                                 []Sighting
		found, spurious, right, undecided, wrong int
	}{
		{"nothing", nil, 0, 0, 0, 0, 0},
		{"one right", []Sighting{say(3, far, treaty.Breach, "A")}, 1, 0, 1, 0, 0},
		{"twice", []Sighting{say(3, far, treaty.Breach, "A"), say(1, at, treaty.Inconclusive, "")}, 1, 1, 0, 1, 1},
		{"wrong side", []Sighting{say(3, far, treaty.Breach, "B")}, 1, 0, 0, 0, 1},
		{"denied", []Sighting{say(3, far, treaty.NoBreach, "")}, 1, 0, 0, 0, 1},
		{"too late", []Sighting{say(300, at, treaty.Inconclusive, "")}, 0, 1, 0, 0, 0},
		{"each its own", []Sighting{
			say(1001, at, treaty.Breach, "A"), say(2, at, treaty.Breach, "A"),
			say(1999, at, treaty.Inconclusive, ""),
		}, 3, 0, 2, 1, 0},
	} {
		r := &FireReport{Party: "A"}
		r.score(1, shots, x.verdicts)
		if r.Found != x.found || r.Spurious != x.spurious || r.Right != x.right || r.Undecided != x.undecided ||
			r.Wrong != x.wrong {
			t.Errorf("%s: %d found, %d spurious, %d right, %d undecided, %d wrong\n%s", x.name, r.Found, r.Spurious,
				r.Right, r.Undecided, r.Wrong, r)
		}
	}
}
