package judging

import (
	"errors"
	"slices"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Three vehicles enter B's ground under rules 0, which give them no verdict. Would catch contested ground that a node
// forgets with its evidence, at a restart, or at a change of accord.
func TestContestedGroundIsKept(t *testing.T) {
	t.Parallel()
	play(t, func(t *testing.T, r *bench) {
		w := mortarOfB()
		for i := range 3 {
			begin := float64(1000 + 20*i)
			plot(w, treaty.ClassVehicle, ground.Vec{2000, 700}, ground.Vec{2000, -500}, begin, begin+120)
		}
		r.sealAll(w)
		shot := r.assessAfter(w.Start.Add(shotSecond*time.Second), time.Minute)
		check := func(when string, r *bench) {
			t.Helper()
			if !r.p.Contested().Protect("B", shot.Class, shot.Time.Add(72*time.Hour), shot.Position) {
				t.Errorf("%s, B's mortar is not on contested ground: %+v", when, r.p.Contested())
			}
		}
		restart := func(r *bench) {
			r.p = newPipeline(*r.p.cfg, r.p.own.sealer)
			if err := r.p.finder.incursions.load(); err != nil {
				t.Fatal(err)
			}
		}
		check("at first", r)
		restart(r)
		check("after a restart", r)

		next := newBenchOf(t, false, treatytest.NewWith(4, func(a *treaty.Accord) {
			a.Follows, a.Epoch = r.fix.Net.Digest, 2
		}))
		defer func() { _ = next.db.Close() }()
		next.p.cfg.Adjacent = func(_ treaty.Hash, change treaty.Time) *AdjacentAccord { return r.p.ExchangeWithAdjacent(change) }
		next.p.prune(shot.Time)
		next.p.cfg.Adjacent = nil
		restart(next)
		next.p.prune(shot.Time)
		check("after the predecessor's node has stopped", next)
	})
}

// Would catch an accusation of the defender that is signed because it already waited for the officer.
func TestQueuedBreachOnContestedGround(t *testing.T) {
	t.Parallel()
	r := newBench(t, true)
	defer func() { _ = r.db.Close() }()
	a := &treaty.Attestation{Incident: treaty.Hash{1}, Assessment: called(treatytest.Founded, refs(1, 0, 1))}
	if err := r.p.cfg.Store.PutReview(a, treatytest.Founded); err != nil {
		t.Fatal(err)
	}
	r.p.finder.incursions.counted([]incursion.Count{{Contest: treaty.Contest{
		Invaded: a.Assessment.Party, Position: a.Assessment.Position, Incursion: treaty.Incursion{CameFrom: "X"},
	}}})
	if _, err := r.p.Decide(t.Context(), a.Incident, Decision{Action: "approve"}); !errors.Is(err, errContested) {
		t.Errorf("the approval gives %v", err)
	}
	remedy := Decision{Action: "change", Finding: treaty.Inconclusive}
	if _, err := r.p.Decide(t.Context(), a.Incident, remedy); err != nil {
		t.Errorf("the remedy gives %v", err)
	}
}

// Would catch an officer's approval that accuses the defender of a mortar beside a few vehicles, counted meanwhile.
func TestQueuedBreachNearSmallIncursion(t *testing.T) {
	t.Parallel()
	r := newBench(t, true)
	defer func() { _ = r.db.Close() }()
	a := &treaty.Attestation{Incident: treaty.Hash{1}, Assessment: called(treatytest.Founded, refs(1, 0, 1))}
	b := &a.Assessment
	b.Class = treaty.ClassMortar
	if err := r.p.cfg.Store.PutReview(a, treatytest.Founded); err != nil {
		t.Fatal(err)
	}
	r.p.finder.incursions.counted([]incursion.Count{{Contest: treaty.Contest{
		Invaded: b.Party, Position: b.Position, Inert: true,
		Incursion: treaty.Incursion{CameFrom: "A", Vehicles: 4, CountedAt: b.Time},
	}}})
	if _, err := r.p.Decide(t.Context(), a.Incident, Decision{Action: "approve"}); !errors.Is(err, errContested) {
		t.Errorf("the approval gives %v", err)
	}
}

// Would catch a node that forgets all contested ground at a restart, once a long war has contested much of it.
func TestMuchContestedGroundIsKept(t *testing.T) {
	t.Parallel()
	play(t, func(t *testing.T, r *bench) {
		r.p.finder.incursions.publish(groundState{Inherited: make(treaty.Contests, 30_000)})
		g := newIncursions(r.p.cfg)
		if err := g.load(); err != nil || len(g.state.Load().Inherited) != 30_000 {
			t.Errorf("%d contests: %v", len(g.state.Load().Inherited), err)
		}
	})
}

// A column's sightings exceed two honest nations' shares, and the search lags behind. Would catch a status that names
// those nations although the count covers their sightings, before or after the count, and one that overlooks a flood
// of sightings elsewhere.
func TestColumnIsLaidToNoNation(t *testing.T) {
	t.Parallel()
	w := worldtest.New(5, 4, 24, 6000, 3000)
	for i := range 80 {
		x := float64(1000 + 25*i)
		plot(w, treaty.ClassVehicle, ground.Vec{x, 700}, ground.Vec{x, -500}, 1000, 1120)
	}
	r := hearWorld(t, treatytest.New(4), w)
	named := func() (nations []treaty.Nation) {
		for _, o := range r.p.listOverloads(w.Start.Add(time.Hour)) {
			nations = append(nations, o.Nations...)
		}
		return slices.Compact(nations)
	}
	if got := named(); len(got) > 0 {
		t.Errorf("before the count, the status names %v", got)
	}
	r.searchThrough(w.Start.Add(30 * time.Minute))
	if got := named(); len(got) > 0 || len(r.p.Contested()) == 0 {
		t.Errorf("after the count of %+v, the status names %v", r.p.Contested(), got)
	}

	flood := make([]treaty.Detection, 701)
	for i := range flood {
		flood[i] = *w.Evidence[len(w.Evidence)-1].Detection
		flood[i].Location = w.Location(ground.Vec{-50_000, 700}, 4)
		flood[i].Pose.Position = flood[i].Location.Position
	}
	r.reveal(w.Nation(3), treaty.WindowOf(flood[0].Time.Value, 2*time.Second), flood)
	if got := named(); !slices.Equal(got, []treaty.Nation{w.Nation(3)}) {
		t.Errorf("after a flood 50 km away, the status names %v", got)
	}
}
