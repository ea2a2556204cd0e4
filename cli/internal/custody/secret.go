package custody

import (
	"encoding/hex"
	"fmt"
	"slices"

	"truceline/treaty"
)

// Secret is a private key that is not Ed25519, such as a post-quantum key. Name is the name of its file.
type Secret struct {
	Name  string
	Bytes []byte
}

// SecretPart is a custodian's share of one piece of a Secret. A long secret is cut into pieces, and a custodian's file
// lists the pieces of each secret consecutively.
type SecretPart struct {
	Name   string `yaml:"name"`
	Digest string `yaml:"digest"` // of the whole secret, to recognise a wrong share
	Part   string `yaml:"part"`
	Check  string `yaml:"check"`
}

// pieceSize is the maximum size in bytes of the pieces into which a secret is cut. Each piece is split among the
// custodians as one P-384 scalar. The size leaves room to prefix a byte of value 1, which preserves the piece's leading
// zeros.
const pieceSize = 46

func (s Secret) digest() string {
	h := treaty.HashOf(append([]byte("truceline/share/v1\n"), s.Bytes...))
	return hex.EncodeToString(h[:16])
}

func (s Secret) split(shares []Share) error {
	for piece := range slices.Chunk(s.Bytes, pieceSize) {
		parts, err := split(append([]byte{1}, piece...), shares[0].Need, len(shares))
		if err != nil {
			return err
		}
		for i, part := range parts {
			shares[i].Secrets = append(shares[i].Secrets, SecretPart{
				Name: s.Name, Digest: s.digest(), Part: hex.EncodeToString(part), Check: check(part),
			})
		}
	}
	return nil
}

// JoinSecrets is like Join, but restores the keys that are not Ed25519.
func JoinSecrets(shares []*Share) (secrets []Secret, err error) {
	own, err := distinct(shares)
	if err != nil {
		return nil, err
	}
	var digests []string
	for i, p := range own[0].Secrets {
		number, err := join(own, func(s *Share) string { return s.Secrets[i].Part })
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.Name, err)
		}
		if i == 0 || own[0].Secrets[i-1].Name != p.Name {
			secrets, digests = append(secrets, Secret{Name: p.Name}), append(digests, p.Digest)
		}
		last := &secrets[len(secrets)-1]
		last.Bytes = append(last.Bytes, number[slices.Index(number, 1)+1:]...)
	}
	for i, s := range secrets {
		if s.digest() != digests[i] {
			return nil, fmt.Errorf("the shares do not restore %s: one share is wrong; try other shares", s.Name)
		}
	}
	return secrets, nil
}
