package inquiry

import (
	"strings"
	"testing"

	"truceline/node/inquiry/exhibit/analysis"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func at(lat, lon float64) treaty.Position {
	return treaty.Position{LatE7: int64(lat * 1e7), LonE7: int64(lon * 1e7)}
}

func refusedFor(err error, reason string) bool {
	return err == nil && reason == "" || err != nil && reason != "" && strings.Contains(err.Error(), reason)
}

func TestCheckPlace(t *testing.T) {
	subject := analysis.Subject{Area: treaty.Circle{Centre: at(42, 44), RadiusM: 2000}}
	for _, c := range []struct {
		class   treaty.EventClass
		place   treaty.Position
		refusal string
	}{
		{treaty.ClassArtillery, at(42.3, 44), ""},
		{treaty.ClassMortar, at(42.3, 44), "limit for MORTAR"},
		{treaty.ClassMissile, at(45, 44), ""},
		{treaty.ClassMissile, at(44, 42), "swapped"}, // although it is in range
		{treaty.ClassMissile, at(-42, 44), "limit for MISSILE"},
	} {
		err := checkPlace(subject, &treaty.Determination{Class: c.class, Position: c.place})
		if !refusedFor(err, c.refusal) {
			t.Errorf("%s at %s: %v", c.class, c.place, err)
		}
	}
}

func TestCheckClass(t *testing.T) {
	accord := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "2", Text: "No mortar fire.", Act: treaty.ActFire, From: a.Founded,
			Classes: []treaty.EventClass{treaty.ClassMortar},
		})
	}).Net.Accord
	for class, refusal := range map[treaty.EventClass]string{
		treaty.ClassMortar: "", treaty.ClassExplosion: "", treaty.ClassTank: "does not cover",
		treaty.ClassThunder: "does not cover",
	} {
		err := checkClass(accord, &treaty.Determination{Clause: "2", Class: class, Time: accord.Founded})
		if !refusedFor(err, refusal) {
			t.Errorf("%s: %v", class, err)
		}
	}
}

// Under rules 3 the tally takes any sensors' verdict for a source, so the node must refuse what it would miscount.
func TestCheckSources(t *testing.T) {
	desk := &Service{Net: treatytest.NewWith(4, treatytest.Inquiring).Net}
	x := &treaty.InquiryExhibit{File: treaty.Hash{1}, Kind: treaty.ExhibitPhoto}
	for _, c := range []struct {
		outcome treaty.Finding
		party   treaty.Party
		refusal string
	}{
		{treaty.Breach, "B", ""},
		{treaty.Inconclusive, "", ""},
		{treaty.Breach, "A", "no evidence against B"},
		{treaty.NoBreach, "", "no evidence against B"},
	} {
		k := &api.Case{
			Subject:  &api.Verdict{Verdict: &treaty.Verdict{Outcome: c.outcome, Party: c.party, Witnesses: 3}},
			Exhibits: []api.Exhibit{{ID: x.Cite("AUT").ID, Nation: "AUT", InquiryExhibit: x}},
		}
		b := &treaty.Determination{Finding: treaty.Breach, Party: "B", Exhibits: []treaty.CitedExhibit{x.Cite("AUT")}}
		if err := desk.checkSources(k, b); !refusedFor(err, c.refusal) {
			t.Errorf("subject %s %s: %v", c.outcome, c.party, err)
		}
	}
}

// Would catch an officer who names a site's clause for a weapon that cannot reach the site, and is not told.
func TestSiteNotes(t *testing.T) {
	a := treatytest.Accord(4, func(a *treaty.Accord) {
		ring := []treaty.Position{at(47.9, 38), at(47.9, 38.02), at(47.92, 38.02), at(47.9, 38)}
		a.Zones = []treaty.Zone{{ID: "dam", Kind: treaty.ZoneProtected, From: a.Founded, Ring: ring}}
		a.Clauses = append(a.Clauses, treaty.Clause{ID: "1.2.1", Act: treaty.ActFire, Zones: []string{"dam"}})
	})
	for _, c := range []struct {
		clause treaty.ClauseID
		class  treaty.EventClass
		notes  int
	}{{"1.2.1", treaty.ClassArtillery, 0}, {"1.2.1", treaty.ClassMortar, 1}, {"1.2", treaty.ClassMortar, 0}} {
		b := treaty.Determination{Finding: treaty.Breach, Clause: c.clause, Class: c.class, Position: at(48.1, 38)}
		if notes := siteNotes(a, &b); len(notes) != c.notes {
			t.Errorf("%s of clause %s: %q", c.class, c.clause, notes)
		}
	}
}
