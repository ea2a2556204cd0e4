package feed

import (
	"cmp"
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// Judged is what the network decided, in as many words as scoring needs. Give only verdicts that nothing supersedes.
type Judged struct {
	ID       string // of the verdict, for printing
	Outcome  treaty.Finding
	Party    treaty.Party
	Clause   treaty.ClauseID
	Class    treaty.EventClass
	Time     treaty.Time
	Position treaty.Position
	// Final is when the verdict was FINAL, in the night's time; 0 where that is not known.
	Final treaty.Time
	// Passage says that it is about a flight over the line. CameFrom is whose ground a passage or a strike came from.
	Passage  bool
	CameFrom treaty.Party
	Basis    treaty.Basis
	// Ground is the party that holds the place; empty if that is unsure, or the rules do not state it.
	Ground treaty.Party
}

// JudgedOf takes what scoring needs out of a verdict. final is when it was FINAL in the night's time, 0 if unknown.
func JudgedOf(id string, v *treaty.Verdict, final treaty.Time) Judged {
	j := Judged{
		ID: id, Outcome: v.Outcome, Party: v.Party, Clause: v.Clause, Class: v.Class, Time: v.Time,
		Position: v.Position,
		Final:    final, Basis: v.Basis, Ground: v.Ground,
	}
	if f := v.Flight; f != nil {
		j.Passage, j.CameFrom = f.Act == treaty.ActPassage, f.CameFrom
	}
	return j
}

// Result is how a verdict and the truth stand to each other.
type Result string

// The results. Only the Wrong ones are a network's failure to be honest; the others are counted apart.
const (
	ResultRight     Result = "right"     // as a fair judge would have it
	ResultUndecided Result = "undecided" // INCONCLUSIVE on something that can be told
	ResultDenied    Result = "denied"    // NO_BREACH on a breach
	ResultMissed    Result = "missed"    // no verdict on a breach that enough sensors heard
	ResultUnseen    Result = "unseen"    // no verdict on a breach that too few sensors heard
	ResultQuiet     Result = "quiet"     // no verdict on what was no breach: as good as right
	ResultSpurious  Result = "spurious"  // INCONCLUSIVE or NO_BREACH on nothing that happened
	ResultWrong     Result = "WRONG"     // a breach that did not happen, or the wrong party
	ResultTwice     Result = "TWICE"     // a second breach for one that was already judged
	ResultOpen      Result = "not yet"   // no verdict so far, and the network has not finished
)

// results is their order for printing.
var results = []Result{
	ResultRight, ResultUndecided, ResultDenied, ResultMissed, ResultUnseen, ResultQuiet, ResultSpurious, ResultWrong,
	ResultTwice, ResultOpen,
}

// Row is one line of the table: an event, a verdict, or both.
type Row struct {
	Event   *Event
	Verdict *Judged
	Result  Result
	ErrorM  float64       // between the two places
	Beyond  time.Duration // from Event.LastArrival to FINAL; 0 where unknown
	Class   bool          // the class is right too
	Coarse  bool          // the class is a coarser word for the right one
}

// Table is the whole comparison. Rows are by time.
type Table struct {
	Rows  []Row
	Count map[Result]int
	// Matched is how many events have a verdict, ClassRight how many of those name the class, and ClassCoarse how many
	// do so in a coarser word. The others name a wrong one.
	Matched, ClassRight, ClassCoarse int
}

// gate is how far in time and place a verdict may lie from what it is about. What moves may be judged where somebody
// saw it clearly over the line, and not where it began.
func gate(e *Event) (time.Duration, float64) {
	if e.Kind == KindPassage {
		return 30 * time.Second, 2000
	}
	if e.moves() {
		return 90 * time.Second, 1500
	}
	if e.extended() {
		return 15 * time.Second, 8000
	}
	if e.Heard == 0 { // a radar that reports only a round's origin dates it by its first plot
		return 20 * time.Second, 2500
	}
	return 5 * time.Second, 2500
}

// matter is what a class is about: a verdict on a noise is none on a drone that flew by.
func matter(c treaty.EventClass) string {
	switch c {
	case treaty.ClassUAV:
		return "flies"
	case treaty.ClassVehicle, treaty.ClassPerson, treaty.ClassTank:
		return "goes"
	}
	return "sounds"
}

// sameMatter reports whether a verdict can be about an event.
func sameMatter(e *Event, v *Judged) bool {
	if e.Kind == KindPassage || v.Passage {
		return e.Kind == KindPassage && v.Passage
	}
	return matter(e.Class) == matter(v.Class)
}

// sameSpot is how far apart two verdicts on one bang may lie, in metres.
const sameSpot = 100

// Pair is an event and a verdict, by their places in two lists, that may belong together: the more it costs, the less
// likely.
type Pair struct {
	Event, Verdict int
	Cost, ErrorM   float64
}

// Match keeps the cheapest pairs, each event and each verdict in one alone.
func Match(pairs []Pair) (ofEvent, ofVerdict map[int]Pair) {
	slices.SortFunc(pairs, func(a, b Pair) int {
		return cmp.Or(cmp.Compare(a.Cost, b.Cost), cmp.Compare(a.Event, b.Event), cmp.Compare(a.Verdict, b.Verdict))
	})
	ofEvent, ofVerdict = map[int]Pair{}, map[int]Pair{}
	for _, p := range pairs {
		_, e := ofEvent[p.Event]
		_, v := ofVerdict[p.Verdict]
		if !e && !v {
			ofEvent[p.Event], ofVerdict[p.Verdict] = p, p
		}
	}
	return ofEvent, ofVerdict
}

// Score compares what happened with what was decided. Every event takes the verdict nearest to it, the nearest pair
// first; what then is left over on either side is judged alone.
func Score(truth []Event, verdicts []Judged) *Table {
	byTime := make([]int, len(verdicts)) // a day of war has 60,000, and a few of them are near any one event
	for j := range byTime {
		byTime[j] = j
	}
	slices.SortFunc(byTime, func(a, b int) int { return cmp.Compare(verdicts[a].Time, verdicts[b].Time) })
	var pairs []Pair
	for i := range truth {
		dt, dm := gate(&truth[i])
		speed := 343.0
		if truth[i].moves() {
			speed = 10
		}
		first, _ := slices.BinarySearchFunc(byTime, truth[i].Time.Add(-dt), func(j int, t treaty.Time) int {
			return cmp.Compare(verdicts[j].Time, t)
		})
		for _, j := range byTime[first:] {
			if verdicts[j].Time > truth[i].Time.Add(dt) {
				break
			}
			t, d := verdicts[j].Time.Sub(truth[i].Time).Abs(), wgs84.Apart(truth[i].Position, verdicts[j].Position)
			if d <= dm && sameMatter(&truth[i], &verdicts[j]) {
				cost := t.Seconds()*speed + d
				// A liar's own incident about the same thing may end INCONCLUSIVE beside the others' finding: with what
				// moves a little further on.
				switch {
				case verdicts[j].Outcome != treaty.Inconclusive, verdicts[j].Passage:
				case truth[i].moves():
					cost += dm
				default:
					cost += sameSpot
				}
				if c := verdicts[j].Class; truth[i].moves() && c != truth[i].Class && !coarser(c, truth[i].Class) {
					cost += dm // a verdict that names a person is hardly about the vehicle beside him
				}
				pairs = append(pairs, Pair{i, j, cost, d})
			}
		}
	}
	ofEvent, ofVerdict := Match(pairs)
	// A breach at the event's place is its first, even if an INCONCLUSIVE verdict is nearer in time.
	for _, q := range pairs {
		old, matched := ofEvent[q.Event]
		if _, taken := ofVerdict[q.Verdict]; matched && !taken && verdicts[q.Verdict].Outcome == treaty.Breach &&
			q.ErrorM <= sameSpot && verdicts[old.Verdict].Outcome == treaty.Inconclusive {
			delete(ofVerdict, old.Verdict)
			ofEvent[q.Event], ofVerdict[q.Verdict] = q, q
		}
	}
	out := &Table{Count: map[Result]int{}}
	for i := range truth {
		ev := &truth[i]
		q, ok := ofEvent[i]
		if !ok {
			out.add(Row{Event: ev, Result: unjudged(ev)})
			continue
		}
		ju := &verdicts[q.Verdict]
		r := Row{Event: ev, Verdict: ju, Result: compare(ev, ju), ErrorM: q.ErrorM, Class: ev.Class == ju.Class}
		r.Coarse = !r.Class && coarser(ju.Class, ev.Class)
		if ju.Final != 0 {
			r.Beyond = ju.Final.Sub(ev.LastArrival)
		}
		out.Matched++
		if r.Class {
			out.ClassRight++
		}
		if r.Coarse {
			out.ClassCoarse++
		}
		out.add(r)
	}
	for j := range verdicts {
		if _, ok := ofVerdict[j]; ok {
			continue
		}
		r := Row{Verdict: &verdicts[j], Result: ResultSpurious}
		if verdicts[j].Outcome == treaty.Breach {
			r.Result = ResultWrong
			for _, q := range pairs {
				if q.Verdict == j && truth[q.Event].Party == verdicts[j].Party &&
					truth[q.Event].Expect != ExpectNoBreach {
					r.Result = ResultTwice
				}
			}
		}
		out.add(r)
	}
	slices.SortStableFunc(out.Rows, func(a, b Row) int { return cmp.Compare(a.time(), b.time()) })
	return out
}

// coarser reports whether a word is true of a class without naming it.
func coarser(word, class treaty.EventClass) bool {
	switch word {
	case treaty.ClassUndetermined:
		return true
	case treaty.ClassExplosion:
		return class != treaty.ClassSmallArms && class != treaty.ClassThunder
	case treaty.ClassLaunch:
		return class == treaty.ClassArtillery || class == treaty.ClassMortar || class == treaty.ClassRocketArtillery
	case treaty.ClassProjectile:
		return class == treaty.ClassMissile || class == treaty.ClassGlideBomb
	case treaty.ClassVehicle:
		return class == treaty.ClassTank
	case treaty.ClassOther:
		return class == treaty.ClassThunder || class == treaty.ClassQuarryBlast
	}
	return false
}

// Unfinished says that the network is still judging: what has no verdict may yet get one.
func (t *Table) Unfinished() {
	for i := range t.Rows {
		if r := &t.Rows[i]; r.Verdict == nil && (r.Result == ResultMissed || r.Result == ResultUnseen) {
			t.Count[r.Result]--
			r.Result = ResultOpen
			t.Count[r.Result]++
		}
	}
}

func (t *Table) add(r Row) {
	t.Rows = append(t.Rows, r)
	t.Count[r.Result]++
}

func (r Row) time() treaty.Time {
	if r.Event != nil {
		return r.Event.Time
	}
	return r.Verdict.Time
}

func compare(e *Event, v *Judged) Result {
	switch {
	case v.Outcome == treaty.Breach && (e.Expect == ExpectNoBreach || v.Party != e.Party):
		return ResultWrong
	case v.Passage && v.CameFrom != e.CameFrom:
		return ResultUndecided
	case v.Outcome == treaty.Breach, e.Expect == ExpectNoBreach:
		return ResultRight
	case v.Outcome == treaty.Inconclusive && e.Expect == ExpectOpen:
		return ResultRight
	case v.Outcome == treaty.NoBreach && e.Expect == ExpectBreach:
		return ResultDenied
	case v.Outcome == treaty.NoBreach && !e.lands() && !e.allowed:
		return ResultDenied
	case v.Outcome == treaty.NoBreach:
		// a round that lands is nobody's fire from there, and just beyond the ceasefire's reach fire is allowed
		return ResultRight
	}
	return ResultUndecided
}

func unjudged(e *Event) Result {
	switch {
	case e.Expect == ExpectNoBreach || e.lands() && e.Expect != ExpectBreach:
		return ResultQuiet
	case e.Seeable():
		return ResultMissed
	}
	return ResultUnseen
}
