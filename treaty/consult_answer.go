package treaty

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// Stance is a government's position in a consultation.
type Stance uint8

// The stances.
const (
	StanceAffirm Stance = iota + 1 // the guarantee applies
	StanceNotYet                   // the government has not decided yet
	StanceReject                   // the guarantee does not apply
	StanceClose                    // the consultation should end
)

var stanceNames = names{"", "affirm", "not-yet", "reject", "close"}

func (s Stance) String() string               { return stanceNames.text(uint8(s)) }
func (s Stance) Valid() bool                  { return stanceNames.valid(uint8(s)) }
func (s Stance) MarshalText() ([]byte, error) { return []byte(s.String()), nil }
func (s *Stance) UnmarshalText(b []byte) error {
	v, err := stanceNames.parse("stance", b)
	*s = Stance(v)
	return err
}

// Mandate is a parliament's decision on the measures (actions) that its government announces in an answer.
type Mandate uint8

// The mandates.
const (
	MandateNotNeeded Mandate = iota + 1
	MandatePending
	MandateGiven
	MandateRefused
	MandateConditional // under rules 1: approval on conditions that are not met yet
)

var mandateNames = names{"", "not-needed", "pending", "given", "refused", "conditional"}

func (m Mandate) String() string               { return mandateNames.text(uint8(m)) }
func (m Mandate) Valid() bool                  { return mandateNames.valid(uint8(m)) }
func (m Mandate) MarshalText() ([]byte, error) { return []byte(m.String()), nil }
func (m *Mandate) UnmarshalText(b []byte) error {
	v, err := mandateNames.parse("mandate", b)
	*m = Mandate(v)
	return err
}

// Answer is a government's response in a consultation. The government signs it with its own key, on a separate machine,
// and any nation may deliver it to the ledger. An answer with a higher number replaces an earlier one.
type Answer struct {
	Consultation Hash    `cbor:"1,keyasint" json:"consultation"`
	Number       uint64  `cbor:"2,keyasint" json:"number"`
	Stance       Stance  `cbor:"3,keyasint" json:"stance"`
	Mandate      Mandate `cbor:"4,keyasint" json:"mandate"`
	// Until is the time at which the parliament's approval (MandateGiven) expires. Act is the SHA-256 of the act of
	// parliament.
	Until Time `cbor:"5,keyasint,omitempty" json:"until,omitempty"`
	Act   Hash `cbor:"6,keyasint,omitzero" json:"act,omitzero"`
	// Measures describes in free text the actions that the government takes.
	Measures string `cbor:"7,keyasint,omitempty" json:"measures,omitempty"`
	Time     Time   `cbor:"8,keyasint" json:"time"`
	// Office and Person identify the author of the answer. Article is the provision of the guarantee on which the
	// answer rests. All three fields need rules 1.
	Office  string `cbor:"9,keyasint,omitempty" json:"office,omitempty"`
	Person  string `cbor:"10,keyasint,omitempty" json:"person,omitempty"`
	Article string `cbor:"11,keyasint,omitempty" json:"article,omitempty"`
	// Confidential, under rules 1, is the digest of a text on further measures, which is disclosed only to some
	// governments.
	Confidential Hash `cbor:"12,keyasint,omitzero" json:"confidential,omitzero"`
}

// TypeAnswer marks a government's answer.
const TypeAnswer ContentType = "application/vnd.truceline.answer-v1+cbor"

// MaxAnswer bounds a signed answer: the text of the measures, and under 512 bytes for the rest.
const MaxAnswer = MaxText + 512

