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

// Note goes with every reading that people see.
const Note = "A reading aid, not a finding: only the verdicts bind."

const (
	// Pause is the longest between two rounds of one barrage.
	Pause = 5 * time.Minute
	// width is how far apart the guns of one battery stand, metres.
	width = 300
	// sure is how many standard deviations two measurements may differ and still be of one thing.
	sure = 3
	// otherwise is what makes a barrage with the same party, or none as well, nearer than any other, metres.
	otherwise = 1e9
	// maxOpen bounds the barrages under way at once that a round is compared with. Beyond it the one that has been
	// silent longest is taken to be over: its battery's next round begins a new one.
	maxOpen = 512
)

// Barrage is fire of one kind from one place without a long pause; a single shot is a barrage of one.
type Barrage struct {
	// Number is its place in the reading, from 1, the newest.
	Number int               `json:"number"`
	Class  treaty.EventClass `json:"class"`
	// Party is who the breaches among the verdicts name; empty: none of them names anybody. It says nothing about the
	// verdicts that are not a breach.
	Party        treaty.Party `json:"party,omitempty"`
	Breaches     int          `json:"breaches"`
	NoBreaches   int          `json:"no_breaches"`
	Inconclusive int          `json:"inconclusive"`
	// Rounds is how many were fired, of those that were judged: the least counts decided verdicts that are surely of
	// different moments, the most every verdict.
	Rounds Span        `json:"rounds"`
	First  treaty.Time `json:"first"`
	Last   treaty.Time `json:"last"`
	// PerMinute is the rate of fire, by the different moments that the verdicts are about; 0 with fewer than two.
	PerMinute float64 `json:"per_minute,omitempty"`
	// Position is the middle of the area that it came from, SpreadM how far from it the farthest round lies.
	Position treaty.Position `json:"position"`
	SpreadM  int64           `json:"spread_m"`
	// LandedAt are the barrages that may be this one's rounds, heard where they landed; LandingOf, the other way round,
	// those that this one may be the landing of. With more than one of those nobody can tell which.
	LandedAt  []int `json:"landed_at,omitempty"`
	LandingOf []int `json:"landing_of,omitempty"`
	// Verdicts are the ids, oldest first.
	Verdicts []treaty.Hash `json:"verdicts"`
}

// Reading is what Read makes of some verdicts.
type Reading struct {
	Barrages []Barrage `json:"barrages"` // newest first
	Shots    []Shot    `json:"shots"`    // in order of time
	// NoFire is how many verdicts are in no barrage: on thunder, a quarry, a vehicle, or a blast that broke nothing.
	NoFire int `json:"no_fire"`
}

// Read groups incidents, in any order; one that is given twice counts once.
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

// reader is one reading under way.
type reader struct {
	in   []Incident // by time, then id
	all  []*series  // by their first round
	open []*series
}

// series is a barrage while it is put together.
type series struct {
	number    int
	kind      treaty.EventClass
	party     treaty.Party
	members   []int   // of the reader's incidents, rising
	moments   []int   // those of surely different moments
	plane             // of its first round
	east      float64 // of the weighted middle, metres
	north     float64
	weight    float64 // 1/m²
	tables    [][]flight
	landed    int // how many landings are known to be its own, if they are any
	landedAt  []*series
	landingOf []*series
}

func (r *reader) first(s *series) treaty.Time { return r.in[s.members[0]].Time }
func (r *reader) last(s *series) treaty.Time  { return r.in[s.members[len(s.members)-1]].Time }

// add puts an incident into the nearest barrage under way that it may be of, or begins one.
func (r *reader) add(i int, kind treaty.EventClass) {
	x := &r.in[i]
	r.open = slices.DeleteFunc(r.open, func(s *series) bool { return x.Time.Sub(r.last(s)) > Pause })
	var best *series
	near, party, torn := math.Inf(1), treaty.Party(""), false
	for _, s := range r.open {
		if _, same := both(s.kind, kind); !same || x.Party != "" && s.party != "" && x.Party != s.party {
			continue
		}
		e, n := s.at(x.Position)
		e, n = e-s.east, n-s.north
		far := length(e, n)
		if far > width+num.Mul(sure, math.Sqrt(along(x.Covariance, e, n)+1/s.weight)) {
			continue
		}
		torn = torn || party != "" && s.party != "" && s.party != party
		party = cmp.Or(party, s.party)
		if x.Party != s.party {
			far += otherwise
		}
		if far < near {
			best, near = s, far
		}
	}
	if torn && best.party != x.Party {
		best = nil // fire of two parties from one place: what names nobody is laid at nobody's door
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
	best.kind, _ = both(best.kind, kind)
	best.party = cmp.Or(best.party, x.Party)
	best.members = append(best.members, i)
	w := 2e6 / (float64(x.Covariance.EE) + float64(x.Covariance.NN))
	e, n := best.at(x.Position)
	best.weight += w
	best.east += num.Mul(e-best.east, w/best.weight)
	best.north += num.Mul(n-best.north, w/best.weight)
}

// apart are the members, of some, that are surely of different moments: of those that may be one, the first. Two
// verdicts may be on one event, and the guns of a battery fire together.
func (r *reader) apart(s *series, of func(*Incident) bool) (out []int) {
	for _, i := range s.members {
		if !of(&r.in[i]) {
			continue
		}
		if len(out) > 0 {
			a, b := &r.in[out[len(out)-1]], &r.in[i]
			unsure := math.Sqrt(num.Sq(float64(a.SigmaNs)) + num.Sq(float64(b.SigmaNs)))
			if float64(b.Time-a.Time) <= num.Mul(sure, unsure) {
				continue
			}
		}
		out = append(out, i)
	}
	return out
}

func decided(i *Incident) bool { return i.Outcome != treaty.Inconclusive }

// barrage is what people see of a series.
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
	for _, i := range r.apart(s, decided) {
		b.Rounds.Least += r.in[i].rounds().Least
	}
	if n := len(s.moments); n > 1 {
		minutes := r.in[s.moments[n-1]].Time.Sub(r.in[s.moments[0]].Time).Minutes()
		b.PerMinute = math.Round(float64(10*(n-1))/minutes) / 10 // nobody fires more exactly than to a tenth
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
