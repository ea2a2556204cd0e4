package treaty

import (
	"bytes"
	"fmt"
	"math"

	"github.com/fxamacker/cbor/v2"
)

// encMode is the core deterministic encoding of RFC 8949 section 4.2.1. It encodes a nil slice as an empty list, never
// as null. No type of this package contains a float.
var encMode = func() cbor.EncMode {
	o := cbor.CoreDetEncOptions()
	o.NilContainers = cbor.NilContainerAsEmpty
	o.BinaryMarshaler = cbor.BinaryMarshalerNone
	o.TagsMd = cbor.TagsForbidden
	m, err := o.EncMode()
	if err != nil {
		panic(err)
	}
	return m
}()

var (
	// decMode limits the lists of untrusted input, because elements take far more memory than their encoding.
	decMode = newDecMode(MaxVertices, 64, cbor.UTF8RejectInvalid)
	// storedMode has the library's highest limits. The library still refuses a list that is longer than its input.
	storedMode = newDecMode(math.MaxInt32, math.MaxInt32, cbor.UTF8DecodeInvalid)
)

func newDecMode(maxElements, maxPairs int, text cbor.UTF8Mode) cbor.DecMode {
	m, err := cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		UTF8:              text,
		BinaryUnmarshaler: cbor.BinaryUnmarshalerNone,
		MaxNestedLevels:   16,
		MaxArrayElements:  maxElements,
		MaxMapPairs:       maxPairs,
	}.DecMode()
	if err != nil {
		panic(err)
	}
	return m
}

// Encode returns the canonical encoding of v. It panics if v cannot be encoded, which is a bug: every type of this
// package is plain data.
func Encode(v any) []byte {
	b, err := encMode.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("treaty: encode %T: %v", v, err))
	}
	return b
}

// Decode decodes untrusted input b into v. It accepts b only if it has at most limit bytes, has no list longer than
// MaxVertices, and is exactly Encode(v). Errors: ErrTooLarge, ErrMalformed.
func Decode(b []byte, limit int, v any) error {
	if len(b) > limit {
		return fmt.Errorf("%w: %T of %d bytes, at most %d", ErrTooLarge, v, len(b), limit)
	}
	return decodeCanonical(decMode, b, v)
}

// DecodeStored is like Decode, but reads whatever Encode wrote: it limits neither the size of b nor its lists, and takes
// text that is not UTF-8, such as a file name. It is for values that this node has stored, or whose digest f+1 nations
// have confirmed. Errors: ErrMalformed.
func DecodeStored(b []byte, v any) error { return decodeCanonical(storedMode, b, v) }

func decodeCanonical(mode cbor.DecMode, b []byte, v any) error {
	if err := mode.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %T: %v", ErrMalformed, v, err)
	}
	again, err := encMode.Marshal(v)
	if err != nil {
		return fmt.Errorf("%w: %T: %v", ErrMalformed, v, err)
	}
	if !bytes.Equal(again, b) {
		return fmt.Errorf("%w: %T is not in canonical encoding (RFC 8949 4.2.1)", ErrMalformed, v)
	}
	return nil
}
