package report_test

import (
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a proven interception that is called rocket artillery, and a mere possibility that is called air defence.
func TestAirDefenceIsNamedIfProven(t *testing.T) {
	w, a := messages.For("en"), treatytest.New(4).Net.Accord
	for outcome, proven := range map[treaty.Finding]bool{treaty.NoBreach: true, treaty.Inconclusive: false} {
		v := &treaty.Verdict{
			Outcome: outcome, Class: treaty.ClassRocketArtillery, Reasons: []treaty.Reason{treaty.ReasonAirDefence},
		}
		e := &events.Join([]events.Judged{{ID: treaty.Hash{1}, Verdict: v}})[0]
		for _, text := range []string{report.EventTitle(w, a, e), report.ClassText(w, v), report.Lede(w, a, nil, e)} {
			if strings.Contains(strings.ToLower(text), "air defence") != proven {
				t.Errorf("%s: %q", outcome, text)
			}
		}
		if why := report.Reasons(w, v)[0]; strings.Contains(why, "may have been") == proven {
			t.Errorf("%s: %q", outcome, why)
		}
	}
}
