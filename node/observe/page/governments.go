package page

import (
	"errors"
	"slices"

	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
)

type listedConsultation struct {
	report.Ballot
	OpenedAt treaty.Time
}

// Governments returns the page of the consultations, the inquiries and the nations.
func (b *Builder) Governments(r *Request) (*Page, error) {
	consultations, errConsultations := b.views.ConsultationSummaries(view.ConsultationFilter{}, view.MaxConsultations)
	ballots, errBallots := b.ballots()
	open, errOpen := b.views.Inquiries(treaty.InquiryOpen, firstPage(view.MaxPage))
	recent, errRecent := b.views.Inquiries(0, r.paging("inquiries", view.MaxInquiries))
	proofs, errProofs := b.views.Misbehaviours(r.paging("misbehaviour", pageSize))
	if err := errors.Join(errConsultations, errBallots, errOpen, errRecent, errProofs); err != nil {
		return nil, err
	}
	var listed []listedConsultation
	for _, c := range consultations {
		ballot, err := b.ballotOf(c)
		if err != nil {
			return nil, err
		}
		listed = append(listed, listedConsultation{ballot, c.OpenedAt})
	}
	ended := slices.DeleteFunc(recent.Inquiries, func(q view.Inquiry) bool { return q.State == treaty.InquiryOpen })
	recent.Inquiries = append(open.Inquiries, ended...)
	p := Page{Title: r.Lang.Text("nav.nations"), Description: r.Lang.Text("consultation.note"), Section: "governments"}
	p.Live = true
	return b.in(r.Lang).page(p, "governments", map[string]any{
		"Ballots": ballots, "Consultations": listed, "Inquiries": recent, "Proofs": proofs, "Network": b.Network(),
	})
}

// Inquiry returns the page of an inquiry.
func (b *Builder) Inquiry(r *Request) (*Page, error) {
	id, err := r.id()
	if err != nil {
		return nil, err
	}
	q, err := b.views.Inquiry(id)
	if err != nil {
		return nil, err
	}
	p := inquiryPage{Inquiry: q, Event: q.Subject}
	if v, err := b.views.Verdict(q.Verdict); err == nil {
		p.Event, p.Correction = v.ID, correctionOf(&v)
	} else if !isUnknown(err) {
		return nil, err
	}
	return b.citable(r, Page{
		Title: r.Lang.Text("inquiries.one") + ": " + q.Place.Names[r.Lang.Code], Description: r.Lang.Text("inquiries.note"),
		Section: "governments", Live: true, Permalink: "inquiry/" + q.ID.String(),
	}, "inquiry", p)
}

// inquiryPage presents an inquiry.
type inquiryPage struct {
	view.Inquiry
	Event      treaty.Hash // a verdict of the event in question, if there is one yet
	Correction string      // a message key
}

// correctionOf returns the key of the message on what has become of an inquiry's verdict, or "" if it stands unchanged.
func correctionOf(v *view.Verdict) string {
	switch {
	case v.Withdrawn || v.WithdrawnLater != nil:
		return "corrected.inquiry.withdrawn"
	case v.Later() != nil || !v.SupersededBy.IsZero():
		return "corrected.inquiry.replaced"
	case v.Unsourced:
		return "corrected.unsourced"
	}
	return ""
}

// isUnknown reports whether an error only means that this accord's log has no such item.
func isUnknown(err error) bool { return errors.As(err, new(view.NotFoundError)) }
