package raftnet_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"

	"truceline/consensus/raftnet"
)

// These tests play a Byzantine member that writes Raft frames directly, both as a follower and as the leader.

func (c *cluster) protocol(class string) protocol.ID {
	id := protocol.ID(fmt.Sprintf("/truceline/%x/raft/%s/3", c.fix.Net.Digest[:8], class))
	if class == "append" {
		id += "/zstd"
	}
	return id
}

// stream opens a stream of the given class from n's host to another node, and compresses as that class requires.
func (n *node) stream(to *node, class string) network.Stream {
	n.c.t.Helper()
	s := n.rawStream(to, class)
	if class != "append" {
		return s
	}
	e, err := zstd.NewWriter(s, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20),
		zstd.WithEncoderLevel(zstd.SpeedFastest))
	must(n.c.t, err)
	return compressing{s, e}
}

type compressing struct {
	network.Stream
	e *zstd.Encoder
}

func (c compressing) Write(b []byte) (int, error) {
	n, err := c.e.Write(b)
	return n, errors.Join(err, c.e.Flush())
}

func (n *node) rawStream(to *node, class string) network.Stream {
	n.c.t.Helper()
	s, err := n.host.NewStream(context.Background(), to.host.ID(), n.c.protocol(class))
	must(n.c.t, err)
	_ = s.SetReadDeadline(time.Now().Add(30 * time.Second))
	return s
}

// ask writes frames and returns one reply, or nil if the peer ended the stream.
func ask(t *testing.T, s network.Stream, frames ...[]byte) []byte {
	t.Helper()
	for _, f := range frames {
		if _, err := s.Write(f); err != nil {
			return nil
		}
	}
	head := make([]byte, 5)
	if _, err := io.ReadFull(s, head); err != nil {
		return nil
	}
	body := make([]byte, binary.BigEndian.Uint32(head)-1)
	_, err := io.ReadFull(s, body)
	must(t, err)
	return append(head, body...)
}

// answers makes a stopped node reply to every request of a class with the result of answer.
func (n *node) answers(class string, answer func(asked []byte) []byte) {
	n.host.SetStreamHandler(n.c.protocol(class), func(s network.Stream) {
		defer func() { _ = s.Reset() }()
		in := io.Reader(s)
		if class == "append" {
			in, _ = zstd.NewReader(s, zstd.WithDecoderConcurrency(1)) // the option is valid
		}
		for {
			head := make([]byte, 5)
			if _, err := io.ReadFull(in, head); err != nil {
				return
			}
			body := make([]byte, binary.BigEndian.Uint32(head)-1)
			if _, err := io.ReadFull(in, body); err != nil {
				return
			}
			if _, err := s.Write(answer(append(head, body...))); err != nil { // a nil answer sends nothing
				return
			}
		}
	})
}

// byHand stops a node and makes it the leader of the next view, so that the test can send its frames. It returns the
// view's term, and the index and term of the other nodes' last entry.
func (c *cluster) byHand(l *node) (term, index, indexTerm uint64) {
	l.stop()
	c.lead(l)
	other := c.nodes[(l.i+1)%len(c.nodes)]
	if index, indexTerm, _, _ = other.Latest(); index == 0 {
		index, indexTerm = 1, 1 // the configuration entry
	}
	return 64 * c.view.Number, index, indexTerm
}

// say encodes a message with n as its sender.
func (n *node) say(m raftnet.Message) []byte {
	m.From = n.id
	f, err := m.Frame()
	must(n.c.t, err)
	return f
}

// begin returns a leader's first AppendEntries: the Noop of its term, followed by the given entries.
func (n *node) begin(term, index, indexTerm uint64, data ...string) []byte {
	m := raftnet.Message{
		Kind: raftnet.Append, Term: term, Index: index, IndexTerm: indexTerm,
		Entries: []raftnet.LogEntry{{Type: uint8(raft.LogNoop), Term: term}},
	}
	for _, d := range data {
		m.Entries = append(m.Entries, raftnet.LogEntry{Term: term, Data: []byte(d)})
	}
	return n.say(m)
}

