package session

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/sensorio/sapient"
	"truceline/treaty"
)

// ChildConfig configures a Child.
type ChildConfig struct {
	// The UUID under which this node appears.
	Self string `yaml:"node_id"`
	// The name that the middleware shows for it.
	Name string `yaml:"name"`
	// The time between this node's status reports, and a sensor's until its registration declares another.
	Interval time.Duration `yaml:"interval"`

	// Nodes lists the known sensors whose messages the middleware forwards. It maps each lower-case node_id to the peer
	// that is authorized to send for it. "" allows any peer.
	Nodes map[string]string `yaml:"-"`
}

// A Child is the state machine of a client that connects to a middleware (a SAPIENT message broker). It registers there
// as a fusion node (a receiver of reports), and receives the messages of the middleware's sensors. It is not safe for
// concurrent use.
//
// A Child does not wait for the sensors to register, because they may have done so before this connection began. It
// also accepts messages before its own registration is acknowledged, because some ports of Apex, the reference
// middleware, never send that acknowledgement. It sends no status reports until it has been acknowledged. Messages of
// unconfigured sensors are stored too, and the decoder skips them.
type Child struct {
	cfg   ChildConfig
	ids   []string
	nodes map[string]*node
	link  Link
	peer  string
	phase phase
	since treaty.Time // when we sent our registration or, once that was accepted, our last status report
	errs  int
	count uint64
}

type phase uint8

const (
	closed phase = iota
	registering
	listening // our registration has timed out without an acknowledgement
	admitted
)

// NewChild returns a Child that has no connection yet.
func NewChild(cfg ChildConfig, now treaty.Time) *Child {
	c := &Child{cfg: cfg, ids: slices.Sorted(maps.Keys(cfg.Nodes)), nodes: map[string]*node{}}
	for _, id := range c.ids {
		c.nodes[id] = &node{peer: cfg.Nodes[id], interval: cfg.Interval, lastHeard: now}
	}
	return c
}

// Open starts a session on a new connection by sending our registration.
func (c *Child) Open(l Link, peer string, now treaty.Time) []Output {
	c.link, c.peer, c.phase, c.since, c.errs = l, peer, registering, now, 0
	return []Output{{Send: []Letter{letter(l, &sapient.Message{
		Time: now, Node: c.cfg.Self, Kind: sapient.KindRegistration,
		Registration: sapient.OwnRegistration(c.cfg.Name, c.cfg.Interval),
	})}}}
}

// Lost records that the connection l has ended.
func (c *Child) Lost(l Link, _ treaty.Time) []Output {
	if l == c.link {
		c.link, c.phase = 0, closed
	}
	return nil
}

// Unkept returns the action that closes the connection l. Call it if a message from l could not be stored.
func (c *Child) Unkept(l Link) []Output {
	if l == 0 {
		return nil
	}
	return []Output{{Close: l, Note: "a message could not be kept: the link is closed"}}
}

// Receive handles one message from the middleware (the SAPIENT message broker).
func (c *Child) Receive(l Link, b []byte, now treaty.Time) []Output {
	if l != c.link || c.phase == closed {
		return nil
	}
	m, err := sapient.Parse(b)
	if from := sapient.Sender(b); err != nil && from != "" && c.nodes[from] == nil {
		// The malformed message is from an unconfigured sensor. Store it, but do not reply, and do not count it towards
		// the errors that close the connection to the middleware.
		return []Output{{Keep: &Keep{Link: l, Peer: c.peer, MediaType: sapient.MediaType, Bytes: b}}}
	}
	if err != nil {
		out := Output{
			Keep: &Keep{Link: l, Peer: c.peer, MediaType: sapient.MediaType, Bytes: b}, Event: EventMalformed,
			Send: []Letter{errorReply(c.cfg.Self, "", l, now, b, errorTexts(err)...)},
			Note: "the middleware sent an unreadable message: " + strings.Join(errorTexts(err), "; "),
		}
		if c.errs++; c.errs >= MaxErrors {
			out.Close = l
		}
		return []Output{out}
	}
	c.errs = 0
	switch m.Kind {
	case sapient.KindRegistrationAck:
		return c.handleRegistrationAck(l, &m, now)
	case sapient.KindError:
		out := Output{Event: EventPeerError, Note: fmt.Sprintf("the middleware reports errors: %s", m.Error)}
		if m.Error.Text != "" {
			out.Note += ": this port speaks BSI Flex 335 v1.0, connect to one that speaks v2.0"
		}
		return []Output{out}
	case sapient.KindTaskAck, sapient.KindAlertAck:
		return nil // these replies are meant for other SAPIENT nodes, because a Child sends no tasks or alerts
	}
	n := c.nodes[m.Node]
	if n == nil { // the sender is the middleware (the message broker) itself, or an unconfigured sensor
		n = new(node)
	}
	if n.peer != "" && n.peer != c.peer {
		return []Output{{
			Event: EventRefused,
			Note:  fmt.Sprintf("node %s is bound to another peer than %s", m.Node, c.peer),
		}}
	}
	out := Output{}
	switch m.Kind {
	case sapient.KindTask, sapient.KindAlert:
		out = c.handleRequest(l, &m, now)
	case sapient.KindRegistration:
		n.interval = m.Registration.Interval
		out.Event, out.Note = EventRegistered, statisticWarning(&m)
	}
	n.heard(&m, now)
	if n.state == gone {
		out.Event = EventGoodbye
	}
	out.Keep = n.keep(l, c.peer, b)
	return []Output{out}
}

