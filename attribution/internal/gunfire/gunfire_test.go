package gunfire

import (
	"cmp"
	"math"
	"slices"
	"testing"
)

// judge judges one of a scene's blasts as the caller of the package does: from the side of its party, and with the
// blasts of its own minutes. A later blast that sounded like an impact is a proven landing.
func judge(scene []Blast, shot Blast) Finding {
	var blasts []Blast
	index := 0
	for _, b := range slices.SortedStableFunc(slices.Values(scene), func(a, b Blast) int { return cmp.Compare(a.TimeS, b.TimeS) }) {
		if b == shot {
			index = len(blasts)
		}
		if shot.Side == Across && b.Side != Unknown {
			b.Side = Home + Across - b.Side
		}
		if b.TimeS -= shot.TimeS; math.Abs(b.TimeS) <= evidenceS {
			blasts = append(blasts, b)
		}
	}
	return Judge(blasts, index, func(target []int) bool {
		return slices.ContainsFunc(target, func(i int) bool {
			b := &blasts[i]
			return b.Sound == Impact && Reaches(shot.Mortar, distanceM(&shot, b), b.TimeS)
		})
	})
}

// series returns blasts at one place, `north` km from the line. Impacts scatter, and launches do not.
func series(sound Sound, eastKm, northKm float64, timesS ...float64) (blasts []Blast) {
	for i, t := range timesS {
		b := Blast{TimeS: t, PlaceM: [3]float64{1000 * eastKm, 1000 * northKm}, SigmaM: 10, Side: Home, Sound: sound}
		if northKm < 0 {
			b.Side = Across
		}
		if sound == Impact {
			b.PlaceM[0] += 90 * float64(i%4)
			b.PlaceM[1] += 90 * float64(i/4)
		}
		blasts = append(blasts, b)
	}
	return blasts
}

func launches(eastKm, northKm float64, timesS ...float64) []Blast {
	return series(Launch, eastKm, northKm, timesS...)
}

func impacts(eastKm, northKm float64, timesS ...float64) []Blast {
	return series(Impact, eastKm, northKm, timesS...)
}

func changed(blasts []Blast, change func(*Blast)) []Blast {
	blasts = slices.Clone(blasts)
	for i := range blasts {
		change(&blasts[i])
	}
	return blasts
}

func soundLikeLaunches(blasts []Blast) []Blast {
	return changed(blasts, func(b *Blast) { b.Sound = Launch })
}

