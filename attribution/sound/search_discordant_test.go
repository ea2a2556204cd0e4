package sound

import (
	"slices"
	"testing"

	"truceline/treaty"
)

// Would catch a search that takes the votes of more nations than may lie, or of one that is merely less well explained,
// and a liar who costs an honest nation its votes by reporting only what is explained.
func TestMarkDiscordant(t *testing.T) {
	const arrivals = 100 // at each nation's one microphone
	for name, c := range map[string]struct {
		explained []int // by nation
		e         int
		want      []int
	}{
		"all agree":                    {[]int{70, 60, 50, 40}, 1, nil},
		"nothing is explained yet":     {[]int{0, 0, 0, 0}, 1, nil},
		"one invents a barrage":        {[]int{70, 5, 60, 50}, 1, []int{1}},
		"only the lowest e":            {[]int{70, 10, 60, 5, 80}, 1, []int{3}},
		"two of two that may lie":      {[]int{70, 10, 60, 5, 80}, 2, []int{1, 3}},
		"a liar is explained entirely": {[]int{100, 20, 22, 15}, 1, nil},
	} {
		s := &scene{bundle: &bundle{}, nations: make([]treaty.Nation, len(c.explained))}
		part := &cluster{}
		for n, explained := range c.explained {
			sn := sensor{nation: n}
			for i := range arrivals {
				sn.picks = append(sn.picks, len(s.picks))
				s.picks = append(s.picks, pick{sound: len(s.picks), sensor: n})
				s.bundle.explained = append(s.bundle.explained, i < explained)
			}
			s.sensors, part.sensors = append(s.sensors, sn), append(part.sensors, n)
		}
		tile := &tile{grid: grid{s: s}, part: part, e: c.e}
		tile.markDiscordant()
		var got []int
		for _, k := range s.picks {
			if !tile.mayVote(&k, k.sensor, 0) {
				got = append(got, k.sensor)
			}
		}
		if got = slices.Compact(got); !slices.Equal(got, c.want) {
			t.Errorf("%s: nations %v have no vote, want %v", name, got, c.want)
		}
	}
}
