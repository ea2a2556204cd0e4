package scenario

import (
	"cmp"
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// Judged holds the fields of a verdict that scoring needs. Superseded verdicts must not be scored.
type Judged struct {
	ID       string // the verdict's ID, for display
	Outcome  treaty.Finding
	Party    treaty.Party
	Clause   treaty.ClauseID
	Class    treaty.EventClass
	Time     treaty.Time
	Position treaty.Position
	// Final is the time at which the verdict became FINAL, on the scenario's clock, or 0 if unknown.
	Final treaty.Time
	// Passage marks a verdict on a flight over the line. CameFrom is the party from whose ground a passage or strike
	// came.
	Passage  bool
	CameFrom treaty.Party
	Basis    treaty.Basis
	// Ground is the party that holds the event's place. It is empty if that is uncertain, or if verdicts under the
	// accord's rules do not state it.
	Ground treaty.Party
	// Incursion marks a verdict on a group that left the ground of CameFrom. Contested marks a verdict that names
	// nobody because the ground is contested.
	Incursion, Contested bool
	// Contributors lists the nations on whose evidence the verdict rests. Only a replay sets it.
	Contributors []treaty.Nation
}

// JudgedOf converts a verdict for scoring. `final` is the time at which the verdict became FINAL, or 0 if unknown.
func JudgedOf(id string, v *treaty.Verdict, final treaty.Time) Judged {
	j := Judged{
		ID: id, Outcome: v.Outcome, Party: v.Party, Clause: v.Clause, Class: v.Class, Time: v.Time,
		Position: v.Position,
		Final:    final, Basis: v.Basis, Ground: v.Ground,
	}
	if f := v.Flight; f != nil {
		j.Passage, j.CameFrom = f.Act == treaty.ActPassage, f.CameFrom
	}
	if in := v.Incursion; in != nil {
		j.Incursion, j.CameFrom = true, in.CameFrom
	}
	j.Contested = v.Outcome == treaty.Inconclusive && slices.Contains(v.Reasons, treaty.ReasonContestedGround)
	return j
}

// Result classifies a verdict, or the lack of one, against the truth.
type Result string

// The results. Only ResultWrong and ResultTwice make Table.OK false.
const (
	ResultRight Result = "right" // the expected verdict
	// ResultUndecided is an INCONCLUSIVE verdict on a clear breach, or a verdict on a passage that names the wrong side
	// of origin.
	ResultUndecided Result = "undecided"
	ResultDenied    Result = "denied"   // NO_BREACH on a breach
	ResultMissed    Result = "missed"   // no verdict on a breach that enough sensors heard
	ResultUnseen    Result = "unseen"   // no verdict on a breach that too few sensors heard
	ResultQuiet     Result = "quiet"    // no verdict, and none was needed
	ResultSpurious  Result = "spurious" // INCONCLUSIVE or NO_BREACH without a true event
	ResultWrong     Result = "WRONG"    // a breach that did not happen, or the wrong party
	ResultTwice     Result = "TWICE"    // a second BREACH for the same event
	ResultOpen      Result = "not yet"  // no verdict so far, and the network has not finished
	// ResultMisplaced is a BREACH at a harmless launch of a party, in place of a round that this party did fire.
	ResultMisplaced Result = "misplaced"
)

// results lists all results in the order in which they are printed.
var results = []Result{
	ResultRight, ResultUndecided, ResultDenied, ResultMissed, ResultUnseen, ResultQuiet, ResultSpurious,
	ResultMisplaced, ResultWrong, ResultTwice, ResultOpen,
}

// Row is one line of the table: an event, a verdict, or both.
type Row struct {
	Event   *Event
	Verdict *Judged
	Result  Result
	ErrorM  float64       // distance between the true and the judged position
	Beyond  time.Duration // from Event.LastArrival to FINAL; 0 where unknown
	Class   bool          // the verdict has the true class
	Coarse  bool          // the verdict has a more general class than the true one
	// StandsFor is the round that a misplaced verdict stands for.
	StandsFor *Event
}

// Table is the comparison of all verdicts with the truth. Rows are sorted by time.
type Table struct {
	Rows  []Row
	Count map[Result]int
	// Matched is the number of events with a verdict. ClassRight counts those verdicts that state the event's true
	// class, such as mortar, and ClassCoarse those that state a more general class. The rest state a wrong class.
	Matched, ClassRight, ClassCoarse int
}

// gate returns the largest difference in time, and in metres, at which a verdict can match e. The limits are wide for a
// moving person or vehicle, because the verdict may locate it where it was clearly past the line, not where it crossed.
func gate(e *Event) (time.Duration, float64) {
	if e.Kind == KindPassage {
		return 30 * time.Second, 2000
	}
	if e.Kind == KindIncursion {
		return groupLead, groupWidthM
	}
	if e.moves() {
		return 90 * time.Second, 1500
	}
	if e.extended() {
		return 15 * time.Second, 8000
	}
	// If no microphone heard the shot, allow a larger difference in time. A radar that reports only a round's origin
	// states the time at which it first saw the round, which is later than the shot.
	if e.Heard == 0 {
		return 20 * time.Second, 2500
	}
	return 5 * time.Second, 2500
}

// category groups classes into drones, targets on the ground, and sounds. A verdict matches only events of its own
// category.
func category(c treaty.EventClass) string {
	switch c {
	case treaty.ClassUAV:
		return "flies"
	case treaty.ClassVehicle, treaty.ClassPerson, treaty.ClassTank:
		return "goes"
	}
	return "sounds"
}

// sameCategory reports whether v and e are both passages, both incursions from one side, or otherwise have the same
// category.
func sameCategory(e *Event, v *Judged) bool {
	if e.Kind == KindIncursion || v.Incursion {
		return e.Kind == KindIncursion && v.Incursion && e.CameFrom == v.CameFrom
	}
	if e.Kind == KindPassage || v.Passage {
		return e.Kind == KindPassage && v.Passage
	}
	return category(e.Class) == category(v.Class)
}

// sameSpotM is the largest distance between two verdicts on the same blast.
const sameSpotM = 100

// Pair is a candidate match of an event and a verdict, by their indices. A lower Cost means a better match.
type Pair struct {
	Event, Verdict int
	Cost, ErrorM   float64
}

// Match selects pairs greedily by lowest cost, using each event and each verdict at most once. It sorts pairs in place.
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

// Score compares verdicts with the true events. It matches the closest pairs first, and gives each unmatched event or
// verdict a row of its own.
func Score(truth []Event, verdicts []Judged) *Table {
	byTime := make([]int, len(verdicts)) // an index for binary search: a day of war has 60,000 verdicts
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
			if d <= dm && sameCategory(&truth[i], &verdicts[j]) {
				cost := t.Seconds()*speed + d
				// A liar may propose its own incident on the same event, which can end INCONCLUSIVE beside the honest
				// nations' finding. Raise the matching cost of an INCONCLUSIVE verdict, so that the event is matched to
				// the finding instead. Raise the cost more for a movement, because the verdicts on one movement lie
				// farther apart.
				switch {
				case verdicts[j].Outcome != treaty.Inconclusive, verdicts[j].Passage:
				case truth[i].moves():
					cost += dm
				default:
					cost += sameSpotM
				}
				if c := verdicts[j].Class; truth[i].moves() && c != truth[i].Class && !coarser(c, truth[i].Class) {
					cost += dm // penalize a conflicting class, such as a person for a nearby vehicle
				}
				pairs = append(pairs, Pair{i, j, cost, d})
			}
		}
	}
	ofEvent, ofVerdict := Match(pairs)
	// Prefer an unmatched BREACH at the event's position to an INCONCLUSIVE verdict that is nearer in time.
	for _, q := range pairs {
		old, matched := ofEvent[q.Event]
		if _, taken := ofVerdict[q.Verdict]; matched && !taken && verdicts[q.Verdict].Outcome == treaty.Breach &&
			q.ErrorM <= sameSpotM && verdicts[old.Verdict].Outcome == treaty.Inconclusive {
			delete(ofVerdict, old.Verdict)
			ofEvent[q.Event], ofVerdict[q.Verdict] = q, q
		}
	}
	out := &Table{Count: map[Result]int{}}
	for i := range truth {
		ev := &truth[i]
		q, ok := ofEvent[i]
		if !ok {
			if !ev.inGroup {
				out.add(Row{Event: ev, Result: unjudged(ev)})
			}
			continue
		}
		ju := &verdicts[q.Verdict]
		r := Row{Event: ev, Verdict: ju, Result: compare(ev, ju), ErrorM: q.ErrorM, Class: ev.Class == ju.Class}
		if sparesDefender(truth, ev, ju) {
			r.Result = ResultRight
		}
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
	out.markMisplaced()
	return out
}

// coarser reports whether the first class is a more general one that includes the second.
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

// Unfinished changes missed and unseen breaches to ResultOpen. Call it if the network is still judging.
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
		// NO_BREACH is right for an impact, because no weapon was fired at that place. It is also right for fire just
		// outside the ceasefire zone.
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
