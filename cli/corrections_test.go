package cli_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A shelling is a ledger in which A fires three rounds around midnight, and kills two people. The first round opens a
// consultation, whose trigger the second round meets too. All rounds land on the next day.
type shelling struct {
	*court
	rounds       []round
	consultation treaty.Hash
	node         string // the address of the public API
}

type round struct {
	standing.Entry
	treaty.Assessment
}

var (
	midnight = treatytest.Founded.Add(3 * 24 * time.Hour)
	crater   = treaty.Position{LatE7: 479_500_000, LonE7: 379_000_000}
)

func newShelling(t *testing.T) *shelling {
	s := &shelling{court: newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Policy.Rules, a.Inquiries.HearingNs = 5, int64(time.Hour)
	}))}
	s.at = midnight.Add(-2 * time.Hour)
	s.later(2*time.Hour + time.Minute)
	for i, east := range []int64{30_000, 0, 0} {
		gun := treaty.Assessment{
			Finding: treaty.Breach, Party: "A", Clause: "1.2", Class: treaty.ClassArtillery,
			Time: midnight.Add(time.Duration(20*i-25) * time.Second), Control: treaty.PartyOdds{A: treaty.Certain},
			Position: treaty.Position{LatE7: 480_300_000, LonE7: 379_000_000 + east},
		}
		s.attest(&gun, treaty.Hash{})
		id, v := s.lastVerdict()
		s.rounds = append(s.rounds, round{standing.Entry{ID: id, Verdict: v}, gun})
		s.attest(&treaty.Assessment{
			Finding: treaty.Inconclusive, Class: treaty.ClassImpact, Time: gun.Time.Add(27 * time.Second),
			Position: crater,
			Control:  treaty.PartyOdds{B: treaty.Certain}, Reasons: []treaty.Reason{treaty.ReasonOwnerUnknown},
		}, treaty.Hash{})
	}
	s.sayByTwo(&treaty.Remark{About: s.rounds[0].Verdict.Incident, Text: "HARM killed=2 source=own-patrol"})
	s.consultation, _ = s.standing("A")
	return s
}

// attest has all nations attest an act on new evidence, which it adds to a.Cites.
func (c *court) attest(a *treaty.Assessment, amends treaty.Hash) {
	a.Cites = treaty.NewCites(slices.AppendSeq(c.seal(), a.Cites.All()))
	a.Covariance, a.Likelihood, a.Confidence = treaty.Covariance{EE: 1e8, NN: 1e8}, 987_654, treaty.ConfidenceHigh
	a.Contributors, a.Modalities = c.Net.Nations(), []treaty.Modality{treaty.ModalityAcoustic}
	a.Resilience, a.Method = 1, "test"
	incident := c.say("AUT", &treaty.Incident{
		Time: a.Time, Position: a.Position, Class: a.Class, Cites: a.Cites, Amends: amends,
	})
	for _, k := range c.Net.Nations() {
		c.say(k, &treaty.Attestation{Incident: incident, Assessment: *a})
	}
}

func (s *shelling) request(r round) *treaty.InquiryRequest {
	return &treaty.InquiryRequest{Verdict: s.Net.VerdictEntry(r.Verdict), Question: "Whose gun was it?"}
}

// change applies a change to the first n rounds, and lets the same time pass whatever the change.
func (s *shelling) change(change standing.Change, n int) {
	for _, r := range s.rounds[:n] {
		switch change {
		case standing.Unchanged:
			s.later(time.Minute)
		case standing.Confirmed:
			s.blame("A", s.request(r))
		case standing.Overturned:
			s.blame("B", s.request(r))
		case standing.Replaced:
			r.Party, r.Control = "B", treaty.PartyOdds{B: treaty.Certain}
			s.attest(&r.Assessment, r.Verdict.Incident)
		case standing.Withdrawn:
			for _, k := range s.Net.Nations()[:s.Net.Q] {
				s.say(k, must(s.Net.Withdrawal(s.Net.VerdictEntry(r.Verdict), "It was a quarry.")))
			}
		}
	}
	if change == standing.SetAside { // the contested ground ends just west of the n-th round's gun
		edge := s.rounds[n-1].Position
		edge.LonE7 += int64(float64(treaty.Incursion{Major: true}.ReachM()-100) / 74_580 * 1e7)
		s.invade(edge, midnight.Add(-time.Minute))
	}
	s.later(midnight.Add(5 * time.Hour).Sub(s.at))
	s.node = s.open()
	for i, r := range s.rounds {
		if got := must(standing.Of(s.server.Index, r.Entry)).Change; (i < n) != (got == change) && change != 0 {
			s.Fatalf("round %d is %s", i, got)
		}
	}
}

