package model

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Examine assesses an event that Search has found, in this evidence or in earlier evidence.
func (a *analysis) Examine(
	e attribution.Event, facts *treaty.LedgerFacts, c attribution.Context,
) (x treaty.Assessment, awaitsLanding bool) {
	if a.plot.MovementAt(e.Position) != nil {
		return a.tracked.Examine(e, facts, c)
	}
	x = treaty.Assessment{
		Finding: treaty.Inconclusive, Class: e.ClassGuess, Time: e.Time, Position: e.Position, Covariance: e.Covariance,
		Confidence: treaty.ConfidenceLow, Control: treaty.PartyOdds{Neither: treaty.Certain},
		Cites: treaty.NewCites(e.Members), Method: "model",
	}
	i := slices.IndexFunc(e.Members, func(ref treaty.Ref) bool { return a.byRef[ref] != nil })
	if i < 0 || len(a.byRef[e.Members[i]].nations) < 2 {
		return because(x, treaty.ReasonNotConfirmed), false
	}
	r := a.byRef[e.Members[i]]
	x.Cites, x.Contributors = treaty.NewCites(r.refs), r.independent
	x.Modalities = []treaty.Modality{treaty.ModalityAcoustic}
	did := treaty.Conduct{
		Act: treaty.ActFire, Time: x.Time, Weapons: []treaty.Hypothesis{{Class: r.Class, Odds: treaty.Whole}},
	}
	switch r.Kind {
	case scenario.KindThunder, scenario.KindQuarry:
		return because(x, treaty.ReasonNotFire), false
	case scenario.KindImpact:
		return because(x, treaty.ReasonBelowLikelihood), false
	case scenario.KindPassage:
		if x.Flight = flightOf(treaty.ActPassage, r.Signal); !x.Flight.Kind.IsMunition() {
			return because(x, treaty.ReasonOwnerUnknown), false
		}
		return a.decide(x, r, conductOf(x), facts), false
	case scenario.KindStrike:
		return a.examineStrike(x, r, facts), false
	case scenario.KindRocket: // the plot's only rockets are interceptors
		did.AirDefence = true
	}
	x = a.decide(x, r, did, facts)
	if x.Finding != treaty.Breach || r.Tracked && r.Other != nil {
		return x, false
	}
	if impact := a.bySignal[r.Other]; impact == nil || len(impact.nations) < 2 || c.Early {
		return because(x, treaty.ReasonAirDefence), true
	}
	return x, true
}

// because makes an assessment INCONCLUSIVE for the given reason.
func because(x treaty.Assessment, why treaty.Reason) treaty.Assessment {
	x.Finding, x.Party, x.Clause, x.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
	x.Likelihood, x.Reasons = 0, []treaty.Reason{why}
	return x
}

// flightOf describes a passage, or the strike in which it ends.
func flightOf(act treaty.Act, passage *plot.Signal) *treaty.Flight {
	f := &treaty.Flight{Act: act, Kind: treaty.FlightWingedDrone, CameFrom: passage.CameFrom}
	if f.Towards = plot.Other(f.CameFrom); passage.Flyer == scenario.FlyerMissile {
		f.Kind = treaty.FlightMissile
	}
	return f
}

// conductOf describes an assessment's flight as an act of the party from whose ground it came.
func conductOf(x treaty.Assessment) treaty.Conduct {
	f := x.Flight
	did := treaty.Conduct{Act: f.Act, Time: x.Time, Weapons: []treaty.Hypothesis{{Class: f.Kind.Class(), Odds: treaty.Whole}}}
	did.Owner[slices.Index(parties, f.CameFrom)] = treaty.Whole
	return did
}

func (a *analysis) examineStrike(x treaty.Assessment, r *reports, facts *treaty.LedgerFacts) treaty.Assessment {
	passage := a.bySignal[r.Other]
	if passage == nil || len(passage.independent) < plot.LeastWitnesses {
		x.Flight = &treaty.Flight{Act: treaty.ActStrike, Kind: treaty.FlightUnknown}
		return because(x, treaty.ReasonOwnerUnknown)
	}
	x.Flight = flightOf(treaty.ActStrike, passage.Signal)
	var judged treaty.Passage
	for _, p := range facts.Passages {
		if p.Time.Sub(passage.Time).Abs() < 100*time.Millisecond {
			judged, x.Flight.Passage = p, p.Verdict
		}
	}
	if x = a.decide(x, r, conductOf(x), facts); !judged.Breach && a.judge.Basis(&x) != treaty.BasisPresumed {
		return because(x, treaty.ReasonOwnerUnknown)
	}
	return x
}

var parties = []treaty.Party{"A", "B"}

// decide applies the accord to an act. The most specific broken clause names the party.
func (a *analysis) decide(x treaty.Assessment, r *reports, did treaty.Conduct, facts *treaty.LedgerFacts) treaty.Assessment {
	const certain, possible = treaty.Whole / 100 * 95, treaty.Whole / 20
	charges, _ := a.judge.Ask(x.Position, did, facts)
	depth, forbidden := 0, false
	for _, ch := range charges {
		if ch.Inapplicable != 0 || ch.Class < certain {
			continue
		}
		forbidden = forbidden || ch.Area-ch.Exempt > possible
		for i, party := range parties {
			if ch.Place[i] >= certain && ch.Depth > depth {
				depth, x.Finding, x.Party, x.Clause = ch.Depth, treaty.Breach, party, ch.Clause.ID
			}
		}
	}
	switch {
	case len(r.independent) < plot.LeastWitnesses && len(r.nations) >= plot.LeastWitnesses:
		return because(x, treaty.ReasonNotIndependent)
	case len(r.independent) < plot.LeastWitnesses:
		return because(x, treaty.ReasonNotResilient)
	case depth > 0 && attribution.IsContested(facts.Contested.Irreversible(), &x):
		return because(x, treaty.ReasonContestedGround)
	case depth > 0 && attribution.IsContested(facts.Contested, &x):
		x.Reasons = []treaty.Reason{treaty.ReasonContestedGround}
	case depth == 0 && forbidden:
		return because(x, treaty.ReasonBelowLikelihood)
	case depth == 0:
		x.Finding, x.Reasons = treaty.NoBreach, []treaty.Reason{treaty.ReasonException}
	}
	x.Likelihood, x.Confidence, x.Resilience = 990_000, treaty.ConfidenceHigh, 1
	if x.Flight == nil && x.Party == "A" {
		x.Control = treaty.PartyOdds{A: treaty.Certain}
	} else if x.Flight == nil && x.Party == "B" {
		x.Control = treaty.PartyOdds{B: treaty.Certain}
	}
	return x
}
