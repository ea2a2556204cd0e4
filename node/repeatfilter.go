package node

import (
	"sync"

	"truceline/treaty"
)

// repeatFilter keeps a node from sealing a detection twice after a stop during a change of accord. The nodes of the two
// accords stop at different seals. So a sibling's raw log replays detections that this node has sealed, and this node
// recovers detections from the sibling that its own raw log replays too.
//
// The zero value passes all detections.
type repeatFilter struct {
	mu     sync.Mutex
	policy treaty.Policy
	// known holds the detections that are queued or sealed. The value is true while a sibling's copy awaits its seal.
	known map[treaty.Hash]bool
}

// start turns the filter on, given the batches that the node sealed before it stopped.
func (f *repeatFilter) start(policy treaty.Policy, batches []*treaty.Batch) {
	f.policy, f.known = policy, map[treaty.Hash]bool{}
	for _, b := range batches {
		f.sealed(b.Detections)
	}
}

// stop turns the filter off, and frees its memory.
func (f *repeatFilter) stop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known = nil
}

// fromSibling returns those of a sibling's detections that are neither queued nor sealed.
func (f *repeatFilter) fromSibling(ds []treaty.Detection) []treaty.Detection {
	return f.filter(ds, func(id treaty.Hash) bool {
		if _, known := f.known[id]; known {
			return false
		}
		f.known[id] = true
		return true
	})
}

// fromIntake returns those of the intake's detections of which no sibling's copy is queued. It passes a detection that
// is sealed already, because the intake retains its message until another seal reports it.
func (f *repeatFilter) fromIntake(ds []treaty.Detection) []treaty.Detection {
	return f.filter(ds, func(id treaty.Hash) bool {
		if f.known[id] {
			return false
		}
		f.known[id] = false
		return true
	})
}

// sealed records a seal. It must be called before the intake learns of that seal.
func (f *repeatFilter) sealed(ds []treaty.Detection) {
	f.filter(ds, func(id treaty.Hash) bool {
		f.known[id] = false
		return false
	})
}

// filter returns the detections whose id, in the form in which this node seals them, satisfies `keep`. It does not
// modify ds, which the siblings share.
func (f *repeatFilter) filter(ds []treaty.Detection, keep func(treaty.Hash) bool) (kept []treaty.Detection) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.known == nil {
		return ds
	}
	for _, d := range ds {
		if keep(new(f.policy.NearestDetection(d)).ID()) {
			kept = append(kept, d)
		}
	}
	return kept
}
