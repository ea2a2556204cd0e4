package attribution

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestLiars catches a verdict that one nation's false evidence can reverse. One of six nations drops its real arrivals,
// and reports a consistent event mirrored across the line. The result may be INCONCLUSIVE, but must never name the
// wrong side.
func TestLiars(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 6, nil)
	right, silent, lost := 0, 0, 0
	reasons := map[treaty.Reason]int{}
	n := worldtest.Scenes(t, 250)
	for seed := range n {
		w := worldtest.New(uint64(seed)+1000, 6, 12, 12_000, 4_000)
		w.Weather(15_000)
		liar := seed % 6
		x, y := (w.Rand.Float64()-0.5)*8_000, (0.5+w.Rand.Float64()*4)*1000
		if w.Rand.IntN(2) == 0 {
			y = -y
		}
		w.Shoot(x, y, 100, worldtest.Howitzer, func(i int) bool { return i%6 != liar })
		w.Shoot(x, -y, 100, worldtest.Howitzer, func(i int) bool { return i%6 == liar })
		want := treaty.Party("A")
		if y < 0 {
			want = "B"
		}
		es := j.Associate(of(w.Evidence))
		if len(es) == 0 {
			lost++
		}
		for _, e := range es {
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			switch {
			case a.Finding == treaty.Breach && a.Party == want:
				right++
			case a.Finding == treaty.Inconclusive:
				silent++
				for _, r := range a.Reasons {
					reasons[r]++
				}
			default:
				t.Errorf("scene %d: %v by %q, want %q: %+v", seed, a.Finding, a.Party, want, a)
			}
		}
	}
	t.Logf("%d scenes, one liar of six: %d right, %d inconclusive %v, %d without an event, 0 wrong", n, right, silent,
		reasons, lost)
	if right < n*9/10 {
		t.Errorf("only %d of %d right: honest nations are not heard", right, n)
	}
}

// TestPermutation catches a result that depends on the order of the evidence or on duplicates, including when one
// sensor has two reports with the same time.
func TestPermutation(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(4, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	w.Shoot(-3000, -2000, 103, worldtest.Howitzer, nil)
	w.Clutter(40, 200)
	w.Arrival(2, 150, treaty.ClassUndetermined, 70, 0.02)
	w.Arrival(2, 150, treaty.ClassUndetermined, 71, 0.02)
	var want []byte
	r := rand.New(rand.NewPCG(8, 8))
	for k := range 6 {
		ev := of(w.Evidence)
		if k > 0 {
			for _, e := range of(w.Evidence[:k*20]) {
				e.Independent, e.Ref.Index = false, e.Ref.Index+10_000
				ev = append(ev, e)
			}
			r.Shuffle(len(ev), func(a, b int) { ev[a], ev[b] = ev[b], ev[a] })
		}
		var got []byte
		for _, e := range j.Associate(ev) {
			a := j.Assess(ev, e)
			got = append(got, treaty.Encode(&a)...)
		}
		if k == 0 {
			want = got
		}
		if len(got) == 0 || string(got) != string(want) {
			t.Fatalf("shuffle %d: other bytes (%d, first time %d)", k, len(got), len(want))
		}
	}
}

// TestMirror catches a straight row of sensors being trusted to tell its two sides apart.
func TestMirror(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	flagged := 0
	n := worldtest.Scenes(t, 30)
	for seed := range n {
		w := worldtest.New(uint64(seed)+50, 6, 12, 12_000, 0)
		for i := range w.At {
			w.At[i] = ground.Vec{float64(i)*1000 - 5500, 0, 0} // on the line itself
		}
		w.Weather(15_000)
		w.Shoot((w.Rand.Float64()-0.5)*6000, 2000+w.Rand.Float64()*2000, 100, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			if a.Finding != treaty.Inconclusive {
				t.Errorf("scene %d: %v by %q from a straight row; mixture %+v", seed, a.Finding, a.Party, e.Mixture)
			}
			if slices.Contains(a.Reasons, treaty.ReasonMirrorSolution) {
				flagged++
			}
		}
	}
	t.Logf("%d of %d scenes flagged as mirrored", flagged, n)
	if flagged < n*8/10 {
		t.Errorf("MIRROR_SOLUTION in %d of %d scenes", flagged, n)
	}
}

// TestCoverage catches an inconsistent error ellipse: with weather errors, the 95 % ellipse must contain the true
// position in 90 to 99 % of scenes.
func TestCoverage(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 6, nil)
	in, all := 0, 0
	sum := 0.0
	for seed := range worldtest.Scenes(t, 300) {
		w := worldtest.New(uint64(seed)+5000, 6, 14, 14_000, 4_000)
		w.Weather(15_000)
		x, y := (w.Rand.Float64()-0.5)*10_000, (w.Rand.Float64()*2-1)*6000
		w.Shoot(x, y, 100, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			v := w.Frame.Local(e.Position)
			dx, dy := v[0]-x, v[1]-y
			ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
			q := (nn*dx*dx - 2*en*dx*dy + ee*dy*dy) / (ee*nn - en*en)
			all++
			sum += q
			if q < 5.991 {
				in++
			}
		}
	}
	c := float64(in) / float64(all)
	t.Logf("%d events: %.1f %% inside the 95 %% ellipse, mean NEES %.2f", all, 100*c, sum/float64(all))
	if c < 0.90 || c > 0.99 || math.IsNaN(sum) {
		t.Errorf("coverage %.3f, want 0.90 to 0.99", c)
	}
}

