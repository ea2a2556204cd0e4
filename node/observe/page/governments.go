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

// Consultation returns the page of a consultation.
func (b *Builder) Consultation(r *Request) (*Page, error) {
	id, err := r.id()
	if err != nil {
		return nil, err
	}
	c, err := b.views.Consultation(id, r.paging("before", 0).Before)
	if err != nil {
		return nil, err
	}
	current := slices.DeleteFunc(slices.Clone(c.Answers), func(a view.Answer) bool {
		return slices.Contains(c.Silent, a.Nation) // its answer belongs to an earlier round
	})
	earlier := slices.DeleteFunc(slices.Clone(c.Said), func(a view.Answer) bool { return slices.Contains(current, a) })
	l := b.in(r.Lang)
	return b.citable(r, Page{
		Title: l.say("front.question", "party", l.party(c.Party)), Section: "governments", Live: true,
		Description: l.say("front.brief", "a", ballotOf(c).Yes, "needed", c.ToAffirm),
		Permalink:   "consultation/" + c.ID.String(),
	}, "consultation", map[string]any{"Consultation": c, "Current": current, "Earlier": earlier})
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
