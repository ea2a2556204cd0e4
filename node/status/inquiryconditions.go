package status

import (
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/alert"
	"truceline/treaty"
)

// Inquiry is a requested or open inquiry. It omits the question, because the status is readable without a token.
type Inquiry struct {
	ID       treaty.Hash         `json:"id"`
	State    treaty.InquiryState `json:"state"`
	Joined   []treaty.Nation     `json:"joined"`
	Opened   treaty.Time         `json:"opened,omitempty"`
	Deadline treaty.Time         `json:"deadline"`
	// Owed is true if this nation has not joined the request or, once the inquiry is open, has not signed a
	// determination.
	Owed bool `json:"owed"`
	// Lapsed is true if this nation's determination concerns a verdict that has since been superseded.
	Lapsed bool `json:"lapsed,omitempty"`
	// Retracted is the number of exhibits that other nations have retracted.
	Retracted int `json:"retracted,omitempty"`
}

// Inquiries returns the tally's requested and open inquiries, and marks those in which a nation still has to act.
func Inquiries(t *tally.State, nation treaty.Nation) (all []Inquiry) {
	for _, v := range t.Inquiries() {
		done := slices.ContainsFunc(v.Votes, func(x treaty.InquiryVote) bool { return x.Nation == nation }) ||
			v.State == treaty.InquiryRequested && slices.Contains(v.Joined, nation)
		all = append(all, Inquiry{
			ID: v.ID, State: v.State, Joined: v.Joined, Opened: v.Opened, Deadline: v.Deadline,
			Owed: !done && !v.Request.CoversUnrelated(),
		})
	}
	return all
}

// dueInquiries adds a task if this nation's determination concerns a superseded verdict, or if the nation has signed
// none and three quarters of the inquiry's time have passed.
func (c *conditions) dueInquiries() {
	for _, q := range c.s.Inquiries {
		since := q.Deadline.Add(-q.Deadline.Sub(q.Opened) / 4)
		if q.Lapsed {
			c.add(alert.Condition{
				Kind: alert.VoteLapsed, Class: alert.Task, About: q.ID.String(), Until: c.wallTime(q.Deadline),
				What: fmt.Sprintf("this nation's determination in inquiry %s has lapsed, because another verdict "+
					"has superseded the one under review", q.ID.Short()),
				Do: determineAdvice(q.ID),
			})
		}
		if q.State == treaty.InquiryOpen && q.Owed && c.s.Clock.Now >= since {
			c.add(alert.Condition{
				Kind: alert.InquiryDue, Class: alert.Task, About: q.ID.String(),
				Since: c.wallTime(since), Until: c.wallTime(q.Deadline),
				What: fmt.Sprintf("inquiry %s will soon lapse, but this nation has not yet signed a determination",
					q.ID.Short()),
				Do: determineAdvice(q.ID),
			})
		}
	}
}

func determineAdvice(inquiry treaty.Hash) string {
	return "review the evidence (truceline inquiry show " + inquiry.Short() + "), then run truceline inquiry determine"
}

// inquiries reports requested and open inquiries, and retracted exhibits. They are news, not tasks, because a task
// fails the health check, and one nation must not be able to cause that on all nodes.
func (c *conditions) inquiries() {
	for _, q := range c.s.Inquiries {
		k := alert.Condition{
			Kind: alert.Inquiry, Class: alert.News, About: q.ID.String() + "/" + q.State.String(),
			Since: c.wallTime(q.Opened), Until: c.wallTime(q.Deadline),
			What: fmt.Sprintf("inquiry %s is open", q.ID.Short()),
			Do:   "for details, run truceline inquiry show " + q.ID.Short(),
		}
		if q.State == treaty.InquiryRequested {
			k.What = fmt.Sprintf("inquiry %s has been requested by %s", q.ID.Short(), list(q.Joined))
			k.Silent = !q.Owed
		}
		c.add(k)
		if q.Retracted > 0 {
			k.About, k.Since = fmt.Sprintf("%s/retracted/%d", q.ID, q.Retracted), time.Time{}
			k.What = fmt.Sprintf("exhibits in inquiry %s were retracted (%d so far)", q.ID.Short(), q.Retracted)
			c.add(k)
		}
	}
}

// Unsourced is a standing breach by inquiry that retracted exhibits have left with too few sources.
type Unsourced struct {
	Verdict treaty.Hash  `json:"verdict"`
	Inquiry treaty.Hash  `json:"inquiry"`
	Party   treaty.Party `json:"party"`
}

// unsourced reports each such breach until it is withdrawn or replaced. One nation can cause it, so it too is news.
func (c *conditions) unsourced() {
	for _, u := range c.s.Unsourced {
		c.add(alert.Condition{
			Kind: alert.Unsourced, Class: alert.News, About: u.Verdict.String(),
			What: fmt.Sprintf("verdict %s still accuses party %s, "+
				"but has lost its sources because exhibits were retracted",
				u.Verdict.Short(), u.Party),
			Do: fmt.Sprintf("review the evidence (truceline inquiry show %s), "+
				"then either withdraw the verdict (truceline verdict withdraw %s) or request a new inquiry",
				u.Inquiry.Short(), u.Verdict.Short()),
		})
	}
}
