package treaty_test

import (
	"errors"
	"slices"
	"testing"

	"truceline/treaty"
)

// Would catch a limit on stored lists, a missing limit on untrusted ones, and a stored length that is believed without
// the elements.
func TestLongLists(t *testing.T) {
	list := make([]uint16, 1<<18) // also above the CBOR library's default limit
	raw := treaty.Encode(list)
	var got []uint16
	if err := treaty.DecodeStored(raw, &got); err != nil || !slices.Equal(got, list) {
		t.Errorf("stored: %d elements, %v", len(got), err)
	}
	for name, err := range map[string]error{
		"untrusted":     treaty.Decode(raw, len(raw), &got),
		"cut short":     treaty.DecodeStored([]byte{0x9a, 0x7f, 0xff, 0xff, 0xff, 0}, &got),
		"not canonical": treaty.DecodeStored([]byte{0x98, 1, 0}, &got),
	} {
		if !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Would catch a stored file name that makes its value unreadable, and signed text that is not UTF-8.
func TestTextThatIsNotUTF8(t *testing.T) {
	const name = "\xcf\xf3\xf1\xea.csv"
	raw, got := treaty.Encode(name), ""
	if err := treaty.DecodeStored(raw, &got); err != nil || got != name {
		t.Errorf("stored: %q, %v", got, err)
	}
	if err := treaty.Decode(raw, len(raw), &got); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("untrusted: %v", err)
	}
}
