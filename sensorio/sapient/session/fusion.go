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

// FusionConfig configures a Fusion.
type FusionConfig struct {
	// The UUID under which this node appears.
	Self string `yaml:"node_id"`
	// The time expected between a sensor's status reports, until its registration declares another.
	Interval time.Duration `yaml:"interval"`

	// Nodes lists the sensors that may register. It maps each lower-case node_id to the peer that is authorized to send
	// for it. "" allows any peer.
	Nodes map[string]string `yaml:"-"`
}

// A Fusion is the state machine of a server to which SAPIENT sensors connect and report. The standard calls this role a
// fusion node. It is not safe for concurrent use.
type Fusion struct {
	cfg   FusionConfig
	ids   []string // the keys of `nodes`, sorted
	nodes map[string]*node
	links map[Link]*linkState
	tasks map[string]*pendingTask
	count uint64 // the number of task IDs generated
}

// linkState is the state of one open connection.
type linkState struct {
	peer   string
	since  treaty.Time
	used   bool // a sensor has registered on this connection, or has continued an earlier registration on it
	errors int
}

// A pendingTask is a task that a sensor has been given and has not finished yet.
type pendingTask struct {
	node     string
	accepted bool
	deadline treaty.Time // the task is dropped if the sensor has not answered by then
}

// NewFusion returns a Fusion. Each configured sensor's timeout starts to run at the given time.
func NewFusion(cfg FusionConfig, now treaty.Time) *Fusion {
	f := &Fusion{
		cfg: cfg, ids: slices.Sorted(maps.Keys(cfg.Nodes)), nodes: map[string]*node{}, links: map[Link]*linkState{},
		tasks: map[string]*pendingTask{},
	}
	for _, id := range f.ids {
		f.nodes[id] = &node{peer: cfg.Nodes[id], interval: cfg.Interval, lastHeard: now}
	}
	return f
}

// Open records a new connection from the given peer.
func (f *Fusion) Open(l Link, peer string, now treaty.Time) []Output {
	f.links[l] = &linkState{peer: peer, since: now}
	return nil
}

// Lost records that a connection has ended.
func (f *Fusion) Lost(l Link, now treaty.Time) []Output {
	delete(f.links, l)
	for _, id := range f.ids {
		if n := f.nodes[id]; n.link == l {
			n.link, n.lostAt = 0, now
		}
	}
	return nil
}

// Unkept returns the action that closes the connection l. Call it if a message from l could not be stored. The sensors
// on that connection must then register again and resend.
func (f *Fusion) Unkept(l Link) []Output {
	if l == 0 {
		// The unstored message was our own report that a sensor has timed out, so there is no connection to close.
		// After this process restarts, the sensor's timeout begins again.
		return nil
	}
	for _, id := range f.ids {
		if n := f.nodes[id]; n.link == l {
			n.registered = false
		}
	}
	return []Output{{Close: l, Note: "a message could not be kept: its link is closed, so that it is sent again"}}
}

// Receive handles one message from the connection l.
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
	case !f.resume(n, l, d, now):
		return []Output{f.refuse(l, d, &m, b, now,
			"not registered: send a Registration and wait for its RegistrationAck")}
	}
	return f.accept(l, d, n, &m, b, now)
}

// resume reports whether the sensor n is registered, and if so assigns it to the connection l. After a sensor loses its
// connection, its registration stays valid for as long as [Away].
func (f *Fusion) resume(n *node, l Link, d *linkState, now treaty.Time) bool {
	if !n.registered || n.link == 0 && now.Sub(n.lostAt) > Away {
		return false
	}
	if n.link != l { // the sensor has reconnected, possibly before we noticed that its old connection ended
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
		out := f.countError(l, d)
		out.Send, out.Event = []Letter{letter(l, ack)}, EventRefused
		out.Note = fmt.Sprintf("node %s of peer %s is refused: %s", m.Node, d.peer, strings.Join(reasons, "; "))
		return []Output{out}
	}
	var outs []Output
	if n.link != 0 && n.link != l && !f.sharesLink(n) {
		outs = append(outs, Output{
			Close: n.link,
			Note:  "node " + m.Node + " registers on a new link: its old one is closed",
		})
	}
	n.link, n.registered, d.used = l, true, true
	n.interval = m.Registration.Interval
	n.heard(m, now)
	return append(outs, Output{
		Keep: n.keep(l, d.peer, b), Send: []Letter{letter(l, ack)}, Event: EventRegistered, Note: statisticWarning(m),
	})
}

