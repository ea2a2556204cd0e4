package attribution

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestRadarsAlone catches radar tracks that make no event on their own. Five nations track a shell that no microphone
// hears. The gun must be located and its side named, with no single nation deciding the result.
func TestRadarsAlone(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	n := worldtest.Scenes(t, 10)
	breaches, in := 0, 0
	for seed := range n {
		w := worldtest.New(uint64(seed)+300, 6, 6, 16_000, 6_000)
		gun := ground.Vec{(w.Rand.Float64() - 0.5) * 8000, 3000 + 3000*w.Rand.Float64(), 0}
		var fall ground.Vec
		for i := range 5 {
			_, fall = w.Radar(i, ground.Vec{gun[0] + 4000*(w.Rand.Float64()-0.5), -6000 - 2000*w.Rand.Float64(), 0},
				gun, 100, 450, 0.7, math.Pi+0.1, 6)
		}
		es := j.Associate(of(w.Evidence))
		if len(es) != 1 {
			t.Errorf("scene %d: %d events", seed, len(es))
			continue
		}
		e := es[0]
		a := j.Assess(of(w.Evidence), e)
		check(t, a)
		d := w.Frame.Local(e.Position).Sub(gun)
		ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
		if (nn*d[0]*d[0]-2*en*d[0]*d[1]+ee*d[1]*d[1])/(ee*nn-en*en) < 5.991 {
			in++
		}
		if a.Finding == treaty.Breach && a.Party == "A" {
			breaches++
		} else if a.Finding != treaty.Inconclusive {
			t.Errorf("scene %d: %v by %q", seed, a.Finding, a.Party)
		} else {
			t.Logf("scene %d: %v, class %v, likelihood %d", seed, a.Reasons, a.Class, a.Likelihood)
		}
		l, c := w.Frame.Local(e.Landing.Position).Sub(fall), e.Landing.Covariance
		if math.Hypot(l[0], l[1]) > 3*math.Sqrt(float64(c.EE+c.NN)/1e6) || c.EE+c.NN > 2e12 || len(e.Tracks) != 5 {
			t.Errorf("scene %d: the shell is said to fall %.0f m from where it does; %d tracks", seed,
				math.Hypot(l[0], l[1]), len(e.Tracks))
		}
		if d := math.Hypot(d[0], d[1]); d > 150 {
			t.Errorf("scene %d: %.0f m off", seed, d)
		}
	}
	t.Logf("%d scenes: %d breaches, %d regions hold the gun", n, breaches, in)
	if breaches < n*8/10 || in < n*8/10 {
		t.Errorf("of %d scenes %d are breaches, %d regions hold the gun", n, breaches, in)
	}
}

// TestOriginAndImpact catches an origin and an impact that are taken for two shots: microphones hear both, radars
// follow the shell.
func TestOriginAndImpact(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(5, 6, 24, 16_000, 6_000)
	w.Weather(15_000)
	gun := ground.Vec{500, 4000, 0}
	w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, nil)
	var fall ground.Vec
	for i := range 3 {
		_, fall = w.Radar(i, ground.Vec{float64(i) * 1000, -9000, 0}, gun, 100, 300, 0.6, math.Pi, 8)
	}
	first := len(w.Evidence)
	w.Shoot(fall[0], fall[1], 134, worldtest.Howitzer, nil) // launch time plus time of flight
	for _, e := range w.Evidence[first:] {
		e.Detection.Arrival.Phase = treaty.PhaseImpactBlast
	}
	w.Shoot(-3000, 2000, 160, worldtest.Howitzer, nil) // another gun
	es := j.Associate(of(w.Evidence))
	if len(es) != 3 {
		t.Fatalf("%d events, want the gun, its shell's burst, another gun", len(es))
	}
	if !es[0].SameShot(&es[1]) || !es[1].SameShot(&es[0]) || es[2].SameShot(&es[1]) || es[0].SameShot(&es[2]) {
		t.Errorf("linked wrongly: %v, %v, %v; landing %+v", es[0].Tracks, es[1].Tracks, es[2].Tracks, es[0].Landing)
	}
}

