package site

import (
	"errors"
	"slices"

	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

type listedConsultation struct {
	report.Ballot
	OpenedAt treaty.Time
}

// listConsultations returns the latest consultations of the accord that r reads.
func (b *Builder) listConsultations(r *view.Reader) ([]listedConsultation, error) {
	consultations, err := r.ConsultationSummaries(view.ConsultationFilter{}, view.MaxConsultations)
	if err != nil {
		return nil, err
	}
	return index.Load(consultations, func(c view.Consultation) (listedConsultation, error) {
		ballot, err := b.ballotOf(r, c)
		return listedConsultation{ballot, c.OpenedAt}, err
	})
}

// Governments returns the page of the consultations, the inquiries and the nations.
func (b *Builder) Governments(r *Request) (*Page, error) {
	listed, errConsultations := b.listConsultations(b.views)
	var earlier []earlierList[listedConsultation]
	errEarlier := b.views.EachEarlier(func(previous *view.Reader) (bool, error) {
		list, err := b.listConsultations(previous)
		earlier = append(earlier, earlierList[listedConsultation]{previous.Index.Net().Digest, list})
		return true, err
	})
	ballots, errBallots := b.ballots()
	open, errOpen := b.views.Inquiries(treaty.InquiryOpen, firstPage(view.MaxPage))
	recent, errRecent := b.views.Inquiries(0, r.paging("inquiries", view.MaxInquiries))
	proofs, errProofs := b.views.Misbehaviours(r.paging("misbehaviour", pageSize))
	if err := errors.Join(errConsultations, errEarlier, errBallots, errOpen, errRecent, errProofs); err != nil {
		return nil, err
	}
	ended := slices.DeleteFunc(recent.Inquiries, func(q view.Inquiry) bool { return q.State == treaty.InquiryOpen })
	recent.Inquiries = append(open.Inquiries, ended...)
	p := Page{Title: r.Lang.Text("nav.nations"), Description: r.Lang.Text("consultation.note"), Section: "governments"}
	p.Live = true
	return b.in(r.Lang).page(p, "governments", map[string]any{
		"Ballots": ballots, "Consultations": listed, "Inquiries": recent, "Proofs": proofs, "Network": b.Network(),
		"Earlier": earlier,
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
		if e, err := b.views.EventOf(v.ID); err == nil && v.Corrections != nil {
			p.Corrections = e.Corrections // these count the rounds that the inquiry covered too
		}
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
	switch change := v.StandingChange(); {
	case change == standing.Withdrawn:
		return "corrected.inquiry.withdrawn"
	case change == standing.Confirmed:
		return "detail.confirmed"
	case !change.Stands():
		return "corrected.inquiry.replaced"
	case v.Unsourced:
		return "corrected.unsourced"
	}
	return ""
}

// isUnknown reports whether an error only means that this accord's log has no such item.
func isUnknown(err error) bool { return errors.As(err, new(view.NotFoundError)) }
