package site_test

import (
	"cmp"
	"html"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestServePage serves the site for a person to look at: TRUCELINE_LOOK=127.0.0.1:8099.
func TestServePage(t *testing.T) {
	addr := os.Getenv("TRUCELINE_LOOK")
	if addr == "" {
		t.Skip("set TRUCELINE_LOOK to an address to look at the site")
	}
	w := secondMonth(t, 35)
	hs := w.Server.HTTPServer(w.Server.Handler())
	hs.Addr = addr
	t.Log(hs.ListenAndServe())
}

var tags = regexp.MustCompile(`</?(a|b|bdi|s|span|strong)\b[^>]*>`)

// reads checks the text of a page as a browser without scripts shows it. A text that starts with "!" must be absent.
// Users' text that became markup is missing from it. reads returns the document.
func reads(t *testing.T, w *apitest.World, path string, texts ...string) string {
	t.Helper()
	document := w.Request("GET", path).Body.String()
	text := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(tags.ReplaceAllString(document, ""), " ")
	text = strings.Join(strings.Fields(html.UnescapeString(text)), " ")
	for _, want := range texts {
		if s, absent := strings.CutPrefix(want, "!"); strings.Contains(text, s) == absent {
			t.Errorf("%s: want %q in %.3000s", path, want, text)
		}
	}
	return document
}

// serve serves a world with its founding document, and returns the URL.
func serve(t *testing.T, w *apitest.World) string {
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	return apitest.Serve(t, w.Server.Handler()).URL
}

// strips adds a band on each party's side and one on both, as accord init --pack line does.
func strips(a *treaty.Accord) {
	band := &treaty.Band{FromMm: 500_000, ToMm: 10_000_000}
	a.Zones = []treaty.Zone{
		{ID: "buffer", Name: "Buffer", Kind: treaty.ZoneBuffer, Band: &treaty.Band{ToMm: 500_000}, From: a.Founded},
		{ID: "strip-a", Name: "North strip", Kind: treaty.ZoneWithdrawal, Party: "A", Band: band, From: a.Founded},
		{ID: "strip-b", Name: "South strip", Kind: treaty.ZoneWithdrawal, Party: "B", Band: band, From: a.Founded},
	}
}

// orikhiv puts the line south of Orikhiv, with a strip on each side and names in Ukrainian.
func orikhiv(a *treaty.Accord) {
	treatytest.Consulting(a)
	treatytest.Inquiring(a)
	strips(a)
	a.Name, a.Lines[0].Vertices = "Steppe line exercise", nil
	for p := range slices.Chunk([]float64{
		47.52, 35.3, 47.51, 35.55, 47.52, 35.68, 47.48, 35.8, 47.49, 35.9, 47.53, 36.05, 47.58, 36.25, 47.62, 36.45,
	}, 2) {
		a.Lines[0].Vertices = append(a.Lines[0].Vertices, ledgertest.Place(p[0], p[1]))
	}
	a.Stretches = []treaty.Stretch{{ID: "west", ToMm: 50e6}, {ID: "east", FromMm: 50e6, ToMm: 88e6}}
	a.Clauses = append(a.Clauses, treaty.Clause{
		ID: "2", Text: "No strikes from the air.", Act: treaty.ActStrike, Severity: 4, From: a.Founded, By: treaty.ByOrigin,
		Classes: []treaty.EventClass{treaty.ClassDroneStrike},
	})
	a.Triggers = []treaty.Trigger{{ID: "heavy", Clauses: []treaty.ClauseID{"1"}, Quarters: 50, WithinNs: int64(oneDay)}}
	a.Translations = []treaty.Translation{
		{Language: "uk", Of: "parties", ID: "A", Text: "Північна сторона"},
		{Language: "uk", Of: "parties", ID: "B", Text: "Південна сторона"},
	}
}

const oneDay = 24 * time.Hour

// attest has all nations attest an act after a pause, and returns the incident. An act without a party is undecided.
func attest(w *apitest.World, pause time.Duration, a treaty.Assessment) treaty.Hash {
	w.Advance(pause)
	a.Cites = w.Seal()
	a.Finding, a.Time, a.Likelihood, a.Confidence = treaty.Breach, cmp.Or(a.Time, w.Now), 987_654, treaty.ConfidenceHigh
	a.Covariance, a.Control = treaty.Covariance{EE: 1e8, NN: 1e8}, treaty.PartyOdds{B: treaty.Certain}
	a.Contributors, a.Resilience, a.Method = w.Net.Nations(), uint32(w.Net.F), "test"
	a.Modalities = []treaty.Modality{treaty.ModalitySeismic, treaty.ModalityAcoustic}
	if a.Position.LatE7 > 47.5e7 {
		a.Control = treaty.PartyOdds{A: treaty.Certain}
	}
	if a.Party == "" {
		a.Finding, a.Reasons = treaty.Inconclusive, []treaty.Reason{treaty.ReasonOwnerUnknown}
	}
	incident := w.Submit("AUT", &treaty.Incident{Time: a.Time, Position: a.Position, Class: a.Class, Cites: a.Cites})
	for _, nation := range w.Net.Nations() {
		w.Submit(nation, &treaty.Attestation{Incident: incident.ID, Assessment: a})
	}
	return incident.ID
}

// fire is a measured breach. Of five in a row, the Southern side commits three.
func fire(w *apitest.World, i int) treaty.Hash {
	at := [][2]float64{{47.445, 35.84}, {47.55, 35.69}, {47.43, 35.985}, {47.575, 36.0}, {47.48, 35.66}}[i%5]
	return attest(w, 7*time.Minute, treaty.Assessment{
		Party: treaty.Party("BABAB"[i%5]), Clause: "1", Position: ledgertest.Place(at[0], at[1]),
		Class: []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassSmallArms}[i%7%3],
	})
}

