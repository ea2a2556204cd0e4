package attribution

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// moving adds clauses on acts that sensors see to an accord. The line runs west to east through the world's origin, and
// A holds the north.
func moving(a *treaty.Accord) {
	ground := []treaty.EventClass{treaty.ClassVehicle, treaty.ClassPerson, treaty.ClassTank}
	a.Zones = []treaty.Zone{
		{ID: "near", Name: "3 km", Kind: treaty.ZoneWithdrawal, From: a.Founded, Band: &treaty.Band{ToMm: 3_000_000}},
	}
	a.Clauses = append(a.Clauses,
		treaty.Clause{
			ID: "2", Text: "Nobody crosses.", Act: treaty.ActCrossing, Classes: ground, Severity: 3,
			From: a.Founded,
		},
		treaty.Clause{
			ID: "3", Text: "No drones near the line.", Act: treaty.ActFlight,
			Classes: []treaty.EventClass{treaty.ClassUAV}, Zones: []string{"near"}, Severity: 2, From: a.Founded,
		},
		treaty.Clause{
			ID: "4", Text: "No tanks near the line.", Act: treaty.ActPresence,
			Classes: []treaty.EventClass{treaty.ClassTank}, Zones: []string{"near"}, Severity: 3, From: a.Founded,
		},
	)
}

func watching(t *testing.T, nations int) (*Judge, *worldtest.World) {
	t.Helper()
	w := worldtest.New(1, nations, nations, 2000, 1000)
	for i := range w.At {
		d := w.Base(i, 0)
		d.Modality, d.Status = treaty.ModalityCamera, &treaty.SensorStatus{System: "OK", RangeM: 5000}
		w.Add(w.Nation(i), d)
	}
	return newJudge(t, nations, moving), w
}

// only returns the assessment of the world's single event.
func only(t *testing.T, j *Judge, w *worldtest.World) treaty.Assessment {
	t.Helper()
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("%d events, want one: %+v", len(es), es)
	}
	a := j.Assess(of(w.Evidence), es[0])
	if err := a.Check(); err != nil {
		t.Error(err)
	}
	return a
}

func says(
	t *testing.T, a treaty.Assessment, f treaty.Finding, p treaty.Party, c treaty.ClauseID, why ...treaty.Reason,
) {
	t.Helper()
	if a.Finding != f || a.Party != p || a.Clause != c {
		t.Errorf("%s by %q of %q %v, want %s by %q of %q", a.Finding, a.Party, a.Clause, a.Reasons, f, p, c)
	}
	for _, r := range why {
		if !slices.Contains(a.Reasons, r) {
			t.Errorf("reasons %v do not say %s", a.Reasons, r)
		}
	}
}

var all7 = []int{0, 1, 2, 3, 4, 5, 6}

// Would catch a party accused because of a vehicle's origin, although the vehicle may be returning home. Only markings
// accuse, if more nations read them than may lie, and they clear a vehicle that returns home.
func TestWhoCrosses(t *testing.T) {
	t.Parallel()
	north, south := [2]float64{0, 400}, [2]float64{50, -400}
	j, w := watching(t, 7)
	w.Sees(all7, treaty.ClassVehicle, "", north, south, 10, 90)
	says(t, only(t, j, w), treaty.Inconclusive, "", "", treaty.ReasonOwnerUnknown)

	j, w = watching(t, 7)
	w.Sees(all7, treaty.ClassVehicle, "A", north, south, 10, 90)
	says(t, only(t, j, w), treaty.Breach, "A", "2")

	j, w = watching(t, 7)
	w.Sees(all7, treaty.ClassVehicle, "B", north, south, 10, 90)
	for _, e := range j.Associate(of(w.Evidence)) {
		if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party != "B" {
			t.Errorf("B's vehicle goes home, and %s is accused", a.Party)
		}
	}
}

