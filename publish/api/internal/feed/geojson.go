package feed

import (
	"bytes"
	"encoding/json"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// feature is a verdict or an event as a GeoJSON point (RFC 7946), its flight path as a line, or its occupied ground.
type feature struct {
	Type       string   `json:"type"`
	ID         string   `json:"id"`
	Geometry   geometry `json:"geometry"`
	Properties any      `json:"properties"`
}

type geometry struct {
	Type        string `json:"type"`
	Coordinates any    `json:"coordinates"`
}

func coordinates(p treaty.Position) [2]float64 {
	lat, lon := p.Degrees()
	return [2]float64{lon, lat}
}

// featureProperties holds a verdict's GeoJSON properties. It has no nested objects, because GIS programs show
// properties as a flat table.
type featureProperties struct {
	Exercise     bool              `json:"exercise"`
	Time         treaty.Time       `json:"time"`
	Outcome      string            `json:"outcome"` // WITHDRAWN for a withdrawal
	Party        treaty.Party      `json:"party"`
	Clause       treaty.ClauseID   `json:"clause"`
	Class        treaty.EventClass `json:"class"`
	Uncertainty  *uint32           `json:"uncertainty_m"`
	Likelihood   *float64          `json:"likelihood_percent"` // see report.ShowsLikelihood
	Confidence   treaty.Confidence `json:"confidence"`
	Status       string            `json:"status"`
	Withdrawn    bool              `json:"withdrawn"` // true for a withdrawn finding and for its withdrawal
	Change       standing.Change   `json:"change,omitzero"`
	SupersededBy *treaty.Hash      `json:"superseded_by"`
	Correction   string            `json:"correction,omitempty"`
	Standing     *treaty.Hash      `json:"standing"`
	Attesters    string            `json:"attesters"`
	Summary      string            `json:"summary"`
	Index        uint64            `json:"index"`
	Verdict      treaty.Hash       `json:"verdict"` // repeats the id, which GIS programs do not show

	Place     string       `json:"place"`
	Basis     treaty.Basis `json:"basis"`
	Inquiry   treaty.Hash  `json:"inquiry,omitzero"`
	Unsourced bool         `json:"unsourced,omitempty"`
	Origin    treaty.Party `json:"origin,omitempty"`
	Agreement string       `json:"agreement,omitempty"`
	Ground    treaty.Party `json:"ground,omitempty"`
	// These are set for a passage or a strike. An act on the ground has Act too, and an incursion CameFrom.
	Act      string            `json:"act,omitempty"`
	Kind     treaty.FlightKind `json:"flight_kind,omitempty"`
	CameFrom treaty.Party      `json:"came_from,omitempty"`
	Passage  treaty.Hash       `json:"passage,omitzero"`

	// These are set for an incursion or an occupation.
	Vehicles uint32      `json:"vehicles,omitempty"`
	Armoured uint32      `json:"armoured,omitempty"`
	People   uint32      `json:"people,omitempty"`
	DepthM   uint32      `json:"depth_m,omitempty"`
	Major    bool        `json:"major,omitempty"`
	AreaM2   uint64      `json:"area_m2,omitempty"`
	EndedAt  treaty.Time `json:"ended_at,omitempty"`
}

type geoJSONEncoder struct {
	accord  *treaty.Accord
	lang    *messages.Catalogue
	started bool // a feature has been written
}

func (*geoJSONEncoder) ContentType() string { return "application/geo+json" }

func (*geoJSONEncoder) Begin(b *bytes.Buffer) {
	b.WriteString(`{"type": "FeatureCollection", "features": [`)
}

func (*geoJSONEncoder) End(b *bytes.Buffer) { b.WriteString("\n]}\n") }

func (e *geoJSONEncoder) Add(b *bytes.Buffer, shown *view.Verdict) error {
	v := shown.Verdict
	f := feature{"Feature", shown.ID.String(), geometry{"Point", coordinates(v.Position)}, e.properties(shown)}
	if err := e.write(b, &f); err != nil {
		return err
	}
	switch {
	case v.Occupation != nil:
		f.ID, f.Geometry = f.ID+"-area", polygon(v.Occupation.Ring)
	case v.Flight != nil && len(v.Flight.Path) > 0:
		f.ID, f.Geometry = f.ID+"-path", geometry{"LineString", allCoordinates(v.Flight.Path)}
	default:
		return nil
	}
	return e.write(b, &f)
}

func allCoordinates(positions []treaty.Position) (all [][2]float64) {
	for _, p := range positions {
		all = append(all, coordinates(p))
	}
	return all
}

// polygon returns the area within a closed ring. RFC 7946 requires the ring to run counterclockwise.
func polygon(ring []treaty.Position) geometry {
	outline, clockwise := allCoordinates(ring), 0.0
	for i := 1; i < len(outline); i++ {
		clockwise += (outline[i][0] - outline[i-1][0]) * (outline[i][1] + outline[i-1][1])
	}
	if clockwise > 0 {
		slices.Reverse(outline)
	}
	return geometry{"Polygon", [][][2]float64{outline}}
}

func (e *geoJSONEncoder) properties(shown *view.Verdict) featureProperties {
	v := shown.Verdict
	p := featureProperties{
		Exercise: shown.Exercise, Time: v.Time, Outcome: v.Word(), Party: v.Party, Clause: v.Clause, Class: v.Class,
		Confidence: v.Confidence, Status: shown.Status, Attesters: joinNations(v.Attesters), Summary: v.Summary,
		Index: shown.Index, Verdict: shown.ID, Change: shown.StandingChange(), Unsourced: shown.Unsourced,
		Withdrawn: shown.StandingChange() == standing.Withdrawn || v.Withdrawn,
		Place:     report.FullPlaceName(e.lang, shown.Gazetteer(), v.Position), Basis: v.Basis, Ground: v.Ground,
		Uncertainty: nilIfZero(shown.Uncertainty), SupersededBy: nilIfZero(shown.NextVerdict()),
		Standing: nilIfZero(shown.YieldsTo), Inquiry: v.Inquiry,
		Origin: events.OriginOf(v), Agreement: report.Agreement(e.lang, v),
		Act: string(events.GroundRole(v)), EndedAt: v.EndedAt,
		Correction: report.CorrectionsText(e.lang, e.accord, shown.Corrections),
	}
	if report.ShowsLikelihood(v) {
		p.Likelihood = new(float64(v.Likelihood) / 1e4)
	}
	if f := v.Flight; f != nil {
		p.Act, p.Kind, p.CameFrom, p.Passage = f.Act.String(), f.Kind, f.CameFrom, f.Passage
	}
	if in := v.Incursion; in != nil {
		p.Vehicles, p.Armoured, p.People = in.Vehicles, in.Armoured, in.People
		p.CameFrom, p.DepthM, p.Major = in.CameFrom, in.DepthM, in.Major
	}
	if v.Occupation != nil {
		p.AreaM2 = v.Occupation.AreaM2
	}
	return p
}

func nilIfZero[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}

func (e *geoJSONEncoder) write(b *bytes.Buffer, f *feature) error {
	line, err := json.Marshal(f)
	if e.started {
		b.WriteByte(',')
	}
	e.started = true
	b.WriteByte('\n')
	b.Write(line)
	return err
}
