package treaty

import (
	"fmt"
	"strings"
	"testing"
)

// Would catch a notice that one of three nations ends alone, that outlasts its second-last nation, or whose end reaches
// back or is seen before the ledger has it.
func TestNoticeEndsBelowTheNeededNations(t *testing.T) {
	notice := Notice{Kind: ExceptReturnFire, Party: "A", From: 10, Until: 100}
	for want, c := range map[string]struct {
		through Time
		parts   [][2]Time // when each nation filed, and ended
	}{
		"since 2 until 100":                   {99, [][2]Time{{1, 20}, {2, 0}, {3, 0}}},
		"since 2 until 30":                    {99, [][2]Time{{1, 20}, {2, 30}, {3, 40}}},
		"since 3 until 100":                   {29, [][2]Time{{1, 30}, {3, 0}}},
		"since 2 until 20 since 50 until 100": {99, [][2]Time{{1, 20}, {2, 0}, {50, 0}}},
		"since 9 until 100":                   {99, [][2]Time{{1, 5}, {2, 0}, {9, 0}}},
		"":                                    {99, [][2]Time{{20, 20}, {30, 0}}},
	} {
		d := Docket{Through: c.through}
		for i, part := range c.parts {
			d.Filings = append(d.Filings, Filing{Nation: Nation(fmt.Sprint(i)), At: part[0], Ended: part[1], Notice: notice})
		}
		var got []string
		for _, n := range d.Counted(2) {
			got = append(got, fmt.Sprintf("since %d until %d", n.Since, n.Notice.Until))
			if len(d.countNotices(n.Notice.Until-1, 2)) == 0 {
				t.Errorf("%v: the notice does not cover the acts before its end", c.parts)
			}
		}
		if strings.Join(got, " ") != want || !strings.HasSuffix(want, "100") && len(d.countNotices(30, 2)) > 0 {
			t.Errorf("%v: the notice counts %q, want %q", c.parts, got, want)
		}
	}
}
