package view

import (
	"fmt"
	"regexp"
	"slices"

	"truceline/treaty"
)

// ContinueRequest returns the text with which a nation asks that the consultation c continue under the next accord.
// This signed text is the ledger's only link between the two consultations, so the pattern continueRequest must always
// match it.
func ContinueRequest(c *Consultation) string {
	return fmt.Sprintf("Consultation %s under the accord before is %s: it goes on under this one.",
		c.ID.Short(), c.State)
}

var continueRequest = regexp.MustCompile(`^Consultation ([0-9a-f]{12}) under the accord before is `)

// addPredecessor names the previous accord's consultation that c continues, if any, and adds that consultation's
// state and replies. `first` is the event that opened c.
func (r *Reader) addPredecessor(c *Consultation, first treaty.ConsultationEvent) error {
	if r.Accord().Follows.IsZero() || first != treaty.EventAsked {
		return nil
	}
	requests, err := r.Index.Requests(c.Index, c.Party)
	if err != nil {
		return err
	}
	for _, request := range requests {
		if m := continueRequest.FindStringSubmatch(request.Text); m != nil {
			c.Continues = m[1]
		}
	}
	return r.readContinued(c, func(_ *Reader, earlier *Consultation) error {
		c.EarlierReplies, c.EarlierState = earlier.AllReplies(), earlier.State
		return nil
	})
}

// readContinued calls `read` with a summary of the consultation that c continues. It does nothing if there is none, or
// if this machine lacks the previous ledger.
func (r *Reader) readContinued(c *Consultation, read func(previous *Reader, earlier *Consultation) error) error {
	if c.Continues == "" || r.Previous == nil {
		return nil
	}
	return r.Previous(func(previous *Reader) error {
		earlier, ok, err := previous.LatestConsultation(c.Party)
		if err != nil || !ok || earlier.ID.Short() != c.Continues {
			return err
		}
		return read(previous, &earlier)
	})
}

// AllReplies returns the parties' replies under this accord and the earlier ones, oldest first.
func (c Consultation) AllReplies() []Reply { return slices.Concat(c.EarlierReplies, c.Replies) }
