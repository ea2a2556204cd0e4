package session

import (
	"cmp"
	"strings"
	"time"

	"truceline/sensorio/sapient"
	"truceline/treaty"
)

// The timeouts of the SAPIENT standard (BSI Flex 335, clause 6.2), and this package's limits.
const (
	// Patience is how long we wait for a new peer to register, for the answer to our own registration, and for the
	// first answer to a task.
	Patience = 30 * time.Second
	// Away is how long a sensor may be disconnected and still resume without a new registration.
	Away = 2 * time.Minute
	// Missed is the number of status intervals that may pass without a message before a sensor counts as silent.
	Missed = 3
	// MaxTasks bounds the number of unfinished tasks.
	MaxTasks = 256
	// MaxErrors is the number of consecutive rejected messages after which a connection is closed.
	MaxErrors = 32
	// maxPacket bounds how many bytes of the offending message an Error reply quotes. maxErrorText bounds each of the
	// reply's explanations, in bytes.
	maxPacket, maxErrorText = 4096, 512
)

// A Link identifies a connection. It is unique among the connections of one Fusion or Child, and is never 0.
type Link uint64

// An Output lists actions that the caller must perform in this order: store the message in Keep, send the messages in
// Send, and close the connection named by Close.
type Output struct {
	// Keep, if not nil, is a message that must be synced to the raw log before the messages in Send are sent.
	Keep *Keep
	Send []Letter
	// Close, if not 0, is the connection to close after sending.
	Close Link
	// Note, if not empty, is a message for the operator's log.
	Note string
	// Event, if not empty, is the event to count in the metrics.
	Event Event
}

// A Keep is a message to store in the raw log.
type Keep struct {
	Link      Link // the connection that delivered the message; 0 for a timeout message that the session created
	Peer      string
	MediaType string
	Bytes     []byte
}

// A Letter is an outgoing message for one connection, without its length prefix.
type Letter struct {
	Link  Link
	Bytes []byte
}

// An Event is a kind of occurrence in a session. It is the value of a metric's label.
type Event string

// The events of a session.
const (
	EventRegistered Event = "registered"
	EventRefused    Event = "refused"   // a rejected registration, or an unexpected message
	EventMalformed  Event = "malformed" // an unparsable message
	EventSilent     Event = "silent"
	EventGoodbye    Event = "goodbye"
	EventAlert      Event = "alert"
	EventTask       Event = "task"
	EventPeerError  Event = "peer_error" // the peer sent an Error
)

// state is the liveness of a sensor.
type state uint8

const (
	expected state = iota // no message has arrived from the sensor yet
	up
	silent
	gone // the sensor has sent a GOODBYE status
)

// node is the session state of one SAPIENT node.
type node struct {
	peer     string // the only peer that may send for the sensor; empty for any
	lastPeer string // the peer that sent the sensor's last message
	state    state
	// registered is true from the acceptance of the sensor's registration until the sensor sends a GOODBYE status, or
	// until one of its messages cannot be stored.
	registered bool
	link       Link
	interval   time.Duration
	lastHeard  treaty.Time // the time of the last message, or the start of the session
	heldAt     treaty.Time // when [node.hold] last restarted the sensor's timeout
	lostAt     treaty.Time // when the sensor's connection ended; meaningful only while `link` is 0
	said       sapient.Said
}

// heard records that the sensor has sent m. It marks the sensor as up, or as gone after a GOODBYE status, and notes the
// facts that m declares, such as the sensor's mode and position.
func (n *node) heard(m *sapient.Message, now treaty.Time) {
	n.lastHeard = max(n.lastHeard, now)
	n.state = up
	n.said.Note(m)
	const goodbye = 5
	if m.Status != nil && m.Status.System == goodbye {
		n.state, n.registered = gone, false
	}
}

// keep returns the raw log entry for the sensor's message b. The entry's media type carries the facts that the sensor
// has declared so far, such as its mode and position.
func (n *node) keep(l Link, peer string, b []byte) *Keep {
	n.lastPeer = peer
	return &Keep{Link: l, Peer: peer, MediaType: n.said.MediaType(), Bytes: b}
}

// overdue reports whether the sensor has just timed out. If so, it marks the sensor as silent, and returns an Output
// that stores a timeout message (sapient.Silence) in the raw log.
func (n *node) overdue(id string, now treaty.Time) (out Output, due bool) {
	wait := Missed * n.interval
	if n.state == expected {
		wait = max(wait, Away) // allow time for the first connection
	}
	if n.state == silent || n.state == gone || now.Sub(max(n.lastHeard, n.heldAt)) <= wait {
		return out, false
	}
	n.state = silent
	s := sapient.Silence{Node: id, Last: n.lastHeard, At: now, Interval: n.interval}
	return Output{
		Keep: &Keep{Peer: cmp.Or(n.peer, n.lastPeer), MediaType: sapient.MediaSilence, Bytes: []byte(s.String())},
		Note: "node " + id + " is silent: its sensor counts as down", Event: EventSilent,
	}, true
}

// hold restarts the sensor's timeout. It also limits lastHeard to the present, in case the clock was set back.
func (n *node) hold(now treaty.Time) { n.heldAt, n.lastHeard = now, min(n.lastHeard, now) }

// errorTexts returns the first lines of err, truncated to fit an Error message.
func errorTexts(err error) (out []string) {
	const most = 8
	for l := range strings.SplitSeq(err.Error(), "\n") {
		if len(out) == most {
			break
		}
		out = append(out, strings.ToValidUTF8(l[:min(len(l), maxErrorText)], ""))
	}
	return out
}

// errorReply returns an Error message that quotes packet and gives the reasons.
func errorReply(self, to string, l Link, now treaty.Time, packet []byte, reasons ...string) Letter {
	return letter(l, &sapient.Message{
		Time: now, Node: self, Destination: to, Kind: sapient.KindError,
		Error: &sapient.Error{Packet: packet[:min(len(packet), maxPacket)], Messages: reasons},
	})
}

func letter(l Link, m *sapient.Message) Letter { return Letter{Link: l, Bytes: sapient.Append(nil, m)} }
