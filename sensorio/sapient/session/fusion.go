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

// FusionConfig is what a Fusion needs.
type FusionConfig struct {
	// Self is our node_id.
	Self string
	// Nodes are those that may register, by node_id in lower case, with who may speak for each ("": anybody).
	Nodes map[string]string
	// Interval is how often a node is expected to report until it says how often it will.
	Interval time.Duration
}

// Fusion is the fusion node's side. It is not safe for concurrent use.
type Fusion struct {
	cfg   FusionConfig
	ids   []string // sorted
	nodes map[string]*node
	links map[Link]*linkState
	tasks map[string]*order
	count uint64 // of identifiers made
}

// linkState is what is known of one link.
type linkState struct {
	peer   string
	since  treaty.Time
	used   bool // some node has registered or come back on it
	errors int
}

// order is a task that waits for its end.
type order struct {
	node     string
	accepted bool
	deadline treaty.Time // for the first answer
}

// NewFusion begins to wait for its nodes.
func NewFusion(cfg FusionConfig, now treaty.Time) *Fusion {
	f := &Fusion{
		cfg: cfg, ids: slices.Sorted(maps.Keys(cfg.Nodes)), nodes: map[string]*node{}, links: map[Link]*linkState{},
		tasks: map[string]*order{},
	}
	for _, id := range f.ids {
		f.nodes[id] = &node{peer: cfg.Nodes[id], interval: cfg.Interval, last: now}
	}
	return f
}

// Open notes a new link.
func (f *Fusion) Open(l Link, peer string, now treaty.Time) []Output {
	f.links[l] = &linkState{peer: peer, since: now}
	return nil
}

// Lost notes that a link has ended.
func (f *Fusion) Lost(l Link, now treaty.Time) []Output {
	delete(f.links, l)
	for _, id := range f.ids {
		if n := f.nodes[id]; n.link == l {
			n.link, n.left = 0, now
		}
	}
	return nil
}

// Unkept notes that a message of a link could not be kept: its nodes must register again, and say again what was not.
func (f *Fusion) Unkept(l Link) []Output {
	if l == 0 {
		return nil // a record of ours: the node stops, and waits again when it starts
	}
	for _, id := range f.ids {
		if n := f.nodes[id]; n.link == l {
			n.registered = false
		}
	}
	return []Output{{Close: l, Note: "a message could not be kept: its link is closed, so that it is sent again"}}
}

// Receive takes one message of a link.
func (f *Fusion) Receive(l Link, b []byte, now treaty.Time) []Output {
	d := f.links[l]
	if d == nil {
		return nil
	}
	m, err := sapient.Parse(b)
	if err != nil {
		return []Output{f.malformed(l, d, m.Node, b, err, now)}
	}
	n, known := f.nodes[m.Node]
	switch {
	case m.Destination != "" && m.Destination != f.cfg.Self && (m.Task != nil || m.TaskAck != nil || m.AlertAck != nil):
		return []Output{f.refuse(l, d, &m, b, now, "destination_id is another node's: nothing is passed on here")}
	case m.Kind == sapient.KindRegistration:
		return f.register(l, d, n, &m, b, now)
	case !known || n.peer != "" && n.peer != d.peer:
		return []Output{f.refuse(l, d, &m, b, now,
			"node_id may not speak here: configure it with this peer, then register")}
	case !f.present(n, l, d, now):
		return []Output{f.refuse(l, d, &m, b, now,
			"not registered: send a Registration and wait for its RegistrationAck")}
	}
	return f.accept(l, d, n, &m, b, now)
}

// present reports whether the node is registered, here or on a link that ended not long ago.
func (f *Fusion) present(n *node, l Link, d *linkState, now treaty.Time) bool {
	if !n.registered || n.link == 0 && now.Sub(n.left) > Away {
		return false
	}
	if n.link != l { // it came back; its former link may not have noticed its end yet
		n.link, d.used = l, true
	}
	return true
}