// Each scene lists its sites, and how many blasts of each get a breach.
func TestScenes(t *testing.T) {
	t.Parallel()
	gun, target := launches(0, 3, 0, 17, 41, 58, 83), impacts(1, -2, 24, 41, 65, 82, 107)
	shot, impact := launches(0, 3, 0), impacts(1, -2, 24)
	defence := func(b *Blast) { b.AirDefence = true }
	for name, c := range map[string]struct {
		sites [][]Blast
		named []int
	}{
		"a round":                       {[][]Blast{shot, impact}, []int{1, 0}},
		"a blank":                       {[][]Blast{shot}, []int{0}},
		"a blast before the shot":       {[][]Blast{shot, impacts(1, -2, -20)}, []int{0, 0}},
		"a blast too soon for a shell":  {[][]Blast{shot, impacts(1, -2, 5)}, []int{0, 0}},
		"a blast beyond a mortar":       {[][]Blast{changed(shot, func(b *Blast) { b.Mortar = true }), impacts(9, -2, 45)}, []int{0, 0}},
		"a blast that is no landing":    {[][]Blast{shot, series(Unclear, 1, -2, 24)}, []int{0, 0}},
		"a round beside a blank":        {[][]Blast{shot, launches(6, 3, -10), impact}, []int{1, 0, 0}},
		"a round and a charge at home":  {[][]Blast{shot, impact, impacts(5, 3, 26)}, []int{1, 0, 0}},
		"a round beside air defence":    {[][]Blast{shot, changed(launches(0.4, 3, 1), defence), impact}, []int{1, 0, 0}},
		"a round and its answer":        {[][]Blast{shot, impact, launches(4, -3, 40), impacts(4, 2, 62)}, []int{1, 0, 1, 0}},
		"a blank, and the other's own":  {[][]Blast{shot, launches(5, -2, 5), impact}, []int{0, 0, 0}},
		"a round after air defence":     {[][]Blast{shot, changed(launches(5, -2, 5), defence), impact}, []int{1, 0, 0}},
		"a blank and unheard fire":      {[][]Blast{shot, target}, []int{0, 0}},
		"a blank and two unheard":       {[][]Blast{shot, impacts(1, -2, 24, 48)}, []int{0, 0}},
		"a blank near dense fire":       {[][]Blast{shot, changed(impact, func(b *Blast) { b.NearDenseFire = true })}, []int{0, 0}},
		"a misheard impact":             {[][]Blast{launches(1, -4, -35), shot, impacts(3, -2, 30)}, []int{0, 0, 0}},
		"a gun":                         {[][]Blast{gun, target}, []int{5, 0}},
		"a gun with an unheard impact":  {[][]Blast{gun, target[1:]}, []int{5, 0}},
		"a gun and a blank":             {[][]Blast{gun, launches(3, 3, 10), target}, []int{5, 0, 0}},
		"a gun and a blank beside it":   {[][]Blast{gun, launches(0.35, 3, 10), target}, []int{5, 0, 0}},
		"a gun and a decoy":             {[][]Blast{gun, launches(3, 3, 8, 30, 70), target}, []int{5, 0, 0}},
		"a range and a mine":            {[][]Blast{gun, impacts(5, 3, 24, 41, 65, 82, 107), impacts(1, -2, 65)}, []int{0, 0, 0}},
		"a range of each party":         {[][]Blast{launches(0, 3, 0, 25, 50), impacts(5, 3, 24, 49, 74), launches(1, -3, 3, 28, 53), impacts(5, -3, 27, 52, 77)}, []int{0, 0, 0, 0}},
		"a target that sounds like one": {[][]Blast{launches(0, -3, 0, 17, 41), soundLikeLaunches(impacts(1, 2, 24, 41, 65)), impacts(4, -3, 50, 67, 91)}, []int{0, 0, 0}},
		"a gun's shot among impacts":    {[][]Blast{launches(0, 3, 0, 17, 41), launches(0.35, 3, 30), impacts(1, -2, 24, 41, 65), launches(1.1, -2.1, 54)}, []int{3, 0, 0, 0}},
		"two guns in step": {[][]Blast{
			launches(0, 3, 0, 20, 40, 60, 80), launches(4, 3, 7, 27, 47, 67, 87), impacts(1, -2, 24, 33, 44, 53, 64, 73, 84, 93, 104, 113),
		}, []int{5, 5, 0}},
	} {
		named := make([]int, len(c.sites))
		for i, site := range c.sites {
			for _, b := range site {
				if b.Sound == Launch && judge(slices.Concat(c.sites...), b).Named {
					named[i]++
				}
			}
		}
		if !slices.Equal(named, c.named) {
			t.Errorf("%s: the sites get %v breaches, want %v", name, named, c.named)
		}
	}
}

// Would catch a model that lets two rounds, or rounds with any times of flight, prove a weapon at a shelled place.
func TestSteadyRounds(t *testing.T) {
	t.Parallel()
	gun := launches(0, 3, 0, 27, 61)
	for _, c := range []struct {
		impactsS []float64
		steady   bool
	}{{[]float64{24, 51, 85}, true}, {[]float64{24, 51}, false}, {[]float64{24, 55, 81}, false}} {
		if f := judge(slices.Concat(gun, impacts(1, -2, c.impactsS...)), gun[0]); !f.Named || f.Steady != c.steady {
			t.Errorf("impacts at %v: %+v", c.impactsS, f)
		}
	}
}

// Would catch a sentence that gives a government the wrong figures, or the wrong excuse.
func TestSentence(t *testing.T) {
	t.Parallel()
	gun := launches(0, 3, 0, 17, 41)
	for want, others := range map[string][]Blast{
		"No impact across the line fits this shot.": nil,
		"Heard 3 launches from this position, and 3 blasts across the line 24 s later: the party fired across the line, " +
			"and the best other explanation is that the blasts there have another cause.": impacts(1, -2, 24, 41, 65),
		"Heard 3 launches from this position, and 1 blast across the line 34 s later: it remains possible that the party " +
			"fired at its own ground.": slices.Concat(impacts(5, 3, 24, 41, 65), impacts(1, -2, 34)),
	} {
		if got := judge(slices.Concat(gun, others), gun[0]).String(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
