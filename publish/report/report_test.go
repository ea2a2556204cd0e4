package report

import (
	"encoding/csv"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var day = time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)

// accord has the stretches west and east, and a line along the 48th parallel.
func accord() *treaty.Accord {
	a := treatytest.NewWith(4, treatytest.Consulting).Net.Accord
	for i := range a.Lines {
		a.Lines[i].From, a.Lines[i].Until = 1, 0
	}
	return a
}

// acts returns verdicts on random acts around the week that ends on day. Some supersede others, or leave them standing.
func acts(a *treaty.Accord, r *rand.Rand) (out []events.Judged) {
	line := a.Lines[0].Vertices
	for i := range 60 {
		v := &treaty.Verdict{
			Time: treaty.Time(day.Add(time.Duration(r.IntN(9*24*4)-7*24*4)*treaty.Quarter +
				time.Duration(r.IntN(2))*7*time.Minute).UnixNano()),
			Position: line[r.IntN(len(line))], Outcome: treaty.Finding(1 + r.IntN(3)),
			Class: treaty.ClassArtillery + treaty.EventClass(r.IntN(2)),
		}
		switch v.Outcome {
		case treaty.Breach:
			v.Party, v.Clause = a.Parties[r.IntN(2)].Code, a.Clauses[r.IntN(len(a.Clauses))].ID
		case treaty.Inconclusive:
			v.Reasons = []treaty.Reason{treaty.Reason(1 + r.IntN(3)), treaty.ReasonPoorFit}
		}
		if i > 0 && r.IntN(5) == 0 {
			v.Amends = out[r.IntN(i)].ID
		}
		out = append(out, events.Judged{ID: treaty.HashOf([]byte{byte(i)}), Verdict: v})
		if v.Outcome == treaty.Inconclusive && r.IntN(4) == 0 {
			out[i].YieldsTo = treaty.Hash{1}
		}
	}
	return out
}

// earlierRows returns the rows of the reports on the six days before `day`.
func earlierRows(a, before *treaty.Accord, judged []events.Judged) (rows [][]Row) {
	for ago := 1; ago <= 6; ago++ {
		var r Report
		r.Make(a, before, day.AddDate(0, 0, -ago), judged)
		rows = append(rows, r.Breaches)
	}
	return rows
}

// Would catch shots that are counted instead of quarter-hours, a superseded breach that still counts, a day or week
// that is off by one, and a breach in the wrong stretch. The slow twin checks each row and each quarter-hour of the
// week against every verdict.
func TestMakeTwin(t *testing.T) {
	a, seed := accord(), uint64(time.Now().UnixNano())
	for round := range uint64(40) {
		judged := acts(a, rand.New(rand.NewPCG(seed, round)))
		var r Report
		r.Make(a, a, day, judged, earlierRows(a, a, judged)...)
		type standingBreach struct {
			*treaty.Verdict
			where Where
			id    string
		}
		var breaches []standingBreach
		for _, j := range judged {
			b := standingBreach{j.Verdict, Elsewhere, ""}
			if s := a.StretchOf(b.Position, b.Time); s >= 0 {
				b.where, b.id = Stretch, a.Stretches[s].ID
			}
			if b.Outcome == treaty.Breach && !slices.ContainsFunc(judged, func(k events.Judged) bool {
				return k.Verdict.Amends == j.ID
			}) {
				breaches = append(breaches, b)
			}
		}
		standing := func(from time.Time, quarters int, row *Row, clause treaty.ClauseID, class treaty.EventClass) (n, verdicts int) {
			for q := range quarters {
				begins, any := treaty.Time(from.Add(time.Duration(q)*treaty.Quarter).UnixNano()), 0
				for _, b := range breaches {
					if b.Party == row.Party && (row.Where == Line || row.Where == b.where && row.Stretch == b.id) &&
						(clause == "" || b.Clause == clause && b.Class == class) && b.Time >= begins &&
						b.Time < begins.Add(treaty.Quarter) {
						any++
					}
				}
				verdicts += any
				n += min(any, 1)
			}
			return n, verdicts
		}
		for i := range r.Breaches {
			row := &r.Breaches[i]
			n, verdicts := standing(day, 96, row, "", 0)
			before, _ := standing(day.AddDate(0, 0, -1), 96, row, "", 0)
			week, _ := standing(day.AddDate(0, 0, -6), 7*96, row, "", 0)
			if row.Day != n || row.Before != before || row.Week != week || row.Verdicts != verdicts {
				t.Fatalf("seed %d, %d: %+v, want %d, %d, %d with %d verdicts", seed, round, row, n, before, week,
					verdicts)
			}
			sum := 0
			for _, p := range row.Parts {
				n, verdicts := standing(day, 96, row, p.Clause, p.Class)
				if sum += p.Verdicts; p.Quarters != n || p.Verdicts != verdicts {
					t.Fatalf("seed %d, %d: %+v, want %d with %d", seed, round, p, n, verdicts)
				}
			}
			if sum != row.Verdicts {
				t.Fatalf("seed %d, %d: the parts have %d verdicts of %d", seed, round, sum, row.Verdicts)
			}
		}
	}
}