// TestOneRadarIsNoProof catches one nation's false tracks that create an event or change its side. The liar's radar
// places every shot on the other side.
func TestOneRadarIsNoProof(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 6, nil)
	right := 0
	n := worldtest.Scenes(t, 12)
	for seed := range n {
		w := worldtest.New(uint64(seed)+700, 6, 12, 12_000, 4_000)
		gun := ground.Vec{(w.Rand.Float64() - 0.5) * 6000, 400 + 1500*w.Rand.Float64(), 0}
		false1 := ground.Vec{gun[0], -gun[1], 0}
		for range 10 {
			w.Radar(seed%6, ground.Vec{0, 9000, 0}, false1, 100, 450, 0.7, 0, 6)
		}
		if es := j.Associate(of(w.Evidence)); len(es) != 0 {
			t.Fatalf("scene %d: one nation's radar alone makes %d events", seed, len(es))
		}
		w.Weather(15_000)
		w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			if a.Finding == treaty.Breach && a.Party == "A" {
				right++
			} else if a.Finding != treaty.Inconclusive {
				t.Errorf("scene %d: %v by %q", seed, a.Finding, a.Party)
			}
		}
	}
	t.Logf("%d scenes: %d right, 0 wrong", n, right)
	if right < n/3 {
		t.Errorf("only %d of %d right", right, n)
	}
}

// TestBearingBreaksMirror catches a mirror image that no bearing can remove: microphones in a straight row on the line
// do not tell its sides apart; two nations' cameras that saw the flash do.
func TestBearingBreaksMirror(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	for _, seen := range []bool{false, true} {
		w := worldtest.New(50, 6, 12, 12_000, 0)
		for i := range w.At {
			w.At[i] = ground.Vec{float64(i)*1000 - 5500, 0, 0}
		}
		w.Weather(15_000)
		gun := ground.Vec{800, 3000, 0}
		w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, nil)
		for i := range 4 {
			if from := w.At[2*i]; seen {
				w.Witness(i, from, 100, 0.05, treaty.ModalityCamera, func(d *treaty.Detection) {
					d.Class, d.Bearing = treaty.ClassMuzzleFlash,
						&treaty.Bearing{Azimuth: worldtest.Angle(from, gun, 0.005*w.Rand.NormFloat64(), 0.01)}
				})
			}
		}
		es := j.Associate(of(w.Evidence))
		if len(es) != 1 {
			t.Fatalf("%d events", len(es))
		}
		a := j.Assess(of(w.Evidence), es[0])
		check(t, a)
		if mirrored := slices.Contains(a.Reasons, treaty.ReasonMirrorSolution); mirrored == seen || seen != (a.Finding == treaty.Breach && a.Party == "A") {
			t.Errorf("with cameras %v: %v by %q, %v", seen, a.Finding, a.Party, a.Reasons)
		}
	}
}

