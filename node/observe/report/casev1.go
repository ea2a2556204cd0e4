package report

import (
	"cmp"
	"fmt"

	"truceline/consensus/tally/consult"
	"truceline/internal/basemap"
	"truceline/internal/words"
	"truceline/treaty"
)

// HTMLV1 writes the page as version 9ea71c18 did, without statuses and harm. It serves only to check the pages in
// folders of that version, so its bytes must never change.
func (c *Case) HTMLV1(w *words.Words) ([]byte, error) {
	n := consult.Count(c.Last.Answers, c.Last.LedgerTime)
	follows := c.deadlines(w, countedAs(w, n, n.Affirm, "leaving", c.Net.ToAffirm()))
	silent := cmp.Or(codes(c.Last.Silent), w.Text("none"))
	follows.Notes = append(follows.Notes, w.Text("consultation.silent")+": "+silent)

	breaches := section{Title: w.Text("case.breaches"), Head: []string{
		w.Text("verdict.time"), w.Text("detail.where"), w.Text("report.clause"), w.Text("detail.likelihood"),
		w.Text("verdict.title"),
	}}
	if len(c.Breaches) == 0 {
		breaches.Notes = []string{w.Text("consultation.trigger.asked")}
	}
	for _, b := range c.Breaches {
		v := b.Verdict
		breaches.Rows = append(breaches.Rows, []string{
			second(w, v.Time), placeV1(w, v.Position), clauseInWords(c.Net.Accord, v.Clause),
			likelihood(w, v.Outcome, v.Likelihood), b.ID.Short(),
		})
	}

	answers := section{Title: w.Text("consultation.answers"), Head: answerHead(w)}
	if len(c.Answers) == 0 {
		answers.Notes = []string{w.Text("none.yet")}
	}
	for i, x := range c.Answers {
		answers.Rows = append(answers.Rows, c.answerRow(w, i, string(x.Nation)))
	}

	check := c.check(w, w.Text("case.basis", words.Args{"size": c.Size, "time": c.Signed}))
	return c.render(w, c.title(w), style, "", []section{follows, breaches, answers, check})
}

// placeV1 names a place by the nearest town of Natural Earth.
func placeV1(w *words.Words, at treaty.Position) string {
	town, metres, direction := basemap.Near(basemap.Place{LatE7: at.LatE7, LonE7: at.LonE7})
	switch {
	case town == "":
		return Place(at)
	case metres < 1500:
		return w.Text("v1.place.near", words.Args{"town": town})
	}
	return w.Text("v1.place.from", words.Args{
		"km": fmt.Sprintf("%.0f", metres/1000), "direction": w.Text("compass." + direction), "town": town,
	})
}
