package treaty_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// watched gives an accord of seven nations a line that runs north for 111 km. It has two watched stretches, an
// unwatched remainder, and a watched zone around km 80.
func watched(a *treaty.Accord) {
	var n []treaty.Nation
	for _, m := range a.Members {
		n = append(n, m.Nation)
	}
	a.Policy.Rules = 2
	a.Lines = a.Lines[:1]
	a.Lines[0].Vertices = []treaty.Position{atKm(0, 0), atKm(111, 0)}
	a.Stretches = []treaty.Stretch{
		{ID: "south", ToMm: 35e6, Watchers: treaty.ListOf(n[:4:4]...), Microphones: 70},
		{ID: "north", FromMm: 35e6, ToMm: 90e6, Watchers: treaty.ListOf(n[2:6:6]...), Resilience: 2, Microphones: 100},
	}
	a.Zones = append(a.Zones, treaty.Zone{
		ID: "zz", Name: "Plant", Kind: treaty.ZoneDisengagement, From: a.Founded, Watchers: n[6:], Microphones: 5,
		Ring: []treaty.Position{atKm(78, 1), atKm(82, 1), atKm(80, 5), atKm(78, 1)},
	})
}

func atKm(north, east int64) treaty.Position {
	return treaty.Position{LatE7: 48e7 + north*89_930, LonE7: 30e7 + east*134_000}
}

// Would catch a nation that counts far from its own area, a neighbour that is ignored at an edge, or the wrong area's
// e.
func TestWatchAt(t *testing.T) {
	a := treatytest.Accord(7, watched)
	if err := a.Check(); err != nil {
		t.Fatal(err)
	}
	describe := func(w treaty.WatcherSet) string {
		counts := ""
		for i, m := range a.Members {
			if w.Counts(m.Nation) {
				counts += fmt.Sprint(i)
			}
		}
		return fmt.Sprintf("%s e=%d %s", w.Area, w.ResilienceOr(9), counts)
	}
	for _, c := range []struct {
		north, east       int64
		acts, microphones string
	}{
		{-5, 0, "south e=1 0123", "south e=1 0123"},
		{19, -30, "south e=1 0123", "south e=1 0123"},
		{21, 3, "south e=1 012345", "south e=1 0123"},
		{34, 3, "south e=1 012345", "south e=1 012345"},
		{49, 3, "north e=2 012345", "north e=2 2345"},
		{51, 3, "north e=2 2345", "north e=2 2345"},
		{70, 2, "north e=2 23456", "north e=2 2345"},
		{80, 2, "zz e=1 23456", "zz e=1 23456"},
		{80, 0, "north e=2 23456", "north e=2 23456"},
		{95, 0, " e=9 0123456", " e=9 0123456"},
	} {
		p := atKm(c.north, c.east)
		acts, microphones := describe(a.WatchAt(p, a.Founded)), describe(a.MicrophonesAt(p, a.Founded))
		if acts != c.acts || microphones != c.microphones {
			t.Errorf("%+v: acts %q, microphones %q", c, acts, microphones)
		}
	}
	if n := a.DeclaredMicrophones(a.Members[2].Nation); n != 170 {
		t.Errorf("a watcher of both stretches has %d microphones", n)
	}
	a.Follows, a.Policy.Resilience = h("before"), 3
	a.Lines[0].From = a.Founded
	if got := describe(a.WatchAt(atKm(5, 0), a.Founded-1)); got != "south e=3 0123" {
		t.Errorf("just before a successor's founding, with a least e: %q", got)
	}
}

// Would catch watchers that are lost between the file and the signed bytes, or accepted where they mean nothing.
func TestWatchersInAccord(t *testing.T) {
	a := treatytest.Accord(7, watched)
	read, err := accordfile.Parse(accordfile.Format(a), nil)
	if err != nil || read.Digest() != a.Digest() {
		t.Fatalf("written and read: %v", err)
	}
	for want, change := range map[string]func(*treaty.Stretch, *treaty.Accord){
		"need `rules: 2`":   func(_ *treaty.Stretch, a *treaty.Accord) { a.Policy.Rules = 1 },
		"is not a member":   func(s *treaty.Stretch, _ *treaty.Accord) { s.Watchers = treaty.ListOf("ZWE") },
		"each watcher once": func(s *treaty.Stretch, _ *treaty.Accord) { s.Watchers.All()[1] = s.Watchers.All()[0] },
		"need watchers":     func(s *treaty.Stretch, _ *treaty.Accord) { s.Watchers = nil },
		"less than its 4":   func(s *treaty.Stretch, _ *treaty.Accord) { s.Resilience = 4 },
		"at most 10000":     func(s *treaty.Stretch, _ *treaty.Accord) { s.Microphones = 10_001 },
	} {
		a := treatytest.Accord(7, watched)
		change(&a.Stretches[0], a)
		if err := a.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Would catch a field that breaks programs which compare stretches, or use them as keys.
func TestStretchIsComparable(t *testing.T) {
	if !reflect.TypeFor[treaty.Stretch]().Comparable() {
		t.Error("Stretch is not comparable")
	}
}
