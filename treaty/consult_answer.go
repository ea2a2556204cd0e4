package treaty

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// Stance is what a government says in a consultation.
type Stance uint8

// The stances.
const (
	StanceAffirm Stance = iota + 1 // the guarantee applies
	StanceNotYet                   // it is looking into it
	StanceReject                   // the guarantee does not apply
	StanceClose                    // the matter is over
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

// Mandate is what a government's parliament has said of its measures.
type Mandate uint8

// The mandates.
const (
	MandateNotNeeded Mandate = iota + 1
	MandatePending
	MandateGiven
	MandateRefused
	MandateConditional // it agrees on conditions that are not met yet; of rules 1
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

// Answer is what a government says in a consultation. It signs it with its government key, on a machine of its own, and
// any nation may bring it into the ledger. A later answer, with a higher number, takes the place of an earlier one.
type Answer struct {
	Consultation Hash    `cbor:"1,keyasint" json:"consultation"`
	Number       uint64  `cbor:"2,keyasint" json:"number"`
	Stance       Stance  `cbor:"3,keyasint" json:"stance"`
	Mandate      Mandate `cbor:"4,keyasint" json:"mandate"`
	// Until is when a mandate that was given ends, Act the SHA-256 of the parliament's act.
	Until Time `cbor:"5,keyasint,omitempty" json:"until,omitempty"`
	Act   Hash `cbor:"6,keyasint,omitzero" json:"act,omitzero"`
	// Measures are what the government does, in words.
	Measures string `cbor:"7,keyasint,omitempty" json:"measures,omitempty"`
	Time     Time   `cbor:"8,keyasint" json:"time"`
	// What follows is of rules 1. Office and Person say who answers, Article on what of the guarantee the answer rests.
	Office  string `cbor:"9,keyasint,omitempty" json:"office,omitempty"`
	Person  string `cbor:"10,keyasint,omitempty" json:"person,omitempty"`
	Article string `cbor:"11,keyasint,omitempty" json:"article,omitempty"`
	// Confidential is the digest of measures that only some governments are told (consult_confidential.go).
	Confidential Hash `cbor:"12,keyasint,omitzero" json:"confidential,omitzero"`
}

// TypeAnswer marks a government's answer.
const TypeAnswer ContentType = "application/vnd.truceline.answer-v1+cbor"

// MaxAnswer bounds a signed answer: measures in words, and under 512 bytes beside them.
const MaxAnswer = MaxText + 512

// Check bounds an answer.
func (a *Answer) Check() error {
	switch {
	case a.Consultation.IsZero() || a.Number == 0 || a.Number > 1<<62 || a.Time <= 0:
		return fmt.Errorf("%w: an answer names a consultation, its number and its time", ErrMalformed)
	case !a.Stance.Valid() || !a.Mandate.Valid():
		return fmt.Errorf("%w: an answer without stance or mandate", ErrMalformed)
	case a.Mandate != MandateGiven && a.Until != 0:
		return fmt.Errorf("%w: only a mandate that was given ends at a time", ErrMalformed)
	case a.Mandate == MandateNotNeeded && !a.Act.IsZero():
		return fmt.Errorf("%w: an act of parliament, and a mandate that is not needed", ErrMalformed)
	}
	return errors.Join(checkText("measures", a.Measures, MaxText), checkText("office", a.Office, MaxName),
		checkText("person", a.Person, MaxName), checkText("article", a.Article, MaxName))
}

// checkRules reports whether an accord's rules have all that the answer says. Programs that know no others refuse the
// rest.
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

// OpenAnswer reads a government's answer and checks its signature against the keys that the accord lists.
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

// BySpareKey reports whether an answer that OpenAnswer has taken is signed with the government's spare key.
func (n *Network) BySpareKey(raw []byte) bool {
	s, err := ParseSigned(raw, MaxAnswer)
	if err != nil {
		return false
	}
	m, ok := n.Member(s.Header.Claims.Issuer)
	return ok && len(m.government) > 1 && bytes.Equal(KeyID(m.government[1]), s.Header.KeyID)
}

// openGovernment reads what a government has signed, and checks its signature against the keys that the accord lists.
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

// PeekAnswer reads a government's answer without knowing the network, and so without checking who signed it: for
// answers in the ledger.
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

// Request is a nation's wish for a consultation about what a party does. f+1 nations together open one, whatever the
// triggers say.
type Request struct {
	Party Party  `cbor:"1,keyasint" json:"party"`
	Text  string `cbor:"2,keyasint" json:"text"` // why
}

// Check bounds a request.
func (r *Request) Check() error {
	if r.Party == "" || r.Text == "" {
		return fmt.Errorf("%w: a request for a consultation names a party and says why", ErrMalformed)
	}
	if err := checkText("party", string(r.Party), MaxName); err != nil {
		return err
	}
	return checkText("request", r.Text, MaxText)
}

// Delivery brings a government's answer into the ledger; whose node does so does not matter.
type Delivery struct {
	Answer []byte `cbor:"1,keyasint" json:"answer"`
}

// Check bounds a delivery; what is in it is for Network.OpenAnswer to say.
func (d *Delivery) Check() error {
	if len(d.Answer) == 0 || len(d.Answer) > MaxAnswer {
		return fmt.Errorf("%w: an answer of %d bytes, must be 1 to %d", ErrMalformed, len(d.Answer), MaxAnswer)
	}
	return nil
}

// Reply is what a party says to a verdict or a consultation. A party holds no key: a text counts as its own once f+1
// nations have filed the same.
type Reply struct {
	About Hash   `cbor:"1,keyasint" json:"about"`
	Party Party  `cbor:"2,keyasint" json:"party"`
	Text  string `cbor:"3,keyasint" json:"text"`
}

// Check bounds a reply.
func (r *Reply) Check() error {
	if r.About.IsZero() || r.Party == "" || r.Text == "" {
		return fmt.Errorf("%w: a reply names what it is about, a party and its words", ErrMalformed)
	}
	if err := checkText("party", string(r.Party), MaxName); err != nil {
		return err
	}
	return checkText("reply", r.Text, MaxText)
}
