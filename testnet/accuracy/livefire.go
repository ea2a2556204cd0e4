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

// firingPositions are those of the live-fire test, with the published 2-D RMS errors in metres, from labelled pulses
// (ShotSpotter TN 098). The rules of attribution were chosen while looking at some of them; the others say more.
var firingPositions = []struct {
	name      string
	published float64
	designed  bool // the method was designed on it
}{{"FP1", 2.96, true}, {"FP2", 3.60, true}, {"FP3", 0.36, true}, {"FP4", 5.57, false}, {"FP5", 3.30, false}}

const (
	fireNations = 5
	// A found event is a shot when it is in time; a shot counts as found when it is placed this near to the surveyed
	// shooter.
	fireNear = 25.0
	fireTime = 250 * time.Millisecond
	// surveyError is how well the shooters' places are known, metres, one sigma.
	surveyError = 2.5
	// sixDraws is how often six of a shot's sensors are drawn in a full measurement.
	sixDraws = 20
)

// fired is what became of the shots at one firing position.
type fired struct {
	shots, found, spurious int
	sq, labelled           []float64 // squared errors of the events, and of plain least squares with the labels
	// events whose 95 % region holds the surveyed shooter, and with the survey's error counted in
	held, heldLoosely int
	six, sixIn, fewer int // draws of six sensors, those within 15 m, and shots that fewer sensors heard
}

// liveFire: real shots among real clutter, from pulses whose labels are not shown to the solver.
func liveFire(ctx context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("real live fire, FP1 to FP5"), nil
	}
	j, err := judgeFor(fireNations)
	if err != nil {
		return nil, err
	}
	var rows []Row
	var all fired
	draws := r.scaled(sixDraws)
	for _, fp := range firingPositions {
		rec, err := livefire.Load(filepath.Join(fireFolder(r.Data), fp.name))
		if err != nil {
			return nil, err
		}
		var f fired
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
			with(share(f.sixIn, f.six), fp.name+": within 15 m with 6 random sensors of those that heard").reported())
		all.shots, all.found, all.spurious = all.shots+f.shots, all.found+f.found, all.spurious+f.spurious
		all.six, all.sixIn, all.fewer = all.six+f.six, all.sixIn+f.sixIn, all.fewer+f.fewer
	}
	s := with(share(all.found, all.shots), "all five: shots found, within 25 m")
	s.Note = fmt.Sprintf("false events: %d", all.spurious)
	six := with(share(all.sixIn, all.six), "all five: within 15 m with 6 random sensors")
	six.Note = fmt.Sprintf("%d draws for each shot; published 96.3 %%, from labelled pulses; not found counts as outside; %d shots were heard by fewer than 6", draws, all.fewer)
	return append(rows, s.atLeast(99), six.atLeast(97)), nil
}

// add judges one test, with all sensors and with six.
func (f *fired) add(j *attribution.Judge, t *livefire.Test, seed uint64, draws int) error {
	truth := emissions(t)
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
		f.labelled = append(f.labelled, math.Pow(labelled(t, shot), 2))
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

// withSix is how often a shot is found within 15 m when only six of the sensors that heard it are left, each with all
// it reported.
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

// fireFolder takes the recordings' folder or the one above it.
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

// laid is where and when a test was laid: the shooter 300 m north of the line, the first pulse a second after
// sceneStart.
type laid struct {
	at    treaty.Position
	first time.Time
}

// fireEvidence is what the sensors report of one test, those of keep only unless that is nil.
func fireEvidence(t livefire.Test, keep map[string]bool) ([]attribution.Evidence, laid, error) {
	if keep != nil {
		t.Pulses = slices.DeleteFunc(slices.Clone(t.Pulses), func(p livefire.Pulse) bool { return !keep[p.Serial] })
	}
	if len(t.Pulses) == 0 {
		return nil, laid{}, fmt.Errorf("%s has no pulses", t.Name)
	}
	to := laid{place{0, 300}.position(), t.Pulses[0].Time}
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

// emissions are the median emission times that the labels imply, one for each shot.
func emissions(t *livefire.Test) (out []time.Time) {
	c := 331.3 * math.Sqrt(1+t.Weather.TempC/273.15)
	by := map[string]*livefire.Pulse{}
	for i := range t.Pulses {
		by[t.Pulses[i].UUID] = &t.Pulses[i]
	}
	for _, s := range t.Shots {
		var ts []time.Time
		for _, id := range s.Pulses {
			if p := by[id]; p != nil {
				q, o := p.Location, t.Survey.Shooter
				d := math.Sqrt((q.X-o.X)*(q.X-o.X) + (q.Y-o.Y)*(q.Y-o.Y) + (q.Z-o.Z)*(q.Z-o.Z))
				ts = append(ts, p.Time.Add(-time.Duration(d/c*1e9)))
			}
		}
		slices.SortFunc(ts, time.Time.Compare)
		if len(ts) > 0 {
			out = append(out, ts[len(ts)/2])
		}
	}
	return out
}

// matchShots are the events of the shots, the surest for each, and how many events are of none.
func matchShots(es []attribution.Event, truth []time.Time, to laid) (of []attribution.Event, other int) {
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
