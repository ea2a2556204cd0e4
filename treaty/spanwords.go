package treaty

import (
	"fmt"
	"time"
)

// SpanWords formats a duration in its largest whole unit: "7 days", "36 hours", "15 minutes". The format must not
// change, because the ledger's entries on consultations contain the result.
func SpanWords(d time.Duration) string {
	for _, u := range []struct {
		unit time.Duration
		name string
	}{{24 * time.Hour, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}, {time.Second, "second"}} {
		switch {
		case d == u.unit:
			return "1 " + u.name
		case d > u.unit && d%u.unit == 0:
			return fmt.Sprintf("%d %ss", d/u.unit, u.name)
		}
	}
	return d.String()
}
