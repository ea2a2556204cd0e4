package report

import (
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// Gravest is the most serious event of a period, which heads its page. Its sentences are in the reader's language.
type Gravest struct {
	Latest
	// Headline names the place that was hit and the confirmed casualties. Without either, it is the event's title.
	Headline string `json:"headline"`
	// Account states the number of rounds or strikes, and what was hit. It names the place of origin only if no place
	// of impact is known.
	Account string `json:"account"`
	// Certainty states the basis and the likelihood of the event's main verdict, and how many nations agreed.
	Certainty string `json:"certainty"`
	// Lede is the opening paragraph of the story, and Hit the place that was hit, or else the event's own.
	Lede string          `json:"lede,omitempty"`
	Hit  treaty.Position `json:"hit,omitzero"`
	// Prelude is not set by this package, because it may lie before the period.
	Prelude *incursiontext.Prelude `json:"prelude,omitempty"`
}

// gravestOf describes the gravest of the given events. It returns nil if no event stands out: a headline must not
// single out one party for an act that the other party has equalled.
func gravestOf(w *messages.Catalogue, a *treaty.Accord, places *gazetteer.List, list []events.Event) *Gravest {
	e := events.Gravest(list)
	if e == nil {
		return nil
	}
	var toll events.Toll
	if e.Harm != nil {
		toll = e.Harm.Confirmed
	}
	equals := func(o events.Event) bool {
		return o.Status == events.Breach && o.Party != e.Party && o.Size.Acts() >= e.Size.Acts()
	}
	if toll == (events.Toll{}) && !events.IsGraveAttack(e.LeadVerdict()) && slices.ContainsFunc(list, equals) {
		return nil
	}
	g := &Gravest{Latest: LatestOf(w, a, places, e), Certainty: certainty(w, e.LeadVerdict())}
	g.Headline, g.Account = g.Heading(), sentences(SizeSentence(w, e), g.Story)
	hit, known := e.PlaceHit()
	g.Lede, g.Hit = Lede(w, a, places, e), hit
	if !known || e.Status == events.Unconfirmed {
		return g
	}
	if e.Hit != nil && !e.IsBlast() && e.Status != events.Withdrawn {
		g.Account = sentences(SizeSentence(w, e), hitSentence(w, places, e))
	}
	g.Account = sentences(g.Account, GroundSentence(w, a, e))
	headline := func(key string, n int) string {
		place := Capital(briefPlaceName(w, places, hit))
		return w.Text("front.finding", messages.Args{"finding": place, "what": w.Text(key, messages.Args{"n": n})})
	}
	if toll.Killed > 0 {
		g.Headline = headline("front.lead.killed", toll.Killed)
	} else if toll.Hurt > 0 {
		g.Headline = headline("front.lead.hurt", toll.Hurt)
	}
	return g
}

func certainty(w *messages.Catalogue, v *treaty.Verdict) string {
	if v.Withdrawn {
		nations := len(v.Attesters) + len(v.Dissents) + len(v.Missing)
		return w.Text("verdict.says.WITHDRAWN", messages.Args{"a": len(v.Attesters), "of": nations})
	}
	if v.Basis == treaty.BasisPresumed {
		return sentences(BasisText(w, v)+".", w.Text("basis.presumed.note"), Agreement(w, v))
	}
	if v.Outcome == treaty.Inconclusive {
		return WhyNobody(w, v)
	}
	likelihood := ""
	if v.Outcome == treaty.Breach && ShowsLikelihood(v) {
		likelihood = w.Text("story.likelihood", messages.Args{"what": LikelihoodText(w, v.Outcome, v.Likelihood)})
	}
	return sentences(BasisText(w, v)+".", likelihood, Agreement(w, v))
}

// sentences joins the texts that are not empty.
func sentences(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), " ")
}
