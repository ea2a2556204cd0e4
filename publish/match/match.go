// Package match compares an alleged violation with the events that the site shows.
//
// An allegation names the place that was hit. Only a hit there confirms it: a weapon that fired from that place, or
// within range of it, does not.
package match

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/treaty"
)

// Allegation is an alleged violation.
type Allegation struct {
	From, Until treaty.Time
	Places      []Place      // several if a name is ambiguous, or if the allegation lists several settlements
	Kinds       []string     // kinds of weapon, from report.Kinds; empty for any kind
	Accused     treaty.Party // empty if the allegation names no party
}

// Result is the outcome of a comparison.
type Result string

// The results.
const (
	Confirmed     Result = "confirmed" // a breach by the accused hit the place
	Presumed      Result = "presumed"  // likewise, but the party is only presumed
	Probable      Result = "probable"  // only time and place link a hit there to a breach by the accused
	Undecided     Result = "seen but undecided"
	OtherParty    Result = "attributed to the other party"
	ProbablyOther Result = "probably the other party" // like Presumed or Probable, of the other party
	FiredFrom     Result = "fired from there"
	NotFound      Result = "not found"
	Ambiguous     Result = "ambiguous place"
)

// Results lists all results by precedence. Any event that may support an allegation outranks one that contradicts it.
var Results = []Result{Confirmed, Presumed, Probable, Undecided, OtherParty, ProbablyOther, FiredFrom, Ambiguous, NotFound}

// rank returns a result's precedence. Of two hits that verdicts attribute to the accused, the nearer counts.
func (r Result) rank() int { return max(slices.Index(Results, r), slices.Index(Results, Presumed)) }

// Supports reports whether a hit that the accused may have caused was found.
func (r Result) Supports() bool { return r.rank() <= Undecided.rank() }

// Caveat is a warning about what an answer does not prove. Its translated message has the key match.caveat.NAME.
type Caveat string

// The caveats.
const (
	WeaponOnly  Caveat = "weapon"
	NoAttack    Caveat = "noattack"
	Unconfirmed Caveat = "unconfirmed"
	OtherFire   Caveat = "otherfire"
	OtherWeapon Caveat = "otherweapon"
	Unrecorded  Caveat = "unrecorded" // the time lies outside the record
)

// Answer is a result, and the event behind it.
type Answer struct {
	Result Result
	// Event is nil if no event is behind the result. Judged is its verdict on the alleged place, Km from that place.
	Event *events.Event
	events.Judged
	Km     float64
	Caveat Caveat
	// Corrections are those of all events at the place and time. They may be why nothing is found.
	Corrections []events.Correction
}

// Fire returns the id of the breach that probably caused the hit, or zero.
func (a *Answer) Fire() (id treaty.Hash) {
	if e := a.Event; e != nil && e.Status == events.Breach && a.Verdict.Party == "" {
		id = e.Lead
	}
	return id
}

// SamePlaceKm is the distance up to which an act counts as being at the alleged place itself. An answer about a more
// distant act states the distance.
const SamePlaceKm = 1

// The default tolerances.
const (
	DefaultKm    = 5
	DefaultSlack = 15 * time.Minute
)

// Matcher answers allegations under one accord. It is not safe for concurrent use.
type Matcher struct {
	// A verdict matches if it lies within Km plus the verdict's own uncertainty of the alleged place, and within Slack
	// of the alleged time.
	Km    float64
	Slack time.Duration

	net     *treaty.Network
	atlas   *ground.Atlas
	holders map[holderKey]treaty.Party
}

type holderKey struct {
	place      treaty.Position
	linesSince treaty.Time
}

// New returns a matcher with the default tolerances.
func New(net *treaty.Network) *Matcher {
	// Ignore the zones, so that land in a buffer zone is also assigned to a side.
	withoutZones := &treaty.Accord{Parties: net.Accord.Parties, Lines: net.Accord.Lines}
	return &Matcher{
		Km: DefaultKm, Slack: DefaultSlack, net: net, atlas: ground.NewAtlas(withoutZones),
		holders: map[holderKey]treaty.Party{},
	}
}

// Period returns the first and the last time of the acts that can bear on an allegation.
func (m *Matcher) Period(a *Allegation) (first, last treaty.Time) {
	return a.From.Add(-m.Slack), a.Until.Add(m.Slack)
}

// Answer compares an allegation with some lists of events. If a name may mean several settlements, the result is
// Ambiguous unless all give the same answer. If the allegation names several places, the one with the best result
// counts.
func (m *Matcher) Answer(a *Allegation, lists ...[]events.Event) Answer {
	var answers []Answer
	var corrections []events.Correction
	for _, namesakes := range a.byMention() {
		answer := m.answerAtAll(a, namesakes, lists)
		answers, corrections = append(answers, answer), append(corrections, answer.Corrections...)
	}
	best := slices.MinFunc(answers, func(x, y Answer) int { return x.Result.rank() - y.Result.rank() })
	best.Corrections = report.LatestFirst(corrections)
	return best
}

