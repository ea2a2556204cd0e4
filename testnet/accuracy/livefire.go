package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/sensorio/livefire"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// firingPositions lists the shooters' positions in the recorded live-fire test. Each has the 2-D RMS error in metres
// that the technical note ShotSpotter TN 098 published; that error was computed with knowledge of which sound pulses
// belong to which shot. Only the positions that were not used to design our solver are an independent test of the
// solver.
var firingPositions = []struct {
	name      string
	published float64
	designed  bool // the position's recordings were used to design the solver
}{{"FP1", 2.96, true}, {"FP2", 3.60, true}, {"FP3", 0.36, true}, {"FP4", 5.57, false}, {"FP5", 3.30, false}}

const (
	fireNations = 5
	// An event matches a shot if their times differ by less than fireTime. The shot counts as found if the event is
	// also within fireNear metres of the surveyed shooter.
	fireNear = 25.0
	fireTime = 250 * time.Millisecond
	// surveyError is the standard deviation of the shooters' surveyed positions, in metres.
	surveyError = 2.5
	// sixDraws is the number of random subsets of six sensors that are tried for each shot, at the default sample size.
	sixDraws = 20
)

// positionResult accumulates the results for the shots at one firing position.
type positionResult struct {
	shots, found, spurious int
	sq, labelled           []float64 // squared position errors: of our solver; of plain least squares
	// `held` counts the events whose 95 % confidence ellipse contains the shooter's surveyed position. heldLoosely
	// counts the same after the ellipse is widened by surveyError.
	held, heldLoosely int
	// `six` counts the attempts to locate a shot with only six sensors, and sixIn the attempts that came within 15 m.
	// `fewer` counts the shots that fewer than six sensors heard.
	six, sixIn, fewer int
}

// liveFire measures how well real shots are located amid real noise. The solver gets the recorded sound pulses, but not
// the labels that assign them to shots.
func liveFire(ctx context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("real live fire, FP1 to FP5"), nil
	}
	j, err := judgeFor(fireNations)
	if err != nil {
		return nil, err
	}
	var rows []Row
	var all positionResult
	draws := r.scaled(sixDraws)
	for _, fp := range firingPositions {
		rec, err := livefire.Load(filepath.Join(fireFolder(r.Data), fp.name))
		if err != nil {
			return nil, err
		}
		var f positionResult
		for i, t := range rec.Tests[:min(len(rec.Tests), r.scaled(len(rec.Tests)))] {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(i, len(rec.Tests))
			if err := f.add(j, &t, uint64(i), draws); err != nil {
				return nil, err
			}
		}
		name := fp.name + ", not used in the method's design"
		if fp.designed {
			name = fp.name + ", used in the method's design"
		}
		m := mean(f.sq)
		rms := Row{
			What: name + ": RMS error", Value: math.Sqrt(m.Value), Low: math.Sqrt(max(0, m.Low)),
			High: math.Sqrt(m.High), N: len(f.sq), Unit: " m",
		}
		rms.Note = fmt.Sprintf("%d of %d shots found; published %.2f m from labelled pulses, plain least squares has %.2f m from them",
			f.found, f.shots, fp.published, math.Sqrt(mean(f.labelled).Value))
		held := with(share(f.held, len(f.sq)), fp.name+": 95 % regions that contain the surveyed position")
		held.Note = fmt.Sprintf("%d of %d when the survey's own error, about %g m, is included", f.heldLoosely,
			len(f.sq), surveyError)
		rows = append(rows, rms.atMost(fp.published+1.5), held.reported(),
			with(share(f.sixIn, f.six).ofActs(f.shots),
				fp.name+": within 15 m with 6 random sensors of those that heard").reported())
		all.shots, all.found, all.spurious = all.shots+f.shots, all.found+f.found, all.spurious+f.spurious
		all.six, all.sixIn, all.fewer = all.six+f.six, all.sixIn+f.sixIn, all.fewer+f.fewer
	}
	s := with(share(all.found, all.shots), "all five: shots found, within 25 m")
	s.Note = fmt.Sprintf("false events: %d", all.spurious)
	six := with(share(all.sixIn, all.six).ofActs(all.shots), "all five: within 15 m with 6 random sensors")
	six.Note = fmt.Sprintf("%d draws for each shot; published 96.3 %%, from labelled pulses; not found counts as outside; %d shots were heard by fewer than 6", draws, all.fewer)
	return append(rows, s.atLeast(99), six.atLeast(97)), nil
}