// It would catch a stretch invented for an accord without any, and a party without breaches that is left out.
func TestMakeWithoutStretches(t *testing.T) {
	a := treatytest.New(4).Net.Accord
	var r Report
	r.Make(a, a, day, []events.Judged{{
		ID: treaty.HashOf(nil),
		Verdict: &treaty.Verdict{
			Outcome: treaty.Breach, Party: "B", Clause: "1.2", Class: treaty.ClassMortar,
			Time: treaty.Time(day.UnixNano()),
		},
	}})
	if len(r.Breaches) != 2 || r.Breaches[0].Where != Line || r.Breaches[0].Day != 0 || r.Breaches[1].Party != "B" ||
		r.Breaches[1].Day != 1 {
		t.Errorf("%+v", r.Breaches)
	}
}

// Would catch a report that does not say whose evidence a stretch's numbers rest on.
func TestReportNamesWatchers(t *testing.T) {
	a := accord()
	a.Stretches[0].Watchers = treaty.ListOf(treatytest.Names[:4]...)
	var breaches []events.Judged
	for _, p := range a.Parties {
		breaches = append(breaches, events.Judged{ID: treaty.HashOf([]byte(p.Code)), Verdict: &treaty.Verdict{
			Outcome: treaty.Breach, Party: p.Code, Clause: "1.2", Class: treaty.ClassMortar,
			Time: treaty.Time(day.UnixNano()), Position: a.Lines[0].Vertices[0],
		}})
	}
	var r Report
	r.Make(a, a, day, breaches)
	w, _ := messages.In("en")
	page := string(r.Markdown(w))
	if strings.Count(page, "is watched by") != 1 || !strings.Contains(page, "is watched by AUT, BEL, CZE, DNK.") {
		t.Error(page)
	}
}

// One shot at the change of accord is in both ledgers, and one of the day before only in the old one. Would catch an
// act that counts twice or not at all, and a clause that is quoted from the wrong accord.
func TestMakeOverChange(t *testing.T) {
	before, a := accord(), accord()
	a.Founded = treaty.Time(day.UnixNano())
	a.Clauses = slices.Clone(a.Clauses)
	a.Clauses[1].Text = "said otherwise now"
	breach := func(id byte, after time.Duration, under treaty.Hash) events.Judged {
		return events.Judged{ID: treaty.HashOf([]byte{id}), Accord: under, Verdict: &treaty.Verdict{
			Outcome: treaty.Breach, Party: "B", Clause: a.Clauses[1].ID, Class: treaty.ClassMortar,
			Time:     a.Founded.Add(after),
			Position: a.Lines[0].Vertices[0],
		}}
	}
	var r Report
	earlier, own := treaty.Hash{9}, treaty.Hash{}
	judged := []events.Judged{
		breach(1, -time.Hour, earlier), breach(2, -time.Second/4, earlier), breach(3, 3*time.Second, earlier),
		breach(4, time.Second/4, own), breach(5, time.Hour, own),
	}
	r.Make(a, before, day, judged, earlierRows(a, before, judged)...)
	i := slices.IndexFunc(r.Breaches, func(row Row) bool { return row.Party == "B" && row.Where == Line })
	if b := r.Breaches[i]; b.Day != 2 || b.Verdicts != 3 || b.Before != 1 || b.Week != 3 || len(b.Parts) != 2 {
		t.Errorf("%+v", b)
	}
}

