package peer

import (
	"crypto"
	"crypto/sha256"

	p2pcrypto "github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/crypto/pb"
)

// identity returns the node key as a libp2p key.
func identity(c HostConfig) (p2pcrypto.PrivKey, error) {
	if c.Signer == nil {
		return p2pcrypto.UnmarshalEd25519PrivateKey(c.Key)
	}
	m, _ := c.Net.Member(c.Nation) // Validate has checked that Signer matches this member's key
	pub, err := p2pcrypto.UnmarshalEd25519PublicKey(m.Node)
	if err != nil {
		return nil, err
	}
	k := &externalKey{signer: c.Signer, pub: pub}
	// libp2p derives QUIC's secrets from the key's bytes, which are unavailable here. A substitute only has to be
	// unguessable and stable across restarts, and an Ed25519 signature is both.
	secret, err := k.Sign([]byte("truceline: from this signature come the secrets of QUIC's tokens; it is never sent"))
	if err != nil {
		return nil, err
	}
	k.secret = sha256.Sum256(secret)
	return k, nil
}

// externalKey is a node key with which this process can sign, but which it cannot read.
type externalKey struct {
	signer crypto.Signer
	pub    p2pcrypto.PubKey
	secret [32]byte
}

func (k *externalKey) Sign(message []byte) ([]byte, error) {
	return k.signer.Sign(nil, message, crypto.Hash(0))
}
func (k *externalKey) GetPublic() p2pcrypto.PubKey { return k.pub }
func (k *externalKey) Type() pb.KeyType            { return pb.KeyType_Ed25519 }

// Raw returns a substitute for the key's bytes, from which libp2p derives QUIC's secrets.
func (k *externalKey) Raw() ([]byte, error) { return k.secret[:], nil }

func (k *externalKey) Equals(o p2pcrypto.Key) bool {
	other, ok := o.(*externalKey)
	return ok && k.pub.Equals(other.pub)
}