// TestHeardAndTrackedBadly catches one shot that becomes two: radars whose common error puts the gun 400 m beside where
// microphones hear it, too far for the fit and too near for another gun.
func TestHeardAndTrackedBadly(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(8, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	for i := range 4 {
		w.Witness(i, ground.Vec{0, -5000, 0}, 100, 0.1, treaty.ModalityWeaponRadar, func(d *treaty.Detection) {
			d.Class, d.Location = treaty.ClassLaunch, w.Location(ground.Vec{1400, 3000, 0}, 20)
		})
	}
	if es := j.Associate(of(w.Evidence)); len(es) != 1 {
		t.Errorf("%d events of one shot", len(es))
	}
}

// TestTrafficIsNoFire catches a shot that is made from traffic: two nations' cameras track a lorry without classifying
// it.
func TestTrafficIsNoFire(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	for _, class := range []treaty.EventClass{treaty.ClassUndetermined, treaty.ClassVehicle, treaty.ClassMuzzleFlash} {
		w := worldtest.New(8, 6, 6, 16_000, 6_000)
		lorry := ground.Vec{1000, 3000, 0}
		for i := range 4 {
			from := ground.Vec{float64(i)*2000 - 3000, 0, 0}
			w.Witness(i, from, 100, 0.1, treaty.ModalityCamera, func(d *treaty.Detection) {
				d.Class, d.Bearing = class, &treaty.Bearing{Azimuth: worldtest.Angle(from, lorry, 0, 0.01)}
			})
		}
		if got, want := len(j.Associate(of(w.Evidence))) == 1, class == treaty.ClassMuzzleFlash; got != want {
			t.Errorf("%v: an event: %v", class, got)
		}
	}
}

// TestAbsurdWitnesses catches a crash, a NaN or a finding from impossible detections: at the poles and antipodes, with
// tiny or huge errors, all at one place, years apart, or with a stationary track.
func TestAbsurdWitnesses(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	r := rand.New(rand.NewPCG(5, 5))
	pick := func(vs ...int64) int64 { return vs[r.IntN(len(vs))] }
	place := func() treaty.Position {
		return treaty.Position{
			LatE7: pick(48e7, 48e7, -90e7, 90e7, -48e7, 48e7+1),
			LonE7: pick(38e7, 38e7, 180e7, -142e7, 0), HAEmm: pick(0, -400_000, 8_000_000),
		}
	}
	turn := func() treaty.Angle { return treaty.Angle{Urad: pick(0, -6e6, 6e6, 1e6), SigmaUrad: pick(1, 1000, 6e6)} }
	spot := func() *treaty.Location {
		v := pick(1, 1e6, 1e16)
		return &treaty.Location{Position: place(), Covariance: treaty.Covariance{EE: v, EN: pick(0, v-1), NN: v}}
	}
	seen := 0
	for range worldtest.Scenes(t, 100) {
		w := worldtest.New(1, 6, 18, 16_000, 6_000)
		if r.IntN(2) == 0 {
			w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
		}
		for i := range 12 {
			m := treaty.Modality(pick(2, 4, 5, 6, 8, 9, 32, 33, 34))
			w.Witness(i, ground.Vec{}, float64(pick(100, 101, 200, 1e8)), float64(pick(0, 1, 80_000))+1e-9, m,
				func(d *treaty.Detection) {
					d.Class, d.Pose.Position = treaty.EventClass(1+r.IntN(21)), place()
					switch r.IntN(7) {
					case 0:
						d.Bearing = &treaty.Bearing{Azimuth: turn()}
					case 1:
						d.RangeBearing = &treaty.RangeBearing{
							Azimuth: turn(), RangeMm: pick(1, 1e9),
							SigmaRangeMm: pick(1, 1e9),
						}
					case 2:
						d.Location = spot()
					case 3:
						d.Trajectory = &treaty.Trajectory{Launch: spot(), Impact: spot()}
						for k := range pick(0, 1, 5, 64) {
							d.Trajectory.Points = append(d.Trajectory.Points,
								treaty.TrackPoint{
									Time: d.Time.Value + treaty.Time(k*pick(1, 1)), Position: place(),
									SigmaMm: pick(1, 1e6),
								})
						}
					case 4:
						d.Thermal = &treaty.ThermalPixel{
							Position: place(), ScanM: pick(1, 20_000), TrackM: 1,
							Satellite: "x",
						}
					case 5:
						d.Human = &treaty.HumanReport{
							Means: "x", Observation: "FOUND", Azimuth: new(turn()),
							DistanceMaxMm: pick(0, 1, 1e12),
						}
					default:
						d.Arrival = &treaty.Arrival{Phase: treaty.Phase(1 + r.IntN(7)), BackAzimuth: new(turn())}
					}
					if err := d.Check(); err != nil {
						t.Fatalf("no legal detection: %v", err)
					}
				})
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			seen++
			if math.IsNaN(e.Score) || math.IsNaN(e.Misfit) || e.TimeSigma <= 0 {
				t.Errorf("%+v", e)
			}
		}
	}
	if seen < 10 {
		t.Errorf("only %d events", seen)
	}
}
