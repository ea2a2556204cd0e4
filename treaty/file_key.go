package treaty

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"encoding/pem"
	"fmt"
	"regexp"
	"slices"
	"strings"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// KeyFile is one private key of a nation, for one role. On disk it is a short header for people, followed by a PEM
// PKCS#8 block that openssl and crypto/x509 can read. This package only encodes and parses the bytes.
type KeyFile struct {
	Nation  Nation
	Role    KeyRole
	Private ed25519.PrivateKey
}

// MaxKeyFile bounds a private key file: three header lines and a PEM block of 48 bytes.
const MaxKeyFile = 1024

// pkcs8Ed25519 is the DER prefix of the 32-byte seed (RFC 8410 section 7). It is constant, so no ASN.1 parser is
// needed.
var pkcs8Ed25519 = []byte{
	0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04,
	0x20,
}

const keyFileTitle = "Truceline private key. Secret: it never leaves this machine; a copy of it is a second node.\n"

// Encode returns the content of the key file.
func (k *KeyFile) Encode() []byte {
	var b bytes.Buffer
	b.WriteString(keyFileTitle)
	fmt.Fprintf(&b, "nation: %s\nrole: %s\n", k.Nation, k.Role)
	b.Write(pem.EncodeToMemory(&pem.Block{
		Type: "PRIVATE KEY", Bytes: append(slices.Clone(pkcs8Ed25519), k.Private.Seed()...),
	}))
	return b.Bytes()
}

// ParseKeyFile parses a key file. It accepts only the exact output of Encode, for the given nation and role. The error
// never quotes the secret key.
func ParseKeyFile(b []byte, nation Nation, role KeyRole) (*KeyFile, error) {
	if len(b) > MaxKeyFile {
		return nil, fmt.Errorf("%w: key file of %d bytes, at most %d", ErrTooLarge, len(b), MaxKeyFile)
	}
	block, _ := pem.Decode(b)
	if block == nil || block.Type != "PRIVATE KEY" || len(block.Headers) > 0 {
		return nil, fmt.Errorf("%w: no PEM private key in the key file", ErrMalformed)
	}
	seed, ok := bytes.CutPrefix(block.Bytes, pkcs8Ed25519)
	if !ok || len(seed) != ed25519.SeedSize {
		return nil, fmt.Errorf("%w: the key file holds no Ed25519 key (PKCS#8, RFC 8410)", ErrMalformed)
	}
	k := &KeyFile{Private: ed25519.NewKeyFromSeed(seed)}
	for line := range strings.SplitSeq(string(b), "\n") {
		if v, ok := strings.CutPrefix(line, "nation: "); ok {
			k.Nation = Nation(v)
		}
		if v, ok := strings.CutPrefix(line, "role: "); ok {
			if err := k.Role.UnmarshalText([]byte(v)); err != nil {
				return nil, fmt.Errorf("%w: the key file names no role", ErrMalformed)
			}
		}
	}
	if !bytes.Equal(k.Encode(), b) {
		return nil, fmt.Errorf("%w: the key file is not as it was written; restore it from your copy", ErrMalformed)
	}
	if k.Nation != nation || k.Role != role {
		return nil, fmt.Errorf("%w: this file holds the %s key of %s, not the %s key of %s", ErrMalformed, k.Role,
			k.Nation, role, nation)
	}
	return k, nil
}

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

// cardDoc is the YAML form of a Card, a nation's file of public keys.
type cardDoc struct {
	docMember `yaml:",inline"`
	Address   string   `yaml:"address,omitempty"`
	Signature docBytes `yaml:"signature"`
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

// Encode returns the card as YAML.
func (c *Card) Encode() []byte {
	doc := cardDoc{Address: c.Address, Signature: c.Signature}
	fill(&doc.docMember, &c.Member)
	return marshalYAML(doc)
}

// Fingerprint returns the digest of c.Member (the nation and its keys), formatted for comparison by telephone.
func (c *Card) Fingerprint() string { return HashOf(Encode(c.Member)).Fingerprint() }

// ParseCard reads a nation's file of public keys, and checks its signature. Errors: ErrMalformed, ErrTooLarge,
// ErrBadSignature.
func ParseCard(b []byte) (*Card, error) {
	var doc cardDoc
	found, err := decodeYAML(b, MaxCard, &doc)
	if err != nil {
		return nil, fmt.Errorf("card: %w", err)
	}
	if len(found) > 0 {
		return nil, fmt.Errorf("%w: card: %s", ErrMalformed, strings.Join(found, "; "))
	}
	c := &Card{Address: doc.Address, Signature: doc.Signature}
	fill(&c.Member, &doc.docMember)
	if err := c.check(); err != nil {
		return nil, err
	}
	pub := c.Member.key(RoleTreaty)
	kind, payload := c.signed()
	signed := toBeSigned(header(kind, c.Member.Nation, Hash{}, 0, pub), payload)
	if len(c.Signature) != ed25519.SignatureSize ||
		!voi.VerifyWithOptions(voi.PublicKey(pub), signed, c.Signature, zip215) {
		return nil, fmt.Errorf("%w: card of %s: it was changed in transit; ask for it again", ErrBadSignature,
			c.Member.Nation)
	}
	return c, nil
}

// docGovernment is the YAML file in which a government exports its public keys.
type docGovernment struct {
	Nation Nation   `yaml:"nation"`
	Keys   []docKey `yaml:"keys"`
}

// FormatGovernmentKeys returns a government's public keys as YAML, for inclusion in its nation's Card.
func FormatGovernmentKeys(nation Nation, keys []Key) []byte {
	var doc docGovernment
	fill(&doc, &Member{Nation: nation, Keys: keys})
	return marshalYAML(doc)
}

// ParseGovernmentKeys parses the output of FormatGovernmentKeys.
func ParseGovernmentKeys(b []byte) (Nation, []Key, error) {
	var doc docGovernment
	found, err := decodeYAML(b, MaxCard, &doc)
	if err == nil && len(found) > 0 {
		err = fmt.Errorf("%w: %s", ErrMalformed, strings.Join(found, "; "))
	}
	if err != nil {
		return "", nil, fmt.Errorf("government's public keys: %w", err)
	}
	var m Member
	fill(&m, &doc)
	keys := m.Keys
	if !doc.Nation.Valid() || len(keys) == 0 || slices.ContainsFunc(keys, func(k Key) bool {
		return k.Role != RoleGovernment && k.Role != RoleSpare
	}) {
		return "", nil, fmt.Errorf("%w: want a nation and its keys of role %s and %s", ErrMalformed, RoleGovernment,
			RoleSpare)
	}
	return doc.Nation, keys, nil
}