// Check validates an answer.
func (a *Answer) Check() error {
	switch {
	case a.Consultation.IsZero():
		return fmt.Errorf("%w: answer without a consultation", ErrMalformed)
	case a.Number == 0 || a.Number > maxIndex:
		return fmt.Errorf("%w: answer: number is %d, must be 1 to 2^62", ErrMalformed, a.Number)
	case a.Time <= 0:
		return fmt.Errorf("%w: answer without a time", ErrMalformed)
	case !a.Stance.Valid():
		return fmt.Errorf("%w: answer: stance %d is missing or unknown", ErrMalformed, a.Stance)
	case !a.Mandate.Valid():
		return fmt.Errorf("%w: answer: mandate %d is missing or unknown", ErrMalformed, a.Mandate)
	case a.Mandate != MandateGiven && a.Until != 0:
		return fmt.Errorf("%w: only a mandate that was given ends at a time", ErrMalformed)
	case a.Mandate == MandateNotNeeded && !a.Act.IsZero():
		return fmt.Errorf("%w: answer names an act of parliament, but its mandate is not needed", ErrMalformed)
	}
	return errors.Join(checkText("measures", a.Measures, MaxText), checkText("office", a.Office, MaxName),
		checkText("person", a.Person, MaxName), checkText("article", a.Article, MaxName))
}

// checkRules returns an error if the answer uses a field or value that the accord's rules do not define. Older programs
// would refuse such an answer.
func (a *Answer) checkRules(p Policy) error {
	switch {
	case p.RoundsBind():
		return nil
	case a.Mandate == MandateConditional:
		return fmt.Errorf("%w: answer: this accord's rules know no conditional mandate: say that it is pending",
			ErrMalformed)
	case a.Office != "" || a.Person != "" || a.Article != "" || !a.Confidential.IsZero():
		return fmt.Errorf("%w: answer: this accord's rules know no office, person, article or confidential measures: say what may be known in the measures", ErrMalformed)
	}
	return nil
}

// SignAnswer signs a government's answer with one of its government keys.
func SignAnswer(net *Network, nation Nation, key crypto.Signer, a *Answer) ([]byte, error) {
	if err := errors.Join(a.Check(), a.checkRules(net.Accord.Policy)); err != nil {
		return nil, err
	}
	raw, err := net.signAsGovernment(nation, key, TypeAnswer, Encode(a))
	if len(raw) > MaxAnswer {
		return nil, fmt.Errorf("%w: the answer's texts are %d bytes too long together: shorten the measures",
			ErrTooLarge, len(raw)-MaxAnswer)
	}
	return raw, err
}

// signAsGovernment signs with one of a nation's government keys.
func (n *Network) signAsGovernment(nation Nation, key crypto.Signer, t ContentType, payload []byte) ([]byte, error) {
	if err := n.Accord.CheckRules(); err != nil {
		return nil, err
	}
	m, ok := n.Member(nation)
	if !ok {
		return nil, fmt.Errorf("%w: %s", ErrUnknownNation, nation)
	}
	pub, _ := key.Public().(ed25519.PublicKey)
	if !m.isGovernment(pub) {
		return nil, fmt.Errorf("%w: this is not the government key that accord %s lists for %s", ErrUnknownNation,
			n.Digest.Short(), nation)
	}
	s := Signer{Nation: nation, Accord: n.Digest, Epoch: n.Accord.Epoch, Key: key}
	return s.Sign(t, payload)
}

func (g *Guarantor) isGovernment(pub ed25519.PublicKey) bool {
	for _, k := range g.government {
		if len(pub) > 0 && bytes.Equal(k, pub) {
			return true
		}
	}
	return false
}

// OpenAnswer decodes a government's answer and verifies its signature against the government's keys in the accord.
// Errors: ErrMalformed, ErrTooLarge, ErrWrongAccord, ErrUnknownNation, ErrBadSignature.
func (n *Network) OpenAnswer(raw []byte) (*Answer, Nation, error) {
	payload, who, err := n.openGovernment(raw, TypeAnswer, MaxAnswer)
	a := new(Answer)
	if err == nil {
		err = Decode(payload, MaxAnswer, a)
	}
	if err != nil {
		return nil, "", fmt.Errorf("answer: %w", err)
	}
	if err := errors.Join(a.Check(), a.checkRules(n.Accord.Policy)); err != nil {
		return nil, "", err
	}
	return a, who, nil
}

// BySpareKey reports whether an answer that OpenAnswer accepted is signed with the government's spare key.
func (n *Network) BySpareKey(raw []byte) bool {
	s, err := ParseSigned(raw, MaxAnswer)
	if err != nil {
		return false
	}
	m, ok := n.Member(s.Header.Claims.Issuer)
	return ok && len(m.government) > 1 && bytes.Equal(KeyID(m.government[1]), s.Header.KeyID)
}

