package briefing

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"truceline/publish/maps/basemap"
	"truceline/publish/standing"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var languages = []string{"en", "uk", "ru", "fr", "de", "pl"}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func breachOf(id treaty.Hash, v *treaty.Verdict) Breach {
	return Breach{Result: standing.Result{Entry: standing.Entry{ID: id, Verdict: v}}}
}

// settle sets the change of a case's random breaches. The golden files also have cases that no ledger can produce, such
// as a "breach" by the other party, which released pages treat as replaced.
func settle(c *Case) {
	for i := range c.Breaches {
		switch b := &c.Breaches[i]; {
		case b.Change == standing.Withdrawn:
		case b.InForce().Verdict.Party != c.Last.Party:
			b.Change = standing.Replaced
		case b.Later.Verdict != nil:
			b.Change = standing.Confirmed
		}
	}
}

// randomCase returns a case that release 1.0.0 could render. The golden files depend on every line of it.
func randomCase(seed uint64) *Case {
	r := rand.New(rand.NewPCG(seed, 1))
	chance := func(n int) bool { return r.IntN(n) == 0 }
	when := func() treaty.Time { return treatytest.Founded.Add(time.Duration(1+r.IntN(1e7)) * time.Second) }
	// Donbas, the lower Dnipro, Korea and the South Atlantic
	centre := [][2]int64{{480e6, 375e6}, {467e6, 329e6}, {380e6, 1270e6}, {-300e6, -200e6}}[seed%4]
	spread := oneOf[int64](r, 3e5, 3e6, 2e7)
	where := func() treaty.Position {
		return treaty.Position{LatE7: centre[0] + r.Int64N(spread), LonE7: centre[1] + r.Int64N(spread)}
	}
	path := func() []treaty.Position { return []treaty.Position{where(), where(), where()} }

	net := treatytest.NewWith(7, treatytest.Consulting).Net
	a := net.Accord
	a.Name, a.Exercise, a.Policy.Rules = `Line "A+B" <1>`, chance(2), oneOf(r, a.Policy.Rules, 1, 2, 2)
	a.Parties[1].Name = oneOf(r, "South & <East>", "South's \u202eside")
	a.Lines = []treaty.Line{
		{Vertices: path(), Until: oneOf(r, 0, when())}, {Vertices: path(), From: when(), BorderOf: "A"},
	}
	a.Zones = []treaty.Zone{{Ring: path(), From: when()}}
	for _, party := range []treaty.Party{"A", "B", ""} {
		a.Zones = append(a.Zones, treaty.Zone{Party: party, From: when(), Band: &treaty.Band{ToMm: r.Int64N(9e6)}})
	}
	a.Translations = []treaty.Translation{
		{Language: "uk", Of: "clauses", ID: "1.2", Text: "Без важкої\n зброї."},
		{Language: "uk", Of: "parties", ID: "A", Text: "Північ"},
	}
	c := &Case{
		ID: treaty.Hash{7}, Net: net, Size: r.Uint64N(1e7), Signed: "2000-06-01T00:00:00Z", Complete: chance(2),
		Continues: treaty.Hash{oneOf[byte](r, 0, 0, 9)},
		Last: &treaty.Consultation{
			Party: "B", State: treaty.ConsultationState(1 + r.IntN(6)), LedgerTime: when(),
			First: oneOf(r, 0, when()), Full: oneOf(r, 0, when()), Silent: net.Nations()[:r.IntN(3)],
		},
	}
	verdict := func() *treaty.Verdict {
		return &treaty.Verdict{
			Time: when(), Position: where(), Party: oneOf[treaty.Party](r, "A", "B"),
			Outcome: oneOf(r, treaty.Breach, treaty.Breach, treaty.Breach, treaty.NoBreach, treaty.Inconclusive),
			Class:   treaty.EventClass(1 + r.IntN(30)), Clause: oneOf[treaty.ClauseID](r, "1", "1.2", "9"),
			Likelihood: treaty.PPM(r.IntN(1e6)),
		}
	}
	for i := range []int{12, 1, 0, 3, 90}[seed%5] {
		b := breachOf(treaty.Hash{byte(i)}, verdict())
		if chance(6) {
			b.Change = standing.Withdrawn
		}
		if chance(4) {
			b.Later.Verdict, b.Later.ID, b.Accord = verdict(), treaty.Hash{8}, treatytest.Accord(4, nil)
		}
		if chance(3) {
			n := oneOf[uint32](r, 1, 3, 5, 12_000)
			b.Harm = &treaty.HarmCount{
				Confirmed: treaty.HarmNumbers{Killed: oneOf(r, nil, &n), Hurt: oneOf(r, nil, &n)},
				Least:     treaty.HarmNumbers{Killed: &n, Hurt: &n, Buildings: &n},
				Most:      treaty.HarmNumbers{Killed: &n, Hurt: new(n + 2), Buildings: oneOf(r, nil, &n)},
				From:      treaty.HarmSources[r.IntN(7):7], By: net.Nations()[:2],
			}
		}
		c.Breaches = append(c.Breaches, b)
	}
	for range []int{7, 3, 0}[seed%3] {
		answer := treaty.Answer{
			Stance: oneOf[treaty.Stance](r, 1, 1, 1, 2, 3, 4), Mandate: treaty.Mandate(r.IntN(6)),
			Until: oneOf(r, 0, when()), Measures: oneOf(r, "", "<b>Ships</b>"), Person: "A. Minister",
			Office: oneOf(r, "", "Defence"), Article: oneOf(r, "", "Article 5"),
			Act: treaty.Hash{byte(r.IntN(2))}, Confidential: treaty.Hash{byte(r.IntN(2))},
		}
		c.Answers = append(c.Answers, Answer{oneOf(r, net.Nations()...), answer, when(), chance(4), !chance(4)})
		c.Last.Answers = append(c.Last.Answers, treaty.GovernmentStance{
			Stance: answer.Stance, Mandate: answer.Mandate, Late: chance(5), Holds: oneOf(r, 0, when()),
		})
	}
	settle(c)
	return c
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// digests returns a line for each of 60 cases in both released formats, and one for the shared map data.
func digests() (lines []string) {
	for seed := range uint64(60) {
		c, language := randomCase(seed), languages[seed/10]
		lines = append(lines, fmt.Sprintf("seed %d %s %.8x %.8x", seed, language,
			sha256.Sum256(must(c.HTML(Format1, language))), sha256.Sum256(must(c.HTML(Format2, language)))))
	}
	h := sha256.New()
	for _, t := range builtInTowns.Within(-90, -180, 90, 180) {
		fmt.Fprintln(h, t.Name, t.Local["uk"], t.Code, t.Raion, t.LocalRaion["uk"], t.Lat, t.Lon, t.People)
	}
	for _, t := range basemap.NaturalEarth().Towns {
		fmt.Fprintln(h, t.Name, t.Place)
	}
	for _, s := range basemap.Detailed().Shapes {
		fmt.Fprintln(h, s.Kind, s.Area, s.Places)
	}
	return append(lines, fmt.Sprintf("towns and shapes %.8x", h.Sum(nil)))
}

// Would catch any change by which an exported folder no longer verifies. The renderer of commit 40ee4a15 wrote the
// golden files from these inputs. Never regenerate them: keep the old code or data for the released formats.
func TestReleasedFormats(t *testing.T) {
	t.Parallel()
	compare := func(file string, got []string) {
		want := strings.Split(string(bytes.TrimSpace(must(os.ReadFile("testdata/"+file)))), "\n")
		if len(got) != len(want) {
			t.Errorf("%s: %d lines, want %d", file, len(got), len(want))
		}
		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				t.Errorf("%s:%d:\n got %s\nwant %s", file, i+1, got[i], want[i])
				return
			}
		}
	}
	for _, language := range languages {
		page := bytes.TrimSpace(must(randomCase(0).HTML(Format2, language)))
		compare("format2."+language+".html", strings.Split(string(page), "\n"))
	}
	compare("digests.txt", digests())
}
