package session_test

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
	"truceline/treaty"
)

// ids maps the names in the histories to node_ids. "us" is our own node.
var ids = map[string]string{
	"us": "11111111-1111-4111-8111-111111111111", "ear": "22222222-2222-4222-8222-222222222222",
	"eye": "33333333-3333-4333-8333-333333333333", "stranger": "44444444-4444-4444-8444-444444444444",
	"hub": "55555555-5555-4555-8555-555555555555",
}

func nameOf(id string) string {
	for n, i := range ids {
		if i == id {
			return n
		}
	}
	return id
}

// ulid returns the ULID for a name in a history.
func ulid(word string) string { return sapient.ULID(0, word, 0) }

// machine is a Fusion or a Child.
type machine interface {
	Open(session.Link, string, treaty.Time) []session.Output
	Lost(session.Link, treaty.Time) []session.Output
	Unkept(session.Link) []session.Output
	Receive(session.Link, []byte, treaty.Time) []session.Output
	Hold(treaty.Time)
	Tick(treaty.Time) []session.Output
}

// stage holds the machine under test and its simulated clock.
type stage struct {
	m     machine
	at    time.Duration
	given map[string]string // task IDs, by their names in the history
}

const start = treaty.Time(1_800_000_000_000_000_000)

func (s *stage) now() treaty.Time { return start.Add(s.at) }

// The histories in testdata play messages line by line. testdata/README describes their commands.
func TestHistories(t *testing.T) {
	datadriven.Walk(t, filepath.Join("testdata", "histories"), func(t *testing.T, path string) {
		s := &stage{}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for _, line := range strings.Split(d.Input, "\n") {
				f := strings.Fields(line)
				if len(f) == 0 || f[0] == "#" {
					continue
				}
				fmt.Fprintf(&out, "> %s\n", line)
				outs, err := s.play(f, func(o session.Output) { s.print(&out, o) })
				if err != nil {
					t.Fatalf("%s: %q: %v", d.Pos, line, err)
				}
				for _, o := range outs {
					s.print(&out, o)
				}
			}
			return out.String()
		})
	})
}

func nodesOf(f []string) map[string]string {
	out := map[string]string{}
	for _, w := range f {
		name, peer, _ := strings.Cut(w, "@")
		out[ids[name]] = peer
	}
	return out
}

// play executes one command of a history, and returns its outputs. It passes intermediate outputs to print.
func (s *stage) play(f []string, print func(session.Output)) ([]session.Output, error) {
	switch f[0] {
	case "fusion", "child":
		*s = stage{given: map[string]string{}}
		if f[0] == "fusion" {
			s.m = session.NewFusion(session.FusionConfig{
				Self: ids["us"], Nodes: nodesOf(f[1:]), Interval: 10 * time.Second,
			}, s.now())
		} else {
			s.m = session.NewChild(session.ChildConfig{
				Self: ids["us"], Name: "n", Nodes: nodesOf(f[1:]), Interval: 10 * time.Second,
			}, s.now())
		}
		return nil, nil
	case "wait": // advance the clock one second at a time
		d, err := time.ParseDuration(f[1])
		if err != nil {
			return nil, err
		}
		for range d / time.Second {
			s.at += time.Second
			for _, o := range s.m.Tick(s.now()) {
				print(o)
			}
		}
		return nil, nil
	case "hold":
		s.m.Hold(s.now())
		return nil, nil
	case "task": // for example: task ear T1 Request
		id, outs, err := s.m.(*session.Fusion).Order(ids[f[1]], sapient.Task{Control: sapient.TaskStart, Request: f[3]},
			s.now())
		if err != nil {
			return []session.Output{{Note: err.Error()}}, nil
		}
		s.given[f[2]] = id
		return outs, nil
	case "goodbye":
		return s.m.(*session.Child).Goodbye(s.now()), nil
	}
	n, err := strconv.Atoi(f[1])
	if err != nil {
		return nil, err
	}
	l := session.Link(n)
	switch f[0] {
	case "open":
		return s.m.Open(l, f[2], s.now()), nil
	case "lost":
		return s.m.Lost(l, s.now()), nil
	case "unkept":
		return s.m.Unkept(l), nil
	case "bytes":
		return s.m.Receive(l, []byte(f[2]), s.now()), nil
	case "say": // for example: say 1 ear Kind key=value...
		b, err := s.message(f[2], f[3], f[4:])
		if err != nil {
			return nil, err
		}
		return s.m.Receive(l, b, s.now()), nil
	}
	return nil, fmt.Errorf("no such line")
}