// openGovernment parses a signed message of type t, and verifies it against its issuer's government keys.
func (n *Network) openGovernment(raw []byte, t ContentType, limit int) (payload []byte, who Nation, err error) {
	s, err := ParseSigned(raw, limit)
	if err != nil {
		return nil, "", err
	}
	h, who := &s.Header, s.Header.Claims.Issuer
	if h.Type != t {
		return nil, "", fmt.Errorf("%w: %q is not %q", ErrMalformed, h.Type, t)
	}
	if h.Accord != n.Digest || h.Epoch != n.Accord.Epoch {
		return nil, "", fmt.Errorf("%w: signed under accord %s epoch %d", ErrWrongAccord, h.Accord.Short(), h.Epoch)
	}
	m, ok := n.Member(who)
	if !ok {
		return nil, "", fmt.Errorf("%w: %s", ErrUnknownNation, who)
	}
	for _, k := range m.government {
		if bytes.Equal(KeyID(k), h.KeyID) &&
			voi.VerifyWithOptions(voi.PublicKey(k), toBeSigned(s.protected, s.Payload), s.sig, zip215) {
			return s.Payload, who, nil
		}
	}
	return nil, "", fmt.Errorf("%w: not signed with a government key of %s", ErrBadSignature, who)
}

// PeekAnswer decodes a government's answer without verifying its signature. Use it only for answers in the ledger.
func PeekAnswer(raw []byte) (*Answer, Nation, error) {
	s, err := ParseSigned(raw, MaxAnswer)
	if err != nil {
		return nil, "", fmt.Errorf("answer: %w", err)
	}
	a := new(Answer)
	if err := Decode(s.Payload, MaxAnswer, a); err != nil {
		return nil, "", fmt.Errorf("answer: %w", err)
	}
	return a, s.Header.Claims.Issuer, a.Check()
}

// Request is a nation's request for a consultation about a party. The requests of f+1 nations open a consultation, even
// if no trigger is met.
type Request struct {
	Party Party  `cbor:"1,keyasint" json:"party"`
	Text  string `cbor:"2,keyasint" json:"text"` // the reason for the request
}

// Check validates a request.
func (r *Request) Check() error {
	if r.Party == "" || r.Text == "" {
		return fmt.Errorf("%w: a request for a consultation names a party and says why", ErrMalformed)
	}
	if err := checkText("party", string(r.Party), MaxName); err != nil {
		return err
	}
	return checkText("request", r.Text, MaxText)
}

// Delivery is the record that carries a government's answer into the ledger. Any nation may file it.
type Delivery struct {
	Answer []byte `cbor:"1,keyasint" json:"answer"`
}

// Check validates the size of a delivery. Network.OpenAnswer validates the answer inside.
func (d *Delivery) Check() error {
	if len(d.Answer) == 0 || len(d.Answer) > MaxAnswer {
		return fmt.Errorf("%w: an answer of %d bytes, must be 1 to %d", ErrMalformed, len(d.Answer), MaxAnswer)
	}
	return nil
}

// Reply is a party's response to a verdict or a consultation. A party has no key, so a text counts as the party's own
// once f+1 nations have filed it.
type Reply struct {
	About Hash   `cbor:"1,keyasint" json:"about"`
	Party Party  `cbor:"2,keyasint" json:"party"`
	Text  string `cbor:"3,keyasint" json:"text"`
}

// Check validates a reply.
func (r *Reply) Check() error {
	switch {
	case r.About.IsZero():
		return fmt.Errorf("%w: a reply must name a verdict or a consultation", ErrMalformed)
	case r.Party == "":
		return fmt.Errorf("%w: a reply must name a party", ErrMalformed)
	case r.Text == "":
		return fmt.Errorf("%w: a reply must have a text", ErrMalformed)
	}
	if err := checkText("party", string(r.Party), MaxName); err != nil {
		return err
	}
	return checkText("reply", r.Text, MaxText)
}
