package member

import (
	"context"
	"encoding/binary"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// pacedPeers serves full replies of entries to a fetcher. Each peer delays each reply by its pace.
type pacedPeers struct {
	pace    map[treaty.Nation]time.Duration
	refusal error // the error of peers without a pace
}

func (p pacedPeers) call(ctx context.Context, k treaty.Nation, m peer.Method, req []byte) ([]byte, error) {
	pace, ok := p.pace[k]
	if m != peer.MethodEntries || !ok {
		return nil, p.refusal
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(pace):
	}
	at, to := binary.BigEndian.Uint64(req), binary.BigEndian.Uint64(req[8:])
	entry := binary.BigEndian.AppendUint16(nil, treaty.MaxRecord-1)
	entry = append(entry, make([]byte, treaty.MaxRecord-1)...)
	var out []byte
	for ; at < to && len(out)+len(entry) <= peer.MaxReply; at++ {
		out = append(out, entry...)
	}
	return out, nil
}

// Each hostile peer that trickles full replies may delay catch-up by one timeout, and catch-up must still complete if
// all links are slow. Would catch a missing timeout, and one that does not grow.
func TestFetchTimesOutSlowPeers(t *testing.T) {
	fullset.InCI(t)
	fix := treatytest.New(4)
	all := fix.Net.Nations()
	const size = 2000 // about 60 replies
	to := &treaty.Certificate{
		Height: 9, Step: treaty.StepCommit,
		Checkpoint: treaty.Checkpoint{Size: size, Index: 9, Term: 1},
	}
	for _, c := range []struct {
		name   string
		pace   map[treaty.Nation]time.Duration
		passes int // the maximum number of fetches
		limit  time.Duration
	}{
		{"all peers fast", map[treaty.Nation]time.Duration{
			all[1]: time.Millisecond, all[2]: time.Millisecond,
			all[3]: time.Millisecond,
		}, 1, time.Second},
		{"one slow peer", map[treaty.Nation]time.Duration{
			all[1]: 9 * time.Second, all[2]: time.Millisecond,
			all[3]: time.Millisecond,
		}, 1, minFetchTimeout + time.Second},
		{"two slow peers", map[treaty.Nation]time.Duration{
			all[1]: 9 * time.Second, all[2]: 9 * time.Second,
			all[3]: time.Millisecond,
		}, 1, 2*minFetchTimeout + time.Second},
		{"all peers slow", map[treaty.Nation]time.Duration{
			all[1]: 4 * time.Second, all[2]: 4 * time.Second,
			all[3]: 4 * time.Second,
		}, 6, time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for turn := range 3 {
					f := &fetcher{
						net: fix.Net, maxBytes: maxFetchBytes, firstPeer: turn,
						peers: func() []treaty.Nation { return all[1:] }, call: pacedPeers{pace: c.pace}.call,
					}
					began := time.Now()
					for pass := 1; ; pass++ {
						_, entries, err := f.fetch(t.Context(), 0, to)
						if err == nil {
							if len(entries) != size {
								t.Errorf("%d entries, want %d", len(entries), size)
							}
							break
						}
						if pass == c.passes {
							t.Fatalf("no entries after %d fetches and %s: %v", pass, time.Since(began), err)
						}
					}
					if took := time.Since(began); took > c.limit {
						t.Errorf("first peer %d: catch-up took %s, want at most %s", turn, took, c.limit)
					}
					if f.timeout != minFetchTimeout {
						t.Errorf("the timeout is %s after a success, want the minimum", f.timeout)
					}
				}
			})
		})
	}
}

// Would catch a timeout that grows although the peers fail at once.
func TestFetchTimeoutIgnoresRefusals(t *testing.T) {
	fix := treatytest.New(4)
	f := &fetcher{net: fix.Net, peers: fix.Net.Nations, call: pacedPeers{refusal: errors.New("not here")}.call}
	for range 20 {
		_, _, err := f.fetch(t.Context(), 0, &treaty.Certificate{Checkpoint: treaty.Checkpoint{Size: 5}})
		if err == nil {
			t.Fatal("the fetch succeeded although every peer refused")
		}
	}
	if f.timeout != minFetchTimeout {
		t.Errorf("the timeout is %s, want the minimum", f.timeout)
	}
}

// The missing entries exceed the memory limit, so the fetcher must stop at an earlier certificate. Would catch a node
// that never catches up after it has missed a flood of records.
func TestFetchStopsAtMemoryLimit(t *testing.T) {
	b := newTestLedger(t)
	for i := range uint64(3) {
		b.certify(10+i, 3, b.record("BEL"), b.record("CZE"))
	}
	asked := 0
	f := &fetcher{
		net: b.fix.Net, maxBytes: 1, peers: func() []treaty.Nation { return []treaty.Nation{"BEL"} },
		call: func(_ context.Context, _ treaty.Nation, m peer.Method, req []byte) ([]byte, error) {
			if m == peer.MethodCertificate {
				c, err := b.l.CertificateUpTo(binary.BigEndian.Uint64(req))
				if err != nil {
					return nil, err
				}
				return treaty.Encode(c), nil
			}
			asked++
			var out []byte
			// Send one entry more than the first certificate covers.
			entries, failed := b.l.Entries(binary.BigEndian.Uint64(req), 3)
			for _, e := range entries {
				out = append(binary.BigEndian.AppendUint16(out, uint16(len(e))), e...)
			}
			return out, failed()
		},
	}
	cert, entries, err := f.fetch(t.Context(), 0, b.l.Certified())
	if err != nil || cert.Checkpoint.Size != 2 || len(entries) != 2 || asked != 1 {
		t.Errorf("%d entries up to %+v, asked %d times, %v", len(entries), cert, asked, err)
	}
}

// Replies are untrusted. Would catch the acceptance of a length beyond the reply, an empty entry or surplus entries.
func TestSplitEntries(t *testing.T) {
	two := append(binary.BigEndian.AppendUint16(nil, 1), 'a', 0, 2, 'b', 'c')
	if es, err := splitEntries(two, 2); err != nil || len(es) != 2 || string(es[1]) != "bc" {
		t.Errorf("got %q, %v", es, err)
	}
	for name, b := range map[string][]byte{
		"three where two were asked for": append(append([]byte{}, two...), 0, 1, 'd'),
		"half a length":                  append(append([]byte{}, two[:3]...), 0),
		"an empty entry":                 {0, 0},
		"an entry cut short":             {0, 9, 'x'},
	} {
		if _, err := splitEntries(b, 2); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
