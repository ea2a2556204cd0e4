package site

import (
	"errors"
	"slices"
	"strings"

	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// eventPage presents an event.
type eventPage struct {
	*events.Event
	Text      report.Latest
	Lede      string
	Prelude   *incursiontext.Prelude
	Map       *report.Overview
	HasLikely bool
	// Parts describes Event.OtherParts. Harmless is true if no harm was reported for the event or for any of those.
	Parts     []report.Latest
	Harmless  bool
	Replies   []view.Reply
	Inquiries []view.Inquiry
}

// Event returns the page of the event to which a verdict or an incident belongs.
func (b *Builder) Event(r *Request) (*Page, error) {
	id, err := r.id()
	if err != nil {
		return nil, err
	}
	return b.event(r, id, "event")
}

// event presents an event with a template. Pages link to an event by its main verdict, because readers pass the id in
// the address to commands.
func (b *Builder) event(r *Request, id treaty.Hash, template string) (*Page, error) {
	e, err := b.views.EventOf(id)
	if err != nil {
		return nil, err
	}
	l := b.in(r.Lang)
	earlier := e.Member(e.Lead).Accord
	spansAccords := slices.ContainsFunc(e.Members, func(m events.Member) bool {
		return m.Accord != earlier && (!m.Accord.IsZero() || m.Verdict.Time >= l.accord.Founded)
	})
	if !earlier.IsZero() && e.Time < l.accord.Founded && !spansAccords && template == "event" {
		// Both accords judge an act near the change, and the earlier accord's site does not know the later verdict.
		same := *r
		same.Path = "event/" + e.Lead.String()
		return same.under(earlier), nil
	}
	p := eventPage{Event: &e, Text: report.LatestOf(r.Lang, l.accord, b.Places, &e), Map: l.newMap(e.Time)}
	p.Lede = report.Lede(r.Lang, l.accord, b.Places, &e)
	var subjects []treaty.Hash
	for _, m := range e.Members {
		subjects = append(append(subjects, m.Replaces...), m.ID, m.Verdict.Incident)
		p.HasLikely = p.HasLikely || m.Likely
		l.mark(p.Map, m.Verdict, l.Text(p.RoleKey(m)), 0)
	}
	if e.From != nil && e.Hit != nil && p.Map.Arrows == nil && !e.IsBlast() {
		path := []treaty.Position{e.From.Position, e.Hit.Position}
		p.Map.Arrows = []report.Arrow{{Path: path, Likely: e.From.Likely || e.Hit.Likely}}
	}
	if err := b.addParts(l, &p); err != nil {
		return nil, err
	}
	var errPrelude, errInquiries error
	p.Prelude, errPrelude = b.views.Prelude(r.Context, r.Lang, &e)
	p.Inquiries, errInquiries = b.inquiriesInto(&e)
	p.Replies, err = b.index.Replies(subjects...)
	if err := errors.Join(errPrelude, errInquiries, err); err != nil {
		return nil, err
	}
	return b.citable(r, Page{
		Title: p.Text.Heading() + " · " + l.date("long", e.Time), Description: l.describe(p.Text),
		Section: "events", Live: true, Permalink: "event/" + e.Lead.String(), Subject: "event=" + e.Lead.String(),
		Event: e.Lead, Moved: id != e.Lead && earlier.IsZero() && template == "event",
	}, template, p)
}

// addParts adds the events from which a correction has parted the page's own, and marks the dead of all on the map.
func (b *Builder) addParts(l *locale, p *eventPage) error {
	parts, err := index.Load(p.OtherParts, b.views.EventOf)
	if err != nil {
		return err
	}
	p.Harmless = true
	for _, e := range append(parts, *p.Event) {
		p.Harmless = p.Harmless && e.Harm == nil && !e.HasReports()
		if at, _ := e.PlaceHit(); e.Harm != nil && e.Harm.Confirmed.Killed > 0 {
			p.Map.MarkDead(l.Catalogue, at, e.Harm.Confirmed.Killed)
		}
	}
	for _, e := range parts {
		e.Corrections = nil // the page states them already
		p.Parts = append(p.Parts, report.LatestOf(l.Catalogue, l.accord, b.Places, &e))
	}
	return nil
}

// inquiriesInto returns the open inquiries into an event's verdicts, followed by those that have reached one of them.
func (b *Builder) inquiriesInto(e *events.Event) ([]view.Inquiry, error) {
	open, err := b.views.Inquiries(treaty.InquiryOpen, firstPage(view.MaxPage))
	if err != nil {
		return nil, err
	}
	list := slices.DeleteFunc(open.Inquiries, func(q view.Inquiry) bool {
		inEvent := func(id treaty.Hash) bool { return e.Member(id) != nil }
		return !inEvent(q.Subject) && !slices.ContainsFunc(q.Covers, inEvent)
	})
	var decided []treaty.Hash
	for _, m := range e.Members {
		decided = append(decided, m.Verdict.Inquiry)
		for _, id := range m.Replaces {
			if v, err := b.views.Verdict(id); err == nil {
				decided = append(decided, v.Verdict.Inquiry)
			} else if !isUnknown(err) {
				return nil, err
			}
		}
	}
	for i, id := range decided {
		if id.IsZero() || slices.Contains(decided[:i], id) {
			continue
		}
		if q, err := b.views.Inquiry(id); err == nil {
			list = append(list, q)
		} else if !isUnknown(err) {
			return nil, err
		}
	}
	return list, nil
}

// RoleKey returns the message key for a verdict's role in the event. A blast is called an impact only if the event
// includes proven fire.
func (p eventPage) RoleKey(m events.Member) string {
	landing := m.Role == events.RoleImpact && !p.IsBlast()
	if events.IsBlast(m.Verdict) && !landing && p.GroundRole() == "" {
		return "role.blast"
	}
	return "role." + string(m.Role)
}

// describe summarizes an event for a link preview, which is read without its page.
func (l *locale) describe(e report.Latest) string {
	if e.Unsourced {
		e.Corrected += " " + l.Text("corrected.unsourced")
	}
	return strings.TrimSpace(e.Corrected + " " + e.Story + " " + e.Harm)
}

// Ends returns the verdicts that locate the event's origin and impact.
func (p eventPage) Ends() (ends []events.Member) {
	for _, end := range []*events.End{p.From, p.Hit} {
		if end != nil {
			ends = append(ends, *p.Member(end.Verdict))
		}
	}
	if ends == nil {
		return []events.Member{*p.Member(p.Lead)}
	}
	return ends
}

// mark adds a verdict's place and flight path, or its attack, to a map.
func (l *locale) mark(m *report.Overview, v *treaty.Verdict, label string, radiusM uint32) {
	if events.IsAttack(v) {
		m.Attacks = append(m.Attacks, incursiontext.SymbolOf(l.Catalogue, l.accord, v))
		return
	}
	if p := l.site.Places.Near(v.Position.Degrees()); p != nil && p.Km == 0 { // the marker would hide the town's name
		label += " · " + p.Town.NameIn(l.Code)
	}
	mark := report.Mark{Position: v.Position, Party: l.accord.Party(v.Party), Label: label, RadiusM: radiusM}
	m.Marks = append(m.Marks, mark)
	if v.Flight != nil && len(v.Flight.Path) > 1 {
		m.Arrows = append(m.Arrows, report.Arrow{Path: v.Flight.Path})
	}
}

// Find redirects to the page of a verdict, an inquiry, a consultation or an incident.
func (b *Builder) Find(r *Request) (*Page, error) {
	id, err := r.id()
	if err != nil {
		return nil, err
	}
	_, errVerdict := b.views.Verdict(id)
	_, errInquiry := b.views.Inquiry(id) // checked before events, since an inquiry's id can also name an incident
	_, errConsultation := b.views.Consultation(id, index.End)
	e, errEvent := b.views.EventOf(id)
	if e.Member(id) != nil {
		errVerdict = nil // the verdict is in an earlier accord's log
	}
	errs := []error{errVerdict, errInquiry, errConsultation, errEvent}
	i := slices.Index(errs, nil)
	if i < 0 {
		return nil, errEvent
	}
	path := [...]string{"verdict/", "inquiry/", "consultation/", "event/"}[i]
	return &Page{Redirect: b.in(r.Lang).link(r.Root + path + id.String())}, nil
}
