package session

import (
	"cmp"
	"strings"
	"time"

	"truceline/sensorio/sapient"
	"truceline/treaty"
)

// The times of the standard (clause 6.2), and our own bounds.
const (
	// Patience is how long a registration may take, from either side, and how long a task may go unanswered.
	Patience = 30 * time.Second
	// Away is how long a node may be without a connection and come back without a new registration.
	Away = 2 * time.Minute
	// Missed is how many intervals without a word make a node silent.
	Missed = 3
	// MaxTasks bounds the tasks that wait for their end.
	MaxTasks = 256
	// MaxErrors is how many messages of one link may be refused in a row before it is closed.
	MaxErrors = 32
	// maxPacket bounds what an Error gives back of the message it is about, in bytes; maxWords each of its texts.
	maxPacket, maxWords = 4096, 512
)

// Link is one connection, by a number that no other of this process has.
type Link uint64

// Output is what is to be done, in order: keep, then send, then close.
type Output struct {
	// Keep is to be in the raw log, synced, before Send goes out; nil: nothing.
	Keep *Keep
	Send []Letter
	// Close is a link to be closed after Send; 0: none.
	Close Link
	// Note says in words what happened, for the log; empty: nothing that a person must know.
	Note string
	// Event counts in the metrics; empty: nothing.
	Event Event
}

// Keep is a message for the raw log.
type Keep struct {
	Link      Link // 0: ours, a record of silence
	Peer      string
	MediaType string
	Bytes     []byte
}

// Letter is a message without its frame, for one link.
type Letter struct {
	Link  Link
	Bytes []byte
}

// Event is what metrics count.
type Event string

// The events.
const (
	EventRegistered Event = "registered"
	EventRefused    Event = "refused"   // a registration, or a message out of turn
	EventMalformed  Event = "malformed" // answered with an Error
	EventSilent     Event = "silent"
	EventGoodbye    Event = "goodbye"
	EventAlert      Event = "alert"
	EventTask       Event = "task"
	EventPeerError  Event = "peer_error" // an Error that came in
)

// state of a node.
type state uint8

const (
	expected state = iota // not registered yet, or not any more
	up
	silent
	gone // it said goodbye
)

// node is what is known of one node now.
type node struct {
	peer  string // who may speak for it; empty: anybody
	by    string // who spoke for it last
	state state
	// registered: accepted, and not away for too long.
	registered bool
	link       Link
	interval   time.Duration
	last       treaty.Time // heard, or waiting began
	held       treaty.Time // we could listen again
	left       treaty.Time // when link was lost; of use while link is 0
	said       sapient.Said
}

// heard notes a message.
func (n *node) heard(m *sapient.Message, now treaty.Time) {
	n.last = max(n.last, now)
	n.state = up
	n.said.Note(m)
	const goodbye = 5
	if m.Status != nil && m.Status.System == goodbye {
		n.state, n.registered = gone, false
	}
}

// keep is m for the raw log, with what its node has declared.
func (n *node) keep(l Link, peer string, b []byte) *Keep {
	n.by = peer
	return &Keep{Link: l, Peer: peer, MediaType: n.said.MediaType(), Bytes: b}
}

// overdue reports whether the node has been silent for too long; it becomes silent by this.
func (n *node) overdue(id string, now treaty.Time) (out Output, due bool) {
	wait := Missed * n.interval
	if n.state == expected {
		wait = max(wait, Away) // it may still be on its way
	}
	if n.state == silent || n.state == gone || now.Sub(max(n.last, n.held)) <= wait {
		return out, false
	}
	n.state = silent
	s := sapient.Silence{Node: id, Last: n.last, At: now, Interval: n.interval}
	return Output{
		Keep: &Keep{Peer: cmp.Or(n.peer, n.by), MediaType: sapient.MediaSilence, Bytes: []byte(s.String())},
		Note: "node " + id + " is silent: its sensor counts as down", Event: EventSilent,
	}, true
}

// hold begins a node's patience again. The clock may have been set back.
func (n *node) hold(now treaty.Time) { n.held, n.last = now, min(n.last, now) }

// words are the texts of an Error about err.
func words(err error) (out []string) {
	const most = 8
	for l := range strings.SplitSeq(err.Error(), "\n") {
		if len(out) == most {
			break
		}
		out = append(out, strings.ToValidUTF8(l[:min(len(l), maxWords)], ""))
	}
	return out
}

// refusal is an Error about a message.
func refusal(self, to string, l Link, now treaty.Time, packet []byte, reasons ...string) Letter {
	return letter(l, &sapient.Message{
		Time: now, Node: self, Destination: to, Kind: sapient.KindError,
		Error: &sapient.Error{Packet: packet[:min(len(packet), maxPacket)], Messages: reasons},
	})
}

func letter(l Link, m *sapient.Message) Letter { return Letter{Link: l, Bytes: sapient.Append(nil, m)} }
