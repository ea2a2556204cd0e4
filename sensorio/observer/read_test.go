package observer

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"truceline/internal/localtime"
	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch an object that is classified as an event because their names share words, and a negated event that
// counts.
func TestClasses(t *testing.T) {
	for s, want := range map[string]treaty.EventClass{
		"undetermined explosions": treaty.ClassExplosion, "a burst and four shots": treaty.ClassBurst,
		"muzzle-flashes": treaty.ClassMuzzleFlash,
		"launched":       treaty.ClassLaunch, "explosions assessed as impacts": treaty.ClassImpact,
		"":                                      treaty.ClassUndetermined,
		"a towed Multiple Launch Rocket System": treaty.ClassVehicle,
		"rounds of a multiple launch rocket system, outgoing": treaty.ClassLaunch,
		"two armored personnel carriers":                      treaty.ClassVehicle, "five personnel": treaty.ClassPerson,
		"launch site, one soldier":      treaty.ClassPerson,
		"incoming (explosion not seen)": treaty.ClassImpact, "impact but no launch": treaty.ClassImpact,
		"explosion without a flare": treaty.ClassExplosion,
		"shot; didn't see a drone":  treaty.ClassUndetermined,
	} {
		if c, _, err := classOf(s, ""); err != nil || c != want {
			t.Errorf("%q: %v, %v, want %v", s, c, err, want)
		}
	}
	for s, want := range map[string]string{
		"no shots": "describes an absence", "an explosion was not heard": "describes an absence",
		"neither outgoing nor incoming": "describes an absence",
		"anti-tank mine":                "names none of", "anti personnel mines": "names none of", "grenade launcher": "names none of",
		"launch pad": "names none of",
		"snapshots":  "names none of",
	} {
		if c, _, err := classOf(s, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v, want %q", s, c, err, want)
		}
	}
}

// Would catch a peaceful activity that is classified as fire because of its wording, and real fire that this caution
// loses.
func TestPeace(t *testing.T) {
	for want, descriptions := range map[treaty.EventClass][]string{
		treaty.ClassUAV: {
			"launch of a quadcopter drone", "a mini-UAV was launched", "soldiers launched two drones", "drone launch",
			"incoming drone", "UAV launching",
			"an unmanned aerial vehicle was launched",
		},
		treaty.ClassUndetermined: {
			"launch of a weather balloon", "a satellite was launched", "fuel tank", "a big septic tank on a truck",
			"tank of diesel", "tyre tracks of a vehicle",
			"photo of a tank", "crater, two weeks old", "an old tank", "controlled explosions",
			"explosion of a gas cylinder", "gas explosion",
			"blasting in a quarry, explosions", "wreck of a tank", "fireworks, explosions of fireworks",
			"incoming phone call", "launch of a boat",
			"tank wreckage", "explosion by sappers", "civilian vehicle", "shots at a wedding", "burst water pipe",
		},
		treaty.ClassLaunch: {
			"launch", "three launches heard to the east", "launch of a rocket", "a missile was launched",
			"rocket launched from a drone", "outgoing mortar rounds",
			"launch seen by a drone", "outgoing explosion", "outgoing artillery fire", "soldiers launched a grenade",
			"outgoing tank fire",
		},
		treaty.ClassImpact: {"incoming", "incoming mortar", "incoming shells near the school", "two fresh craters"},
		treaty.ClassExplosion: {
			"loud explosion near the water tower", "sound of explosions",
			"series of heavy explosions", "explosions of undetermined origin", "mortar explosion",
			"explosion, no thunderstorm", "explosion destroyed a house",
		},
		treaty.ClassVehicle: {
			"a T-72 tank moving west", "column of tanks", "main battle tank", "Georgian tank",
			"tank", "armoured vehicles crossing the bridge",
		},
		treaty.ClassShot:  {"shots of small arms", "single rifle shot", "12 shots"},
		treaty.ClassBurst: {"burst of heavy-machine-gun fire", "bursts"},
	} {
		for _, s := range descriptions {
			if c, _, err := classOf(s, ""); err != nil || c != want {
				t.Errorf("%q: %v, %v, want %v", s, c, err, want)
			}
		}
	}
}