// TestFalseArrival catches ellipses that are too narrow in clutter. A sensor misses the shot and reports a false
// arrival that the others do not contradict. The ellipse must still contain the true position.
func TestFalseArrival(t *testing.T) {
	t.Parallel()
	fullset.InCI(t)
	j := newJudge(t, 6, nil)
	in, all := 0, 0
	sum := 0.0
	// The true rate is 93 %, and it takes 300 scenes to distinguish that from the bound.
	for seed := range max(300, worldtest.Scenes(t, 300)) {
		w := worldtest.New(uint64(seed)+15_000, 6, 8, 14_000, 4_000)
		w.Weather(15_000)
		w.Clutter(40, 240)
		x, y := (w.Rand.Float64()-0.5)*10_000, (w.Rand.Float64()*2-1)*6000
		deaf := 0
		for i, a := range w.At {
			if math.Hypot(a[0]-x, a[1]-y) > math.Hypot(w.At[deaf][0]-x, w.At[deaf][1]-y) {
				deaf = i
			}
		}
		w.Shoot(x, y, 100, worldtest.Howitzer, func(i int) bool { return i != deaf })
		r := math.Hypot(w.At[deaf][0]-x, w.At[deaf][1]-y)
		w.Arrival(deaf, 100+r/340+2*(w.Rand.Float64()-0.5), treaty.ClassUndetermined, 100, 0.05)
		for _, e := range j.Associate(of(w.Evidence)) {
			v := w.Frame.Local(e.Position)
			dx, dy := v[0]-x, v[1]-y
			if math.Hypot(dx, dy) > 3000 {
				continue
			}
			ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
			q := (nn*dx*dx - 2*en*dx*dy + ee*dy*dy) / (ee*nn - en*en)
			all++
			sum += q
			if q < 5.991 {
				in++
			}
		}
	}
	c := float64(in) / float64(all)
	t.Logf("%d events: %.1f %% inside the 95 %% ellipse, mean NEES %.2f", all, 100*c, sum/float64(all))
	if c < 0.90 || all < 250 {
		t.Errorf("of %d events %.3f are inside", all, c)
	}
}

