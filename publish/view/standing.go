package view

import (
	"cmp"
	"errors"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/treaty"
)

// LaterSuccessor identifies a verdict in a later accord's log that supersedes one of this accord. This accord's keys
// cannot prove it.
type LaterSuccessor struct {
	Accord  treaty.Hash `json:"accord"`
	Verdict treaty.Hash `json:"verdict"` // the superseding verdict's id in the later accord's ledger
}

// SetStanding fills in all keys on what has become of the verdict. `later` is the accord whose log has
// status.Successor, or zero for the verdict's own.
func (v *Verdict) SetStanding(status standing.Status, result standing.Result, later treaty.Hash) {
	v.Status, v.YieldsTo, v.Change, v.ChangedBy = "FINAL", status.YieldsTo, result.Change, result.Later.ID
	v.Corrections = events.CorrectionsOf(result)
	if !status.Superseded() {
		v.Unsourced = result.Unsourced
		return
	}
	next := standing.ChangeBy(v.Verdict, status.Successor.Verdict)
	v.Status, v.SupersededBy = "SUPERSEDED", status.Successor.ID
	v.Withdrawn, v.Contested = next == standing.Withdrawn, next == standing.SetAside && !result.Change.Stands()
	switch by := (&LaterSuccessor{later, v.SupersededBy}); {
	case later.IsZero():
	case v.Withdrawn:
		v.WithdrawnLater = by
	default:
		v.SupersededLater = by
	}
}

// StandingChange returns what has become of the finding. ChangedBy is the verdict that made it so.
func (v *Verdict) StandingChange() standing.Change { return v.Change }

// IsSuperseded reports whether a later verdict takes this one's place. The finding may still stand (see
// StandingChange).
func (v *Verdict) IsSuperseded() bool { return v.Change != standing.Unchanged }

// NextVerdict returns the id of the verdict that directly supersedes this one, or zero.
func (v *Verdict) NextVerdict() treaty.Hash { return v.SupersededBy }

// Later returns the verdict by which a later accord has superseded this one, or nil.
func (v *Verdict) Later() *LaterSuccessor { return cmp.Or(v.WithdrawnLater, v.SupersededLater) }

// Predecessor returns the verdict that v supersedes. The result is nil if there is none, or if this machine lacks it.
func (r *Reader) Predecessor(v *treaty.Verdict) (earlier *treaty.Verdict, err error) {
	if v.Amends.IsZero() {
		return nil, nil
	}
	if earlier, err = r.verdictOfAnyAccord(v.Amends); earlier != nil || err != nil || v.Basis != treaty.BasisInquiry {
		return earlier, err
	}
	// An inquiry's request describes the verdicts that it concerns.
	q, err := r.Index.Inquiry(v.Inquiry)
	if errors.Is(err, index.ErrNoInquiry) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if subject, id := q.Latest.Request.Subject(); id == v.Amends {
		return subject, nil
	}
	for _, b := range q.Latest.Request.Covers {
		if b.Verdict == v.Amends {
			earlier = &treaty.Verdict{
				Outcome: treaty.Breach, Party: b.Party, Basis: b.Basis, Class: b.Class, Time: b.Time, Position: b.Position,
			}
		}
	}
	return earlier, nil
}

func (r *Reader) verdictOfAnyAccord(id treaty.Hash) (v *treaty.Verdict, err error) {
	if i, final, _ := r.Index.Log().Find(id); final {
		found, err := r.Index.Verdict(i)
		return found.Verdict, err
	}
	err = r.readPrevious(0, func(previous *Reader) (err error) {
		v, err = previous.verdictOfAnyAccord(id)
		return err
	})
	return v, err
}
