package treaty

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// ContentType is the kind of a signed message. It is in every protected header, so a signature on one kind of message
// cannot be presented as a signature on another.
type ContentType string

// The content types, each with the claim that its signer makes. A new encoding gets a content type with a new version
// number, and the old content type stays.
//
// Two further kinds of signature use the C2SP format, and identify the log by its name (origin) instead of by the
// accord. A cosignature, made with a separate key, claims "I verified a commit certificate for this checkpoint, and
// executed every rule up to it". The log's own signature claims nothing: C2SP tools require one, and anybody can derive
// its key from the accord.
const (
	// TypeSeal claims "this is the hash of all my sensors' detections in that window".
	TypeSeal ContentType = "application/vnd.truceline.seal-v1+cbor"
	// TypeIncident claims "these detections are one event; judge it". It commits no nation to a finding.
	TypeIncident ContentType = "application/vnd.truceline.incident-v1+cbor"
	// TypeAttestation claims "this is the result of my own computation, from evidence that I hold".
	TypeAttestation ContentType = "application/vnd.truceline.attestation-v1+cbor"
	// TypeRemark marks a free-text statement, a report of a day's coverage, or the withdrawal of a verdict. Once a
	// quorum has withdrawn a verdict, however old it is, a new verdict without a finding replaces it.
	TypeRemark ContentType = "application/vnd.truceline.remark-v1+cbor"
	// TypeMisbehaviour marks two contradictory statements. They are the proof, so the reporter need not be trusted.
	TypeMisbehaviour ContentType = "application/vnd.truceline.misbehaviour-v1+cbor"
	// TypeNotice claims "we were notified of this exercise, return fire or flight". It counts when f+1 nations file it.
	TypeNotice ContentType = "application/vnd.truceline.notice-v1+cbor"
	// TypeRequest claims "my nation requests a consultation". It counts when f+1 nations file it.
	TypeRequest ContentType = "application/vnd.truceline.request-v1+cbor"
	// TypeDelivery marks a record that carries a government's answer in a consultation. The answer is signed with the
	// government's key, so any nation may file the record.
	TypeDelivery ContentType = "application/vnd.truceline.delivery-v1+cbor"
	// TypeReply claims "this party sent us this reply". It counts when f+1 nations file it.
	TypeReply ContentType = "application/vnd.truceline.reply-v1+cbor"
	// TypeSupport claims "this accord should follow the one in force; all its members have signed it, and it passes
	// CheckFollows". A successor is chosen when the latest Support records of a quorum of nations all name it.
	TypeSupport ContentType = "application/vnd.truceline.support-v1+cbor"
	// TypeAnchor claims "my node's log of that earlier accord ends with this size and root". It counts when a quorum
	// files the same claim.
	TypeAnchor ContentType = "application/vnd.truceline.anchor-v1+cbor"
	// TypeInquiryRequest claims "my nation requests this inquiry". It counts when f+1 nations file the same.
	TypeInquiryRequest ContentType = "application/vnd.truceline.inquiry-request-v1+cbor"
	// TypeInquiryExhibit claims "my nation holds this file, and submits it to that inquiry".
	TypeInquiryExhibit ContentType = "application/vnd.truceline.inquiry-exhibit-v1+cbor"
	// TypeDetermination claims "my officer concludes this from these exhibits, whose files my node holds".
	TypeDetermination ContentType = "application/vnd.truceline.determination-v1+cbor"
	// TypeStatus and TypeProposal mark hints in the finality protocol. A false hint can delay finality, but cannot
	// break its safety.
	TypeStatus   ContentType = "application/vnd.truceline.status-v1+cbor"
	TypeProposal ContentType = "application/vnd.truceline.proposal-v1+cbor"
	// TypeVote marks a finality vote, which is a prepare or a commit.
	//
	// A prepare in round 0 claims "I have applied exactly these records; they extend the last certificate, and they
	// omit no overdue record that I hold". A prepare in a later round may instead claim "the round changes that opened
	// this round show that q nations prepared this checkpoint, so I must vote for it".
	//
	// A commit claims "q nations prepared this checkpoint in this round, and I am locked on it".
	TypeVote ContentType = "application/vnd.truceline.vote-v1+cbor"
	// TypeRoundChange claims "I will not vote in any round before this one; here is the prepare certificate of the
	// highest round that I know". On the wire and in traces, a round change is called a wish.
	TypeRoundChange ContentType = "application/vnd.truceline.wish-v1+cbor"
	// TypeViewChange claims "the leader of this view, or of a later one, should lead Raft now".
	TypeViewChange ContentType = "application/vnd.truceline.view-change-v1+cbor"
	// TypeHead claims "as leader I have ordered exactly these entries, up to that index".
	TypeHead ContentType = "application/vnd.truceline.head-v1+cbor"
	// TypeReceipt claims "I have this record, and will order it no later than that index".
	TypeReceipt ContentType = "application/vnd.truceline.receipt-v1+cbor"
	// TypeAccord claims "my government is bound by this text".
	TypeAccord ContentType = "application/vnd.truceline.accord-signature-v1+cbor"
)

