package node

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"

	"truceline/attribution/cover"
	"truceline/internal/gazetteer"
	"truceline/internal/words"
	"truceline/node/judging"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// CoverageStatus is how much of the line is covered now, in kilometres and sides.
type CoverageStatus struct {
	Quarter treaty.Time    `json:"quarter"` // the quarter-hour that begins then; the one after it is not known yet
	Cells   int            `json:"cells"`   // kilometres, each with its two sides
	Covered []CoveredKind  `json:"covered"`
	Absent  []AbsentNation `json:"absent,omitempty"` // those first whose sensors would help most
	// Deaf are this nation's microphones that heard less than half of the breaches near them: they do not count.
	Deaf []treaty.SensorID `json:"deaf,omitempty"`
}

// CoveredKind is how many of the cells are covered for one kind of fire.
type CoveredKind struct {
	Class treaty.EventClass `json:"class"`
	Cells int               `json:"cells"`
}

// AbsentNation has microphones that worked within the last day and do not now.
type AbsentNation struct {
	Nation      treaty.Nation `json:"nation"`
	Microphones int           `json:"microphones"`
	// Cells is how many cells more would be covered, of all kinds of fire together, if they came back.
	Cells int `json:"cells"`
}

// CoverageMap is where along the line fire is covered now, for the nation alone: who publishes it says where to shoot.
type CoverageMap struct {
	CoverageStatus
	Sides []CoveredSide `json:"sides"`
	// Plan is where more microphones of this nation would cover most, each beside those before it.
	Plan []ProposedPlace `json:"plan,omitempty"`
}

// CoveredSide is fire of a kind from one side.
type CoveredSide struct {
	Class treaty.EventClass `json:"class"`
	Party treaty.Party      `json:"party"`
	// Lacking is for each kilometre how many microphones are missing at least; 0: it is covered.
	Lacking []int `json:"lacking"`
}

// ProposedPlace is one for a microphone.
type ProposedPlace struct {
	Km       int             `json:"km"`
	Party    treaty.Party    `json:"party"` // who holds the ground
	Position treaty.Position `json:"position"`
	// Cells is how many cells more it covers. Helps is how many others it brings nearer to that: they lack other
	// nations' microphones too.
	Cells int `json:"cells"`
	Helps int `json:"helps"`
}

// coverageNow is a summary of the line's coverage; nil while nothing is known.
func coverageNow(net *treaty.Network, nation treaty.Nation, l judging.Listening) *CoverageStatus {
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

// coverageMap is the map with a plan for so many more microphones of a nation, each of which hears a howitzer so far;
// nil while nothing is known.
func coverageMap(net *treaty.Network, l judging.Listening, nation treaty.Nation, more int, hearsM int64) *CoverageMap {
	now := coverageNow(net, nation, l)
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

// getCoverage answers the map, and with sensors=3&hears_m=9000 a plan for so many more microphones.
func (n *Node) getCoverage(w http.ResponseWriter, r *http.Request) {
	number := func(name string, least, most int64) (int64, error) {
		text := r.URL.Query().Get(name)
		if text == "" {
			return 0, nil
		}
		v, err := strconv.ParseInt(text, 10, 64)
		if err != nil || v < least || v > most {
			return 0, fmt.Errorf("%s: %.20q: use %d to %d", name, text, least, most)
		}
		return v, nil
	}
	more, err1 := number("sensors", 1, 20)
	hears, err2 := number("hears_m", 100, 50_000)
	if err := errors.Join(err1, err2); err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	m := coverageMap(n.cfg.Net, n.member.Listening(), n.cfg.Nation, int(more), hears)
	if m == nil {
		refuse(w, http.StatusServiceUnavailable,
			errors.New("this node does not know yet which sensors are active: ask again half an hour after its start"))
		return
	}
	if r.URL.Query().Get("format") != "svg" {
		reply(w, http.StatusOK, m)
		return
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	_, _ = io.WriteString(w, m.svg(n.cfg.Net.Accord, n.cfg.Places))
}

// svg draws the kilometres in which artillery from either side is not covered, and the proposed microphones.
func (m *CoverageMap) svg(a *treaty.Accord, places *gazetteer.List) string {
	o := report.Overview{Accord: a, At: m.Quarter, Places: places}
	o.Hatched, _ = report.PartsOfLine(a, m.Quarter, treaty.CoverageKmMm, func(km int) bool {
		return slices.ContainsFunc(m.Sides, func(s CoveredSide) bool {
			return s.Class == treaty.ClassArtillery && km < len(s.Lacking) && s.Lacking[km] > 0
		})
	})
	for _, p := range m.Plan {
		o.Numbered = append(o.Numbered, p.Position)
	}
	english, _ := words.In("en")
	return o.Document(english, "Hatched: artillery is not covered. Numbers: proposed microphones. Do not publish.")
}
