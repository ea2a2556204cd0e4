package cli_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// exportCase exports the consultation about a party, and returns its folder.
func (c *court) exportCase(party treaty.Party) string {
	id, _ := c.standing(party)
	folder := filepath.Join(c.TempDir(), "case")
	exits(c.T, 0, "consultation", "export", id.String(), "--out", folder, "--from", c.open())
	return folder
}

// signAnswer runs consultation answer on an exported folder, and returns its output.
func (c *court) signAnswer(want int, folder string) string {
	dir := c.TempDir()
	key := treaty.KeyFile{Nation: "DNK", Role: treaty.RoleGovernment, Private: c.Keys["DNK"].Government}
	must(0, os.WriteFile(dir+"/government.key", key.Encode(), 0o600))
	return exits(c.T, want, "consultation", "answer", folder, "--keys", dir, "--founding", folder+"/accord.yaml",
		"--stance", "affirm", "--mandate", "not-needed", "--out", dir+"/answer")
}

var markup = regexp.MustCompile(`(?s)<style>.*</style>|<[^>]*>`)

// textOf returns the text of an HTML page in a folder.
func textOf(folder, page string) string {
	text := markup.ReplaceAllString(string(must(os.ReadFile(filepath.Join(folder, page)))), " ")
	return strings.Join(strings.Fields(text), " ")
}

// unevenNight builds a ledger in which B fires five rounds that kill three people, and A fires two single rounds. Each
// pair of nations attributes the dead to a different round.
func unevenNight(t *testing.T, rules uint32) *court {
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules, a.Triggers[0].Quarters = rules, 2
		if a.Policy.QuotesGuarantee() {
			a.Guarantee = "Sanctions <return>."
		}
	}))
	c.later(12 * time.Minute)
	var rounds []treaty.Hash
	for range 5 {
		incident, _ := c.judge(treaty.Breach, "B", treaty.Hash{})
		rounds = append(rounds, incident)
		c.later(50 * time.Second)
	}
	for i, k := range c.Net.Nations() {
		harm := &treaty.Harm{Numbers: treaty.HarmNumbers{Killed: new(uint32(3))}, Source: "own-patrol"}
		c.say(k, harm.Remark(rounds[i%2]))
	}
	for range 2 {
		c.later(15 * time.Minute)
		c.judge(treaty.Breach, "A", treaty.Hash{})
	}
	return c
}

// Would catch a page on which a barrage looks smaller than two single rounds, or its victims are counted twice; and one
// that omits the guarantee, the other party's consultation or how to answer.
func TestBriefing(t *testing.T) {
	c := unevenNight(t, 4)
	folder := c.exportCase("B")
	text := textOf(folder, "briefing.html")
	contains(t, text, "Sanctions &lt;return&gt;.", "about the other party, Northern side, is open too",
		"The gravest event Breach by Southern side", "at least 5 rounds", "Rounds, at least 2 5 Events 2 1",
		"People killed: 3 confirmed.", "almost certain", "truceline consultation answer FOLDER")
	if strings.Contains(text, "6 confirmed") {
		t.Error(text)
	}

	edit(t, folder+"/briefing.html", func(b []byte) []byte {
		return bytes.ReplaceAll(b, []byte("3 confirmed"), []byte("30 confirmed"))
	})
	contains(t, c.signAnswer(2, folder), "briefing.html is not the page", "nothing was signed")
	edit(t, folder+"/briefing.html", func(b []byte) []byte {
		return bytes.Replace(b, []byte(`format" content="`), []byte(`format" content="9`), 1)
	})
	contains(t, exits(t, 1, "consultation", "verify", folder), "briefing.html is not verified by this version",
		"The signed files hold")
	contains(t, exits(t, 1, "consultation", "verify", folder, "--json"), `"valid": false`)
	contains(t, c.signAnswer(0, folder), "briefing.html is not verified by this version", "against Southern side (B)?",
		"Sanctions <return>.", "breaches by A: 2 (2 measured", "at least 5 rounds", "confirmed: 3 killed",
		"about A is OPEN")
}

// Would catch a briefing under older rules that lacks the comparison of the parties.
func TestBriefingUnderOlderRules(t *testing.T) {
	for _, rules := range []uint32{2, 3} {
		t.Run(fmt.Sprint("rules ", rules), func(t *testing.T) {
			c := unevenNight(t, rules)
			folder := c.exportCase("B")
			contains(t, textOf(folder, "briefing.html"), "Rounds, at least 2 5 Events 2 1",
				"does not quote its guarantee")
			contains(t, c.signAnswer(0, folder), "5 rounds")
			remove(t, folder, "period")
			contains(t, c.signAnswer(2, folder), "briefing.html is not the page")
		})
	}
}

// Would catch a briefing that shows only "determined by inquiry" without the reasons, and an export that can omit a
// dissent.
func TestBriefingGivesAnInquirysReasons(t *testing.T) {
	for _, terms := range []func(*treaty.Accord){treatytest.Consulting, treatytest.Findings} {
		c := newCourt(t, withInquiries(terms))
		c.judge(treaty.Breach, "A", treaty.Hash{})
		_, v := c.lastVerdict()
		subject := c.Net.VerdictEntry(v)
		request := &treaty.InquiryRequest{Verdict: subject, Question: "Whose gun was it?"}
		c.say("CZE", request)
		c.say("DNK", request)
		dissent := c.say("DNK", &treaty.Determination{
			Inquiry: request.ID(), Finding: treaty.Inconclusive, Class: v.Class, Time: v.Time, Position: v.Position,
			Confidence: treaty.ConfidenceLow, Reasons: "The fragments were <moved>.",
		})
		c.blameB(subject)
		folder := c.exportCase("B")
		contains(t, textOf(folder, "briefing.html"), "The question Whose gun was it?", "relied on: Wreckage (2).",
			"Nation AUT, Nation BEL, Nation CZE The fragments show it.",
			"Dissents Nation DNK Inconclusive The fragments were &lt;moved&gt;.")
		exits(t, 0, "consultation", "verify", folder)
		remove(t, folder, "inquiries/"+dissent.String()+".*", "*.html")
		contains(t, exits(t, 1, "consultation", "verify", folder), "the determination of DNK is missing")
	}
}
