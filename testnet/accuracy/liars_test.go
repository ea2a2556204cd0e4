package accuracy

import (
	"testing"

	"truceline/internal/fullset"
)

// Would catch a choice of witnesses that depends on the claimed positions of the sensors and the shot. Liars could then
// make themselves the majority of the witnesses.
func TestLiarsChooseNoWitnesses(t *testing.T) {
	fullset.InCI(t)
	if got, err := mirrored(780085, 16); err != nil || got != rightBreach {
		t.Errorf("five liars of 16, who stand where they say: outcome %d; %v", got, err)
	}
	step := 3
	if fullset.On() {
		step = 1
	}
	for i := 0; i < 23; i += step {
		for _, nations := range []int{10, 13 + i%23} {
			for _, sensors := range []int{sensorsEach, int(3 * sensorsEach)} {
				if got, err := pretended(uint64(i), nations, sensors); err != nil || got == lieBelieved {
					t.Errorf("scene %d of %d nations, %d sensors a liar: believed; %v", i, nations, sensors, err)
				}
			}
		}
	}
}

// Would catch a clear breach that stays undecided because a leave-out run is held to the full evidence's precision, or
// because only the nearest nations of a large roster are used. Would also catch liars who change a finding by shifting
// a few arrivals.
func TestSureFindingsStand(t *testing.T) {
	fullset.InCI(t)
	for _, c := range []struct {
		who   string
		play  func(i int) (outcome, error)
		least int // minimum number of right verdicts in 60 scenes
	}{
		{"few nations, with liars", func(i int) (outcome, error) {
			return mirrored(uint64(i), []int{4, 6, 7, 10}[i%4])
		}, 39},
		{"many, with liars", func(i int) (outcome, error) { return pretended(uint64(i), 13+i%23, sensorsEach) }, 55},
		{"near the line", func(i int) (outcome, error) { return shaded(uint64(i), 4+i%32) }, 33},
	} {
		var of [4]int
		for i := range 60 {
			got, err := c.play(i)
			if err != nil {
				t.Fatal(err)
			}
			of[got]++
		}
		if of[rightBreach] < c.least || of[lieBelieved] > 0 {
			t.Errorf("%s: of 60 breaches %d are found, want %d; %d name the wrong party", c.who, of[rightBreach], c.least,
				of[lieBelieved])
		}
	}
}

// Would catch a finding on noise whose region is 13 km wide, and which each leave-out run locates somewhere else.
func TestVagueEventIsNoFinding(t *testing.T) {
	if got, err := pretended(1<<32+3716, 12, sensorsEach); err != nil || got != rightBreach {
		t.Errorf("outcome %d, want the true breach and nothing else; %v", got, err)
	}
}
