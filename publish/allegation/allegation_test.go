package allegation

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"truceline/internal/localtime"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var accord = treatytest.Accord(4, nil)

// describe returns a line for each row of a list, and the explanation of its columns. Local time is UTC+1.
func describe(list string, chosen map[string]string) string {
	table, err := Read([]byte(list), "", chosen)
	if err != nil {
		return err.Error()
	}
	r := &Reader{
		Table: table, Accord: accord, Zone: localtime.Fixed(time.Hour), Aliases: map[string]treaty.Party{"Russia": "B"},
	}
	var b strings.Builder
	for _, row := range table.Rows {
		a, notes, err := r.Allegation(row)
		if err != nil {
			fmt.Fprintln(&b, err)
			continue
		}
		fmt.Fprintf(&b, "%s-%s %v by %q %v\n", a.From.Std().Format("Jan2 15:04"), a.Until.Std().Format("Jan2 15:04"),
			a.Kinds, a.Accused, notes)
	}
	return b.String() + strings.Join(append(table.Explain(), table.Skipped...), "\n")
}

// Would catch a victim's column that is read as the accused, and a metadata column that is read as the column it
// describes.
func TestHeadings(t *testing.T) {
	t.Parallel()
	for want, headings := range map[string]string{
		"accused":  "Attacker|Responsible party|Attacked by|Firing side|Сторона-нарушитель|Side|attributed_to",
		"victim":   "Party affected|Side (victim)|Пострадавшая сторона|Targeted party",
		"kind":     "Weapon system|Type of weapon|Вид зброї|Type d'arme|Munitions used",
		"time":     "Date/Time|time_utc|Local time|Время (МСК)|Time (hh:mm)|Kyiv time",
		"zone":     "Time zone|UTC offset|Часовой пояс",
		"place":    "Village or town|Target location|Населений пункт",
		"end-time": "End time",
		"":         "Reporting party|Side hit|Reported by|date_prec|Location type|Type of damage|Zone|side_b|",
	} {
		for heading := range strings.SplitSeq(headings, "|") {
			if got, _ := roleOf(heading); got != want {
				t.Errorf("%q is %q, want %q", heading, got, want)
			}
		}
	}
}

const (
	acledHeader = "event_date,sub_event_type,actor1,location,geo_precision,time_precision,timestamp\n"
	ucdpHeader  = "type_of_violence,side_a,where_prec,where_coordinates,date_start,date_end\n"
	viinaHeader = "event_id,date,time,asciiname,GEO_PRECISION,a_rus_init_b,a_ukr_init_b,t_uav_b\n"
)

