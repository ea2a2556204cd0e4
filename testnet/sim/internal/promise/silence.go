package promise

import (
	"bytes"
	"context"

	"truceline/testnet/sim/internal/access"
	"truceline/treaty"
)

// ExpectUnwatched checks that no site presents a day on which no node ran as a quiet one, nor the day of the plot as
// unmonitored.
func (c *Checker) ExpectUnwatched(ctx context.Context, day treaty.Time) {
	c.awaitHistory(ctx)
	for _, k := range c.honest() {
		for _, path := range []string{"/day/" + day.Date(), "/report/" + day.Date() + "?format=markdown", "/week"} {
			body, err := c.getPublic(ctx, k, path)
			says := func(text string) bool { return bytes.Contains(body, []byte(text)) }
			quiet := path != "/week" && (says("Neither party") || says("found on this day"))
			c.expect(OneAccount, says("The line was not monitored") && !quiet, now(),
				"%s, %s: it does not say that no node ran on %s (%v)", k, path, day.Date(), err)
		}
		for _, d := range []treaty.Time{day, c.plot.Start} {
			list, err := access.JSON[struct {
				Totals struct {
					Recorded  int `json:"recorded_hours"`
					Unwatched int `json:"unwatched_hours"`
				}
			}](c.getPublic(ctx, k, "/v1/events?from="+d.Date()+"&until="+d.Date()))
			t := list.Totals
			c.expect(OneAccount, t.Recorded > 0 && (t.Unwatched == t.Recorded) == (d == day), now(),
				"%s counts %d of %d hours of %s as unmonitored (%v)", k, t.Unwatched, t.Recorded, d.Date(), err)
		}
	}
}
