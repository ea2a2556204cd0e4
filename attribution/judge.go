package attribution

import (
	"errors"
	"fmt"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/judge"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// Method names this code and its default parameters in every assessment.
const Method = judge.Method

// DefaultParams are what a node uses.
func DefaultParams() Params { return Params(sound.DefaultParams()) }

// Config is what a Judge needs: the accord, and the method's constants (zero: the defaults).
type Config struct {
	Net    *treaty.Network
	Params Params
}

// Validate reports everything that is wrong.
func (c Config) Validate() error {
	if c.Net == nil {
		return errors.New("attribution: Net is missing: pass the network made from the accord")
	}
	p := c.Params
	if p == (Params{}) {
		p = DefaultParams()
	}
	if err := sound.Params(p).Validate(); err != nil {
		return fmt.Errorf("attribution parameters: %w", err)
	}
	return nil
}

// Judge computes events and assessments under one accord. It is immutable and safe for concurrent use.
type Judge struct {
	shots  *sound.Finder
	movers *sight.Finder
	judge  *judge.Judge
	policy treaty.Policy
}

// New checks cfg and prepares the accord's geometry.
func New(cfg Config) (*Judge, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Params == (Params{}) {
		cfg.Params = DefaultParams()
	}
	a := cfg.Net.Accord.AroundChange()
	rules, atlas := treaty.NewRules(a), ground.NewAtlas(a)
	shots, movers := sound.New(a, sound.Params(cfg.Params)), sight.New(a, rules, atlas)
	return &Judge{shots, movers, judge.New(a, rules, atlas, shots, movers), a.Policy}, nil
}

// Associate finds the events in a window of evidence, by time. The order of ev does not matter.
func (j *Judge) Associate(ev []Evidence) []Event { return j.Prepare(ev).Associate() }

// Match says how well an event is the incident that somebody proposed with these cites: the part of the smaller set of
// detections that both name, 0 to 1. Half is a match.
func (j *Judge) Match(e Event, cites treaty.Cites) float64 { return event.Match(e.Members, cites) }

// StillThere reports whether an event is what an earlier assessment found a breach, seen again: a weapon that stands
// there, however much later, or the same act within the time in which one look would have taken both for one.
func (j *Judge) StillThere(e *Event, was *treaty.Assessment) bool {
	return e.Act != 0 && e.Act != treaty.ActPassage && j.movers.StillThere(e.below(), was)
}

// Assess judges one event on a window of evidence: what it was, where and when, on whose side, which clause it breaks,
// how likely that is and how good the grounds are.
//
// Where the accord asks for notices, nobody is accused for what may yet be notified: what the ledger holds of them is
// not known here. AssessWith knows it.
func (j *Judge) Assess(ev []Evidence, e Event) treaty.Assessment {
	return j.AssessWith(ev, e, new(treaty.Docket))
}

// AssessWith is Assess with the notices that the ledger holds.
func (j *Judge) AssessWith(ev []Evidence, e Event, docket *treaty.Docket) treaty.Assessment {
	return j.judge.Assess(j.shots.Prepare(j.admitted(ev)), *e.below(), docket)
}

// admitted returns evidence sorted, and without what nations report from places that they do not watch.
func (j *Judge) admitted(ev []Evidence) []*event.Evidence {
	return j.judge.Admitted(event.Sort(below(ev)))
}

// Ask says what the accord's rules make of something done at a place that is known, the drawn line's uncertainty aside:
// the charges, and the way to them in words. Its places are read off the map here.
func (j *Judge) Ask(at treaty.Position, did treaty.Conduct, docket *treaty.Docket) ([]treaty.Charge, []string) {
	return j.judge.Ask(at, did, docket)
}

// Basis returns the basis of the verdict that would follow from an assessment.
func (j *Judge) Basis(a *treaty.Assessment) treaty.Basis {
	return j.policy.BasisOf(a.Finding, a.Flight)
}
