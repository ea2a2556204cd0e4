package accuracy

import (
	"testing"

	"truceline/internal/fullset"
)

// Catches liars who choose their witnesses: if who counts as one depends on where they say that they, and the shot,
// were, then around that place most of those who are asked are liars.
func TestLiarsChooseNoWitnesses(t *testing.T) {
	fullset.InCI(t)
	if got, err := mirrored(780085, 16); err != nil || got != found {
		t.Errorf("five liars of 16, who stand where they say: outcome %d; %v", got, err)
	}
	step := 3
	if fullset.On() {
		step = 1
	}
	for i := 0; i < 23; i += step {
		for _, nations := range []int{10, 13 + i%23} {
			for _, sensors := range []int{sensorsEach, int(3 * sensorsEach)} {
				if got, err := pretended(uint64(i), nations, sensors); err != nil || got == told {
					t.Errorf("scene %d of %d nations, %d sensors a liar: believed; %v", i, nations, sensors, err)
				}
			}
		}
	}
}

// TestSureFindingsStand catches what all nations together are sure of, and is left undecided: because runs without some
// of them are held to what only all can know, or because of a crowd only those are asked who stand nearest. And liars
// who tip a finding by a few of their arrivals.
func TestSureFindingsStand(t *testing.T) {
	fullset.InCI(t)
	for _, c := range []struct {
		who   string
		play  func(i int) (outcome, error)
		least int // of 60 scenes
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
		if of[found] < c.least || of[told] > 0 {
			t.Errorf("%s: of 60 breaches %d are found, want %d; %d name the wrong party", c.who, of[found], c.least,
				of[told])
		}
	}
}

// Catches a finding about noise that fits a place 13 km wide, which every run without a nation finds somewhere else.
func TestVagueEventIsNoFinding(t *testing.T) {
	if got, err := pretended(1<<32+3716, 12, sensorsEach); err != nil || got != found {
		t.Errorf("outcome %d, want the true breach and nothing else; %v", got, err)
	}
}