// statisticWarning returns a warning if a registration declares errors that are not standard deviations, and ""
// otherwise.
func statisticWarning(m *sapient.Message) string {
	for _, s := range m.Registration.Statistics {
		if !strings.EqualFold(s, "Standard Deviation") {
			return fmt.Sprintf("node %s says its errors are %.100q: see that its sigma_per_error makes them one sigma",
				m.Node, s)
		}
	}
	return ""
}

// sharesLink reports whether another sensor uses the same connection as the sensor n.
func (f *Fusion) sharesLink(n *node) bool {
	for _, o := range f.nodes {
		if o != n && o.link == n.link {
			return true
		}
	}
	return false
}

// accept handles a message from a sensor that is authorized and registered.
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
		reply.Kind, reply.TaskAck = sapient.KindTaskAck, rejectTask(m.Task)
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

// rejectTask returns the reply to a task that is addressed to us. Truceline only records reports, so it rejects every
// task.
func rejectTask(t *sapient.Task) *sapient.TaskAck {
	return &sapient.TaskAck{
		ID: t.ID, Status: sapient.TaskRejected,
		Reasons: []string{"this node takes no tasks: it only records"},
	}
}

// malformed replies to an unparsable message with an Error. If a sensor has registered on the connection, the message
// is also stored, so that the decoder turns it into a dead letter.
func (f *Fusion) malformed(l Link, d *linkState, to string, b []byte, err error, now treaty.Time) Output {
	out := f.countError(l, d)
	out.Send, out.Event = []Letter{errorReply(f.cfg.Self, to, l, now, b, errorTexts(err)...)}, EventMalformed
	out.Note = fmt.Sprintf("peer %s sent an unreadable message", d.peer)
	if d.used {
		out.Keep = &Keep{Link: l, Peer: d.peer, MediaType: sapient.MediaType, Bytes: b}
	}
	return out
}

// refuse replies to an unauthorized or unexpected message with an Error. The message is not stored, because otherwise
// any peer could fill the disk.
func (f *Fusion) refuse(l Link, d *linkState, m *sapient.Message, b []byte, now treaty.Time, reason string) Output {
	if m.Kind == sapient.KindError { // never answer an Error, or two peers could exchange them forever
		return Output{Event: EventPeerError, Note: fmt.Sprintf("peer %s reports errors: %s", d.peer, m.Error)}
	}
	out := f.countError(l, d)
	out.Send, out.Event = []Letter{errorReply(f.cfg.Self, m.Node, l, now, b, reason)}, EventRefused
	out.Note = fmt.Sprintf("peer %s, node %s: %s", d.peer, m.Node, reason)
	return out
}

// countError counts an error on the connection l. After MaxErrors errors in a row, the returned Output tells the caller
// to close the connection.
func (f *Fusion) countError(l Link, d *linkState) (out Output) {
	if d.errors++; d.errors >= MaxErrors {
		out.Close = l
	}
	return out
}

// Order sends the task t to the sensor whose node_id is id, and returns the task's ID. The sensor answers later with a
// TaskAck.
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
	f.tasks[t.ID] = &pendingTask{node: id, deadline: now.Add(Patience)}
	return t.ID, []Output{{Event: EventTask, Send: []Letter{letter(n.link, &sapient.Message{
		Time: now, Node: f.cfg.Self, Destination: id, Kind: sapient.KindTask, Task: &t,
	})}}}, nil
}

// Hold restarts every sensor's timeout. Call it if the raw log or this process has stalled, or if the clock has jumped.
// The sensors' messages may then be waiting unread, so the sensors must not count as silent.
func (f *Fusion) Hold(now treaty.Time) {
	for _, n := range f.nodes {
		n.hold(now)
	}
}

// Tick handles the timeouts of sensors, tasks and connections. Call it at least once a second.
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
