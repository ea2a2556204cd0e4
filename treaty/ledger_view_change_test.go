package treaty_test

import (
	"errors"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch the acceptance of a view change with view 0, another content type, another accord, or too many bytes.
func TestViewChange(t *testing.T) {
	f, other := treatytest.New(4), treatytest.New(5)
	s := f.Signers["BEL"]
	for name, c := range map[string]struct {
		raw  []byte
		want error
	}{
		"good":         {must(s.SignViewChange(7)), nil},
		"the last one": {must(s.SignViewChange(treaty.MaxView)), nil},
		"no view":      {must(s.SignViewChange(0)), treaty.ErrMalformed},
		"beyond":       {must(s.SignViewChange(treaty.MaxView + 1)), treaty.ErrMalformed},
		"another type": {
			must(s.Sign(treaty.TypeVote, treaty.Encode(&treaty.ViewChange{View: 7}))),
			treaty.ErrMalformed,
		},
		"too much": {make([]byte, treaty.MaxViewChange+1), treaty.ErrTooLarge},
	} {
		signed, got, err := treaty.ParseViewChange(c.raw)
		if !errors.Is(err, c.want) || (err == nil) != (got.View != 0) {
			t.Errorf("%s: %+v, %v; want %v", name, got, err, c.want)
		}
		if err == nil && f.Net.Verify(signed) != nil {
			t.Errorf("%s: its signature does not hold", name)
		}
	}
	signed, _, err := treaty.ParseViewChange(must(other.Signers["BEL"].SignViewChange(7)))
	if err != nil || !errors.Is(f.Net.Verify(signed), treaty.ErrWrongAccord) {
		t.Errorf("a view change of another accord: %v", err)
	}
	var all treaty.ViewProof
	for range treaty.MaxNations {
		all.Changes = append(all.Changes, must(s.SignViewChange(treaty.MaxView)))
	}
	if p, err := treaty.DecodeViewProof(treaty.Encode(&all)); err != nil || len(p.Changes) != treaty.MaxNations {
		t.Errorf("a proof of all nations: %v", err)
	}
}
