package tally

import (
	"errors"
	"fmt"
	"time"

	"truceline/treaty"
)

// hourlyCounter counts the ledger entries that the tally has derived, such as verdicts. The tally writes the running
// counts to the ledger once an hour.
type hourlyCounter struct {
	Verdicts    treaty.RunningCount `cbor:"1,keyasint"`
	NonVerdicts treaty.RunningCount `cbor:"2,keyasint"`
	// Since is the start of the latest hour of ledger time for which a count was written.
	Since treaty.Time `cbor:"3,keyasint"`
}

func newHourlyCounter(p treaty.Policy) *hourlyCounter {
	if !p.CountsHourly() {
		return nil
	}
	return new(hourlyCounter)
}

// check validates a decoded counter, which may be nil, against the accord's policy.
func (h *hourlyCounter) check(p treaty.Policy) error {
	switch {
	case h == nil && p.CountsHourly():
		return errors.New("the hourly count is missing")
	case h == nil:
		return nil
	case !p.CountsHourly():
		return errors.New("it has an hourly count, but the accord's rules have none")
	case !validTime(h.Since) || h.Since%treaty.Time(time.Hour) != 0:
		return fmt.Errorf("time %d of the hourly count is out of range, or not a whole hour", h.Since)
	}
	return errors.Join(h.Verdicts.Check(), h.NonVerdicts.Check())
}

// countDerived counts the ledger entries that a record has caused. If the record starts a new hour of ledger time,
// countDerived also appends an entry with the running counts, and resets the hourly quotas.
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
		case !treaty.IsStatement(e): // a statement is only the public copy of a record, and records are not counted
			h.NonVerdicts = h.NonVerdicts.Add(id)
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
		Verdicts: h.Verdicts, NonVerdicts: h.NonVerdicts, LedgerTime: s.net.Accord.Policy.EntryTime(now),
		Exercise: s.net.Accord.Exercise,
	}))
}