// Header is the COSE protected header of a signed message. It names the content type, the signer and the accord.
type Header struct {
	Alg    int64       `cbor:"1,keyasint"` // -8, EdDSA (RFC 9053)
	Type   ContentType `cbor:"3,keyasint"`
	KeyID  []byte      `cbor:"4,keyasint"`
	Claims Claims      `cbor:"15,keyasint"` // CWT claims (RFC 9597)
	// Accord and Epoch identify the network. Their COSE labels are below -65536, the range for private use in RFC 9052.
	Accord Hash   `cbor:"-65537,keyasint"`
	Epoch  uint32 `cbor:"-65538,keyasint"`
}

// Claims carries the issuer (RFC 8392 claim 1): the nation.
type Claims struct {
	Issuer Nation `cbor:"1,keyasint"`
}

const algEdDSA = -8

// maxHeader bounds the protected header: 90 fixed bytes, a content type of under 64 bytes, and a nation.
const maxHeader = 256

// KeyID returns the first 8 bytes of the SHA-256 of a public key.
func KeyID(public []byte) []byte {
	h := HashOf(public)
	return h[:8]
}

// Signed is a parsed COSE_Sign1 (RFC 9052 section 4.2). Parsing checks its form, not its signature.
type Signed struct {
	Header  Header
	Payload []byte
	Raw     []byte // the message as received; these bytes are hashed and stored

	protected []byte
	sig       []byte
}

// ID returns the SHA-256 of the whole signed message, which is a record's id.
func (s *Signed) ID() Hash { return HashOf(s.Raw) }

// tagSign1 is the encoding of CBOR tag 18, the first byte of a COSE_Sign1. The next byte is 0x84, which begins an array
// of four items.
const tagSign1 = 0xd2

// readByteString reads one CBOR byte string in its shortest form from the front of b.
func readByteString(b []byte) (s, rest []byte, ok bool) {
	if len(b) == 0 || b[0]>>5 != 2 {
		return nil, nil, false
	}
	var n, low, head uint64
	switch info := b[0] & 0x1f; {
	case info < 24:
		n, head = uint64(info), 1
	case info > 26:
		return nil, nil, false // over 4 GiB, or of indefinite length
	default:
		size := 1 << (info - 24)
		head = uint64(1 + size)
		if uint64(len(b)) < head {
			return nil, nil, false
		}
		for _, x := range b[1:head] {
			n = n<<8 | uint64(x)
		}
		low = []uint64{24, 1 << 8, 1 << 16}[info-24]
	}
	if n < low || n > uint64(len(b))-head {
		return nil, nil, false
	}
	return b[head : head+n : head+n], b[head+n:], true
}

// readSign1 parses the canonical array of a COSE_Sign1: protected header, an empty map, payload, signature. It avoids
// the CBOR library for speed, since it runs for every message. A fuzz test compares its results with the library's.
func readSign1(b []byte) (protected, payload, sig []byte, ok bool) {
	if len(b) == 0 || b[0] != 0x84 {
		return nil, nil, nil, false
	}
	if protected, b, ok = readByteString(b[1:]); !ok || len(b) == 0 || b[0] != 0xa0 {
		return nil, nil, nil, false
	}
	if payload, b, ok = readByteString(b[1:]); !ok {
		return nil, nil, nil, false
	}
	sig, b, ok = readByteString(b)
	return protected, payload, sig, ok && len(b) == 0
}

// ParseSigned parses a COSE_Sign1 of at most limit bytes, and checks that its encoding is canonical.
// Errors: ErrTooLarge, ErrMalformed.
func ParseSigned(raw []byte, limit int) (*Signed, error) { return parseSigned(raw, limit, nil) }

// ParseSigned is like the function ParseSigned, but faster for messages of this network's members.
func (n *Network) ParseSigned(raw []byte, limit int) (*Signed, error) {
	return parseSigned(raw, limit, n.knownHeaders)
}

