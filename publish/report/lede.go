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

// Lede returns the opening paragraph of an event's story: who did what, when and where. It omits the harm.
func Lede(w *messages.Catalogue, a *treaty.Accord, places *gazetteer.List, e *events.Event) string {
	story := course(w, a, places, e)
	if GroundSentence(w, a, e) != "" {
		holder := a.PartyName(w.Code, e.Member(e.Hit.Verdict).Verdict.Ground)
		story += " " + w.Text("lede.ground", messages.Args{"party": holder})
	}
	if incursiontext.Story(w, a, e.LeadVerdict()) != "" {
		return story
	}
	args := messages.Args{"party": a.PartyName(w.Code, e.Party), "time": e.LeadVerdict().Time.Std().Format("15:04")}
	if acts := countedActs(e); len(acts) > 1 && e.Status != events.Withdrawn {
		args["time"] = acts[0].Verdict.Time.Std().Format("15:04")
		story = sentences(w.Text("lede.count", messages.Args{
			"what": SizeText(w, e.Size), "until": acts[len(acts)-1].Verdict.Time.Std().Format("15:04"),
		}), story)
	}
	story = sentences(story, furtherBlasts(w, e))
	switch weapon := "weapon." + e.Class.String(); {
	case e.Status == events.Breach && w.Has(weapon) && e.GroundRole() == "":
		return sentences(w.Text("lede."+e.Basis.String(), args, messages.Args{"what": w.Text(weapon)}), story)
	case e.Status == events.Breach:
		return sentences(w.Text("story.at", args, messages.Args{"what": EventTitle(w, a, e)}), story)
	case IsAirDefence(e.LeadVerdict()):
		return sentences(w.Text("lede.defence", args), story)
	case e.Status == events.NoBreach || e.Status == events.Withdrawn:
		return sentences(w.Text("lede."+string(e.Status), args), story)
	}
	return sentences(w.Text("lede.nobody", args), story)
}

// course is like EventSentence, but is worded as news. It joins origin and impact if a verdict states the origin.
func course(w *messages.Catalogue, a *treaty.Accord, places *gazetteer.List, e *events.Event) string {
	v, place := e.LeadVerdict(), messages.Args{"place": where(w, places, e.Position)}
	if v.Occupation != nil && e.Status == events.Breach && v.EndedAt == 0 {
		return w.Text("lede.occupied", place, messages.Args{"party": a.PartyName(w.Code, e.Party)})
	}
	if story := incursiontext.Story(w, a, v); story != "" {
		return sentences(story, w.Text("lede.place", place))
	}
	plain := EventSentence(w, a, places, e)
	if rest, ok := strings.CutPrefix(plain, Capital(PlaceName(w, places, e.Position))+"."); ok {
		return w.Text("lede.place", place) + rest
	}
	if e.Status != events.Breach || e.From == nil || e.From.Likely || e.GroundRole() != "" {
		return plain
	}
	args := messages.Args{"from": where(w, places, e.From.Position), "party": a.PartyName(w.Code, e.Origin)}
	if e.Hit != nil {
		args["place"] = where(w, places, e.Hit.Position)
	}
	role := e.Member(e.From.Verdict).Role
	switch fire := role == events.RoleFire && e.Basis == treaty.BasisMeasured; {
	case fire && e.Hit == nil:
		return w.Text("lede.fire.only", args)
	case fire && e.Hit.Likely:
		return w.Text("lede.fire.likely", args)
	case fire:
		return w.Text("lede.fire", args)
	case role == events.RoleCrossing && e.Hit != nil && !e.Hit.Likely && a.Party(e.Origin) >= 0:
		return w.Text("lede.flight", args)
	}
	return plain
}

// IsAirDefence reports whether a verdict has cleared fire because its round was seen to intercept something.
func IsAirDefence(v *treaty.Verdict) bool {
	return v.Outcome == treaty.NoBreach && slices.Contains(v.Reasons, treaty.ReasonAirDefence)
}

// Reasons explains a verdict's reasons. Those of proven air defence would otherwise say that it only may have been.
func Reasons(w *messages.Catalogue, v *treaty.Verdict) (all []string) {
	if IsAirDefence(v) {
		return []string{w.Text("reason.intercepted")}
	}
	for _, why := range v.Reasons {
		all = append(all, w.Text("reason."+why.String()))
	}
	return all
}

// summary returns the paragraphs with which a report opens.
func (r *Report) summary(w *messages.Catalogue) (paragraphs []string) {
	f := r.Front
	if f == nil {
		return nil
	}
	totals := NoBreach(w, r.Accord, f.Totals.PeriodCoverage)
	if n := f.Totals.Breaches(); n > 0 {
		totals = w.Text("report.summary", messages.Args{"n": n})
		for _, p := range f.Totals.Parties {
			totals = sentences(totals, share(w, r.Accord, p))
		}
	}
	totals = sentences(totals, Reservations(w, r.Accord, f.Totals))
	paragraphs = []string{sentences(totals, f.UnsourcedNote(w, r.Accord), f.OtherHarm(w))}
	paragraphs = append(paragraphs, f.correctionNotes(w, r.Accord)...)
	if g := f.Gravest; g != nil {
		story := sentences(g.Lede, g.Harm)
		if g.Unsourced {
			story = sentences(story, w.Text("corrected.unsourced"))
		}
		if g.Prelude != nil {
			story = sentences(story, g.Prelude.Text, g.Prelude.Note)
		}
		paragraphs = append(paragraphs, story)
	}
	return paragraphs
}

// share states a party's share of the breaches. It is empty if the party has none.
func share(w *messages.Catalogue, a *treaty.Accord, t events.PartyTotals) string {
	if t.Breaches() == 0 {
		return ""
	}
	size := AtLeast(w, t.Size, w.List(sizeParts(w, t.Size)))
	args := messages.Args{"party": a.PartyName(w.Code, t.Party), "n": t.Breaches(), "what": size}
	text := w.Text("report.summary.party", args)
	if t.BesideCount().Acts() == 0 {
		text = w.Text("report.summary.count", messages.Args{"party": args["party"], "what": w.Text("size.breaches", args)})
	}
	if t.Presumed > 0 {
		text += " " + w.Text("totals.presumed.breaches", messages.Args{"n": t.Presumed}) + "."
	}
	return text
}

// OtherHarm states the casualties and damage of the whole period, unless the gravest event accounts for all of them.
func (f *PeriodSummary) OtherHarm(w *messages.Catalogue) string {
	all := HarmSentence(w, &f.Totals.Harm)
	switch {
	case f.Gravest == nil:
		return all
	case all == f.Gravest.Harm || strings.HasPrefix(f.Gravest.Harm, all+" "):
		return ""
	}
	return sentences(all, w.Text("front.inall"))
}
