package seal

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

func second(s int) treaty.Time { return treaty.Time(time.Duration(s) * time.Second) }

// resumed returns a sealer whose last window ended at second 1000, with detections that were measured at the given
// seconds and arrived at second 1400.
func resumed(t *testing.T, measured ...int) *Sealer {
	cfg := config()
	cfg.Last = 499
	s, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range measured {
		d := detection(fmt.Sprint(at))
		d.Time.Value = second(at)
		s.Add(second(1400), d)
	}
	return s
}

// closeAll seals all that is due at second 1402, and lists the windows with their detections.
func closeAll(s *Sealer) string {
	var out []string
	for s.Due(second(1402)) {
		c, _ := s.Close(second(1402), treaty.Hash{}, treaty.Hash{})
		out = append(out, fmt.Sprint(c.Seal.Window, ":"))
		for _, d := range c.Batch.Detections {
			out = append(out, d.NativeID)
		}
	}
	return strings.Join(out, " ")
}

// Would catch a backlog that is sealed out of order, in a sealed or closed window, or later than its arrival.
func TestBackdate(t *testing.T) {
	s := resumed(t, 1300, 1100, 1101, 999, 900, 5000)
	s.Backdate(490)
	if got, want := closeAll(s), "500: 999 550: 1100 1101 650: 1300 700: 900 5000"; got != want {
		t.Errorf("sealed %q, want %q", got, want)
	}
}

// Would catch a seal beyond the limit, a detection that is moved below it, and a nation that falls silent at the limit
// without the seal that would advance ledger time.
func TestLimit(t *testing.T) {
	s := resumed(t, 1400)
	s.Limit(559)
	if got := closeAll(s); got != "559:" || !s.Limited(second(1402)) {
		t.Errorf("under the limit: sealed %q", got)
	}
	s.Limit(700)
	if got := closeAll(s); got != "700: 1400" || s.Limited(second(1402)) {
		t.Errorf("after it is raised: sealed %q", got)
	}
}
