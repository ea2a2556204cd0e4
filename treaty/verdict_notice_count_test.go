package treaty

import (
	"fmt"
	"strings"
	"testing"
)

// Two nations are needed, and ledger time lags by up to 5. Would catch one nation that ends a notice alone, or with the
// help of an old retraction; an end that reaches back; and a filing that revives an ended notice.
func TestNoticeCount(t *testing.T) {
	notice := Notice{Kind: ExceptReturnFire, Party: "A", From: 10, Until: 100}
	for name, c := range map[string]struct {
		through Time
		parts   [][2]Time // when each nation filed, and ended
		want    string
	}{
		"one of two filers ends":       {99, [][2]Time{{1, 20}, {2, 0}}, "2 to 100"},
		"an end while time stands":     {99, [][2]Time{{2, 2}, {2, 0}}, "2 to 100"},
		"both filers end":              {99, [][2]Time{{1, 30}, {2, 20}}, "2 to 35"},
		"two others join the end":      {99, [][2]Time{{1, 0}, {2, 0}, {20, 21}, {30, 31}}, "2 to 36"},
		"a third end changes nothing":  {99, [][2]Time{{1, 20}, {2, 30}, {3, 40}}, "2 to 35"},
		"an end dated to the future":   {99, [][2]Time{{1, 90}, {2, 20}, {30, 30}}, "2 to 35"},
		"the ledger lacks the end":     {29, [][2]Time{{1, 20}, {3, 30}}, "3 to 100"},
		"filings after the end":        {99, [][2]Time{{1, 20}, {2, 20}, {50, 0}, {51, 0}}, "2 to 25"},
		"a retraction":                 {99, [][2]Time{{20, 20}, {30, 0}}, ""},
		"a retraction and a later end": {99, [][2]Time{{1, 5}, {6, 30}, {9, 0}}, "9 to 100"},
		"an end before the period":     {99, [][2]Time{{1, 3}, {2, 4}}, ""},
	} {
		d := LedgerFacts{Through: c.through, Lag: 5}
		for i, part := range c.parts {
			k := Nation(fmt.Sprint(i))
			d.Filings = append(d.Filings, Filing{Nation: k, At: part[0], Ended: part[1], Notice: notice})
		}
		var got []string
		for _, n := range d.Counted(2) {
			got = append(got, fmt.Sprintf("%d to %d", n.Since, n.Notice.Until))
			if len(d.countNotices(n.Notice.Until-1, 2)) != 1 || len(d.countNotices(n.Notice.Until, 2)) != 0 {
				t.Errorf("%s: the notice does not cover exactly the acts before its end", name)
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: the notice counts %q, want %q", name, got, c.want)
		}
	}
}