// Would catch an offset that is read as an interval, an interval that is read as an offset, and a guess between them.
func TestHours(t *testing.T) {
	for _, c := range []struct{ date, hours, both, offset, want string }{
		{"2018-09-07", "10:25-05:00", "", "-05:00", "15:25:30 34.6"},
		{"2018-09-07", "10:25-0500", "", "", "15:25:30 34.6"},
		{"2018-09-07", "10:25−05:00", "", "Z", "15:25:30 34.6"},
		{"2018-09-07", "10:25-11:00", "", "-05:00", "15:43:00 624.3"},
		{"2018-09-07", "10:25 to 11:00-05:00", "", "Z", "15:43:00 624.3"},
		{"2018-09-07", "22:00-03:00", "", "+02:00", "22:30:30 5213.6"},
		{"2018-09-07", "22:00 to 03:00", "", "-03:00", "03:30:30 5213.6"},
		{"2018-09-07", "1025", "", "Z", "10:25:30 34.6"},
		{"2018-09-07", "925", "", "Z", "09:25:30 34.6"},
		{"07.09.2018", "1025-1100", "", "Z", "10:43:00 624.3"},
		{"2018/09/07", "10:25:10 pm", "", "Z", "22:25:10.5 30.0"},
		{"", "", "2018-09-07T01:00-03:00", "-03:00", "04:00:30 34.6"},
		{"", "", "2018-09-07 10:25 PM", "Z", "22:25:30 34.6"},
		{"", "", "7 Sep 2018, 10:25 - 11:00", "Z", "10:43:00 624.3"},
		{"2018-09-07", "01:00-03:00", "", "-03:00", "may be an interval"},
		{"2018-09-07", "22:00-04:00", "", "-05:00", "may be an interval"},
		{"2018-09-07", "22:00-03:00", "", "Z", "may be an interval"},
		{"2018-09-07", "22:00-03:00", "", "", "without its offset"},
		{"2018-09-07", "10.25", "", "Z", "is not a time"},
		{"2018-09-07", "2560", "", "Z", "is not a time"},
	} {
		d := decoder
		d.Offset = c.offset
		r := row{
			"observer": "p", "lat": "48", "lon": "38", "observation": "heard", "date": c.date, "time": c.hours,
			"datetime": c.both,
		}
		got, err := d.report(r, 0)
		said := got.Time.Value.Std().Format("15:04:05.999") + fmt.Sprintf(" %.1f", float64(got.Time.SigmaNs)/1e9)
		if err != nil {
			said = err.Error()
		}
		if !strings.Contains(said, c.want) {
			t.Errorf("%+v: %s", c, said)
		}
	}
}

// Would catch a report of this very minute that is taken for one of the future, and one of tomorrow that is not.
func TestThisMinute(t *testing.T) {
	begin := treaty.TimeOf(time.Date(2018, 9, 7, 10, 25, 0, 0, time.UTC))
	at, err := hoursOf("10:25", "Z", false)
	if err != nil {
		t.Fatal(err)
	}
	for after, want := range map[time.Duration]time.Duration{
		-time.Hour: 30 * time.Second, -10 * time.Second: -10 * time.Second, 0: 0, 8 * time.Second: 4 * time.Second,
		time.Minute: 30 * time.Second, time.Hour: 30 * time.Second,
	} {
		q, _, err := eventTime("2018-09-07", at, localtime.Fixed(0), 30*time.Second, begin.Add(after))
		if err != nil || q.Value.Sub(begin) != want {
			t.Errorf("received %s after its beginning: %s after it, %v, want %s", after, q.Value.Sub(begin), err, want)
		}
	}
}

