package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func accordOf(t *testing.T, s *Scenario, nations int) *treaty.Accord {
	t.Helper()
	a, err := s.Accord(treatytest.Accord(nations, nil).Members, treaty.TimeOf(s.Start.Add(-time.Hour)))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// Would catch sensors that stand outside the stretch of their owner, as when kilometres of the plane are taken for the
// accord's, owners with the wrong share, and a declared number of microphones that is not the true one.
func TestSectorsMatchStretches(t *testing.T) {
	s, err := Builtin("sectors")
	if err != nil {
		t.Fatal(err)
	}
	a := accordOf(t, s, 35)
	owned := make([]map[int]int, len(s.Sectors))
	for _, x := range s.placeMicrophones(35) {
		if !a.MicrophonesAt(x.pos, a.Founded).Counts(a.Members[x.nation].Nation) && x.along > 0 {
			t.Errorf("%s at km %.1f stands outside its nation's stretches", x.id, x.along/1000)
		}
		i := s.SectorAt(x.along / 1000)
		if owned[i] == nil {
			owned[i] = map[int]int{}
		}
		if !x.observer {
			owned[i][x.nation]++
		}
	}
	for i, c := range s.Sectors {
		all := 0
		for _, n := range owned[i] {
			all += n
		}
		lead := owned[i][c.Owners[0]] // the first owner is listed twice, so it gets a double share
		if off := lead*len(c.Owners) - 2*all; max(off, -off) > 2*len(c.Owners) || len(owned[i]) != len(c.Watchers()) {
			t.Errorf("sector %s with owners %v: sensors by nation are %v", c.ID, c.Owners, owned[i])
		}
		if got := a.Stretches[i]; int(got.Microphones) != all || got.Resilience != c.Resilience {
			t.Errorf("sector %s has %d microphones and e = %d, its stretch is %+v", c.ID, all, c.Resilience, got)
		}
	}
	end := a.Lines[0].Vertices[len(a.Lines[0].Vertices)-1]
	if !a.WatchAt(end, a.Founded).Named() {
		t.Error("nobody watches the end of the line")
	}
}

// Would catch a demo of 35 nations whose seven watchers get other sensors than seven nations alone.
func TestWatchedBy(t *testing.T) {
	alone, watched := play(t, Default(), 7), play(t, Default().WatchedBy(7), 35)
	for _, k := range treatytest.Names[:35] {
		if !reflect.DeepEqual(alone.Feed[k], watched.Feed[k]) {
			t.Errorf("%s has %d detections among 35 nations, %d among 7", k, len(watched.Feed[k]), len(alone.Feed[k]))
		}
	}
}

// Would catch sectors that are accepted and then panic, or make an accord that one nation could silence.
func TestSectorsRefused(t *testing.T) {
	const good = "{id: a, to_km: 10, resilience: 1, owners: [0, 1, 2, 3]}"
	for sectors, want := range map[string]string{
		"{id: a, to_km: 10, resilience: 1}":                        "has 0 owners",
		"{id: a, to_km: 10, resilience: 1, owners: [0, 0, 1, 2]}":  "has 3 owners",
		"{id: a, to_km: 10, owners: [0, 1, 2, 3]}":                 "at least 1",
		"{id: a, to_km: 10, resilience: 1, owners: [-1, 1, 2, 3]}": "indices in the roster",
		good + ", " + good: "used twice",
		good + ", " + strings.NewReplacer("id: a", "id: b", "10", "5").Replace(good): "in order",
	} {
		_, err := Parse(fmt.Appendf(nil, "name: x\nlike: night\nsectors: [%s]", sectors))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", sectors, err, want)
		}
	}
	s := Default().WatchedBy(9)
	_, playErr := s.Play(treatytest.Names[:7])
	_, accordErr := s.Accord(treatytest.Accord(7, nil).Members, treaty.TimeOf(s.Start))
	for _, err := range []error{playErr, accordErr} {
		if err == nil || !strings.Contains(err.Error(), "--nations 9") {
			t.Errorf("a roster without some owners: %v", err)
		}
	}
}

// Would catch added microphones that change the existing ones' reports. A planner would mistake that noise for a gain.
func TestPlayShotWithMoreMicrophones(t *testing.T) {
	s := Default()
	shot := Shot{Kind: KindMortar, Party: "A", At: s.Terms.at(vec{})}
	var all []Microphone
	for i, k := range treatytest.Names[:8] {
		at := s.Terms.at(vec{x: 300 * float64(i), y: 900})
		all = append(all, Microphone{ID: treaty.SensorID(k), Nation: k, At: at})
	}
	few, more := s.PlayShot(shot, all[:4]), s.PlayShot(shot, all)
	for i, m := range all {
		heard := slices.ContainsFunc(more.Feed[m.Nation], func(d Timed) bool { return d.Detection.Arrival != nil })
		if !heard || i < 4 && !reflect.DeepEqual(few.Feed[m.Nation], more.Feed[m.Nation]) {
			t.Errorf("microphone %d: heard the shot: %v, or reports otherwise", i, heard)
		}
	}
}
