package cli_test

import (
	"html"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/status"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// textAt returns a page or a feed without its markup.
func textAt(url string) string {
	response := must(http.Get(url))
	defer response.Body.Close()
	text := markup.ReplaceAllString(string(must(io.ReadAll(response.Body))), " ")
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}

// A breachCase is a breach by A, to which one change after another happens.
type breachCase struct {
	*court
	incident treaty.Hash
	evidence []treaty.Ref
	current  []byte // the entry of the verdict in force
	exhibits []treaty.CitedExhibit
}

func (c *breachCase) apply(step string) {
	request := &treaty.InquiryRequest{Verdict: c.current, Question: "Whose gun was it?"}
	switch step {
	case "confirm":
		_, c.exhibits = c.blame("A", request)
	case "overturn":
		c.blame("B", request)
	case "replace":
		c.judge(treaty.Breach, "B", c.incident, c.evidence...)
	case "invade":
		v, _ := request.Subject()
		c.invade(v.Position, v.Time)
	case "withdraw":
		for _, k := range c.Net.Nations()[:c.Net.Q] {
			c.say(k, must(c.Net.Withdrawal(c.current, "It was a quarry.")))
		}
	case "retract":
		for _, x := range c.exhibits {
			c.sayByTwo((&treaty.ExhibitNote{Exhibit: x.ID, Retracts: true, Text: "Staged."}).Remark())
		}
	}
	c.later(time.Minute)
	_, v := c.lastVerdict()
	c.current = c.Net.VerdictEntry(v)
}

// invade has all nations attest that a column from B's ground has reached a place.
func (c *court) invade(at treaty.Position, began treaty.Time) {
	cites := treaty.NewCites(c.seal())
	column := &treaty.Incursion{CameFrom: "B", Vehicles: 20, Armoured: 16, Major: true, DepthM: 2000, CountedAt: c.at}
	incident := c.say("AUT", &treaty.Incident{
		Time: began, Position: at, Class: column.Class(), Cites: cites, IncursionFrom: "B",
	})
	for _, k := range c.Net.Nations() {
		c.say(k, &treaty.Attestation{Incident: incident, Assessment: treaty.Assessment{
			Finding: treaty.Inconclusive, Class: column.Class(), Time: began, Position: at, Incursion: column,
			Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Confidence: treaty.ConfidenceModerate,
			Contributors: c.Net.Nations(), Modalities: []treaty.Modality{treaty.ModalityCamera}, Cites: cites,
			Reasons: []treaty.Reason{treaty.ReasonOwnerUnknown}, Method: "test", Control: treaty.PartyOdds{A: treaty.Certain},
		}})
	}
}

// Every kind of change meets every kind of reader. Would catch two readers that disagree on whether a breach stands.
func TestEveryReaderKnowsWhatBecameOfABreach(t *testing.T) {
	fullset.InCI(t)
	const stands, gone = "1 standing, 0 withdrawn, 0 superseded", "0 standing, 1 withdrawn, 0 superseded"
	const replaced, cleared = "0 standing, 0 withdrawn, 1 superseded", "0 standing, 0 withdrawn, 0 superseded, 1 overturned"
	for _, row := range []struct{ steps, change, label, show, counts, briefing string }{
		{"", "unchanged", "", "stands", stands, "Stands: Measured"},
		{"confirm", "confirmed", "CONFIRMED", "confirmed by inquiry", stands, "Stands, confirmed by"},
		{"confirm retract", "confirmed", "CONFIRMED", "stands, but has lost its sources", stands, "lost its sources"},
		{"invade", "set_aside", "SET ASIDE", "SET ASIDE", replaced, "The accusation does not stand"},
		{"replace", "replaced", "SUPERSEDED", "superseded by", replaced, "Superseded by"},
		{"overturn", "overturned", "OVERTURNED", "OVERTURNED", cleared, "Overturned by an inquiry"},
		{"withdraw", "withdrawn", "WITHDRAWN", "WITHDRAWN", gone, "Withdrawn"},
		{"confirm retract withdraw", "withdrawn", "WITHDRAWN", "WITHDRAWN", gone, "Withdrawn"},
		{"later confirm", "confirmed", "CONFIRMED", "confirmed by inquiry", "", ""},
		{"later overturn", "overturned", "OVERTURNED", "OVERTURNED", "", ""},
		{"later withdraw", "withdrawn", "WITHDRAWN", "WITHDRAWN", "", ""},
	} {
		t.Run(row.steps, func(t *testing.T) {
			first := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
				treatytest.Consulting(a)
				treatytest.Inquiring(a)
				a.Policy.Rules, a.Inquiries.HearingNs = 5, int64(time.Hour)
			}))
			c := &breachCase{court: first}
			c.incident, c.evidence = c.judge(treaty.Breach, "A", treaty.Hash{})
			breach, v := c.lastVerdict()
			consultation, _ := c.standing("A")
			c.current = c.Net.VerdictEntry(v)
			for step := range strings.FieldsSeq(row.steps) {
				if step == "later" {
					c.court = newCourt(t, treatytest.Next(first.Fixture, 4, nil))
					c.at = c.Net.Accord.Founded
					c.later(10 * time.Minute)
				} else {
					c.apply(step)
				}
			}
			if c.court != first {
				first.config.Later = only(c.server.Index)
			}
			node := first.open()
			standing := row.change == "unchanged" || row.change == "confirmed"
			says := func(reader, text, words string, want bool) {
				t.Helper()
				if strings.Contains(strings.Join(strings.Fields(text), " "), words) != want {
					t.Errorf("%s says %q: %t, want %t:\n%s", reader, words, !want, want, text)
				}
			}

			page := textAt(node + "/consultation/" + consultation.String())
			shown := exits(t, 0, "consultation", "show", consultation.String(), "--from", node)
			contains(t, page, row.label)
			contains(t, shown, row.show)
			contains(t, textAt(node+"/verdicts?party=A"), row.label)
			for reader, text := range map[string]string{
				"the site": page, "consultation show": shown, "the feed": textAt(node + "/v1/consultations.atom"),
			} {
				says(reader, text, "behind this consultation no longer stand", !standing)
				says(reader, text, "lost its sources", row.steps == "confirm retract")
			}
			says("the totals", textAt(node+"/v1/events?party=A&status=breach"), `"lead"`, standing)
			says("the API", textAt(node+"/v1/verdicts/"+breach.String()), `"change": "`+row.change, row.steps != "")
			if c.court != first {
				return // TestCaseFolderAfterLaterInquiry has the folder of a continued consultation
			}

			folder := c.TempDir() + "/case"
			exits(t, 0, "consultation", "export", consultation.String(), "--out", folder, "--from", node)
			contains(t, c.verifyCase(t, 0, folder), row.counts)
			contains(t, briefingText(folder), row.briefing)
			contains(t, c.signAnswer(0, folder), row.counts)
			recent, _, err := (&status.Recent{Views: c.server.Views}).Read(c.at)
			i := slices.IndexFunc(recent, func(b status.Breach) bool { return b.ID == breach })
			if err != nil || i < 0 || recent[i].Change.String() != row.change || recent[i].Withdrawn == standing {
				t.Errorf("node status lists %+v (%v)", recent, err)
			}
		})
	}
}
