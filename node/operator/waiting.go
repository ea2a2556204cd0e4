package operator

import (
	"cmp"
	"math"
	"slices"

	"truceline/internal/messages"
	"truceline/node/inquiry/inquiryapi"
	"truceline/node/inspect"
	"truceline/node/status"
	"truceline/publish/report"
	"truceline/treaty"
)

// Two deadlines only order the rows: that of a task which cannot wait, and that of one which comes last.
const atOnce, atLeisure treaty.Time = 0, math.MaxInt64

// addWaiting adds everything that waits for this nation, by deadline, and the reviews and notices that do not.
func (s *api) addWaiting(p *reviewPage, st *status.Status) error {
	v := p.Situation
	q, errQueue := s.reviewQueue()
	notices, errNotices := s.currentNotices(st)
	if err := cmp.Or(errQueue, errNotices, s.addInquiries(p, st)); err != nil {
		return err
	}
	s.addQueue(p, &q)
	for i := range notices {
		if r, waits := s.noticeRow(p, st, &notices[i]); waits {
			v.Waiting = append(v.Waiting, r)
		} else {
			v.Notices = append(v.Notices, r)
		}
	}
	for _, c := range st.Consultations {
		if c.Owed && c.State == treaty.ConsultationOpen {
			v.Waiting = append(v.Waiting, row{
				Tag: p.Text("consultation"), State: dueText(p, c.Due), deadline: c.Due, Do: p.Text("do.consultation"),
				Head:    p.Say("consultation.owed", messages.Args{"party": p.Accord.PartyName(p.Words.Code, c.Party)}),
				Command: "truceline consultation export " + c.ID.Short() + " --out case",
			})
		}
	}
	for i := range v.Waiting {
		v.Waiting[i].gravity = task
	}
	slices.SortStableFunc(v.Waiting, func(a, b row) int { return cmp.Compare(a.deadline, b.deadline) })
	return nil
}

func dueText(p *reviewPage, deadline treaty.Time) string {
	return p.Text("deadline") + ": " + p.Words.Time(deadline.Std()) + " UTC"
}

func (s *api) addInquiries(p *reviewPage, st *status.Status) error {
	var all []inquiryapi.Summary
	for _, q := range st.Inquiries {
		if !q.Owed {
			continue
		}
		if all == nil {
			var err error
			if all, err = s.Inquiries.List(); err != nil {
				return err
			}
		}
		r := row{
			Link: "/inquiries/" + q.ID.String() + p.Query, Tag: p.Text("inquiry"), Head: q.ID.Short(),
			State: dueText(p, q.Deadline), deadline: q.Deadline, Do: p.Text("do.inquiry.", q.State),
		}
		if i := slices.IndexFunc(all, func(x inquiryapi.Summary) bool { return x.ID == q.ID }); i >= 0 {
			r.Head = all[i].Request.Question
		}
		p.Situation.Waiting = append(p.Situation.Waiting, r)
	}
	return nil
}

// addQueue adds the events that await review, and the latest decisions.
func (s *api) addQueue(p *reviewPage, q *ReviewQueue) {
	t, v, findings := p.Words, p.Situation, 0
	for i := range q.Waiting {
		e := &q.Waiting[i]
		if findings += len(e.Items); e.Settled {
			v.Settled = append(v.Settled, s.reviewRow(p, e))
		} else {
			v.Waiting = append(v.Waiting, s.reviewRow(p, e))
		}
	}
	for _, d := range q.Decided {
		v.Decided = append(v.Decided, s.decisionRow(p, d))
	}
	v.Queued = findings > 0
	if q.Continuing > 0 {
		v.Continuing = t.Text("review.continuing", messages.Args{"n": q.Continuing})
	}
	switch n := len(q.Waiting); n {
	case 0:
		v.Queue = t.Text("review.nothing")
	case findings:
		v.Queue = t.Text("review.waiting", messages.Args{"n": n})
	default:
		v.Queue = t.Text("review.events", messages.Args{"n": n})
	}
}

func (s *api) reviewRow(p *reviewPage, e *inspect.ReviewEvent) row {
	t, lead, urgent := p.Words, &e.Item(e.Lead).Assessment, e.MostUrgent()
	r := row{
		Link: "/review/" + e.ID.String() + p.Query, Head: report.EventTitle(t, s.Net.Accord, inspect.AsPublic(e)),
		About: s.aboutEvent(t, e), Lines: s.findingCounts(t, e), State: e.Words(t), deadline: urgent.Deadline,
		Note: t.Text("review.said", messages.Args{"a": len(urgent.Nations), "of": s.Net.N}),
	}
	if len(e.Items) == 1 {
		r.Link, r.Lines = "/review/"+e.Lead.String()+p.Query, []string{s.formatAssessment(t, lead)}
	}
	switch {
	case e.Settled:
		return r
	case lead.Incursion != nil: // the defender can be accused until the count has a verdict
		r.deadline = atOnce
	case urgent.Outcome != 0:
		r.deadline = atLeisure
	}
	r.Tag = t.Text("review.needed")
	return r
}