func (m *Matcher) answerAtAll(a *Allegation, namesakes []Place, lists [][]events.Event) Answer {
	answer := m.answerAt(a, namesakes[0].Position, lists)
	for _, p := range namesakes[1:] {
		other := m.answerAt(a, p.Position, lists)
		if other.Result != answer.Result || other.ID != answer.ID {
			answer = Answer{Result: Ambiguous, Corrections: answer.Corrections}
		}
		answer.Corrections = append(answer.Corrections, other.Corrections...)
	}
	return answer
}

func (m *Matcher) answerAt(a *Allegation, place treaty.Position, lists [][]events.Event) Answer {
	first, last := m.Period(a)
	byTime := func(x events.Member, t treaty.Time) int { return cmp.Compare(x.Verdict.Time, t) }
	best := Answer{Result: NotFound, Km: math.Inf(1)}
	var corrections []events.Correction
	for _, list := range lists {
		for i := range list {
			e := &list[i]
			if e.Last < first || e.Time > last {
				continue
			}
			start, _ := slices.BinarySearchFunc(e.Members, first, byTime)
			for k := start; k < len(e.Members) && e.Members[k].Verdict.Time <= last; k++ {
				act := &e.Members[k]
				x := Answer{Event: e, Judged: act.Judged, Km: kmBetween(place, act.Verdict.Position)}
				if x.Km > m.Km+min(float64(act.Verdict.UncertaintyM)/1000, m.Km) {
					continue
				}
				corrections = report.LatestFirst(append(corrections, e.Corrections...))
				x.Result, x.Caveat = m.compare(a, place, e, act)
				nearer := cmp.Or(cmp.Compare(x.Km, best.Km), treaty.CompareHash(x.ID, best.ID))
				if cmp.Or(x.Result.rank()-best.Result.rank(), nearer) < 0 && (x.Result != NotFound || x.Caveat != "") {
					best = x
				}
			}
		}
	}
	if best.Result == NotFound {
		best = Answer{Result: NotFound, Caveat: best.Caveat}
	}
	best.Corrections = corrections
	return best
}

// holder returns the party on whose side a place lies, or "" if there is none.
func (m *Matcher) holder(place treaty.Position, at treaty.Time) treaty.Party {
	key := holderKey{place: place}
	for _, l := range m.net.Accord.Lines {
		for _, change := range []treaty.Time{l.From, l.Until} {
			if change <= at {
				key.linesSince = max(key.linesSince, change)
			}
		}
	}
	party, known := m.holders[key]
	if known {
		return party
	}
	frame := ground.NewFrame(place)
	spot := m.atlas.At(&frame, at).Here()
	for i, p := range m.net.Accord.Parties {
		if spot.Treaty().Holds[i] > treaty.Whole/2 {
			party = p.Code
		}
	}
	m.holders[key] = party
	return party
}

func kmBetween(a, b treaty.Position) float64 {
	const kmPerDegree = 111.195
	north, east := float64(a.LatE7-b.LatE7), float64(a.LonE7-b.LonE7)*math.Cos(float64(a.LatE7)/1e7*math.Pi/180)
	return math.Sqrt(north*north+east*east) / 1e7 * kmPerDegree
}

// CoveredHours returns in how many hours of the day the alleged fire would have been detected at the alleged place.
// With several kinds of weapon, it returns the lowest number. ok is false if the place is ambiguous, or if the nations
// claim no coverage for the place or for a kind.
func (m *Matcher) CoveredHours(a *Allegation, classes []report.CoveredClass) (hours int, ok bool) {
	const reachMm = 15_000_000 // the range of microphones
	if len(classes) == 0 || len(a.Places) != 1 {
		return 0, false
	}
	end := treaty.DayOf(a.From).Add(treaty.CoverageDay - 1)
	along, _ := m.net.Accord.Along(a.Places[0].Position, end)
	if away, ok := m.net.Accord.FromLine(a.Places[0].Position, end); !ok || away > reachMm {
		return 0, false
	}
	hours, kinds := 24, a.Kinds
	if len(kinds) == 0 {
		kinds = []string{"artillery"}
	}
	for _, kind := range kinds {
		i := slices.IndexFunc(classes, func(c report.CoveredClass) bool { return report.KindOf(c.Class) == kind })
		if i < 0 || len(classes[i].Hours) == 0 {
			return 0, false
		}
		hours = min(hours, classes[i].Hours[min(int(along/treaty.CoveragePieceMm), len(classes[i].Hours)-1)])
	}
	return hours, true
}
