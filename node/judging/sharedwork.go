package judging

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"sync"

	"truceline/attribution"
	"truceline/treaty"
)

// SharedWork lets nodes in one process compute once what each of them would compute from the same evidence, as in a
// demo of many nations. Nations on machines of their own have none: each finds for itself.
type SharedWork struct {
	mu      sync.Mutex
	results map[treaty.Hash]func() judgeResult
	order   []treaty.Hash // of results, the oldest first
}

// sharedResults is how many results are kept: the last minutes' of a network.
const sharedResults = 256

// do returns what compute makes of the input with this key, from whichever node asked first. Nobody may change the
// result. Without SharedWork it computes.
func (s *SharedWork) do(key func() treaty.Hash, compute func() judgeResult) judgeResult {
	if s == nil {
		return compute()
	}
	return s.result(key(), compute)()
}

func (s *SharedWork) result(key treaty.Hash, compute func() judgeResult) func() judgeResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.results[key]; r != nil {
		return r
	}
	if s.results == nil {
		s.results = map[treaty.Hash]func() judgeResult{}
	}
	if len(s.order) == sharedResults {
		delete(s.results, s.order[0])
		s.order = s.order[1:]
	}
	r := sync.OnceValue(compute) // repeats a panic for every node
	s.results[key] = r
	s.order = append(s.order, key)
	return r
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

// inputHash is the same for jobs of which the same comes. What a search found last time only saves it time.
func (q *judgeJob) inputHash(accord, evidence treaty.Hash) treaty.Hash {
	h := sha256.New()
	h.Write(accord[:])
	h.Write(evidence[:])
	if q.event != nil {
		// What is encoded has no maps, and a hash takes all that is written.
		_ = gob.NewEncoder(h).Encode(struct {
			Event   attribution.Event
			Docket  treaty.Docket
			Phase   uint8
			Omitted treaty.Hash
		}{*q.event, *q.grounds.Docket, uint8(q.phase), evidenceHash(q.omitted)})
	}
	return treaty.Hash(h.Sum(nil))
}
