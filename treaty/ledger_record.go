package treaty

import (
	"crypto/ed25519"
	"fmt"
)

// Record is a signed statement that enters the ledger. Exactly one of the body fields, from Seal to Determination, is
// set.
//
// Each nation numbers its records 1, 2, 3, ..., and the tally accepts number k+1 only after k. So a record enters at
// most once, a leader cannot drop one from the middle, and replaying the Raft log is harmless.
type Record struct {
	Signed *Signed
	ID     Hash
	Nation Nation
	Seq    uint64
	// Time is the author's clock at signing. Ledger time is the median of the nations' latest such times.
	Time Time

	Seal         *Seal
	Incident     *Incident
	Attestation  *Attestation
	Remark       *Remark
	Misbehaviour *Misbehaviour
	Notice       *Notice
	// Request, Delivery and Reply are valid only if the accord has consultations (Accord.Answers).
	Request  *Request
	Delivery *Delivery
	Reply    *Reply

	Support *Support
	Anchor  *Anchor
	// InquiryRequest, InquiryExhibit and Determination are valid only under an accord with Inquiries.
	InquiryRequest *InquiryRequest
	InquiryExhibit *InquiryExhibit
	Determination  *Determination
}

// Type returns the record's content type.
func (r *Record) Type() ContentType { return r.Signed.Header.Type }

// Raw returns the record's signed bytes, which are its ledger entry.
func (r *Record) Raw() []byte { return r.Signed.Raw }

// Body is the content of a record, such as a *Seal or an *Attestation.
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

// bodyFields maps each content type to the field of Record that holds its body. A new kind of record needs a field, a
// recordType method and an entry here.
var bodyFields = map[ContentType]bodyField{
	TypeSeal:         fieldOf(func(r *Record) **Seal { return &r.Seal }),
	TypeIncident:     fieldOf(func(r *Record) **Incident { return &r.Incident }),
	TypeAttestation:  fieldOf(func(r *Record) **Attestation { return &r.Attestation }),
	TypeRemark:       fieldOf(func(r *Record) **Remark { return &r.Remark }),
	TypeMisbehaviour: fieldOf(func(r *Record) **Misbehaviour { return &r.Misbehaviour }),
	TypeNotice:       fieldOf(func(r *Record) **Notice { return &r.Notice }),
	TypeRequest:      fieldOf(func(r *Record) **Request { return &r.Request }),
	TypeDelivery:     fieldOf(func(r *Record) **Delivery { return &r.Delivery }),
	TypeReply:        fieldOf(func(r *Record) **Reply { return &r.Reply }),
	TypeSupport:      fieldOf(func(r *Record) **Support { return &r.Support }),
	TypeAnchor:       fieldOf(func(r *Record) **Anchor { return &r.Anchor }),

	TypeInquiryRequest: fieldOf(func(r *Record) **InquiryRequest { return &r.InquiryRequest }),
	TypeInquiryExhibit: fieldOf(func(r *Record) **InquiryExhibit { return &r.InquiryExhibit }),
	TypeDetermination:  fieldOf(func(r *Record) **Determination { return &r.Determination }),
}

// bodyField accesses one of the body fields of a Record.
type bodyField struct {
	make func(*Record) Body // sets the field to a new empty body, and returns that
	put  func(*Record, Body)
	get  func(*Record) Body // returns nil if the field is not set
}

func fieldOf[T any, B interface {
	*T
	Body
}](at func(*Record) *B) bodyField {
	return bodyField{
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

// Body returns the record's body, or nil unless exactly one is set. A parsed or signed record always has one.
func (r *Record) Body() (body Body) {
	for _, p := range bodyFields {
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

// recordPayload is the COSE payload of a record.
type recordPayload struct {
	_    struct{} `cbor:",toarray"`
	Seq  uint64
	Time Time
	Body rawMessage
}

func checkSeqAndTime(seq uint64, at Time) error {
	switch {
	case seq == 0 || seq > maxIndex:
		return fmt.Errorf("%w: record number %d, must be 1 to 2^62", ErrMalformed, seq)
	case at <= 0:
		return fmt.Errorf("%w: record number %d at time %d, which is not after 1970", ErrMalformed, seq, int64(at))
	}
	return nil
}

// SignRecord signs a record. seq must be one more than that of the author's last record. Sync the record to disk before
// sending it.
func (s *Signer) SignRecord(seq uint64, at Time, body Body) (*Record, error) {
	if err := body.Check(); err != nil {
		return nil, err
	}
	if err := checkSeqAndTime(seq, at); err != nil {
		return nil, err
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
	bodyFields[body.recordType()].put(r, body)
	return r, nil
}

// ParseRecord parses a record and validates its form and bounds. Network.Verify checks its signature. It never panics
// on any input.
func ParseRecord(raw []byte) (*Record, error) { return parseRecord(raw, nil) }

// ParseRecord is like the function ParseRecord, but faster for members' records. It also refuses a record that the
// accord's rules do not allow. The tally would never accept such a record, so a node that waited for it would wrongly
// suspect the leader of censorship.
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
	if err := checkSeqAndTime(p.Seq, p.Time); err != nil {
		return nil, err
	}
	r := &Record{Signed: s, ID: HashOf(raw), Nation: s.Header.Claims.Issuer, Seq: p.Seq, Time: p.Time}
	field, ok := bodyFields[s.Header.Type]
	if !ok {
		return nil, fmt.Errorf("%w: %q is not a record type", ErrMalformed, s.Header.Type)
	}
	body := field.make(r)
	if err := Decode(p.Body, MaxPayload, body); err != nil {
		return nil, fmt.Errorf("record body: %w", err)
	}
	if err := body.Check(); err != nil {
		return nil, fmt.Errorf("record body: %w", err)
	}
	return r, nil
}

// PeekType returns the content type of a record that was validated earlier, such as a ledger entry, without parsing it.
// The canonical encoding has the type at a fixed offset. It returns "" for anything that is not a record.
func PeekType(entry []byte) ContentType {
	// A record begins with these bytes, in hexadecimal: d2 84 (COSE_Sign1), 58 and a length (protected header), a6 (map
	// of six), 01 27 (alg EdDSA), 03 (label of the content type). Then follow 78, the type's length, and the type.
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
