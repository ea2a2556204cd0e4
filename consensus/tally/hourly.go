package tally

import (
	"errors"
	"fmt"
	"time"

	"truceline/treaty"
)

// hourly counts what the tally derives, and says so in the ledger when an hour of its time begins.
type hourly struct {
	Verdicts treaty.RunningCount `cbor:"1,keyasint"`
	Others   treaty.RunningCount `cbor:"2,keyasint"`
	// Since is the hour of ledger time that has its count, as the time when it began.
	Since treaty.Time `cbor:"3,keyasint"`
}

func newHourly(p treaty.Policy) *hourly {
	if !p.CountsHourly() {
		return nil
	}
	return new(hourly)
}

// check reports whether a decoded count is one that countDerived can go on from.
func (h *hourly) check(p treaty.Policy) error {
	if (h != nil) != p.CountsHourly() {
		return fmt.Errorf("%w: tally state: an hourly count, or none, against the accord's rules", treaty.ErrMalformed)
	}
	if h == nil {
		return nil
	}
	if h.Since < 0 || h.Since%treaty.Time(time.Hour) != 0 || h.Since > maxTime {
		return fmt.Errorf("%w: tally state: the hour of the latest count", treaty.ErrMalformed)
	}
	return errors.Join(h.Verdicts.Check(), h.Others.Check())
}

// countDerived adds what a record has brought, and the hour's count where the record begins an hour.
func (s *State) countDerived(now treaty.Time, res *Result) {
	h := s.hourly
	if h == nil {
		return
	}
	for _, e := range res.Derived {
		id := treaty.HashOf(e)
		switch {
		case treaty.IsVerdict(e):
			h.Verdicts = h.Verdicts.Add(id)
		case !treaty.IsStatement(e): // like the records that they stand for, statements are not counted
			h.Others = h.Others.Add(id)
		}
	}
	began := now - now%treaty.Time(time.Hour)
	if began <= h.Since {
		return
	}
	h.Since = began
	for i := range s.nations {
		s.nations[i].remarks = 0
	}
	if s.public != nil {
		clear(s.public.Statements)
	}
	res.Derived = append(res.Derived, s.net.HourlyCountEntry(&treaty.HourlyCount{
		Verdicts: h.Verdicts, Others: h.Others, LedgerTime: s.net.Accord.Policy.EntryTime(now),
		Exercise: s.net.Accord.Exercise,
	}))
}
