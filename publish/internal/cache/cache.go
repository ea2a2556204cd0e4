// Package cache provides in-memory caches that are bounded by the size of their entries.
package cache

import (
	"iter"

	"github.com/maypok86/otter/v2"
)

// Cache is a map that evicts entries to stay within its size. It is safe for concurrent use.
//
// It is an interface because Go compiles a generic type's methods again in every package that can reach the type, even
// through unexported fields. For otter's types that takes about a second in each package.
type Cache[K comparable, V any] interface {
	GetIfPresent(K) (V, bool)
	Set(K, V) (V, bool)
	InvalidateAll()
	Values() iter.Seq[V]
}

// New returns an empty Cache. `bytes` estimates the memory of an entry. The cache starts no goroutine.
func New[K comparable, V any](maxBytes uint64, bytes func(K, V) uint32) Cache[K, V] {
	return otter.Must(&otter.Options[K, V]{
		MaximumWeight: maxBytes, Weigher: bytes, Executor: func(upkeep func()) { upkeep() },
	})
}
