package cli_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func withInquiries(terms func(*treaty.Accord)) *treatytest.Fixture {
	return treatytest.NewWith(4, func(a *treaty.Accord) {
		terms(a)
		treatytest.Inquiring(a)
		a.Inquiries.HearingNs = int64(time.Hour)
	})
}

// blameB has an inquiry find that the act of a verdict was a breach by B. It returns the id of the new verdict.
func (c *court) blameB(subject []byte) treaty.Hash {
	return c.blameBIn(&treaty.InquiryRequest{Verdict: subject, Question: "Whose gun was it?"})
}

// blameBIn is like blameB, for any request about a verdict. It returns the id of the last verdict.
func (c *court) blameBIn(request *treaty.InquiryRequest) treaty.Hash {
	id, _ := c.blame("B", request)
	return id
}

// blame is like blameBIn, for either party. It also returns the exhibits.
func (c *court) blame(party treaty.Party, request *treaty.InquiryRequest) (treaty.Hash, []treaty.CitedExhibit) {
	v, _ := request.Subject()
	d := &treaty.Determination{
		Inquiry: request.ID(), Finding: treaty.Breach, Party: party, Clause: v.Clause, Class: v.Class, Time: v.Time,
		Position: v.Position, Confidence: treaty.ConfidenceHigh, Reasons: "The fragments show it.",
	}
	for _, k := range c.Net.Nations()[:2] {
		x := &treaty.InquiryExhibit{
			Inquiry: d.Inquiry, File: treaty.HashOf([]byte(k)), Size: 3, MediaType: "image/jpeg", Name: "a.jpg",
			Kind: treaty.ExhibitWreckage, Producer: "a patrol",
		}
		c.say(k, request)
		c.say(k, x)
		d.Exhibits = append(d.Exhibits, x.Cite(k))
	}
	slices.SortFunc(d.Exhibits, func(a, b treaty.CitedExhibit) int { return treaty.CompareHash(a.ID, b.ID) })
	for _, k := range c.Net.Nations()[:3] {
		c.say(k, d)
	}
	c.later(70 * time.Minute)
	id, _ := c.lastVerdict()
	return id, d.Exhibits
}

// An inquiry clears A and accuses B. Would catch a command that rejects or misreports its verdict, and a case folder
// that looks for the breach at the time of the act.
func TestCommandsReadAnInquirysVerdict(t *testing.T) {
	for _, terms := range []func(*treaty.Accord){treatytest.Consulting, treatytest.Findings} {
		c, dir := newCourt(t, withInquiries(terms)), t.TempDir()
		c.judge(treaty.Breach, "A", treaty.Hash{})
		aboutA, _ := c.standing("A")
		_, subject := c.lastVerdict()
		id := c.blameB(c.Net.VerdictEntry(subject))
		aboutB, _ := c.standing("B")
		node, founding := c.open(), dir+"/founding.cbor"
		must(0, os.WriteFile(founding, c.Founding(), 0o644))
		run := func(args ...string) string { return exits(t, 0, append(args, "--from", node)...) }

		shown := run("verdict", "show", id.String()) +
			run("verdict", "list", "--policy", founding, "--checkpoint", dir+"/seen")
		contains(t, shown, "determined by inquiry", "exhibits from", " measured ", "SUPERSEDED")
		if strings.Contains(shown, "remote") || strings.Contains(shown, "DNK (") {
			t.Errorf("the verdict has a likelihood, or its subject's attestations:\n%s", shown)
		}
		contains(t, run("verdict", "dossier", id.String()), "The fragments show it.")
		run("verdict", "export", id.String(), "--out", dir+"/verdict.txt")
		contains(t, exits(t, 0, "verdict", "verify", dir+"/verdict.txt", founding), "VERIFIED", "determined by inquiry")

		contains(t, run("consultation", "show", aboutA.String()), "OVERTURNED by inquiry: verdict "+id.Short())
		run("consultation", "export", aboutA.String(), "--out", dir+"/a")
		contains(t, c.verifyCase(t, 0, dir+"/a"), "0 standing", "1 overturned by inquiry")
		contains(t, string(must(os.ReadFile(dir+"/a.briefing.html"))), "Overturned by an inquiry, in verdict "+id.Short())
		run("consultation", "export", aboutB.String(), "--out", dir+"/b")
		contains(t, c.verifyCase(t, 0, dir+"/b"), "1 standing")
	}
}

