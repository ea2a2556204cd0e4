package status

import (
	"slices"

	"truceline/attribution/cover"
	"truceline/internal/messages"
	"truceline/node/judging"
	"truceline/publish/gazetteer"
	"truceline/publish/report"
	"truceline/treaty"
)

// CoverageStatus summarizes the current coverage of the line. It counts cells: a cell is one kilometre of the line on
// one party's side.
type CoverageStatus struct {
	Quarter treaty.Time    `json:"quarter"` // the start of the latest complete quarter-hour
	Cells   int            `json:"cells"`   // the total
	Covered []CoveredKind  `json:"covered"`
	Absent  []AbsentNation `json:"absent,omitempty"` // the nation whose return would add the most coverage comes first
	// Deaf lists this nation's microphones that heard less than half of the breaches near them. They do not count
	// towards coverage.
	Deaf []treaty.SensorID `json:"deaf,omitempty"`
}

// CoveredKind counts the covered cells (kilometres of the line, on one side) for one class of fire.
type CoveredKind struct {
	Class treaty.EventClass `json:"class"`
	Cells int               `json:"cells"`
}

// AbsentNation is a nation whose microphones worked within the last day but are silent now.
type AbsentNation struct {
	Nation      treaty.Nation `json:"nation"`
	Microphones int           `json:"microphones"`
	// Cells is how many more cells (kilometres of the line, on one side) would be covered if these microphones worked
	// again, summed over all classes of fire.
	Cells int `json:"cells"`
}

// CoverageMap is the current coverage of each kilometre. It is confidential, because it shows where fire goes unheard.
type CoverageMap struct {
	CoverageStatus
	Sides []CoveredSide `json:"sides"`
	// Plan lists the best sites for more of this nation's microphones. Each site is chosen on the assumption that the
	// preceding ones are in use.
	Plan []ProposedPlace `json:"plan,omitempty"`
}

// CoveredSide is the coverage of one class of fire from one party's side.
type CoveredSide struct {
	Class treaty.EventClass `json:"class"`
	Party treaty.Party      `json:"party"`
	// Lacking is the minimum number of missing microphones for each kilometre; 0 means covered.
	Lacking []int `json:"lacking"`
}

// ProposedPlace is a proposed site for a microphone.
type ProposedPlace struct {
	Km       int             `json:"km"`
	Party    treaty.Party    `json:"party"` // who holds the ground
	Position treaty.Position `json:"position"`
	// Cells counts the cells (kilometres of the line, on one side) that the site would cover. Helps counts the cells
	// that the site would bring closer to coverage, but that would still need other nations' microphones.
	Cells int `json:"cells"`
	Helps int `json:"helps"`
}

// SummarizeCoverage returns the current coverage, or nil if it is not known yet.
func SummarizeCoverage(net *treaty.Network, nation treaty.Nation, l judging.Listening) *CoverageStatus {
	if l.Quarter == 0 {
		return nil
	}
	s := &CoverageStatus{Quarter: l.Quarter, Cells: 2 * l.Hearing.Km()}
	for i, covered := range l.Hearing.Count() {
		s.Covered = append(s.Covered, CoveredKind{cover.Kinds[i].Class, covered})
	}
	nations := net.Nations()
	for _, a := range l.Absent {
		s.Absent = append(s.Absent, AbsentNation{nations[a.Nation], a.Microphones, a.Cells})
	}
	for _, d := range l.Deaf {
		if nations[d.Nation] == nation {
			s.Deaf = append(s.Deaf, d.Sensor)
		}
	}
	return s
}

// MapCoverage returns the coverage map, or nil if it is not known yet. `more` is the number of new microphones for
// which the map proposes sites. Each is assumed to hear a howitzer at hearsM metres.
func MapCoverage(net *treaty.Network, l judging.Listening, nation treaty.Nation, more int, hearsM int64) *CoverageMap {
	now := SummarizeCoverage(net, nation, l)
	if now == nil {
		return nil
	}
	out, parties := &CoverageMap{CoverageStatus: *now}, net.Accord.Parties
	for _, k := range cover.Kinds {
		for _, p := range parties {
			out.Sides = append(out.Sides, CoveredSide{Class: k.Class, Party: p.Code})
		}
	}
	for i, c := range l.Hearing.Cells() {
		side := &out.Sides[c.Kind*len(parties)+c.Side]
		side.Lacking = append(side.Lacking, l.Hearing.Lacking(i))
	}
	for _, p := range l.Hearing.Plan(net.Accord.CoverageStops(treaty.DayOf(l.Quarter)), net.Index(nation), hearsM,
		more) {
		out.Plan = append(out.Plan, ProposedPlace{p.Km, parties[p.Side].Code, p.At, p.Cells, p.Helps})
	}
	return out
}

// SVG draws the kilometres in which artillery from either side is not covered, and the proposed microphones.
func (m *CoverageMap) SVG(a *treaty.Accord, places *gazetteer.List) string {
	o := report.Overview{Accord: a, At: m.Quarter, Places: places}
	o.Hatched, _ = report.PartsOfLine(a, m.Quarter, treaty.CoverageKmMm, func(km int) bool {
		return slices.ContainsFunc(m.Sides, func(s CoveredSide) bool {
			return s.Class == treaty.ClassArtillery && km < len(s.Lacking) && s.Lacking[km] > 0
		})
	})
	for _, p := range m.Plan {
		o.Numbered = append(o.Numbered, p.Position)
	}
	english, _ := messages.In("en")
	return o.Document(english, "Hatched: artillery is not covered. Numbers: proposed microphones. Do not publish.")
}
