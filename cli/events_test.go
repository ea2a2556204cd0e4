package cli_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a briefing that shows only the accused party, a folder that verifies without the other party's breaches,
// and an event list that disagrees with the briefing or is too wide.
func TestBothPartiesEvents(t *testing.T) {
	for _, terms := range []func(*treaty.Accord){treatytest.Consulting, treatytest.Findings} {
		c, folder := newCourt(t, withInquiries(terms)), t.TempDir()
		byTwo := func(body treaty.Body) {
			c.say("AUT", body)
			c.say("BEL", body)
		}
		c.judge(treaty.Breach, "B", treaty.Hash{}) // before the period
		_, early := c.lastVerdict()
		inquiry := &treaty.InquiryRequest{Verdict: c.Net.VerdictEntry(early), Question: "Whose <mortar> was it?"}
		byTwo(inquiry)
		c.later(27 * time.Hour)
		c.judge(treaty.Breach, "B", treaty.Hash{})
		barrage, _ := c.judge(treaty.Breach, "B", treaty.Hash{})
		c.later(10 * time.Minute)
		accused, _ := c.judge(treaty.Breach, "A", treaty.Hash{})
		id, _ := c.standing("A")
		byTwo((&treaty.Harm{Numbers: treaty.HarmNumbers{Killed: new(uint32(2))}, Source: "own-medics"}).Remark(barrage))
		byTwo(&treaty.Reply{About: id, Party: "A", Text: "They fired <first>."})
		byTwo(&treaty.Reply{About: accused, Party: "A", Text: "It was thunder."})
		byTwo(&treaty.Reply{About: inquiry.ID(), Party: "B", Text: "Not ours."})
		c.later(70 * time.Minute)
		c.judge(treaty.Breach, "B", treaty.Hash{}) // after the last hourly count
		node := c.open()

		exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node)
		listed := exits(t, 0, "verdict", "list", "--events", "--since", c.at.Date(), "--from", node)
		for _, out := range []string{listed, c.verifyCase(t, 0, folder)} {
			contains(t, strings.Join(strings.Fields(out), " "),
				"breaches by A 1 (1 measured", "breaches by B 2 (2 measured")
		}
		listed += exits(t, 0, "verdict", "list", "--wide=false", "--from", node) // as in a terminal
		for line := range strings.SplitSeq(listed, "\n") {
			if len(line) > 100 {
				t.Errorf("%d columns: %s", len(line), line)
			}
		}
		contains(t, string(must(os.ReadFile(folder+".briefing.html"))), "Met the trigger",
			"People killed: 2 confirmed", "They fired &lt;first&gt;.", "It was thunder.", "Not ours.",
			"Whose &lt;mortar&gt; was it?", "Decided when 3 of 4 nations had agreed.")
	}
}
