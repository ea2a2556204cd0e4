package member

import (
	"context"
	"encoding/binary"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/node/member/internal/snapshot"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// downlink carries peers' replies to a node in virtual time.
type downlink struct {
	bytesPerSecond float64
	roundTrip      time.Duration
	// tricklers answer just before the timeout.
	tricklers []treaty.Nation
}

func (l downlink) duration(bytes int) time.Duration {
	return time.Duration(float64(bytes) / l.bytesPerSecond * float64(time.Second))
}

func (l downlink) carry(ctx context.Context, from treaty.Nation, reply []byte) ([]byte, error) {
	delay := l.roundTrip + l.duration(len(reply))
	if slices.Contains(l.tricklers, from) {
		delay = minFetchTimeout - time.Second
	}
	sleep.For(ctx, delay)
	return reply, ctx.Err()
}

// catchUp fetches the given number of steps of equal entries over the link.
func (l downlink) catchUp(t *testing.T, net *treaty.Network, steps uint64, entryBytes int) {
	entry := append(binary.BigEndian.AppendUint16(nil, uint16(entryBytes-2)), make([]byte, entryBytes-2)...)
	full := slices.Repeat(entry, peer.MaxReply/entryBytes)
	f := &fetcher{net: net, maxBytes: maxFetchBytes, step: fetchStep, peers: net.Nations}
	f.call = func(ctx context.Context, k treaty.Nation, _ peer.Method, req []byte) ([]byte, error) {
		asked := int(binary.BigEndian.Uint64(req[8:]) - binary.BigEndian.Uint64(req))
		return l.carry(ctx, k, full[:min(len(full), asked*entryBytes)])
	}
	for step := range steps {
		to := &treaty.Certificate{Checkpoint: treaty.Checkpoint{Size: (step + 1) * fetchStep}}
		if _, entries, err := f.fetch(t.Context(), step*fetchStep, to); err != nil || len(entries) != fetchStep {
			t.Fatalf("step %d at %g bytes/s: %d entries, %v", step, l.bytesPerSecond, len(entries), err)
		}
	}
}

// Would catch a timeout on a whole download, which discards the bytes that a slow link has delivered.
func TestStartOverThinLinks(t *testing.T) {
	t.Parallel()
	net := treatytest.New(35).Net
	state := treaty.Encode(&ledger.Snapshot{State: make([]byte, 9<<20)})
	info := ledger.SnapshotInfo{Size: 1, Time: 1, Bytes: uint64(len(state)), Digest: treaty.HashOf(state)}
	chunks := slices.Collect(slices.Chunk(state, ledger.SnapshotChunk))
	for _, mbit := range []float64{0.7, 1, 4, 8} {
		for _, entryBytes := range []int{280, 800} {
			synctest.Test(t, func(t *testing.T) {
				link, began := downlink{bytesPerSecond: mbit * 1e6 / 8, roundTrip: 300 * time.Millisecond}, time.Now()
				client := snapshot.Client{F: net.F, Peers: net.Nations}
				client.Call = func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
					if req == nil {
						return treaty.Encode(map[int][]ledger.SnapshotInfo{1: {info}}), nil
					}
					return link.carry(ctx, k, chunks[binary.BigEndian.Uint64(req[8:])])
				}
				if s, err := client.Fetch(t.Context(), 0, 2); s == nil {
					t.Fatalf("no snapshot at %g Mbit/s: %v", mbit, err)
				}
				const steps = 3
				link.catchUp(t, net, steps, entryBytes)
				if need := link.duration(len(state) + steps*fetchStep*entryBytes); time.Since(began) > 2*need {
					t.Errorf("%g Mbit/s, entries of %d bytes: the start took %s, and its bytes need %s",
						mbit, entryBytes, time.Since(began), need)
				}
			})
		}
	}
}

// Would catch a node on a link known to be fast that still grants each trickling peer the long timeout for slow links.
func TestFastLinkLeavesTricklers(t *testing.T) {
	t.Parallel()
	net := treatytest.New(35).Net
	synctest.Test(t, func(t *testing.T) {
		link, began := downlink{bytesPerSecond: 12e6, tricklers: net.Nations()[2 : 2+net.F]}, time.Now()
		link.catchUp(t, net, 4, 280)
		if limit := time.Duration(net.F+1) * minFetchTimeout; time.Since(began) > limit {
			t.Errorf("catch-up took %s, want at most %s", time.Since(began), limit)
		}
	})
}
