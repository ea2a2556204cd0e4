package match

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/events"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an answer that blames the party that was hit, or that rests on one nation's word.
func TestAnswer(t *testing.T) {
	t.Parallel()
	net, noon := treatytest.New(4).Net, treatytest.Founded.Add(12*time.Hour)
	net.Accord.Clauses = append(net.Accord.Clauses, treaty.Clause{ID: "2", Act: treaty.ActPresence})
	north := func(km float64) treaty.Position { return svgmap.Degrees(48+km/111.2, 38) } // A holds the north
	type results = [3]Result
	type verdicts = []*treaty.Verdict
	event := func(class treaty.EventClass, party treaty.Party, km float64, reasons ...treaty.Reason) *treaty.Verdict {
		v := &treaty.Verdict{
			Outcome: treaty.Inconclusive, Class: class, Time: noon, Position: north(km), Attesters: net.Nations(),
			Reasons: reasons,
		}
		if party != "" {
			v.Outcome, v.Party, v.Clause = treaty.Breach, party, "1"
		}
		return v
	}
	gun := func(party treaty.Party, km float64) *treaty.Verdict { return event(treaty.ClassArtillery, party, km) }
	impact := func(reasons ...treaty.Reason) *treaty.Verdict { return event(treaty.ClassImpact, "", 2, reasons...) }
	missile := func(party treaty.Party, km float64) *treaty.Verdict {
		v := event(treaty.ClassImpact, party, km)
		v.Flight = &treaty.Flight{Act: treaty.ActStrike, Kind: treaty.FlightMissile}
		return v
	}
	parked, unanswered := gun("B", -1), impact(treaty.ReasonDeadline)
	parked.Clause, unanswered.Attesters = "2", net.Nations()[:1]
	craters := gun("B", 2)
	craters.Basis = treaty.BasisInquiry
	presumed := missile("B", 2)
	presumed.Basis = treaty.BasisPresumed
	// barrage returns three rounds of a gun, and their impacts at the alleged place.
	barrage := func(class treaty.EventClass) (all verdicts) {
		for i := range time.Duration(3) {
			shot, hit := event(class, "B", -8), impact()
			shot.Time, hit.Time = noon.Add(i*50*time.Second), noon.Add((i*50+30)*time.Second)
			all = append(all, shot, hit)
		}
		return all
	}
	// The alleged place is 2 km inside A's side. want has the results if A, B and nobody is accused.
	for name, c := range map[string]struct {
		ledger verdicts
		want   results
	}{
		"a gun just across the line": {verdicts{gun("B", -1)}, results{NotFound, FiredFrom, FiredFrom}},
		"a far gun":                  {verdicts{gun("B", -20)}, results{NotFound, NotFound, NotFound}},
		"the holder's gun there":     {verdicts{gun("A", 3)}, results{FiredFrom, NotFound, FiredFrom}},
		"an impact":                  {verdicts{impact(), gun("A", 3)}, results{Undecided, Undecided, Undecided}},
		"a barrage":                  {barrage(treaty.ClassArtillery), results{ProbablyOther, Probable, Probable}},
		"a gun that radar found":     {barrage(treaty.ClassLaunch), results{ProbablyOther, Probable, Probable}},
		"a mortar's barrage":         {barrage(treaty.ClassMortar), results{ProbablyOther, Undecided, Undecided}},
		"a presumed strike":          {verdicts{presumed}, results{ProbablyOther, Presumed, Presumed}},
		"an inquiry":                 {verdicts{craters}, results{OtherParty, Confirmed, Confirmed}},
		"a strike":                   {verdicts{missile("B", 2)}, results{OtherParty, Confirmed, Confirmed}},
		"the holder's strike across": {verdicts{missile("A", -1)}, results{NotFound, NotFound, NotFound}},
		"a gun that did not fire":    {verdicts{parked}, results{NotFound, Undecided, Undecided}},
		"another weapon":             {verdicts{event(treaty.ClassMortar, "B", -1)}, results{NotFound, NotFound, NotFound}},
		"one nation's word": {
			verdicts{impact(treaty.ReasonNotConfirmed), impact(treaty.ReasonSingleNation), unanswered},
			results{NotFound, NotFound, NotFound},
		},
	} {
		var standing []events.Judged
		for i, v := range c.ledger {
			v.Incident = treaty.Hash{byte(i + 1), 1}
			standing = append(standing, events.Judged{ID: treaty.Hash{byte(i + 1)}, Verdict: v})
		}
		for i, accused := range []treaty.Party{"A", "B", ""} {
			a := &Allegation{noon, noon, []Place{{Position: north(2)}}, []string{"artillery", "missile"}, accused}
			got := New(net).Answer(a, events.Join(standing))
			if got.Result != c.want[i] {
				t.Errorf("%s, accused %q: %s, want %s", name, accused, got.Result, c.want[i])
			}
			if (got.Result == Probable) && got.Fire() != standing[0].ID {
				t.Errorf("%s, accused %q: %+v", name, accused, got)
			}
			if name == "the holder's gun there" && accused == "B" && got.Caveat != OtherFire {
				t.Errorf("%s, accused %q: the answer does not mention it", name, accused)
			}
			a.Places = append(a.Places, Place{Position: north(200)})
			if got := New(net).Answer(a, events.Join(standing)); (got.Result == Ambiguous) != (c.want[i] != NotFound) {
				t.Errorf("%s, accused %q, with a namesake: %s", name, accused, got.Result)
			}
		}
	}
}

