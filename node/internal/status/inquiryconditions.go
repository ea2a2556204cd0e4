package status

import (
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/treaty"
)

// Inquiry is a requested or open inquiry. It lacks the question, because the status needs no token.
type Inquiry struct {
	ID       treaty.Hash         `json:"id"`
	State    treaty.InquiryState `json:"state"`
	Joined   []treaty.Nation     `json:"joined"`
	Opened   treaty.Time         `json:"opened,omitempty"`
	Deadline treaty.Time         `json:"deadline"`
	// Owed is true if this nation has not joined the request or, once the inquiry is open, has not determined.
	Owed bool `json:"owed"`
}

// Inquiries returns the tally's inquiries as they concern a nation.
func Inquiries(t *tally.State, nation treaty.Nation) (all []Inquiry) {
	for _, v := range t.Inquiries() {
		done := slices.ContainsFunc(v.Votes, func(x treaty.InquiryVote) bool { return x.Nation == nation }) ||
			v.State == treaty.InquiryRequested && slices.Contains(v.Joined, nation)
		all = append(all, Inquiry{v.ID, v.State, v.Joined, v.Opened, v.Deadline, !done})
	}
	return all
}

// dueInquiries reports a missing determination in the last quarter of an inquiry's time.
func (c *conditions) dueInquiries() {
	for _, q := range c.s.Inquiries {
		since := q.Deadline.Add(-q.Deadline.Sub(q.Opened) / 4)
		if q.State == treaty.InquiryOpen && q.Owed && c.s.Clock.Now >= since {
			c.add(alert.Condition{
				Kind: alert.InquiryDue, Class: alert.Task, About: q.ID.String(),
				Since: c.wallTime(since), Until: c.wallTime(q.Deadline),
				What: fmt.Sprintf("inquiry %s will soon lapse, and this nation has not determined", q.ID.Short()),
				Do:   "truceline inquiry show " + q.ID.Short() + ", then truceline inquiry determine",
			})
		}
	}
}

// inquiries reports requests and openings. A request is news, not a task: one nation must not make all nodes unhealthy.
func (c *conditions) inquiries() {
	for _, q := range c.s.Inquiries {
		k := alert.Condition{
			Kind: alert.Inquiry, Class: alert.News, About: q.ID.String() + "/" + q.State.String(),
			Since: c.wallTime(q.Opened), Until: c.wallTime(q.Deadline),
			What: fmt.Sprintf("inquiry %s is open", q.ID.Short()), Do: "truceline inquiry show " + q.ID.Short(),
		}
		if q.State == treaty.InquiryRequested {
			k.What = fmt.Sprintf("inquiry %s is requested by %s", q.ID.Short(), plain.List(q.Joined))
			k.Silent = !q.Owed
		}
		c.add(k)
	}
}
