package postquantum

import (
	"bytes"
	"cmp"
	"crypto"
	"encoding/pem"
	"fmt"
	"slices"

	"filippo.io/mldsa"

	"truceline/treaty"
)

// KeyFileName is the name of the private key in a nation's key folder.
const KeyFileName = "cosign-ml-dsa-44.key"

// PrivateKey is an ML-DSA-44 key. Its Bytes are the seed.
type PrivateKey = mldsa.PrivateKey

// GenerateKey returns a new key.
func GenerateKey() (*PrivateKey, error) { return mldsa.GenerateKey(mldsa.MLDSA44()) }

// KeyFromSeed returns the key of a seed of 32 bytes.
func KeyFromSeed(seed []byte) (*PrivateKey, error) { return mldsa.NewPrivateKey(mldsa.MLDSA44(), seed) }

// Public returns the public half of an ML-DSA-44 key, in the form in which an accord lists it. For any other kind of
// key, the result has no key bytes.
func Public(key crypto.Signer) treaty.Key {
	k := treaty.Key{Role: treaty.RoleCosign, Kind: treaty.KindMLDSA44}
	if public, ok := key.Public().(*mldsa.PublicKey); ok {
		k.Public = public.Bytes()
	}
	return k
}

func isCosignKey(k treaty.Key) bool {
	return k.Role == treaty.RoleCosign && k.Kind == treaty.KindMLDSA44
}

// Listed returns the ML-DSA-44 cosign key among a member's keys, or nil.
func Listed(keys []treaty.Key) []byte {
	if i := slices.IndexFunc(keys, isCosignKey); i >= 0 {
		return keys[i].Public
	}
	return nil
}

// WithKey returns a copy of a member's keys that lists key as the ML-DSA-44 cosign key.
func WithKey(keys []treaty.Key, key crypto.Signer) []treaty.Key {
	keys = append(slices.DeleteFunc(slices.Clone(keys), isCosignKey), Public(key))
	slices.SortStableFunc(keys, func(a, b treaty.Key) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Kind, b.Kind))
	})
	return keys
}

// Lacking returns the members of an accord that have no ML-DSA-44 cosign key.
func Lacking(a *treaty.Accord) (nations []treaty.Nation) {
	for _, m := range a.Members {
		if Listed(m.Keys) == nil {
			nations = append(nations, m.Nation)
		}
	}
	return nations
}

// pkcs8Prefix is the constant DER before the seed (RFC 9881, the seed form of an ML-DSA-44 key).
var pkcs8Prefix = []byte{
	0x30, 0x34, 0x02, 0x01, 0x00, 0x30, 0x0b, 0x06, 0x09, 0x60, 0x86, 0x48, 0x01, 0x65, 0x03, 0x04, 0x03, 0x11,
	0x04, 0x22, 0x80, 0x20,
}

// EncodeKey returns the file of a nation's private key: a short text header, then PKCS#8 in PEM.
func EncodeKey(nation treaty.Nation, key *PrivateKey) []byte {
	words := fmt.Appendf(nil, "Truceline private key. Secret: it never leaves this machine.\n"+
		"nation: %s\nrole: %s\nkind: %s\n", nation, treaty.RoleCosign, treaty.KindMLDSA44)
	block := &pem.Block{Type: "PRIVATE KEY", Bytes: slices.Concat(pkcs8Prefix, key.Bytes())}
	return append(words, pem.EncodeToMemory(block)...)
}

// ParseKey parses a nation's private key file. It accepts only the exact bytes that EncodeKey writes. The error never
// quotes the file.
func ParseKey(b []byte, nation treaty.Nation) (*PrivateKey, error) {
	if len(b) > treaty.MaxKeyFile {
		return nil, fmt.Errorf("%w: key file of %d bytes, at most %d", treaty.ErrTooLarge, len(b), treaty.MaxKeyFile)
	}
	block, _ := pem.Decode(b)
	if block == nil || !bytes.HasPrefix(block.Bytes, pkcs8Prefix) {
		return nil, fmt.Errorf("%w: the key file holds no ML-DSA-44 key (PKCS#8, RFC 9881)", treaty.ErrMalformed)
	}
	key, err := KeyFromSeed(block.Bytes[len(pkcs8Prefix):])
	if err != nil || !bytes.Equal(EncodeKey(nation, key), b) {
		return nil, fmt.Errorf("%w: the file is not the ML-DSA-44 key of %s, or was changed: restore it from your copy",
			treaty.ErrMalformed, nation)
	}
	return key, nil
}
