package raftnet_test

import (
	"bytes"
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/zstd"

	"truceline/consensus/raftnet"
)

// Would catch a leader that compresses each entry alone or not at all.
func TestAppendStreamIsCompressed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l, follower := c.nodes[1], c.nodes[2]
		c.leader()
		c.lead(l)
		c.propose(c.leader(), 0, 1)
		// Each entry is random, and shares most of its bytes with the others, like the attestations of one incident.
		rng := rand.NewChaCha8([32]byte{})
		cited, signature := make([]byte, 60_000), make([]byte, 64)
		_, _ = rng.Read(cited)
		const entries = 40
		for range entries {
			_, _ = rng.Read(signature)
			p, err := l.group.Propose(slices.Concat(cited, signature))
			must(t, err)
			must(t, p.Wait(context.Background()))
		}
		c.agree(1+entries, c.nodes...)
		const packetBytes = 1500
		if got, plain := int(follower.received.Load()), entries*len(cited)/packetBytes; got > plain/3 {
			t.Errorf("received %d packets, and an uncompressed stream takes at least %d", got, plain)
		}
	})
}

// Would catch a member that makes another spend memory or time without limit, for a few bytes of its own.
func TestCompressionBombs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		liar, victim := c.nodes[1], c.nodes[2]
		zeros := slices.Repeat([]raftnet.LogEntry{{Term: 1, Data: make([]byte, raftnet.MaxEntry)}}, 8)
		large := liar.say(raftnet.Message{Kind: raftnet.Append, Term: 1, Entries: zeros})
		compress := func(frame []byte, options ...zstd.EOption) []byte {
			e, err := zstd.NewWriter(nil, append(options, zstd.WithEncoderConcurrency(1))...)
			must(t, err)
			return e.EncodeAll(frame, nil)
		}
		allowed := zstd.WithWindowSize(1 << 20)
		for name, b := range map[string][]byte{
			"a large window":           compress(large, zstd.WithWindowSize(2<<20)),
			"a window of a whole body": compress(large, zstd.WithSingleSegment(true)),
			"a frame over the limit":   compress([]byte{1, 0, 0, 0, byte(raftnet.Append)}, allowed),
			"an uncompressed frame":    liar.say(raftnet.Message{Kind: raftnet.Append, Term: 1}),
		} {
			start := time.Now()
			if ask(t, liar.rawStream(victim, "append"), b) != nil || time.Since(start) > time.Second {
				t.Errorf("%s does not end the stream at once", name)
			}
		}
		s, start := liar.rawStream(victim, "append"), time.Now() // virtual time, under synctest
		_, err := s.Write(bytes.Repeat(compress(large, allowed), 8))
		must(t, err)
		for range 8 {
			if ask(t, s) == nil {
				t.Fatal("a request of another view ends the stream")
			}
		}
		if d := time.Since(start); d < time.Second {
			t.Errorf("32 MiB of requests were decompressed in %v", d)
		}
		c.propose(l, 0, 3)
		c.agree(3, c.nodes...)
	})
}
