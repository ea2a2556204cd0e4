package search

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"fmt"

	"truceline/attribution"
	"truceline/internal/memo"
	"truceline/treaty"
)

// Cache returns the result of compute, or the result of an earlier call with the same key. Callers must not modify the
// result.
type Cache func(key treaty.Hash, compute func() any) any

// assessmentInputs holds the inputs of an assessment other than the evidence. It is part of the cache key.
type assessmentInputs struct {
	event   *attribution.Event
	facts   *treaty.LedgerFacts
	phase   Phase
	omitted []attribution.Evidence
	area    *treaty.Area // set in the second search of one area
}

// history holds the events that a search or an assessment takes over from an earlier search, and the time at which the
// evidence begins that this earlier search lacked. It is part of the cache key.
type history struct {
	events []attribution.Event
	since  treaty.Time
}

// after returns a digest of the history and of the evidence with the given hash.
func (h history) after(evidence treaty.Hash) treaty.Hash {
	b := binary.BigEndian.AppendUint64(evidence[:], uint64(h.since))
	for i := range h.events {
		e := &h.events[i]
		for _, n := range []int64{int64(e.Time), e.Position.LatE7, e.Position.LonE7, int64(len(e.Members))} {
			b = binary.BigEndian.AppendUint64(b, uint64(n))
		}
	}
	return treaty.HashOf(b)
}

// cached calls `compute`, unless s.Cache already holds the result. The cache key is made of the snapshot's evidence,
// the history, and the assessment's inputs q. q is nil when the result is a search for events.
func cached[T any](s *Searcher, in *Snapshot, h history, q *assessmentInputs, compute func() T) T {
	if s.Cache == nil {
		return compute()
	}
	evidence := s.hashes.Get(memo.IDOf(in.Evidence), func(treaty.Hash) treaty.Hash { return evidenceHash(in.Evidence) })
	answer, ok := s.Cache(q.key(h.after(evidence)), func() any {
		if result := compute(); !s.Judge.Cancelled() {
			return result
		}
		return nil
	}).(T) // the key determines the type
	if !ok { // the searcher that computed it was cancelled
		return compute()
	}
	return answer
}

// evidenceHash returns a digest that identifies a list of evidence. Hashing the references suffices, because a seal's
// id commits to its detections.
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

// key returns the cache key for these inputs and for the evidence with the given hash. The receiver may be nil.
func (q *assessmentInputs) key(evidence treaty.Hash) treaty.Hash {
	h := sha256.New()
	h.Write(evidence[:])
	if q != nil {
		// The encoding is deterministic, because the value has no maps. Writing to a hash cannot fail.
		_ = gob.NewEncoder(h).Encode(struct {
			Event   attribution.Event
			Facts   treaty.LedgerFacts
			Phase   uint8
			Omitted treaty.Hash
			Area    string
		}{*q.event, *q.facts, uint8(q.phase), evidenceHash(q.omitted), fmt.Sprint(q.area)})
	}
	return treaty.Hash(h.Sum(nil))
}
