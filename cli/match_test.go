package cli_test

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/charmap"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// matchArgs serves a ledger with three verdicts on 2000-01-01 near Robotyne and Verbove, and more far away. It returns
// the arguments of verdict match for it.
func matchArgs(t *testing.T, more int) []string {
	t.Chdir(t.TempDir())
	p := treatytest.NewProven(4)
	var entries [][]byte
	add := func(hour time.Duration, lat, lon float64, party treaty.Party) {
		v := *p.Verdict
		v.Incident, v.Time, v.Class, v.Party = treaty.HashOf(fmt.Append(nil, hour)), treatytest.Founded.Add(24*time.Hour+hour), treaty.ClassMortar, party
		v.Position = treaty.Position{LatE7: int64(lat * 1e7), LonE7: int64(lon * 1e7)}
		if lat < 48 && party != "" { // only a strike confirms or refutes an allegation
			v.Class = treaty.ClassDroneStrike
		}
		if party == "" {
			v.Outcome, v.Clause = treaty.Inconclusive, ""
		}
		entries = append(entries, p.Net.VerdictEntry(&v))
	}
	add(10*time.Hour, 47.44, 35.83, "B")
	add(12*time.Hour, 47.44, 35.83, "A")
	add(14*time.Hour, 47.43, 35.98, "")
	for i := range more {
		add(time.Duration(i)*8*time.Second+1, 49, 38, "A")
	}
	node := ledgerOf(t, p.Fixture, entries, func(_ int, e []byte) []byte { return e })
	return []string{"verdict", "match", "--from", node, "--policy", save(t, "founding.cbor", p.Founding())}
}

// resultsOf returns the column "result" of the CSV output.
func resultsOf(t *testing.T, out string, comma rune) (results []string) {
	r := csv.NewReader(strings.NewReader(strings.TrimPrefix(out, "\ufeff")))
	r.Comma = comma
	rows, err := r.ReadAll()
	if err != nil || len(rows) == 0 {
		t.Fatalf("%v in\n%s", err, out)
	}
	for _, row := range rows[1:] {
		results = append(results, row[slices.Index(rows[0], "result")])
	}
	return results
}

// Would catch a file of answers that confirms a row without saying that its party was not read, or that the hit was
// elsewhere.
func TestAnswersStateTheirLimits(t *testing.T) {
	args := matchArgs(t, 0)
	list := save(t, "list.csv", []byte("time,lat,lon,culprit as told\n2000-01-01 10:00 UTC,47.46,35.83,A\n"))
	contains(t, exits(t, 0, append(args, list)...), ",confirmed,", "the party was not compared", "a place 2.2 km away")
}

// Would catch an allegation that is confirmed against the wrong party, time or weapon, a local time that is read as
// UTC, a spreadsheet's export that cannot be read, and a bad row that prevents answers to the others.
func TestVerdictMatch(t *testing.T) {
	fullset.InCI(t)
	args := matchArgs(t, 0)
	want := []string{"confirmed", "attributed to the other party", "seen but undecided", "seen but undecided", "not found"}
	rows := [][]string{
		{"Дата", "Час", "Населений пункт", "Вид зброї", "Сторона"},
		{"01.01.2000", "12:05", "с. Роботине", "FPV drone", "B"},
		{"01.01.2000", "13:30-14:30", "Robotyne", "", "Southern side"},
		{"01.01.2000", "16:00", "47.43, 35.98", "mortar", "B"},
		{"01.01.2000", "12:05", "Robotyne", "міномет 120 мм", "B"},
		{"01.01.2000", "20:00", "Robotyne", "mortar", "B"},
	}
	var text string
	book := excelize.NewFile()
	for i, row := range rows {
		text += strings.Join(row, ";") + "\r\n"
		cells := []any{row[0], row[1], row[2], row[3], row[4]}
		if i == 1 {
			cells[0], cells[1] = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), (12+5.0/60)/24
		}
		if err := book.SetSheetRow("Sheet1", fmt.Sprint("A", i+3), &cells); err != nil {
			t.Fatal(err)
		}
	}
	windows, err := charmap.Windows1251.NewEncoder().String(text)
	if err = errors.Join(err, book.SaveAs("list.xlsx")); err != nil {
		t.Fatal(err)
	}
	utf8 := save(t, "list.csv", []byte("\ufeff"+text))
	for _, c := range []struct {
		comma rune
		args  []string
	}{
		{';', []string{utf8}}, {',', []string{"list.xlsx"}}, {';', []string{"--encoding", "windows-1251", save(t, "old.csv", []byte(windows))}},
	} {
		code, out, errs := run(t, slices.Concat(args, []string{"--zone", "Europe/Kyiv"}, c.args)...)
		if code != 0 || !slices.Equal(resultsOf(t, out, c.comma), want) || !strings.Contains(out, "near Robotyne (Polohivskyi raion") {
			t.Errorf("%v: exit code %d\n%s%s", c.args, code, out, errs)
		}
	}
	if code, out, errs := run(t, append(args, utf8)...); code != 2 || out != "" || !strings.Contains(errs, "--zone") {
		t.Errorf("without a zone: exit code %d\n%s%s", code, out, errs)
	}
	own := save(t, "own.csv", []byte("when,spot,who,ref\n2000-01-01 13:00 MSK,Hill Farm,the Reds,7\n"))
	contains(t, exits(t, 0, append(args, own, "--column", "place=spot", "--column", "accused=who", "--party", "B=The Reds",
		"--places", save(t, "places.csv", []byte("name,lat,lon,height\nHill Farm,47.44,35.83,90\n")))...),
		",confirmed,", `Ignored: "ref"`, `ignored: the column "height"`)
	late := save(t, "late.csv", []byte("date,place\n03/04/2100,Robotyne\n"))
	contains(t, exits(t, 0, append(args, late, "--zone", "UTC", "--dates", "day-first")...),
		"may change: 1", "the ledger ends at")
	bad := save(t, "bad.csv", []byte("time,place,side\n2000-01-01T10:00:00Z,=Atlantis\n03/04/2000,Robotyne\n2000-01-01T05:00:00-05:00,Robotyne,B\n"))
	code, out, errs := run(t, append(args, bad)...)
	if code != 2 || !slices.Equal(resultsOf(t, out, ','), []string{"unreadable", "unreadable", "confirmed"}) || !strings.Contains(out, "'=Atlantis") {
		t.Errorf("bad rows: exit code %d\n%s%s", code, out, errs)
	}
}

// Would catch a long list that loses rows. go test -v prints how long it took.
func TestVerdictMatchOfALongList(t *testing.T) {
	fullset.InCI(t)
	args, list := matchArgs(t, 10_000), []byte("Time (UTC),place,side\n")
	for i := range 15_000 {
		list = fmt.Appendf(list, "2000-01-01 %02d:%02d,Robotyne,B\n", i/60%24, i%60)
	}
	code, out, errs := run(t, append(args, save(t, "list.csv", list))...)
	if results := resultsOf(t, out, ','); code != 0 || len(results) != 15_000 || results[600] != "confirmed" || results[0] != "not found" {
		t.Errorf("exit code %d, %d rows\n%s", code, len(results), errs)
	}
}
