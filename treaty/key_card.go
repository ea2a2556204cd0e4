package treaty

import (
	"crypto"
	"crypto/ed25519"
	"fmt"
	"regexp"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// TypeCard marks the signature of a Card, a nation's file of public keys. A card is made before the accord exists, so
// its header has a zero digest and epoch 0. It therefore cannot be mistaken for a message signed under an accord.
const TypeCard ContentType = "application/vnd.truceline.card-v1+cbor"

// TypeLocatedCard marks the signature of a Card that includes the address of the nation's node.
const TypeLocatedCard ContentType = "application/vnd.truceline.card-v2+cbor"

// Card is the file of public keys that a nation sends to the drafter of the accord. The card's signature shows that the
// card is intact, and that the sender holds the listed key of RoleTreaty. People confirm the sender's identity by
// comparing the card's Fingerprint.
type Card struct {
	Member Member
	// Address is the optional HOST:PORT of the nation's node. It does not become part of the accord.
	Address   string
	Signature []byte
}

// locatedCard is the signed payload of a card that has an address.
type locatedCard struct {
	Member  Member `cbor:"1,keyasint"`
	Address string `cbor:"2,keyasint"`
}

// signed returns the content type and the payload that the card's signature covers.
func (c *Card) signed() (ContentType, []byte) {
	if c.Address == "" {
		return TypeCard, Encode(c.Member)
	}
	return TypeLocatedCard, Encode(locatedCard{c.Member, c.Address})
}

// Locate sets the address of the nation's node in the card (the file of public keys), and signs the card again.
func (c *Card) Locate(address string, treaty crypto.Signer) (err error) {
	c.Address = address
	if err := c.check(); err != nil {
		return err
	}
	s := Signer{Nation: c.Member.Nation, Key: treaty}
	kind, payload := c.signed()
	_, c.Signature, err = s.sign(kind, payload)
	return err
}

// MaxCard bounds the size of a Card. It leaves room for ten keys, of which five are ML-DSA-44 keys of 1,752 base64
// characters.
const MaxCard = 12 << 10

// MakeGovernmentCard returns a nation's signed card: the file that lists the public halves of the three given keys, and
// the public keys with which the nation's government signs answers.
func MakeGovernmentCard(
	nation Nation, name string, treaty, cosign, node crypto.Signer, government []Key,
) (*Card, error) {
	c := &Card{Member: Member{Nation: nation, Name: name}}
	for _, k := range []struct {
		role KeyRole
		key  crypto.Signer
	}{{RoleTreaty, treaty}, {RoleCosign, cosign}, {RoleNode, node}} {
		pub, ok := k.key.Public().(ed25519.PublicKey)
		if !ok {
			return nil, fmt.Errorf("%w: the %s key is not Ed25519", ErrMalformed, k.role)
		}
		c.Member.Keys = append(c.Member.Keys, Key{Role: k.role, Kind: KindEd25519, Public: pub})
	}
	c.Member.Keys = append(c.Member.Keys, government...)
	if err := c.Locate("", treaty); err != nil {
		return nil, err
	}
	return c, nil
}

// address matches HOST:PORT, where HOST is a name or an IP address.
var address = regexp.MustCompile(`^([0-9A-Za-z.-]{1,253}|\[[0-9A-Fa-f:.]{2,45}\]):[1-9][0-9]{0,4}$`)

// check validates the card's address. It also validates c.Member, as Accord.Check would.
func (c *Card) check() error {
	var p problems
	m := c.Member
	p.addIf(!m.Nation.Valid(), "nation %q is not an ISO 3166-1 alpha-3 code", m.Nation)
	p.checkText("name", m.Name, 1, MaxName)
	p.checkKeys(m, map[string]string{})
	p.addIf(c.Address != "" && !address.MatchString(c.Address), "address %q is not HOST:PORT", c.Address)
	return p.err("card")
}

// Fingerprint returns the digest of c.Member (the nation and its keys), formatted for comparison by telephone.
func (c *Card) Fingerprint() string { return HashOf(Encode(c.Member)).Fingerprint() }

// Verify checks the card and its signature. Errors: ErrMalformed, ErrBadSignature.
func (c *Card) Verify() error {
	if err := c.check(); err != nil {
		return err
	}
	pub := c.Member.key(RoleTreaty)
	kind, payload := c.signed()
	signed := toBeSigned(header(kind, c.Member.Nation, Hash{}, 0, pub), payload)
	if len(c.Signature) != ed25519.SignatureSize ||
		!voi.VerifyWithOptions(voi.PublicKey(pub), signed, c.Signature, zip215) {
		return fmt.Errorf("%w: card of %s: it was changed in transit; ask for it again", ErrBadSignature,
			c.Member.Nation)
	}
	return nil
}