func (f *Fusion) register(l Link, d *linkState, n *node, m *sapient.Message, b []byte, now treaty.Time) []Output {
	var reasons []string
	switch {
	case n == nil:
		reasons = append(reasons, "node_id is not configured here: ask the operator to add it")
	case n.peer != "" && n.peer != d.peer:
		reasons = append(reasons, "node_id is bound to another certificate than this connection's")
	}
	if !strings.HasPrefix(m.Registration.ICD, "BSI Flex 335 v2") {
		reasons = append(reasons, "icd_version is not BSI Flex 335 v2")
	}
	ack := &sapient.Message{
		Time: now, Node: f.cfg.Self, Destination: m.Node, Kind: sapient.KindRegistrationAck,
		RegistrationAck: &sapient.RegistrationAck{Accepted: len(reasons) == 0, Reasons: reasons},
	}
	if len(reasons) > 0 {
		out := f.tally(l, d)
		out.Send, out.Event = []Letter{letter(l, ack)}, EventRefused
		out.Note = fmt.Sprintf("node %s of peer %s is refused: %s", m.Node, d.peer, strings.Join(reasons, "; "))
		return []Output{out}
	}
	var outs []Output
	if n.link != 0 && n.link != l && !f.shared(n) {
		outs = append(outs, Output{
			Close: n.link,
			Note:  "node " + m.Node + " registers on a new link: its old one is closed",
		})
	}
	n.link, n.registered, d.used = l, true, true
	n.interval = m.Registration.Interval
	n.heard(m, now)
	return append(outs, Output{
		Keep: n.keep(l, d.peer, b), Send: []Letter{letter(l, ack)}, Event: EventRegistered, Note: statistics(m),
	})
}

// statistics warns of errors in reports that are not standard deviations: the standard leaves it to the registration.
func statistics(m *sapient.Message) string {
	for _, s := range m.Registration.Statistics {
		if !strings.EqualFold(s, "Standard Deviation") {
			return fmt.Sprintf("node %s says its errors are %.100q: see that its sigma_per_error makes them one sigma",
				m.Node, s)
		}
	}
	return ""
}

// shared reports whether another node speaks on this one's link.
func (f *Fusion) shared(n *node) bool {
	for _, o := range f.nodes {
		if o != n && o.link == n.link {
			return true
		}
	}
	return false
}

// accept takes a message of a node that may speak.
func (f *Fusion) accept(l Link, d *linkState, n *node, m *sapient.Message, b []byte, now treaty.Time) []Output {
	reply := &sapient.Message{Time: now, Node: f.cfg.Self, Destination: m.Node}
	out := Output{}
	switch m.Kind {
	case sapient.KindStatusReport, sapient.KindDetectionReport:
	case sapient.KindAlert:
		reply.Kind, reply.AlertAck = sapient.KindAlertAck,
			&sapient.AlertAck{ID: m.Alert.ID, Status: sapient.AlertAccepted}
		out.Event, out.Note = EventAlert, fmt.Sprintf("node %s alerts: %.200q", m.Node, m.Alert.Description)
	case sapient.KindTaskAck:
		o := f.tasks[m.TaskAck.ID]
		if o == nil || o.node != m.Node {
			return []Output{f.refuse(l, d, m, b, now, "task_id is not one that this node was given, or it has ended")}
		}
		if o.accepted = true; m.TaskAck.Status != sapient.TaskAccepted {
			delete(f.tasks, m.TaskAck.ID)
		}
		out.Event = EventTask
	case sapient.KindTask:
		reply.Kind, reply.TaskAck = sapient.KindTaskAck, rejected(m.Task)
		out.Event = EventTask
	case sapient.KindError:
		out.Event, out.Note = EventPeerError, fmt.Sprintf("node %s reports errors: %s", m.Node, m.Error)
	default:
		return []Output{f.refuse(l, d, m, b, now, "a node does not send this to a fusion node")}
	}
	d.errors = 0
	n.heard(m, now)
	if n.state == gone {
		out.Event = EventGoodbye
	}
	if out.Keep = n.keep(l, d.peer, b); reply.Kind != 0 {
		out.Send = []Letter{letter(l, reply)}
	}
	return []Output{out}
}

