package site

import (
	"cmp"
	"context"
	"errors"
	"time"

	"truceline/attribution/cover"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// ErrIndexBehind means that the index has not reached the latest checkpoint. A retry will soon succeed.
var ErrIndexBehind = errors.New("this node is still reading its ledger: ask again in a moment")

// basisOf returns the latest cosigned checkpoint of a log, or nil if it has none.
func basisOf(x *index.Index) (*report.Basis, error) {
	size, _, ok := x.Log().Cosigned()
	if !ok {
		return nil, nil
	}
	if x.Indexed() < size {
		return nil, ErrIndexBehind
	}
	root, err := x.Log().RootAt(size)
	return &report.Basis{Accord: x.Net().Digest, Size: size, Root: root}, err
}

// Report returns the report on a day, as of the latest cosigned checkpoint.
func (b *Builder) Report(ctx context.Context, day time.Time, lang *messages.Catalogue) (*report.Report, error) {
	basis, err := basisOf(b.index)
	if err != nil || basis == nil {
		return nil, cmp.Or[error](err, errNoDay)
	}
	from, until, now := treaty.TimeOf(day), treaty.TimeOf(day).Add(oneDay), b.index.Log().FinalLedgerTime()
	start, err := b.views.LogStart()
	if err != nil || from > now || until <= start && !b.views.AddsToPrevious(ctx, from, until) {
		return nil, cmp.Or[error](err, errNoDay)
	}
	accord := b.views.Accord()
	p := &accord.Policy
	lastMeasuredVerdict := until.Add(p.Horizon() + p.Deadline() + p.SealAhead())
	r := &report.Report{
		Size: basis.Size, Root: basis.Root, LedgerTime: now, Open: now <= lastMeasuredVerdict,
		Needed: int(p.OneModalityNations), Uncovered: []report.Span{}, UncoveredWithheld: b.index.Net().IsPublicLog(),
	}
	if r.Before, err = b.basisBefore(treaty.TimeOf(report.Since(day))); err != nil {
		return nil, err
	}
	earlier, errEarlier := b.views.EarlierQuarters(ctx, from)
	judged, before, errJudged := b.views.JudgedAround(from, r.Size, cmp.Or(r.Before, new(report.Basis)).Size)
	list, errEvents := b.views.Events(ctx, &view.Filter{From: from, Until: until})
	if err := cmp.Or(errEarlier, errJudged, errEvents); err != nil {
		return nil, err
	}
	for _, n := range b.views.EarlierNotices(from, until) {
		r.Notices = append(r.Notices, report.Notice{Notice: n.Notice, Accord: n.Accord})
	}
	r.Make(accord.In(lang.Code), before, day, judged, earlier...)
	r.Accord, r.Places = accord, b.views.Places

	var errFront, errGaps, errCoverage error
	r.Front, _, errFront = b.front(ctx, lang, from, until, report.FrontDays)
	r.CountEvents(accord, list)
	if !r.UncoveredWithheld {
		observed := report.Span{From: max(from, start), Until: min(until, now.Add(-p.SealAhead()))}
		r.Uncovered, errGaps = b.sealers.gaps(b.index, from, observed, r.Size)
	}
	if until > start && now >= (&treaty.Coverage{Day: from}).Due() {
		r.Coverage, errCoverage = b.coverage(from, r.Size, judged)
	}
	r.Consultations, err = b.consultations(lang, from, until)
	return r, errors.Join(errFront, errGaps, errCoverage, err)
}

// basisBefore returns the checkpoint of the previous accord's log, if that can be read and judges acts from a time on.
func (b *Builder) basisBefore(from treaty.Time) (basis *report.Basis, err error) {
	if b.views.Previous != nil && from < b.views.Accord().Founded {
		err = b.views.Previous(func(previous *view.Reader) (err error) {
			basis, err = basisOf(previous.Index)
			return err
		})
	}
	return basis, err
}

func (b *Builder) coverage(day treaty.Time, size uint64, judged []events.Judged) (*report.Coverage, error) {
	classes, err := b.views.CoveredClasses(day, size)
	return &report.Coverage{
		FoundPercent: cover.FoundHonest, FoundDespiteLiars: cover.FoundLiars,
		Rows: report.Covered(b.views.Accord(), day, view.ReportClasses(classes), judged),
	}, err
}

// consultations returns the consultations that are not closed, or that closed in [from, until), by party.
func (b *Builder) consultations(lang *messages.Catalogue, from, until treaty.Time) ([]report.Consultation, error) {
	listed := []report.Consultation{}
	for _, party := range b.views.Accord().In(lang.Code).Parties {
		all, err := b.views.ConsultationSummaries(view.ConsultationFilter{Party: party.Code, Since: from}, view.MaxPage)
		if err != nil {
			return nil, err
		}
		for _, c := range all {
			if c.State != treaty.ConsultationClosed || c.Events[len(c.Events)-1].LedgerTime < until {
				corrections, err := b.views.Corrections(c)
				if err != nil {
					return nil, err
				}
				listed = append(listed, report.Consultation{
					ID: c.ID, Party: c.Party, Name: party.Name, State: c.State, Affirmed: c.Counted.Affirm,
					ToAffirm: c.ToAffirm, Leaving: c.Counted.Leaving, Silent: c.Silent, Deadline: c.FullDeadline,
					Corrections: corrections,
				})
			}
		}
	}
	return listed, nil
}
