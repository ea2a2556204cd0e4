package analysis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/node/inquiry/exhibit"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var noon = treatytest.Founded.Add(30 * 24 * time.Hour)

// north returns a place north of the line, where A holds the ground.
func north(km float64) treaty.Position {
	return ground.Shifted(treaty.Position{LatE7: 48e7, LonE7: 38e7}, 0, km*1000, 0)
}

// inquiryAt returns an inquiry under an accord that, since the previous day, bans guns of 100 mm or more within 25 km
// of the line.
func inquiryAt(km float64, exhibits ...Exhibit) Input {
	net := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Policy.Rules = 2
		a.Weapons = []treaty.Weapon{{ID: "g", Name: "guns", Classes: []treaty.EventClass{treaty.ClassArtillery}, FromMm: 100}}
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "2", Text: "Withdrawal.", Act: treaty.ActPresence, Weapons: []string{"g"}, WithinMm: 25e6, Severity: 3,
			From: noon.Add(-24 * time.Hour),
		}, treaty.Clause{ID: "3", Text: "No strikes.", Act: treaty.ActStrike, Severity: 5, From: a.Founded})
	}).Net
	area := treaty.Circle{Centre: north(km), RadiusM: 500}
	return Input{Net: net, Subject: Subject{area, noon, noon}, Exhibits: exhibits}
}

func file(content string) Exhibit {
	hash := treaty.HashOf([]byte(content))
	return Exhibit{
		ID: hash, InquiryExhibit: &treaty.InquiryExhibit{File: hash, Name: "file"},
		Content: exhibit.Read(strings.NewReader(content), int64(len(content))),
	}
}

// expect looks for texts in the report. A text that begins with ! must be absent.
func expect(t *testing.T, in Input, texts ...string) {
	t.Helper()
	got := strings.Join(Analyse(in).Lines(), "\n")
	for _, text := range texts {
		if part, absent := strings.CutPrefix(text, "!"); strings.Contains(got, part) == absent {
			t.Errorf("want %q in:\n%s", text, got)
		}
	}
}

func TestCrossingsAndNearbyVerdicts(t *testing.T) {
	in := inquiryAt(-150)
	add := func(km float64, before time.Duration, f *treaty.Flight) treaty.Hash {
		id := treaty.Hash{byte(len(in.Verdicts) + 1)}
		v := &treaty.Verdict{Time: noon.Add(-before), Position: north(km), Flight: f}
		in.Verdicts = append(in.Verdicts, Verdict{id, v})
		return id
	}
	cross := func(kind treaty.FlightKind, from treaty.Party, before time.Duration) treaty.Hash {
		return add(0, before, &treaty.Flight{Act: treaty.ActPassage, Kind: kind, CameFrom: from})
	}
	cross(treaty.FlightMissile, "A", 3*time.Minute)
	cross(treaty.FlightDrone, "A", 5*time.Hour)
	cross(treaty.FlightWingedDrone, "B", time.Hour) // it may have turned back
	cross(treaty.FlightUnknown, "", time.Hour)
	cross(treaty.FlightWingedDrone, "A", 3*time.Minute) // too slow
	cross(treaty.FlightSmallDrone, "A", time.Hour)      // out of range
	cross(treaty.FlightGlideBomb, "A", time.Hour)       // it would have landed long before
	cross(treaty.FlightMissile, "A", -time.Minute)      // after the blast
	add(-3, time.Hour, &treaty.Flight{Act: treaty.ActStrike, Passage: cross(treaty.FlightMissile, "A", time.Hour)})
	add(-145, -10*time.Minute, nil)
	add(-150, 2*time.Hour, nil)
	expect(t, in, "2 from A's ground, 1 from B's, 1 from elsewhere", "1 more ended", "one hour: 1.", "5.0 km away")
}

