package operator

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"truceline/node/access"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/treaty"
)

// AuditSignature writes a record that the nation has just signed to the audit log, if an officer is responsible for it:
// by the request that ctx belongs to, or else by a standing decision.
func AuditSignature(ctx context.Context, log *access.Log, decisions *evidence.Store, r *treaty.Record) error {
	t, _ := ctx.Value(trailKey{}).(*trail)
	switch {
	case t != nil && t.actID != "":
		return log.Sign(t.actID, time.Now(), statementOf(r))
	case r.Attestation == nil || !r.Attestation.Reviewed:
		return nil
	}
	d, err := decisions.Decision(r.Attestation.Incident)
	if err != nil {
		return err
	}
	_, err = log.Begin(access.Entry{
		Time: time.Now(), Officer: access.StandingDecision, Request: "review", Status: http.StatusOK,
		Details: map[string]string{"officer": d.Officer, "decided_on": cmp.Or(d.Again, d.Incident).String()},
		Signed:  []access.Statement{statementOf(r)},
	})
	return err
}

func statementOf(r *treaty.Record) access.Statement {
	return access.Statement{Record: r.ID.String(), Says: describe(r)}
}

// describe states what a record commits the nation to. The ledger has the rest.
func describe(r *treaty.Record) string {
	switch {
	case r.Attestation != nil:
		a := &r.Attestation.Assessment
		finding := casefile.Finding(a.Finding, a.Party, a.Clause)
		if in := a.Incursion; in != nil {
			finding = fmt.Sprintf("incursion from the ground of %s (vehicles: %d, people: %d, major: %t)",
				in.CameFrom, in.Vehicles, in.People, in.Major)
		}
		return fmt.Sprintf("%s, on incident %s", finding, r.Attestation.Incident.Short())
	case r.Determination != nil:
		d := r.Determination
		return fmt.Sprintf("%s, in inquiry %s", casefile.Finding(d.Finding, d.Party, d.Clause), d.Inquiry.Short())
	case r.Notice != nil:
		n := r.Notice.Filed()
		text := fmt.Sprintf("notice %s of %s for %s, from %s until %s", noticeID(n).Short(), n.Kind,
			cmp.Or(n.Party, "either party"), n.From, n.Until)
		if r.Notice.End {
			return "the end of " + text
		}
		return text
	case r.InquiryRequest != nil:
		return "request for inquiry " + r.InquiryID().Short()
	case r.InquiryExhibit != nil:
		return fmt.Sprintf("exhibit %q, in inquiry %s", r.InquiryExhibit.Name, r.InquiryID().Short())
	case r.Remark != nil:
		return fmt.Sprintf("remark on %s: %.200q", r.Remark.About.Short(), r.Remark.Text)
	}
	return string(r.Type())
}
