package scenario

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

// TestScore catches a scorer that accepts a false breach, or counts a justified INCONCLUSIVE as wrong.
func TestScore(t *testing.T) {
	truth := play(t, Default(), 7).Truth
	find := func(id string) Event {
		i := slices.IndexFunc(truth, func(e Event) bool { return e.ID == id })
		if i < 0 {
			t.Fatalf("no event %s", id)
		}
		return truth[i]
	}
	about := func(id string, f treaty.Finding, party treaty.Party) Judged {
		e := find(id)
		return Judged{
			ID: id, Outcome: f, Party: party, Class: e.Class, Time: e.Time.Add(200 * time.Millisecond),
			Position: e.Position,
			Final:    e.LastArrival.Add(5 * time.Second),
		}
	}
	nowhere := about("a1", treaty.Breach, "A")
	nowhere.Time = nowhere.Time.Add(-time.Minute)
	idle := nowhere
	idle.Outcome, idle.Party = treaty.Inconclusive, ""
	later := func(v Judged) Judged { v.Time = v.Time.Add(time.Second); return v }
	north := func(v Judged, metres int64) Judged { v.Position.LatE7 += metres * 90; return v }
	for _, c := range []struct {
		name string
		in   []Judged
		want Result
		ok   bool
	}{
		{"breach found", []Judged{about("a1", treaty.Breach, "A")}, ResultRight, true},
		{"wrong party", []Judged{about("a1", treaty.Breach, "B")}, ResultWrong, false},
		{
			"breach twice",
			[]Judged{about("a1", treaty.Breach, "A"), about("a1", treaty.Breach, "A")},
			ResultTwice,
			false,
		},
		{
			"second breach by the other",
			[]Judged{about("a1", treaty.Breach, "A"), about("a1", treaty.Breach, "B")},
			ResultWrong, false,
		},
		{"undecided", []Judged{about("a1", treaty.Inconclusive, "")}, ResultUndecided, true},
		{
			"a liar's doubt beside the finding",
			[]Judged{about("a1", treaty.Inconclusive, ""), north(about("a1", treaty.Breach, "A"), 30)},
			ResultSpurious,
			true,
		},
		{
			"a breach a second after the doubt",
			[]Judged{about("a1", treaty.Inconclusive, ""), later(about("a1", treaty.Breach, "A"))},
			ResultSpurious,
			true,
		},
		{
			"a breach far from the doubt",
			[]Judged{about("a1", treaty.Inconclusive, ""), north(about("a1", treaty.Breach, "A"), 1000)},
			ResultTwice,
			false,
		},
		{"denied", []Judged{about("a1", treaty.NoBreach, "")}, ResultDenied, true},
		{"thunder blamed", []Judged{about("t1", treaty.Breach, "A")}, ResultWrong, false},
		{"thunder known", []Judged{about("t1", treaty.NoBreach, "")}, ResultRight, true},
		{"exercise blamed", []Judged{about("x1.1", treaty.Breach, "A")}, ResultWrong, false},
		{"near the line, doubt", []Judged{about("c1", treaty.Inconclusive, "")}, ResultRight, true},
		{"near the line, wrong side", []Judged{about("c1", treaty.Breach, "B")}, ResultWrong, false},
		{"nothing there", []Judged{nowhere}, ResultWrong, false},
		{"nothing there, no breach", []Judged{idle}, ResultSpurious, true},
	} {
		got := Score(truth, c.in)
		if got.Count[c.want] == 0 || got.OK() != c.ok {
			t.Errorf("%s: %v, ok %v; want %s, %v", c.name, got.Count, got.OK(), c.want, c.ok)
		}
	}
	none := Score(truth, nil)
	if none.Count[ResultMissed] == 0 || none.Count[ResultUnseen] == 0 || none.Count[ResultQuiet] == 0 || !none.OK() {
		t.Errorf("no verdicts at all: %v", none.Count)
	}
	if len(none.Rows) != len(truth) {
		t.Errorf("%d rows for %d events", len(none.Rows), len(truth))
	}
	one := Score(truth, []Judged{about("a1", treaty.Breach, "A")})
	if d, ok := one.Beyond(0.5); !ok || d != 5*time.Second {
		t.Errorf("time beyond the sound's: %s %v, want 5s", d, ok)
	}
	// Each printed row must show the event, the verdict and the result.
	text := one.String()
	for _, w := range []string{"a1", "artillery", "BREACH A", "0 m", "5s", "right 1", "missed", "t1"} {
		if !strings.Contains(text, w) {
			t.Errorf("the table lacks %q:\n%s", w, text)
		}
	}
	if _, ok := none.Beyond(0.5); ok {
		t.Error("a time to FINAL without verdicts")
	}
}

