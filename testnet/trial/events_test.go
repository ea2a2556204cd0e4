package trial

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/node/judging/search"
	"truceline/publish/events"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func orPanic[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// duel returns half an hour in which twelve guns and mortars of both parties fire one to five rounds each.
func duel(seed uint64) *scenario.Scenario {
	s, rng := orPanic(scenario.Builtin("impacts")), rand.New(rand.NewPCG(seed, 77))
	s.Seed, s.Duration, s.Events = seed, 30*time.Minute, nil
	for i := range 12 {
		w, km := Weapons[rng.IntN(2)], 4+20*rng.Float64()
		s.Events = append(s.Events, scenario.EventSpec{
			ID: fmt.Sprint("g", i), Kind: w.Kind, Side: s.Terms.Parties[i%2].Code, AlongKm: km, OffM: w.Distance(rng),
			At:     time.Duration(30+rng.IntN(1400)) * time.Second,
			Rounds: 1 + rng.IntN(5), Every: time.Duration(15+rng.IntN(30)) * time.Second,
			ImpactAlongKm: km + rng.NormFloat64(), ImpactOffM: LandingDepth(rng),
		})
	}
	return s
}

// judgeNight returns the verdicts of seven nations on a scenario, and the true act behind each verdict that has one.
func judgeNight(s *scenario.Scenario) (judged []events.Judged, truth map[string]*scenario.Event) {
	accord := orPanic(s.Accord(treatytest.Accord(7, nil).Members, treaty.TimeOf(s.Start.Add(-24*time.Hour))))
	net := orPanic(treaty.NewNetwork(accord))
	judge, night := orPanic(attribution.New(attribution.Config{Net: net})), orPanic(s.Play(net.Nations()))
	findings, _ := search.Replay(net, judge, batches(net, Evidence(net, night)), new(treaty.LedgerFacts))
	var scored []scenario.Judged
	for _, a := range findings {
		id := treaty.HashOf(treaty.Encode(&a)) // a replayed strike cites its passage by this id
		v := &treaty.Verdict{
			Incident: id, Outcome: a.Finding, Party: a.Party, Class: a.Class, Time: a.Time, Position: a.Position,
			Flight: a.Flight, Basis: judge.Basis(&a), Ground: accord.Holder(a.Control), Reasons: a.Reasons,
			Attesters: net.Nations(),
		}
		judged = append(judged, events.Judged{ID: id, Verdict: v})
		scored = append(scored, scenario.JudgedOf(id.String(), v, 0))
	}
	truth = map[string]*scenario.Event{}
	for _, row := range scenario.Score(night.Truth, scored).Rows {
		if row.Event != nil && row.Verdict != nil {
			truth[row.Verdict.ID] = row.Event
		}
	}
	return judged, truth
}

// joins counts how well the grouping of verdicts into events matches the true causes.
type joins struct {
	verdicts, events, causes   int // a cause is a weapon or flyer with a verdict
	breachEvents, breachCauses int // these differ if one cause leads two events
	links, wrongParty          int // members other than an event's lead; those linked to the wrong party
	neighbours, wrongWeapon    int // links to another weapon, which acted at the same place or elsewhere
	hits, hitsJoined           int // impacts and strikes whose weapon or flyer has a verdict too
}

func (n *joins) add(t *testing.T, s *scenario.Scenario) {
	judged, truth := judgeNight(s)
	cause := func(e *scenario.Event) string { return e.ID[:strings.IndexAny(e.ID+".", ".-")] }
	isHit := func(e *scenario.Event) bool { return e.Kind == scenario.KindImpact || e.Kind == scenario.KindStrike }
	launched, breached := map[string]bool{}, map[string]bool{}
	for _, act := range truth {
		launched[cause(act)] = launched[cause(act)] || !isHit(act)
	}
	count := func(counter *int, condition bool) {
		if condition {
			*counter++
		}
	}
	for _, e := range events.Join(judged) {
		n.events++
		lead := truth[e.Lead.String()]
		if e.Status == events.Breach {
			n.breachEvents++
			breached[cause(lead)] = true
		}
		atLead := map[string]bool{} // a barrage is all fire from one place, whichever weapons stand there
		for _, m := range e.Members {
			if act := truth[m.ID.String()]; act != nil && lead != nil {
				plane := treaty.PlaneAt(lead.Position)
				northCm, eastCm := plane.Offset(act.Position)
				atLead[cause(act)] = atLead[cause(act)] || northCm*northCm+eastCm*eastCm <= 70_000*70_000
			}
		}
		for _, m := range e.Members {
			act := truth[m.ID.String()]
			if act == nil || lead == nil {
				continue
			}
			same := cause(act) == cause(lead)
			count(&n.links, act != lead)
			count(&n.neighbours, !same && atLead[cause(act)])
			count(&n.wrongWeapon, !same && !atLead[cause(act)])
			count(&n.wrongParty, act.Party != lead.Party)
			count(&n.hits, isHit(act) && launched[cause(act)])
			count(&n.hitsJoined, isHit(act) && same && e.From != nil && e.Hit != nil)
			if e.Status == events.Breach && !m.Likely && act.Party != e.Party {
				t.Errorf("%s, seed %d: %s reads as a proven act of %s", s.Name, s.Seed, act.ID, e.Party)
			}
		}
	}
	n.verdicts += len(judged)
	n.causes += len(launched)
	n.breachCauses += len(breached)
}

// Would catch a grouping that works on handmade verdicts but not on the judge's, and an impact linked to the wrong
// party's gun.
func TestEventsAgainstTruth(t *testing.T) {
	fullset.Only(t, "judges five nights")
	t.Parallel()
	var raid, guns joins
	raid.add(t, orPanic(scenario.Builtin("raid")))
	for seed := range uint64(4) {
		guns.add(t, duel(seed+5))
	}
	for name, n := range map[string]joins{"raid": raid, "guns": guns} {
		t.Logf("%s: %+v", name, n)
		if n.wrongParty > 0 || 20*n.wrongWeapon > n.links || 4*n.hitsJoined <= 3*n.hits ||
			n.breachEvents != n.breachCauses {
			t.Errorf("%s: the events differ too much from the truth", name)
		}
	}
}