// Would catch a position that is parsed wrongly. The expected grid positions come from GeographicLib's GeoConvert.
func TestPlaces(t *testing.T) {
	for s, want := range map[string]string{
		"48.0123, 37.8015": "48.01230 37.80150 0", "48.0123,37.8015": "48.01230 37.80150 0",
		"48,0123; 37,8015": "48.01230 37.80150 0",
		"48,0123 37,8015":  "48.01230 37.80150 0", "-4.61,-74.08": "-4.61000 -74.08000 0",
		"48.0123N 37.8015E":      "48.01230 37.80150 0",
		"37.8015° E, 48.0123° N": "48.01230 37.80150 0", "N48 00.738 E037 48.090": "48.01230 37.80150 0",
		"48°00′44″N 37°48′05″E": "48.01222 37.80139 0", "48° 0' 44.28\" S, 37° 48' 5.4'' W": "-48.01230 -37.80150 0",
		"48°30'N 37°30'E":    "48.50000 37.50000 1852",
		"18S UJ 23480 06470": "38.88939 -77.03527 1", "18SUJ234064": "38.88920 -77.03561 100",
		"UTM 18N 323480 4306470": "38.88938 -77.03527 0",
		"37U DP 10619 18362":     "48.01230 37.80150 1", "56H LH 34900 52288": "-33.85680 151.21530 1",
		"32V KM 33232 72243": "60.10000 4.20000 1",
		"33X WG 13696 80760": "78.20000 15.59998 1", "33S 300000 6250000": "-33.87139 12.83772 0",
	} {
		p, err := spotOf(s)
		lat, lon := p.Degrees()
		if got := fmt.Sprintf("%.5f %.5f %.0f", lat, lon, p.widthMm/1000); err != nil || got != want {
			t.Errorf("%q: %s, %v, want %s", s, got, err, want)
		}
	}
	for s, want := range map[string]string{
		"": "is not a place", "48.0123": "is not a place", "48 37": "is not a place", "48,0123,37,8015": "is not a place",
		"the mill": "is not a place", "48.5N 37.8N": "other coordinate",
		"48°61'N 37°48'E": "60 minutes", "98.1,37": "latitude", "48.5°30'N 37°48'E": "not decimal degrees",
		"18S UJ 2348 064":  "digits",
		"18S AA 2348 0647": "no square", "18S UJ 234 06470": "digits", "18T UJ 23480 06470": "does not lie in",
		"18S 323480 4306470": "southern hemisphere",
		"61N 323480 4306470": "no such place",
	} {
		if p, err := spotOf(s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %+v, %v, want %q", s, p, err, want)
		}
	}
	for s, want := range map[string]string{
		"37.8E": "other coordinate", "37.8O": "O is east in German",
		"-48S": "not decimal degrees",
	} {
		if _, _, err := degreesE7(s, "NS"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("latitude %q: %v, want %q", s, err, want)
		}
	}
	d := one(t, `p:1,48°30'N,38°30'E,2018-09-07,10:25,,saw,,shot,,,,`)
	if want := math.Hypot(1_852_000/math.Sqrt(12), 100_000); math.Abs(float64(d.Pose.SigmaMm)-want) > 1 {
		t.Errorf("full minutes have a sigma of %d mm, want %f", d.Pose.SigmaMm, want)
	}
}

// Would catch a decimal comma or point that is read as a thousands separator.
func TestNumbers(t *testing.T) {
	for s, want := range map[string][2]int64{
		"1,4-1,6 km": {1_400_000, 1_600_000}, "5.500 km": {4_125_000, 6_875_000},
		"1500 m": {1_125_000, 1_875_000},
	} {
		if lo, hi, err := distance(s); err != nil || lo != want[0] || hi != want[1] {
			t.Errorf("%q: %d, %d, %v", s, lo, hi, err)
		}
	}
	for _, s := range []string{"1.500 m", "1,500 m", "500-1,500 m", "5,,5 km"} {
		if lo, hi, err := distance(s); err == nil {
			t.Errorf("%q: %d, %d", s, lo, hi)
		}
	}
	for _, s := range []string{"1,000", "1.000", "2,5"} {
		if lo, hi, err := count(s); err == nil {
			t.Errorf("%q: %d, %d", s, lo, hi)
		}
	}
}