// Would catch a follower or leader that obeys a member that does not lead the view, in whatever term.
func TestOnlyTheLeaderIsObeyed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 3)
		c.agree(3, c.nodes...)
		liar := c.nodes[1]
		for _, victim := range []*node{l, c.nodes[2]} {
			index, term := victim.group.LastIndex(), victim.group.Term()
			if b := ask(t, liar.stream(victim, "append"), liar.begin(term, index, term, "x")); b != nil {
				t.Errorf("%s answers who does not lead: %x", victim.id, b)
			}
			if got := victim.group.Refused()[liar.id]["not-the-leader"]; got != 1 {
				t.Errorf("refused: %v", victim.group.Refused())
			}
			for _, other := range []uint64{5, term + 64, 1 << 39} { // terms of an earlier, the next and a distant view
				b := ask(t, liar.stream(victim, "append"), liar.begin(other, index, 1, "x"))
				if m, err := raftnet.ReadMessage(b); err == nil {
					t.Errorf("%s obeys in term %d: %+v", victim.id, other, m)
				}
			}
			if victim.group.Term() != term || victim.group.LastIndex() != index {
				t.Errorf("term %d became %d, entry %d became %d", term, victim.group.Term(), index,
					victim.group.LastIndex())
			}
			victim.mu.Lock()
			if len(victim.behind) != 1 || victim.behind[0] != liar.id {
				t.Errorf("behind: %v, want %s once: who works in an earlier view is to be sent the proof of this one",
					victim.behind, liar.id)
			}
			victim.mu.Unlock()
		}
		c.propose(l, 3, 6)
		c.agree(6, c.nodes...)
	})
}

// Would catch a node that accepts frames sent in another member's name.
func TestForgedIdentityRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 3)
		liar, victim := c.nodes[1], c.nodes[2]
		f, err := (&raftnet.Message{Kind: raftnet.Append, From: l.id, Term: victim.group.Term()}).Frame()
		must(t, err)
		if ask(t, liar.stream(victim, "append"), f) != nil {
			t.Error("the forged frame was answered")
		}
		if got := victim.group.Refused()[liar.id]["identity"]; got != 1 {
			t.Errorf("refused %v, want one for identity by %s", victim.group.Refused(), liar.id)
		}
		c.propose(l, 3, 6)
		c.agree(6, c.nodes...)
	})
}

// Would catch a leader that overwrites entries which a node has applied. Raft never rolls back, so the node's state and
// log would diverge.
func TestAppliedIsNotOverwritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		c.propose(c.leader(), 0, 5)
		c.agree(5, c.nodes...)
		c.certify(c.nodes[0], c.nodes...)
		liar, victim := c.nodes[1], c.nodes[2]
		term, index, before := c.byHand(liar)
		s := liar.stream(victim, "append")
		frames := [][]byte{liar.begin(term, index, before, "a", "b", "c")}
		frames = append(frames, liar.say(raftnet.Message{
			Kind: raftnet.Append, Term: term, Index: index + 4,
			IndexTerm: term, Commit: index + 4,
		}))
		if ask(t, s, frames...) == nil {
			t.Fatalf("not obeyed: %v", victim.group.Refused())
		}
		time.Sleep(time.Second) // virtual time, under synctest
		if got := len(victim.have()); got != 8 {
			t.Fatalf("%d entries are applied, want 8: this tests nothing", got)
		}
		again := liar.say(raftnet.Message{
			Kind: raftnet.Append, Term: term + 1, Index: index + 1, IndexTerm: term,
			Entries: []raftnet.LogEntry{{Type: uint8(raft.LogNoop), Term: term + 1}},
		})
		_ = ask(t, s, again)
		time.Sleep(time.Second) // virtual time, under synctest
		var e raft.Log
		must(t, victim.store.GetLog(index+2, &e))
		if string(e.Data) != "a" || len(victim.have()) != 8 {
			t.Errorf("entry %d is %q of term %d now", e.Index, e.Data, e.Term)
		}
		c.lead(c.nodes[3])
		c.propose(c.leader(), 5, 8)
		c.agree(8, c.nodes[3], victim)
	})
}

// A node that was restored from a certificate has an empty log. Would catch a node that accepts entry 1 again, after
// which no later leader's entries would fit its log.
func TestFoundingAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		c.propose(c.leader(), 0, 10)
		c.agree(10, c.nodes...)
		floor := c.certify(c.nodes[0], c.nodes...)
		liar, victim := c.nodes[1], c.nodes[2]
		term, _, _ := c.byHand(liar)
		if ask(t, liar.stream(victim, "append"), liar.say(raftnet.Message{
			Kind: raftnet.Append, Term: term,
			Entries: []raftnet.LogEntry{{
				Type: uint8(raft.LogConfiguration), Term: 1,
				Data: raftnet.RosterBytes(c.fix.Net),
			}},
		})) == nil {
			t.Fatal("it was not heard: this tests nothing")
		}
		if last, err := victim.store.LastIndex(); err != nil || last != 0 {
			t.Errorf("the log ends at %d, and what is certified at %d, %v", last, floor, err)
		}
		c.lead(c.nodes[3])
		c.propose(c.leader(), 10, 13)
		c.agree(13, c.nodes[3], victim)
	})
}

