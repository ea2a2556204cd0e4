package treaty_test

import (
	"bytes"
	"errors"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a leader that is convicted without two contradictory heads of its own, or acquitted despite them.
func TestCheckHeads(t *testing.T) {
	f, other := treatytest.New(4), treatytest.New(5)
	sign := func(n treaty.Nation, change func(*treaty.Head)) []byte {
		x := treaty.Head{Term: 7, Start: h("start"), Index: 18, Chain: h("chain")}
		change(&x)
		return must(f.Signers[n].SignHead(x))
	}
	good := sign("BEL", func(*treaty.Head) {})
	liar := sign("BEL", func(x *treaty.Head) { x.Chain = h("another chain") })
	if who, err := f.Net.CheckHeads(good, liar); err != nil || who != "BEL" {
		t.Fatalf("two orders at one index convict %q: %v", who, err)
	}
	forged := bytes.Clone(liar)
	forged[len(forged)-1] ^= 1
	abroad := must(other.Signers["BEL"].SignHead(treaty.Head{Term: 7, Start: h("start"), Index: 18, Chain: h("x")}))
	for name, c := range map[string]struct {
		b    []byte
		want error
	}{
		"the same head": {good, treaty.ErrNoConflict},
		"a later head": {sign("BEL", func(x *treaty.Head) {
			x.Index, x.Chain = 19, h("next")
		}), treaty.ErrNoConflict},
		"a later term": {sign("BEL", func(x *treaty.Head) {
			x.Term, x.Chain = 8, h("x")
		}), treaty.ErrNoConflict},
		"a restored disk": {sign("BEL", func(x *treaty.Head) {
			x.Start, x.Chain = h("again"), h("x")
		}), treaty.ErrNoConflict},
		"another nation's head": {sign("CZE", func(x *treaty.Head) { x.Chain = h("x") }), treaty.ErrNoConflict},
		"a forged signature":    {forged, treaty.ErrBadSignature},
		"another accord":        {abroad, treaty.ErrWrongAccord},
		"no chain": {sign("BEL", func(x *treaty.Head) {
			x.Chain = treaty.Hash{}
		}), treaty.ErrMalformed},
		"no run": {sign("BEL", func(x *treaty.Head) {
			x.Start = treaty.Hash{}
		}), treaty.ErrMalformed},
		"a term beyond the bounds": {sign("BEL", func(x *treaty.Head) { x.Term = 1<<40 + 1 }), treaty.ErrMalformed},
		"a vote of the same bytes": {must(f.Signers["BEL"].Sign(treaty.TypeVote,
			must(treaty.ParseSigned(liar, 512)).Payload)), treaty.ErrMalformed},
		"too much": {make([]byte, treaty.MaxHead+1), treaty.ErrTooLarge},
	} {
		for _, pair := range [][2][]byte{{good, c.b}, {c.b, good}} {
			if who, err := f.Net.CheckHeads(pair[0], pair[1]); !errors.Is(err, c.want) || who != "" {
				t.Errorf("%s: convicts %q: %v, want %v", name, who, err, c.want)
			}
		}
	}
}
