package consult_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally/consult"
	"truceline/treaty"
	"truceline/treaty/treatytest"

	"github.com/cockroachdb/datadriven"
)

// history drives one state with a script, under the accord of treatytest.Consulting:
//
//	pass 2h                    advance ledger time minute by minute; "stands 2h" does it at once, as after a stall
//	covering 2                 set the number of listening nations, which is 4 at the start
//	breach v1 B 1.2 west       record a BREACH now; "ago 1h" dates the act earlier; "amends v0" supersedes that verdict
//	nobreach v2 amends v1      record a NO_BREACH
//	withdrawn v2 B amends v1   withdraw a breach by B
//	settled v1                 mark the verdict as one that no incident can supersede
//	ask AUT B                  request a consultation about B
//	answer AUT affirm          answer in the latest consultation; "no 1" sets the number, "mandate pending" the mandate,
//	                           "until 5h" the mandate's end; "spare" signs with the spare key
type history struct {
	*treatytest.Fixture
	state    *consult.State
	now      treaty.Time
	covering int
	names    map[string]treaty.Hash
	latest   treaty.Hash
	number   uint64
}

var start = treaty.TimeOf(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

func newHistory(n int, change func(*treaty.Accord)) *history {
	f := treatytest.NewWith(n, change)
	return &history{Fixture: f, state: consult.New(f.Net), now: start, covering: n, names: map[string]treaty.Hash{}}
}

// after checks that the state is unchanged by encoding and decoding, and by cloning.
func (h *history) after(t *testing.T) {
	t.Helper()
	b := treaty.Encode(h.state)
	read := new(consult.State)
	if err := treaty.Decode(b, 1<<20, read); err != nil {
		t.Fatal(err)
	}
	if err := read.Restore(h.Net); err != nil {
		t.Fatal(err)
	}
	if h.state = read.Clone(); string(treaty.Encode(h.state)) != string(b) {
		t.Fatal("a copy has other bytes")
	}
}

func (h *history) advance(d time.Duration) [][]byte {
	before := h.now
	h.now = h.now.Add(d)
	return h.state.Advance(before, h.now, func() int { return h.covering })
}

func (h *history) judge(words []string) [][]byte {
	v := &treaty.Verdict{Outcome: treaty.NoBreach, Time: h.now, Position: treaty.Position{LatE7: 48e7, LonE7: 371e6}}
	rest := words[2:]
	if words[0] == "breach" {
		v.Outcome, v.Party, v.Clause = treaty.Breach, treaty.Party(words[2]), treaty.ClauseID(words[3])
		if words[4] == "east" {
			v.Position.LonE7 = 389e6
		}
		rest = words[5:]
	}
	if words[0] == "withdrawn" {
		v.Outcome, v.Withdrawn, rest = treaty.Inconclusive, true, words[3:]
	}
	for ; len(rest) > 1; rest = rest[2:] {
		switch rest[0] {
		case "ago":
			d, _ := time.ParseDuration(rest[1])
			v.Time = h.now.Add(-d)
		case "amends":
			v.Amends = h.names[rest[1]]
		}
	}
	id := treaty.HashOf([]byte(words[1]))
	h.names[words[1]] = id
	if v.Withdrawn {
		return h.state.Withdrawn(h.now, id, v, &treaty.Verdict{Outcome: treaty.Breach, Party: treaty.Party(words[2])})
	}
	return h.state.Judged(h.now, id, v)
}

func (h *history) run(words []string) (entries [][]byte, note string, err error) {
	switch words[0] {
	case "pass", "stands":
		d, err := time.ParseDuration(words[1])
		if words[0] == "stands" {
			return h.advance(d), "", err
		}
		for ; d > 0; d -= time.Minute {
			entries = append(entries, h.advance(time.Minute)...)
		}
		return entries, "", err
	case "covering":
		h.covering, err = strconv.Atoi(words[1])
		return nil, "", err
	case "breach", "nobreach", "withdrawn":
		return h.judge(words), "", nil
	case "settled":
		h.state.Settled(h.names[words[1]])
		return nil, "", nil
	case "ask":
		return h.state.Ask(h.now, h.Net.Index(treaty.Nation(words[1])), treaty.Party(words[2])), "", nil
	case "answer":
		return h.answer(words)
	}
	return nil, "", fmt.Errorf("unknown word %q", words[0])
}

func (h *history) answer(words []string) (entries [][]byte, note string, err error) {
	h.number++
	a := &treaty.Answer{Consultation: h.latest, Number: h.number, Mandate: treaty.MandateNotNeeded}
	err = a.Stance.UnmarshalText([]byte(words[2]))
	spare := words[len(words)-1] == "spare"
	for rest := words[3:]; len(rest) > 1 && err == nil; rest = rest[2:] {
		switch rest[0] {
		case "no":
			a.Number, err = strconv.ParseUint(rest[1], 10, 64)
		case "mandate":
			err = a.Mandate.UnmarshalText([]byte(rest[1]))
		case "until":
			var d time.Duration
			d, err = time.ParseDuration(rest[1])
			a.Mandate, a.Until = treaty.MandateGiven, h.now.Add(d)
		}
	}
	entries, note = h.state.Answer(h.now, h.Net.Index(treaty.Nation(words[1])), a,
		treaty.HashOf(fmt.Append(nil, h.number)), spare)
	return entries, note, err
}

// show formats an entry in one or two lines.
func (h *history) show(entry []byte) string {
	c, err := h.Net.ParseConsultation(entry)
	if err != nil {
		return err.Error() + "\n"
	}
	h.latest = c.Name(treaty.HashOf(entry))
	ago := func(t treaty.Time) string {
		if t == 0 {
			return "-"
		}
		return t.Sub(c.LedgerTime).String()
	}
	out := fmt.Sprintf("%s %s %s round %d, silent %v, first %s, full %s\n    %s\n", c.Party, c.State, c.Event, c.Round,
		c.Silent, ago(c.First), ago(c.Full), c.Summary)
	if g := c.Grounds; g != nil {
		out += fmt.Sprintf("    %d verdicts, %s to %s\n", g.Count, g.From.Std().Format("2 15:04"),
			g.Until.Std().Format("2 15:04"))
	}
	return out
}

// TestHistories checks the rules of the package comment against the readable scripts in testdata. -rewrite accepts a
// change.
func TestHistories(t *testing.T) {
	for dir, change := range map[string]func(*treaty.Accord){
		"testdata/histories": treatytest.Consulting, "testdata/rounds": treatytest.ConsultingNewest,
	} {
		playAll(t, dir, change)
	}
}

func playAll(t *testing.T, dir string, change func(*treaty.Accord)) {
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		h := newHistory(4, change)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var b strings.Builder
			for line := range strings.SplitSeq(d.Input, "\n") {
				entries, note, err := h.run(strings.Fields(line))
				if err != nil {
					d.Fatalf(t, "%s: %v", line, err)
				}
				for _, e := range entries {
					b.WriteString(h.show(e))
				}
				if note != "" {
					b.WriteString(note + "\n")
				}
				h.after(t)
			}
			return b.String()
		})
	})
}

// Would catch a breach that counts for more than one round of a trigger, so that one act is put to the governments
// repeatedly.
func TestBreachCountsOnce(t *testing.T) {
	f := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Triggers[1].Quarters, a.Triggers[1].Stretches, a.Triggers[1].WithinNs = 2, 0, int64(5*24*time.Hour)
	})
	h := &history{Fixture: f, state: consult.New(f.Net), now: start, covering: 4, names: map[string]treaty.Hash{}}
	var rounds []int
	for i, step := range []string{
		"breach v1 B 1.1 west", "pass 1h", "breach v2 B 1.1 west", "pass 25h",
		"breach v3 B 1.1 west", "pass 1h", "breach v4 B 1.1 west",
	} {
		entries, _, err := h.run(strings.Fields(step))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if c, err := f.Net.ParseConsultation(e); err != nil || c.Event == treaty.EventTrigger {
				rounds = append(rounds, i)
			}
		}
	}
	if !slices.Equal(rounds, []int{2, 6}) {
		t.Errorf("rounds began with steps %v, want 2 and 6", rounds)
	}
}