// Would catch an uncertified or outdated snapshot that is restored or stored, or that evicts the good one.
func TestBadSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		c.propose(c.leader(), 0, 5)
		c.agree(5, c.nodes...)
		floor := c.certify(c.nodes[0], c.nodes...)
		good := c.nodes[0].cert
		liar, victim := c.nodes[1], c.nodes[2]
		term, _, _ := c.byHand(liar)
		restores, config := victim.restores, raftnet.RosterBytes(c.fix.Net)
		for name, m := range map[string]raftnet.Message{
			"poison":    {Index: floor + 10, IndexTerm: 2, Config: config, Data: []byte("poison")},
			"roster":    {Index: floor + 10, IndexTerm: 2, Config: []byte("other"), Data: good.data},
			"elsewhere": {Index: floor + 10, IndexTerm: 2, Config: config, Data: good.data},
		} {
			m.Kind, m.Term = raftnet.Snapshot, term
			s := liar.stream(victim, "snapshot")
			if b := ask(t, s, liar.say(m)); b != nil {
				t.Errorf("%s: answered %x", name, b)
			}
			_ = s.Reset()
		}
		if victim.restores != restores || victim.cert.index != floor {
			t.Errorf("restored %d times, certified %d", victim.restores-restores, victim.cert.index)
		}
		victim.stop()
		victim.start()
		c.lead(c.nodes[3])
		c.propose(c.leader(), 5, 8)
		c.agree(8, victim, c.nodes[3])
	})
}

// Would catch a node that crashes on a genuine snapshot which ends before its log does. A hostile leader causes this by
// withholding its commit index, so that Raft has applied fewer entries than are certified.
func TestSnapshotBehindTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		c.propose(c.leader(), 0, 3)
		c.agree(3, c.nodes...)
		liar, victim := c.nodes[1], c.nodes[2]
		term, index, before := c.byHand(liar)
		s := liar.stream(victim, "append")
		if ask(t, s, liar.begin(term, index, before, "x", "y")) == nil {
			t.Fatal("not obeyed")
		}
		certified := func(index uint64) certPoint {
			data := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, index), term)
			c.certs.mu.Lock()
			defer c.certs.mu.Unlock()
			c.certs.by[string(data)] = victim.have()
			return certPoint{index, term, data}
		}
		older, newer := certified(index+2), certified(index+3)
		must(t, victim.keep(newer))
		f := liar.say(raftnet.Message{
			Kind: raftnet.Snapshot, Term: term, Index: older.index, IndexTerm: term,
			Config: raftnet.RosterBytes(c.fix.Net), Data: older.data,
		})
		if ask(t, liar.stream(victim, "snapshot"), f) == nil {
			t.Fatalf("the snapshot was refused: %v", victim.group.Refused())
		}
		if b := ask(t, s, liar.say(raftnet.Message{Kind: raftnet.Append, Term: term, Index: newer.index, IndexTerm: term, Commit: newer.index})); b == nil {
			t.Error("the last entry is gone")
		}
	})
}

// Would catch a snapshot that arrives byte by byte, and blocks the node meanwhile.
func TestSlowSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		liar, victim := c.nodes[1], c.nodes[2]
		s := liar.stream(victim, "snapshot")
		f := liar.say(raftnet.Message{
			Kind: raftnet.Snapshot, Term: victim.group.Term(), Index: 99, IndexTerm: 2,
			Config: raftnet.RosterBytes(c.fix.Net), Data: make([]byte, 4000),
		})
		_, err := s.Write(f[:50])
		must(t, err)
		c.propose(l, 0, 5)
		c.agree(5, c.nodes...)
		began := time.Now()
		for i := range f[50:] { // a byte a second
			time.Sleep(time.Second) // virtual time, under synctest
			if _, err := s.Write(f[50+i : 51+i]); err != nil {
				break
			}
		}
		if d := time.Since(began); d > 15*time.Second {
			t.Errorf("a slow snapshot was read for %v", d)
		}
		c.propose(l, 5, 8)
		c.agree(8, c.nodes...)
	})
}

// Would catch a member that exhausts a node with streams. A new stream must replace the previous one of its class.
func TestOneStreamOfAClass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		liar, victim := c.nodes[1], c.nodes[2]
		for range 50 {
			_, err := liar.stream(victim, "append").Write([]byte{0})
			must(t, err)
		}
		time.Sleep(time.Second) // virtual time, under synctest
		open := 0
		for _, conn := range victim.host.Network().ConnsToPeer(liar.host.ID()) {
			for _, s := range conn.GetStreams() {
				if s.Protocol() == c.protocol("append") && s.Stat().Direction == network.DirInbound {
					open++
				}
			}
		}
		if open > 1 {
			t.Errorf("%d streams of one class by one member are open", open)
		}
		c.propose(l, 0, 3)
		c.agree(3, c.nodes...)
	})
}
