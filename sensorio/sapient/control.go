package sapient

import (
	"cmp"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// maxRepeated bounds the elements of a repeated field, such as reasons, modes or status entries.
const maxRepeated = 256

// A RegistrationAck accepts or rejects the registration of a SAPIENT node, such as a sensor.
type RegistrationAck struct {
	Accepted bool
	Reasons  []string
}

// TaskControl is the command that a Task gives: its protobuf field "control".
type TaskControl int

// The commands that a Task can give.
const (
	TaskStart TaskControl = 1
	TaskStop  TaskControl = 2
	TaskPause TaskControl = 3
)

// A Task holds the fields of a Task message that this package uses: a command with a textual request.
type Task struct {
	ID      string
	Control TaskControl
	Request string // command.request
}

// TaskStatus is the state of a task: the protobuf field "task_status" of a TaskAck.
type TaskStatus int

// The states of a task.
const (
	TaskAccepted  TaskStatus = 1
	TaskRejected  TaskStatus = 2
	TaskCompleted TaskStatus = 3
	TaskFailed    TaskStatus = 4
)

// A TaskAck reports the status of a task. A sensor may send several TaskAcks for one task.
type TaskAck struct {
	ID      string
	Status  TaskStatus
	Reasons []string
}

// An Alert holds the fields of an Alert message that this package uses.
type Alert struct{ ID, Description string }

// AlertStatus is the answer to an alert: the protobuf field "alert_ack_status" of an AlertAck.
type AlertStatus int

// The answers to an alert.
const (
	AlertAccepted AlertStatus = 1
	AlertRejected AlertStatus = 2
)

// AlertAck answers an alert.
type AlertAck struct {
	ID      string
	Status  AlertStatus
	Reasons []string
}

// An Error is the reply to a message that was malformed or not allowed in the session's state.
type Error struct {
	Packet   []byte
	Messages []string
	// Text is the single error message of protocol version 1.0. Version 2 uses Messages instead.
	Text string `json:",omitempty"`
}

// String returns the error's messages, quoted and truncated for a log.
func (e *Error) String() string {
	if e.Text != "" {
		return fmt.Sprintf("%.500q", e.Text)
	}
	return fmt.Sprintf("%.500q", e.Messages)
}

// texts parses one element of a repeated string field, and appends it to *to.
func (r *reader) texts(v value, field string, to *[]string) {
	if v.typ != protowire.BytesType || len(*to) == maxRepeated {
		r.bad(field, "must be at most %d texts", maxRepeated)
		return
	}
	*to = append(*to, string(v.bytes))
}

// repeated parses one element of a repeated message field by calling `read`, and counts the element in *n.
func (r *reader) repeated(v value, field string, n *int, read func(r *reader, b []byte)) {
	if *n++; v.typ != protowire.BytesType || *n > maxRepeated {
		r.bad(field, "must be at most %d messages", maxRepeated)
		return
	}
	in := reader{name: field}
	read(&in, v.bytes)
	r.errs = append(r.errs, in.errs...)
}

func (r *reader) ulid(id, field string) {
	if !isULID(id) {
		r.bad(field, "is mandatory and must be a ULID: correct it")
	}
}

func parseRegistrationAck(b []byte) (*RegistrationAck, error) {
	p := new(RegistrationAck)
	r := reader{name: "RegistrationAck"}
	given := false
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			given = r.once(v, "acceptance", protowire.VarintType)
			p.Accepted = v.bits != 0
		case 3:
			r.texts(v, "ack_response_reason", &p.Reasons)
		}
	})
	r.require(given, "acceptance")
	return p, r.err()
}

func parseTask(b []byte) (*Task, error) {
	p := new(Task)
	r := reader{name: "Task"}
	control := 0
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.text(v, "task_id", &p.ID)
		case 6:
			r.enum(v, "control", 3, &control)
		case 8:
			r.message(v, "command", func(b []byte) error {
				in := reader{name: "command"}
				in.each(b, func(v value) {
					if v.num == 1 {
						in.text(v, "request", &p.Request)
					}
				})
				return in.err()
			})
		}
	})
	p.Control = TaskControl(control)
	r.ulid(p.ID, "task_id")
	r.require(control != 0, "control")
	return p, r.err()
}

func parseTaskAck(b []byte) (*TaskAck, error) {
	p := new(TaskAck)
	r := reader{name: "TaskAck"}
	status := 0
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.text(v, "task_id", &p.ID)
		case 2:
			r.enum(v, "task_status", 4, &status)
		case 5:
			r.texts(v, "reason", &p.Reasons)
		}
	})
	p.Status = TaskStatus(status)
	r.ulid(p.ID, "task_id")
	r.require(status != 0, "task_status")
	return p, r.err()
}

func parseAlert(b []byte) (*Alert, error) {
	p := new(Alert)
	r := reader{name: "Alert"}
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.text(v, "alert_id", &p.ID)
		case 4:
			r.text(v, "description", &p.Description)
		}
	})
	r.ulid(p.ID, "alert_id")
	return p, r.err()
}

func parseAlertAck(b []byte) (*AlertAck, error) {
	p := new(AlertAck)
	r := reader{name: "AlertAck"}
	status := 0
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.text(v, "alert_id", &p.ID)
		case 4:
			r.texts(v, "reason", &p.Reasons)
		case 5:
			r.enum(v, "alert_ack_status", 3, &status)
		}
	})
	p.Status = AlertStatus(status)
	r.ulid(p.ID, "alert_id")
	r.require(status != 0, "alert_ack_status")
	return p, r.err()
}

func parseError(b []byte) (*Error, error) {
	p := new(Error)
	r := reader{name: "Error"}
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			if r.once(v, "packet", protowire.BytesType) {
				p.Packet = append([]byte(nil), v.bytes...)
			}
		case 2:
			r.text(v, "error_message", &p.Text)
		case 3:
			r.texts(v, "error_message", &p.Messages)
		}
	})
	return p, r.err()
}

// parseContent parses Body into the field that Kind selects.
func (m *Message) parseContent() (err error) {
	switch m.Kind {
	case KindRegistration:
		m.Registration, err = parseRegistration(m.Body)
	case KindRegistrationAck:
		m.RegistrationAck, err = parseRegistrationAck(m.Body)
	case KindStatusReport:
		m.Status, err = parseStatus(m.Body)
	case KindDetectionReport:
		m.Detection, err = parseDetection(m.Body)
	case KindTask:
		m.Task, err = parseTask(m.Body)
	case KindTaskAck:
		m.TaskAck, err = parseTaskAck(m.Body)
	case KindAlert:
		m.Alert, err = parseAlert(m.Body)
	case KindAlertAck:
		m.AlertAck, err = parseAlertAck(m.Body)
	case KindError:
		m.Error, err = parseError(m.Body)
	}
	return err
}

// Mode returns the mode, such as TEST or EXERCISE, that the message declares. It returns 0 if the message declares
// none, and never returns REAL. SAPIENT has no field for the mode, so Mode searches these text fields for keywords:
// additional_information, a status report's mode, a registration's config_data, and a detection's object_info and
// state.
func (m *Message) Mode() treaty.Mode {
	mode := ModeIn(m.Info)
	if mode == 0 && m.Status != nil {
		mode = ModeIn(m.Status.Mode)
	}
	if mode == 0 && m.Registration != nil {
		mode = ModeIn(m.Registration.Config...)
	}
	if mode == 0 && m.Detection != nil {
		mode = cmp.Or(m.Detection.Said, ModeIn(m.Detection.State))
	}
	return mode
}
