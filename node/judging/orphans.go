package judging

import "truceline/treaty"

// orphans holds revealed batches whose seal this node has not seen ordered yet, by the peer that sent them. A few for
// each peer suffice: ordering lags by a fraction of a second, and an evicted batch is fetched when its seal arrives.
type orphans map[treaty.Nation][]orphan

type orphan struct {
	digest treaty.Hash
	raw    []byte
	nation treaty.Nation // the batch's author once it has been decoded, and "" before
	window treaty.Window
}

// maxOrphans bounds the batches from one peer that wait for their seal to be ordered. Each batch has at most 2 MiB. The
// oldest is evicted first.
const maxOrphans = 8

func (o orphans) keep(from treaty.Nation, digest treaty.Hash, raw []byte) {
	if len(raw) > treaty.MaxBatch {
		return
	}
	list := o[from]
	for _, x := range list {
		if x.digest == digest {
			return
		}
	}
	if len(list) == maxOrphans {
		list = append(list[:0], list[1:]...)
	}
	o[from] = append(list, orphan{digest: digest, raw: raw})
}

// noteOwner records the nation and window that the decoded batch b names.
func (o orphans) noteOwner(digest treaty.Hash, b *treaty.Batch) {
	for _, list := range o {
		for i := range list {
			if list[i].digest == digest {
				list[i].nation, list[i].window = b.Nation, b.Window
			}
		}
	}
}

// belongsToAnother reports whether the batch with the digest of s is known to belong to another nation or window.
func (o orphans) belongsToAnother(s *orderedSeal) bool {
	for _, list := range o {
		for _, x := range list {
			if x.digest == s.digest && x.nation != "" {
				return x.nation != s.nation || x.window != s.window
			}
		}
	}
	return false
}

// take removes and returns the batch with a digest, whichever peer sent it. It returns nil if there is none.
func (o orphans) take(digest treaty.Hash) (raw []byte) {
	for from, list := range o {
		kept := list[:0]
		for _, x := range list {
			if x.digest == digest {
				raw = x.raw
				continue
			}
			kept = append(kept, x)
		}
		if o[from] = kept; len(kept) == 0 {
			delete(o, from)
		}
	}
	return raw
}
