package briefing

import (
	"cmp"
	"fmt"
	"math"

	"truceline/consensus/tally/consult"
	"truceline/publish/maps/basemap"
	"truceline/treaty"
)

func (p *page) sectionsFormat1() []section {
	n := consult.Count(p.Last.Answers, p.Last.LedgerTime)
	progress := p.progress(n, n.Affirm, "leaving")
	silent := cmp.Or(joinNations(p.Last.Silent), p.Text("none"))
	progress.Notes = append(progress.Notes, p.Text("consultation.silent")+": "+silent)

	breaches := section{
		Title: p.Text("case.breaches"),
		Head:  p.texts("verdict.time", "detail.where", "report.clause", "detail.likelihood", "verdict.title"),
	}
	if len(p.Breaches) == 0 {
		breaches.Notes = p.texts("consultation.trigger.asked")
	}
	for _, b := range p.Breaches {
		v := b.Verdict
		breaches.Rows = append(breaches.Rows, []string{
			p.second(v.Time), p.placeFormat1(v.Position), clause(p.Net.Accord, v.Clause), p.likelihood(v), b.ID.Short(),
		})
	}

	answers := p.answerTable("consultation.answers")
	if len(p.Answers) == 0 {
		answers.Notes = p.texts("none.yet")
	}
	for i, a := range p.Answers {
		answers.Rows = append(answers.Rows, p.answerRow(i, string(a.Nation)))
	}
	return []section{progress, breaches, answers, p.howToVerify(p.Text("case.basis", "size", p.Size, "time", p.Signed))}
}

// placeFormat1 names a position by the nearest town of Natural Earth within 100 km.
func (p *page) placeFormat1(at treaty.Position) string {
	const northPerE7 = 0.0111319 // metres
	eastPerE7 := northPerE7 * math.Cos(float64(at.LatE7)/1e7*math.Pi/180)
	name, leastM := coordinates(at), 100_000.0
	if eastPerE7 < northPerE7/100 { // near a pole, where longitude gives no usable distance
		return name
	}
	for _, t := range basemap.NaturalEarth().Towns {
		east, north := float64(at.LonE7-t.LonE7)*eastPerE7, float64(at.LatE7-t.LatE7)*northPerE7
		metres := math.Hypot(east, north)
		if metres >= leastM {
			continue
		}
		leastM, name = metres, p.Text("v1.place.near", "town", t.Name)
		if metres >= 1500 {
			km := fmt.Sprintf("%.0f", metres/1000)
			name = p.Text("v1.place.from", "km", km, "direction", p.compass(east, north), "town", t.Name)
		}
	}
	return name
}
