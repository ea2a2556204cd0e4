package sound

import (
	"testing"

	"truceline/treaty"
)

// Would catch an accepted shot that consists of one nation's invented arrivals and a stray sound at another nation's
// sensor. With such a shot, a liar could excuse a real gun as an echo.
func TestHeardWithout(t *testing.T) {
	s := &scene{nations: []treaty.Nation{"AUT", "BEL", "CZE"}, sensors: []sensor{{nation: 0}, {nation: 1}, {nation: 2}}}
	for _, c := range []struct {
		by   []int // number of arrivals by nation
		want bool
	}{{[]int{9, 1, 0}, false}, {[]int{3, 2, 1}, false}, {[]int{2, 2, 2}, true}, {[]int{9, 3, 1}, true}} {
		f := &fit{}
		s.picks = nil
		for k, n := range c.by {
			for range n {
				f.picks, s.picks = append(f.picks, len(s.picks)), append(s.picks, pick{sensor: k})
			}
		}
		if got := s.heardWithout(f, 1); got != c.want {
			t.Errorf("%v arrivals, without one nation: %v, want %v", c.by, got, c.want)
		}
	}
}