func parseSigned(raw []byte, limit int, known map[string]Header) (*Signed, error) {
	if len(raw) > limit {
		return nil, fmt.Errorf("%w: signed message of %d bytes, at most %d", ErrTooLarge, len(raw), limit)
	}
	if len(raw) < 2 || raw[0] != tagSign1 {
		return nil, fmt.Errorf("%w: not a COSE_Sign1 (RFC 9052: CBOR tag 18)", ErrMalformed)
	}
	protected, payload, sig, ok := readSign1(raw[1:])
	if !ok {
		return nil, fmt.Errorf("%w: COSE_Sign1: not the canonical encoding of protected header, empty map, "+
			"payload, signature", ErrMalformed)
	}
	s := &Signed{Raw: raw, Payload: payload, protected: protected, sig: sig}
	if h, ok := known[string(protected)]; ok {
		s.Header = h
	} else if err := Decode(protected, maxHeader, &s.Header); err != nil {
		return nil, fmt.Errorf("COSE_Sign1 protected header: %w", err)
	}
	switch h := s.Header; {
	case h.Alg != algEdDSA:
		return nil, fmt.Errorf("%w: COSE algorithm %d, want -8 (EdDSA)", ErrMalformed, h.Alg)
	case !h.Claims.Issuer.Valid():
		return nil, fmt.Errorf("%w: issuer %q is not a nation", ErrMalformed, h.Claims.Issuer)
	case len(h.KeyID) != 8:
		return nil, fmt.Errorf("%w: key id of %d bytes, must be 8", ErrMalformed, len(h.KeyID))
	case len(s.sig) != ed25519.SignatureSize:
		return nil, fmt.Errorf("%w: signature of %d bytes, must be 64", ErrMalformed, len(s.sig))
	}
	return s, nil
}

// toBeSigned returns the Sig_structure of RFC 9052 section 4.4, with empty external data.
func toBeSigned(protected, payload []byte) []byte {
	b := make([]byte, 0, 32+len(protected)+len(payload))
	b = append(b, 0x84, 0x6a)
	b = append(b, "Signature1"...)
	b = appendBytes(b, protected)
	b = append(b, 0x40)
	return appendBytes(b, payload)
}

// appendBytes appends a CBOR byte string.
func appendBytes(b, s []byte) []byte {
	switch n := len(s); {
	case n < 24:
		b = append(b, 0x40|byte(n))
	case n < 1<<8:
		b = append(b, 0x58, byte(n))
	case n < 1<<16:
		b = append(b, 0x59, byte(n>>8), byte(n))
	default:
		b = append(b, 0x5a, byte(n>>24), byte(n>>16), byte(n>>8), byte(n))
	}
	return append(b, s...)
}

// Signer signs as one nation under one accord. Key may be held in hardware, and must sign whole messages with Ed25519.
type Signer struct {
	Nation Nation
	Accord Hash
	Epoch  uint32
	Key    crypto.Signer
}

// NewSigner returns a signer for one nation of a network. key must be the key that the accord lists for the nation with
// RoleTreaty.
func NewSigner(net *Network, nation Nation, key crypto.Signer) (*Signer, error) {
	if err := net.Accord.CheckRules(); err != nil {
		return nil, err
	}
	m, ok := net.Member(nation)
	if !ok {
		return nil, fmt.Errorf("%w: %s", ErrUnknownNation, nation)
	}
	pub, ok := key.Public().(ed25519.PublicKey)
	if !ok || !bytes.Equal(pub, m.treaty) {
		return nil, fmt.Errorf("%w: this treaty key is not the one the accord lists for %s; use the key folder that "+
			"was made for accord %s", ErrUnknownNation, nation, net.Digest.Short())
	}
	return &Signer{Nation: nation, Accord: net.Digest, Epoch: net.Accord.Epoch, Key: key}, nil
}

func header(t ContentType, nation Nation, accord Hash, epoch uint32, public []byte) []byte {
	return Encode(Header{
		Alg: algEdDSA, Type: t, KeyID: KeyID(public), Claims: Claims{Issuer: nation}, Accord: accord, Epoch: epoch,
	})
}

// sign returns the protected header and the signature for a payload.
func (s *Signer) sign(t ContentType, payload []byte) (protected, sig []byte, err error) {
	pub, ok := s.Key.Public().(ed25519.PublicKey)
	if !ok {
		return nil, nil, fmt.Errorf("treaty key of %s is not Ed25519", s.Nation)
	}
	protected = header(t, s.Nation, s.Accord, s.Epoch, pub)
	sig, err = s.Key.Sign(nil, toBeSigned(protected, payload), crypto.Hash(0))
	if err != nil {
		return nil, nil, fmt.Errorf("%w: the treaty key of %s: %w", ErrNotSigned, s.Nation, err)
	}
	return protected, sig, nil
}

// Sign signs a payload and returns the COSE_Sign1 message.
func (s *Signer) Sign(t ContentType, payload []byte) ([]byte, error) {
	protected, sig, err := s.sign(t, payload)
	if err != nil {
		return nil, err
	}
	return encodeSign1(protected, payload, sig), nil
}

// encodeSign1 returns the canonical encoding of a COSE_Sign1, with tag 18. It avoids the CBOR library for speed.
func encodeSign1(protected, payload, sig []byte) []byte {
	b := make([]byte, 0, 16+len(protected)+len(payload)+len(sig))
	b = append(b, tagSign1, 0x84)
	b = appendBytes(b, protected)
	b = append(b, 0xa0)
	b = appendBytes(b, payload)
	return appendBytes(b, sig)
}

// rawMessage is an already encoded part of a value.
type rawMessage = cbor.RawMessage