// message encodes a message of the given kind from a node, with the fields in words.
func (s *stage) message(from, kind string, words []string) ([]byte, error) {
	v := map[string]string{}
	for _, w := range words {
		k, x, _ := strings.Cut(w, "=")
		v[k] = x
	}
	m := &sapient.Message{Time: s.now(), Node: ids[from], Destination: ids[v["to"]], Info: v["info"]}
	task := s.given[v["task"]]
	if task == "" {
		task = ulid(v["task"])
	}
	switch kind {
	case "Registration":
		d, err := time.ParseDuration(v["interval"])
		if err != nil {
			return nil, err
		}
		m.Kind, m.Registration = sapient.KindRegistration, sapient.OwnRegistration(from, d)
		if v["icd"] != "" {
			m.Registration.ICD = v["icd"]
		}
		if v["config"] != "" {
			m.Registration.Config = []string{v["config"]}
		}
		if v["errors"] != "" { // nest it as mode_definition.detection_definition.geometric_error.type
			b := sapient.Append(nil, m)
			body := []byte(v["errors"])
			for _, n := range []protowire.Number{1, 7, 10, 7, 4} {
				body = protowire.AppendBytes(protowire.AppendTag(nil, n, protowire.BytesType), body)
			}
			return mergeContent(b, body), nil
		}
	case "RegistrationAck":
		m.Kind, m.RegistrationAck = sapient.KindRegistrationAck,
			&sapient.RegistrationAck{Accepted: v["accepted"] == "yes"}
		if v["reason"] != "" {
			m.RegistrationAck.Reasons = []string{v["reason"]}
		}
	case "Status":
		system := map[string]int{"": 1, "ok": 1, "goodbye": 5}[v["system"]]
		m.Kind, m.Status = sapient.KindStatusReport,
			&sapient.StatusReport{ReportID: ulid("s"), System: system, Info: 1, Mode: v["mode"]}
	case "Detection":
		m.Kind, m.Body = sapient.KindDetectionReport, detection()
	case "Alert":
		m.Kind = sapient.KindAlert
		m.Body = protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), ulid("a"))
	case "AlertAck":
		m.Kind, m.AlertAck = sapient.KindAlertAck, &sapient.AlertAck{ID: ulid("a"), Status: sapient.AlertAccepted}
	case "Task":
		m.Kind, m.Task = sapient.KindTask, &sapient.Task{ID: task, Control: sapient.TaskStart, Request: "Reset"}
	case "TaskAck":
		status := map[string]sapient.TaskStatus{"accepted": 1, "rejected": 2, "completed": 3, "failed": 4}[v["status"]]
		m.Kind, m.TaskAck = sapient.KindTaskAck, &sapient.TaskAck{ID: task, Status: status}
	case "Error":
		m.Kind, m.Error = sapient.KindError, &sapient.Error{Packet: []byte("p"), Messages: []string{v["text"]}}
		if v["version"] == "1" {
			m.Error.Text, m.Error.Messages = v["text"], nil
		}
	default:
		return nil, fmt.Errorf("no message is called %s", kind)
	}
	return sapient.Append(nil, m), nil
}