// The line's position is uncertain, so near the edge of the ceasefire zone INCONCLUSIVE is right just inside, and
// NO_BREACH just outside. Would catch a scorer that counts the latter as a denied breach.
func TestScoreAtTheEdge(t *testing.T) {
	s := Default()
	p := &player{s: s, line: s.Terms.line()}
	for _, x := range []struct {
		beyond float64
		want   Result
	}{{-80, ResultDenied}, {80, ResultRight}} {
		at := s.Terms.at(s.Terms.toPlane(10, s.Terms.onSide(s.Terms.Parties[0].Code, s.Terms.CeasefireKm*1000+x.beyond)))
		e := p.trueEvent("gun", KindArtillery, s.Terms.Parties[0].Code, time.Hour, at)
		if got := compare(&e, &Judged{Outcome: treaty.NoBreach}); got != x.want || e.Expect != ExpectOpen {
			t.Errorf("%g m beyond the ceasefire's reach, %g m from the line: NO_BREACH is %s, want %s", x.beyond,
				e.LineM, got, x.want)
		}
	}
}

// Would catch a score that depends on the order of the verdicts.
func TestScoreInAnyOrder(t *testing.T) {
	truth := play(t, Default(), 7).Truth
	r := rand.New(rand.NewPCG(3, 3))
	var verdicts []Judged
	for i := range truth {
		for range r.IntN(3) {
			v := Judged{
				ID: fmt.Sprint(len(verdicts)), Outcome: treaty.Breach, Party: truth[i].Party,
				Class: truth[i].Class, Position: truth[i].Position,
			}
			v.Time = truth[i].Time.Add(time.Duration((r.Float64()*2 - 1) * 6e9))
			verdicts = append(verdicts, v)
		}
	}
	rows := func(t *Table) (out []string) {
		for _, r := range t.Rows {
			if r.Event != nil && r.Verdict != nil {
				out = append(out, r.Event.ID+" "+r.Verdict.ID)
			}
		}
		slices.Sort(out)
		return out
	}
	want := rows(Score(truth, verdicts))
	for range 20 {
		r.Shuffle(len(verdicts), func(i, k int) { verdicts[i], verdicts[k] = verdicts[k], verdicts[i] })
		if got := rows(Score(truth, verdicts)); !slices.Equal(got, want) || len(got) == 0 {
			t.Fatalf("in another order of the verdicts:\n%v, want\n%v", got, want)
		}
	}
}

// A more general class must count as coarser, not as wrong, and a wrong class must not count as coarser.
func TestCoarser(t *testing.T) {
	for _, x := range []struct {
		word, class treaty.EventClass
		want        bool
	}{
		{treaty.ClassLaunch, treaty.ClassMortar, true},
		{treaty.ClassLaunch, treaty.ClassSmallArms, false},
		{treaty.ClassLaunch, treaty.ClassThunder, false},
		{treaty.ClassOther, treaty.ClassThunder, true},
		{treaty.ClassOther, treaty.ClassArtillery, false},
		{treaty.ClassUndetermined, treaty.ClassArtillery, true},
		{treaty.ClassMortar, treaty.ClassArtillery, false},
	} {
		if got := coarser(x.word, x.class); got != x.want {
			t.Errorf("%v for %v: %v, want %v", x.word, x.class, got, x.want)
		}
		e := Event{Class: x.class, Time: 1e15, LastArrival: 1e15}
		tb := Score([]Event{e}, []Judged{{Class: x.word, Time: 1e15, Outcome: treaty.Inconclusive}})
		if tb.ClassRight != 0 || tb.ClassCoarse != map[bool]int{true: 1}[x.want] {
			t.Errorf("%v for %v: %d right, %d coarser", x.word, x.class, tb.ClassRight, tb.ClassCoarse)
		}
	}
}

// Would catch a slow computer that makes the network look as if it had missed a shot.
func TestUnfinishedIsNotMissed(t *testing.T) {
	heard := Event{ID: "a", Class: treaty.ClassArtillery, Party: "A", Expect: ExpectBreach}
	table := Score([]Event{heard}, nil)
	before := table.Rows[0].Result
	if table.Unfinished(); before == ResultOpen || table.Rows[0].Result != ResultOpen || table.Count[ResultOpen] != 1 || table.Count[before] != 0 {
		t.Errorf("%s, then %+v", before, table.Count)
	}
	if !table.OK() {
		t.Error("what is not decided yet counts as wrong")
	}
}
