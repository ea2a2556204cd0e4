// Package custody splits a nation's private keys among custodians with Shamir's secret sharing.
package custody

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"

	"github.com/cloudflare/circl/group"
	"github.com/cloudflare/circl/secretsharing"
	"go.yaml.in/yaml/v3"

	"truceline/treaty"
)

// MaxCustodians is the maximum number of shares in a set, and MaxShare the maximum size of a share's file in bytes.
const (
	MaxCustodians = 32
	MaxShare      = 4 << 10
)

// field is the P-384 group, whose scalars are used for Shamir's secret sharing. A scalar has 384 bits, so a 256-bit key
// fits in one.
var field = group.P384

// Share is one custodian's file: a Shamir share of each key. Fewer than Need shares reveal nothing about the keys.
type Share struct {
	Nation treaty.Nation `yaml:"nation"`
	Set    string        `yaml:"set"` // random id common to the shares of one split
	Number int           `yaml:"number"`
	Of     int           `yaml:"of"`
	Need   int           `yaml:"need"`
	Keys   []Part        `yaml:"keys"`
	// Secrets holds the shares of post-quantum keys. Files of version 1.1 and earlier have none.
	Secrets []SecretPart `yaml:"post_quantum,omitempty"`
}

// Part is a custodian's part of one key.
type Part struct {
	Role   treaty.KeyRole `yaml:"role"`
	Public string         `yaml:"public"` // Public, Part and Check are in hex
	Part   string         `yaml:"part"`
	Check  string         `yaml:"check"` // checksum of Part, which detects typing errors
}

func check(part []byte) string {
	h := treaty.HashOf(part)
	return hex.EncodeToString(h[:4])
}

// Split splits the keys into one share for each of n custodians. `need` is the number of shares that are required to
// restore the keys.
func Split(keys []treaty.KeyFile, need, n int, secrets ...Secret) ([]Share, error) {
	if need < 2 || n < need || n > MaxCustodians {
		return nil, fmt.Errorf("%d of %d custodians: the threshold must be at least 2, "+
			"and there may be at most %d custodians", need, n,
			MaxCustodians)
	}
	if len(keys) == 0 {
		return nil, errors.New("there are no Ed25519 keys to split")
	}
	set := make([]byte, 8)
	_, _ = rand.Read(set) // crypto/rand never fails
	shares := make([]Share, n)
	for i := range shares {
		shares[i] = Share{Nation: keys[0].Nation, Set: hex.EncodeToString(set), Number: i + 1, Of: n, Need: need}
	}
	for _, k := range keys {
		parts, err := split(k.Private.Seed(), need, n)
		if err != nil {
			return nil, err
		}
		for i, part := range parts {
			shares[i].Keys = append(shares[i].Keys, Part{
				Role: k.Role, Public: hex.EncodeToString(k.Private.Public().(ed25519.PublicKey)),
				Part: hex.EncodeToString(part), Check: check(part),
			})
		}
	}
	for _, s := range secrets {
		if err := s.split(shares); err != nil {
			return nil, err
		}
	}
	return shares, nil
}