// Each change, of a whole event and of one round, meets every route and every command. Would catch a reader that drops
// an accusation in silence, moves the dead, acquits a party of the rounds that stand, or calls a met trigger unmet.
func TestEveryAnswerTellsEveryCorrection(t *testing.T) {
	t.Parallel()
	s := newShelling(t)
	s.change(standing.Unchanged, 0)
	before := s.answers()
	for change := range standing.Withdrawn + 1 {
		for _, n := range []int{1, len(s.rounds)} {
			if change == standing.Unchanged && n > 1 {
				continue
			}
			t.Run(fmt.Sprint(change, "/", n), func(t *testing.T) {
				s := newShelling(t)
				s.change(change, n)
				after, failed := s.answers(), map[string][]string{}
				for _, question := range slices.Sorted(maps.Keys(after)) {
					for _, fault := range s.faults(change, n, before[question], after[question]) {
						if failed[fault] = append(failed[fault], question); testing.Verbose() {
							t.Logf("%s %s:\n%s\nbefore:\n%s", question, fault, after[question].text,
								before[question].text)
						}
					}
				}
				for fault, questions := range failed {
					t.Errorf("%d of %d answers %s (see -v):\n%s", len(questions), len(after), fault,
						strings.Join(questions, "\n"))
				}
			})
		}
	}
}

var (
	// These change whenever the ledger grows.
	volatile = regexp.MustCompile(`[0-9a-f]{12,}|"(size|index)": ?\d+|ledger of \d+|\d+ entries|heckpoint \d+`)
	// A toll with its place, as maps, headlines, reports and sentences state it.
	statesHarm = regexp.MustCompile(`\{"position":\{[^}]*\}[^{}]*"dead":\d+\}|"deaths": \[[^\]]*\]|\w+: \d+ dead|` +
		`\d+ people (were )?killed|"killed(_confirmed)?": ?[1-9]\d*|No casualties`)
	selectsByAccusation = regexp.MustCompile(
		`[?&-](party|clause|outcome|status|basis|origin|current|state)\b|[0-9a-f]{64}`)
)

func hasAny(text string, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(text, p) })
}

// faults checks one answer after a change of n rounds.
func (s *shelling) faults(change standing.Change, n int, before, after answer) (faults []string) {
	expect := func(ok bool, fault string) {
		if !ok {
			faults = append(faults, fault)
		}
	}
	if before == after {
		return nil
	}
	changed := func() bool {
		return volatile.ReplaceAllString(before.text, "") != volatile.ReplaceAllString(after.text, "")
	}
	// The incursion that sets a breach aside is news itself: it has an event and an inquiry, and takes the headline.
	question, invaded := after.question, change == standing.SetAside
	switch {
	case change == standing.Unchanged:
		expect(!changed(), "change without a correction, so the test cannot tell what a correction changes")
	case change == standing.Confirmed:
		text := strings.ReplaceAll(after.text, `"SUPERSEDED"`, "") // JSON has it beside the change
		expect(!hasAny(text, "Correction,", "Correction:", "no longer stand", "SUPERSEDED", ", superseded,",
			`"corrections"`), "say that a confirmed breach has fallen")
	case hasAny(question, "current=true", "state="): // the reader has asked to omit whatever has changed
	case invaded && hasAny(question, "INCONCLUSIVE", "incursion", "/v1/inquiries"):
	default:
		expect(after.names(change) || !changed(), "change, but do not name the correction and the cleared party")
	}

	was, is := before.harm(), after.harm()
	if invaded {
		isHeadline := func(toll string) bool { return strings.HasSuffix(toll, " dead") }
		was, is = slices.DeleteFunc(was, isHeadline), slices.DeleteFunc(is, isHeadline)
	}
	if selectsByAccusation.MatchString(question) {
		is = slices.DeleteFunc(is, func(toll string) bool { return slices.Contains(was, toll) })
		expect(len(was) == 0 || len(is) == 0, "move the harm")
	} else {
		expect(slices.Equal(was, is), "change the harm")
	}

	if n < len(s.rounds) && !change.Stands() {
		leadsOn := hasAny(after.text, s.rounds[n].ID.String()) ||
			hasAny(question, ".png") && hasAny(after.text, "still stands")
		expect(leadsOn || !hasAny(question, s.rounds[0].ID.String()), "do not lead to the rounds that stand")
		expect(!hasAny(after.text, "Nobody is accused"), "acquit the party")
		expect(!hasAny(after.text, "behind it no longer stand", "behind this consultation no longer stand",
			"Too few breaches", `"undone"`, `"unmet"`), "say that a trigger is unmet, although the second round meets it")
	}
	return faults
}

