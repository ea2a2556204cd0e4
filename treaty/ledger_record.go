package treaty

import (
	"crypto/ed25519"
	"fmt"
)

// Record is anything signed that enters the ledger. Exactly one of the bodies is set.
//
// Each nation numbers its records 1, 2, 3, ...; the tally takes number k+1 only after k. So a record can enter once
// and only once whatever the order does, a leader cannot drop one from the middle, and replaying the order over any
// state changes nothing.
type Record struct {
	Signed *Signed
	ID     Hash
	Nation Nation
	Seq    uint64
	// Time is the author's clock when it signed; ledger time is the median of the nations' latest.
	Time Time

	Seal         *Seal
	Incident     *Incident
	Attestation  *Attestation
	Remark       *Remark
	Misbehaviour *Misbehaviour
	Notice       *Notice
	// These are records only under an accord with Answers.
	Request  *Request
	Delivery *Delivery
	Reply    *Reply

	Support *Support
	Anchor  *Anchor
	// These are records only under an accord with Inquiries.
	InquiryRequest *InquiryRequest
	InquiryExhibit *InquiryExhibit
	Determination  *Determination
}

// Type is what kind of record r is.
func (r *Record) Type() ContentType { return r.Signed.Header.Type }

// Raw is the record's bytes: the ledger's entry.
func (r *Record) Raw() []byte { return r.Signed.Raw }

// Body is what a record says: one of its pointers.
type Body interface {
	Check() error
	recordType() ContentType
}

func (*Seal) recordType() ContentType         { return TypeSeal }
func (*Incident) recordType() ContentType     { return TypeIncident }
func (*Attestation) recordType() ContentType  { return TypeAttestation }
func (*Remark) recordType() ContentType       { return TypeRemark }
func (*Misbehaviour) recordType() ContentType { return TypeMisbehaviour }
func (*Notice) recordType() ContentType       { return TypeNotice }
func (*Request) recordType() ContentType      { return TypeRequest }
func (*Delivery) recordType() ContentType     { return TypeDelivery }
func (*Reply) recordType() ContentType        { return TypeReply }
func (*Support) recordType() ContentType      { return TypeSupport }
func (*Anchor) recordType() ContentType       { return TypeAnchor }

func (*InquiryRequest) recordType() ContentType { return TypeInquiryRequest }
func (*InquiryExhibit) recordType() ContentType { return TypeInquiryExhibit }
func (*Determination) recordType() ContentType  { return TypeDetermination }

// places are where a record keeps the bodies of each type. A new kind of record is a field, a method above and a line
// here.
var places = map[ContentType]place{
	TypeSeal:         placeOf(func(r *Record) **Seal { return &r.Seal }),
	TypeIncident:     placeOf(func(r *Record) **Incident { return &r.Incident }),
	TypeAttestation:  placeOf(func(r *Record) **Attestation { return &r.Attestation }),
	TypeRemark:       placeOf(func(r *Record) **Remark { return &r.Remark }),
	TypeMisbehaviour: placeOf(func(r *Record) **Misbehaviour { return &r.Misbehaviour }),
	TypeNotice:       placeOf(func(r *Record) **Notice { return &r.Notice }),
	TypeRequest:      placeOf(func(r *Record) **Request { return &r.Request }),
	TypeDelivery:     placeOf(func(r *Record) **Delivery { return &r.Delivery }),
	TypeReply:        placeOf(func(r *Record) **Reply { return &r.Reply }),
	TypeSupport:      placeOf(func(r *Record) **Support { return &r.Support }),
	TypeAnchor:       placeOf(func(r *Record) **Anchor { return &r.Anchor }),

	TypeInquiryRequest: placeOf(func(r *Record) **InquiryRequest { return &r.InquiryRequest }),
	TypeInquiryExhibit: placeOf(func(r *Record) **InquiryExhibit { return &r.InquiryExhibit }),
	TypeDetermination:  placeOf(func(r *Record) **Determination { return &r.Determination }),
}

type place struct {
	make func(*Record) Body // an empty body, which is there now
	put  func(*Record, Body)
	get  func(*Record) Body // nil: none is there
}

func placeOf[T any, B interface {
	*T
	Body
}](at func(*Record) *B) place {
	return place{
		make: func(r *Record) Body { *at(r) = new(T); return *at(r) },
		put:  func(r *Record, b Body) { *at(r) = b.(B) },
		get: func(r *Record) Body {
			if b := *at(r); b != nil {
				return b
			}
			return nil
		},
	}
}

