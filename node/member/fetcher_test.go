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

// provider answers a fetcher: full answers of entries that need `pace` each.
type provider struct {
	pace map[treaty.Nation]time.Duration
	gone error // what the others say
}

func (p provider) call(ctx context.Context, k treaty.Nation, m peer.Method, req []byte) ([]byte, error) {
	pace, ok := p.pace[k]
	if m != peer.MethodEntries || !ok {
		return nil, p.gone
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

// A liar that hands full answers out as slowly as it may holds a node that catches up for one turn, and each other liar
// for one more; links that are all slow are waited for. Catches a turn without an end, and patience that does not grow.
func TestFetchIsNotHeldUp(t *testing.T) {
	fullset.InCI(t)
	fix := treatytest.New(4)
	all := fix.Net.Nations()
	const size = 2000 // 60 answers
	to := &treaty.Certificate{
		Height: 9, Step: treaty.StepCommit,
		Checkpoint: treaty.Checkpoint{Size: size, Index: 9, Term: 1},
	}
	for _, c := range []struct {
		name   string
		pace   map[treaty.Nation]time.Duration
		passes int // that it may take
		most   time.Duration
	}{
		{"everybody fast", map[treaty.Nation]time.Duration{
			all[1]: time.Millisecond, all[2]: time.Millisecond,
			all[3]: time.Millisecond,
		}, 1, time.Second},
		{"one drips", map[treaty.Nation]time.Duration{
			all[1]: 9 * time.Second, all[2]: time.Millisecond,
			all[3]: time.Millisecond,
		}, 1, fetchPatience + time.Second},
		{"two drip", map[treaty.Nation]time.Duration{
			all[1]: 9 * time.Second, all[2]: 9 * time.Second,
			all[3]: time.Millisecond,
		}, 1, 2*fetchPatience + time.Second},
		{"a slow world", map[treaty.Nation]time.Duration{
			all[1]: 4 * time.Second, all[2]: 4 * time.Second,
			all[3]: 4 * time.Second,
		}, 6, time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for turn := range 3 {
					f := &fetcher{net: fix.Net, room: maxFetchBytes, firstPeer: turn, peers: func() []treaty.Nation {
						return all[1:]
					}, call: provider{pace: c.pace}.call}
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
							t.Fatalf("nothing after %d passes and %s: %v", pass, time.Since(began), err)
						}
					}
					if took := time.Since(began); took > c.most {
						t.Errorf("turn %d: it took %s, want at most %s", turn, took, c.most)
					}
					if f.patience != fetchPatience {
						t.Errorf("patience is %s after a success", f.patience)
					}
				}
			})
		})
	}
}

// Who refuses at once does not make anybody more patient.
func TestFetchPatienceGrowsBySlownessOnly(t *testing.T) {
	fix := treatytest.New(4)
	f := &fetcher{net: fix.Net, peers: fix.Net.Nations, call: provider{gone: errors.New("not here")}.call}
	for range 20 {
		if _, _, err := f.fetch(t.Context(), 0, &treaty.Certificate{Checkpoint: treaty.Checkpoint{Size: 5}}); err == nil {
			t.Fatal("fetched from nobody")
		}
	}
	if f.patience != fetchPatience {
		t.Errorf("patience is %s", f.patience)
	}
}

// What is missing is larger than may be held at once. Catches a node that was away while the order was flooded, and
// never comes back: it must take a certificate among the entries that fit.
func TestFetchTakesWhatFits(t *testing.T) {
	b := newBooks(t)
	for i := range uint64(3) {
		b.certify(10+i, 3, b.record("BEL"), b.record("CZE"))
	}
	asked := 0
	f := &fetcher{
		net: b.fix.Net, room: 1, peers: func() []treaty.Nation { return []treaty.Nation{"BEL"} },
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
			// one more than the first certificate covers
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

// Entries come from anybody. Catches lengths that reach beyond the answer, empty entries, and more than was asked for.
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
