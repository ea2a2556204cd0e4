package testnet

import (
	"encoding/json"
	"strings"
	"testing"

	"truceline/cli/internal/term"
	"truceline/testnet/sim"
)

// Would catch a report that hides a broken promise behind a known fault, calls an untested promise kept, or buries the
// failure under the rest of the story.
func TestReportOfABrokenPromise(t *testing.T) {
	r := sim.Result{
		Run:   &sim.Run{Seed: 17},
		Story: []string{"00:01:00  a gun fires", "00:02:00  all links fail", "00:09:00  the audit begins"},
	}
	err := json.Unmarshal([]byte(`[
		{"promise": "innocence", "checks": 4},
		{"promise": "consent", "checks": 2, "violations": [
			{"at": "2000-01-01T00:00:30Z", "text": "old votes counted", "known": "stale votes"},
			{"at": "2000-01-01T00:02:00Z", "text": "two nations overturned it"}]},
		{"promise": "alarms", "checks": 1, "violations": [{"at": "2000-01-01T00:08:00Z", "known": "silent archive"}]},
		{"promise": "secrecy"}]`), &r.Promises)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	printStory(term.NewDisplay(&out), r, false)
	var score sim.Score
	score.Add(r)
	printScore(&out, score)
	got := strings.Join(strings.Fields(out.String()), " ")
	for _, want := range []string{
		"00:02:00 all links fail", "BROKEN: consent, seed 17, at 00:02:00: two nations overturned it",
		"known fault (consent): stale votes", "innocence 4 kept", "consent 2 BROKEN with seed 17",
		"alarms 1 a known fault in 1 run", "secrecy 0 not put to the test",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in:\n%s", want, out.String())
		}
	}
	if strings.Contains(got, "the audit begins") {
		t.Errorf("the story goes on after the failure:\n%s", out.String())
	}
}
