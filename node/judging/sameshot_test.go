package judging

import (
	"testing"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// Would catch a shot that is judged twice because its first few arrivals turned out to be of something else, and a
// second gun that is taken for the first.
func TestSameShot(t *testing.T) {
	at := treaty.TimeOf(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC))
	here := treaty.Position{LatE7: 452_196_220, LonE7: 614_721_860}
	was := &treaty.Assessment{Time: at, Position: here}
	for _, c := range []struct {
		after       time.Duration
		north, east int64 // 1e-7 degree
		same        bool
	}{
		{0, 0, 0, true},
		{-44 * time.Millisecond, -6540, -16_030, true},
		{200 * time.Millisecond, 0, 0, false},
		{0, 40_000, 0, false},
		{0, 0, -40_000, false},
	} {
		e := &attribution.Event{
			Time:     at.Add(c.after),
			Position: treaty.Position{LatE7: here.LatE7 + c.north, LonE7: here.LonE7 + c.east},
		}
		if sameShot(e, was) != c.same {
			t.Errorf("%+v: %v", c, !c.same)
		}
	}
}

// A search splits a few far arrivals off a shot that is judged already, and their assessment finds that shot again.
// Would catch the second BREACH, and a neighbouring gun that is taken for the first.
func TestSplinterOfJudgedShot(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name            string
		event, assessed time.Duration // after the first shot
		north           int64         // of the assessment, in 1e-7 degree
		first           treaty.Finding
		breach          bool
	}{
		{"a splinter", -1200 * ms, -150 * ms, 4000, treaty.Breach, false},
		{"a splinter while nothing is decided", -1200 * ms, -150 * ms, 4000, 0, false},
		{"a splinter of what came to nothing", -1200 * ms, -150 * ms, 4000, treaty.Inconclusive, true},
		{"the battery's next gun", 200 * ms, 200 * ms, 4000, treaty.Breach, true},
		{"a vague shot a second later", 2000 * ms, 1000 * ms, 0, treaty.Breach, true},
		{"a vague shot elsewhere", -1200 * ms, 0, 50_000, treaty.Breach, true},
	} {
		play(t, func(t *testing.T, r *bench) {
			one, two := r.shot(6), r.shot(4)
			first := r.p.cases.incidents[r.propose("DNK", treaty.Hash{}, one.Members...).ID]
			second := r.p.cases.incidents[r.propose("DNK", treaty.Hash{}, two.Members...).ID]
			was, a := called(one.Time, one.Members), called(one.Time.Add(c.assessed), two.Members)
			was.Position, a.Position = one.Position, one.Position
			a.Position.LatE7 += c.north
			two.Time = one.Time.Add(c.event)
			r.p.cases.answerWith(first, treaty.NewCites(one.Members))
			r.p.cases.callBreach(first, &was)
			if c.first != 0 {
				first.verdict = &treaty.Verdict{Outcome: c.first}
			}
			if left, err := r.p.cases.unspentCites(second, &two, a); err != nil || (left != nil) != c.breach {
				t.Errorf("%s: %d citations are left for a breach, %v", c.name, left.Len(), err)
			}
		})
	}
}
