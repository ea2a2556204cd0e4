package cli_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/publish/briefing"
	"truceline/publish/casefolder"
	"truceline/publish/offline"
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

// verifyCase verifies an exported consultation by the accord's fingerprint, and returns the output.
func (c *court) verifyCase(t *testing.T, want int, folder string) string {
	t.Helper()
	return exits(t, want, "verify", folder, "--fingerprint", c.Net.Digest.Fingerprint())
}

// signAnswer runs consultation answer on an exported folder, and returns its output.
func (c *court) signAnswer(want int, folder string) string {
	return c.signAnswerTrusting(want, folder, c.Net)
}

func (c *court) signAnswerTrusting(want int, folder string, trusted *treaty.Network) string {
	dir := c.TempDir()
	key := treaty.KeyFile{Nation: "DNK", Role: treaty.RoleGovernment, Private: c.Keys["DNK"].Government}
	must(0, os.WriteFile(dir+"/government.key", key.Encode(), 0o600))
	return exits(c.T, want, "consultation", "answer", folder, "--keys", dir, "--fingerprint", trusted.Digest.String(),
		"--stance", "affirm", "--mandate", "not-needed", "--out", dir+"/answer")
}

var markup = regexp.MustCompile(`(?s)<style>.*</style>|<[^>]*>`)

// briefingText returns the text of the briefing beside a folder.
func briefingText(folder string) string {
	text := markup.ReplaceAllString(string(must(os.ReadFile(folder+".briefing.html"))), " ")
	return strings.Join(strings.Fields(text), " ")
}

// unevenNight builds a ledger in which B fires five rounds that kill three people, and A fires two single rounds. Each
// pair of nations attributes the dead to a different round.
func unevenNight(t *testing.T, rules uint32) *court {
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules, a.Triggers[0].Quarters = rules, 2
		if a.Policy.QuotesGuarantee() {
			a.Guarantee = "Sanctions <return>. See #4."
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
	text := briefingText(folder)
	contains(t, text, "Sanctions &lt;return&gt;.", "about the other party, Northern side, is open too",
		"The gravest event Breach by Southern side", "at least 5 rounds", "Rounds, at least 2 5 Events 2 1",
		"People killed: 3 confirmed.", "almost certain", "truceline consultation answer FOLDER")
	if strings.Contains(text, "6 confirmed") {
		t.Error(text)
	}

	edit(t, folder+".briefing.html", func(b []byte) []byte {
		return bytes.ReplaceAll(b, []byte("3 confirmed"), []byte("30 confirmed"))
	})
	contains(t, c.signAnswer(2, folder), "briefing.html is not the page", "nothing was signed")
	contains(t, c.verifyCase(t, 0, folder), "Read the briefing: "+folder+".briefing.html")
	contains(t, briefingText(folder), "People killed: 3 confirmed.")
	contains(t, c.signAnswer(0, folder), "against Southern side (B)?",
		"Sanctions <return>.", "breaches by A: 2 (2 measured", "at least 5 rounds", "confirmed: 3 killed",
		"about A is OPEN")
}

// Would catch a briefing under older rules that lacks the comparison of the parties.
func TestBriefingUnderOlderRules(t *testing.T) {
	for _, rules := range []uint32{2, 3} {
		t.Run(fmt.Sprint("rules ", rules), func(t *testing.T) {
			c := unevenNight(t, rules)
			folder := c.exportCase("B")
			contains(t, briefingText(folder), "Rounds, at least 2 5 Events 2 1",
				"does not quote its guarantee")
			contains(t, c.signAnswer(0, folder), "5 rounds")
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
		contains(t, briefingText(folder), "The question Whose gun was it?", "relied on: Wreckage (2).",
			"Nation AUT, Nation BEL, Nation CZE The fragments show it.",
			"Dissents Nation DNK Inconclusive The fragments were &lt;moved&gt;.")
		c.verifyCase(t, 0, folder)
		edit(t, folder+"/range.bundle", func(b []byte) []byte {
			return bundle(slices.DeleteFunc(unbundle(b), func(e []byte) bool { return treaty.EntryID(e) == dissent }))
		})
		contains(t, c.verifyCase(t, 1, folder), "not those that the nations signed")
	}
}

// Two inquiries concern one strike, and the nations report the same dead in each. Would catch a briefing that counts
// them twice, and a stored page that does so without a word.
func TestBriefingCountsTheDeadOnce(t *testing.T) {
	c := newCourt(t, withInquiries(treatytest.Consulting))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	_, v := c.lastVerdict()
	place := treaty.Position{LatE7: v.Position.LatE7 + 5e6, LonE7: v.Position.LonE7}
	for _, question := range []string{"What happened?", "What happened, again?"} {
		q := &treaty.InquiryRequest{
			Area: treaty.Circle{Centre: place, RadiusM: 1000}, From: v.Time, Until: v.Time + 1, Question: question,
		}
		c.sayByTwo(q)
		for _, k := range c.Net.Nations() {
			c.say(k, &treaty.Determination{
				Inquiry: q.ID(), Finding: treaty.Inconclusive, Class: treaty.ClassUndetermined, Time: v.Time,
				Position: place, Confidence: treaty.ConfidenceLow, Reasons: "Nothing is left.",
			})
		}
		c.later(70 * time.Minute)
		id, _ := c.lastVerdict()
		c.sayByTwo(killed(6, id))
	}
	folder := c.exportCase("A")
	contains(t, briefingText(folder), "People killed: 6 confirmed")
	contains(t, c.verifyCase(t, 0, folder), "confirmed: 6 killed")

	c.later(time.Minute)
	folder = c.forgeSelection(c.open(), folder, func([]byte) bool { return true })
	proven := must(must(casefolder.Read(folder, new(offline.Lineage))).Verify())
	put(t, folder+"/briefing.html", must(casefolder.Page(proven.Consulted).HTML(briefing.Format6, "en")))
	remove(t, folder, "SHA256SUMS")
	said := strings.Join(strings.Fields(c.verifyCase(t, 0, folder)), " ")
	contains(t, said, "counts victims twice", "12 confirmed dead, and there are 6")
	contains(t, briefingText(folder), "People killed: up to 6 reported. Unproven.")
}

// Would catch a briefing that loses its language, is written through the sender's link, or stays unwritten without a
// word because its place is taken.
func TestBriefingBesideTheFolder(t *testing.T) {
	c := unevenNight(t, 4)
	folder := c.exportCase("B")
	page := folder + ".briefing.html"
	exits(t, 0, "verify", folder+"/", "--fingerprint", c.Net.Digest.String(), "--lang", "pl")
	c.verifyCase(t, 0, folder)
	contains(t, string(must(os.ReadFile(page))), `<html lang="pl"`)

	key := save(t, "government.key", []byte("secret"))
	must(0, errors.Join(os.Remove(page), os.Symlink(key, page)))
	c.verifyCase(t, 0, folder)
	contains(t, string(must(os.ReadFile(key))), "secret")

	t.Setenv("TMPDIR", t.TempDir())
	must(0, errors.Join(os.Remove(page), os.Mkdir(page, 0o755)))
	contains(t, c.verifyCase(t, 0, folder), "Read the briefing: "+os.TempDir()+"/truceline-")
}
