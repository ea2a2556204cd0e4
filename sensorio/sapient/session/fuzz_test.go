package session_test

import (
	"testing"
	"time"

	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

// lines are the history commands from which FuzzSession chooses. {l} stands for a link.
var lines = [][]string{
	{"open", "{l}", "tls:aa"},
	{"open", "{l}", "tls:bb"},
	{"lost", "{l}"},
	{"unkept", "{l}"},
	{"wait", "1s"},
	{"wait", "11s"},
	{"wait", "40s"},
	{"hold"},
	{"bytes", "{l}", "rubbish"},
	{"say", "{l}", "ear", "Registration", "interval=2s"},
	{"say", "{l}", "eye", "Registration", "interval=9s"},
	{"say", "{l}", "stranger", "Registration", "interval=9s"},
	{"say", "{l}", "ear", "Status"},
	{"say", "{l}", "eye", "Status", "mode=Exercise"},
	{"say", "{l}", "ear", "Status", "system=goodbye"},
	{"say", "{l}", "ear", "Detection"},
	{"say", "{l}", "eye", "Detection"},
	{"say", "{l}", "stranger", "Detection"},
	{"say", "{l}", "ear", "Alert", "to=us"},
	{"say", "{l}", "ear", "AlertAck"},
	{"say", "{l}", "eye", "Task", "to=us"},
	{"say", "{l}", "ear", "TaskAck", "task=T", "status=completed"},
	{"say", "{l}", "hub", "RegistrationAck", "accepted=yes", "to=us"},
	{"say", "{l}", "hub", "RegistrationAck", "accepted=no", "to=us"},
	{"say", "{l}", "hub", "Error", "text=x"},
}

// Would catch, in any order of events: a panic; a reply that is sent before its request is stored; a node that is
// accepted from the wrong peer or before it has registered; an Error in reply to an Error; a timeout of a node that has
// just sent a message; and an outgoing message that does not parse.
func FuzzSession(f *testing.F) {
	f.Add(false, []byte{0, 9, 12, 15, 18, 5, 5, 2, 0, 12, 14, 15}, []byte("x"))
	f.Add(true, []byte{0, 22, 9, 12, 15, 20, 5, 6, 2, 5, 5, 5}, []byte("x"))
	f.Add(false, []byte{1, 10, 32, 9, 41, 15, 3, 2, 4, 8, 13}, sapient.Append(nil, &sapient.Message{
		Time: start, Node: ids["ear"], Kind: 7, Body: detection(),
	}))
	f.Fuzz(func(t *testing.T, child bool, script, raw []byte) {
		s := &stage{given: map[string]string{}}
		role := []string{"fusion", "ear@tls:aa", "eye@tls:bb"}
		if child {
			role[0] = "child"
		}
		if _, err := s.play(role, nil); err != nil {
			t.Fatal(err)
		}
		peers := map[session.Link]string{}
		registered := map[string]bool{} // the node_ids that have registered from their bound peer
		heard := map[string]time.Duration{}
		check := func(line []string, o session.Output) {
			if k := o.Keep; k != nil && k.MediaType == sapient.MediaSilence {
				r, err := sapient.ParseSilence(k.Bytes)
				if err != nil {
					t.Fatal(err)
				}
				if last, ok := heard[r.Node]; ok && s.at-last < session.Missed*2*time.Second {
					t.Fatalf("%s is called silent %s after it spoke", nameOf(r.Node), s.at-last)
				}
				return
			} else if k != nil {
				if m, err := sapient.Parse(k.Bytes); err == nil {
					if m.Kind == sapient.KindRegistration {
						registered[m.Node] = true
					}
					bound := map[string]string{ids["ear"]: "tls:aa", ids["eye"]: "tls:bb"}[m.Node]
					if !child && (!registered[m.Node] || bound != peers[k.Link]) {
						t.Fatalf("%v: kept %s of %s from %s", line, kindOf(&m), nameOf(m.Node), peers[k.Link])
					}
					heard[m.Node] = s.at
				}
			}
			for _, l := range o.Send {
				m, err := sapient.Parse(l.Bytes)
				if err != nil {
					t.Fatalf("%v: we send what cannot be read: %v", line, err)
				}
				answer := m.AlertAck != nil || m.TaskAck != nil ||
					m.RegistrationAck != nil && m.RegistrationAck.Accepted
				if answer && o.Keep == nil {
					t.Fatalf("%v: %s goes out, and nothing is kept", line, kindOf(&m))
				}
				if m.Error != nil && line[0] == "say" && line[3] == "Error" {
					t.Fatalf("%v: an Error answers an Error", line)
				}
			}
		}
		for _, b := range script[:min(len(script), 64)] {
			link := session.Link(1 + b/32%2)
			line := append([]string(nil), lines[int(b%32)%len(lines)]...)
			for i := range line {
				if line[i] == "{l}" {
					line[i] = string('0' + rune(link))
				}
			}
			switch line[0] {
			case "open":
				if peers[link] != "" {
					continue // a link cannot be opened twice
				}
				peers[link] = line[2]
			case "lost":
				if peers[link] == "" {
					continue
				}
			}
			outs, err := s.play(line, func(o session.Output) { check(line, o) })
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range outs {
				check(line, o)
			}
			if line[0] == "lost" {
				peers[link] = ""
			}
		}
		for l := range peers {
			for _, o := range s.m.Receive(l, raw, s.now()) {
				if len(o.Send) > 1 {
					t.Fatalf("%d answers to one message", len(o.Send))
				}
			}
		}
	})
}
