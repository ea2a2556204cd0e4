package site

import (
	"context"
	"errors"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/incursiontext"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// consultationPeriod presents both parties' events in the period of a consultation.
type consultationPeriod struct {
	*period
	From     treaty.Time
	WhoBegan string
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
	both, errPeriod := b.periodOfConsultation(r.Context, r.Lang, &c)
	others, errOthers := b.ballots()
	ballot, errBallot := b.ballotOf(b.views, c)
	ends, errEnds := b.termEnds()
	first, errFirst := b.firstBreach(r, &c)
	if err := errors.Join(errPeriod, errOthers, errBallot, errEnds, errFirst); err != nil {
		return nil, err
	}
	others = slices.DeleteFunc(others, func(o report.Ballot) bool { return o.Party == c.Party })
	current := slices.DeleteFunc(slices.Clone(c.Answers), func(a view.Answer) bool {
		return slices.Contains(c.Silent, a.Nation) // this government's answer belongs to an earlier round of voting
	})
	earlier := slices.DeleteFunc(slices.Clone(c.Said), func(a view.Answer) bool { return slices.Contains(current, a) })
	l := b.in(r.Lang)
	return b.citable(r, Page{
		Title: l.say("front.question", "party", l.party(c.Party)), Section: "governments", Live: true,
		Description: l.say("front.brief", "n", ballot.Yes, "of", b.Net.N, "needed", c.ToAffirm) + " " +
			l.corrections(ballot),
		Permalink: "consultation/" + c.ID.String(),
	}, "consultation", map[string]any{
		"Consultation": c, "Ballot": ballot, "Current": current, "Earlier": earlier, "Period": both, "Others": others,
		"Replaced": b.now() >= ends, "First": first,
	})
}

// precededBreach is a breach with what came before it.
type precededBreach struct {
	report.Latest
	Prelude *incursiontext.Prelude
}

// firstBreach returns the event of the first standing breach that c lists, or nil if that event has no prelude.
func (b *Builder) firstBreach(r *Request, c *view.Consultation) (*precededBreach, error) {
	i := slices.IndexFunc(c.Breaches, func(v view.Breach) bool { return v.Result().Change.Stands() })
	if i < 0 {
		return nil, nil
	}
	e, err := b.views.EventOf(c.Breaches[i].ID)
	if isUnknown(err) {
		return nil, nil
	}
	prelude, errPrelude := b.views.Prelude(r.Context, r.Lang, &e)
	if err := errors.Join(err, errPrelude); err != nil || prelude == nil {
		return nil, err
	}
	return &precededBreach{report.LatestOf(r.Lang, b.in(r.Lang).accord, b.Places, &e), prelude}, nil
}

// periodOfConsultation summarizes the events of the days that matter to a consultation. These days begin with the
// period whose breaches met the consultation's first trigger, and end today or when the consultation ended. The
// consultation's exported case folder covers the same days.
func (b *Builder) periodOfConsultation(
	ctx context.Context, lang *messages.Catalogue, c *view.Consultation,
) (p consultationPeriod, err error) {
	row, errRow := b.index.Consultation(c.ID)
	first, errFirst := b.index.Event(c.Index)
	latest, errLatest := b.index.Event(row.Latest)
	since, _, errSince := b.views.RecordStart()
	if err := errors.Join(errRow, errFirst, errLatest, errSince); err != nil {
		return p, err
	}
	from, last := first.LedgerTime, max(b.now(), latest.LedgerTime)
	if first.Grounds != nil {
		from = min(from, first.Grounds.From)
	}
	if c.Continues != "" && len(c.Breaches) > 0 {
		from = min(from, c.Breaches[0].Verdict.TriggerTime())
	}
	switch c.State {
	case treaty.ConsultationLapsed, treaty.ConsultationVoid, treaty.ConsultationClosed:
		last = latest.LedgerTime
	}
	from, last = treaty.DayOf(max(from, since)), treaty.DayOf(last)
	until := last.Add(oneDay)
	sums, errEvents := b.views.Days(ctx, from, from, until)
	unjudged, errUnjudged := b.views.Unjudged(from, until)
	if err := errors.Join(errEvents, errUnjudged); err != nil {
		return p, err
	}
	front, list := report.NewFront(lang, b.views.Places, sums, until, &unjudged), sums.Own()
	front.Attacks, err = b.attacksDuring(lang, from, until, list)
	p.period, p.From = &period{PeriodSummary: front, l: b.in(lang), Length: int(until.Sub(from) / oneDay)}, from
	p.WhoBegan = incursiontext.WhoBegan(lang, b.views.Accord(), list)
	return p, errors.Join(err, b.addPrelude(ctx, lang, front, sums))
}

// Last returns the last day of the period.
func (p consultationPeriod) Last() treaty.Time { return startOf(p.Day) }
