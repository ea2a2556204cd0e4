package incursiontext

import (
	"slices"
	"time"

	"truceline/internal/messages"
	"truceline/internal/wgs84"
	"truceline/publish/events"
	"truceline/treaty"
)

// A breach's prelude covers PreludePeriod before it, and PreludeKm around it. The message first.nearby states both.
const (
	PreludePeriod = 24 * time.Hour
	PreludeKm     = 30
)

// Prelude says what came before a breach, so that a reader does not take a reply for an attack.
type Prelude struct {
	// Text counts both parties' breaches, and Note says that others may have gone undetected.
	Text string `json:"text"`
	Note string `json:"note"`
	// First is the main verdict of the other party's first breach among them.
	First treaty.Hash `json:"first"`
}

// PreludeOf returns the prelude of e, or nil unless e is a breach and the other party had a standing breach in its
// prelude. `list` must hold all events of the prelude, and may hold others.
func PreludeOf(w *messages.Catalogue, a *treaty.Accord, e *events.Event, list []events.Event) *Prelude {
	var own, others int
	var first *events.Event
	for i := range list {
		switch o := &list[i]; {
		case e.Party == "" || o.Party == "" || o.Time >= e.Time || o.Time < e.Time.Add(-PreludePeriod) || !areNear(e, o):
		case o.Party == e.Party:
			own++
		default:
			if others++; first == nil || o.Time < first.Time {
				first = o
			}
		}
	}
	if first == nil {
		return nil
	}
	args := messages.Args{
		"party": a.PartyName(w.Code, first.Party), "n": others, "name": a.PartyName(w.Code, e.Party),
		"b": own,
	}
	return &Prelude{w.Text("first.nearby", args), w.Text("first.note"), first.Lead}
}

// ends returns the places from which a prelude's distances are measured. A gun can stand far from the place that it hits.
func ends(e *events.Event) []treaty.Position {
	if e.Hit == nil {
		return []treaty.Position{e.Position}
	}
	return []treaty.Position{e.Position, e.Hit.Position}
}

func areNear(x, y *events.Event) bool {
	return slices.ContainsFunc(ends(x), func(p treaty.Position) bool {
		return slices.ContainsFunc(ends(y), func(q treaty.Position) bool { return wgs84.Apart(p, q) <= PreludeKm*1000 })
	})
}