// Would catch two vehicles taken for one that crossed: both come to the line, meet, and go back.
func TestMeetingIsNoCrossing(t *testing.T) {
	t.Parallel()
	for _, marked := range []bool{false, true} {
		j, w := watching(t, 7)
		for _, v := range []struct {
			owner treaty.Party
			sign  float64
		}{{"A", 1}, {"B", -1}} {
			if !marked {
				v.owner = ""
			}
			w.Sees(all7, treaty.ClassVehicle, v.owner, [2]float64{0, v.sign * 400}, [2]float64{0, v.sign * 12}, 10, 60)
			w.Sees(all7, treaty.ClassVehicle, v.owner, [2]float64{0, v.sign * 12}, [2]float64{60, v.sign * 400}, 60,
				110)
		}
		if es := j.Associate(of(w.Evidence)); len(es) != 0 {
			t.Errorf("marked %v: %s at %s by %v", marked, es[0].Act, es[0].Time, es[0].Nations)
		}
	}
}

// Would catch a tank that e nations invent, or that e nations deny, while the other nations' cameras are in range.
func TestLiarsSeeATank(t *testing.T) {
	t.Parallel()
	there := [2]float64{100, 1500}
	j, w := watching(t, 7)
	w.Sees([]int{0, 1}, treaty.ClassTank, "A", there, there, 20, 80)
	says(t, only(t, j, w), treaty.Inconclusive, "", "", treaty.ReasonNotResilient)

	j, w = watching(t, 13)
	w.Sees([]int{0, 1, 2, 3}, treaty.ClassTank, "A", there, there, 20, 80)
	says(t, only(t, j, w), treaty.Inconclusive, "", "", treaty.ReasonNotResilient)

	j, w = watching(t, 7)
	w.Sees([]int{2, 3, 4, 5, 6}, treaty.ClassTank, "A", there, there, 20, 80)
	w.Sees([]int{0, 1}, treaty.ClassTank, "B", [2]float64{100, -1500}, [2]float64{100, -1500}, 20, 80)
	found := false
	for _, e := range j.Associate(of(w.Evidence)) {
		a := j.Assess(of(w.Evidence), e)
		found = found || a.Finding == treaty.Breach && a.Party == "A" && a.Clause == "4"
		if a.Finding == treaty.Breach && a.Party == "B" {
			t.Error("two liars of seven accuse B")
		}
	}
	if !found {
		t.Error("five of seven see A's tank, and it is not a breach")
	}
}

// Would catch sightings that count although they could have been copied from other nations' revealed evidence.
func TestCopiedSightings(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 7)
	w.Sees(all7, treaty.ClassTank, "", [2]float64{0, 1000}, [2]float64{0, 1000}, 20, 80)
	for i := range w.Evidence {
		w.Evidence[i].Independent = w.Evidence[i].Nation == w.Nation(0) || w.Evidence[i].Nation == w.Nation(1)
	}
	says(t, only(t, j, w), treaty.Inconclusive, "", "", treaty.ReasonNotIndependent)
}

// Would catch a result that depends on the order in which evidence came.
func TestSeenInAnyOrder(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 7)
	w.Sees(all7, treaty.ClassUAV, "B", [2]float64{0, -5000}, [2]float64{0, 500}, 10, 300)
	want := only(t, j, w)
	says(t, want, treaty.Breach, "B", "3")
	for range 5 {
		rand.Shuffle(len(w.Evidence), func(a, b int) { w.Evidence[a], w.Evidence[b] = w.Evidence[b], w.Evidence[a] })
		if got := only(t, j, w); treaty.HashOf(treaty.Encode(&got)) != treaty.HashOf(treaty.Encode(&want)) {
			t.Fatalf("another order of evidence, another assessment:\n%+v\n%+v", got, want)
		}
	}
}

