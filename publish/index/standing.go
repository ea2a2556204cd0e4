package index

import (
	"cmp"
	"errors"
	"fmt"

	"truceline/internal/kv"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Status returns the status of a verdict, taking later accords into account.
func (x *Index) Status(v FinalVerdict) (standing.Status, error) {
	return standing.StatusOf(x, v.ID, v.Verdict)
}

// Successor returns the verdict that supersedes the given one, and implements standing.History. A superseding verdict
// in this log takes precedence over one in a later accord's log.
func (x *Index) Successor(verdict treaty.Hash) (standing.Entry, error) {
	id, err := kv.Get(x.db, x.key(kindSupersede, verdict[:]))
	if err != nil {
		return standing.Entry{}, err
	}
	if len(id) != len(verdict) {
		later, _ := x.LaterSuccessor(verdict)
		return later, nil
	}
	i, _, ok := x.log.Find(treaty.Hash(id))
	if !ok {
		return standing.Entry{}, fmt.Errorf("the log lacks the successor of verdict %s", verdict.Short())
	}
	v, err := x.Verdict(i)
	return standing.Entry{ID: v.ID, Verdict: v.Verdict}, err
}

// FirstOfCase returns the first incident that was proposed for v's event, and the first verdict on that incident. It
// implements standing.History.
func (x *Index) FirstOfCase(v *treaty.Verdict) (incident, verdict treaty.Hash, err error) {
	incident, err = x.caseOf(x.db, v.Incident)
	if err != nil {
		return incident, verdict, err
	}
	first, err := x.firstVerdictOn(x.db, incident)
	return incident, first.ID, err
}

// Announced implements standing.History. The index has every withdrawal itself.
func (*Index) Announced(treaty.Hash) bool { return false }

// StandingEntry returns the entry of a FINAL verdict, or nil if the log has no such verdict. It also returns an error
// if the verdict is superseded.
func (x *Index) StandingEntry(id treaty.Hash) ([]byte, error) {
	i, final, _ := x.log.Find(id)
	if !final {
		return nil, nil
	}
	if err := x.CheckCovered(i); err != nil {
		return nil, err
	}
	entry, err := x.log.Entry(i)
	if err != nil || !treaty.IsVerdict(entry) {
		return nil, err
	}
	current, err := standing.Current(x, standing.Entry{ID: id})
	if err == nil && current.ID != id {
		err = fmt.Errorf("verdict %s is superseded by %s", id.Short(), current.ID)
	}
	return entry, err
}

// CaseOf returns the id of an incident's case: the first incident about the same event, which later incidents amend. It
// returns zero if the incident is unknown.
func (x *Index) CaseOf(incident treaty.Hash) (treaty.Hash, error) { return x.caseOf(x.db, incident) }

func (x *Index) caseOf(db kv.Reader, incident treaty.Hash) (treaty.Hash, error) {
	if x.net.IsPublicLog() { // a public log has no incidents, but each verdict names its event's first incident
		first, err := x.firstVerdictOn(db, incident)
		if err != nil || first.Verdict == nil {
			return incident, err
		}
		return cmp.Or(first.Verdict.Case, incident), nil
	}
	for {
		i, _, ok := x.log.Find(incident)
		// An unknown id may come from the verdict of an inquiry. In place of an incident of this log, such a verdict
		// can name an earlier accord's incident or the inquiry itself. Reports of harm name the inquiry even earlier.
		if !ok {
			if _, _, err := x.findInquiry(db, incident); !errors.Is(err, ErrNoInquiry) {
				return incident, err
			}
			first, err := x.firstVerdictOn(db, incident)
			if first.Verdict == nil {
				return treaty.Hash{}, err
			}
			return incident, nil
		}
		r, err := x.Record(i)
		if err != nil || r.Incident == nil || r.Incident.Amends.IsZero() {
			return incident, err
		}
		incident = r.Incident.Amends
	}
}

// firstVerdictOn returns the first verdict on an incident, or the zero value if there is none.
func (x *Index) firstVerdictOn(db kv.Reader, incident treaty.Hash) (FinalVerdict, error) {
	indexes, err := scanAscending(db, x.key(kindJudged, incident[:]), 0, End, 1)
	if err != nil || len(indexes) == 0 {
		return FinalVerdict{}, err
	}
	return x.Verdict(indexes[0])
}
