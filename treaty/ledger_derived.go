package treaty

import (
	"bytes"
	"fmt"
)

// derived is the envelope of a ledger entry that the tally computes. It is not signed, and its SHA-256 is its id.
type derived struct {
	_      struct{} `cbor:",toarray"`
	Type   ContentType
	Accord Hash
	Epoch  uint32
	Body   rawMessage
}

func (n *Network) derivedEntry(t ContentType, body any) []byte {
	return Encode(derived{Type: t, Accord: n.Digest, Epoch: n.Accord.Epoch, Body: Encode(body)})
}

// peekDerived decodes a derived entry of type t into body, and returns the accord and epoch that it names.
func peekDerived(entry []byte, t ContentType, body any) (accord Hash, epoch uint32, err error) {
	var d derived
	if err := Decode(entry, MaxRecord, &d); err != nil {
		return Hash{}, 0, err
	}
	if d.Type != t {
		return Hash{}, 0, fmt.Errorf("%w: the entry is %q, not %q", ErrMalformed, d.Type, t)
	}
	return d.Accord, d.Epoch, Decode(d.Body, MaxPayload, body)
}

// checkAccord returns ErrWrongAccord unless accord and epoch are those of this network.
func (n *Network) checkAccord(accord Hash, epoch uint32) error {
	if accord != n.Digest || epoch != n.Accord.Epoch {
		return fmt.Errorf("%w: the entry is of accord %s, epoch %d", ErrWrongAccord, accord.Short(), epoch)
	}
	return nil
}

// IsDerived reports whether a ledger entry is derived by the tally, and not a signed record, by its first byte.
func IsDerived(entry []byte) bool { return len(entry) > 0 && entry[0] != tagSign1 }

// IsVerdict reports whether a ledger entry is a verdict, by its first bytes.
func IsVerdict(entry []byte) bool { return isDerivedAs(entry, TypeVerdict) }

// IsConsultation reports whether a ledger entry is a Consultation, by its first bytes.
func IsConsultation(entry []byte) bool { return isDerivedAs(entry, TypeConsultation) }

// IsSuccessor reports whether a ledger entry is a Successor, by its first bytes.
func IsSuccessor(entry []byte) bool { return isDerivedAs(entry, TypeSuccessor) }

// IsHourlyCount reports whether a ledger entry is an hourly count, by its first bytes.
func IsHourlyCount(entry []byte) bool { return isDerivedAs(entry, TypeHourlyCount) }

// isDerivedAs reports whether a ledger entry starts like a tally-derived entry of type t. Such an entry is a CBOR array
// of four items, and the first item is t as a text of 24 to 255 bytes.
func isDerivedAs(entry []byte, t ContentType) bool {
	const head = 3
	return len(entry) >= head+len(t) && entry[0] == 0x84 && entry[1] == 0x78 && int(entry[2]) == len(t) &&
		bytes.Equal(entry[head:head+len(t)], []byte(t))
}
