package incursiontext

import (
	"math"
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/internal/wgs84"
	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an arrow that points at the wrong party, or that starts beside the line.
func TestArrowLeavesItsOrigin(t *testing.T) {
	a := treatytest.Accord(4, nil)
	a.Lines[0].Vertices = []treaty.Position{{LatE7: 48e7, LonE7: 37e7}, {LatE7: 48e7, LonE7: 39e7}}
	for origin, northwards := range map[treaty.Party]bool{"A": false, "B": true} {
		path := SymbolOf(messages.For("en"), a, &treaty.Verdict{
			Position:  treaty.Position{LatE7: 48.02e7, LonE7: 38e7},
			Incursion: &treaty.Incursion{CameFrom: origin, Vehicles: 3, DepthM: 1500},
		}).Path
		if path[1].LatE7 > path[0].LatE7 != northwards || math.Abs(float64(path[0].LatE7-48e7)) > 10 ||
			math.Abs(wgs84.Apart(path[0], path[1])-1500) > 5 {
			t.Errorf("from %s: %v", origin, path)
		}
	}
}

// Would catch a trench of 0 km², and a decimal point in a language that has a comma.
func TestArea(t *testing.T) {
	for m2, want := range map[uint64]string{40: "0,001", 250_000: "0,25", 999_999: "1", 12_449_999: "12,4"} {
		if got := Area(messages.For("de"), &treaty.Occupation{AreaM2: m2}); got != want+" km² besetzt" {
			t.Errorf("%d m² are %q", m2, got)
		}
	}
}

// Would catch a party that is said to have begun because of the order of the accord, or of an undecided act.
func TestWhoBegan(t *testing.T) {
	a := treatytest.Accord(4, nil)
	for want, seconds := range map[string]map[treaty.Party]time.Duration{
		"was by the Northern side": {"A": 60, "B": 120},
		"was by the Southern side": {"": 0, "A": 120, "B": 60},
		"only the Northern side":   {"A": 60},
		"only the Southern side":   {"B": 60},
		"same minute":              {"A": 61, "B": 62},
		"":                         {"": 0},
	} {
		var e events.Event
		for party, s := range seconds {
			v := &treaty.Verdict{Party: party, Time: a.Founded.Add(s * time.Second)}
			e.Members = append(e.Members, events.Member{Judged: events.Judged{Verdict: v}})
		}
		got := WhoBegan(messages.For("en"), a, []events.Event{e})
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