// nasty returns a report whose texts look like markup and formulas.
func nasty() *Report {
	r := &Report{
		Size: 12, LedgerTime: treaty.Time(day.Add(30 * time.Hour).UnixNano()), Needed: 3,
		Consultations: []Consultation{{Party: "A", Name: "<b>x", State: treaty.ConsultationOpen}},
	}
	a := accord()
	a.Name, a.Parties[0].Name, a.Stretches[0].ID = "<script>alert(1)</script>", "=HYPERLINK(1)", "@west|a"
	a.Stretches[1].ID = "-1+1"
	var judged []events.Judged
	for i, v := range a.Lines[0].Vertices {
		judged = append(judged, events.Judged{
			ID: treaty.HashOf([]byte{byte(i)}),
			Verdict: &treaty.Verdict{
				Outcome: treaty.Breach, Party: "A", Clause: "1.2", Class: treaty.ClassTank,
				Time: treaty.Time(day.UnixNano()), Position: v,
			},
		})
	}
	r.Make(a, a, day, judged)
	r.Uncovered = []Span{{treaty.Time(day.UnixNano()), treaty.Time(day.Add(time.Hour).UnixNano())}}
	return r
}

// Would catch a party's name that a spreadsheet evaluates or Markdown splits into columns, in any language, and a
// report that changes in a round trip through JSON.
func TestFormatsKeepText(t *testing.T) {
	r := nasty()
	for _, l := range messages.Languages() {
		w, _ := messages.In(l.Code)
		columns := 0
		for line := range strings.Lines(string(r.Markdown(w))) {
			bars := strings.Count(line, "|") - strings.Count(line, `\|`)
			if bars > 0 && columns > 0 && bars != columns || strings.Contains(line, "<") {
				t.Errorf("%s: %s", l.Name, line)
			}
			columns = bars
		}
		table, err := r.CSV(w)
		if err != nil {
			t.Fatal(err)
		}
		in := csv.NewReader(strings.NewReader(strings.TrimPrefix(string(table), "\ufeff")))
		in.Comma = rune(w.Text("csv.separator")[0])
		rows, err := in.ReadAll() // refuses rows of another length
		if err != nil || len(rows) < 8 {
			t.Errorf("%s: %d rows, %v", l.Name, len(rows), err)
		}
		found := 0
		for _, row := range rows {
			for _, c := range row {
				if c != "" && strings.ContainsRune("=+-@", rune(c[0])) {
					t.Errorf("%s: a spreadsheet computes %q", l.Name, c)
				}
				if strings.HasPrefix(c, "'@west") || strings.HasPrefix(c, "'=HYP") || c == "'-1+1" {
					found++
				}
			}
		}
		if found == 0 {
			t.Errorf("%s: the texts are gone", l.Name)
		}
	}
	var back Report
	b, err := json.Marshal(r)
	if err == nil {
		err = json.Unmarshal(b, &back)
	}
	if err != nil || !reflect.DeepEqual(r, &back) {
		t.Errorf("through JSON: %v\n%+v\n%+v", err, r, back)
	}
}

// Would catch a table that counts an act of two ledgers twice, or omits a standing breach that the events count.
func TestActInTwoLedgers(t *testing.T) {
	a := accord()
	a.Founded = treaty.TimeOf(day.Add(time.Hour))
	breach := &treaty.Verdict{Time: a.Founded, Outcome: treaty.Breach, Party: a.Parties[0].Code}
	for _, own := range []*treaty.Verdict{breach, {Time: a.Founded, Outcome: treaty.Inconclusive}} {
		var r Report
		r.Make(a, a, day, []events.Judged{{ID: treaty.Hash{1}, Verdict: breach, Accord: treaty.Hash{9}}, {ID: treaty.Hash{2}, Verdict: own}})
		i := slices.IndexFunc(r.Breaches, func(row Row) bool { return row.Where == Line && row.Party == breach.Party })
		if got := r.Breaches[i].Verdicts; got != 1 {
			t.Errorf("beside the successor's %s, the breach counts %d times", own.Outcome, got)
		}
	}
}
