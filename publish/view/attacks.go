package view

import (
	"slices"

	"truceline/publish/events"
	"truceline/publish/standing"
)

// EstablishedAttacks returns the standing verdicts on all incursions and occupations that an inquiry has decided, under
// this accord or an earlier one. They can last for years, so the events of a period do not suffice to draw its map. A
// verdict may be listed twice.
func (r *Reader) EstablishedAttacks() (all []events.Judged, err error) {
	if !r.Accord().Policy.JudgesGround() {
		return nil, nil
	}
	_, decided, err := r.ownInquired()
	decided = slices.Clone(decided)
	if err != nil {
		return nil, err
	}
	err = r.readPrevious(0, func(previous *Reader) error {
		earlier, err := previous.EstablishedAttacks()
		for _, j := range earlier {
			decided = append(decided, standing.Entry{ID: j.ID, Verdict: j.Verdict})
		}
		return err
	})
	for _, e := range decided {
		current, err := standing.Current(r.Index, e)
		if err != nil {
			return nil, err
		}
		lost, err := r.unsourced(current.ID, current.Verdict)
		if err != nil {
			return nil, err
		}
		all = append(all, events.Judged{ID: current.ID, Verdict: current.Verdict, Unsourced: lost})
	}
	return all, err
}