// Would catch a continued consultation that cannot be exported, or still shows its breach, after the next accord has
// overturned that breach.
func TestCaseFolderAfterLaterInquiry(t *testing.T) {
	old := newCourt(t, withInquiries(treatytest.Consulting))
	old.judge(treaty.Breach, "A", treaty.Hash{})
	first, _ := old.standing("A")
	breach, subject := old.lastVerdict()
	next := newCourt(t, treatytest.Next(old.Fixture, 4, nil))
	next.at = next.Net.Accord.Founded
	next.later(10 * time.Minute)
	text := view.ContinueRequest(&view.Consultation{ID: first, State: treaty.ConsultationOpen})
	for _, k := range next.Net.Nations()[:2] {
		next.say(k, &treaty.Request{Party: "A", Text: text})
	}
	id, _ := next.standing("A")
	next.blameB(old.Net.VerdictEntry(subject))
	newMember, machine, below := next.open(), http.NewServeMux(), "/accords/"+old.Net.Digest.String()
	old.config.Later = only(next.server.Index)
	earlier := httputil.NewSingleHostReverseProxy(must(url.Parse(old.open())))
	machine.Handle("/", next.server.Handler())
	machine.Handle("/v1/verdicts/"+breach.String(), earlier) // a real node searches all its accords
	machine.Handle(below+"/", http.StripPrefix(below, earlier))
	both := httptest.NewServer(machine)
	defer both.Close()

	folder := t.TempDir()
	exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", both.URL)
	contains(t, next.verifyCase(t, 0, folder), "0 standing", "1 overturned by inquiry")
	exits(t, 0, "consultation", "export", id.String(), "--out", t.TempDir(), "--from", newMember)
}

// only returns a function that lists one value, whose type this package cannot name.
func only[T any](value T) func() []T { return func() []T { return []T{value} } }

// An inquiry clears the barrage that had opened a consultation, and the party's other breaches begin a new round at
// once. That round's entry precedes the verdicts on the rest of the barrage, which it nevertheless does not cite.
func TestRoundBeginsWhileBarrageIsCleared(t *testing.T) {
	for _, publish := range []func(*treaty.Accord){treatytest.Consulting, treatytest.Findings} {
		c, dir := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
			publish(a)
			treatytest.Inquiring(a)
			a.Policy.Rules, a.Inquiries.HearingNs = 5, int64(time.Hour)
			a.Triggers = []treaty.Trigger{{
				ID: "pattern", Clauses: []treaty.ClauseID{"1"}, Quarters: 2, WithinNs: int64(2 * time.Hour),
			}}
		})), t.TempDir()
		fireAfter := func(d time.Duration) []byte {
			c.later(d)
			c.judge(treaty.Breach, "A", treaty.Hash{})
			_, v := c.lastVerdict()
			return c.Net.VerdictEntry(v)
		}
		fireAfter(0)
		request := &treaty.InquiryRequest{Verdict: fireAfter(treaty.Quarter), Question: "Whose guns were they?"}
		var rest []treaty.CoveredBreach
		for range 3 {
			b, _ := treaty.CoveredBreachOf(fireAfter(time.Minute))
			rest = append(rest, b)
		}
		request.Cover(rest)
		fireAfter(treaty.Quarter)
		fireAfter(time.Minute)
		c.blameBIn(request)

		id, _ := c.standing("A")
		exits(t, 0, "consultation", "export", id.String(), "--out", dir+"/a", "--from", c.open())
		contains(t, c.verifyCase(t, 0, dir+"/a"), "3 standing", "4 overturned by inquiry")
	}
}