// drone crosses from the Southern side. If it strikes, that is a presumed breach.
func drone(w *apitest.World, strikes bool) {
	f := treaty.Flight{Act: treaty.ActPassage, Kind: treaty.FlightSmallDrone, CameFrom: "B", Towards: "A"}
	a := treaty.Assessment{Class: treaty.ClassUAV, Position: ledgertest.Place(47.482, 35.8), Flight: new(f)}
	f.Passage, _ = w.TallyVerdict(attest(w, 7*time.Minute, a))
	if strikes {
		f.Act = treaty.ActStrike
		attest(w, 2*time.Minute, treaty.Assessment{
			Party: "B", Clause: "2", Class: treaty.ClassDroneStrike, Position: ledgertest.Place(47.55, 35.79), Flight: &f,
		})
	}
}

// secondMonth returns an accord of 10 November 2026 on 18 December, a day with 120 breaches: a barrage on Mala
// Tokmachka at night, 110 single shots and 9 drone strikes. The day also has three harmless crossings, a withdrawal,
// an open inquiry and an open consultation.
func secondMonth(t *testing.T, nations int) *apitest.World {
	w := apitest.NewWith(t, treatytest.NewWith(nations, orikhiv))
	w.Config.Founding, w.Config.Licence = w.Fixture.Founding(), "CC BY 4.0"
	w.Restart()
	untilMorning := func(date string) time.Duration {
		return ledgertest.Must(time.Parse(time.DateOnly, date)).Add(time.Hour).Sub(w.Now.Std())
	}
	begin := func(date string) { w.Watch(untilMorning(date)) }
	w.Advance(untilMorning("2026-11-10"))
	fire(w, 0)
	begin("2026-12-05")
	for _, n := range []int{2, 1, 2, 0, 2, 3, 2, 3, 4, 5, 7, 9, 14} {
		for i := range n {
			fire(w, i)
		}
		begin(w.Now.Add(oneDay).Date())
		cover(w)
		w.Finish()
	}
	gun := treaty.Assessment{
		Party: "B", Clause: "1.2", Class: treaty.ClassArtillery, Position: ledgertest.Place(47.445, 35.84),
	}
	attest(w, time.Hour, gun)
	attest(w, 10*time.Second, gun)
	impact := attest(w, 26*time.Second,
		treaty.Assessment{Class: treaty.ClassImpact, Position: ledgertest.Place(47.534, 35.895)})
	for i := range 110 {
		fire(w, i)
		if i%9 == 8 {
			drone(w, i > 30)
			w.Finish()
		}
	}
	w.OpenInquiry(&treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(w.Publish().Verdict), Question: "Whose gun was it?"})
	fire(w, 1)
	w.Withdraw(w.Net.VerdictEntry(w.Publish().Verdict))
	consultation := apitest.Get[view.ConsultationList](t, w, "/v1/consultations?party=B", 200).Consultations[0].ID
	for i, nation := range w.Net.Nations()[:w.Net.Q] {
		w.Submit(nation, &treaty.Remark{About: impact, Text: "HARM killed=2 hurt=5 source=own-patrol"})
		w.Submit(nation, &treaty.Reply{About: consultation, Party: "B", Text: "We only returned fire."})
		answer := treaty.Answer{Consultation: consultation, Number: 1, Stance: treaty.StanceAffirm}
		if i%6 == 1 {
			answer.Stance = treaty.StanceReject
		}
		w.Answer(nation, answer)
	}
	w.Finish()
	return w
}

// cover reports full coverage of the day before yesterday, except for 10 km in the east.
func cover(w *apitest.World) {
	c := treaty.Coverage{Day: treaty.DayOf(w.Now).Add(-2 * oneDay), Class: treaty.ClassArtillery}
	c.Hours = slices.Repeat([]uint8{24}, w.Net.Accord.CoveragePieces(c.Day))
	c.Hours[6] = 0
	for _, nation := range w.Net.Nations() {
		w.Submit(nation, c.Remark())
	}
}