// Would catch a crossing that is found because the line was redrawn at that moment, when the vehicle's side is unknown.
func TestLineThatMoves(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 7, func(a *treaty.Accord) {
		moving(a)
		moved := a.Lines[0]
		a.Lines[0].Until = treatytest.Founded + 3640e9
		moved.From = a.Lines[0].Until
		moved.Vertices = []treaty.Position{{LatE7: 481e6, LonE7: 37e7}, {LatE7: 481e6, LonE7: 39e7}}
		a.Lines = append(a.Lines, moved)
	})
	w := worldtest.New(1, 7, 7, 2000, 1000)
	w.Sees(all7, treaty.ClassTank, "B", [2]float64{0, -1000}, [2]float64{0, -1000}, 10, 90)
	if es := j.Associate(of(w.Evidence)); len(es) != 0 {
		t.Errorf("%d events while the line moves", len(es))
	}
}

// Would catch an announced observers' flight that is held against its owner, or one that is cleared before enough
// nations have filed the notice.
func TestAnnouncedFlight(t *testing.T) {
	t.Parallel()
	j := judgeOfExactly(t, 7, func(a *treaty.Accord) {
		moving(a)
		a.Clauses[4].Exceptions = []treaty.Exception{{Kind: treaty.ExceptObserverFly, AheadNs: 60e9}}
	})
	_, w := watching(t, 7)
	w.Sees(all7, treaty.ClassUAV, "B", [2]float64{0, -5000}, [2]float64{0, -500}, 10, 200)
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("%d events", len(es))
	}
	facts := &treaty.LedgerFacts{Through: w.Start + 3600e9}
	for filed, want := range []treaty.Finding{treaty.Breach, treaty.Breach, treaty.Breach, treaty.NoBreach} {
		if filed > 0 {
			facts.Filings = append(facts.Filings,
				treaty.Filing{Nation: w.Nation(filed), At: w.Start - 600e9, Notice: treaty.Notice{
					Kind: treaty.ExceptObserverFly, From: w.Start - 60e9, Until: w.Start + 3600e9,
				}})
		}
		a := j.AssessWith(of(w.Evidence), es[0], facts)
		if err := a.Check(); err != nil {
			t.Error(err)
		}
		if a.Finding != want {
			t.Errorf("%d filed it: %s %v, want %s", filed, a.Finding, a.Reasons, want)
		}
	}
}

// Would catch the invaded party being accused of the invader's tank. The tank crosses the line, is lost in a wood, and
// is reacquired where it parks.
func TestTankFromOver(t *testing.T) {
	t.Parallel()
	_, w := watching(t, 7)
	j := newJudge(t, 7, func(a *treaty.Accord) {
		moving(a)
		a.Zones[0].Party = "B"
	})
	w.Sees(all7, treaty.ClassTank, "", [2]float64{0, 500}, [2]float64{50, -500}, 10, 110)
	w.Sees(all7, treaty.ClassTank, "", [2]float64{60, -700}, [2]float64{60, -700}, 130, 190)
	for _, e := range j.Associate(of(w.Evidence)) {
		if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
			t.Errorf("%s: a breach of clause %s by %s", e.Act, a.Clause, a.Party)
		}
	}
}

// A tank is parked in a forbidden zone, on the side that its markings name. Would catch it being excused because
// another vehicle crossed the line there.
func TestTankBesideACrossing(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 7)
	w.Sees(all7, treaty.ClassVehicle, "", [2]float64{0, 500}, [2]float64{50, -500}, 10, 110)
	w.Sees(all7, treaty.ClassTank, "B", [2]float64{600, -900}, [2]float64{600, -900}, 130, 190)
	found := false
	for _, e := range j.Associate(of(w.Evidence)) {
		a := j.Assess(of(w.Evidence), e)
		found = found || e.Act == treaty.ActPresence && a.Finding == treaty.Breach && a.Party == "B"
		if a.Finding == treaty.Breach && a.Party != "B" {
			t.Errorf("%s: %s is accused", e.Act, a.Party)
		}
	}
	if !found {
		t.Error("B's tank stands near the line, and nobody is accused")
	}
}

