package report

import (
	"slices"
	"strings"

	"truceline/internal/events"
	"truceline/internal/gazetteer"
	"truceline/internal/words"
	"truceline/treaty"
)

// EventTitle summarizes an event in a few words, such as "Artillery by Southern side".
func EventTitle(w *words.Words, a *treaty.Accord, e *events.Event) string {
	class, finding := w.Text("class."+e.Class.String()), w.Text("status."+string(e.Status))
	switch {
	case e.Status == events.Breach && e.Basis == treaty.BasisMeasured:
		return Capital(w.Text("front.by", words.Args{"what": class, "party": a.PartyName(w.Code, e.Party)}))
	case e.Status == events.Breach:
		finding = Title(w, a, e.LeadVerdict())
	case e.Status == events.Impact:
		return finding
	}
	return w.Text("front.finding", words.Args{"finding": finding, "what": class})
}

// EventSentence says where an event came from and what it hit. It calls a link probable unless a verdict states it.
func EventSentence(w *words.Words, a *treaty.Accord, places *gazetteer.List, e *events.Event) string {
	var sentences []string
	add := func(key string, end *events.End) {
		sentences = append(sentences, w.Text(key, words.Args{"place": PlaceName(w, places, end.Position)}))
	}
	location := Capital(PlaceName(w, places, e.Position)) + "."
	if e.Status == events.Withdrawn || e.Status == events.Unconfirmed || e.From == nil && e.Hit == nil {
		return location
	}
	flew := slices.ContainsFunc(e.Members, func(m events.Member) bool {
		return m.Role == events.RoleCrossing || m.Role == events.RoleStrike
	})
	if e.Origin == events.Outside {
		sentences = append(sentences, w.Text("story.outside"))
	} else if flew && e.Origin != "" {
		sentences = append(sentences, w.Text("story.origin", words.Args{"party": a.PartyName(w.Code, e.Origin)}))
	}
	switch {
	case e.From == nil:
	case e.From.Likely:
		add("story.from.likely", e.From)
	case flew:
		add("story.crossing", e.From)
	case e.Status == events.Breach && e.Basis == treaty.BasisMeasured:
		add("story.fire", e.From)
	default: // unproven fire may have been an impact on the victim's ground
		sentences = append(sentences, location)
	}
	if e.Hit != nil && e.Hit.Likely {
		add("story.hit.likely", e.Hit)
	} else if e.Hit != nil {
		add("story.hit", e.Hit)
	}
	return strings.Join(sentences, " ")
}

// HarmSentence states the confirmed harm, and any higher reports. It is empty if there is none.
func HarmSentence(w *words.Words, h *events.Harm) string {
	if h == nil {
		return ""
	}
	var sentences []string
	keys := [...]string{"front.killed", "front.hurt", "story.buildings"}
	for i, n := range [...]int{h.Confirmed.Killed, h.Confirmed.Hurt, h.Confirmed.Buildings} {
		if n > 0 {
			sentences = append(sentences, w.Text(keys[i], words.Args{"n": n}))
		}
	}
	if r := h.Reported; r.Killed > h.Confirmed.Killed || r.Hurt > h.Confirmed.Hurt {
		sentences = append(sentences, w.Text("story.reported", words.Args{"a": r.Killed, "b": r.Hurt}))
	}
	return strings.Join(sentences, " ")
}

// Agreement states how many nations had agreed when a verdict was derived. It is empty if they were no quorum.
func Agreement(w *words.Words, v *treaty.Verdict) string {
	nations := len(v.Attesters) + len(v.Dissents) + len(v.Missing) // of the verdict's own accord
	if len(v.Attesters) < treaty.Quorum(nations) {
		return ""
	}
	return w.Text("agreement", words.Args{"a": len(v.Attesters), "of": nations})
}
