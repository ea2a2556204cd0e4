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

// ChildConfig is what a Child needs.
type ChildConfig struct {
	// Self is our node_id, Name what people there see.
	Self, Name string
	// Interval is how often we report our status, and how often nodes are expected to until they say.
	Interval time.Duration
	// Nodes are those behind the middleware that we know, as in FusionConfig.
	Nodes map[string]string
}

// Child is a fusion node that connects to a middleware. It registers there, and hears the nodes behind: those the
// middleware has admitted, so that their own registrations, which may be older than our connection, are not waited for.
// Nor is the answer to ours: some ports of Apex pass all messages on and never give one. Until it comes we listen, and
// report no status. A node that is not configured is heard and kept too, and the decoder passes it over. Not safe for
// concurrent use.
type Child struct {
	cfg   ChildConfig
	ids   []string
	nodes map[string]*node
	link  Link
	peer  string
	phase phase
	since treaty.Time // of the phase: registering, or the latest report of ours
	errs  int
	count uint64
}

type phase uint8

const (
	closed phase = iota
	registering
	listening // nobody has acknowledged our registration
	admitted
)

// NewChild is not connected yet.
func NewChild(cfg ChildConfig, now treaty.Time) *Child {
	c := &Child{cfg: cfg, ids: slices.Sorted(maps.Keys(cfg.Nodes)), nodes: map[string]*node{}}
	for _, id := range c.ids {
		c.nodes[id] = &node{peer: cfg.Nodes[id], interval: cfg.Interval, last: now}
	}
	return c
}

// Open registers us, on every link again.
func (c *Child) Open(l Link, peer string, now treaty.Time) []Output {
	c.link, c.peer, c.phase, c.since, c.errs = l, peer, registering, now, 0
	return []Output{{Send: []Letter{letter(l, &sapient.Message{
		Time: now, Node: c.cfg.Self, Kind: sapient.KindRegistration,
		Registration: sapient.OwnRegistration(c.cfg.Name, c.cfg.Interval),
	})}}}
}

// Lost notes that a link has ended.
func (c *Child) Lost(l Link, _ treaty.Time) []Output {
	if l == c.link {
		c.link, c.phase = 0, closed
	}
	return nil
}

// Unkept notes that a message could not be kept.
func (c *Child) Unkept(l Link) []Output {
	if l == 0 {
		return nil
	}
	return []Output{{Close: l, Note: "a message could not be kept: the link is closed"}}
}

// Receive takes one message of the middleware.
func (c *Child) Receive(l Link, b []byte, now treaty.Time) []Output {
	if l != c.link || c.phase == closed {
		return nil
	}
	m, err := sapient.Parse(b)
	if from := sapient.Sender(b); err != nil && from != "" && c.nodes[from] == nil {
		// The middleware passes on what others write in their own way: that is between them and it.
		return []Output{{Keep: &Keep{Link: l, Peer: c.peer, MediaType: sapient.MediaType, Bytes: b}}}
	}
	if err != nil {
		out := Output{
			Keep: &Keep{Link: l, Peer: c.peer, MediaType: sapient.MediaType, Bytes: b}, Event: EventMalformed,
			Send: []Letter{refusal(c.cfg.Self, "", l, now, b, words(err)...)},
			Note: "the middleware sent an unreadable message: " + strings.Join(words(err), "; "),
		}
		if c.errs++; c.errs >= MaxErrors {
			out.Close = l
		}
		return []Output{out}
	}
	c.errs = 0
	switch m.Kind {
	case sapient.KindRegistrationAck:
		return c.answered(l, &m, now)
	case sapient.KindError:
		out := Output{Event: EventPeerError, Note: fmt.Sprintf("the middleware reports errors: %s", m.Error)}
		if m.Error.Text != "" {
			out.Note += ": this port speaks BSI Flex 335 v1.0, connect to one that speaks v2.0"
		}
		return []Output{out}
	case sapient.KindTaskAck, sapient.KindAlertAck:
		return nil // between others: it is not for us, who give no tasks and no alerts
	}
	n := c.nodes[m.Node]
	if n == nil { // the middleware's own, or one that nobody has configured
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
		out = c.asked(l, &m, now)
	case sapient.KindRegistration:
		n.interval = m.Registration.Interval
		out.Event, out.Note = EventRegistered, statistics(&m)
	}
	n.heard(&m, now)
	if n.state == gone {
		out.Event = EventGoodbye
	}
	out.Keep = n.keep(l, c.peer, b)
	return []Output{out}
}

// answered takes the answer to our registration.
func (c *Child) answered(l Link, m *sapient.Message, now treaty.Time) []Output {
	if c.phase == admitted || m.Destination != "" && m.Destination != c.cfg.Self {
		return nil // another's
	}
	if !m.RegistrationAck.Accepted {
		return []Output{{
			Close: l, Event: EventRefused,
			Note: "the middleware refuses us: " +
				strings.Join(words(fmt.Errorf("%.500q", m.RegistrationAck.Reasons)), " "),
		}}
	}
	c.phase = admitted
	return []Output{c.status(now, true, false), {Event: EventRegistered}}
}

// asked answers what is asked of us, when it is kept; what is asked of others, or said to all, is kept alone.
func (c *Child) asked(l Link, m *sapient.Message, now treaty.Time) (out Output) {
	reply := &sapient.Message{Time: now, Node: c.cfg.Self, Destination: m.Node}
	if m.Kind == sapient.KindTask {
		out.Event, reply.Kind, reply.TaskAck = EventTask, sapient.KindTaskAck, rejected(m.Task)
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

// status is a report of ours.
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

// Goodbye is what to say before closing the link.
func (c *Child) Goodbye(now treaty.Time) []Output {
	if c.phase != admitted {
		return nil
	}
	out := c.status(now, true, true)
	out.Close = c.link
	return []Output{out}
}

// Hold says that we could not listen, the raw log or this process being slow, or that the clock has jumped: what nodes
// said meanwhile waits in their connections, and nobody counts as silent for it.
func (c *Child) Hold(now treaty.Time) {
	for _, n := range c.nodes {
		n.hold(now)
	}
}

// Tick looks at the time; call it at least once a second.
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