// Would catch one nation that suppresses a breach with sixty cameras. They report the object later, further on and
// unmarked, or report an impossibly fast object that gates with everything.
func TestOneNationOfManyCameras(t *testing.T) {
	t.Parallel()
	for name, lie := range map[string]struct {
		from, to   [2]float64
		begin, end float64
	}{
		"late and beside it": {[2]float64{140, 400}, [2]float64{190, -400}, 35, 115},
		"impossibly fast":    {[2]float64{0, 30_000}, [2]float64{0, -30_000}, 45, 57},
	} {
		j, w := watching(t, 7)
		w.Sees([]int{0, 1, 2, 3, 4, 5}, treaty.ClassVehicle, "A", [2]float64{0, 400}, [2]float64{50, -400}, 10, 90)
		for k := range 60 {
			first := len(w.Evidence)
			w.Sees([]int{6}, treaty.ClassVehicle, "", lie.from, lie.to, lie.begin, lie.end)
			for i := range w.Evidence[first:] {
				w.Evidence[first+i].Detection.Sensor = treaty.SensorID(fmt.Sprint("many:", k))
			}
		}
		right := 0
		for _, e := range j.Associate(of(w.Evidence)) {
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			if off := w.Frame.Local(a.Position); a.Finding == treaty.Breach && a.Party == "A" && math.Hypot(off[0]-25, off[1]) < 120 {
				right++
			}
		}
		if right != 1 {
			t.Errorf("%s: %d breaches by A where it was, want 1", name, right)
		}
	}
}

// Would catch one tank that counts as a new breach at each sighting, and a different tank, place or act that is
// mistaken for it.
func TestStillThere(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 7)
	at := func(north float64) treaty.Position { return w.Frame.Position(ground.Vec{0, north, 0}) }
	was := treaty.Assessment{
		Finding: treaty.Breach, Clause: "4", Class: treaty.ClassTank, Time: w.Start,
		Position: at(1000),
	}
	e := Event{Act: treaty.ActPresence, ClassGuess: treaty.ClassTank, Time: w.Start + 600e9, Position: at(1040)}
	if !j.StillThere(&e, &was) {
		t.Error("40 m further on ten minutes later is the same tank")
	}
	for name, change := range map[string]func(e *Event){
		"elsewhere": func(e *Event) { e.Position = at(1400) },
		"before":    func(e *Event) { e.Time = w.Start - 600e9 },
		"somebody":  func(e *Event) { e.ClassGuess = treaty.ClassPerson },
		"a shot":    func(e *Event) { e.Act = 0 },
	} {
		other := e
		if change(&other); j.StillThere(&other, &was) {
			t.Errorf("%s: taken for the same", name)
		}
	}
}

// Three nations see a vehicle cross the line, and two acquire it only afterwards. Would catch those two tracks being
// lost, or making a second event.
func TestFoundBeyondTheLine(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 7)
	w.Sees([]int{0, 1, 2}, treaty.ClassVehicle, "A", [2]float64{0, 400}, [2]float64{0, -400}, 10, 90)
	w.Sees([]int{3, 4}, treaty.ClassVehicle, "A", [2]float64{0, -200}, [2]float64{0, -400}, 70, 90)
	says(t, only(t, j, w), treaty.Breach, "A", "2")
}

// One drone is still in a forbidden zone when another enters, 700 m away. Would catch the second being mistaken for the
// first.
func TestSecondDrone(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 7)
	w.Sees(all7, treaty.ClassUAV, "A", [2]float64{0, 3500}, [2]float64{0, 2000}, 10, 200)
	w.Sees(all7, treaty.ClassUAV, "A", [2]float64{700, 3500}, [2]float64{700, 2000}, 60, 200)
	breaches := 0
	for _, e := range j.Associate(of(w.Evidence)) {
		if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party == "A" {
			breaches++
		}
	}
	if breaches != 2 {
		t.Errorf("%d breaches, want one for each drone", breaches)
	}
}