// decoded decodes a file as a source does, and lists counts and problems by their line.
func decoded(t *testing.T, file string) string {
	t.Helper()
	var out []string
	for c := Cut(strings.NewReader(file)); ; {
		p, err := c.Next()
		if errors.Is(err, io.EOF) {
			return strings.Join(out, " ")
		}
		if err != nil {
			return strings.Join(append(out, err.Error()), " ")
		}
		ds, err := decoder.Decode(sensorio.Raw{Bytes: p.Bytes})
		for _, d := range ds {
			out = append(out, fmt.Sprintf("%d:%d", p.Line, d.Human.CountMax))
		}
		if err != nil {
			out = append(out, fmt.Sprintf("%d:bad", p.Line))
		}
	}
}

// Would catch a row's number that is read as a count of explosions, a lost row, and a table that is read in only one
// file format.
func TestFiles(t *testing.T) {
	const head = "No.,observer,lat,lon,date,time,observation,description\n"
	row := func(no string) string { return no + ",p,48,38,2018-09-07,10:25,heard,explosion\n" }
	for _, c := range []struct{ file, want string }{
		{head + row("1") + row("2") + row("3"), "2:1 3:1 4:1"},
		{head + row("1") + row("15"), "2:1 3:bad"},
		{head + row("57"), "2:bad"},
		{strings.Replace(head, "\n", ",count\n", 1) + strings.Replace(row("57"), "\n", ",4\n", 1), "2:4"},
		{strings.Replace(head, "No.", "count", 1) + row("57"), "2:57"},
		{"№" + strings.TrimPrefix(head, "No.") + row("57"), "2:1"},
		{"Week 36\n\n" + strings.ReplaceAll(head+row("1")+row("2"), ",", ";"), "4:1 5:1"},
		{strings.ReplaceAll(head+row("1")+row("2"), "\n", "\r"), "2:1 3:1"},
		{head + row("\"1") + row("2") + row("3"), "2:bad 3:1 4:1"},
		{head + row("1") + strings.Replace(row("2"), "explosion", "explosion of a 5\" shell", 1), "2:1 3:1"},
		{
			"observer,text,lat,lon,date,time,observation\np 2,\"Far.\nFrom hill 9, west\",48,38,2018-09-07,10:25,heard",
			"2:1",
		},
		{"observer;lat;lon;date;time;observation\np;48,5;38,5;2018-09-07;10:25;heard", "2:1"},
	} {
		if got := decoded(t, c.file); got != c.want {
			t.Errorf("%q: %s, want %s", c.file, got, c.want)
		}
	}
	for file, want := range map[string]string{
		"<html>\n<body>": "it is a web page", "Week 36\n": "there is no header",
		"observer,date,time,lat\nx,y,z,1\n": `"observation" is missing`,
	} {
		if got := decoded(t, file); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %q", file, got, want)
		}
	}
	whole, err := decode(head + row("7") + row("8"))
	if err == nil || len(whole) != 1 || !strings.Contains(err.Error(), "call the column row or count") {
		t.Errorf("as one message: %d, %v", len(whole), err)
	}
}

// Would catch a wrongly decoded character of a Windows code page, and a report that is refused for its long text.
func TestTexts(t *testing.T) {
	const head = "observer,lat,lon,date,time,observation,text\np,48,38,2018-09-07,10:25,heard,"
	d := decoder
	d.CodePage = "windows-1251"
	if ds, err := d.Decode(sensorio.Raw{Bytes: []byte(head + "\xe3\xe0\xf3\xe1\xe8\xf6\xff")}); err != nil || ds[0].Human.Text != "гаубиця" {
		t.Errorf("%+v, %v", ds, err)
	}
	ds, err := decode(head + strings.Repeat("я", 1500))
	if err != nil || !strings.HasSuffix(ds[0].Human.Text, "я…") || len(ds[0].Human.Text) < treaty.MaxText-4 {
		t.Errorf("%+v, %v", ds, err)
	}
}