// namesOf holds the forms in which sentences, JSON and headers name each kind of correction in favour of A.
var namesOf = sync.OnceValue(func() map[standing.Change][]*regexp.Regexp {
	const finding = `finding that (the Northern side|A) was responsible for \d rounds?`
	forms := map[standing.Change][]*regexp.Regexp{}
	for change, sentence := range map[standing.Change]string{
		standing.SetAside: finding + " has been set aside", standing.Replaced: "has reversed the " + finding,
		standing.Overturned: "has overturned the " + finding, standing.Withdrawn: "have withdrawn their " + finding,
	} {
		for _, form := range []string{
			sentence, `"party": ?"A",\s*"size": ?\{[^}]*\},\s*"change": ?"` + change.String(),
			`X-Truceline-Corrections: A ` + change.String(),
			`earlier days include a correction in favour of the Northern side`, `"corrected_earlier": \[\s*"A"`,
		} {
			forms[change] = append(forms[change], regexp.MustCompile(form))
		}
	}
	return forms
})

// names reports whether the answer names a correction in favour of A. A consultation has its party in its title.
func (a answer) names(change standing.Change) bool {
	return hasAny(a.question, "consultation", "/governments") && hasAny(a.text, "no longer stand") ||
		slices.ContainsFunc(namesOf()[change], func(form *regexp.Regexp) bool { return form.MatchString(a.text) })
}

// harm returns all that the answer says of the dead, sorted and without repetitions.
func (a answer) harm() []string {
	if !hasAny(a.text, "dead", "killed", "casualties") {
		return nil
	}
	tolls := statesHarm.FindAllString(a.text, -1)
	if _, table, ok := strings.Cut(a.text, "\ufefftime,last"); ok {
		rows := must(csv.NewReader(strings.NewReader("time,last" + table)).ReadAll())
		for _, row := range rows[1:] {
			cell := func(column string) string { return append([]string{""}, row...)[1+slices.Index(rows[0], column)] }
			if dead := cell("killed_confirmed"); dead != "" {
				tolls = append(tolls, dead+cell("time")[:len(time.DateOnly)]+cell("hit_latitude"))
			}
		}
	}
	slices.Sort(tolls)
	return slices.Compact(tolls)
}

// The sensors confirm a round, and the nations then withdraw it. Would catch a reader that counts the round once for
// each of its verdicts.
func TestConfirmedRoundIsCorrectedOnce(t *testing.T) {
	s := newShelling(t)
	first := &s.rounds[0]
	s.attest(&first.Assessment, first.Verdict.Incident)
	first.ID, first.Verdict = s.lastVerdict()
	s.change(standing.Withdrawn, 1)
	const once = "was responsible for 1 round"
	for _, args := range []string{"list", "list --party A", "list --barrages", "show " + first.ID.String()} {
		text := exits(t, 0, strings.Fields("verdict "+args+" --from "+s.node)...)
		if strings.Count(strings.Join(strings.Fields(text), " "), once) != 1 {
			t.Errorf("verdict %s does not say once that A %s:\n%s", args, once, text)
		}
	}
	for _, address := range []string{"/v1/barrages", "/v1/consultations/" + s.consultation.String()} {
		var got struct{ Corrections []events.Correction }
		must(0, json.Unmarshal([]byte(s.get(address)), &got))
		if len(got.Corrections) != 1 || got.Corrections[0].Size.Rounds != 1 {
			t.Errorf("%s has the corrections %+v", address, got.Corrections)
		}
	}
}

// Would catch a page that drops a correction because another event is nearer to the alleged place.
func TestAllegationNamesTheCorrectionOfAnotherEvent(t *testing.T) {
	t.Parallel()
	s := newShelling(t)
	s.later(15 * time.Minute)
	s.attest(&treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassImpact, Time: s.at, Control: treaty.PartyOdds{A: treaty.Certain},
		Position: treaty.Position{LatE7: 480_600_000, LonE7: 379_000_000},
		Reasons:  []treaty.Reason{treaty.ReasonOwnerUnknown},
	}, treaty.Hash{})
	s.change(standing.Withdrawn, len(s.rounds))
	for _, place := range []string{"48.06,37.9", "48.03,37.9"} {
		page := s.get("/allegation?place=" + place + "&day=" + midnight.Date())
		if n := strings.Count(page, "have withdrawn their finding"); n != 1 {
			t.Errorf("the answer for %s names the correction %d times:\n%s", place, n, page)
		}
	}
}
