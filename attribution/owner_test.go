package attribution

import (
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch one drone's markings being attributed to another. A's marked drone flies where it may. An unmarked drone
// flies in a forbidden zone, 2 km away or right beside it.
func TestMarkingsOfAnother(t *testing.T) {
	t.Parallel()
	for name, other := range map[string]struct {
		from, to [2]float64
		begin    float64
		events   int
	}{
		"2 km off":  {[2]float64{300, 1000}, [2]float64{900, -500}, 100, 2},
		"beside it": {[2]float64{-3500, 1130}, [2]float64{-400, 1130}, 10, 1},
	} {
		w := worldtest.New(1, 7, 7, 2000, 1000)
		for i := range w.At {
			d := w.Base(i, 0)
			d.Modality, d.Status = treaty.ModalityCamera, &treaty.SensorStatus{System: "OK", RangeM: 9000}
			w.Add(w.Nation(i), d)
		}
		j := newJudge(t, 7, func(a *treaty.Accord) { moving(a); training(a, w, -5000, 200, -200, 1060) })
		w.Sees(all7, treaty.ClassUAV, "A", [2]float64{-3500, 1000}, [2]float64{-400, 1000}, 10, 165)
		w.Sees(all7, treaty.ClassUAV, "", other.from, other.to, other.begin, 165)
		es := j.Associate(of(w.Evidence))
		if len(es) < other.events {
			t.Errorf("%s: %d events, want %d", name, len(es), other.events)
		}
		for _, e := range es {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
				t.Errorf("%s: %s is accused of another's flight at %v", name, a.Party, w.Frame.Local(a.Position))
			}
		}
	}
}

// A sensor that reads a vehicle's markings often does not see it cross. Would catch that reading being lost, or being
// attributed to another vehicle that crosses where the marked one turned back.
func TestMarkingsReadBefore(t *testing.T) {
	t.Parallel()
	north, line, south := [2]float64{0, 400}, [2]float64{21, 60}, [2]float64{50, -400}
	read, follow := []int{0, 1, 2, 3}, []int{4, 5, 6, 7, 8}
	j, w := watching(t, 9)
	w.Sees(read, treaty.ClassVehicle, "A", north, line, 10, 44)
	w.Sees(follow, treaty.ClassVehicle, "", north, south, 10, 90)
	says(t, only(t, j, w), treaty.Breach, "A", "2")

	j, w = watching(t, 9)
	w.Sees(read, treaty.ClassVehicle, "A", [2]float64{-900, 400}, [2]float64{-400, 60}, 10, 60)
	w.Sees(follow, treaty.ClassVehicle, "", [2]float64{-900, 400}, [2]float64{-400, 60}, 10, 60)
	w.Sees(follow, treaty.ClassVehicle, "", north, south, 10, 90)
	for _, e := range j.Associate(of(w.Evidence)) {
		if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
			t.Errorf("%s is accused of another's crossing", a.Party)
		}
	}
}

// training permits drone flights in a box, given in metres east and north.
func training(a *treaty.Accord, w *worldtest.World, west, south, east, north float64) {
	var ring []treaty.Position
	for _, p := range [][2]float64{{west, south}, {east, south}, {east, north}, {west, north}, {west, south}} {
		at := w.Frame.Position(ground.Vec{p[0], p[1], 0})
		at.HAEmm = 0
		ring = append(ring, at)
	}
	a.Zones = append([]treaty.Zone{{
		ID: "ex", Name: "Training", Kind: treaty.ZoneExercise, From: a.Founded,
		Ring: ring,
	}}, a.Zones...)
	for i := range a.Clauses {
		if a.Clauses[i].Act == treaty.ActFlight {
			a.Clauses[i].ExceptIn = []string{"ex"}
		}
	}
}

// A vehicle with A's markings stops at the line. An unmarked vehicle arrives with it and crosses, perhaps returning
// home. Would catch A being accused of that crossing.
func TestMarkingsOfOneThatStays(t *testing.T) {
	t.Parallel()
	for _, beside := range []float64{30, 60, 140, 200} {
		j, w := watching(t, 7)
		w.Sees(all7, treaty.ClassVehicle, "A", [2]float64{beside, 400}, [2]float64{beside, 50}, 10, 50)
		w.Sees(all7, treaty.ClassVehicle, "A", [2]float64{beside, 50}, [2]float64{beside, 50}, 50, 120)
		w.Sees(all7, treaty.ClassVehicle, "", [2]float64{0, 400}, [2]float64{0, 50}, 10, 50)
		w.Sees(all7, treaty.ClassVehicle, "", [2]float64{0, 50}, [2]float64{0, -500}, 50, 110)
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
				t.Errorf("%.0f m beside it: %s is accused of another's crossing", beside, a.Party)
			}
		}
	}
}

// The markings are read two minutes before the act, and the object is tracked throughout. Would catch that reading
// being lost.
func TestMarkingsReadLongBefore(t *testing.T) {
	t.Parallel()
	read, follow := []int{0, 1, 2, 3}, []int{4, 5, 6, 7, 8}
	j, w := watching(t, 9)
	w.Sees(read, treaty.ClassVehicle, "A", [2]float64{0, 1500}, [2]float64{0, 1000}, 10, 60)
	w.Sees(follow, treaty.ClassVehicle, "", [2]float64{0, 1500}, [2]float64{0, -500}, 10, 210)
	says(t, only(t, j, w), treaty.Breach, "A", "2")
}

// Two drones meet in a permitted zone, and their tracks become ambiguous. One had A's markings, and one flies on into a
// forbidden zone. Would catch A being accused on markings that were read before the meeting.
func TestMarkingsReadBeforeAMeeting(t *testing.T) {
	t.Parallel()
	for _, apart := range []float64{0, 10, 25} {
		j, w := watching(t, 7)
		meet := [2]float64{0, 4000}
		w.Sees(all7, treaty.ClassUAV, "A", [2]float64{-800, 4000}, meet, 10, 60)
		w.Sees(all7, treaty.ClassUAV, "", [2]float64{-800, 4000 - 300}, [2]float64{0, 4000 - apart}, 10, 60)
		w.Sees(all7, treaty.ClassUAV, "", meet, [2]float64{800, 4300}, 60, 150)
		w.Sees(all7, treaty.ClassUAV, "", [2]float64{0, 4000 - apart}, [2]float64{800, 2000}, 60, 150)
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
				t.Errorf("%.0f m apart: %s is accused, and it may have been the other", apart, a.Party)
			}
		}
	}
}

// Four nations' cameras read the markings in a single plot each, and five nations track the object. Would catch those
// readings being lost.
func TestMarkingsReadInOneLook(t *testing.T) {
	t.Parallel()
	j, w := watching(t, 9)
	w.Sees([]int{0, 1, 2, 3}, treaty.ClassVehicle, "", [2]float64{2000, 900}, [2]float64{2000, 900}, 40, 90)
	w.Sees([]int{0, 1, 2, 3}, treaty.ClassVehicle, "A", [2]float64{0, 300}, [2]float64{0, 280}, 20, 22)
	w.Sees([]int{4, 5, 6, 7, 8}, treaty.ClassVehicle, "", [2]float64{0, 400}, [2]float64{0, -400}, 10, 90)
	says(t, only(t, j, w), treaty.Breach, "A", "2")
}
