package barrage

import (
	"fmt"

	"truceline/publish/standing"
	"truceline/treaty"
)

// MaxIncidents is the most incidents that Read accepts.
const MaxIncidents = 100_000

// Assumed standard deviations of a verdict's time and of each coordinate. Verdicts are medians over nations, and carry
// no covariance.
const (
	verdictSigmaNs = 100_000_000
	verdictSigmaMm = 100_000
)

// Incident is an event together with its verdict's result.
type Incident struct {
	Verdict    treaty.Hash // the verdict's ID
	Time       treaty.Time
	SigmaNs    int64
	Position   treaty.Position
	Covariance treaty.Covariance
	Class      treaty.EventClass
	Outcome    treaty.Finding
	Party      treaty.Party // set if and only if Outcome is a breach
	// Rounds is the count of rounds from a radar or an observer. The zero Span means no count, and stands for one
	// round.
	Rounds Span
}

// Span is an inclusive range of counts.
type Span struct {
	Least int `json:"least"`
	Most  int `json:"most"`
}

// Check returns an error if a field of the incident is invalid.
func (i *Incident) Check() error {
	switch {
	case i.Time <= 0 || i.SigmaNs <= 0 || i.SigmaNs > 60e9:
		return fmt.Errorf("%w: time %d ns with uncertainty %d: want a time after 1970 and at most a "+
			"minute of uncertainty", treaty.ErrMalformed, i.Time, i.SigmaNs)
	case !i.Class.Valid() || !i.Outcome.Valid():
		return fmt.Errorf("%w: invalid class %d or outcome %d", treaty.ErrMalformed, i.Class, i.Outcome)
	case (i.Outcome == treaty.Breach) != (i.Party != ""):
		return fmt.Errorf("%w: a breach must name a party, and other outcomes must not", treaty.ErrMalformed)
	case i.Rounds.Least < 0 || i.Rounds.Most < i.Rounds.Least || i.Rounds.Most > 1000:
		return fmt.Errorf("%w: %d to %d rounds, want at most 1000", treaty.ErrMalformed, i.Rounds.Least, i.Rounds.Most)
	}
	if err := i.Position.Check(); err != nil {
		return err
	}
	return i.Covariance.Check()
}

// rounds returns the number of rounds that the incident stands for.
func (i *Incident) rounds() Span {
	if i.Rounds.Most == 0 {
		return Span{1, 1}
	}
	return i.Rounds
}

// Judged is a verdict with its ID.
type Judged struct {
	ID      treaty.Hash
	Verdict *treaty.Verdict
}

// Of converts verdicts to incidents. It omits passages, and verdicts that another verdict in vs supersedes.
func Of(vs []Judged) []Incident {
	var all standing.Set
	for _, v := range vs {
		all.Add(v.ID, v.Verdict)
	}
	out := make([]Incident, 0, len(vs))
	for _, v := range vs {
		x := v.Verdict
		onGround := x.Incursion != nil || x.Occupation != nil || x.Interference
		if !all.Superseded(v.ID) && !onGround && (x.Flight == nil || x.Flight.Act != treaty.ActPassage) {
			out = append(out, Incident{
				Verdict: v.ID, Time: x.Time, SigmaNs: verdictSigmaNs, Position: x.Position,
				Covariance: treaty.Covariance{EE: verdictSigmaMm * verdictSigmaMm, NN: verdictSigmaMm * verdictSigmaMm},
				Class:      x.Class, Outcome: x.Outcome, Party: x.Party,
			})
		}
	}
	return out
}
