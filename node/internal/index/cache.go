package index

import "sync"

// A Cache holds values that were computed from one revision of an index (see Index.Revision), so that each value is
// computed once, however many readers ask for it. The zero value is empty. It is safe for concurrent use.
type Cache[V any] struct {
	mu       sync.Mutex
	revision uint64
	values   map[string]V
}

// Get returns the value for a key. It calls `build` unless the value is cached for the given revision.
func (c *Cache[V]) Get(revision uint64, key string, build func() (V, error)) (V, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.values == nil || c.revision != revision {
		c.revision, c.values = revision, map[string]V{}
	}
	if value, ok := c.values[key]; ok {
		return value, nil
	}
	value, err := build()
	if err == nil {
		c.values[key] = value
	}
	return value, err
}
