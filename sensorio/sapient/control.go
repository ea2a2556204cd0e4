package sapient

import (
	"cmp"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// maxParts bounds what repeats in one message: reasons, capabilities, modes, notes.
const maxParts = 256

// RegistrationAck reports whether a registration is accepted.
type RegistrationAck struct {
	Accepted bool
	Reasons  []string
}

// TaskControl is Task.control.
type TaskControl int

// The controls of a task.
const (
	TaskStart TaskControl = 1
	TaskStop  TaskControl = 2
	TaskPause TaskControl = 3
)

// Task is the part of it that is used here: a request in words.
type Task struct {
	ID      string
	Control TaskControl
	Request string // command.request
}

// TaskStatus is TaskAck.task_status.
type TaskStatus int

// The states of a task.
const (
	TaskAccepted  TaskStatus = 1
	TaskRejected  TaskStatus = 2
	TaskCompleted TaskStatus = 3
	TaskFailed    TaskStatus = 4
)

// TaskAck answers a task, once or more often.
type TaskAck struct {
	ID      string
	Status  TaskStatus
	Reasons []string
}

// Alert is the part of it that is used here.
type Alert struct{ ID, Description string }

// AlertStatus is AlertAck.alert_ack_status.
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

// Error answers what could not be read or was out of turn.
type Error struct {
	Packet   []byte
	Messages []string
	// Text is where version 1.0 has its one message; version 2 has no such field.
	Text string `json:",omitempty"`
}

// String is what it says, for people.
func (e *Error) String() string {
	if e.Text != "" {
		return fmt.Sprintf("%.500q", e.Text)
	}
	return fmt.Sprintf("%.500q", e.Messages)
}

// texts reads a repeated text.
func (r *reader) texts(v value, field string, to *[]string) {
	if v.typ != protowire.BytesType || len(*to) == maxParts {
		r.bad(field, "must be at most %d texts", maxParts)
		return
	}
	*to = append(*to, string(v.bytes))
}

// repeated reads one of a repeated message.
func (r *reader) repeated(v value, field string, n *int, read func(r *reader, b []byte)) {
	if *n++; v.typ != protowire.BytesType || *n > maxParts {
		r.bad(field, "must be at most %d messages", maxParts)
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
	r.need(given, "acceptance")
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
	r.need(control != 0, "control")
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
	r.need(status != 0, "task_status")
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
	r.need(status != 0, "alert_ack_status")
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

// content parses Body by Kind.
func (m *Message) content() (err error) {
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

// Mode is what a message says of itself that keeps it from being REAL: in additional_information, in a status report's
// mode, in object_info "mode" (or one that is called "exercise" or the like and is not denied), or in the config_data
// of a registration. 0: it says nothing.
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
