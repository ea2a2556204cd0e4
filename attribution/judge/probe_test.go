package judge

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// addFlood makes the nation of sensor 0 report blasts at random times after the shot, from invented microphones around
// the given place.
func addFlood(w *worldtest.World, around ground.Vec, reports int, phase treaty.Phase) {
	var places []treaty.Position
	for range 30 {
		places = append(places,
			w.Frame.Position(ground.Vec{around[0] + 8000*(w.Rand.Float64()-0.5), around[1] + 5000*(w.Rand.Float64()-0.5)}))
	}
	for i := range reports {
		w.Arrival(0, firedAt+25*w.Rand.Float64(), mortar.Class, 105, mortar.Period)
		d := w.Evidence[len(w.Evidence)-1].Detection
		d.Sensor, d.Pose.Position = treaty.SensorID(fmt.Sprint("invented", i%len(places))), places[i%len(places)]
		d.Arrival.Phase = phase
	}
}

// searcherOfMissedShot returns the second search of a world in which B fires at firedAt, and the first search has found
// nothing.
func searcherOfMissedShot(w *worldtest.World, change func(*treaty.Accord)) *secondSearcher {
	j := testAssessor(w.Nations, change)
	s := j.Prepare(j.shots.Prepare(event.Sort(w.Evidence)))
	from := w.Base(0, firedAt).Time.Value
	in := SecondSearch{From: from, Until: from.Add(30 * time.Second), Facts: new(treaty.LedgerFacts)}
	return j.newSecondSearcher(s, in, &Context{Events: []event.Event{}, Memo: new(Memo)})
}

// One watcher floods the place of a shot. Would catch a probe that overruns its budget, a budget that grows with the
// flood, and a flood that uses up the steps of the search that omits it.
func TestFloodDoesNotStallTheSecondSearch(t *testing.T) {
	fullset.InCI(t)
	var budgets []int64
	for _, reports := range []int{1500, 6000} {
		w := worldtest.New(8, 4, 24, 8000, 3000)
		w.Weather(15_000)
		addBlast(w, gunPlace, firedAt, mortar, treaty.PhaseMuzzleBlast)
		addFlood(w, gunPlace, reports, treaty.PhaseMuzzleBlast)
		h, liar := searcherOfMissedShot(w, nil), w.Nation(0)
		sites := h.sites()
		if len(sites) != 1 {
			t.Fatalf("%d reports: %d sites", reports, len(sites))
		}
		at := sites[0]
		h.survey(at)
		granted := at.budget(probeSteps).Steps
		budgets = append(budgets, granted)
		for absent := range h.absences(at) {
			budget := at.budget(probeSteps)
			found := h.probe(at, h.omit(at, absent), true, budget) == newBreach
			switch used := float64(granted-budget.Steps) / float64(granted); {
			case slices.Contains(absent, liar):
				if !found || used > 0.25 {
					t.Errorf("%d reports, without the liar: found %v, with %.2f of the budget", reports, found, used)
				}
			case math.Abs(used-1) > 0.2:
				t.Errorf("%d reports, without %v: %.2f of the budget is used, want all of it", reports, absent, used)
			}
		}
		if h.search(at); len(h.found) != 1 || h.Breaches[0].Party != "B" {
			t.Errorf("%d reports: %d breaches, want B's", reports, len(h.found))
		}
	}
	if budgets[0] != budgets[1] {
		t.Errorf("the flood raises the budget: %v", budgets)
	}
}

// A nation that does not watch the shot's place floods its own stretch with impacts. No set of watchers omits it. Would
// catch a search for the landing that it can exhaust.
func TestOutsidersFloodHidesNoLanding(t *testing.T) {
	fullset.InCI(t)
	w := worldtest.New(8, 5, 40, 8000, 3000)
	w.Weather(15_000)
	addBlast(w, gunPlace, firedAt, mortar, treaty.PhaseMuzzleBlast)
	addBlast(w, ground.Vec{300, 1500}, firedAt+22, mortar, treaty.PhaseImpactBlast)
	addFlood(w, ground.Vec{30_000}, 6000, treaty.PhaseImpactBlast)
	h := searcherOfMissedShot(w, exceptAirDefence)
	at := h.sites()[0]
	at.watch.Watchers = treatytest.Names[1:5]
	if h.search(at); len(h.found) != 1 || h.Breaches[0].Party != "B" {
		t.Errorf("%d breaches, want B's", len(h.found))
	}
}

// A watcher of each of two adjacent stretches floods its own. Would catch a budget that leaves out only one of them, so
// that the other buys time for both.
func TestFloodsOfAdjacentStretchesBuyNoSteps(t *testing.T) {
	w := worldtest.New(8, 4, 24, 8000, 3000)
	addBlast(w, gunPlace, firedAt, mortar, treaty.PhaseMuzzleBlast)
	addFlood(w, gunPlace, 2000, treaty.PhaseImpactBlast)
	next := len(w.Evidence)
	addFlood(w, ground.Vec{30_000}, 2000, treaty.PhaseImpactBlast)
	for i := next; i < len(w.Evidence); i++ {
		w.Evidence[i].Nation = treatytest.Names[4]
	}
	w.Nations = 8
	h := searcherOfMissedShot(w, func(a *treaty.Accord) {
		a.Policy.Rules, a.Stretches = 2, []treaty.Stretch{ // the shot is at km 75
			{ID: "west", ToMm: 95e6, Watchers: treaty.ListOf(treatytest.Names[:4]...)},
			{ID: "east", FromMm: 95e6, ToMm: 140e6, Watchers: treaty.ListOf(treatytest.Names[4:8]...)},
		}
	})
	at := h.sites()[0]
	if h.survey(at); at.arrivals != 18 {
		t.Errorf("the budget counts %d arrivals, want the 18 of three honest nations", at.arrivals)
	}
}

