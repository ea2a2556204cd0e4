// Package match compares an alleged violation with the verdicts that are not superseded.
//
// An allegation names the place that was hit, whereas a verdict locates either an impact or a weapon. A verdict that
// locates a weapon therefore never refutes an allegation. And if that weapon belongs to the party that holds the place,
// the verdict is no evidence of who hit the place.
package match

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/events"
	"truceline/node/observe/report"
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
	Confirmed  Result = "confirmed"
	Undecided  Result = "seen but undecided"
	InRange    Result = "fire in range"
	OtherParty Result = "attributed to the other party"
	NotFound   Result = "not found"
	Ambiguous  Result = "ambiguous place"
)

// Results lists all results by precedence. Any verdict that may support an allegation outranks one that contradicts it.
var Results = []Result{Confirmed, Undecided, InRange, OtherParty, NotFound, Ambiguous}

// Caveat is a warning about what an answer does not prove. Its translated message has the key match.caveat.NAME.
type Caveat string

// The caveats.
const (
	WeaponOnly  Caveat = "weapon"
	NoAttack    Caveat = "noattack"
	Unconfirmed Caveat = "unconfirmed"
	OtherFire   Caveat = "otherfire"
)

// Answer is a result and the verdict behind it.
type Answer struct {
	Result        Result
	events.Judged         // the verdict behind the result; zero if there is none
	Km            float64 // from the alleged place
	Caveat        Caveat
	// Fire is the id of a breach with the alleged kind of weapon, fired within range of the place. Nothing proves that
	// this fire hit the place.
	Fire treaty.Hash
}

// The default tolerances.
const (
	DefaultKm    = 5
	DefaultSlack = 15 * time.Minute
)

const (
	maxFlightTime = 3 * time.Minute
	// samePlaceKm is the distance within which a weapon counts as standing at the alleged place.
	samePlaceKm = 2
)

// rangeKm holds generous ranges of the usual weapons of each class.
var rangeKm = map[treaty.EventClass]float64{
	treaty.ClassMortar: 8, treaty.ClassTank: 12, treaty.ClassArtillery: 40, treaty.ClassRocketArtillery: 90,
}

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

// Period returns the first and the last time of the verdicts that can bear on an allegation.
func (m *Matcher) Period(a *Allegation) (first, last treaty.Time) {
	return a.From.Add(-m.Slack - maxFlightTime), a.Until.Add(m.Slack)
}

// Answer compares an allegation with the given verdicts, which must be sorted by time and not superseded. If a name may
// mean several settlements, the result is Ambiguous unless all give the same answer. If the allegation names several
// places, the one with the best result counts.
func (m *Matcher) Answer(a *Allegation, standing []events.Judged) Answer {
	byTime := func(j events.Judged, t treaty.Time) int { return cmp.Compare(j.Verdict.Time, t) }
	first, last := m.Period(a)
	start, _ := slices.BinarySearchFunc(standing, first, byTime)
	standing = standing[start:]
	end, _ := slices.BinarySearchFunc(standing, last+1, byTime)
	var answers []Answer
	for _, namesakes := range a.byMention() {
		answers = append(answers, m.answerAtAll(a, namesakes, standing[:end]))
	}
	rank := func(x Answer) int {
		if x.Result == NotFound { // Rank NotFound last, below Ambiguous, because an ambiguous place may have been hit.
			return len(Results)
		}
		return slices.Index(Results, x.Result)
	}
	return slices.MinFunc(answers, func(x, y Answer) int { return rank(x) - rank(y) })
}

func (m *Matcher) answerAtAll(a *Allegation, namesakes []Place, verdicts []events.Judged) Answer {
	answer := m.answerAt(a, namesakes[0].Position, verdicts)
	for _, p := range namesakes[1:] {
		other := m.answerAt(a, p.Position, verdicts)
		if other.Result != answer.Result || other.ID != answer.ID {
			return Answer{Result: Ambiguous}
		}
	}
	return answer
}

func (m *Matcher) answerAt(a *Allegation, place treaty.Position, verdicts []events.Judged) Answer {
	wasHit := slices.ContainsFunc(verdicts, func(j events.Judged) bool {
		return m.isImpact(j.Verdict) && m.corroborated(j.Verdict) && m.isNear(place, j.Verdict)
	})
	best := Answer{Result: NotFound, Km: math.Inf(1)}
	var fire []Answer
	for _, j := range verdicts {
		x := Answer{Judged: j, Km: kmBetween(place, j.Verdict.Position)}
		x.Result, x.Caveat = m.compare(a, place, j.Verdict, wasHit)
		if x.Result == NotFound && x.Caveat == "" {
			continue
		}
		if x.Result == InRange {
			fire = append(fire, x)
		}
		if cmp.Or(slices.Index(Results, x.Result)-slices.Index(Results, best.Result), cmp.Compare(x.Km, best.Km)) < 0 {
			best = x
		}
	}
	if best.Result == NotFound {
		return Answer{Result: NotFound, Caveat: best.Caveat}
	}
	// Of the breaches by weapons within range of the place, report the last one before the chosen verdict. It is the
	// likeliest cause of the act in that verdict.
	for _, f := range fire {
		if best.Result != Confirmed && (best.Fire.IsZero() || f.Verdict.Time <= best.Verdict.Time) {
			best.Fire = f.ID
		}
	}
	return best
}

// compare returns the result of one verdict for an allegation. wasHit reports whether any impact was found at the
// place.
func (m *Matcher) compare(a *Allegation, place treaty.Position, v *treaty.Verdict, wasHit bool) (Result, Caveat) {
	km, near := kmBetween(place, v.Position), m.isNear(place, v) && v.Time >= a.From.Add(-m.Slack)
	sameKind := len(a.Kinds) == 0 || slices.Contains(a.Kinds, kindOf(v))
	established := sameKind && m.isAttack(v)
	inRange := established && !m.isImpact(v) && km <= rangeKm[v.Class]
	if !near && !inRange || !sameKind && !hasUnknownWeapon(v) {
		return NotFound, ""
	}
	if !m.corroborated(v) {
		return NotFound, Unconfirmed
	}
	actor, holder, caveat := m.actor(v), m.holder(place, v.Time), m.caveat(v)
	fromAcross := holder != "" && actor != holder
	var unrelated Caveat
	if near && established {
		unrelated = OtherFire
	}
	switch {
	case actor == "":
		return Undecided, caveat
	case a.Accused != "" && actor != a.Accused:
		if established && fromAcross && m.isImpact(v) {
			return OtherParty, caveat
		}
		return NotFound, unrelated
	case actor == holder && (!near || km > samePlaceKm || wasHit && !m.isImpact(v)):
		// The weapon belongs to the party that holds the alleged place, so it is unrelated to the allegation. The
		// exception is a weapon that stands at that place while nothing hit the place: the allegation may then name the
		// firing position.
		return NotFound, unrelated
	case !near:
		return InRange, caveat
	case established && (a.Accused != "" || fromAcross):
		return Confirmed, caveat
	}
	return Undecided, caveat
}

func (m *Matcher) isNear(place treaty.Position, v *treaty.Verdict) bool {
	return kmBetween(place, v.Position) <= m.Km+min(float64(v.UncertaintyM)/1000, m.Km)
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
