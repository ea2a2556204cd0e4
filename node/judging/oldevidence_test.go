package judging

import (
	"cmp"
	"maps"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// shotSecond is the simulated time, in seconds, at which B fires in this file's tests.
const shotSecond = 2000

// mortarOfB returns a world in which B fires one mortar round.
func mortarOfB() *worldtest.World {
	w := worldtest.New(5, 4, 24, 6000, 3000)
	w.Weather(15_000)
	mortar := worldtest.Source{Class: treaty.ClassMortar, Level: 166, Period: 0.015, Reach: 9000}
	w.Shoot(0, -1500, shotSecond, mortar, nil)
	return w
}

// plot has the radars of the first two nations (e+1) track an object on a straight path, with a plot every two seconds.
func plot(w *worldtest.World, class treaty.EventClass, from, to ground.Vec, begin, end float64) {
	for n := range 2 {
		for at := begin; at <= end; at += 2 {
			part := (at - begin) / (end - begin)
			d := w.Base(n, at)
			d.Sensor, d.Modality, d.Class = "radar", treaty.ModalityRadar, class
			d.Location = w.Location(ground.Vec{from[0], from[1] + part*(to[1]-from[1]), from[2]}, 4)
			w.Add(w.Nation(n), d)
		}
	}
}

// crowdOut fills the shares of the first two nations with plots from far away, sealed before all others.
func crowdOut(w *worldtest.World, class treaty.EventClass, begin, end float64) {
	for n := range 2 {
		for at := begin; at <= end; at += 2 {
			for i := range 400 {
				d := w.Base(n, at)
				d.Sensor, d.Modality, d.Class = "radar", treaty.ModalityRadar, class
				d.Time.Value -= treaty.Time(i + 1)
				d.Location = w.Location(ground.Vec{float64(300 * i), 90_000, 200}, 4)
				w.Add(w.Nation(n), d)
			}
		}
	}
}

// sealAll has each nation seal and reveal its part of a world's evidence, window by window.
func (r *bench) sealAll(w *worldtest.World) {
	windows := map[treaty.Window]map[treaty.Nation][]treaty.Detection{}
	for _, e := range w.Evidence {
		k := treaty.WindowOf(e.Detection.Time.Value.Add(time.Millisecond), 2*time.Second)
		if windows[k] == nil {
			windows[k] = map[treaty.Nation][]treaty.Detection{}
		}
		windows[k][e.Nation] = append(windows[k][e.Nation], *e.Detection)
	}
	for _, k := range slices.Sorted(maps.Keys(windows)) {
		r.passUntil(k - 1)
		for _, n := range r.fix.Net.Nations() {
			b := &treaty.Batch{Accord: r.fix.Net.Digest, Nation: n, Window: k, Salt: treaty.Hash{1}, Detections: windows[k][n]}
			if len(b.Detections) == 0 {
				r.order(r.sealOf(n, k, treaty.Hash{}, 0))
				continue
			}
			raw := treaty.Encode(b)
			r.order(r.sealOf(n, k, treaty.HashOf(raw), uint32(len(b.Detections))))
			if err := r.p.batches.take(arrivedBatch{from: n, raw: raw}); err != nil {
				r.t.Fatal(err)
			}
		}
		r.sealed = k
	}
}

// passUntil has all nations seal empty windows, at least one a minute, up to the last.
func (r *bench) passUntil(last treaty.Window) {
	for r.sealed < last {
		if r.sealed == 0 {
			r.sealed = last - 1
		}
		r.sealed = min(last, r.sealed+30)
		for _, n := range r.fix.Net.Nations() {
			r.order(r.sealOf(n, r.sealed, treaty.Hash{}, 0))
		}
	}
}

// assessAfter lets some time pass after a shot, has its minute searched, and returns its assessment.
func (r *bench) assessAfter(shot treaty.Time, age time.Duration) treaty.Assessment {
	r.t.Helper()
	r.passUntil(treaty.WindowOf(shot.Add(age), 2*time.Second))
	r.certify()
	f := r.p.finder
	f.searches.request(spanOf(shot), "BEL")
	r.p.completeWindows(r.t.Context())
	f.evidenceChanged = true
	for range 100 {
		time.Sleep(time.Second)
		clear(f.second.waiting) // the test runs no second search, and waiting ones would hold up the backfills
		f.startSearch()
		if len(f.jobs) > 0 {
			r.doJob()
		}
	}
	i := slices.IndexFunc(f.events, func(e attribution.Event) bool { return e.Time.Sub(shot).Abs() < time.Second })
	if i < 0 {
		r.t.Fatalf("after %s the shot is not found", age)
	}
	f.startAssessment(cases.Assess{Event: &f.events[i], Grounds: search.Grounds{Facts: new(treaty.LedgerFacts)}})
	result := f.runGuarded(<-f.jobs)
	f.finish(result)
	return result.assessment.Assessment
}

// B fires a mortar under an accord without the exception for air defence. The node assesses the shot at once, at the
// end of the live search, in a backfill, and after a restart that replays nothing. Would catch a breach that is found
// only because the drone or the intruder is no longer among the evidence.
func TestNothingIsAccusedOnForgottenEvidence(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	drone := func(w *worldtest.World) {
		plot(w, treaty.ClassUAV, ground.Vec{0, 200, 200}, ground.Vec{0, -1000, 200}, shotSecond-204, shotSecond-174)
	}
	intruder := func(w *worldtest.World) {
		plot(w, treaty.ClassVehicle, ground.Vec{0, 200, 0}, ground.Vec{0, -1400, 0}, shotSecond-1700, shotSecond-1640)
	}
	for name, c := range map[string]struct {
		scene  func(*worldtest.World)
		excuse treaty.Reason // 0 means that a breach is expected
	}{
		"nothing else": {func(*worldtest.World) {}, 0},
		"a drone":      {drone, treaty.ReasonException},
		"an intruder":  {intruder, treaty.ReasonOwnerUnknown},
		"a drone in a flood": {func(w *worldtest.World) {
			crowdOut(w, treaty.ClassUAV, shotSecond-220, shotSecond-174)
			drone(w)
		}, treaty.ReasonException},
		"an intruder in a flood": {func(w *worldtest.World) {
			crowdOut(w, treaty.ClassVehicle, shotSecond-1720, shotSecond-1640)
			intruder(w)
		}, treaty.ReasonOwnerUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, func(t *testing.T, r *bench) {
				w := mortarOfB()
				c.scene(w)
				r.sealAll(w)
				shot := w.Start.Add(shotSecond * time.Second)
				check := func(age time.Duration, excuse treaty.Reason) {
					t.Helper()
					a := r.assessAfter(shot, age)
					if excuse == 0 && a.Party != "B" || excuse != 0 && (a.Party != "" || !slices.Contains(a.Reasons, excuse)) {
						t.Errorf("after %s: %s by %q, %v", age, a.Finding, a.Party, a.Reasons)
					}
				}
				for _, age := range []time.Duration{time.Minute, search.LiveDepth - 2*time.Second, 50 * time.Minute} {
					check(age, c.excuse)
				}
				r.p = newPipeline(*r.p.cfg, r.p.own.sealer)
				r.p.completeWindows(t.Context())
				check(55*time.Minute, c.excuse)
				// By now the sightings of the half hour before the shot have passed the horizon.
				check(100*time.Minute, cmp.Or(c.excuse, treaty.ReasonOwnerUnknown))
			})
		})
	}
}

