package treaty

import (
	"bytes"
	"crypto/ed25519"
	"fmt"

	"github.com/oasisprotocol/curve25519-voi/curve"
)

// KeyRole is the purpose of a key. Each key has exactly one role.
type KeyRole uint8

// The roles.
const (
	RoleTreaty KeyRole = iota + 1 // signs records and finality votes
	RoleCosign                    // signs C2SP cosignatures of checkpoints
	RoleNode                      // the libp2p identity
	// RoleGovernment signs a government's answers in consultations, on a machine apart from the node. RoleSpare is a
	// second key for the same purpose, kept in reserve.
	RoleGovernment
	RoleSpare
)

var roleNames = names{"", "treaty", "cosign", "node", "government", "government-spare"}

func (r KeyRole) String() string { return roleNames.text(uint8(r)) }

func (r KeyRole) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

func (r *KeyRole) UnmarshalText(b []byte) error {
	v, err := roleNames.parse("key role", b)
	*r = KeyRole(v)
	return err
}

// KeyKind identifies a signature algorithm, so that others can be added to Ed25519 without changing formats.
type KeyKind uint8

// The key kinds. Records and votes are signed only with Ed25519.
const (
	KindEd25519 KeyKind = iota + 1
	KindMLDSA44
)

var kindNames = names{"", "ed25519", "ml-dsa-44"}

func (k KeyKind) String() string { return kindNames.text(uint8(k)) }

func (k KeyKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

func (k *KeyKind) UnmarshalText(b []byte) error {
	v, err := kindNames.parse("key kind", b)
	*k = KeyKind(v)
	return err
}

// publicSize is the length of a public key by kind (RFC 8032; FIPS 204 table 2).
var publicSize = map[KeyKind]int{KindEd25519: 32, KindMLDSA44: 1312}

// Key is one public key of a nation.
type Key struct {
	Role   KeyRole `cbor:"1,keyasint" json:"role"`
	Kind   KeyKind `cbor:"2,keyasint" json:"kind"`
	Public []byte  `cbor:"3,keyasint" json:"public"`
}

// Member is one nation of the accord. It has one Ed25519 key for each KeyRole that it uses, and may add a key of
// another algorithm for the same role.
type Member struct {
	Nation Nation `cbor:"1,keyasint" json:"nation"`
	Name   string `cbor:"2,keyasint" json:"name"`
	Keys   []Key  `cbor:"3,keyasint" json:"keys"` // sorted by role, then by kind
}

func (p *problems) checkKeys(m Member, seen map[string]string) {
	have := map[KeyRole]bool{}
	for i, k := range m.Keys {
		size, known := publicSize[k.Kind]
		p.addIf(!known || !roleNames.valid(uint8(k.Role)), "%s: key %d has an unknown role or kind", m.Nation, i)
		p.addIf(known && len(k.Public) != size, "%s: %s key has %d bytes, %s has %d", m.Nation, k.Role, len(k.Public),
			k.Kind, size)
		p.addIf(i > 0 && (m.Keys[i-1].Role > k.Role || m.Keys[i-1].Role == k.Role && m.Keys[i-1].Kind >= k.Kind),
			"%s: keys are not in ascending order of role and kind", m.Nation)
		p.addIf(k.Kind == KindEd25519 && !isSafeKey(k.Public),
			"%s: the %s key is not an Ed25519 public key that one holder alone can sign for", m.Nation, k.Role)
		who := fmt.Sprintf("%s's %s key", m.Nation, k.Role)
		if other, twice := seen[string(k.Public)]; twice {
			p.addIf(true, "%s is also %s: every role of every nation has its own key", who, other)
		}
		seen[string(k.Public)] = who
		if k.Kind == KindEd25519 {
			have[k.Role] = true
		}
	}
	for _, r := range []KeyRole{RoleTreaty, RoleCosign, RoleNode} {
		p.addIf(!have[r], "%s has no Ed25519 %s key", m.Nation, r)
	}
}

// isSafeKey reports whether an Ed25519 public key is a point of the curve, and not of small order. Anybody can forge
// signatures for a key of small order, as zip215_test.go shows.
func isSafeKey(public []byte) bool {
	var y curve.CompressedEdwardsY
	var a curve.EdwardsPoint
	if _, err := y.SetBytes(public); err != nil {
		return false
	}
	if _, err := a.SetCompressedY(&y); err != nil {
		return false
	}
	return !a.IsSmallOrder()
}

// key returns the member's Ed25519 key for a role, or nil. Accord.Check ensures that every member has keys for
// RoleTreaty, RoleCosign and RoleNode.
func (m *Member) key(r KeyRole) ed25519.PublicKey {
	for _, k := range m.Keys {
		if k.Role == r && k.Kind == KindEd25519 {
			return bytes.Clone(k.Public)
		}
	}
	return nil
}
