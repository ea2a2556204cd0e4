package attribution

import (
	"errors"
	"fmt"
	"slices"
	"sort"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/judge"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// Method identifies this version of the algorithm and its default parameters. Every assessment records it.
const Method = judge.Method

// DefaultParams returns the parameters that a node uses.
func DefaultParams() Params { return sound.DefaultParams() }

// Config configures a Judge. Net supplies the accord. A zero Params selects DefaultParams.
type Config struct {
	Net    *treaty.Network
	Params Params
}

// Validate returns an error if Net is missing or a parameter is out of range.
func (c Config) Validate() error {
	if c.Net == nil {
		return errors.New("attribution: Net is missing: pass the network made from the accord")
	}
	p := c.Params
	if p == (Params{}) {
		p = DefaultParams()
	}
	if err := p.Validate(); err != nil {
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

// New validates cfg and returns a Judge for its accord.
func New(cfg Config) (*Judge, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Params == (Params{}) {
		cfg.Params = DefaultParams()
	}
	a := cfg.Net.Accord.AroundChange()
	rules, atlas := treaty.NewRules(a), ground.NewAtlas(a)
	shots, movers := sound.New(a, cfg.Params), sight.New(a, rules, atlas)
	return &Judge{shots, movers, judge.New(a, rules, atlas, shots, movers), a.Policy}, nil
}

// WithCancel returns a copy of j whose searches and assessments end early once ctx, which is usually a
// context.Context, has ended. Their results are then incomplete, and must be discarded; see [Judge.Cancelled].
func (j *Judge) WithCancel(ctx interface{ Err() error }) *Judge {
	shots := j.shots.WithCancel(ctx)
	return &Judge{shots, j.movers, j.judge.WithFinder(shots), j.policy}
}

// Cancelled reports whether the context that was passed to WithCancel has ended.
func (j *Judge) Cancelled() bool { return j.shots.Cancelled() }

// Associate groups the evidence of a span of time into events, sorted by time. The order of ev does not matter.
func (j *Judge) Associate(ev []Evidence) []Event { return j.Prepare(ev).Associate() }

// Match returns the overlap, from 0 to 1, between the detections in e.Members and those that a proposed incident cites,
// as a fraction of the smaller set. At 0.5 or more, the incident is about e.
func (j *Judge) Match(e Event, cites treaty.Cites) float64 { return event.Match(e.Members, cites) }

// StillThere reports whether e is a repeated sighting of a known breach. `was` is the assessment of that breach. The
// sighting is a repeat if it shows the same parked weapon at any later time, or the same act so soon afterwards that a
// search would merge the two sightings.
func (j *Judge) StillThere(e *Event, was *treaty.Assessment) bool {
	return e.Act != 0 && e.Act != treaty.ActPassage && j.movers.StillThere(e, was)
}

// IsLasting reports whether a breach is an act that StillThere may recognize much later.
func (j *Judge) IsLasting(breach *treaty.Assessment) bool { return j.judge.IsOnSeenAct(breach) }

// IsContested reports whether a breach accuses an invaded party of an act on contested ground.
func IsContested(contests treaty.Contests, breach *treaty.Assessment) bool {
	return judge.IsContested(contests, breach)
}

// Repeats reports whether the BREACH `a`, which is an assessment of e, counts a shot again that has one of the given
// other breaches. ev is the evidence of the assessment, sorted by time.
func (j *Judge) Repeats(ev []Evidence, e *Event, a *treaty.Assessment, others []*treaty.Assessment) bool {
	between := func(from, until treaty.Time) (part []*Evidence) {
		first := sort.Search(len(ev), func(i int) bool { return ev[i].Detection.Time.Value >= from })
		for i := first; i < len(ev) && ev[i].Detection.Time.Value <= until; i++ {
			part = append(part, &ev[i])
		}
		return part
	}
	return j.judge.Repeats(between, e, a, others)
}

// Assess judges one event on the evidence around its time. It returns the event's class, place, time and side, the
// clause that it breaks, and the likelihood and confidence of the finding.
//
// Assess does not know the ledger's notices, so it accuses no party of an act that a notice could still allow.
// AssessWith takes the notices.
func (j *Judge) Assess(ev []Evidence, e Event) treaty.Assessment {
	return j.AssessWith(ev, e, new(treaty.LedgerFacts))
}

// AssessWith is like Assess, with the notices that the ledger holds.
func (j *Judge) AssessWith(ev []Evidence, e Event, facts *treaty.LedgerFacts) treaty.Assessment {
	return j.judge.Assess(j.shots.Prepare(j.admitted(ev)), e, facts)
}

// admitted sorts and filters the evidence. It omits a detection if its nation is not a watcher at the place that the
// detection concerns. The result points into a copy, because callers reuse their slices.
func (j *Judge) admitted(ev []Evidence) []*event.Evidence {
	return j.judge.Admitted(event.Sort(slices.Clone(ev)))
}

// Ask applies the accord's rules to a hypothetical act, described by `did`, at an exact position. It returns the
// resulting charges, and an explanation of them in words. It ignores `did.Places` and `did.Region`, and derives both
// from the position and the accord's map.
func (j *Judge) Ask(at treaty.Position, did treaty.Conduct, facts *treaty.LedgerFacts) ([]treaty.Charge, []string) {
	return j.judge.Ask(at, did, facts)
}

// Basis returns the basis of the verdict that would follow from an assessment.
func (j *Judge) Basis(a *treaty.Assessment) treaty.Basis {
	return j.policy.BasisOf(a.Finding, a.Flight)
}
