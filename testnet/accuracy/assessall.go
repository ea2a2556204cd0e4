package accuracy

import (
	"truceline/attribution"
	"truceline/treaty"
)

// assessAll judges a short scene at once, without a replay. It returns the assessments of the first search, and the
// breaches that the second adds. `observe`, unless nil, sees each assessment that the second search makes.
func assessAll(
	j *attribution.Judge, ev []attribution.Evidence, observe func(*attribution.Event, *treaty.LedgerFacts, *treaty.Assessment),
) (all []treaty.Assessment) {
	p, facts := j.Prepare(ev), new(treaty.LedgerFacts)
	c := attribution.Context{Events: p.Associate(), Memo: new(attribution.Memo)}
	second := attribution.SecondSearch{Facts: facts, Observe: observe}
	for i, e := range ev {
		if t := e.Detection.Time.Value; i == 0 {
			second.From, second.Until = t, t
		} else {
			second.From, second.Until = min(second.From, t), max(second.Until, t+1)
		}
	}
	for _, e := range c.Events {
		a, _ := p.Examine(e, facts, c)
		if all, second.From = append(all, a), min(second.From, e.Time); a.Finding == treaty.Breach {
			second.Breaches = append(second.Breaches, &a)
		}
	}
	for _, e := range p.SearchAgain(second, c) {
		a, _ := p.Examine(e, facts, c)
		all = append(all, a)
	}
	return all
}