// add judges one recorded test, first with all sensors and then with random subsets of six sensors.
func (f *positionResult) add(j *attribution.Judge, t *livefire.Test, seed uint64, draws int) error {
	var truth []time.Time
	for _, s := range t.Shots {
		if at, ok := t.FiredAt(s); ok {
			truth = append(truth, at)
		}
	}
	f.shots += len(truth)
	ev, to, err := fireEvidence(*t, nil)
	if err != nil {
		return err
	}
	es, other := matchShots(j.Associate(ev), truth, to)
	f.spurious += other
	for _, e := range es {
		east, north := apartEN(e.Position, to.at)
		d := math.Hypot(east, north)
		f.sq = append(f.sq, d*d)
		if d < fireNear {
			f.found++
		}
		if mahalanobis(&e, east, north) < chi2at95 {
			f.held++
		}
		e.Covariance.EE += surveyError * surveyError * 1e6
		e.Covariance.NN += surveyError * surveyError * 1e6
		if mahalanobis(&e, east, north) < chi2at95 {
			f.heldLoosely++
		}
	}
	for k, shot := range t.Shots {
		f.labelled = append(f.labelled, math.Pow(leastSquaresErrorM(t, shot), 2))
		in, n, err := withSix(j, *t, k, truth[k], draws, rand.New(rand.NewPCG(seed, uint64(k))))
		if err != nil {
			return err
		}
		f.sixIn, f.six = f.sixIn+in, f.six+n
		if n == 0 {
			f.fewer++
		}
	}
	return nil
}

// withSix locates shot k repeatedly, each time from all sound pulses of six random sensors that heard the shot. It
// returns the number of results within 15 m of the true position, and the number of attempts.
func withSix(
	j *attribution.Judge, t livefire.Test, k int, truth time.Time, draws int, rng *rand.Rand,
) (in, n int, err error) {
	for range draws {
		keep := sixOf(rng, &t, t.Shots[k])
		if len(keep) < 6 {
			continue
		}
		ev, to, err := fireEvidence(t, keep)
		if err != nil {
			return 0, 0, err
		}
		n++
		if es, _ := matchShots(j.Associate(ev), []time.Time{truth}, to); len(es) > 0 && distance(es[0].Position, to.at) < 15 {
			in++
		}
	}
	return in, n, nil
}

// fireFolder returns the directory of the live-fire recordings. dir may be that directory or its parent.
func fireFolder(dir string) string {
	if under := filepath.Join(dir, "livefire_pittsburgh"); isDir(under) {
		return under
	}
	return dir
}

func isDir(name string) bool {
	st, err := os.Stat(name)
	return err == nil && st.IsDir()
}

// placement maps a recorded live-fire test into a simulated scene. `at` is the shooter's position, 300 m north of the
// line. `first` is the recorded time of the first sound pulse, which maps to one second after sceneStart.
type placement struct {
	at    treaty.Position
	first time.Time
}

// fireEvidence converts the sound pulses of one live-fire test to evidence. If `keep` is not nil, it uses only the
// sensors in that set.
func fireEvidence(t livefire.Test, keep map[string]bool) ([]attribution.Evidence, placement, error) {
	if keep != nil {
		t.Pulses = slices.DeleteFunc(slices.Clone(t.Pulses), func(p livefire.Pulse) bool { return !keep[p.Serial] })
	}
	if len(t.Pulses) == 0 {
		return nil, placement{}, fmt.Errorf("%s has no pulses", t.Name)
	}
	to := placement{place{0, 300}.position(), t.Pulses[0].Time}
	ds, err := (&livefire.Recording{Tests: []livefire.Test{t}}).Detections(livefire.Plan{
		Placement: livefire.Placement{Anchor: to.at, Origin: t.Survey.Shooter}, Start: sceneStart, Nations: fireNations,
	})
	if err != nil {
		return nil, to, err
	}
	var ev []attribution.Evidence
	for n := range ds {
		k := treatytest.Names[n]
		for i := range ds[n] {
			ev = append(ev, attribution.Evidence{
				Ref: treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: uint32(i)}, Nation: k, Detection: &ds[n][i],
				Independent: true,
			})
		}
	}
	return ev, to, nil
}

// matchShots returns the best-scored event for each shot, and the number of remaining events.
func matchShots(es []attribution.Event, truth []time.Time, to placement) (of []attribution.Event, other int) {
	got := make([]bool, len(truth))
	slices.SortFunc(es, func(a, b attribution.Event) int { return cmp.Compare(b.Score, a.Score) })
	for _, e := range es {
		k := slices.IndexFunc(truth, func(t time.Time) bool {
			dt := e.Time.Sub(sceneStart.Add(time.Second)) - t.Sub(to.first)
			return dt < fireTime && dt > -fireTime
		})
		if k < 0 || got[k] {
			other++
			continue
		}
		got[k] = true
		of = append(of, e)
	}
	return of, other
}

// sixOf draws six of the sensors that have a pulse of the shot.
func sixOf(rng *rand.Rand, t *livefire.Test, s livefire.Shot) map[string]bool {
	var serials []string
	for _, p := range t.Pulses {
		if slices.Contains(s.Pulses, p.UUID) {
			serials = append(serials, p.Serial)
		}
	}
	slices.Sort(serials)
	serials = slices.Compact(serials)
	rng.Shuffle(len(serials), func(a, b int) { serials[a], serials[b] = serials[b], serials[a] })
	keep := map[string]bool{}
	for _, x := range serials[:min(6, len(serials))] {
		keep[x] = true
	}
	return keep
}
