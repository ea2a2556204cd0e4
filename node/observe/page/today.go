package page

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"truceline/internal/words"
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// Today returns the first screen for the ledger's current day, or view.ErrNothingFinal.
func (b *Builder) Today(lang *words.Words) (*report.Front, error) {
	return b.fronts.Get(b.index, lang.Code, func() (*report.Front, error) {
		now := b.index.Log().FinalLedgerTime()
		if now == 0 || b.index.Indexed() == 0 {
			return nil, view.ErrNothingFinal
		}
		return b.front(lang, treaty.DayOf(now))
	})
}

// front returns the first screen for a day.
func (b *Builder) front(lang *words.Words, day treaty.Time) (*report.Front, error) {
	judged, err := b.views.Acts(view.FirstFrontDay(day))
	if err != nil {
		return nil, err
	}
	acts := make([]report.Act, len(judged))
	for i := range judged {
		acts[i] = judged[i].Act
	}
	f := report.NewFront(lang, b.views.Accord(), day, acts)
	for _, a := range judged {
		if treaty.DayOf(a.Time) != day || a.Incident.IsZero() {
			continue
		}
		harm, err := b.index.Harm(a.Incident)
		if err != nil {
			return nil, err
		}
		killed, hurt := report.ConfirmedHarm(harm)
		f.Killed, f.Hurt = f.Killed+killed, f.Hurt+hurt
	}
	now, end := b.index.Log().FinalLedgerTime(), day.Add(oneDay)
	lastReported := treaty.DayOf(now).Add(-2 * oneDay)
	f.Unheard, err = b.coverageGaps(min(day, lastReported))
	if err != nil {
		return nil, err
	}
	f.Latest, err = b.latestVerdicts(lang, end)
	if err != nil || now >= end {
		return f, err
	}
	f.Until = now
	f.Ballots, err = b.ballots()
	return f, err
}

// coverageGaps returns where artillery could have gone undetected on a day, or nil if no nation has reported.
func (b *Builder) coverageGaps(day treaty.Time) (*report.Unheard, error) {
	classes, err := b.views.CoveredClasses(day, b.index.Indexed())
	for _, c := range classes {
		if c.Class == treaty.ClassArtillery && c.Nations > 0 && len(c.Hours) > 0 {
			return report.UnheardOn(b.views.Accord(), day, c.Hours), nil
		}
	}
	return nil, err
}

// latestVerdicts returns the last standing verdicts on acts before a time. A withdrawn finding appears in place of its
// withdrawal, so that readers recognize it.
func (b *Builder) latestVerdicts(lang *words.Words, until treaty.Time) ([]report.Latest, error) {
	indexes, err := b.index.Matching(&index.Filter{Until: until}, 0, index.End, 10*report.FrontLatest)
	if err != nil {
		return nil, err
	}
	latest := []report.Latest{}
	for k := 0; k < len(indexes) && len(latest) < report.FrontLatest; k++ {
		final, err := b.index.Verdict(indexes[k])
		if err != nil {
			return nil, err
		}
		status, err := b.index.Status(final)
		if err != nil {
			return nil, err
		}
		v, withdrawn := final.Verdict, status.Successor.IsWithdrawal()
		if v.Withdrawn || !status.Stands() && !withdrawn {
			continue
		}
		l := report.Latest{
			ID: final.ID, Time: v.Time, Position: v.Position, Outcome: v.Outcome, Party: v.Party, Class: v.Class,
			Likelihood: v.Likelihood, Withdrawn: withdrawn, Place: report.PlaceName(lang, b.views.Places, v.Position),
			Basis: v.Basis,
		}
		harm, errHarm := b.index.Harm(v.Incident)
		attestations, errAttestations := b.index.Attestations(v.Incident)
		if err := errors.Join(errHarm, errAttestations); err != nil {
			return nil, err
		}
		l.Killed, l.Hurt = report.ConfirmedHarm(harm)
		countNations(&l, v, attestations)
		latest = append(latest, l)
	}
	slices.SortStableFunc(latest, func(x, y report.Latest) int { return cmp.Compare(y.Time, x.Time) })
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
	if v.Basis == treaty.BasisInquiry {
		return // the attestations belong to its subject
	}
	for _, nation := range v.Missing {
		if i := slices.IndexFunc(attestations, func(r *treaty.Record) bool { return r.Nation == nation }); i >= 0 {
			late := &attestations[i].Attestation.Assessment
			count(late.Finding, late.Party)
		}
	}
}

// ballots returns the consultations that are open, affirmed or standing down.
func (b *Builder) ballots() ([]report.Ballot, error) {
	active, err := b.views.ConsultationSummaries(view.ConsultationFilter{States: []treaty.ConsultationState{
		treaty.ConsultationOpen, treaty.ConsultationAffirmed, treaty.ConsultationStandingDown,
	}}, view.MaxConsultations)
	ballots := []report.Ballot{}
	for _, c := range active {
		ballot := report.Ballot{
			ID: c.ID, Party: c.Party, State: c.State, Yes: c.Counted.Affirm - c.Counted.Leaving, Needed: c.ToAffirm,
			Deadline: c.FullDeadline, Leaving: c.Counted.Leaving,
		}
		for _, a := range c.Answers {
			if a.Stance == treaty.StanceReject && !slices.Contains(c.Silent, a.Nation) {
				ballot.No++
			}
		}
		for _, r := range c.Replies {
			if r.Party == c.Party {
				ballot.Reply = r.Text
			}
		}
		ballots = append(ballots, ballot)
	}
	return ballots, err
}