// handleRegistrationAck handles the middleware's reply to our registration.
func (c *Child) handleRegistrationAck(l Link, m *sapient.Message, now treaty.Time) []Output {
	if c.phase == admitted || m.Destination != "" && m.Destination != c.cfg.Self {
		return nil // a duplicate, or addressed to another node
	}
	if !m.RegistrationAck.Accepted {
		return []Output{{
			Close: l, Event: EventRefused,
			Note: "the middleware refuses us: " +
				strings.Join(errorTexts(fmt.Errorf("%.500q", m.RegistrationAck.Reasons)), " "),
		}}
	}
	c.phase = admitted
	return []Output{c.status(now, true, false), {Event: EventRegistered}}
}

// handleRequest handles a task or an alert. It replies only if the message is addressed to us, rejecting a task and
// accepting an alert. The reply is sent after the message is stored.
func (c *Child) handleRequest(l Link, m *sapient.Message, now treaty.Time) (out Output) {
	reply := &sapient.Message{Time: now, Node: c.cfg.Self, Destination: m.Node}
	if m.Kind == sapient.KindTask {
		out.Event, reply.Kind, reply.TaskAck = EventTask, sapient.KindTaskAck, rejectTask(m.Task)
	} else {
		out.Event, out.Note = EventAlert, fmt.Sprintf("node %s alerts: %.200q", m.Node, m.Alert.Description)
		reply.Kind, reply.AlertAck = sapient.KindAlertAck,
			&sapient.AlertAck{ID: m.Alert.ID, Status: sapient.AlertAccepted}
	}
	if m.Destination == c.cfg.Self {
		out.Send = []Letter{letter(l, reply)}
	}
	return out
}

// status returns the output that sends our own status report.
func (c *Child) status(now treaty.Time, news, goodbye bool) Output {
	c.count++
	c.since = now
	s := &sapient.StatusReport{
		ReportID: sapient.ULID(now, c.cfg.Self, c.count), System: 1, Info: 2,
		Mode: sapient.DefaultMode,
	}
	if news {
		s.Info = 1
	}
	if goodbye {
		s.System = 5
	}
	return Output{
		Send: []Letter{letter(c.link, &sapient.Message{
			Time: now, Node: c.cfg.Self, Kind: sapient.KindStatusReport, Status: s,
		})},
	}
}

// Goodbye returns the actions that send a GOODBYE status and close the connection, or nil if we are not registered.
func (c *Child) Goodbye(now treaty.Time) []Output {
	if c.phase != admitted {
		return nil
	}
	out := c.status(now, true, true)
	out.Close = c.link
	return []Output{out}
}

// Hold restarts every sensor's timeout. Call it if the raw log or this process has stalled, or if the clock has jumped.
// The sensors' messages may then be waiting unread, so the sensors must not count as silent.
func (c *Child) Hold(now treaty.Time) {
	for _, n := range c.nodes {
		n.hold(now)
	}
}

// Tick handles timeouts and sends our status when it is due. Call it at least once a second.
func (c *Child) Tick(now treaty.Time) (outs []Output) {
	switch {
	case c.phase == registering && now.Sub(c.since) > Patience:
		c.phase = listening
		outs = append(outs, Output{Note: "the middleware has not answered our registration: listening anyway"})
	case c.phase == admitted && now.Sub(c.since) >= c.cfg.Interval:
		outs = append(outs, c.status(now, false, false))
	}
	for _, id := range c.ids {
		if out, due := c.nodes[id].overdue(id, now); due {
			outs = append(outs, out)
		}
	}
	return outs
}
