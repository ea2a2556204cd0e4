package sound

import (
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a grid that also covers the silent stations around an array, and so has larger cells.
func TestGridLiesAroundWhoHeard(t *testing.T) {
	w := worldtest.New(9000, 5, 27, 700, 350)
	w.Shoot(0, 200, 100, worldtest.Source{Class: treaty.ClassSmallArms, Level: 158, Period: 0.0022, Reach: 1_500}, nil)
	for i := range 10 {
		w.At = append(w.At, ground.Vec{float64(i-5) * 3000, 2000, 0})
	}
	w.Weather(15_000)
	b := testFinder(5).Prepare(event.Sort(w.Evidence)).bundle(nil)
	s := b.sceneOf(b.Everybody(), nil)
	all, heard := cluster{reachM: 15_000}, cluster{reachM: 15_000}
	for i := range s.sensors {
		all.sensors = append(all.sensors, i)
		if len(s.sensors[i].picks) > 0 {
			heard.sensors = append(heard.sensors, i)
		}
	}
	if len(heard.sensors) < MinArrivals || len(all.sensors) < len(heard.sensors)+10 {
		t.Fatalf("%d of %d sensors heard the shot", len(heard.sensors), len(all.sensors))
	}
	got, want := s.newGrid(&all, gridCells), s.newGrid(&heard, gridCells)
	if got.cellM != want.cellM || got.x0 != want.x0 || got.y0 != want.y0 || got.cols != want.cols ||
		got.rows != want.rows {
		t.Errorf("cells of %.0f m among silent stations, %.0f m without", got.cellM, want.cellM)
	}
}
