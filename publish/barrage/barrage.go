package barrage

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Note is the disclaimer that is shown wherever verdicts are grouped into barrages.
const Note = "A reading aid, not a finding: only the verdicts bind."

const (
	// Pause is the longest gap between two rounds of one barrage.
	Pause = 5 * time.Minute
	// batteryWidthM is the greatest distance between the guns of one battery.
	batteryWidthM = 300
	// gateSigmas is how many standard deviations two measurements of one quantity may differ by.
	gateSigmas = 3
	// otherPartyPenaltyM is added to the distance from an incident to a barrage if their parties differ. The incident
	// therefore prefers a barrage with the same party. Two empty parties count as the same.
	otherPartyPenaltyM = 1e9
	// maxOpen bounds the ongoing barrages that a round is compared with. At the limit the barrage that has been silent
	// longest is closed, and its battery's next round starts a new one.
	maxOpen = 512
)

// Barrage is fire of one kind from one place without a long pause. A single shot is a barrage of one round.
type Barrage struct {
	// Number is the barrage's position in Reading.Barrages. The newest barrage has number 1.
	Number int               `json:"number"`
	Class  treaty.EventClass `json:"class"`
	// Party is the party that the barrage's BREACH verdicts name, or empty if there are none. The barrage's other
	// verdicts do not accuse that party.
	Party        treaty.Party `json:"party,omitempty"`
	Breaches     int          `json:"breaches"`
	NoBreaches   int          `json:"no_breaches"`
	Inconclusive int          `json:"inconclusive"`
	// Rounds is the range of the number of rounds fired. Its lower bound counts only BREACH and NO_BREACH verdicts, and
	// counts nearly simultaneous verdicts once. Its upper bound counts every verdict.
	Rounds Span        `json:"rounds"`
	First  treaty.Time `json:"first"`
	Last   treaty.Time `json:"last"`
	// PerMinute is the rate of fire, counting verdicts with clearly different times. It is 0 for fewer than two.
	PerMinute float64 `json:"per_minute,omitempty"`
	// Position is the weighted centre of the verdicts' positions, and SpreadM the distance to the farthest of them.
	Position treaty.Position `json:"position"`
	SpreadM  int64           `json:"spread_m"`
	// A series of impacts is listed as a barrage too. LandedAt holds the Number of each series that this barrage's fire
	// may have caused. If this barrage is a series of impacts, LandingOf holds the Number of each barrage that may have
	// fired them; several numbers mean that the source is ambiguous.
	LandedAt  []int `json:"landed_at,omitempty"`
	LandingOf []int `json:"landing_of,omitempty"`
	// Verdicts holds the IDs of the barrage's verdicts, oldest first.
	Verdicts []treaty.Hash `json:"verdicts"`
}

// Reading is the result of Read.
type Reading struct {
	Barrages []Barrage `json:"barrages"` // newest first
	Shots    []Shot    `json:"shots"`    // in order of time
	// NoFire counts the verdicts that belong to no barrage, such as those on thunder, quarries, vehicles and permitted
	// blasts.
	NoFire int `json:"no_fire"`
}

// Read groups incidents into barrages. Their order does not matter, and duplicates count once.
func Read(in []Incident) (*Reading, error) {
	if len(in) > MaxIncidents {
		return nil, fmt.Errorf("%w: %d incidents, at most %d can be read at once", treaty.ErrTooLarge, len(in),
			MaxIncidents)
	}
	r := &reader{in: make([]Incident, 0, len(in))}
	out := &Reading{Barrages: []Barrage{}}
	for i := range in {
		if err := in[i].Check(); err != nil {
			return nil, fmt.Errorf("verdict %s: %w", in[i].Verdict, err)
		}
		r.in = append(r.in, in[i])
	}
	slices.SortFunc(r.in, func(a, b Incident) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), bytes.Compare(a.Verdict[:], b.Verdict[:]))
	})
	r.in = slices.CompactFunc(r.in, func(a, b Incident) bool { return a.Verdict == b.Verdict })
	for i := range r.in {
		if kind, fire := kindOf(&r.in[i]); fire {
			r.add(i, kind)
		} else {
			out.NoFire++
		}
	}
	out.Shots = r.land()
	for k, s := range r.all {
		s.number = len(r.all) - k
	}
	for _, s := range slices.Backward(r.all) {
		out.Barrages = append(out.Barrages, r.barrage(s))
	}
	return out, nil
}

// reader is the working state of one call of Read.
type reader struct {
	in   []Incident // sorted by time, then ID
	all  []*series  // sorted by the time of their first round
	open []*series
}