// Would catch a short horizon under which a shot that waits for its last look is never a breach.
func TestShortHorizonKeepsLiveBreaches(t *testing.T) {
	t.Parallel()
	playWith(t, func(a *treaty.Accord) { a.Policy.HorizonNs = int64(4 * time.Minute) }, func(t *testing.T, r *bench) {
		w := mortarOfB()
		r.sealAll(w)
		if a := r.assessAfter(w.Start.Add(shotSecond*time.Second), search.LastLookAge); a.Party != "B" {
			t.Errorf("%s by %q, %v", a.Finding, a.Party, a.Reasons)
		}
	})
}

// A node restarts when the time before a shot has passed a short horizon, and the shot has not. Would catch a node that
// has then forgotten an intruder, and one that assumes an intruder although nobody saw one.
func TestRestartUnderShortHorizonKeepsSightings(t *testing.T) {
	t.Parallel()
	const age = 260 * time.Second
	short := func(a *treaty.Accord) { a.Policy.HorizonNs = int64(5 * time.Minute) }
	crossings := map[string]float64{"no intruder": 0, "a recent intruder": 150, "an early one": 1700}
	for name, secondsBefore := range crossings {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			playWith(t, short, func(t *testing.T, r *bench) {
				w := mortarOfB()
				if at := shotSecond - secondsBefore; secondsBefore > 0 {
					plot(w, treaty.ClassVehicle, ground.Vec{0, 200, 0}, ground.Vec{0, -1400, 0}, at, at+60)
				}
				r.sealAll(w)
				shot := w.Start.Add(shotSecond * time.Second)
				r.passUntil(treaty.WindowOf(shot.Add(age), 2*time.Second))
				r.certify()
				r.p = newPipeline(*r.p.cfg, r.p.own.sealer)
				r.p.completeWindows(t.Context())
				a := r.assessAfter(shot, age+10*time.Second)
				excused := a.Party == "" && slices.Contains(a.Reasons, treaty.ReasonOwnerUnknown)
				if secondsBefore > 0 && !excused || secondsBefore == 0 && a.Party != "B" {
					t.Errorf("%s by %q, %v", a.Finding, a.Party, a.Reasons)
				}
			})
		})
	}
}

// A node that has restarted reads the sightings from disk only when it first needs them. Would catch one that then
// counts twice what it has received since.
func TestSightingsBeyondHorizonCountOnce(t *testing.T) {
	t.Parallel()
	playWith(t, func(a *treaty.Accord) { a.Policy.HorizonNs = int64(5 * time.Minute) }, func(t *testing.T, r *bench) {
		w := mortarOfB()
		plot(w, treaty.ClassVehicle, ground.Vec{0, 200, 0}, ground.Vec{0, -1400, 0}, shotSecond-900, shotSecond-840)
		r.sealAll(w)
		place := w.Location(ground.Vec{}, 4).Position
		shot := &attribution.Event{Time: w.Start.Add(shotSecond * time.Second), Position: place}
		r.certify()
		r.p.completeWindows(t.Context())
		running := len(r.p.Sightings(shot).Sightings)
		r.p = newPipeline(*r.p.cfg, r.p.own.sealer)
		r.p.completeWindows(t.Context())
		if restarted := len(r.p.Sightings(shot).Sightings); running == 0 || running != restarted {
			t.Errorf("a running node has %d sightings, and a restarted one %d", running, restarted)
		}
	})
}
