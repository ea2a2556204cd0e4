package exhibitstore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
)

const (
	// askWait bounds one call of Holders, so that a slow nation cannot hold up the officer.
	askWait = time.Second
	// A nation is asked again after these times, depending on whether it held the file.
	reaskHolder, reaskOther = time.Minute, time.Second
	// maxRemembered bounds the maps Store.answers and Store.fetched, which are emptied when they are full.
	maxRemembered = 100_000
)

// copyAt identifies one nation's copy of a file.
type copyAt struct {
	nation treaty.Nation
	file   treaty.Hash
}

type answer struct {
	held  bool
	asked time.Time
}

// Holders returns, for each file, the other nations that reported holding it when they were last reached.
func (s *Store) Holders(ctx context.Context, files []treaty.Hash) map[treaty.Hash][]treaty.Nation {
	ctx, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()
	s.mu.Lock()
	peers := s.peers
	if len(s.answers) > maxRemembered {
		clear(s.answers)
	}
	s.mu.Unlock()
	if peers != nil {
		var asking sync.WaitGroup
		for _, nation := range peers.Serving(peer.MethodExhibit) {
			asking.Go(func() { s.ask(ctx, peers, nation, files) })
		}
		asking.Wait()
	}
	holders := map[treaty.Hash][]treaty.Nation{}
	for _, file := range files {
		holders[file] = nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for c, a := range s.answers {
		if list, wanted := holders[c.file]; wanted && a.held {
			holders[c.file] = append(list, c.nation)
		}
	}
	return holders
}

// ask probes a nation for each file by requesting zero bytes, which succeeds only if the nation holds the file. Files
// with the oldest answers go first, so that successive calls cover a list that is too long for one call.
func (s *Store) ask(ctx context.Context, peers Peers, nation treaty.Nation, files []treaty.Hash) {
	last := func(file treaty.Hash) answer {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.answers[copyAt{nation, file}]
	}
	oldestFirst := func(a, b treaty.Hash) int { return last(a).asked.Compare(last(b).asked) }
	for _, file := range slices.SortedStableFunc(slices.Values(files), oldestFirst) {
		a := last(file)
		if age := time.Since(a.asked); age < reaskOther || a.held && age < reaskHolder {
			continue
		}
		_, err := peers.Call(ctx, nation, peer.MethodExhibit, chunkRequest{Hash: file}.encode())
		if err != nil && !errors.Is(err, peer.ErrNotFound) {
			return
		}
		s.mu.Lock()
		s.answers[copyAt{nation, file}] = answer{err == nil, time.Now()}
		s.mu.Unlock()
	}
}
