package view

import (
	"errors"
	"math"

	"truceline/node/observe/report"
	"truceline/treaty"
)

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
	out.Undone = out.Withdrawn > 0 && out.Withdrawn == len(c.Breaches)+c.MoreBreaches && c.Trigger+c.Continues != ""
	return out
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
