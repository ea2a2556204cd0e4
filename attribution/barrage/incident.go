package barrage

import (
	"fmt"

	"truceline/internal/standing"
	"truceline/treaty"
)

// MaxIncidents bounds one reading.
const MaxIncidents = 100_000

// What a verdict does not say of itself: one standard deviation of its time, and of its place each way. Verdicts are
// medians over nations, and carry no covariance.
const (
	verdictSigmaNs = 100_000_000
	verdictSigmaMm = 100_000
)

// Incident is one event as it was judged.
type Incident struct {
	Verdict    treaty.Hash // its id
	Time       treaty.Time
	SigmaNs    int64
	Position   treaty.Position
	Covariance treaty.Covariance
	Class      treaty.EventClass
	Outcome    treaty.Finding
	Party      treaty.Party // set exactly for a breach
	// Rounds is how many a radar or an observer counted; the zero Span: nobody did, and it is taken for one.
	Rounds Span
}

// Span is a number known to lie between two, both included.
type Span struct {
	Least int `json:"least"`
	Most  int `json:"most"`
}

// Check refuses what is not a judged event.
func (i *Incident) Check() error {
	switch {
	case i.Time <= 0 || i.SigmaNs <= 0 || i.SigmaNs > 60e9:
		return fmt.Errorf("%w: time %d ns with uncertainty %d: want a time after 1970 and at most a "+
			"minute of uncertainty", treaty.ErrMalformed, i.Time, i.SigmaNs)
	case !i.Class.Valid() || !i.Outcome.Valid():
		return fmt.Errorf("%w: no class or outcome", treaty.ErrMalformed)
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

// rounds is how many the incident stands for.
func (i *Incident) rounds() Span {
	if i.Rounds.Most == 0 {
		return Span{1, 1}
	}
	return i.Rounds
}

// Judged is a verdict and its id.
type Judged struct {
	ID      treaty.Hash
	Verdict *treaty.Verdict
}

// Of takes verdicts as incidents, without passages and without those that another one of them supersedes.
func Of(vs []Judged) []Incident {
	var all standing.Set
	for _, v := range vs {
		all.Add(v.ID, v.Verdict)
	}
	out := make([]Incident, 0, len(vs))
	for _, v := range vs {
		if x := v.Verdict; !all.Superseded(v.ID) && (x.Flight == nil || x.Flight.Act != treaty.ActPassage) {
			out = append(out, Incident{
				Verdict: v.ID, Time: x.Time, SigmaNs: verdictSigmaNs, Position: x.Position,
				Covariance: treaty.Covariance{EE: verdictSigmaMm * verdictSigmaMm, NN: verdictSigmaMm * verdictSigmaMm},
				Class:      x.Class, Outcome: x.Outcome, Party: x.Party,
			})
		}
	}
	return out
}
