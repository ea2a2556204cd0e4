package treaty

import (
	"bytes"
	"crypto/ed25519"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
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
