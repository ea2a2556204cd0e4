package decimal

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
)

// Would catch wrong rounding, an overflow, and the acceptance of a form that accords must not contain.
func TestForms(t *testing.T) {
	t.Parallel()
	const refused, loose, plain, exact = 0, 1, 2, 3
	for _, c := range []struct {
		text string
		form int
		want int64
	}{
		{"-48.010", exact, -4801},
		{"007", exact, 700},
		{"92233720368547758.06", exact, 1<<63 - 2},
		{"0.125", plain, 13},
		{"-0.125", plain, -13},
		{"0.12499999999999999999", plain, 12},
		{"+1", loose, 100},
		{".5", loose, 50},
		{"5.", loose, 500},
		{"5E-3", loose, 1},
		{"5e-4", loose, 0},
		{"", refused, 0},
		{"-.", refused, 0},
		{"-+1", refused, 0},
		{"1.2.3", refused, 0},
		{"1e", refused, 0},
		{"0x10", refused, 0},
		{"0e1000", refused, 0},
		{"92233720368547758.075", refused, 0},
	} {
		got, ok := Parse(c.text, 2)
		_, plainErr := ParsePlain(c.text, 2)
		_, exactErr := ParseExact(c.text, 2)
		if got != c.want || ok != (c.form >= loose) {
			t.Errorf("Parse(%q) = %d, %v; want %d", c.text, got, ok, c.want)
		}
		if (plainErr == nil) != (c.form >= plain) || (exactErr == nil) != (c.form == exact) {
			t.Errorf("%q: ParsePlain: %v; ParseExact: %v", c.text, plainErr, exactErr)
		}
	}
}

// compare checks Parse against rational arithmetic, and against Format.
func compare(t *testing.T, s string, places uint8) {
	p := int(places % 20)
	unit, _ := new(big.Rat).SetString(fmt.Sprintf("1e-%d", p))
	got, ok := Parse(s, p)
	if max(got, -got) == 1<<63-1 {
		return // only rounding reaches this value, so its text is too large
	}
	if want, fits := ParseIn(s, unit); got != want || ok != fits {
		t.Fatalf("Parse(%q, %d) = %d, %v; want %d, %v", s, p, got, ok, want, fits)
	}
	if back, err := ParseExact(Format(got, p), p); err != nil || back != got {
		t.Fatalf("%d at %d places came back as %d, %v", got, p, back, err)
	}
}

func TestAgainstRationals(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		whole, fraction := int64(rng.Uint64())>>rng.IntN(64), rng.Uint64()>>rng.IntN(64)
		compare(t, fmt.Sprintf("%d.%03de%d", whole, fraction, rng.IntN(30)-20), uint8(rng.IntN(10)))
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"48.01234565", "-0.0004999", "-0", "999999999999999999.5", "1.2.3", "-", "5e-1"} {
		f.Add(s, uint8(3))
	}
	f.Fuzz(compare)
}