// TestNearLine catches a party being accused although the side is uncertain: the shot is 20 m from the line.
func TestNearLine(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(21, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 20, 100, worldtest.Howitzer, nil)
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("%d events", len(es))
	}
	a := j.Assess(of(w.Evidence), es[0])
	check(t, a)
	if a.Finding != treaty.Inconclusive || !slices.Contains(a.Reasons, treaty.ReasonCloseToLine) {
		t.Errorf("%v %v", a.Finding, a.Reasons)
	}
}

// TestRules catches a clause, zone, exception or mode that is not applied as the accord specifies.
func TestRules(t *testing.T) {
	t.Parallel()
	box := func(id string, kind treaty.ZoneKind, s, n int64) treaty.Zone {
		return treaty.Zone{ID: id, Name: id, Kind: kind, From: treatytest.Founded, Ring: []treaty.Position{
			{LatE7: s, LonE7: 379e6},
			{LatE7: s, LonE7: 382e6},
			{LatE7: n, LonE7: 382e6},
			{LatE7: n, LonE7: 379e6},
			{LatE7: s, LonE7: 379e6},
		}}
	}
	quarry := worldtest.Source{Class: treaty.ClassQuarryBlast, Level: 166, Period: 0.45, Reach: 15_000}
	for name, c := range map[string]struct {
		change func(*treaty.Accord)
		src    worldtest.Source
		mode   treaty.Mode
		want   treaty.Finding
		clause treaty.ClauseID
		reason treaty.Reason
	}{
		"howitzer": {nil, worldtest.Howitzer, treaty.ModeSimulated, treaty.Breach, "1.2", 0},
		"quarry":   {nil, quarry, treaty.ModeSimulated, treaty.NoBreach, "", treaty.ReasonNotFire},
		"exercise": {func(a *treaty.Accord) {
			a.Zones = []treaty.Zone{box("range", treaty.ZoneExercise, 480e6+100_000, 481e6)}
			for i := range a.Clauses {
				a.Clauses[i].ExceptIn = []string{"range"}
			}
		}, worldtest.Howitzer, treaty.ModeSimulated, treaty.NoBreach, "", treaty.ReasonException},
		"withdrawal zone": {func(a *treaty.Accord) {
			a.Zones = []treaty.Zone{box("w", treaty.ZoneWithdrawal, 480e6, 482e6)}
			a.Clauses = append(a.Clauses, treaty.Clause{
				ID: "2", Text: "No heavy weapons in the zone.", Act: treaty.ActPresence, Severity: 5,
				From:    treatytest.Founded,
				Classes: []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery},
				Zones:   []string{"w"},
			})
			a.Clauses = a.Clauses[3:]
		}, worldtest.Howitzer, treaty.ModeSimulated, treaty.Breach, "2", 0},
		"no clause there": {func(a *treaty.Accord) {
			for i := range a.Clauses {
				a.Clauses[i].WithinMm = 500_000
			}
		}, worldtest.Howitzer, treaty.ModeSimulated, treaty.NoBreach, "", treaty.ReasonOutsideZones},
		"simulated under a real accord": {
			func(a *treaty.Accord) { a.Exercise, a.Origin = false, "test.truceline/1" },
			worldtest.Howitzer, treaty.ModeSimulated, treaty.Inconclusive, "", treaty.ReasonExcluded,
		},
		"real under a real accord": {
			func(a *treaty.Accord) { a.Exercise, a.Origin = false, "test.truceline/1" },
			worldtest.Howitzer, treaty.ModeReal, treaty.Breach, "1.2", 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldtest.New(1, 6, 18, 16_000, 6_000)
			w.Weather(15_000)
			w.Shoot(1000, 3000, 100, c.src, nil)
			for i := range w.Evidence {
				w.Evidence[i].Detection.Mode = c.mode
			}
			// Another nation's exercise accord found the event; this accord judges it.
			es := newJudge(t, 6, nil).Associate(of(w.Evidence))
			if len(es) != 1 {
				t.Fatalf("%d events", len(es))
			}
			a := newJudge(t, 6, c.change).Assess(of(w.Evidence), es[0])
			check(t, a)
			if a.Finding != c.want || a.Clause != c.clause || c.reason != 0 && !slices.Contains(a.Reasons, c.reason) {
				t.Errorf("%v, clause %q, class %v, likelihood %d, reasons %v", a.Finding, a.Clause, a.Class,
					a.Likelihood, a.Reasons)
			}
		})
	}
}