// Would catch a breach that is stated although calibre, side or time leave it open.
func TestObjects(t *testing.T) {
	for row, want := range map[string]string{
		"48.1,38,D-30":      "122 mm, on A's ground, 11.1 km from the line, breaches clause 2.",
		"47.9,38,D-30":      "on B's ground, 11.1 km from the line, breaches clause 2.",
		"48.3,38,D-30":      "breaches no clause",
		"48.1,38,85 mm gun": "breaches no clause",
		"48.1,38,howitzer":  "line, may breach clause 2.",
		"48.0001,38,D-30":   "either party's ground, 0.0 km from the line, may breach",
		"48.1,38,decoy":     "!breach",
	} {
		expect(t, inquiryAt(11, file("lat,lon,class\n"+row)), want)
	}
	expect(t, inquiryAt(11, file("lat,lon,class,status\n48.1,38,D-30,Probably a decoy")), "line, may breach clause 2")
	expect(t, inquiryAt(11, file("lat,lon,class,real\n48.1,38,D-30,false")), "not used: real")
	scene, marks := file("scene"), file("lat,lon,class\n48.1,38,D-30")
	scene.From, marks.DerivedFrom = noon.Add(-72*time.Hour), []treaty.Hash{scene.File}
	expect(t, inquiryAt(11, scene, marks), "breaches no clause", "3 days before")
	scene.Until = noon
	expect(t, inquiryAt(11, scene, marks), "line, may breach clause 2")
}

func TestCraters(t *testing.T) {
	const header = "lat,lon,back_azimuth,weapon\n"
	expect(t, inquiryAt(-1, file(header+"47.99,38,0,\n47.99,38,,\n47.99,38,180,missile")),
		"1 of the 3 craters in file: over 99 % on A's ground, under 1 % on B's.", "error of 5°: 1")
	expect(t, inquiryAt(-1, file(header+"47.995,38,0,mortar")), "over 99 % on A's ground, under 1 % on B's")
	expect(t, inquiryAt(-11, file(header+"47.9,38,0,mortar")), ": 0 % on A's ground, 100 % on B's")
}

func TestWarnings(t *testing.T) {
	scene := func(ring string) Exhibit {
		return file(fmt.Sprintf(`{"type":"Feature","stac_version":"1.0.0","properties":{"datetime":%q},
			"geometry":{"type":"Polygon","coordinates":[[%s]]}}`, noon, ring))
	}
	covering := scene("[37,47],[39,47],[38,49]")
	expect(t, inquiryAt(0, covering, scene("[38.004,47],[39,47],[38.004,49]")), "!check")
	expect(t, inquiryAt(0, scene("[37,47],[39,47],[39,48.8]")), "does not cover")
	expect(t, inquiryAt(0, scene("[-143,-47],[-141,-47],[-142,-49.5]")), "does not cover")
	again := covering
	again.AlsoIn, again.Content = []treaty.Hash{{0xab}}, nil
	expect(t, inquiryAt(0, covering, again), "filed in inquiry ab", "not count as a second source", "not here")
	mislabelled := file("lat,lon,time\n49,38,1994-07-01T00:00Z")
	mislabelled.From, mislabelled.Position = noon, new(north(0))
	expect(t, inquiryAt(0, mislabelled), "days before", "111 km outside")
}

// Would catch a gun that counts at the inquiry's time although the analyst has dated it earlier.
func TestDatesOfObjects(t *testing.T) {
	const sure, unsure = "line, breaches clause 2", "line, may breach clause 2"
	today, old := noon.Std(), noon.Std().AddDate(0, 0, -3)
	layouts := []string{"2006-01-02", "2006/01/02 15:04", "02.01.2006", "2.1.06", "2 Jan 2006", "Jan 2, 2006"}
	for _, layout := range layouts {
		for _, column := range []string{"date", "ImageDate", "note", "source"} {
			table := "lat,lon,class," + column + "\n48.1,38,D-30,%q"
			expect(t, inquiryAt(11, file(fmt.Sprintf(table, today.Format(layout)))), sure)
			expect(t, inquiryAt(11, file(fmt.Sprintf(table, old.Format(layout)))), unsure, old.Format(layout))
		}
	}
	const point = "<Point><coordinates>38,48.1</coordinates></Point>"
	span := "<TimeSpan><begin>" + old.Format(time.RFC3339) + "</begin></TimeSpan>"
	for _, content := range []string{
		"lat,lon,class,date\n48.1,38,D-30,last spring",
		"<kml><Placemark><name>D-30</name>" + span + point + "</Placemark></kml>",
		"<kml><Folder>" + span + "<Placemark><name>D-30</name>" + point + "</Placemark></Folder></kml>",
	} {
		expect(t, inquiryAt(11, file(content)), unsure)
	}
}