// series is a barrage under construction.
type series struct {
	number    int
	kind      treaty.EventClass
	party     treaty.Party
	members   []int   // the barrage's incidents, as ascending indices into reader.in
	moments   []int   // the subset of those incidents whose times clearly differ
	plane             // local plane at the first round
	east      float64 // east and north are the weighted centre, metres
	north     float64
	weight    float64 // sum of the inverse variances of the incidents' positions, 1/m²
	tables    [][]flight
	landed    int // number of impacts attributed to this series alone
	landedAt  []*series
	landingOf []*series
}

func (r *reader) first(s *series) treaty.Time { return r.in[s.members[0]].Time }
func (r *reader) last(s *series) treaty.Time  { return r.in[s.members[len(s.members)-1]].Time }

// add assigns incident i to the nearest compatible ongoing barrage, or starts a new one.
func (r *reader) add(i int, kind treaty.EventClass) {
	x := &r.in[i]
	r.open = slices.DeleteFunc(r.open, func(s *series) bool { return x.Time.Sub(r.last(s)) > Pause })
	var best *series
	near, party, twoParties := math.Inf(1), treaty.Party(""), false
	for _, s := range r.open {
		if _, same := commonKind(s.kind, kind); !same || x.Party != "" && s.party != "" && x.Party != s.party {
			continue
		}
		e, n := s.at(x.Position)
		e, n = e-s.east, n-s.north
		far := length(e, n)
		if far > batteryWidthM+num.Mul(gateSigmas, math.Sqrt(varianceAlong(x.Covariance, e, n)+1/s.weight)) {
			continue
		}
		twoParties = twoParties || party != "" && s.party != "" && s.party != party
		party = cmp.Or(party, s.party)
		if x.Party != s.party {
			far += otherPartyPenaltyM
		}
		if far < near {
			best, near = s, far
		}
	}
	if twoParties && best.party != x.Party {
		// Both parties have fired from this place, so a round that names no party joins neither party's barrage.
		best = nil
	}
	if best == nil {
		if len(r.open) == maxOpen {
			quiet := 0
			for k, s := range r.open {
				if r.last(s) < r.last(r.open[quiet]) {
					quiet = k
				}
			}
			r.open = slices.Delete(r.open, quiet, quiet+1)
		}
		best = &series{kind: kind, plane: newPlane(x.Position)}
		r.open, r.all = append(r.open, best), append(r.all, best)
	}
	best.kind, _ = commonKind(best.kind, kind)
	best.party = cmp.Or(best.party, x.Party)
	best.members = append(best.members, i)
	w := 2e6 / (float64(x.Covariance.EE) + float64(x.Covariance.NN))
	e, n := best.at(x.Position)
	best.weight += w
	best.east += num.Mul(e-best.east, w/best.weight)
	best.north += num.Mul(n-best.north, w/best.weight)
}

// distinctMoments returns the indexes of the incidents in s that the filter `of` accepts. Incidents whose times agree
// within their errors count as one, and only the first is returned. Such incidents may be two verdicts on one event, or
// guns of a battery that fired together.
func (r *reader) distinctMoments(s *series, of func(*Incident) bool) (out []int) {
	for _, i := range s.members {
		if !of(&r.in[i]) {
			continue
		}
		if len(out) > 0 {
			a, b := &r.in[out[len(out)-1]], &r.in[i]
			unsure := math.Sqrt(num.Sq(float64(a.SigmaNs)) + num.Sq(float64(b.SigmaNs)))
			if float64(b.Time-a.Time) <= num.Mul(gateSigmas, unsure) {
				continue
			}
		}
		out = append(out, i)
	}
	return out
}

func decided(i *Incident) bool { return i.Outcome != treaty.Inconclusive }

// barrage converts a series to its public form.
func (r *reader) barrage(s *series) Barrage {
	b := Barrage{
		Number: s.number, Class: s.kind, Party: s.party, First: r.first(s), Last: r.last(s),
		Position: s.place(s.east, s.north), LandedAt: numbers(s.landedAt), LandingOf: numbers(s.landingOf),
	}
	for _, i := range s.members {
		x := &r.in[i]
		switch x.Outcome {
		case treaty.Breach:
			b.Breaches++
		case treaty.NoBreach:
			b.NoBreaches++
		default:
			b.Inconclusive++
		}
		b.Rounds.Most += x.rounds().Most
		e, n := s.at(x.Position)
		b.SpreadM = max(b.SpreadM, int64(length(e-s.east, n-s.north)))
		b.Verdicts = append(b.Verdicts, x.Verdict)
	}
	for _, i := range r.distinctMoments(s, decided) {
		b.Rounds.Least += r.in[i].rounds().Least
	}
	if n := len(s.moments); n > 1 {
		minutes := r.in[s.moments[n-1]].Time.Sub(r.in[s.moments[0]].Time).Minutes()
		b.PerMinute = math.Round(float64(10*(n-1))/minutes) / 10 // rounded to a tenth
	}
	return b
}

func numbers(ss []*series) (out []int) {
	for _, s := range ss {
		out = append(out, s.number)
	}
	slices.Sort(out)
	return out
}