// split splits a big-endian number into n Shamir shares. `need` is the number of shares that are required to restore
// it.
func split(number []byte, need, n int) (parts [][]byte, err error) {
	secret := field.NewScalar().SetBigInt(new(big.Int).SetBytes(number))
	for _, s := range secretsharing.New(rand.Reader, uint(need-1), secret).Share(uint(n)) {
		part, err := s.Value.MarshalBinary()
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	return parts, nil
}

// join restores a secret number from Shamir shares, and returns it padded with leading zeros. partOf returns one
// custodian's Shamir share of that number, in hex.
func join(shares []*Share, partOf func(*Share) string) ([]byte, error) {
	var parts []secretsharing.Share
	for _, s := range shares {
		value := field.NewScalar()
		part, err := hex.DecodeString(partOf(s))
		if err == nil {
			err = value.UnmarshalBinary(part)
		}
		if err != nil {
			return nil, fmt.Errorf("share %d: %w", s.Number, err)
		}
		parts = append(parts, secretsharing.Share{ID: field.NewScalar().SetUint64(uint64(s.Number)), Value: value})
	}
	secret, err := secretsharing.Recover(uint(shares[0].Need-1), parts)
	if err != nil {
		return nil, err
	}
	return secret.MarshalBinary()
}

const title = "# Truceline: a part of a nation's private keys. Keep it secret, and apart from the others.\n"

// Encode returns the custodian's file. It is text, so that it can be printed and typed in again.
func (s *Share) Encode() []byte {
	b, err := yaml.Marshal(s)
	if err != nil {
		panic(err) // unreachable: a Share has only strings and numbers
	}
	return append([]byte(title), b...)
}

// Parse reads a custodian's file.
func Parse(b []byte) (*Share, error) {
	d := yaml.NewDecoder(bytes.NewReader(b))
	d.KnownFields(true)
	s := new(Share)
	if err := d.Decode(s); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("it is not a custodian's share, or was changed: %w", err)
	}
	if !s.Nation.Valid() || s.Need < 2 || s.Of < s.Need || s.Of > MaxCustodians || s.Number < 1 || s.Number > s.Of ||
		len(s.Keys) == 0 {
		return nil, errors.New("it is not a custodian's share")
	}
	for _, k := range s.Keys {
		part, err := hex.DecodeString(k.Part)
		if err != nil || check(part) != k.Check {
			return nil, fmt.Errorf("the part of the %s key has a typing error", k.Role)
		}
	}
	for _, k := range s.Secrets {
		if part, err := hex.DecodeString(k.Part); err != nil || check(part) != k.Check {
			return nil, fmt.Errorf("a part of %s has a typing error", k.Name)
		}
	}
	return s, nil
}

// distinct returns each share once, and checks that they are enough shares of one set.
func distinct(shares []*Share) ([]*Share, error) {
	if len(shares) == 0 {
		return nil, errors.New("there are no shares")
	}
	first := shares[0]
	seen := map[int]bool{}
	var own []*Share
	for _, s := range shares {
		if s.Set != first.Set || s.Nation != first.Nation || s.Need != first.Need || len(s.Keys) != len(first.Keys) ||
			len(s.Secrets) != len(first.Secrets) {
			return nil, fmt.Errorf("share %d of %s (set %s) and share %d of %s (set %s) were not made together",
				first.Number, first.Nation, first.Set, s.Number, s.Nation, s.Set)
		}
		if !seen[s.Number] {
			seen[s.Number] = true
			own = append(own, s)
		}
	}
	if len(own) < first.Need {
		return nil, fmt.Errorf("%d shares are needed, and there are %d different ones", first.Need, len(own))
	}
	return own, nil
}

// Join restores the keys from shares of one set. It fails if there are too few shares, or if they do not match.
func Join(shares []*Share) ([]treaty.KeyFile, error) {
	own, err := distinct(shares)
	if err != nil {
		return nil, err
	}
	first := own[0]
	var keys []treaty.KeyFile
	for i, k := range first.Keys {
		for _, s := range own {
			if s.Keys[i].Role != k.Role || s.Keys[i].Public != k.Public {
				return nil, fmt.Errorf("share %d is about another %s key", s.Number, k.Role)
			}
		}
		b, err := join(own, func(s *Share) string { return s.Keys[i].Part })
		if err != nil {
			return nil, fmt.Errorf("the %s key: %w", k.Role, err)
		}
		private := ed25519.NewKeyFromSeed(b[len(b)-ed25519.SeedSize:])
		if hex.EncodeToString(private.Public().(ed25519.PublicKey)) != k.Public {
			return nil, fmt.Errorf("the shares do not restore the %s key of %s: one share is wrong; try other shares",
				k.Role,
				first.Nation)
		}
		keys = append(keys, treaty.KeyFile{Nation: first.Nation, Role: k.Role, Private: private})
	}
	slices.SortFunc(keys, func(a, b treaty.KeyFile) int { return int(a.Role) - int(b.Role) })
	return keys, nil
}
