package site

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// Today returns the summary of the ledger's current day, or view.ErrNothingFinal.
func (b *Builder) Today(ctx context.Context, lang *messages.Catalogue) (*report.PeriodSummary, error) {
	day := treaty.DayOf(b.now())
	f, _, err := b.front(ctx, lang, day, day.Add(oneDay), report.FrontDays)
	return f, err
}

func (b *Builder) now() treaty.Time { return b.index.Log().FinalLedgerTime() }

// termEnds returns the time from which a successor judges the acts, or index.Never.
func (b *Builder) termEnds() (treaty.Time, error) {
	e, err := view.FindSuccessor(b.index)
	if _, none := errors.AsType[view.NotFoundError](err); none || errors.Is(err, ledger.ErrIncomplete) {
		return index.Never, nil
	} else if err != nil {
		return 0, err
	}
	s, err := b.Net.ParseSuccessor(e.Bytes)
	if err != nil {
		return 0, err
	}
	return s.From, nil
}

// front returns the summary and the sums of the whole days in [from, until). `days` is the number of days in the
// summary's chart.
func (b *Builder) front(
	ctx context.Context, lang *messages.Catalogue, from, until treaty.Time, days int,
) (*report.PeriodSummary, *report.Days, error) {
	now := b.now()
	if now == 0 || b.index.Indexed() == 0 {
		return nil, nil, view.ErrNothingFinal
	}
	since, _, err := b.views.RecordStart()
	if err != nil || from > now || until <= min(since, now) {
		return nil, nil, cmp.Or[error](err, errNoDay)
	}
	end, lastDay := min(until, now+1), until.Add(-oneDay)
	earliest := min(from, end.Add(-report.FrontDays*oneDay), until.Add(-time.Duration(days)*oneDay))
	sums, errEvents := b.views.Days(ctx, earliest, from, until)
	unjudged, errUnjudged := b.views.Unjudged(earliest, until)
	ends, errEnds := b.termEnds()
	if err := cmp.Or(errEvents, errUnjudged, errEnds); err != nil {
		return nil, nil, err
	}
	f := report.NewFront(lang, b.views.Places, sums, until, &unjudged)
	f.Since = since
	latest, errDays := &view.Filter{From: from, Until: until}, f.CountDays(sums, days, end, &unjudged)
	if now < until { // just after midnight, the latest events are yesterday's
		f.Until, latest.From = max(from, min(b.index.Log().CosignedLedgerTime(), ends)), earliest
		if from == lastDay { // the pages of longer periods show no ballots
			f.Ballots, err = b.ballots()
		}
	}
	var errAttacks, errGaps, errLatest error
	f.Attacks, errAttacks = b.attacksDuring(lang, from, until, sums.Notable)
	f.Unheard, errGaps = b.coverageGaps(min(lastDay, treaty.DayOf(now).Add(-2*oneDay)))
	f.Latest, errLatest = b.latest(ctx, lang, latest)
	return f, sums, errors.Join(err, errDays, errAttacks, errGaps, errLatest, b.addPrelude(ctx, lang, f, sums))
}

// addPrelude says what came before a period's gravest event.
func (b *Builder) addPrelude(ctx context.Context, lang *messages.Catalogue, f *report.PeriodSummary, sums *report.Days) (err error) {
	for i := range sums.Notable {
		if e := &sums.Notable[i]; f.Gravest != nil && e.Lead == f.Gravest.ID {
			f.Gravest.Prelude, err = b.views.Prelude(ctx, lang, e)
		}
	}
	return err
}

// coverageGaps returns where artillery could have gone undetected on a day, or nil if no nation has reported.
func (b *Builder) coverageGaps(day treaty.Time) (*report.Unheard, error) {
	hours, err := artilleryHours(b.views, day)
	if len(hours) == 0 || day < treaty.DayOf(b.Net.Accord.Founded) {
		return nil, err
	}
	return report.UnheardOn(b.Net.Accord, day, hours), nil
}

// latest describes the last few events that match f. It omits the events that no nation but the proposer has confirmed.
func (b *Builder) latest(ctx context.Context, lang *messages.Catalogue, f *view.Filter) ([]report.Latest, error) {
	latest := []report.Latest{}
	for list, err := range b.views.EventsByDay(ctx, f) {
		if err != nil {
			return nil, err
		}
		for i := range list {
			if list[i].Status == events.Unconfirmed {
				continue
			}
			l, v := report.LatestOf(lang, b.views.Accord(), b.views.Places, &list[i]), list[i].LeadVerdict()
			attestations, err := b.index.Attestations(v.Incident)
			if err != nil {
				return nil, err
			}
			countNations(&l, v, attestations)
			if latest = append(latest, l); len(latest) == report.FrontLatest {
				return latest, nil
			}
		}
	}
	return latest, nil
}

// countNations counts the nations that agree with a verdict, including those that attested after the quorum.
func countNations(l *report.Latest, v *treaty.Verdict, attestations []*treaty.Record) {
	l.Agree = len(v.Attesters)
	count := func(f treaty.Finding, p treaty.Party) {
		switch {
		case f == v.Outcome && p == v.Party:
			l.Agree++
		case f == treaty.Inconclusive:
			l.Unsure++
		default:
			l.Disagree++
		}
	}
	for _, d := range v.Dissents {
		count(d.Finding, d.Party)
	}
	if v.Basis == treaty.BasisInquiry || v.Withdrawn {
		return // the incident's attestations belong to the verdict that this inquiry or withdrawal replaced
	}
	for _, nation := range v.Missing {
		if i := slices.IndexFunc(attestations, func(r *treaty.Record) bool { return r.Nation == nation }); i >= 0 {
			late := &attestations[i].Attestation.Assessment
			count(late.Finding, late.Party)
		}
	}
}

// ballots returns the vote counts of the consultations that are in the state open, affirmed or standing down.
// The oldest comes first, so that a consultation about return fire does not lead.
func (b *Builder) ballots() ([]report.Ballot, error) {
	active, err := b.views.ConsultationSummaries(view.ConsultationFilter{States: []treaty.ConsultationState{
		treaty.ConsultationOpen, treaty.ConsultationAffirmed, treaty.ConsultationStandingDown,
	}}, view.MaxConsultations)
	ballots := []report.Ballot{}
	for _, c := range slices.Backward(active) {
		ballot, err := b.ballotOf(b.views, c)
		if err != nil {
			return nil, err
		}
		ballots = append(ballots, ballot)
	}
	return ballots, err
}

// ballotOf presents a consultation of the accord that r reads.
func (b *Builder) ballotOf(r *view.Reader, c view.Consultation) (report.Ballot, error) {
	corrections, err := r.Corrections(c)
	ballot := report.Ballot{
		ID: c.ID, Party: c.Party, State: c.State, Yes: c.Counted.Affirm - c.Counted.Leaving, Needed: c.ToAffirm,
		Deadline: c.FullDeadline, Leaving: c.Counted.Leaving, Corrections: corrections,
	}
	if c.EarlierState == treaty.ConsultationAffirmed && c.State == treaty.ConsultationOpen {
		ballot.AffirmedUnder = &r.Accord().Follows
	}
	for _, a := range c.Answers {
		if a.Stance == treaty.StanceReject && !slices.Contains(c.Silent, a.Nation) {
			ballot.No++
		}
	}
	for _, reply := range c.AllReplies() {
		if reply.Party == c.Party {
			ballot.Reply = reply.Text
		}
	}
	return ballot, err
}