// Body is the record's body; nil where it does not have exactly one, as no record that was parsed or signed.
func (r *Record) Body() (body Body) {
	for _, p := range places {
		b := p.get(r)
		if b != nil && body != nil {
			return nil
		}
		if b != nil {
			body = b
		}
	}
	return body
}

// recordPayload is what a record's signature covers, beside its header.
type recordPayload struct {
	_    struct{} `cbor:",toarray"`
	Seq  uint64
	Time Time
	Body rawMessage
}

// SignRecord makes a record. seq must be one more than the author's last record: write it down, synced, before the
// record leaves.
func (s *Signer) SignRecord(seq uint64, at Time, body Body) (*Record, error) {
	if err := body.Check(); err != nil {
		return nil, err
	}
	if seq == 0 || seq > 1<<62 || at <= 0 {
		return nil, fmt.Errorf("%w: record number %d at time %d", ErrMalformed, seq, int64(at))
	}
	payload := Encode(recordPayload{Seq: seq, Time: at, Body: Encode(body)})
	if len(payload) > MaxPayload {
		return nil, fmt.Errorf("%w: record payload of %d bytes, at most %d", ErrTooLarge, len(payload), MaxPayload)
	}
	protected, sig, err := s.sign(body.recordType(), payload)
	if err != nil {
		return nil, err
	}
	raw := encodeSign1(protected, payload, sig)
	r := &Record{
		Signed: &Signed{
			Header: Header{
				Alg: algEdDSA, Type: body.recordType(), KeyID: KeyID(s.Key.Public().(ed25519.PublicKey)),
				Claims: Claims{Issuer: s.Nation}, Accord: s.Accord, Epoch: s.Epoch,
			},
			Payload: payload, Raw: raw, protected: protected, sig: sig,
		},
		ID: HashOf(raw), Nation: s.Nation, Seq: seq, Time: at,
	}
	places[body.recordType()].put(r, body)
	return r, nil
}

// ParseRecord reads a record strictly and checks its shape and bounds; its signature is checked by
// Network.VerifyRecords. It never panics, whatever the bytes.
func ParseRecord(raw []byte) (*Record, error) { return parseRecord(raw, nil) }

// ParseRecord is ParseRecord, quicker for what members of this network sign, and refuses what the accord's rules do not
// have: no ledger takes it, and whoever waited for it would take the leader for a censor.
func (n *Network) ParseRecord(raw []byte) (*Record, error) {
	r, err := parseRecord(raw, n.knownHeaders)
	if err == nil {
		err = r.CheckRules(n.Accord.Policy)
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func parseRecord(raw []byte, known map[string]Header) (*Record, error) {
	s, err := parseSigned(raw, MaxRecord, known)
	if err != nil {
		return nil, err
	}
	var p recordPayload
	if err := Decode(s.Payload, MaxPayload, &p); err != nil {
		return nil, fmt.Errorf("record: %w", err)
	}
	if p.Seq == 0 || p.Seq > 1<<62 || p.Time <= 0 {
		return nil, fmt.Errorf("%w: record number %d at time %d", ErrMalformed, p.Seq, int64(p.Time))
	}
	r := &Record{Signed: s, ID: HashOf(raw), Nation: s.Header.Claims.Issuer, Seq: p.Seq, Time: p.Time}
	place, ok := places[s.Header.Type]
	if !ok {
		return nil, fmt.Errorf("%w: %q is not a record type", ErrMalformed, s.Header.Type)
	}
	body := place.make(r)
	if err := Decode(p.Body, MaxPayload, body); err != nil {
		return nil, fmt.Errorf("record body: %w", err)
	}
	if err := body.Check(); err != nil {
		return nil, fmt.Errorf("record body: %w", err)
	}
	return r, nil
}

// PeekType reads the content type of a record that was parsed before, such as a ledger entry, without parsing it again:
// in the one encoding it always stands at the same place. Empty for anything else.
func PeekType(entry []byte) ContentType {
	// d2 84, a byte string of under 256 bytes (58 n), a map of six (a6), 01 27 (alg EdDSA), 03, text of under 256 (78
	// n).
	const at = 2 + 2 + 1 + 2 + 1
	if len(entry) < at+2 || entry[0] != tagSign1 || entry[2] != 0x58 || entry[at-1] != 0x03 || entry[at] != 0x78 {
		return ""
	}
	n := int(entry[at+1])
	if len(entry) < at+2+n {
		return ""
	}
	return ContentType(entry[at+2 : at+2+n])
}