// Would catch a namesake that is chosen against the stated region, or without saying so.
func TestResolve(t *testing.T) {
	t.Parallel()
	accord := treatytest.Accord(4, nil)
	for _, c := range []struct {
		address Address
		several bool
		want    string
	}{
		{Address{Name: "г. Авдеевка"}, false, "Avdiivka (Pokrovskyi"},
		{Address{Name: "Avdiivka"}, false, "left out"},
		{Address{Name: "Avdiivka", Oblast: "Chernihiv"}, true, "UA74"},
		{Address{Name: "Avdiivka", Raion: "Sosnytskyi"}, true, "not a known raion"},
		{Address{Name: "Rabotino"}, false, "Robotyne"},
		{Address{Name: "село Клещеевка, Бахмутский район, ДНР"}, false, "Klishchiivka"},
		{Address{Name: "Андреевка"}, true, "Andriivka"},
		{Address{Name: "Orikhiv (Polohivskyi raion, UA2310017001)"}, false, "Orikhiv"},
		{Address{Name: "Avdiivka Chernihiv oblast"}, true, "UA74"},
		{Address{Name: "Часів Яр Бахмутського району Донецької області"}, false, "Chasiv Yar"},
		{Address{Name: "Robotyne Zaporizhzhia"}, false, "Robotyne"},
		{Address{Name: "Robotyne Sumy oblast"}, false, "no settlement"},
		{Address{Name: "Robotyne (Sumy oblast)"}, false, "no settlement"},
		{Address{Name: "Robotyne", Oblast: "Belgorod"}, false, "no settlement"},
		{Address{Name: "Shebekino", Oblast: "Belgorod"}, false, "Shebekino (50."},
		{Address{}, false, "no settlement"},
	} {
		places, notes, err := Resolve(accord, nil, c.address, accord.Founded)
		got := strings.Join(append((&Allegation{Places: places}).Names(), English(notes)...), "; ")
		if err != nil {
			got = err.Error()
		}
		if len(places) > 1 != c.several || !strings.Contains(got, c.want) {
			t.Errorf("%v: %s", c.address, got)
		}
	}
}

