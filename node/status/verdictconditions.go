package status

import (
	"cmp"
	"fmt"
	"time"

	"truceline/node/alert"
	"truceline/publish/standing"
	"truceline/treaty"
)

// tasks reports pending reviews and answers that the government owes.
func (c *conditions) tasks() {
	for _, r := range c.s.Reviews {
		k := alert.Condition{
			Kind: alert.Review, Class: alert.Task, About: r.Incident.String(), Since: c.wallTime(r.Since),
			Until:  c.wallTime(r.Deadline),
			Do:     "run truceline node review list, then approve, change or decline the proposed finding",
			Silent: c.s.FollowingReviews[r.Incident],
		}
		k.What = fmt.Sprintf("incident %s waits for review (proposed finding: %s)", r.Incident.Short(),
			prose(r.Finding))
		if e, ok := c.s.WaitingEvents[r.Incident]; ok {
			k.About, k.What = e.ID.String(), fmt.Sprintf("event %s waits for review: %s", e.ID.Short(), e.Title)
		}
		if r.Deadline == 0 {
			k.What += "; its deadline has passed, so an answer will count only while the verdict remains inconclusive"
		}
		c.add(k)
	}
	if more := c.s.Review - len(c.s.Reviews); more > 0 {
		c.add(alert.Condition{
			Kind: alert.Review, Class: alert.Task, About: "more",
			What: "the review queue holds " + count(more, "more incident"), Do: "run truceline node review list",
		})
	}
	for _, q := range c.s.Consultations {
		if !q.Owed || q.State != treaty.ConsultationOpen {
			continue
		}
		began, due := c.wallTime(q.Began), c.wallTime(q.Due)
		c.add(alert.Condition{
			Kind: alert.AnswerDue, Class: alert.Task, About: fmt.Sprintf("%s/%d", q.ID, q.Round), Since: began,
			Until: due,
			// Send the reminder when half of the time for an answer has passed. A separate condition announces the
			// consultation at once.
			Tell: began.Add(due.Sub(began) / 2),
			What: fmt.Sprintf("this nation's government has not answered in consultation %s about party %s",
				q.ID.Short(), q.Party),
			Do: "export the case (truceline consultation export " + q.ID.String() +
				" --out case) and send it to your government",
		})
	}
}

// news reports withdrawals in progress, consultations and breaches.
func (c *conditions) news() {
	many := c.manyWithdrawals()
	for _, w := range c.s.Withdrawing {
		c.add(alert.Condition{
			Kind: alert.Withdrawing, Class: alert.News, About: w.Verdict.String(), Silent: many,
			What: fmt.Sprintf("officials of %s no longer stand by verdict %s; "+
				"it will be withdrawn if %d nations retract their support",
				list(w.By), w.Verdict.Short(), c.s.Network.Quorum),
			Do: "read the reasons (truceline verdict show " + w.Verdict.String() +
				"); to retract this nation's support too, run truceline verdict withdraw",
		})
	}
	for _, q := range c.s.Consultations {
		c.add(alert.Condition{
			Kind: alert.Consultation, Class: alert.News, About: fmt.Sprintf("%s/%d", q.ID, q.Round),
			Since: c.wallTime(q.Began), Until: c.wallTime(q.Due),
			What: fmt.Sprintf("the governments are consulting on the actions of party %s (round %d, %s)",
				q.Party, q.Round, prose(q.State)),
			Do: "for details, run truceline consultation show " + q.ID.String(),
		})
	}
	c.breaches()
}

// manyWithdrawals adds one condition in place of many alerts, as for a barrage. It reports whether it did.
func (c *conditions) manyWithdrawals() bool {
	const maxAlerts = 5
	n := len(c.s.Withdrawing)
	if n > maxAlerts {
		c.add(alert.Condition{
			Kind: alert.Withdrawing, Class: alert.News, About: fmt.Sprint("more/", n),
			What: fmt.Sprintf("some nations no longer stand by %d verdicts", n),
			Do: "run truceline node status --json to list the verdicts; to withdraw those on a whole barrage, " +
				"run truceline verdict withdraw --event",
		})
	}
	return n > maxAlerts
}

// barragePause is how long a party must commit no breach before its next breach raises an alert again. The Prometheus
// alerting rule TrucelineBreach uses the same duration.
const barragePause = 15 * time.Minute

// breaches adds a condition for each recent breach. In a rapid series of breaches by one party, only the first sends an
// alert.
func (c *conditions) breaches() {
	// The list of breaches covers only the period since listedFrom. A breach in the first barragePause of that period
	// sends no alert, because it may closely follow a breach that is no longer listed.
	listedFrom := c.s.Clock.Now.Add(-recentWindow)
	if len(c.s.Breaches) >= maxBreaches {
		listedFrom = c.s.Breaches[0].Decided
	}
	last, lastContested := map[treaty.Party]treaty.Time{}, map[treaty.Party]treaty.Time{}
	lastWithdrawn := map[treaty.Party]bool{}
	for _, b := range c.s.Breaches {
		k := alert.Condition{
			Kind: alert.Breach, Class: alert.News, About: b.ID.String(), Since: c.wallTime(b.Decided),
			What: cmp.Or(b.Explained, b.Summary), Do: "for details, run truceline verdict show " + b.Verdict.String(),
			Silent: b.Decided < max(last[b.Party], listedFrom).Add(barragePause),
		}
		last[b.Party] = b.Decided
		if b.Party != "" {
			c.add(k)
		}
		// A barrage that sent one alert is also withdrawn with one.
		k.Silent, lastWithdrawn[b.Party] = k.Silent && lastWithdrawn[b.Party], !b.Change.Stands()
		if !b.Change.Stands() {
			k.Kind, k.What = alert.BreachUndone,
				fmt.Sprintf("verdict %s is superseded by a later one", b.ID.Short())
			if b.Change == standing.SetAside { // one incursion can reverse a whole series
				k.What = fmt.Sprintf("verdict %s no longer accuses party %s: its ground is contested, "+
					"so either the intruders or those resisting them may have been responsible", b.ID.Short(), b.Party)
				k.Silent, lastContested[b.Party] = b.Decided < lastContested[b.Party].Add(barragePause), b.Decided
			}
			c.add(k)
		}
	}
}
