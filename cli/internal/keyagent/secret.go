package keyagent

import (
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
)

// The ssh-agent protocol has no ML-DSA keys, so this file stores such a key's seed in the agent as an encrypted secret.
// An Ed25519 key, called the carrier, is derived from the secret and added to the agent. The encrypted secret is stored
// in the carrier's comment.
//
// The encryption key is the hash of the carrier's signature of a fixed text. The agent can reproduce that signature,
// because Ed25519 is deterministic. Neither the carrier's public key nor its comment is ever published.

// Secret is the seed of a key of a type that an ssh-agent cannot sign with, such as ML-DSA.
type Secret [sha256.Size]byte

func (s Secret) carrier() ed25519.PrivateKey {
	seed := sha256.Sum256(slices.Concat([]byte("truceline/agent-secret/v1/carrier\n"), s[:]))
	return ed25519.NewKeyFromSeed(seed[:])
}

// crypt encrypts or decrypts a secret.
func (s Secret) crypt(carrier crypto.Signer) (Secret, error) {
	sig, err := carrier.Sign(nil, []byte("truceline/agent-secret/v1/pad\n"), crypto.Hash(0))
	pad := sha256.Sum256(sig)
	subtle.XORBytes(s[:], s[:], pad[:])
	return s, err
}

// AddSecret stores a secret in the ssh-agent under a name.
func (a *Agent) AddSecret(s Secret, name string) error {
	encrypted, err := s.crypt(s.carrier())
	if err != nil {
		return err
	}
	return a.Add(s.carrier(), name+" "+hex.EncodeToString(encrypted[:]))
}

// Secrets returns the secrets that the ssh-agent stores under the given name, in the order in which it lists them.
// Decrypting each secret takes one signature from the agent.
func (a *Agent) Secrets(name string) (secrets []Secret, err error) {
	keys, err := a.Keys()
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		text, named := strings.CutPrefix(k.Comment, name+" ")
		encrypted, err := hex.DecodeString(text)
		if !named || err != nil || len(encrypted) != len(Secret{}) {
			continue
		}
		s, err := Secret(encrypted).crypt(a.Signer(k.Public))
		if err != nil {
			return nil, err
		}
		if !k.Public.Equal(s.carrier().Public()) {
			return nil, fmt.Errorf("the key agent at %s has a damaged copy of %q: run truceline keys load again",
				a.socket, name)
		}
		secrets = append(secrets, s)
	}
	return secrets, nil
}
