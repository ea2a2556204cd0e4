package report

import (
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/incursiontext"
	"truceline/publish/standing"
	"truceline/treaty"
)

// EventTitle summarizes an event in a few words, such as "Artillery by Southern side".
func EventTitle(w *messages.Catalogue, a *treaty.Accord, e *events.Event) string {
	class, finding := eventClass(w, e), w.Text("status."+string(e.Status))
	fired := e.Status == events.Breach || standing.IsContested(e.LeadVerdict())
	if key := "headline." + e.Class.String(); fired && w.Has(key) &&
		class == w.Text("class."+e.Class.String()) {
		class = w.Text(key)
	}
	switch {
	case e.Status == events.Incursion || e.Status == events.Breach && e.GroundRole() != "":
		return incursiontext.Title(w, a, e.LeadVerdict())
	case standing.IsContested(e.LeadVerdict()):
		return Capital(class) + " · " + w.Text("contested.title")
	case e.Status == events.Breach && e.Basis == treaty.BasisMeasured:
		return Capital(w.Text("front.by", messages.Args{"what": class, "party": a.PartyName(w.Code, e.Party)}))
	case e.Status == events.Breach && e.Basis == treaty.BasisInquiry:
		return Capital(w.Text("front.inquiry", messages.Args{"what": class, "party": a.PartyName(w.Code, e.Party)}))
	case e.Status == events.Breach:
		finding = Title(w, a, e.LeadVerdict())
	case e.Status == events.Impact && e.IsBlast():
		return Capital(class)
	case e.Status == events.Impact:
		return finding
	}
	return w.Text("front.finding", messages.Args{"finding": finding, "what": class})
}

func eventClass(w *messages.Catalogue, e *events.Event) string {
	if role := e.GroundRole(); role != "" {
		return w.Text("role." + string(role))
	}
	if e.IsBlast() || IsAirDefence(e.LeadVerdict()) {
		return ClassText(w, e.LeadVerdict())
	}
	return w.Text("class." + e.Class.String())
}

// EventSentence describes an event's origin and the place that it hit. The text calls the origin only probable unless a
// verdict states that the fire came from there.
func EventSentence(w *messages.Catalogue, a *treaty.Accord, places *gazetteer.List, e *events.Event) string {
	var sentences []string
	add := func(key string, end *events.End) {
		sentences = append(sentences, w.Text(key, messages.Args{"place": where(w, places, end.Position)}))
	}
	location := Capital(PlaceName(w, places, e.Position)) + "."
	if story := incursiontext.Story(w, a, e.LeadVerdict()); story != "" {
		at := messages.Args{"what": strings.TrimSuffix(location, "."), "time": e.Time.Std().Format("15:04")}
		return w.Text("story.at", at) + " " + story
	}
	dismissed := e.Status == events.Withdrawn || e.Status == events.Unconfirmed
	if dismissed || e.From == nil && (e.Hit == nil || e.IsBlast()) {
		return location
	}
	flew := slices.ContainsFunc(e.Members, func(m events.Member) bool {
		return m.Role == events.RoleCrossing || m.Role == events.RoleStrike
	})
	if e.Origin == events.Outside {
		sentences = append(sentences, w.Text("story.outside"))
	} else if flew && e.Origin != "" {
		sentences = append(sentences, w.Text("story.origin", messages.Args{"party": a.PartyName(w.Code, e.Origin)}))
	}
	switch {
	case e.From == nil:
	case e.From.Likely:
		add("story.from.likely", e.From)
	case flew:
		add("story.crossing", e.From)
	case e.Status == events.Breach && e.Basis == treaty.BasisMeasured:
		add("story.fire", e.From)
	default: // give only the place: it may be an impact on the victim's ground, not a firing position
		sentences = append(sentences, location)
	}
	if e.Hit != nil {
		sentences = append(sentences, hitSentence(w, places, e))
	}
	return strings.Join(sentences, " ")
}

func hitSentence(w *messages.Catalogue, places *gazetteer.List, e *events.Event) string {
	key := "story.hit"
	if e.IsBlast() {
		key = "story.followed"
	} else if e.Hit.Likely {
		key = "story.hit.likely"
	}
	return w.Text(key, messages.Args{"place": where(w, places, e.Hit.Position)})
}

// GroundSentence says who holds the place that an event hit. It is empty unless a verdict states that.
func GroundSentence(w *messages.Catalogue, a *treaty.Accord, e *events.Event) string {
	if e.Hit == nil {
		return ""
	}
	v := e.Member(e.Hit.Verdict).Verdict
	if v.Ground == "" {
		return ""
	}
	return w.Text("story.ground", messages.Args{"party": a.PartyName(w.Code, v.Ground)})
}

// HarmSentence states the confirmed harm, and any higher reports. It is empty if there is none.
func HarmSentence(w *messages.Catalogue, h *events.Harm) string {
	if h == nil {
		return ""
	}
	var sentences []string
	keys := [...]string{"front.killed", "front.hurt", "story.buildings"}
	for i, n := range [...]int{h.Confirmed.Killed, h.Confirmed.Hurt, h.Confirmed.Buildings} {
		if n > 0 {
			sentences = append(sentences, w.Text(keys[i], messages.Args{"n": n}))
		}
	}
	if r := h.Reported; r.Killed > h.Confirmed.Killed || r.Hurt > h.Confirmed.Hurt {
		sentences = append(sentences, w.Text("story.reported", messages.Args{"a": r.Killed, "b": r.Hurt}))
	}
	return strings.Join(sentences, " ")
}

// Agreement states how many nations agreed when a verdict was reached. It is empty if they were fewer than a quorum.
func Agreement(w *messages.Catalogue, v *treaty.Verdict) string {
	nations := len(v.Attesters) + len(v.Dissents) + len(v.Missing) // of the verdict's own accord
	if len(v.Attesters) < treaty.Quorum(nations) {
		return ""
	}
	return w.Text("agreement", messages.Args{"a": len(v.Attesters), "of": nations})
}
