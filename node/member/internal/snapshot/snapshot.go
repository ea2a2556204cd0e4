// Package snapshot serves a ledger's snapshots to peers, and fetches one that f+1 nations confirm. At least one of
// those nations is honest, so f hostile nations can neither forge a snapshot nor withhold it.
package snapshot

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Serve answers a peer. An empty request asks for the list of snapshots. Any other request asks for one chunk of a
// snapshot, by the snapshot's ledger size and the chunk's number.
func Serve(l *ledger.Ledger, req []byte) ([]byte, error) {
	switch len(req) {
	case 0:
		infos, err := l.Snapshots()
		return treaty.Encode(list{infos}), err
	case 16:
		return l.ReadSnapshot(binary.BigEndian.Uint64(req), binary.BigEndian.Uint64(req[8:]))
	}
	return nil, fmt.Errorf("%w: a snapshot request of %d bytes", treaty.ErrMalformed, len(req))
}

type list struct {
	Snapshots []ledger.SnapshotInfo `cbor:"1,keyasint,omitempty"`
}

const (
	maxListBytes = 1 << 10
	listTimeout  = 3 * time.Second
	// chunkTimeout is the time that a peer gets to send one chunk, which suffices at 0.6 Mbit/s. If f+1 peers were too
	// slow, one of them is honest and this node's own connection is slow, so the timeout doubles. The doubled timeout
	// is the longest that the mesh allows for this call.
	chunkTimeout = 15 * time.Second
)

// Client fetches snapshots. It is not safe for concurrent use.
type Client struct {
	F int
	// Peers returns the connected nations that serve snapshots, and Call sends one of them a request.
	Peers func() []treaty.Nation
	Call  func(ctx context.Context, to treaty.Nation, req []byte) ([]byte, error)

	thinLink bool // this node's connection is slow: f+1 peers have exceeded chunkTimeout
	// The last snapshot is cached. If a peer then sends wrong entries to follow it, the snapshot need not be downloaded
	// again.
	cachedInfo ledger.SnapshotInfo
	cached     *ledger.Snapshot
}

// Fetch returns the newest snapshot that f+1 nations confirm, among those that are later than the given time and
// smaller than the given ledger size. It returns nil if there is none.
func (c *Client) Fetch(ctx context.Context, after treaty.Time, size uint64) (*ledger.Snapshot, error) {
	var best ledger.SnapshotInfo
	offers := c.offers(ctx)
	for info, nations := range offers {
		if len(nations) > c.F && info.Time > after && info.Size < size && info.Size > best.Size {
			best = info
		}
	}
	if best.Size == 0 {
		return nil, nil
	}
	if best == c.cachedInfo {
		return c.cached, nil
	}
	var failure error
	slow := 0
	for _, i := range rand.Perm(len(offers[best])) {
		snapshot, err := c.download(ctx, offers[best][i], best)
		if err == nil {
			c.cachedInfo, c.cached = best, snapshot
			return snapshot, nil
		}
		failure = fmt.Errorf("from %s: %w", offers[best][i], err)
		if errors.Is(err, context.DeadlineExceeded) {
			slow++
		}
		c.thinLink = c.thinLink || slow > c.F
	}
	return nil, failure
}

// Release frees the cached snapshot.
func (c *Client) Release() { c.cachedInfo, c.cached = ledger.SnapshotInfo{}, nil }

// offers asks all peers at once for their snapshots, and returns for each snapshot the nations that offer it.
func (c *Client) offers(ctx context.Context) map[ledger.SnapshotInfo][]treaty.Nation {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	offers := map[ledger.SnapshotInfo][]treaty.Nation{}
	var mu sync.Mutex
	var calls sync.WaitGroup
	for _, nation := range c.Peers() {
		calls.Go(func() {
			var l list
			raw, err := c.Call(ctx, nation, nil)
			if err != nil || treaty.Decode(raw, maxListBytes, &l) != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for _, info := range l.Snapshots {
				if !slices.Contains(offers[info], nation) {
					offers[info] = append(offers[info], nation)
				}
			}
		})
	}
	calls.Wait()
	return offers
}

func (c *Client) download(ctx context.Context, from treaty.Nation, info ledger.SnapshotInfo) (*ledger.Snapshot, error) {
	timeout := chunkTimeout
	if c.thinLink {
		timeout *= 2
	}
	var raw []byte
	for i := uint64(0); i*ledger.SnapshotChunk < info.Bytes; i++ {
		call, cancel := context.WithTimeout(ctx, timeout)
		chunk, err := c.Call(call, from, append(kv.Uint64(info.Size), kv.Uint64(i)...))
		cancel()
		if err != nil {
			return nil, err
		}
		raw = append(raw, chunk...)
	}
	return info.Decode(raw)
}
