package observe

import (
	"bytes"
	"encoding/json"

	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// feature is a verdict as a GeoJSON point (RFC 7946), or the path of its flight as a line. Its properties are flat, as
// the tables of map programs are.
type feature struct {
	Type       string            `json:"type"`
	ID         string            `json:"id"`
	Geometry   geometry          `json:"geometry"`
	Properties featureProperties `json:"properties"`
}

type geometry struct {
	Type        string `json:"type"`
	Coordinates any    `json:"coordinates"`
}

func coordinates(p treaty.Position) [2]float64 {
	lat, lon := p.Degrees()
	return [2]float64{lon, lat}
}

type featureProperties struct {
	Exercise     bool              `json:"exercise"`
	Time         treaty.Time       `json:"time"`
	Outcome      string            `json:"outcome"` // WITHDRAWN for a withdrawal
	Party        treaty.Party      `json:"party"`
	Clause       treaty.ClauseID   `json:"clause"`
	Class        treaty.EventClass `json:"class"`
	Uncertainty  *uint32           `json:"uncertainty_m"`
	Likelihood   *float64          `json:"likelihood_percent"` // none of an INCONCLUSIVE
	Confidence   treaty.Confidence `json:"confidence"`
	Status       string            `json:"status"`
	Withdrawn    bool              `json:"withdrawn"` // true for a withdrawn finding and for its withdrawal
	SupersededBy *treaty.Hash      `json:"superseded_by"`
	Standing     *treaty.Hash      `json:"standing"`
	Attesters    string            `json:"attesters"`
	Summary      string            `json:"summary"`
	Index        uint64            `json:"index"`
	Verdict      treaty.Hash       `json:"verdict"` // the id again: map programs show the properties alone

	Place  string       `json:"place"`
	Basis  treaty.Basis `json:"basis"`
	Ground treaty.Party `json:"ground,omitempty"`
	// Of a passage or a strike.
	Act      treaty.Act        `json:"act,omitempty"`
	Kind     treaty.FlightKind `json:"flight_kind,omitempty"`
	CameFrom treaty.Party      `json:"came_from,omitempty"`
	Passage  treaty.Hash       `json:"passage,omitzero"`
}

var geojsonFile = verdictFile{
	kind:  "application/geo+json",
	begin: func(b *bytes.Buffer, _ *words.Words) { b.WriteString(`{"type": "FeatureCollection", "features": [`) },
	end:   func(b *bytes.Buffer, _ *words.Words) { b.WriteString("\n]}\n") },
	add: func(b *bytes.Buffer, in *words.Words, v *VerdictView, first bool) error {
		x, f := v.Verdict, feature{Type: "Feature", ID: v.ID.String()}
		f.Geometry = geometry{"Point", coordinates(x.Position)}
		f.Properties = featureProperties{
			Exercise: v.Exercise, Time: x.Time, Outcome: x.Word(), Party: x.Party, Clause: x.Clause, Class: x.Class,
			Confidence: x.Confidence, Status: v.Status, Attesters: nations(x.Attesters), Summary: x.Summary,
			Index: v.Index, Verdict: v.ID, Withdrawn: v.Withdrawn || x.Withdrawn,
			Place: report.FullPlaceName(in, v.places(), x.Position), Basis: x.Basis, Ground: x.Ground,
		}
		if x.Outcome != treaty.Inconclusive {
			percent := float64(x.Likelihood) / 1e4
			f.Properties.Likelihood = &percent
		}
		if v.Uncertainty > 0 {
			f.Properties.Uncertainty = &v.Uncertainty
		}
		if !v.SupersededBy.IsZero() {
			f.Properties.SupersededBy = &v.SupersededBy
		}
		if !v.Standing.IsZero() {
			f.Properties.Standing = &v.Standing
		}
		if p, g := &f.Properties, x.Flight; g != nil {
			p.Act, p.Kind, p.CameFrom, p.Passage = g.Act, g.Kind, g.CameFrom, g.Passage
		}
		if err := f.write(b, first); err != nil || x.Flight == nil || len(x.Flight.Path) == 0 {
			return err
		}
		var path [][2]float64
		for _, p := range x.Flight.Path {
			path = append(path, coordinates(p))
		}
		f.ID, f.Geometry = f.ID+"-path", geometry{"LineString", path}
		return f.write(b, false)
	},
}

func (f *feature) write(b *bytes.Buffer, first bool) error {
	line, err := json.Marshal(f)
	if !first {
		b.WriteByte(',')
	}
	b.WriteByte('\n')
	b.Write(line)
	return err
}
