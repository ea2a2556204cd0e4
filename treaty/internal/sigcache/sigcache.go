// Package sigcache caches recent valid signatures. A node verifies most signatures several times: a record when it is
// relayed and when it is ordered, and a vote alone and in a certificate. Each treaty.Network has one cache.
package sigcache

import (
	"crypto/sha256"
	"encoding/binary"
	"sync"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
)

// ID identifies one verification. It is a hash of the key, the message, the signature and the variant of verification.
type ID [sha256.Size]byte

// IDOf returns the ID of a signature on a message. `rules` names the variant of verification, because Ed25519 has
// several variants that accept different signatures.
func IDOf(rules string, key, message, signature []byte) (id ID) {
	h := sha256.New()
	var size [8]byte
	for _, part := range [][]byte{[]byte(rules), key, message, signature} {
		binary.BigEndian.PutUint64(size[:], uint64(len(part)))
		h.Write(size[:])
		h.Write(part)
	}
	h.Sum(id[:0])
	return id
}

// generation is the number of IDs that a full cache drops at once. A cache holds at most twice as many, in about 5 MB.
const generation = 50_000

// Cache is a bounded set of valid signatures. The zero value is empty, and it is safe for concurrent use.
type Cache struct {
	mu           sync.Mutex
	newer, older map[ID]struct{}
}

// Has reports whether a signature is known to be valid.
func (c *Cache) Has(id ID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, ok := c.newer[id]
	if !ok {
		_, ok = c.older[id]
	}
	return ok
}

// Add records that a signature is valid.
func (c *Cache) Add(id ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.newer == nil || len(c.newer) == generation {
		c.older, c.newer = c.newer, map[ID]struct{}{}
	}
	c.newer[id] = struct{}{}
}

// Verify reports whether a signature is valid. It calls the given function only on a cache miss, and caches a success.
func (c *Cache) Verify(id ID, verify func() bool) bool {
	if c.Has(id) {
		return true
	}
	valid := verify()
	if valid {
		c.Add(id)
	}
	return valid
}

// ParsePolicy is like torchwood.ParsePolicy, but the policy's verifiers use the cache.
func (c *Cache) ParsePolicy(text []byte) (torchwood.Policy, error) {
	p, err := torchwood.ParsePolicy(text)
	if err != nil {
		return nil, err
	}
	return &policy{Policy: p, cache: c, digest: sha256.Sum256(text)}, nil
}

type policy struct {
	torchwood.Policy
	cache  *Cache
	digest [sha256.Size]byte
}

func (p *policy) Verifier(name string, hash uint32) (note.Verifier, error) {
	v, err := p.Policy.Verifier(name, hash)
	if err != nil {
		return nil, err
	}
	// A note.Verifier does not expose its public key. The policy's digest, the key hash and the name identify that key,
	// so the cache uses them instead.
	key := append(binary.BigEndian.AppendUint32(p.digest[:], hash), name...)
	return verifier{Verifier: v, cache: p.cache, key: key}, nil
}

type verifier struct {
	note.Verifier
	cache *Cache
	key   []byte
}

func (v verifier) Verify(message, signature []byte) bool {
	id := IDOf("signed-note", v.key, message, signature)
	return v.cache.Verify(id, func() bool { return v.Verifier.Verify(message, signature) })
}
