package report

import (
	"cmp"
	"math"
	"slices"

	"truceline/internal/messages"
	"truceline/internal/wgs84"
	"truceline/publish/incursiontext"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// Note points out a place on a map: where people died, the gravest event, or a breach beyond the map's edge.
type Note struct {
	Position treaty.Position `json:"position"`
	Text     string          `json:"text,omitempty"`
	Dead     int             `json:"dead,omitempty"`
}

// radius returns the radius of the note's symbol. That of the dead exceeds the largest circle of rounds.
func (n Note) radius(largest float64) float64 {
	if n.Dead == 0 {
		return 12
	}
	return largest + min(14, 2+2*math.Sqrt(float64(n.Dead)))
}

// HasDead reports whether the map marks confirmed deaths.
func (m *Overview) HasDead() bool {
	return slices.ContainsFunc(m.Notes, func(n Note) bool { return n.Dead > 0 })
}

// MarkDead marks the dead of one event. Their caption replaces the labels of the marks that their ring would cover.
func (m *Overview) MarkDead(w *messages.Catalogue, at treaty.Position, dead int) {
	v := Village{Name: villageAt(m.Places, at).name(w, m.Places)}
	m.Notes = append(m.Notes, Note{at, v.caption(w, w.Text("front.lead.killed", messages.Args{"n": dead})), dead})
	for i, mark := range m.Marks {
		if wgs84.Apart(mark.Position, at) < 1000 {
			m.Marks[i].Label = ""
		}
	}
}

// Annotate marks a period's dead and its gravest event, and chooses the frame. The other symbols must be set.
func (m *Overview) Annotate(w *messages.Catalogue, f *PeriodSummary) {
	const maxCaptions = 4
	for i, v := range f.Deaths {
		n := Note{Position: svgmap.Degrees(v.Lat, v.Lon), Dead: v.Acts}
		if i < maxCaptions {
			n.Text = v.caption(w, w.Text("front.lead.killed", messages.Args{"n": v.Acts}))
		}
		m.Notes = append(m.Notes, n)
	}
	if g := f.Gravest; g != nil && g.Killed == 0 && g.Hit != (treaty.Position{}) && !f.GravestIsAttack() {
		m.Notes = append(m.Notes, Note{Position: g.Hit, Text: w.Text("front.gravest")})
	}
	m.chooseFrame(w)
}

// GravestIsAttack reports whether the period's gravest event is an incursion or an occupation.
func (f *PeriodSummary) GravestIsAttack() bool {
	return f.Gravest != nil && slices.ContainsFunc(f.Attacks, func(x Attack) bool { return x.Verdict == f.Gravest.ID })
}

func (v Village) caption(w *messages.Catalogue, what string) string {
	if v.Name == "" {
		return what
	}
	return w.Text("front.finding", messages.Args{"finding": v.Name, "what": what})
}

// chooseFrame frames the symbols and the nearest part of the line. One or two strikes far behind the line would shrink
// all else to a dot, so they stay outside, and get a note at the map's edge.
func (m *Overview) chooseFrame(w *messages.Catalogue) {
	const remoteKm, maxRemote = 40, 2
	near, remote := incursiontext.Positions(m.Attacks), []Note{}
	var notes []Note
	place := func(n Note) (isNear bool) {
		mm, _ := m.Accord.FromLine(n.Position, m.At)
		if mm <= remoteKm*1e6 {
			near = append(near, n.Position)
			return true
		}
		if !slices.ContainsFunc(remote, func(o Note) bool { return wgs84.Apart(o.Position, n.Position) < 5000 }) {
			text := cmp.Or(n.Text, w.Text("front.lead.killed", messages.Args{"n": n.Dead}))
			n.Text = w.Text("map.remote", messages.Args{"what": text, "km": int((mm + 5e5) / 1e6)})
			remote = append(remote, n)
		} else if n.Dead > 0 {
			remote = append(remote, n)
		}
		return false
	}
	for _, n := range m.Notes {
		if place(n) {
			notes = append(notes, n)
		}
	}
	for _, v := range m.Villages {
		place(Note{Position: svgmap.Degrees(v.Lat, v.Lon), Text: v.caption(w, w.Number(int64(v.Count)))})
	}
	m.Frame = near
	if len(near) > 0 && len(remote) <= maxRemote {
		m.Notes = append(remote, notes...)
	} else {
		for _, n := range remote {
			m.Frame = append(m.Frame, n.Position)
		}
	}
	p := svgmap.Fit(m.Frame, 2, 2, 1000)
	if line, _ := svgmap.TermsAt(m.Accord, m.At).NearestLine(p); line != nil && m.Frame != nil {
		at, _ := p.Nearest(line.Vertices)
		m.Frame = append(m.Frame, p.Position(p.Width/2+at[0]*p.Scale, p.Height/2-at[1]*p.Scale))
	}
}
