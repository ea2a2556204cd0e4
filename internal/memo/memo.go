// Package memo caches the results of pure functions for concurrent callers. Pure packages use it instead of package
// sync: a caller gets only what it would have computed itself, so the order of the callers changes no result.
package memo

import "sync"

// Once returns a function that calls compute on its first use, and then repeats the result or the panic.
func Once[V any](compute func() V) func() V { return sync.OnceValue(compute) }

// SliceID identifies a slice that is never modified by its address, which it keeps from being reused.
type SliceID[T any] struct {
	first *T
	len   int
}

// IDOf returns the identity of a slice. All empty slices have the same.
func IDOf[T any](s []T) SliceID[T] {
	if len(s) == 0 {
		return SliceID[T]{}
	}
	return SliceID[T]{&s[0], len(s)}
}

// Recent caches a function for the two keys that were last used. The zero value is empty.
type Recent[K comparable, V any] struct {
	mu      sync.Mutex
	entries [2]entry[K, V] // the last used comes first
	latest  V              // the last value that was computed
}

type entry[K comparable, V any] struct {
	key   K
	value func() V
}

// Get returns the value of a key. If it is missing, one caller computes it while the others wait. `compute` gets the
// last computed value or zero, which it may use only to save work.
func (c *Recent[K, V]) Get(key K, compute func(latest V) V) V {
	c.mu.Lock()
	if e := &c.entries; e[0].value == nil || e[0].key != key {
		if e[0], e[1] = e[1], e[0]; e[0].value == nil || e[0].key != key {
			latest := c.latest
			e[0] = entry[K, V]{key, Once(func() V { return c.keep(compute(latest)) })}
		}
	}
	value := c.entries[0].value
	c.mu.Unlock()
	return value()
}

func (c *Recent[K, V]) keep(v V) V {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = v
	return v
}

// Table caches a function whose argument is too large for a key. The zero value is empty.
type Table[K comparable, V any] struct{ values sync.Map }

// Get returns the value under a key if `fits` accepts it, and otherwise computes and stores one. Several callers may
// compute it at once.
func (c *Table[K, V]) Get(key K, fits func(V) bool, compute func() V) V {
	stored, _ := c.values.Load(key)
	v, ok := stored.(V)
	if !ok || !fits(v) {
		v = compute()
		c.values.Store(key, v)
	}
	return v
}
