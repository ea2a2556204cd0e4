package report

import (
	"reflect"
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/treaty"
)

// Would catch a report of "none found" where a shot has a verdict, a verdict under two weapons, a claim of coverage that
// the nations did not make, and any use of the word "quiet".
func TestCovered(t *testing.T) {
	a, at := accord(), treaty.TimeOf(day)
	verdict := func(id byte, lon int64, class treaty.EventClass, outcome treaty.Finding,
		reasons ...treaty.Reason,
	) events.Judged {
		v := &treaty.Verdict{
			Time: at + 5e9, Position: treaty.Position{LatE7: 48e7, LonE7: lon}, Class: class,
			Outcome: outcome, Reasons: reasons, Incident: treaty.Hash{id, 1},
		}
		return events.Judged{ID: treaty.Hash{id}, Verdict: v}
	}
	superseded, later := verdict(1, 37_2e6, treaty.ClassMortar, treaty.Breach),
		verdict(2, 37_2e6, treaty.ClassMortar, treaty.NoBreach, treaty.ReasonNotFire)
	later.Verdict.Amends = superseded.ID
	tomorrow := verdict(5, 37_2e6, treaty.ClassMortar, treaty.Breach)
	tomorrow.Verdict.Time = at.Add(treaty.CoverageDay)
	judged := []events.Judged{
		superseded, later, tomorrow,
		verdict(3, 37_3e6, treaty.ClassArtillery, treaty.Breach),                                    // km 22
		verdict(4, 38_9e6, treaty.ClassUndetermined, treaty.Inconclusive, treaty.ReasonCloseToLine), // km 141
	}
	hours := []int{22, 22, 22, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 24}
	got := Covered(a, at, []CoveredClass{{treaty.ClassMortar, hours, []int{0, 0, 0, 0, 2}}, {treaty.ClassArtillery, hours, nil}},
		judged)
	want := []CoveredPieces{
		{treaty.ClassMortar, 0, 30, 22, 0, 0},
		{treaty.ClassMortar, 30, 40, 0, 0, 0},
		{treaty.ClassMortar, 40, 50, 0, 0, 2},
		{treaty.ClassMortar, 50, 140, 0, 0, 0},
		{treaty.ClassMortar, 140, 150, 24, 0, 0},
		{treaty.ClassArtillery, 0, 20, 22, 0, 0},
		{treaty.ClassArtillery, 20, 30, 22, 1, 0},
		{treaty.ClassArtillery, 30, 140, 0, 0, 0},
		{treaty.ClassArtillery, 140, 150, 24, 1, 0},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
	r := &Report{Day: "2026-12-20", Coverage: &Coverage{FoundPercent: 98, FoundDespiteLiars: 95, Rows: got}}
	en, _ := messages.In("en")
	for _, format := range []string{"markdown", "csv"} {
		b, err := r.Write(en, format)
		if text := string(b); err != nil || !strings.Contains(text, "none found, in 22 of 24 hours") ||
			!strings.Contains(text, "no claim; fire too dense to judge in 2 of 24 hours") ||
			!strings.Contains(text, "km 0 to 30") || strings.Contains(strings.ToLower(text), "was quiet") {
			t.Errorf("%s, %v: %s", format, err, text)
		}
	}
}
