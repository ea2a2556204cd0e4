package view

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/treaty"
)

// correctionsBy returns what has become of the breach that v supersedes, if that breach has fallen. A verdict that
// confirms the breach has that correction as its own.
func (r *Reader) correctionsBy(v *treaty.Verdict) ([]events.Correction, error) {
	earlier, err := r.Predecessor(v)
	if earlier == nil || earlier.Outcome != treaty.Breach || standing.ChangeBy(earlier, v) == standing.Confirmed {
		return nil, err
	}
	result, err := standing.Of(r.Index, standing.Entry{ID: v.Amends, Verdict: earlier})
	return events.CorrectionsOf(result), err
}

// Cited is like Verdict, but the corrections also say what still stands of the verdict's event.
func (r *Reader) Cited(id treaty.Hash) (Verdict, error) {
	v, err := r.Verdict(id)
	if err != nil || v.Corrections == nil {
		return v, err
	}
	e, _ := r.EventOf(id) // a node that is still fetching the event's day can show the verdict
	for i := range v.Corrections {
		for _, whole := range e.Corrections {
			if c := &v.Corrections[i]; c.Party == whole.Party {
				c.Rest, c.RestLead = whole.Rest, whole.RestLead
			}
		}
	}
	return v, nil
}

// CorrectionsIn sums up the corrections of the events that match f, or did until a correction.
func (r *Reader) CorrectionsIn(ctx context.Context, f Filter) ([]events.Correction, error) {
	f.Corrected, f.OnlyCorrected = true, true
	var all []events.Correction
	for day, err := range r.EventsByDay(ctx, &f) {
		if err != nil {
			return nil, err
		}
		for _, e := range day {
			all = append(all, e.Corrections...)
		}
	}
	return report.SumCorrections(all), nil
}

// Corrections returns what has become of the breaches behind a consultation, of which a summary suffices.
func (r *Reader) Corrections(c Consultation) (out report.Corrections, err error) {
	if c.Breaches == nil {
		// While the breaches are still being fetched, the consultation's own entries are all that is known.
		if err := r.addBreaches(&c); err != nil && !errors.As(r.Explain(err), new(*IncompleteError)) {
			return out, err
		}
	}
	out = c.BreachCorrections()
	out.Unmet, err = r.isUndone(c.ID)
	return out, err
}

// BreachCorrections returns the corrections that c.Breaches show.
func (c *Consultation) BreachCorrections() (out report.Corrections) {
	for _, b := range c.Breaches {
		if b.Verdict == nil { // a client has it from a node
			continue
		}
		if r := b.Result(); !r.Change.Stands() {
			out.Withdrawn++
		} else if r.Unsourced {
			out.Unsourced = true
		}
	}
	out.Undone = c.Undone
	return out
}

// addCorrections says what has become of c.Breaches. `heldEarlier` is true if breaches under an earlier accord still
// support the consultation.
func (r *Reader) addCorrections(c *Consultation, heldEarlier bool) error {
	results := make([]standing.Result, len(c.Breaches))
	for i, b := range c.Breaches {
		results[i] = b.Result()
	}
	c.Corrections = events.CorrectionsOf(results...)
	anyStands := slices.ContainsFunc(results, func(r standing.Result) bool { return r.Change.Stands() })
	if c.Corrections == nil || anyStands || c.MoreBreaches > 0 || c.Trigger+c.Continues == "" {
		return nil
	}
	// The tally does not notice a later accord's corrections, so its silence does not prove that a trigger is met.
	unmet, err := r.isUndone(c.ID)
	if c.Undone = unmet; unmet || heldEarlier || err != nil {
		return err
	}
	held, err := r.hasStandingGrounds(c.ID)
	c.Undone = !held
	return err
}

// hasStandingGrounds reports whether any breach stands that counts for one of a consultation's triggers. The rounds
// that followed the triggering one do, although the consultation does not list them.
func (r *Reader) hasStandingGrounds(consultation treaty.Hash) (bool, error) {
	indexes, err := r.Index.Events(consultation, r.Index.Indexed(), math.MaxInt)
	for _, i := range indexes {
		told, err := r.Index.Event(i)
		if err != nil {
			return true, err
		} else if told.Grounds == nil {
			continue
		}
		f, errPeriod := r.Reaching(&Filter{Party: told.Party, From: told.Grounds.From, Until: told.Grounds.Until})
		trigger := index.FindTrigger(r.Accord(), told.Grounds.Trigger)
		counts := func(m events.Member) bool { return standing.MeetsTrigger(m.Verdict, told.Consultation, trigger) }
		for day, err := range r.EventsByDay(context.Background(), f) {
			found := slices.ContainsFunc(day, func(e events.Event) bool { return slices.ContainsFunc(e.Members, counts) })
			if err = cmp.Or(errPeriod, err); found || err != nil {
				return true, err
			}
		}
	}
	return err != nil, err
}

// isUndone reports whether a consultation has lost all its triggers since its latest round of answers began.
func (r *Reader) isUndone(consultation treaty.Hash) (bool, error) {
	newestFirst, err := r.Index.Events(consultation, r.Index.Indexed(), math.MaxInt)
	for _, i := range newestFirst {
		switch e, err := r.Index.Event(i); {
		case err != nil || e.Event == treaty.EventTrigger || e.Event == treaty.EventAsked:
			return false, err
		case e.Event == treaty.EventUndone:
			return true, nil
		}
	}
	return false, err
}
