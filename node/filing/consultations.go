package filing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sleep"
	"truceline/treaty"
)

var errNoConsultations = errors.New("this accord has no consultations: it lacks the setting answers, " +
	"the governments' deadlines; only a new accord can add it (truceline accord show)")

// Delivered is the receipt for a government's answer.
type Delivered struct {
	Record       treaty.Hash   `json:"record"`
	Consultation treaty.Hash   `json:"consultation"`
	Nation       treaty.Nation `json:"nation"`
	Stance       treaty.Stance `json:"stance"`
}

// Answer files an answer that a government has signed elsewhere.
func (f *Filer) Answer(ctx context.Context, raw []byte) (*Delivered, error) {
	a, nation, err := f.checkAnswer(ctx, raw)
	if err != nil {
		return nil, err
	}
	rec, err := f.Submit(ctx, &treaty.Delivery{Answer: raw})
	if err != nil {
		return nil, err
	}
	return &Delivered{Record: rec.ID, Consultation: a.Consultation, Nation: nation, Stance: a.Stance}, nil
}

// Request files the nation's request for a consultation.
func (f *Filer) Request(ctx context.Context, q *treaty.Request) (*treaty.Record, error) {
	if err := cmp.Or(q.Check(), f.checkParty(q.Party)); err != nil {
		return nil, err
	}
	return f.Submit(ctx, q)
}

// Reply files a party's reply to a verdict, incident, consultation or open inquiry.
func (f *Filer) Reply(ctx context.Context, q *treaty.Reply) (*treaty.Record, error) {
	if err := cmp.Or(q.Check(), f.checkParty(q.Party), f.checkReplySubject(q.About)); err != nil {
		return nil, err
	}
	return f.Submit(ctx, q)
}

// checkAnswer verifies and decodes a government's answer. It returns an error if the tally would refuse the answer.
func (f *Filer) checkAnswer(ctx context.Context, raw []byte) (*treaty.Answer, treaty.Nation, error) {
	if f.Net.Accord.Answers == nil {
		return nil, "", errNoConsultations
	}
	a, nation, err := f.Net.OpenAnswer(raw)
	switch {
	case errors.Is(err, treaty.ErrBadSignature), errors.Is(err, treaty.ErrUnknownNation):
		return nil, "", fmt.Errorf("%w: it must be signed with the key or the spare key "+
			"that the accord lists for that government", err)
	case errors.Is(err, treaty.ErrWrongAccord) && !f.Net.Accord.Follows.IsZero():
		return nil, "", fmt.Errorf("%w, this node belongs to accord %s, which has replaced accord %s: "+
			"an earlier accord's consultation continues under a new id, "+
			"so export it again (truceline consultation list) and sign a new answer; "+
			"if the answer is for a later accord, file it again once this node has changed over",
			err, f.Net.Digest.Short(), f.Net.Accord.Follows.Short())
	case errors.Is(err, treaty.ErrWrongAccord):
		return nil, "", fmt.Errorf("%w, this node belongs to accord %s: "+
			"make the answer with this network's founding document; "+
			"if it is for the successor accord, file it again once this node has changed over", err, f.Net.Digest.Short())
	case err != nil:
		return nil, "", fmt.Errorf("%w: send the file of truceline consultation answer as it was written", err)
	}
	var last uint64
	var open bool
	var rejection string
	f.Tally(func(s *tally.State) {
		last, open = s.LastAnswer(a.Consultation, nation)
		rejection = s.RefusesAnswer(nation, a, f.Net.BySpareKey(raw))
	})
	switch {
	case !open:
		return nil, "", cmp.Or(f.awaitFinalClosing(ctx, a.Consultation), f.notOpenError(a.Consultation))
	case rejection == tally.RejectedVoidKey:
		return nil, "", fmt.Errorf("%s has answered with its spare key, so its first key is void: "+
			"sign with the spare key", nation)
	case rejection == tally.RejectedNumberAhead:
		return nil, "", fmt.Errorf("the answer's number, %d, belongs to a future day: "+
			"set the clock of the machine that signs, and make a new answer", a.Number)
	case a.Number == last:
		return nil, "", fmt.Errorf("answer %d of %s is in the ledger already: "+
			"there is nothing to do, or make a new answer", last, nation)
	case a.Number < last:
		return nil, "", fmt.Errorf("%s has given a later answer, number %d, and this one is number %d: "+
			"make a new one, with --after %d if the clock there is behind", nation, last, a.Number, last)
	}
	return a, nation, nil
}

// closingWait limits the wait for the closing of a consultation to become FINAL.
const closingWait = 5 * time.Second

// awaitFinalClosing waits while the FINAL ledger shows a consultation that the tentative tally has closed. A new leader
// may discard that closing, so it is no ground for a definite refusal.
func (f *Filer) awaitFinalClosing(ctx context.Context, id treaty.Hash) error {
	opening, err := f.findConsultation(id)
	if opening == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, closingWait)
	defer cancel()
	for {
		c, _, err := f.Index.LatestConsultation(opening.Party)
		if err != nil || c.ID != id || c.State == treaty.ConsultationClosed {
			return err
		}
		if !sleep.For(ctx, 100*time.Millisecond) {
			return fmt.Errorf("the answer is not filed, because the closing of consultation %s is not FINAL yet; "+
				"try again later if truceline consultation list still shows it as open: %w", id.Short(), ctx.Err())
		}
	}
}

// notOpenError returns an error that explains why id does not name an open consultation.
func (f *Filer) notOpenError(id treaty.Hash) error {
	c, err := f.findConsultation(id)
	switch {
	case err != nil:
		return err
	case c == nil:
		return fmt.Errorf("no consultation %s is known here: compare the id with truceline consultation list, "+
			"or wait until this node has read the whole ledger", id.Short())
	case !c.Opened.IsZero():
		return fmt.Errorf("%s is a later entry about consultation %s: name the consultation by that id", id.Short(),
			c.Opened)
	}
	return fmt.Errorf("consultation %s is closed and takes no more answers: "+
		"truceline consultation list shows the present state", id.Short())
}

// findConsultation returns the FINAL consultation entry with the given id, or nil.
func (f *Filer) findConsultation(id treaty.Hash) (*treaty.Consultation, error) {
	entry, err := f.Ledger.FinalEntry(id)
	if err != nil || entry == nil || !treaty.IsConsultation(entry) {
		return nil, err
	}
	return f.Net.ParseConsultation(entry)
}

// checkParty returns an error unless the accord has consultations and lists the party.
func (f *Filer) checkParty(p treaty.Party) error {
	switch {
	case f.Net.Accord.Answers == nil:
		return errNoConsultations
	case f.Net.Accord.Party(p) < 0:
		return fmt.Errorf("the accord has no party %q: truceline accord show lists them", p)
	}
	return nil
}

// checkReplySubject returns an error unless id names a verdict, an incident, a consultation or an open inquiry.
// No page would show a reply to anything else.
func (f *Filer) checkReplySubject(id treaty.Hash) error {
	var inquiry tally.InquiryView
	f.Tally(func(s *tally.State) { inquiry, _ = s.Inquiry(id) })
	if inquiry.State == treaty.InquiryOpen {
		return nil
	}
	c, err := f.findConsultation(id)
	if err != nil {
		return err
	}
	if c != nil {
		if !c.Opened.IsZero() {
			return f.notOpenError(id)
		}
		return nil
	}
	return f.checkEventID(id)
}
