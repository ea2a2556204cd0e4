package outgoing

import (
	"strings"
	"testing"

	"truceline/treaty"
)

// reportsOf parses a test case with one space-separated field per nation, and one letter per sensor. A microphone
// reports l(aunch), s(hot), b(urst), i(mpact) or u(ndecided), a camera F(lash) or E(xplosion), and a radar T(rack).
func reportsOf(text string, periodUs int64) (out []Report, nations int) {
	sensors := map[rune]Report{
		'l': {Word: Launch}, 's': {Word: Shot}, 'b': {Word: Burst}, 'i': {Word: Impact}, 'u': {},
		'F': {Word: Launch, Modality: treaty.ModalityCamera}, 'E': {Modality: treaty.ModalityCamera},
		'T': {Word: Tracked, Modality: treaty.ModalityWeaponRadar},
	}
	for n, own := range strings.Fields(text) {
		for _, letter := range own {
			r := sensors[letter]
			if r.Modality == 0 {
				r.Modality, r.PeriodUs = treaty.ModalityAcoustic, periodUs
			}
			r.Nation = n
			out = append(out, r)
		}
		nations++
	}
	return out, nations
}

// Would catch a burden of proof that misclassified detonations can meet, that one nation can meet or veto, or that
// cannot be met if some sensors have no classifier.
func TestBurdenOfProof(t *testing.T) {
	for _, c := range []struct {
		words         string
		periodUs      int64
		fired, landed bool
	}{
		{"", 0, false, false},
		{"l l", 0, false, false},
		{"l l l", 0, true, false},
		{"luuuu luuuu luuuu luuuu", 0, false, false},
		{"llluu llluu llluu", 0, true, false},
		{"llllllllFT uu", 0, false, false},
		{"lll lll iiiiiiiiii", 0, true, false},
		{"ll ii ii", 0, false, true},
		{"uuE uuE uuE", 0, false, false},
		{"uuuuuuF uuuuuuF uuuuuuF", 0, true, false},
		{"uuuuuuT uuuuuuT uu uu uu uu uu", 0, true, false},
		{"iiF iiF iiF", 0, false, true},
		{"sssuu sssuu sssuu", 4000, false, false},
		{"ss ss ss", 4000, false, false},
		{"ss ss ss", 2200, true, false},
		{"sss sss ss", 0, true, false},
		{"sb sb sb", 0, true, false},
	} {
		if got := Test(reportsOf(c.words, c.periodUs)); got.Fired != c.fired || got.Landed != c.landed {
			t.Errorf("%q at %d us: %+v", c.words, c.periodUs, got)
		}
	}
}
