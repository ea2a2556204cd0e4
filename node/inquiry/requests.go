package inquiry

import (
	"context"
	"errors"
	"fmt"

	"truceline/consensus/tally"
	"truceline/consensus/tally/inquiry"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Open files a request for an inquiry. If another nation has filed the same request, this nation joins it.
func (d *Service) Open(ctx context.Context, o *api.Open) (*api.Receipt, error) {
	switch {
	case d.Net.Accord.Inquiries == nil:
		return nil, errors.New("this accord has no inquiries: agree on a successor with `inquiries` " +
			"and rules 3 or later (truceline accord amend)")
	case d.Now() < d.Net.Accord.Founded:
		return nil, errors.New("this accord is not in force yet")
	}
	if o.Verdict.IsZero() && !o.Event {
		return d.request(ctx, &treaty.InquiryRequest{Area: o.Area, From: o.From, Until: o.Until, Question: o.Question})
	}
	// A new count of an incursion, or an amended round, can overtake the request. The tally then rejects it.
	const attempts = 3
	for range attempts {
		request, err := d.requestInto(o)
		if err != nil {
			return nil, err
		}
		receipt, err := d.request(ctx, request)
		subject, _ := request.Subject()
		if !o.Event && !inquiry.IsCount(subject) || d.refusal(request) != tally.RejectedSuperseded {
			return receipt, err
		}
		d.catchUp(ctx)
	}
	return nil, d.explain(tally.RejectedSuperseded)
}

// request files a request, unless it has already led to an inquiry that has ended.
func (d *Service) request(ctx context.Context, request *treaty.InquiryRequest) (*api.Receipt, error) {
	k, err := d.load(request.ID())
	switch {
	case errors.Is(err, ErrUnknown):
	case err != nil:
		return nil, err
	case k.State == treaty.InquiryDecided || k.State == treaty.InquiryLapsed:
		return nil, d.explain(tally.RejectedInquiryEnded)
	}
	return d.file(ctx, request)
}

// Join files the same request as another nation.
func (d *Service) Join(ctx context.Context, id treaty.Hash) (*api.Receipt, error) {
	k, err := d.loadPending(ctx, id)
	if err != nil {
		return nil, err
	}
	return d.file(ctx, &k.Request)
}

// loadPending loads an inquiry, and returns an error unless it is requested or open, and so still accepts statements.
func (d *Service) loadPending(ctx context.Context, id treaty.Hash) (*api.Case, error) {
	d.catchUp(ctx)
	k, err := d.load(id)
	if err != nil {
		return nil, err
	}
	if k.State == treaty.InquiryTransferred {
		return nil, errors.New("the next accord has taken over: if it has inquiries, " +
			"truceline inquiry list shows this one as OPEN again within minutes")
	}
	v, ok := d.pending(id)
	if !ok || !k.Pending() {
		return nil, d.explain(tally.RejectedInquiryEnded)
	}
	return k, d.checkSubject(&v)
}

// checkStanding returns an error if a verdict is unknown or superseded. v is the result of findVerdict for id.
func checkStanding(id treaty.Hash, v *api.Verdict) error {
	switch {
	case v == nil:
		return fmt.Errorf("%s is not a FINAL verdict on this node: see truceline verdict list", id.Short())
	case !v.InForce():
		return fmt.Errorf("verdict %s is not in force: request an inquiry into verdict %s", id.Short(), v.NextVerdict())
	}
	return nil
}