// Would catch a second place that is taken for a region, and a region whose main town confirms the allegation.
func TestSeveralPlaces(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	net, noon := treatytest.New(4).Net, treatytest.Founded.Add(12*time.Hour)
	for _, c := range []struct {
		named, hit string
		want       Result
	}{
		{"Robotyne, Huliaipole", "Robotyne", Confirmed},
		{"Bakhmut, Chasiv Yar", "Chasiv Yar", Confirmed},
		{"с. Роботине та м. Бахмут", "Bakhmut", Confirmed},
		{"Robotyne (Polohy raion); Chasiv Yar, Donetsk oblast", "Chasiv Yar", Confirmed},
		{"Robotyne / Chasiv Yar", "Pokrovsk", NotFound},
		{"Chasiv Yar, Bakhmut", "Bakhmut", NotFound},
		{"Soledar, Chasiv Yar, Bakhmut", "Bakhmut", Confirmed},
		{"Соледар, Часів Яр, Бахмут, Донецька область", "Bakhmut", Confirmed},
		{"Soledar, Bakhmut and Chasiv Yar", "Bakhmut", Confirmed},
		{"Soledar, Chasiv Yar, Bakhmut raion", "Bakhmut", NotFound},
		{"Robotyne, Polohy; Chasiv Yar, Bakhmut", "Bakhmut", NotFound},
		{"Robotyne; Chasiv Yar, Bakhmut", "Bakhmut", Ambiguous},
		{"Soledar, Chasiv Yar, Donetsk", "Chasiv Yar", Confirmed},
		{"Robotyne, Orikhiv, Zaporizhzhia", "Zaporizhzhia", Ambiguous},
		{"Chasiv Yar, Donetsk, Ukraine", "Chasiv Yar", Confirmed},
		{"Shebekino, Belgorod", "Shebekino", Confirmed},
		{"Shebekino, Belgorod", "Belgorod", Ambiguous},
	} {
		places, _, err := Resolve(net.Accord, nil, Address{Name: c.named}, noon)
		hit, _, errHit := Resolve(net.Accord, nil, Address{Name: c.hit}, noon)
		if err != nil || errHit != nil {
			t.Fatal(c.named, err, errHit)
		}
		strike := &treaty.Verdict{
			Outcome: treaty.Breach, Party: "B", Clause: "1", Class: treaty.ClassDroneStrike, Time: noon,
			Position: hit[0].Position,
		}
		a := &Allegation{From: noon, Until: noon, Places: places, Accused: "B"}
		if got := New(net).Answer(a, events.Join([]events.Judged{{ID: treaty.Hash{1}, Verdict: strike}})); got.Result != c.want {
			t.Errorf("%s, with a strike on %s: %s, want %s (%v)", c.named, c.hit, got.Result, c.want, a.Names())
		}
	}
}

// Would catch an answer that names only the corrections at the first of several places.
func TestCorrectionsOfAllPlaces(t *testing.T) {
	t.Parallel()
	net, noon := treatytest.New(4).Net, treatytest.Founded.Add(12*time.Hour)
	other, hit := svgmap.Degrees(48.02, 37.5), svgmap.Degrees(48.02, 38)
	breach := treaty.Verdict{
		Outcome: treaty.Breach, Party: "B", Class: treaty.ClassArtillery, Time: noon, Position: hit,
		Attesters: net.Nations(),
	}
	withdrawal := breach
	withdrawal.Outcome, withdrawal.Party, withdrawal.Withdrawn = treaty.Inconclusive, "", true
	withdrawal.Amends, withdrawal.LedgerTime = treaty.Hash{1}, noon
	blast := treaty.Verdict{
		Outcome: treaty.Inconclusive, Class: treaty.ClassImpact, Time: noon, Position: other, Attesters: net.Nations(),
	}
	list := events.Join([]events.Judged{
		{ID: treaty.Hash{1}, Verdict: &breach},
		{ID: treaty.Hash{2}, Verdict: &withdrawal},
		{ID: treaty.Hash{3}, Verdict: &blast},
	})
	for mention := range 2 { // a namesake, and a second place
		places := []Place{{Position: other}, {Position: hit, mention: mention}}
		if got := New(net).Answer(&Allegation{From: noon, Until: noon, Places: places}, list); len(got.Corrections) != 1 {
			t.Errorf("mention %d: %q has the corrections %+v", mention, got.Result, got.Corrections)
		}
	}
}
