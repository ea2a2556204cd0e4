package cover_test

import (
	"testing"

	"truceline/attribution/cover"
	"truceline/treaty/treatytest"
)

// Would catch a plan that proposes a worse site than the best or counts one microphone several times, and a silent
// nation that is not listed.
func TestPlan(t *testing.T) {
	net := treatytest.New(7).Net
	stops, h := net.Accord.CoverageStops(day), cover.NewHearing(net, day)
	var silent []cover.Microphone
	for nation := range 5 {
		for i := range 2 {
			m := cover.Microphone{
				Device: cover.Device{Nation: nation, Sensor: "a"}, At: stops[70+i].Beside(500_000),
				ReachM: 9000,
			}
			if nation == 4 {
				silent = append(silent, m)
				continue
			}
			h.Add(m)
		}
	}
	if n := h.Count(); n != [3]int{} {
		t.Fatalf("%v cells are covered without the fifth nation", n)
	}
	whole := h.With(silent).Count()
	absent := h.Absent(silent)
	if len(absent) != 1 || absent[0].Nation != 4 || absent[0].Microphones != 2 ||
		absent[0].Cells != whole[0]+whole[1]+whole[2] || absent[0].Cells < 10 {
		t.Errorf("%+v, and %v cells are covered with it", absent, whole)
	}
	plan := h.Plan(stops, 5, 9000, 3)
	if len(plan) != 3 {
		t.Fatalf("%+v", plan)
	}
	covered := 0
	for _, p := range plan {
		m := cover.Microphone{Device: cover.Device{Nation: 5}, At: p.At, ReachM: 9000}
		before := h.Count()
		for km := 0; km < len(stops); km += 7 { // compare with other sites by brute force
			other := m
			other.At = stops[km].Beside(-1_000_000)
			if n := h.With([]cover.Microphone{other}).Count(); n[0]+n[1]+n[2]-before[0]-before[1]-before[2] > p.Cells {
				t.Errorf("km %d would cover %v, and km %d is proposed for %d cells", km, n, p.Km, p.Cells)
			}
		}
		h.Add(m)
		after := h.Count()
		if got := after[0] + after[1] + after[2] - before[0] - before[1] - before[2]; got != p.Cells {
			t.Errorf("km %d covers %d cells more, the plan says %d", p.Km, got, p.Cells)
		}
		covered += p.Cells
	}
	if covered < 10 || plan[0].Km < 60 || plan[0].Km > 80 {
		t.Errorf("%d cells by %+v", covered, plan)
	}
	if p := cover.NewHearing(net, day).Plan(nil, 0, 9000, 2); len(p) != 0 {
		t.Errorf("a plan without a line: %+v", p)
	}
}
