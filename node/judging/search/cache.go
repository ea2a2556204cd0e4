package search

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"

	"truceline/attribution"
	"truceline/treaty"
)

// Cache returns the result of compute, or that of an earlier call with the same key. Nobody may change the result.
type Cache func(key treaty.Hash, compute func() any) any

// question holds the inputs of an assessment besides the evidence.
type question struct {
	event   *attribution.Event
	docket  *treaty.Docket
	phase   Phase
	omitted []attribution.Evidence
}

// cached returns the answer to a question about the searcher's evidence. The question of a search is nil.
func cached[T any](s *Searcher, q *question, compute func() T) T {
	if s.Cache == nil {
		return compute()
	}
	if s.hash.IsZero() {
		s.hash = evidenceHash(s.evidence)
	}
	answer, _ := s.Cache(q.key(s.hash), func() any { return compute() }).(T) // the key determines the type
	return answer
}

// evidenceHash is the same for the same evidence: a seal's hash binds what was sealed.
func evidenceHash(ev []attribution.Evidence) treaty.Hash {
	h := sha256.New()
	var b []byte
	for i := range ev {
		e, independent := &ev[i], byte(0)
		if e.Independent {
			independent = 1
		}
		b = append(binary.BigEndian.AppendUint32(append(b[:0], e.Ref.Seal[:]...), e.Ref.Index), independent)
		h.Write(b)
	}
	return treaty.Hash(h.Sum(nil))
}

// key identifies a question about the evidence with some hash.
func (q *question) key(evidence treaty.Hash) treaty.Hash {
	h := sha256.New()
	h.Write(evidence[:])
	if q != nil {
		// The value has no maps, and a hash accepts all that is written.
		_ = gob.NewEncoder(h).Encode(struct {
			Event   attribution.Event
			Docket  treaty.Docket
			Phase   uint8
			Omitted treaty.Hash
		}{*q.event, *q.docket, uint8(q.phase), evidenceHash(q.omitted)})
	}
	return treaty.Hash(h.Sum(nil))
}