// rejected answers a task that was given to us.
func rejected(t *sapient.Task) *sapient.TaskAck {
	return &sapient.TaskAck{
		ID: t.ID, Status: sapient.TaskRejected,
		Reasons: []string{"this node takes no tasks: it only records"},
	}
}

// malformed answers what cannot be read. Where somebody who may speak has sent it, it is kept: the decoder refuses it
// once more, and it goes to the dead letters.
func (f *Fusion) malformed(l Link, d *linkState, to string, b []byte, err error, now treaty.Time) Output {
	out := f.tally(l, d)
	out.Send, out.Event = []Letter{refusal(f.cfg.Self, to, l, now, b, words(err)...)}, EventMalformed
	out.Note = fmt.Sprintf("peer %s sent an unreadable message", d.peer)
	if d.used {
		out.Keep = &Keep{Link: l, Peer: d.peer, MediaType: sapient.MediaType, Bytes: b}
	}
	return out
}

// refuse answers what is out of turn. Nothing of it is kept: anybody could fill the disk.
func (f *Fusion) refuse(l Link, d *linkState, m *sapient.Message, b []byte, now treaty.Time, reason string) Output {
	if m.Kind == sapient.KindError { // two that answer errors with errors never end
		return Output{Event: EventPeerError, Note: fmt.Sprintf("peer %s reports errors: %s", d.peer, m.Error)}
	}
	out := f.tally(l, d)
	out.Send, out.Event = []Letter{refusal(f.cfg.Self, m.Node, l, now, b, reason)}, EventRefused
	out.Note = fmt.Sprintf("peer %s, node %s: %s", d.peer, m.Node, reason)
	return out
}

// tally counts an error of a link, and closes it when they are too many.
func (f *Fusion) tally(l Link, d *linkState) (out Output) {
	if d.errors++; d.errors >= MaxErrors {
		out.Close = l
	}
	return out
}

// Order gives a node a task; the TaskAck is what comes in.
func (f *Fusion) Order(id string, t sapient.Task, now treaty.Time) (taskID string, outs []Output, err error) {
	n := f.nodes[id]
	switch {
	case n == nil || !n.registered || n.link == 0:
		return "", nil, fmt.Errorf("task: node %q is not connected and registered: try again when it is", id)
	case len(f.tasks) >= MaxTasks:
		return "", nil, fmt.Errorf("task: %d tasks wait for their end: stop some first", len(f.tasks))
	}
	f.count++
	t.ID = sapient.ULID(now, f.cfg.Self, f.count)
	f.tasks[t.ID] = &order{node: id, deadline: now.Add(Patience)}
	return t.ID, []Output{{Event: EventTask, Send: []Letter{letter(n.link, &sapient.Message{
		Time: now, Node: f.cfg.Self, Destination: id, Kind: sapient.KindTask, Task: &t,
	})}}}, nil
}

// Hold says that we could not listen, the raw log or this process being slow, or that the clock has jumped: what nodes
// said meanwhile waits in their connections, and nobody counts as silent for it.
func (f *Fusion) Hold(now treaty.Time) {
	for _, n := range f.nodes {
		n.hold(now)
	}
}

// Tick looks at the time; call it at least once a second.
func (f *Fusion) Tick(now treaty.Time) (outs []Output) {
	for _, id := range f.ids {
		if out, due := f.nodes[id].overdue(id, now); due {
			outs = append(outs, out)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(f.tasks)) {
		if o := f.tasks[id]; !o.accepted && now.Sub(o.deadline) > 0 {
			delete(f.tasks, id)
			outs = append(outs, Output{
				Event: EventTask,
				Note:  fmt.Sprintf("node %s did not answer task %s", o.node, id),
			})
		}
	}
	for _, l := range slices.Sorted(maps.Keys(f.links)) {
		if d := f.links[l]; !d.used && now.Sub(d.since) > Patience {
			outs = append(outs, Output{
				Close: l, Event: EventRefused,
				Note: "peer " + d.peer + " did not register in time",
			})
		}
	}
	return outs
}
