package succession_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"truceline/consensus/tally/succession"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// history drives one state with a script:
//
//	pass 30h                   advance ledger time
//	support AUT draft 10d      AUT supports the accord named draft, which takes over 10 days after the start
//	withdraw AUT               AUT withdraws its support
type history struct {
	net   *treaty.Network
	state *succession.State
	now   treaty.Time
	names map[treaty.Hash]string
}

func (h *history) run(words []string) (string, error) {
	var b treaty.Support
	switch words[0] {
	case "pass":
		d, err := time.ParseDuration(words[1])
		h.now = h.now.Add(d)
		return "", err
	case "support":
		var days int
		if _, err := fmt.Sscanf(words[3], "%dd", &days); err != nil {
			return "", err
		}
		b = treaty.Support{
			Accord: treaty.HashOf([]byte(words[2])),
			From:   treatytest.Founded.Add(time.Duration(days) * 24 * time.Hour),
		}
		h.names[b.Accord] = words[2]
	case "withdraw":
	default:
		return "", fmt.Errorf("unknown word %q", words[0])
	}
	entry, rejected := h.state.Take(h.now, h.net.Index(treaty.Nation(words[1])), &b)
	if entry == nil {
		return rejected, nil
	}
	x, err := h.net.ParseSuccessor(entry)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s follows on day %g, by %v\n    %s", h.names[x.Accord],
		x.From.Sub(treatytest.Founded).Hours()/24, x.Supporters, x.Summary), nil
}

// after checks that the state is unchanged by encoding and decoding, and by cloning.
func (h *history) after(t *testing.T) {
	t.Helper()
	if h.state.Empty() {
		return // an empty state is not stored
	}
	b, read := treaty.Encode(h.state), new(succession.State)
	if err := treaty.Decode(b, 1<<12, read); err != nil {
		t.Fatal(err)
	}
	if err := read.Restore(h.net); err != nil {
		t.Fatal(err)
	}
	if h.state = read.Clone(); string(treaty.Encode(h.state)) != string(b) {
		t.Fatal("a copy has other bytes")
	}
}

// TestHistories checks the rules of the package comment against the readable scripts in testdata. -rewrite accepts a
// change.
func TestHistories(t *testing.T) {
	datadriven.Walk(t, "testdata/histories", func(t *testing.T, path string) {
		var h *history
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "network" {
				n := 4
				d.ScanArgs(t, "n", &n)
				net := treatytest.New(n).Net
				h = &history{
					net: net, state: succession.New(net), now: treatytest.Founded,
					names: map[treaty.Hash]string{},
				}
				return fmt.Sprintf("quorum %d\n", net.Q)
			}
			var b strings.Builder
			for line := range strings.SplitSeq(d.Input, "\n") {
				out, err := h.run(strings.Fields(line))
				if err != nil {
					d.Fatalf(t, "%s: %v", line, err)
				}
				if out != "" {
					b.WriteString(out + "\n")
				}
				h.after(t)
			}
			return b.String()
		})
	})
}

// Would catch a Restore that accepts a state which could panic, or which has two encodings.
func TestRestoreRefuses(t *testing.T) {
	net := treatytest.New(4).Net
	text := treaty.Support{Accord: treaty.HashOf([]byte("x")), From: 1}
	for name, change := range map[string]func(*succession.State){
		"nothing in it":           func(s *succession.State) { s.Supports[0] = treaty.Support{} },
		"too few nations":         func(s *succession.State) { s.Supports = s.Supports[:3] },
		"an accord without time":  func(s *succession.State) { s.Supports[0].From = 0 },
		"decided and not written": func(s *succession.State) { s.Successor = text },
		"written and not decided": func(s *succession.State) { s.Entry = text.Accord },
	} {
		s := succession.New(net)
		s.Supports[0] = text
		if err := s.Clone().Restore(net); err != nil {
			t.Fatal(err)
		}
		change(s)
		if s.Restore(net) == nil {
			t.Errorf("%s: taken", name)
		}
	}
}
