package site

import (
	"errors"
	"slices"
	"strings"

	"truceline/publish/incursiontext"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// Dossier is a verdict with all records about it.
type Dossier struct {
	Net     *treaty.Network
	View    view.Verdict
	Records []view.Record // about the verdict and its incident, oldest first
	Replies []view.Reply
	Inquiry *view.Inquiry // the inquiry that reached the verdict, if any is known
	Checkpoint
}

// Verdict returns the page of a verdict.
func (b *Builder) Verdict(r *Request) (*Page, error) {
	id, err := r.id()
	if err != nil {
		return nil, err
	}
	v, err := b.views.Cited(id)
	if err != nil {
		return nil, err
	}
	subjects := append([]treaty.Hash{v.Verdict.Incident}, v.Subjects()...)
	records, errRecords := b.views.RecordsAbout(subjects, 0, index.MaxRecordsAbout)
	replies, errReplies := b.index.Replies(subjects...)
	checkpoint, errCheckpoint := b.checkpoint()
	d := &Dossier{Net: b.Net, View: v, Records: records, Replies: replies, Checkpoint: checkpoint}
	if v.Verdict.Basis == treaty.BasisInquiry {
		d.Inquiry = new(view.Inquiry)
		*d.Inquiry, err = b.views.Inquiry(v.Verdict.Inquiry)
	}
	if err := errors.Join(errRecords, errReplies, errCheckpoint, err); err != nil {
		return nil, err
	}
	return b.Dossier(r, d)
}

// HTML returns the dossier as a document.
func (d *Dossier) HTML(r *Request) ([]byte, error) {
	site := &Site{Net: d.Net}
	p, err := site.Dossier(r, d)
	if err != nil {
		return nil, err
	}
	return site.Render(r, p)
}

// dossierPage presents a dossier.
type dossierPage struct {
	*Dossier
	Request     *Request
	Map         *report.Overview
	Remarks     []view.Record
	MoreRemarks bool

	l            *locale
	attestations map[treaty.Nation]view.Record
}

// Dossier returns the page of a verdict.
func (s *Site) Dossier(r *Request, d *Dossier) (*Page, error) {
	l, v := s.in(r.Lang), d.View.Verdict
	p := &dossierPage{
		Dossier: d, Request: r, Map: l.newMap(v.Time), MoreRemarks: len(d.Records) >= index.MaxRecordsAbout,
		l: l, attestations: map[treaty.Nation]view.Record{},
	}
	l.mark(p.Map, v, l.what(v), d.View.Uncertainty)
	// A verdict from an inquiry or a withdrawal has the same incident as the verdict that it replaces, but does not
	// rest on that incident's attestations.
	attestable, remarks := v.Inquiry.IsZero() && !v.Withdrawn, map[treaty.Nation]int{}
	for _, record := range d.Records {
		_, attested := p.attestations[record.Nation] // only a nation's first attestation counts
		if attestable && record.Attestation != nil && record.Attestation.Incident == v.Incident && !attested {
			p.attestations[record.Nation] = record
		}
		// reports of casualties and damage have their own section
		if _, isHarm := treaty.ReadHarm(record.Remark); record.Remark == nil || isHarm {
			continue
		}
		remarks[record.Nation]++
		if remarks[record.Nation] > index.RemarksPerNation {
			p.MoreRemarks = true
			continue
		}
		p.Remarks = append(p.Remarks, record)
	}
	title, id := report.VerdictHeading(r.Lang, l.accord, v), d.View.ID.String()
	if change := d.View.StandingChange(); !change.Stands() {
		title = l.Text(report.ChangeKey(change)) + ": " + title
	}
	return l.page(Page{
		Title: title, Section: "events", Permalink: "verdict/" + id, Subject: "event=" + id, Checkpoint: d.Checkpoint,
		Description: strings.TrimSpace(report.CorrectionsText(r.Lang, l.accord, d.View.Corrections) + " " +
			l.what(v) + ", " + report.PlaceName(r.Lang, s.Places, v.Position) + ". " + report.Agreement(r.Lang, v)),
	}, "verdict", p)
}

// Ground returns the party that holds the ground on which the act took place. Before rules 3 the verdict does not state
// it, so it is taken from the attestations.
func (p *dossierPage) Ground() treaty.Party {
	a, v, votes := p.l.accord, p.View.Verdict, map[treaty.Party]int{}
	for _, r := range p.attestations {
		holder := a.Holder(r.Attestation.Assessment.Control)
		votes[holder]++
		if votes[holder] >= p.Net.Q && !a.Policy.NamesGround() && v.Outcome == treaty.Inconclusive {
			return holder
		}
	}
	return v.Ground
}

// method is a version of the assessment software, with the nations whose attestations name that version.
type method struct {
	Name    string
	Nations []treaty.Nation
}

// Methods returns the versions of the assessment software that the published attestations name, in the order of the
// accord's nations.
func (p *dossierPage) Methods() (methods []method) {
	for _, nation := range p.Net.Nations() {
		r, ok := p.attestations[nation]
		if !ok {
			continue
		}
		name := r.Attestation.Assessment.Method
		i := slices.IndexFunc(methods, func(m method) bool { return m.Name == name })
		if i < 0 {
			i, methods = len(methods), append(methods, method{Name: name})
		}
		methods[i].Nations = append(methods[i].Nations, nation)
	}
	return methods
}

// AgreedLater counts the nations that attested the same finding after the decision.
func (p *dossierPage) AgreedLater() (n int) {
	v := p.View.Verdict
	for _, nation := range v.Missing {
		a := p.attestations[nation].Attestation
		if a != nil && a.Assessment.Finding == v.Outcome && a.Assessment.Party == v.Party &&
			(a.Assessment.Incursion == nil) == (v.Incursion == nil) {
			n++
		}
	}
	return n
}

type vote struct{ Nation, Finding, Likelihood, Signed string }

// Votes returns each nation's finding, in the order of the accord.
func (p *dossierPage) Votes() (votes []vote) {
	l, v := p.l, p.View.Verdict
	for _, nation := range p.Net.Nations() {
		row := vote{Nation: l.nation(nation), Finding: l.Text("detail.missing")}
		if r, ok := p.attestations[nation]; ok {
			a := &r.Attestation.Assessment
			row.Finding = l.say("verdict.late", "finding", report.FindingText(l.Catalogue, l.accord, a.Finding, a.Party))
			row.Likelihood, row.Signed = report.LikelihoodText(l.Catalogue, a.Finding, a.Likelihood), report.Second(l.Catalogue, r.Time)
		} else if p.Net.IsPublicLog() {
			row.Finding += "; " + l.Text("agreement.unpublished")
		}
		if i := slices.IndexFunc(v.Dissents, func(d treaty.Dissent) bool { return d.Nation == nation }); i >= 0 {
			row.Finding = report.FindingText(l.Catalogue, l.accord, v.Dissents[i].Finding, v.Dissents[i].Party)
		}
		if slices.Contains(v.Attesters, nation) {
			row.Finding = report.Title(l.Catalogue, l.accord, v)
		}
		if r := p.attestations[nation].Attestation; r != nil && r.Assessment.Incursion != nil {
			row.Finding = incursiontext.Heading(l.Catalogue, l.accord, &treaty.Verdict{Incursion: r.Assessment.Incursion})
		} else if v.Incursion != nil && v.Inquiry.IsZero() && slices.Contains(v.Attesters, nation) {
			row.Finding = l.Text("role.incursion")
		}
		if v.Basis == treaty.BasisPresumed {
			row.Likelihood = "" // see report.ShowsLikelihood
		}
		votes = append(votes, row)
	}
	return votes
}

// HasAttestations reports whether the log publishes any attestation behind the verdict.
func (p *dossierPage) HasAttestations() bool { return len(p.attestations) > 0 }
