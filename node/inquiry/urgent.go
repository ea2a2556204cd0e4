package inquiry

import (
	"context"
	"log/slog"
	"slices"

	"truceline/consensus/tally"
	"truceline/consensus/tally/inquiry"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// replaceUrgent requests a plain inquiry into an incursion, if its open inquiry k covers unrelated breaches. Under
// rules 5 a major incursion opens even one nation's request, and checkCovered keeps the officers from acting in it.
func (d *Service) replaceUrgent(ctx context.Context, k *api.Case) error {
	if !k.Request.CoversUnrelated() || !inquiry.IsCount(k.Subject.Verdict) {
		return nil
	}
	current, _ := d.pending(k.ID)
	if slices.ContainsFunc(d.allPending(), func(v tally.InquiryView) bool {
		return v.Subject == current.Subject && v.State == treaty.InquiryOpen && !v.Request.CoversUnrelated()
	}) {
		return nil
	}
	request, err := d.requestInto(&api.Open{Verdict: k.Subject.ID, Question: inquiry.IncursionQuestion})
	if err != nil || slices.Contains(d.upkeep.requested, request.ID()) || d.refusal(request) != "" {
		return err
	}
	if _, err := d.sign(ctx, request); err != nil {
		return err
	}
	d.upkeep.requested = append(d.upkeep.requested, request.ID())
	d.Log.Warn("the urgent inquiry would clear unrelated breaches, so this nation has requested another",
		slog.String("inquiry", k.ID.Short()), slog.String("instead", request.ID().Short()))
	return nil
}
