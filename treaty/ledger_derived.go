package treaty

import (
	"bytes"
	"fmt"
)

// derived is the ledger entry of what the tally derives: not signed, so not COSE. Its SHA-256 is the entry's id.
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

// peekDerived reads an entry of type t into body without knowing the network.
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

// checkAccord reports whether an entry that peekDerived has read is of this network.
func (n *Network) checkAccord(accord Hash, epoch uint32) error {
	if accord != n.Digest || epoch != n.Accord.Epoch {
		return fmt.Errorf("%w: the entry is of accord %s, epoch %d", ErrWrongAccord, accord.Short(), epoch)
	}
	return nil
}

// IsDerived reports whether the tally has derived a ledger entry (and nobody signed it), by its first byte.
func IsDerived(entry []byte) bool { return len(entry) > 0 && entry[0] != tagSign1 }

// IsVerdict reports whether a ledger entry is a verdict, by its first bytes.
func IsVerdict(entry []byte) bool { return isDerivedAs(entry, TypeVerdict) }

// IsConsultation reports whether a ledger entry tells of a consultation, by its first bytes.
func IsConsultation(entry []byte) bool { return isDerivedAs(entry, TypeConsultation) }

// IsSuccessor reports whether a ledger entry tells of the accord that follows, by its first bytes.
func IsSuccessor(entry []byte) bool { return isDerivedAs(entry, TypeSuccessor) }

// IsHourlyCount reports whether a ledger entry is an hourly count, by its first bytes.
func IsHourlyCount(entry []byte) bool { return isDerivedAs(entry, TypeHourlyCount) }

// isDerivedAs looks at how every entry of type t begins: an array of four, then the type as text of 24 to 255 bytes.
func isDerivedAs(entry []byte, t ContentType) bool {
	const head = 3
	return len(entry) >= head+len(t) && entry[0] == 0x84 && entry[1] == 0x78 && int(entry[2]) == len(t) &&
		bytes.Equal(entry[head:head+len(t)], []byte(t))
}
