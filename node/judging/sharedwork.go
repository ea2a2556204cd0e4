package judging

import (
	"slices"
	"sync"

	"truceline/node/judging/search"
	"truceline/treaty"
)

// SharedWork lets the nodes in one process, as in a demo, share the results of identical searches and assessments. A
// real node has none, and computes everything itself.
type SharedWork struct {
	// LargeNetwork makes the nodes space their searches as if they had thousands of sensors, however few they have. In
	// simulated time a search is instant, so they would otherwise search more often than a real machine can.
	LargeNetwork bool
	// Model, unless nil, replaces the nodes' judge. They then share no results, because a model costs little.
	Model search.Model

	mu      sync.Mutex
	results map[treaty.Hash]func() any
	order   []treaty.Hash // the keys of results, oldest first
}

// sharedResults is the number of cached results. It covers the last few minutes of a network.
const sharedResults = 256

// model returns s.Model, or nil if s is nil.
func (s *SharedWork) model() search.Model {
	if s == nil {
		return nil
	}
	return s.Model
}

// cacheOf returns the cache for the nodes of one accord, or nil if they share no results.
func (s *SharedWork) cacheOf(accord treaty.Hash) search.Cache {
	if s == nil || s.Model != nil {
		return nil
	}
	return func(key treaty.Hash, compute func() any) any {
		return s.result(treaty.HashOf(slices.Concat(accord[:], key[:])), compute)()
	}
}

// result returns a memoized compute function for a key. The first node to call it does the work.
func (s *SharedWork) result(key treaty.Hash, compute func() any) func() any {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.results[key]; r != nil {
		return r
	}
	if s.results == nil {
		s.results = map[treaty.Hash]func() any{}
	}
	if len(s.order) == sharedResults {
		delete(s.results, s.order[0])
		s.order = s.order[1:]
	}
	r := sync.OnceValue(compute) // if compute panics, r panics for every node that calls it
	s.results[key] = r
	s.order = append(s.order, key)
	return r
}
