package page

import (
	"errors"
	"slices"

	"truceline/node/observe/view"
	"truceline/treaty"
)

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
	ended := slices.DeleteFunc(recent.Inquiries, func(q view.Inquiry) bool { return q.State == treaty.InquiryOpen })
	recent.Inquiries = append(open.Inquiries, ended...)
	p := Page{Title: r.Lang.Text("nav.nations"), Description: r.Lang.Text("consultation.note"), Section: "governments"}
	p.Live = true
	return b.in(r.Lang).page(p, "governments", map[string]any{
		"Ballots": ballots, "Consultations": consultations, "Inquiries": recent, "Proofs": proofs, "Network": b.Network(),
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
	return b.citable(r, Page{
		Title: r.Lang.Text("inquiries.one") + ": " + q.Place.Names[r.Lang.Code], Description: r.Lang.Text("inquiries.note"),
		Section: "governments", Live: true, Permalink: "inquiry/" + q.ID.String(),
	}, "inquiry", q)
}
