package verdicts

import (
	"fmt"
	"strings"

	"truceline/treaty"
)

// The texts in this file are signed, so rewording them requires a new version of the rules.

// PartyText returns a party's name, followed by its code in parentheses.
func PartyText(net *treaty.Network, p treaty.Party) string {
	for _, q := range net.Accord.Parties {
		if q.Code == p {
			return fmt.Sprintf("%s (%s)", q.Name, q.Code)
		}
	}
	return string(p)
}

// ClauseText returns a clause's text on one line, in quotation marks.
func ClauseText(net *treaty.Network, id treaty.ClauseID) string {
	k := FindClause(net, id)
	if k == nil {
		return `""`
	}
	return `"` + strings.TrimSuffix(strings.Join(strings.Fields(k.Text), " "), ".") + `"`
}

// CodeText converts a code such as ROCKET_ARTILLERY to lower-case words.
func CodeText(code string) string { return strings.ToLower(strings.ReplaceAll(code, "_", " ")) }

// PositionText formats a position in degrees, truncated to five decimals (about a metre).
func PositionText(p treaty.Position) string {
	return degreesText(p.LatE7, "N", "S") + " " + degreesText(p.LonE7, "E", "W")
}

func degreesText(e7 int64, plus, minus string) string {
	side := plus
	if e7 < 0 {
		side, e7 = minus, -e7
	}
	return fmt.Sprintf("%d.%05d %s", e7/1e7, e7%1e7/100, side)
}

// TimeText formats a time in UTC, to the second.
func TimeText(t treaty.Time) string { return t.Std().Format("2006-01-02 15:04:05 UTC") }

// PercentText formats a probability in percent. It truncates to one decimal, so that only certainty reads 100 %.
func PercentText(p treaty.PPM) string { return fmt.Sprintf("%d.%d %%", p/10_000, p%10_000/1_000) }
