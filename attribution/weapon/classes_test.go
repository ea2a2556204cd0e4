package weapon

import (
	"math"
	"testing"

	"truceline/treaty"
)

// Would catch a classifier that ignores elevation. A slow shell that radars saw leave on a flat trajectory is unlikely
// to be a mortar's, while a steep one may come from a mortar or a howitzer.
func TestFlatFireIsNoMortar(t *testing.T) {
	for _, c := range []struct {
		elevation   float64
		least, most float64 // bounds on the probability of a mortar
	}{{0.3, 0.01, 0.05}, {1.1, 0.3, 0.8}} {
		signs := NewSigns(4)
		for nation := range 3 {
			signs.FollowPath(nation, 260, c.elevation)
		}
		got := signs.Classes()
		if mortar := got[1] / got.Heavy(); mortar < c.least || mortar > c.most {
			t.Errorf("elevation %.1f: a mortar with odds of %.3f, not %.2f to %.2f", c.elevation, mortar, c.least,
				c.most)
		}
	}
}

// Would catch a classifier that confuses a gun and a mortar although both were heard well. The sources have 181 dB and
// 24 Hz, and 166 dB and 52 Hz, at 1 m. Both lose an extra 2.5 dB per kilometre.
func TestGunIsNoMortar(t *testing.T) {
	for _, c := range []struct {
		class         treaty.EventClass
		level, period int64 // level at 1 km in hundredths of a dB; period in microseconds
		last          float64
	}{{treaty.ClassArtillery, 118_50, 42_000, 9}, {treaty.ClassMortar, 103_50, 19_000, 5}} {
		signs := NewSigns(4)
		for i := range 10 {
			km := 2 + (c.last-2)*float64(i)/9
			signs.Hear(treaty.Nation([]string{"AUT", "BEL", "CZE", "DNK"}[i%4]), 1000*km, &treaty.Arrival{
				AmplitudeMB: c.level - int64(2000*math.Log10(km)+250*(km-1)),
				PeriodUs:    c.period + int64(0.05*km*float64(c.period)),
			})
		}
		got := signs.Classes()
		if mortar := got[1] / got.Heavy(); (mortar > 0.5) != (c.class == treaty.ClassMortar) ||
			mortar > 0.045 && mortar < 0.955 {
			t.Errorf("%v: a mortar with probability %.3f", c.class, mortar)
		}
	}
}
