// Package pqtest gives test accords ML-DSA-44 keys that are the same in every run.
package pqtest

import (
	"truceline/internal/postquantum"
	"truceline/treaty"
)

// keyOf derives a member's ML-DSA-44 key from its first listed key, so that a member with new keys also gets a new
// ML-DSA-44 key.
func keyOf(m treaty.Member) *postquantum.PrivateKey {
	seed := treaty.HashOf(append([]byte("pqtest"), m.Keys[0].Public...))
	return must(postquantum.KeyFromSeed(seed[:]))
}

// AddKeys gives every member of an accord an ML-DSA-44 key. It can be passed to treatytest.NewWith.
func AddKeys(a *treaty.Accord) {
	for i, m := range a.Members {
		a.Members[i].Keys = postquantum.WithKey(m.Keys, keyOf(m))
	}
}

// Key returns the private key that AddKeys gave a nation.
func Key(net *treaty.Network, k treaty.Nation) *postquantum.PrivateKey {
	return keyOf(net.Accord.Members[net.Index(k)])
}

// Note returns a checkpoint of a log that the first q nations with a key have cosigned.
func Note(net *treaty.Network, size uint64, root treaty.Hash) []byte {
	log := must(postquantum.NewLog(net))
	var cosigs []*treaty.Cosignature
	for _, k := range log.Nations()[:net.Q] {
		cosigs = append(cosigs, must(log.Cosign(k, Key(net, k), size, root)))
	}
	return must(log.Note(cosigs))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
