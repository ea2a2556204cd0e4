package snapshot

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// offer is an encoded snapshot of two chunks.
type offer struct {
	ledger.SnapshotInfo
	raw []byte
}

func newOffer(size uint64) offer {
	s := ledger.Snapshot{State: make([]byte, ledger.SnapshotChunk)}
	s.Ledger.Size = size
	raw := treaty.Encode(s)
	return offer{ledger.SnapshotInfo{Size: size, Time: 1, Bytes: uint64(len(raw)), Digest: treaty.HashOf(raw)}, raw}
}

// testPeer lists some snapshots, and sends the chunks of one, each after a delay.
type testPeer struct {
	lists []ledger.SnapshotInfo
	sends offer
	delay time.Duration
}

// Eleven of 34 peers are hostile. Would catch a forged snapshot that is accepted, a nation that counts twice, a peer
// that stalls the download, and a thin link on which no download ever ends.
func TestFetch(t *testing.T) {
	t.Parallel()
	const f = 11
	genuine, forged := newOffer(100), newOffer(200)
	listed := []ledger.SnapshotInfo{genuine.SnapshotInfo}
	twice := slices.Repeat([]ledger.SnapshotInfo{forged.SnapshotInfo}, 2)
	for name, c := range map[string]struct{ hostile, honest testPeer }{
		"a newer forgery": {testPeer{twice, forged, 0}, testPeer{listed, genuine, 0}},
		"only a forgery":  {testPeer{twice, forged, 0}, testPeer{}},
		"wrong bytes":     {testPeer{listed, forged, 0}, testPeer{listed, genuine, 0}},
		"stalling":        {testPeer{listed, genuine, time.Hour}, testPeer{listed, genuine, 0}},
		"a thin link":     {testPeer{}, testPeer{listed, genuine, 8 * time.Second}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var nations []treaty.Nation
			for i := range 34 {
				nations = append(nations, treaty.Nation(strconv.Itoa(i)))
			}
			call := func(ctx context.Context, to treaty.Nation, req []byte) ([]byte, error) {
				p := c.honest
				if slices.Contains(nations[:f], to) {
					p = c.hostile
				}
				if len(req) == 0 {
					return treaty.Encode(list{p.lists}), nil
				}
				sleep.For(ctx, p.delay)
				return slices.Collect(slices.Chunk(p.sends.raw, ledger.SnapshotChunk))[req[15]], ctx.Err()
			}
			for range 10 { // the order of peers is random
				client, start := Client{F: f, Peers: func() []treaty.Nation { return nations }, Call: call}, time.Now()
				s, err := client.Fetch(t.Context(), 0, 1000)
				size := cmp.Or(s, new(ledger.Snapshot)).Ledger.Size
				if err != nil || size != c.honest.sends.Size || time.Since(start) > 150*time.Second {
					t.Fatalf("%s: got size %d after %s: %v", name, size, time.Since(start), err)
				}
			}
		})
	}
}
