package whatif

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally/consult"
	"truceline/publish/barrage"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// MetTrigger is an occasion on which the replayed verdicts meet a trigger. On a real network, the governments would
// then be asked to answer a consultation.
type MetTrigger struct {
	Time    treaty.Time     `json:"time"`
	Party   treaty.Party    `json:"party"`
	Grounds *treaty.Grounds `json:"grounds"`
	Summary string          `json:"summary"`
}

// ReplayTriggers feeds verdicts, in order of ledger time, to the consultation state machine, and returns the triggers
// met. It assumes that all nations are online and that no government answers.
func ReplayTriggers(net *treaty.Network, vs []barrage.Judged) []MetTrigger {
	met, state, now := []MetTrigger{}, consult.New(net), treaty.Time(0)
	take := func(entries [][]byte) {
		for _, e := range entries {
			if k, err := net.ParseConsultation(e); err == nil && k.Event == treaty.EventTrigger {
				met = append(met, MetTrigger{k.LedgerTime, k.Party, k.Grounds, k.Summary})
			}
		}
	}
	for _, v := range vs {
		at := v.Verdict.LedgerTime
		for now = cmp.Or(now, at); now < at; {
			// Advance by at most a minute at a time, because the consultation state machine would mistake a longer step
			// for an outage of the ledger.
			next := min(now.Add(time.Minute), at)
			take(state.Advance(now, next, func() int { return net.N }))
			now = next
		}
		take(state.Judged(now, v.ID, v.Verdict))
	}
	return met
}

// ScenarioVerdicts returns the verdicts that an honest network would reach on a scenario's events. It uses the
// scenario's line and the accord's clauses, and moves the events to one day after the accord's founding.
func ScenarioVerdicts(
	net *treaty.Network, s *scenario.Scenario, lands *treaty.Position,
) (_ *treaty.Network, vs []barrage.Judged, err error) {
	land, err := s.Accord(net.Accord.Members, treaty.TimeOf(s.Start)-1)
	if err != nil {
		return nil, nil, err
	}
	night, err := s.Play(net.Nations())
	if err != nil {
		return nil, nil, err
	}
	drafted, a := net.Accord, *net.Accord
	a.Lines = land.Lines
	a.Lines[0].From, a.Lines[0].Until = a.Founded, 0
	if net, err = treaty.NewNetwork(&a); err != nil {
		return nil, nil, err
	}
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return nil, nil, err
	}
	later := a.Founded.Add(24 * time.Hour).Sub(treaty.TimeOf(s.Start))
	for _, e := range night.Truth {
		side := land.Party(e.Party)
		if e.Expect != scenario.ExpectBreach || side < 0 {
			continue
		}
		v := &treaty.Verdict{
			Outcome: treaty.Breach, Party: a.Parties[side].Code, Class: e.Class, Time: e.Time.Add(later),
			Position: e.Position, LedgerTime: e.Time.Add(later + time.Minute),
		}
		var landing treaty.Landing
		if impact := scenario.ImpactOf(night.Truth, &e); lands != nil {
			landing = landingsAt(drafted, *lands, v.Time)[side]
		} else if impact != nil {
			landing = landingsAt(&a, impact.Position, v.Time)[side]
		}
		if v.Clause = clauseOfShot(j, v, side, landing); v.Clause != "" {
			vs = append(vs, barrage.Judged{ID: treaty.HashOf([]byte(e.ID)), Verdict: v})
		}
	}
	slices.SortStableFunc(vs, func(a, b barrage.Judged) int {
		return cmp.Compare(a.Verdict.LedgerTime, b.Verdict.LedgerTime)
	})
	return net, vs, nil
}

// clauseOfShot returns the most specific clause that the shot of a verdict breaks, or "". `side` is the index of the
// party that fired.
func clauseOfShot(j *attribution.Judge, v *treaty.Verdict, side int, landing treaty.Landing) (id treaty.ClauseID) {
	did := treaty.Conduct{
		Time: v.Time, Act: treaty.ActFire, Weapons: WeaponsOf(treaty.ActFire, v.Class, 0), Landing: landing,
	}
	charges, _ := j.Ask(v.Position, did, noNotices())
	deepest := 0
	for _, ch := range charges {
		if ch.Inapplicable == 0 && ch.Class > treaty.Whole/2 && ch.Place[side] > treaty.Whole/2 && ch.Depth > deepest {
			deepest, id = ch.Depth, ch.Clause.ID
		}
	}
	return id
}

// SupposeLanding refines the clause of each breach by fire, as if its round had landed at a place.
func SupposeLanding(net *treaty.Network, vs []barrage.Judged, lands *treaty.Position) error {
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return err
	}
	for _, judged := range vs {
		v := judged.Verdict
		side := net.Accord.Party(v.Party)
		if v.Outcome != treaty.Breach || v.Flight != nil || side < 0 {
			continue
		}
		shot := *v
		shot.Time = max(v.Time, net.Accord.Founded) // the terms under discussion may begin after the verdicts
		landing := landingsAt(net.Accord, *lands, shot.Time)[side]
		if id := clauseOfShot(j, &shot, side, landing); id.IsWithin(v.Clause) {
			v.Clause = id
		}
	}
	return nil
}