// Would catch a limit on suspicions that one nation can fill, so that a shot elsewhere gets none.
func TestFloodDisplacesNoSuspicion(t *testing.T) {
	var reports []event.Lead
	for i := range uint32(20 * maxPairedLeads) {
		l := event.Lead{Ref: treaty.Ref{Index: i}, Nation: "AUT", Time: treaty.Time(i)}
		if i > 100 && i <= 105 {
			l.Nation, l.At.LatE7 = "BEL", 1e7
		}
		reports = append(reports, l)
	}
	if got := len(fireSuspicions(reports, func(l event.Lead) bool { return l.Nation == "BEL" })); got != 5 {
		t.Errorf("%d of 5 honest reports start a suspicion", got)
	}
}

// A salvo with its echoes takes more steps than a probe has, although nobody floods. Would catch an exhausted probe that
// counts as "no breach", so that a liar who spoils the first search hides the whole salvo.
func TestExhaustedProbeHidesNoSalvo(t *testing.T) {
	fullset.InCI(t)
	w := worldtest.New(21, 4, 24, 8000, 3000)
	w.Weather(15_000)
	const rounds = 9
	for i := range rounds {
		addBlast(w, ground.Vec{800*float64(i) - 3000, gunPlace[1]}, firedAt+3.1*float64(i), mortar,
			treaty.PhaseMuzzleBlast)
	}
	w.Echo(0.5)
	h := searcherOfMissedShot(w, nil)
	at := h.sites()[0]
	h.survey(at)
	absent := []treaty.Nation{w.Nation(0)}
	if h.probe(at, h.omit(at, absent), true, at.budget(probeSteps)) != exhausted {
		t.Fatal("the salvo does not exhaust the probe, so this tests nothing")
	}
	if h.searchWithout(at, absent, true); len(h.found) < rounds-1 {
		t.Errorf("%d of %d rounds are found", len(h.found), rounds)
	}
}

// A liar reports one sound in the adjacent stretch, which two of the honest nations watch too. Would catch a budget that
// then lacks one of them here as well, so that the third seems to flood, and the salvo is never searched.
func TestSoundInAdjacentStretchHidesNoSalvo(t *testing.T) {
	fullset.InCI(t)
	w := worldtest.New(21, 4, 24, 8000, 3000)
	w.Weather(15_000)
	const rounds = 9
	for i := range rounds {
		addBlast(w, ground.Vec{800*float64(i) - 3000, gunPlace[1]}, firedAt+3.1*float64(i), mortar,
			treaty.PhaseMuzzleBlast)
	}
	w.Echo(0.5)
	for nation, earlier := range []int{0, 500, 300, 300} {
		for i := range earlier {
			w.Arrival(nation+4*(i%6), firedAt-100-150*w.Rand.Float64(), treaty.ClassUndetermined, 80, mortar.Period)
		}
	}
	w.At = append(w.At, ground.Vec{30_000})
	w.Arrival(24, firedAt, treaty.ClassUndetermined, 80, mortar.Period)
	names := treatytest.Names
	w.Nations = 8
	h := searcherOfMissedShot(w, func(a *treaty.Accord) {
		a.Policy.Rules, a.Stretches = 2, []treaty.Stretch{ // the salvo is at km 75
			{ID: "west", ToMm: 95e6, Watchers: treaty.ListOf(names[:4]...)},
			{ID: "east", FromMm: 95e6, ToMm: 140e6, Watchers: treaty.ListOf(names[0], names[2], names[3], names[4])},
		}
	})
	at := h.sites()[0]
	h.survey(at)
	if h.searchWithout(at, []treaty.Nation{names[0]}, true); len(h.found) < rounds-1 {
		t.Errorf("%d of %d rounds are found, with a budget for %d arrivals", len(h.found), rounds, at.arrivals)
	}
}

// Two batteries fire a round a second. Would catch a probe that is blind in dense fire, and one that calls for the full
// search although every round has its verdict.
func TestProbeOfDenseFire(t *testing.T) {
	w := worldtest.New(4, 4, 40, 12_000, 3000)
	w.Weather(10_000)
	w.Start = w.Start.Add(firedAt * time.Second)
	w.Barrage(2500, 3500, 25, worldtest.Howitzer, func(int) bool { return true })
	w.Start = w.Start.Add(-firedAt * time.Second)
	h := searcherOfMissedShot(w, nil)
	at, absent := h.sites()[0], []treaty.Nation{w.Nation(0)}
	h.survey(at)
	if got := h.probe(at, h.omit(at, absent), true, at.budget(searchSteps)); got != newBreach {
		t.Errorf("before any verdict, the probe predicts %d", got)
	}
	if h.searchWithout(at, absent, true); !slices.ContainsFunc(h.found, func(e event.Event) bool { return e.Dense }) {
		t.Fatal("the fire is not dense, so this tests nothing")
	}
	h.Events = h.found
	h.survey(at)
	if got := h.probe(at, h.omit(at, absent), true, at.budget(probeSteps)); got != noBreach {
		t.Errorf("after %d verdicts, the probe predicts %d", len(h.found), got)
	}
}