// mergeContent appends the content of the message more to the content of message. In both, the content is the last
// field.
func mergeContent(message, more []byte) []byte {
	for at := 0; ; {
		num, typ, n := protowire.ConsumeTag(message[at:])
		size := protowire.ConsumeFieldValue(num, typ, message[at+n:])
		if at+n+size == len(message) {
			a, _ := protowire.ConsumeBytes(message[at+n:])
			_, _, k := protowire.ConsumeTag(more)
			b, _ := protowire.ConsumeBytes(more[k:])
			out := append([]byte(nil), message[:at+n]...)
			return protowire.AppendBytes(out, append(append([]byte(nil), a...), b...))
		}
		at += n + size
	}
}

// detection returns the body of a detection report with an azimuth from true north.
func detection() []byte {
	var rb []byte
	rb = protowire.AppendFixed64(protowire.AppendTag(rb, 2, protowire.Fixed64Type), 0x4024000000000000) // 10.0
	rb = protowire.AppendVarint(protowire.AppendTag(rb, 7, protowire.VarintType), 1)
	rb = protowire.AppendVarint(protowire.AppendTag(rb, 8, protowire.VarintType), 1)
	b := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), ulid("r"))
	b = protowire.AppendString(protowire.AppendTag(b, 2, protowire.BytesType), ulid("o"))
	return protowire.AppendBytes(protowire.AppendTag(b, 5, protowire.BytesType), rb)
}

// print writes the actions of an output in their order of execution.
func (s *stage) print(to *strings.Builder, o session.Output) {
	say := func(format string, args ...any) { fmt.Fprintf(to, "  %4s  %s\n", s.at, fmt.Sprintf(format, args...)) }
	if k := o.Keep; k != nil {
		mode := ""
		if _, m, ok := strings.Cut(k.MediaType, "mode="); ok {
			mode = " as " + m
		}
		what := "what cannot be read"
		if k.MediaType == sapient.MediaSilence {
			r, err := sapient.ParseSilence(k.Bytes)
			what = fmt.Sprintf("silence of %s since %s %v", nameOf(r.Node), r.Last.Sub(start), err)
			what = strings.TrimSuffix(what, " <nil>")
		} else if m, err := sapient.Parse(k.Bytes); err == nil {
			what = fmt.Sprintf("%s of %s", kindOf(&m), nameOf(m.Node))
		}
		say("keep %s%s, peer %s", what, mode, k.Peer)
	}
	for _, l := range o.Send {
		m, err := sapient.Parse(l.Bytes)
		if err != nil {
			say("send what we cannot read ourselves: %v", err)
			continue
		}
		when := ""
		if o.Keep != nil {
			when = ", when kept"
		}
		say("send %s to %s on %d%s", kindOf(&m), nameOf(m.Destination), l.Link, when)
	}
	if o.Close != 0 {
		say("close %d", o.Close)
	}
	note := o.Note
	for n, id := range ids {
		note = strings.ReplaceAll(note, id, n)
	}
	for w, id := range s.given {
		note = strings.ReplaceAll(note, id, w)
	}
	if note != "" {
		say("note: %s", note)
	}
}

func kindOf(m *sapient.Message) string {
	switch m.Kind {
	case sapient.KindRegistration:
		return fmt.Sprintf("Registration(every %s)", m.Registration.Interval)
	case sapient.KindRegistrationAck:
		return fmt.Sprintf("RegistrationAck(%v%q)", m.RegistrationAck.Accepted, m.RegistrationAck.Reasons)
	case sapient.KindStatusReport:
		return fmt.Sprintf("Status(%d, %d, %s)", m.Status.System, m.Status.Info, m.Status.Mode)
	case sapient.KindDetectionReport:
		return "Detection"
	case sapient.KindTask:
		return "Task(" + m.Task.Request + ")"
	case sapient.KindTaskAck:
		return fmt.Sprintf("TaskAck(%d%q)", m.TaskAck.Status, m.TaskAck.Reasons)
	case sapient.KindAlert:
		return "Alert"
	case sapient.KindAlertAck:
		return fmt.Sprintf("AlertAck(%d)", m.AlertAck.Status)
	case sapient.KindError:
		return fmt.Sprintf("Error(%.90q)", m.Error.Messages)
	}
	return "?"
}
