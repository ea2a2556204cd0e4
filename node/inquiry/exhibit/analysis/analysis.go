// Package analysis does the arithmetic of an inquiry for the officers. Its results are pure functions of the ledger
// and the exhibits, and decide nothing.
package analysis

import (
	"cmp"
	"math"
	"time"

	"truceline/attribution/ground"
	"truceline/node/inquiry/exhibit"
	"truceline/treaty"
)

// A Subject is the place and period that an inquiry is about.
type Subject struct {
	Area  treaty.Circle `json:"area"`
	From  treaty.Time   `json:"from"`
	Until treaty.Time   `json:"until"`
}

// minVerdictRadiusM is the least radius of the area around a verdict's position. It covers the error of a verdict that
// states no uncertainty.
const minVerdictRadiusM = 500

// SubjectOf returns the subject of a request.
func SubjectOf(q *treaty.InquiryRequest) Subject {
	if v, _ := q.Subject(); v != nil {
		return Subject{treaty.Circle{Centre: v.Position, RadiusM: max(v.UncertaintyM, minVerdictRadiusM)}, v.Time, v.Time}
	}
	return Subject{q.Area, q.From, q.Until}
}

// Period returns the range of times in which a verdict can be relevant to the inquiry.
func (s Subject) Period() (from, until treaty.Time) {
	return s.From.Add(-longestFlight), min(s.Until, math.MaxInt64-treaty.Time(nearbyTime)).Add(nearbyTime)
}

// Distance returns how far a place lies outside the subject's area, in metres.
func (s Subject) Distance(p treaty.Position) float64 {
	return max(0, exhibit.Distance(s.Area.Centre, p)-float64(s.Area.RadiusM))
}

// Gap returns the time from the subject's period to the given period. It is negative if the given period is earlier,
// and zero if the two overlap.
func (s Subject) Gap(from, until treaty.Time) time.Duration {
	return max(0, from.Sub(s.Until)) + min(0, until.Sub(s.From))
}

// Input is everything that a report depends on.
type Input struct {
	Net     *treaty.Network
	Facts   *treaty.LedgerFacts // the notices; nil if they are unknown
	Subject Subject
	// Verdicts holds the verdicts in Subject.Period that are still valid.
	Verdicts []Verdict
	Exhibits []Exhibit
}

// A Verdict is a verdict with its id.
type Verdict struct {
	ID treaty.Hash
	*treaty.Verdict
}

// An Exhibit is a filed exhibit.
type Exhibit struct {
	ID treaty.Hash
	*treaty.InquiryExhibit
	AlsoIn  []treaty.Hash        // other inquiries with the same file
	Content *exhibit.Description // nil if this node does not hold the file
}

// A Report holds all results for one inquiry.
type Report struct {
	Subject Subject `json:"subject"`
	// Nearby lists the nearest verdicts, and NearbyCount counts all nearby ones.
	Nearby      []Event      `json:"nearby,omitempty"`
	NearbyCount int          `json:"nearby_count"`
	Crossings   Crossings    `json:"crossings"`
	Craters     []FiringArea `json:"craters,omitempty"`
	Objects     []Ruling     `json:"objects,omitempty"`
	Warnings    []Warning    `json:"warnings,omitempty"`
}

// Analyse computes the report.
func Analyse(in Input) *Report {
	r := &Report{Subject: in.Subject, Crossings: in.crossings()}
	r.Nearby, r.NearbyCount = in.nearby()
	in.Facts = cmp.Or(in.Facts, new(treaty.LedgerFacts))
	atlas, rules := ground.NewAtlas(in.Net.Accord), treaty.NewRules(in.Net.Accord)
	seen := map[treaty.Hash]bool{}
	for _, x := range in.Exhibits {
		r.Warnings = append(r.Warnings, in.warnings(x, seen[x.File])...)
		if x.Content == nil || seen[x.File] {
			continue
		}
		seen[x.File] = true
		if len(x.Content.Craters) > 0 {
			r.Craters = append(r.Craters, in.firingArea(atlas, x))
		}
		r.Objects = append(r.Objects, in.rulings(atlas, rules, x)...)
	}
	return r
}

// maxComputed bounds the objects or craters of one exhibit that are compared with the map.
const maxComputed = 500
