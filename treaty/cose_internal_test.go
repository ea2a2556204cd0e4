package treaty

import (
	"bytes"
	"testing"
)

// coseSign1 is the array inside CBOR tag 18, for decoding with the CBOR library.
type coseSign1 struct {
	_           struct{} `cbor:",toarray"`
	Protected   []byte
	Unprotected struct{}
	Payload     []byte
	Signature   []byte
}

// readSign1 must accept exactly the inputs that the CBOR library decodes and re-encodes unchanged. If it accepted a
// second encoding, one record could have two ids.
func FuzzTakeSign1(f *testing.F) {
	for _, n := range []int{0, 1, 23, 24, 255, 256, 65535, 65536} {
		f.Add(Encode(coseSign1{
			Protected: bytes.Repeat([]byte{1}, n%300), Payload: bytes.Repeat([]byte{2}, n),
			Signature: make([]byte, 64),
		}))
	}
	f.Add([]byte{0x84, 0x58, 0x01, 0x00, 0xa0, 0x40, 0x40})
	f.Add([]byte{0x84, 0x40, 0xa0, 0x5b, 0, 0, 0, 0, 0, 0, 0, 1, 7, 0x40})
	f.Fuzz(func(t *testing.T, b []byte) {
		var c coseSign1
		err := Decode(b, 1<<20, &c)
		protected, payload, sig, ok := readSign1(b)
		if ok != (err == nil) {
			t.Fatalf("library: %v, ours: %v", err, ok)
		}
		if ok && !(bytes.Equal(protected, c.Protected) && bytes.Equal(payload, c.Payload) &&
			bytes.Equal(sig, c.Signature)) {
			t.Fatal("they read different parts")
		}
	})
}
