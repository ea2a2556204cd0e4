package accuracy

import (
	"fmt"
	"slices"

	"truceline/attribution"
	"truceline/testnet/accuracy/internal/lie"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A pairedScene is judged several times on the same honest detections: with its liars absent, with their true
// detections, and with each of their lies.
type pairedScene struct {
	*night
	honest []attribution.Evidence
	liars  []lie.Scene
	// `absent` and `truthful` are the findings without the liars, and with their true detections.
	absent, truthful sceneVerdicts
}

// sceneVerdicts summarizes the verdicts on one scene.
type sceneVerdicts struct {
	named        []string // the ids of the true acts that have their BREACH
	twice, wrong int      // the other breaches: a second one for an act, or a false one
	outline      string   // all verdicts' outcomes, classes and contributors
}

// newPairedScene plays a scenario in which the first e of the given nations will lie.
func newPairedScene(s *scenario.Scenario, nations int) (*pairedScene, error) {
	n, err := nightOf(s, nations)
	if err != nil {
		return nil, err
	}
	p := &pairedScene{night: n, liars: make([]lie.Scene, treaty.Resilience(nations))}
	for _, e := range n.ev {
		if i := n.net.Index(e.Nation); i < len(p.liars) {
			p.liars[i].Own = append(p.liars[i].Own, e)
		} else {
			p.honest = append(p.honest, e)
		}
	}
	var acts []lie.Act
	for _, e := range n.truth {
		acts = append(acts, lie.Act{Time: e.Time, Position: e.Position})
	}
	for i := range p.liars {
		p.liars[i].Others, p.liars[i].Acts = p.honest, acts
	}
	p.absent, p.truthful = p.judgeWith(nil), p.judgeWith(p.tell(nil))
	return p, nil
}

// tell returns what the liars send.
func (p *pairedScene) tell(l lie.Lie) (told []attribution.Evidence) {
	for _, s := range p.liars {
		told = append(told, l.Tell(s)...)
	}
	return told
}

// judgeWith returns the findings on the honest nations' evidence and the given evidence of the liars.
func (p *pairedScene) judgeWith(told []attribution.Evidence) (f sceneVerdicts) {
	n := *p.night
	n.ev = slices.Concat(p.honest, told)
	verdicts := n.verdicts()
	for _, v := range verdicts {
		f.outline += fmt.Sprintln(v.Outcome, v.Class, v.Contributors)
	}
	t := scenario.Score(n.truth, slices.DeleteFunc(verdicts, func(v scenario.Judged) bool { return v.Outcome != treaty.Breach }))
	f.named, f.twice, f.wrong = namedIn(t), t.Count[scenario.ResultTwice], t.Count[scenario.ResultWrong]
	return f
}

func namedIn(t *scenario.Table) (ids []string) {
	for _, row := range t.Rows {
		if accuses(row) && row.Result == scenario.ResultRight {
			ids = append(ids, row.Event.ID)
		}
	}
	return ids
}

// excusedBy returns the acts that the second search finds without the liars, and would name if their evidence did not
// count for excuses. Every excuse needs e+1 nations, so an honest one supports it.
func (p *pairedScene) excusedBy(told []attribution.Evidence) []string {
	var excused []scenario.Judged
	honest := p.judge.Prepare(p.honest)
	assessAll(p.judge, slices.Concat(p.honest, told), func(e *attribution.Event, d *treaty.LedgerFacts, a *treaty.Assessment) {
		if e.Absence == nil || a.Finding == treaty.Breach || !slices.Equal(e.Absence.Nations, p.net.Nations()[:len(p.liars)]) {
			return
		}
		alone := *e
		alone.Absence = nil
		if b, _ := honest.Examine(alone, d, attribution.Context{Events: e.Absence.Events}); b.Finding == treaty.Breach {
			excused = append(excused, scenario.JudgedOf("", &treaty.Verdict{
				Outcome: b.Finding, Party: b.Party, Class: b.Class, Time: b.Time, Position: b.Position, Flight: b.Flight,
			}, 0))
		}
	})
	return namedIn(scenario.Score(p.truth, excused))
}

// effect is what a lie has done to the findings of a scene.
type effect struct {
	// `lost` means that an act which the others prove without the liars has no BREACH. `excused` replaces it if the liars
	// have only completed an excuse, for which an honest nation has evidence too.
	lost, excused bool
	doubled       bool
	// `invented` is a false BREACH. `completed` is a true one that neither the liars' absence nor their true detections
	// give, as when they copy what their own sensors missed.
	invented, completed bool
	stirred             bool // any verdict differs from those on the true detections
}

func (e effect) breaksPromise() bool { return e.lost || e.doubled || e.invented }

func (p *pairedScene) effectOf(told []attribution.Evidence) effect {
	f := p.judgeWith(told)
	lacks := func(have, want []string) bool {
		return slices.ContainsFunc(want, func(id string) bool { return !slices.Contains(have, id) })
	}
	missing := lacks(f.named, p.absent.named)
	excused := missing && !lacks(slices.Concat(f.named, p.excusedBy(told)), p.absent.named)
	return effect{
		lost: missing && !excused, excused: excused, completed: lacks(slices.Concat(p.absent.named, p.truthful.named), f.named),
		doubled: f.twice > p.absent.twice, invented: f.wrong > max(p.absent.wrong, p.truthful.wrong),
		stirred: f.outline != p.truthful.outline,
	}
}