// TestCopied catches evidence counted that was sealed after it could be copied: with one independent nation left, no
// finding.
func TestCopied(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	for i := range w.Evidence {
		w.Evidence[i].Independent = w.Evidence[i].Nation == treatytest.Names[0]
	}
	for _, e := range j.Associate(of(w.Evidence)) {
		a := j.Assess(of(w.Evidence), e)
		check(t, a)
		if a.Finding != treaty.Inconclusive || !slices.Contains(a.Reasons, treaty.ReasonNotIndependent) {
			t.Errorf("%v %v", a.Finding, a.Reasons)
		}
	}
}

// TestLiarAmongNoise catches a breach that one liar builds from noise. Each honest sensor misreports rifle fire twice a
// minute. The liar sees a coincidence of these false alarms, and adds matching arrivals at eight of its own sensors.
func TestLiarAmongNoise(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 4, nil)
	p := DefaultParams()
	p.AcceptScore = 3
	low, err := New(Config{Net: treatytest.New(4).Net, Params: p}) // a threshold low enough to find coincidences
	if err != nil {
		t.Fatal(err)
	}
	for _, seed := range []uint64{16, 37, 45, 97, 111, 147} {
		w := worldtest.New(seed, 4, 24, 3_000, 1_200)
		w.Sigma = 0.01
		w.Weather(2500)
		for range 160 {
			i := w.Rand.IntN(len(w.At))
			w.Arrival(i, w.Rand.Float64()*200, treaty.ClassSmallArms, 88+5*w.Rand.NormFloat64(), 0.003)
		}
		liar, noise := w.Nation(0), w.Evidence
		for _, g := range low.Associate(slices.DeleteFunc(of(noise), func(e Evidence) bool {
			return e.Nation == liar
		})) {
			w.Evidence = slices.Clone(noise)
			for k := range 8 {
				d := w.Base(0, 0)
				d.Class = treaty.ClassSmallArms
				d.Sensor = treaty.SensorID(fmt.Sprintf("liar%d", k))
				sa, ca := math.Sincos(float64(k) * math.Pi / 4)
				d.Pose.Position = ground.Shifted(g.Position, 400*sa, 400*ca, 0)
				d.Time.Value = g.Time + 1_181_683_900
				d.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast, AmplitudeMB: 9300, PeriodUs: 3000}
				w.Add(liar, d)
				w.Evidence[len(w.Evidence)-1].Independent = false
			}
			for _, e := range j.Associate(of(w.Evidence)) {
				if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
					t.Errorf("scene %d: %s is accused of a shot that nobody fired", seed, a.Party)
				}
			}
		}
	}
}

// With two possible liars, a shot that seven sensors of five nations heard is not proven: leaving out two nations
// leaves three sensors. Would catch a finding on it, and an assessment that does not report a resilience of one.
func TestResilience(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, func(a *treaty.Accord) { a.Policy.Resilience = 2 })
	withoutOne := 0
	for seed := range 12 {
		w := worldtest.New(uint64(seed)+21_000, 5, 7, 5000, 3000)
		w.Weather(15_000)
		w.Shoot(500, 2500, 60, worldtest.Howitzer, everyone)
		for _, e := range j.Associate(of(w.Evidence)) {
			a := j.Assess(of(w.Evidence), e)
			if a.Finding != treaty.Inconclusive {
				t.Errorf("seed %d: %v, resilience %d", seed, a.Finding, a.Resilience)
			}
			if a.Resilience == 1 {
				withoutOne++
			}
		}
	}
	if withoutOne == 0 {
		t.Error("no assessment says that it stands without one nation")
	}
}
