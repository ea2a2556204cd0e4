package tally_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// FuzzApply applies arbitrary records. Would catch a panic, a difference between instances that are cloned or reloaded
// at any point, a refused record that changes the state, and a derived entry that cannot be parsed.
func FuzzApply(f *testing.F) {
	for i := range 8 {
		rng := rand.NewChaCha8([32]byte{byte(i)})
		data := make([]byte, 4_000)
		rng.Read(data)
		f.Add(byte(i), data)
	}
	f.Fuzz(func(t *testing.T, kind byte, data []byte) {
		if len(data) > 20_000 {
			return
		}
		net := nets[int(kind)%len(nets)]
		g, a, b, c := newGenerator(net, data), tally.New(net), tally.New(net), tally.New(net)
		var verdicts []treaty.Hash
		for i := 0; !g.done(); i++ {
			r := g.next()
			var before []byte
			if i%7 == 0 {
				before = a.Encode()
			}
			ra, rb, rc := a.Apply(r), b.Apply(r), c.Apply(r)
			if fmt.Sprint(ra) != fmt.Sprint(rb) || fmt.Sprint(ra) != fmt.Sprint(rc) {
				t.Fatalf("three instances differ:\n%+v\n%+v\n%+v", ra, rb, rc)
			}
			if ra.Taken {
				g.taken(r, ra.Rejected)
				if again := a.Apply(r); !again.Duplicate || again.Taken {
					t.Fatalf("applied twice: %+v", again)
				}
			} else if before != nil && !bytes.Equal(before, a.Encode()) {
				t.Fatal("a record that is not taken changed the state")
			}
			for _, e := range ra.Derived {
				if h, err := net.ParseHourlyCount(e); err == nil {
					if h.Verdicts != countOf(verdicts) {
						t.Fatalf("counted %+v, want %+v", h.Verdicts, countOf(verdicts))
					}
					continue
				}
				verdicts = append(verdicts, treaty.HashOf(e))
				if v, err := net.ParseVerdict(e); err != nil ||
					len(v.Attesters)+len(v.Dissents)+len(v.Missing) != net.N {
					t.Fatalf("verdict %+v: %v", v, err)
				}
			}
			if r.Seq%5 == 0 {
				var err error
				if b, err = tally.Decode(net, b.Encode()); err != nil {
					t.Fatal(err)
				}
			}
			if r.Seq%3 == 0 {
				c = c.Clone()
			}
		}
		if !a.Equal(b) || !a.Equal(c) || a.Describe(nil) != b.Describe(nil) || a.Describe(nil) != c.Describe(nil) {
			t.Fatalf("states differ:\n%s\n%s\n%s", a.Describe(nil), b.Describe(nil), c.Describe(nil))
		}
	})
}

// countOf computes the running count of ids from scratch, as a reader of the ledger would.
func countOf(ids []treaty.Hash) treaty.RunningCount {
	var hash treaty.Hash
	for _, id := range ids {
		hash = treaty.HashOf(slices.Concat(hash[:], id[:]))
	}
	return treaty.RunningCount{Count: uint64(len(ids)), Hash: hash}
}

// Would catch a Decode that accepts non-canonical bytes, or returns a state that panics when it is used.
func FuzzDecode(f *testing.F) {
	net := nets[0]
	for i := range 4 {
		rng := rand.NewChaCha8([32]byte{byte(i)})
		data := make([]byte, 2_000*i)
		rng.Read(data)
		g, s := newGenerator(net, data), tally.New(net)
		for !g.done() {
			r := g.next()
			if res := s.Apply(r); res.Taken {
				g.taken(r, res.Rejected)
			}
		}
		f.Add(s.Encode(), data)
	}
	f.Fuzz(func(t *testing.T, b, data []byte) {
		s, err := tally.Decode(net, b)
		if err != nil {
			return
		}
		if !bytes.Equal(s.Encode(), b) {
			t.Fatal("accepted bytes are not their own encoding")
		}
		s.Incidents()
		for g := newGenerator(net, data[:min(len(data), 4_000)]); !g.done(); {
			r := g.next()
			r.Seq = s.LastSeq(r.Nation) + 1
			if res := s.Apply(r); res.Taken {
				g.taken(r, res.Rejected)
			}
		}
		s.Clone().Describe(nil)
	})
}
