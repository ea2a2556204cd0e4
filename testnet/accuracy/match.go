package accuracy

import (
	"math"
	"time"

	"truceline/attribution"
	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// pair is an event that the search found, with its match: the nearest true event within 3 s and 1 km that is not
// matched yet.
type pair struct {
	found *attribution.Event
	true  *scenario.Event
}

const (
	pairTime  = 3 * time.Second
	pairMetre = 1000
)

func pairs(found []attribution.Event, truth []scenario.Event) (out []pair, alone int) {
	taken := map[*scenario.Event]bool{}
	for i := range found {
		f := &found[i]
		var best *scenario.Event
		near := math.Inf(1)
		for k := range truth {
			e := &truth[k]
			if dt := f.Time.Sub(e.Time); taken[e] || dt > pairTime || dt < -pairTime {
				continue
			}
			if d := distance(f.Position, e.Position); d < near && d < pairMetre {
				best, near = e, d
			}
		}
		if best == nil {
			alone++
			continue
		}
		taken[best] = true
		out = append(out, pair{f, best})
	}
	return out, alone
}

// origins returns, for each found event, the true event that caused most of its arrivals, or nil if there is none. It
// ignores the position error, so that statistics of that error include the worst cases.
func (n *night) origins(found []attribution.Event) []*scenario.Event {
	detection := map[treaty.Ref]*treaty.Detection{}
	for i := range n.ev {
		detection[n.ev[i].Ref] = n.ev[i].Detection
	}
	out := make([]*scenario.Event, len(found))
	for i := range found {
		most := len(found[i].Members) / 2
		for k := range n.truth {
			came := 0
			for _, ref := range found[i].Members {
				if cameFrom(detection[ref], &n.truth[k]) {
					came++
				}
			}
			if came > most {
				out[i], most = &n.truth[k], came
			}
		}
	}
	return out
}

// cameFrom reports whether the time of arrival d fits the sound of event e. It assumes 340 m/s, with a tolerance of 3 %
// for wind and temperature, and 0.2 s for a microphone that detects the onset late.
func cameFrom(d *treaty.Detection, e *scenario.Event) bool {
	travel := d.Time.Value.Sub(e.Time).Seconds()
	if travel < 0 || travel > 60 {
		return false
	}
	return math.Abs(travel-distance(d.Pose.Position, e.Position)/340) < 0.2+0.03*travel
}

// distance returns the distance on the ellipsoid in metres. Over a few kilometres its relative error is a millionth.
func distance(a, b treaty.Position) float64 {
	e, n := apartEN(a, b)
	return math.Hypot(e, n)
}

// apartEN returns the offset of a from b, in metres east and north.
func apartEN(a, b treaty.Position) (e, n float64) {
	m, p := wgs84.Radii((float64(a.LatE7) + float64(b.LatE7)) / 2e7)
	return float64(a.LonE7-b.LonE7) / 1e7 * math.Pi / 180 * p, float64(a.LatE7-b.LatE7) / 1e7 * math.Pi / 180 * m
}