var lists = [][2]string{
	{"time,place\n5.7.2027 9:00,Bakhmut", "Jul5 08:00-Jul5 08:00"},
	{"time (UTC+3),place\n5 липня 2027 9:00,Bakhmut", "Jul5 06:00"},
	{"Час (за Києвом);місце\nJuly 5, 2027 9:00 pm;Bakhmut", "Jul5 18:00"},
	{"time_utc,tz,place\n05-Jul-27 9:00,Asia/Seoul,Bakhmut", "Jul5 00:00"},
	{"time,place\n2027-07-05 23:30-00:30 МСК,Bakhmut", "Jul5 20:30-Jul5 21:30"},
	{"time,place\n2027-07-05T09:00-04:00,Bakhmut", "Jul5 13:00-Jul5 13:00"},
	{"date,start,end,place\n2027-07-05 00:00:00,23:00,02:00,Bakhmut", "Jul5 22:00-Jul6 01:00"},
	{"time (IST),place\n2027-07-05 9:00,Bakhmut", `"IST" is not a known`},
	{"time,place\n2027-07-05 29:00,Bakhmut", "is not a time"},
	{"date,place,victim,colour\n2027-07-05,Bakhmut,Northern side,red", `by "B"`},
	{"date,place,victim,colour\n2027-07-05,Bakhmut,a farm,red", `Ignored: "colour"`},
	{"date,place,victim,side\n2027-07-05,Bakhmut,A,A", "both the accused and the victim"},
	{"date,place,side\n2027-07-05,Bakhmut,Freedom of Russia Legion", "is not a party"},
	{"date,place,arms\n2027-07-05,Bakhmut,mortar shelling and FPV + sling", `[drone mortar] by "" ["sling" is not`},
	{"date,place,arms\n2027-07-05,Bakhmut,anti-tank mine", "not a known kind"},
	{"date,place,arms\n2027-07-05,Bakhmut,БМ-21 \"Град\"", "[artillery]"},
	{"text,date,place\r\n\"one\r\na, b, c, d\",2027-07-05,Bakhmut", "Jul4 23:00-Jul5 22:59"},
	{"text,date,place\n\"stray,2027-07-01,Bakhmut\n\"a\",2027-07-05,Bakhmut", "write it twice within a quoted text\nJul4 23:00"},
	{"date,text,place\n2027-07-05,\"2 shells\nAt 9:10, 1 more\",Bakhmut", "Jul4 23:00-Jul5 22:59"},
	{"date,place,text\n2027-07-05,Bakhmut\x00,a barn\x00", "Jul4 23:00-Jul5 22:59"},
	{"\x14\x04\x30\x04\x42\x04\x30\x04;\x00\x27\x04\x30\x04\x41\x04\r\x00\n\x00", "save it as UTF-8"},
	{"date,place\n2027-07-05,Andriivka, Sumy oblast", "3 cells and the header 2"},
	{"All times MSK\ndate\tarms\tplace\n2027-07-05\t\tBakhmut", `the title "All times MSK"`},
	{acledHeader + "2027-07-05,Air/drone strike,Military Forces of Russia (2000-) Air Force,Bakhmut", `missile] by "B"`},
	{acledHeader + "2027-07-05,Armed clash,Military Forces of Russia (2000-),Bakhmut,1,2", `[] by "" [the list knows`},
	{acledHeader + "2027-07-05,Attack,Unidentified Armed Group (Russia),Bakhmut", `by ""`},
	{acledHeader + "2027-07-05,Peaceful protest,Protesters,Bakhmut", ErrOutOfScope.Error()},
	{acledHeader + "2027-07-05,Air/drone strike,B,Bakhmut,3", ErrRegionOnly.Error()},
	{ucdpHeader + "1,Government of Russia,1,Bakhmut town,2027-07-05,2027-07-06 00:00:00.000", `-Jul6 22:59 [] by ""`},
	{ucdpHeader + "3,Government of Russia,1,Bakhmut town,2027-07-05,2027-07-05", `by "B"`},
	{ucdpHeader + "1,B,4,Donetsk oblast,2027-07-05,2027-07-05", ErrRegionOnly.Error()},
	{viinaHeader + "1,20270705,09:00,Bakhmut,ADM3,1,0,1", `Jul4 08:00-Jul5 08:00 [drone] by "B"`},
	{viinaHeader + "1,20270705,09:00,Donetsk,ADM1", ErrRegionOnly.Error()},
	{viinaHeader + "1,20270705,00:00,Bakhmut,ADM3,1.0,0.0,TRUE", `Jul3 23:00-Jul5 22:59 [drone] by "B"`},
	{"event_id_1pd,date,asciiname,GEO_PRECISION,a_rus_init_b\n1,20270705,Bakhmut,ADM3,1", `by "B"`},
	{"date,asciiname,a_rus_init_b,a_ukr_init_b\n20270705,Bakhmut,1,0", `by "B"`},
	{"event_id,date,asciiname,GEO_PRECISION,t_airalert_b\n1,20270705,Bakhmut,ADM3,1", ErrOutOfScope.Error()},
	{ucdpHeader + "1,B,1,Bakhmut,7/15/2027 12:00:00 AM,7/15/2027 12:00:00 AM", "Jul14 23:00-Jul15 22:59"},
	{"date,place\n2027-07-05T00:00:00.000Z,Bakhmut", "Jul5 00:00-Jul5 23:59"},
	{"time,place\n2027-07-05 00:00,Bakhmut\n2027-07-07 12:00 AM,Bakhmut", "Jul6 23:00-Jul7 22:59"},
	{"time,place\n2027-07-05 00:00,Bakhmut\n2027-07-07 00:10,Bakhmut", "Jul4 23:00-Jul4 23:00"},
	{"date,time,place\n2027-07-05,00:00,Bakhmut\n2027-07-07,0:00,Bakhmut", "Jul6 23:00-Jul7 22:59"},
	{"date,place\n05/07/2027,Bakhmut\n25/08/2027,Bakhmut", "Jul4 23:00"},
	{"date,place\n07-05-2027,Bakhmut\n08-25-2027,Bakhmut", "Jul4 23:00"},
	{"date,end date,place\n7/5/2027,7/15/2027,Bakhmut", "Jul4 23:00-Jul15"},
	{"date,place\n05/07/2027,Bakhmut\n25/08/2027,Bakhmut\n08/25/2027,Bakhmut", "the day or the month first"},
}

// Would catch a time zone, weapon, party or limit of precision that is silently dropped.
func TestLists(t *testing.T) {
	t.Parallel()
	for _, c := range lists {
		if got := describe(c[0], nil); !strings.Contains(got, c[1]) {
			t.Errorf("%s\nwant %s in:\n%s", c[0], c[1], got)
		}
	}
	const list = "date,spot,side\n2027-07-05,Bakhmut,A"
	for want, chosen := range map[string]map[string]string{
		`by "B"`: {"place": "Spot", "victim": "side"}, `Ignored: "side"`: {"place": "spot", "accused": ""},
		`no column is headed "site"`: {"place": "site"}, "the header needs": nil,
	} {
		if got := describe(list, chosen); !strings.Contains(got, want) {
			t.Errorf("%v: want %s in:\n%s", chosen, want, got)
		}
	}
}

// Would catch a merged cell that applies only to its first row, an eight-digit date that is read as an Excel serial
// number, and a list that is refused because of a wide summary beside it.
func TestWorkbook(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	_, err := f.NewSheet("By day")
	err = errors.Join(err, f.SetCellInt("By day", "ZZ1", 7),
		f.SetSheetRow("Sheet1", "A1", &[]any{"date", "place", "accused"}),
		f.SetSheetRow("Sheet1", "A2", &[]any{20270705, "Bakhmut", "B"}),
		f.SetSheetRow("Sheet1", "A3", &[]any{20270706, "Bakhmut"}), f.MergeCell("Sheet1", "C2", "C3"))
	b, errWrite := f.WriteToBuffer()
	if err != nil || errWrite != nil {
		t.Fatal(err, errWrite)
	}
	if got := describe(b.String(), nil); !strings.Contains(got, `Jul6 22:59 [] by "B"`) {
		t.Error(got)
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range lists {
		f.Add(c[0])
	}
	f.Fuzz(func(_ *testing.T, list string) { describe(list, nil) })
}
