package finality

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// world is a network of real machines whose messages wait until a test delivers them. Messages are really signed unless
// sealed is true. Then signatures are assumed unforgeable and skipped, which makes thousands of runs affordable.
type world struct {
	fix          *treatytest.Fixture
	sealed       bool
	now          time.Duration
	nodes        []*seat // in the order in which they propose at height 1: p0, p1, ...
	wire         []letter
	roundChanges map[string]SignedRoundChange // the round changes by their raw bytes; used only if sealed is true
	note         func(n *seat, e Effect)
}

// seat is one nation: its machine, its disk, and its prefix of the common ledger or of a fork.
type seat struct {
	nation  treaty.Nation
	label   string
	m       *Machine
	disk    *State
	last    *treaty.Certificate
	mine    *treaty.Cosignature
	noted   uint64
	applied int
	forked  bool
	objects int // the nation objects to checkpoints from this entry on; 0 for no objection
	liar    bool
	seen    []Message // the messages that a Byzantine nation has received
}

// letter is a message in transit.
type letter struct {
	from, to *seat
	kind     string
	msg      Message
	raw      []byte // if set, the receiver parses and verifies these bytes
}

func newWorld(n int, timeout time.Duration, sealed bool) (*world, error) {
	w := &world{fix: treatytest.New(n), sealed: sealed, roundChanges: map[string]SignedRoundChange{}, note: func(*seat, Effect) {}}
	probe := &Machine{cfg: Config{Net: w.fix.Net}}
	for r := range uint64(n) {
		s := &seat{nation: probe.Proposer(1, r), label: fmt.Sprintf("p%d", r)}
		w.nodes = append(w.nodes, s)
		if err := w.start(s, timeout); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (w *world) start(s *seat, timeout time.Duration) error {
	m, err := New(Config{Net: w.fix.Net, Self: s.nation, View: s, Timeout: timeout, State: s.disk, Last: s.last}, w.now)
	if err != nil {
		return err
	}
	m.RestoreCosigned(s.noted, s.mine)
	s.m = m
	return nil
}

func (s *seat) Frontier() treaty.Checkpoint { return point(s.applied, s.forked) }
func (s *seat) Boundaries() []treaty.Checkpoint {
	return (&simNode{last: s.last, applied: s.applied, forked: s.forked}).Boundaries()
}

func (s *seat) Holds(c treaty.Checkpoint) bool {
	return int(c.Index) <= s.applied && c == point(int(c.Index), s.forked)
}

func (s *seat) Objection(c treaty.Checkpoint) string {
	if s.objects > 0 && int(c.Index) >= s.objects {
		return "a record was left out"
	}
	return ""
}

// named returns a checkpoint's label: e3 in the common order, e3' in the forked one, and otherwise its hash.
func named(c treaty.Checkpoint) string {
	for _, forked := range []bool{false, true} {
		if c == point(int(c.Index), forked) {
			return fmt.Sprintf("e%d%s", c.Index, map[bool]string{true: "'"}[forked])
		}
	}
	return c.Root.Short()
}

func (w *world) seat(n treaty.Nation) *seat {
	return w.nodes[slices.IndexFunc(w.nodes, func(s *seat) bool { return s.nation == n })]
}

// seal turns a nation's statement into a message. It signs the message unless w.sealed is true.
func (w *world) seal(s *seat, say Say) (Message, []byte, error) {
	switch {
	case say.Certificate != nil:
		return Message{From: s.nation, Certificate: say.Certificate}, nil, nil
	case say.Cosignature != nil:
		return Message{From: s.nation, Cosignature: say.Cosignature}, nil, nil
	case say.Cosigned != nil:
		return Message{From: s.nation, Cosigned: say.Cosigned}, nil, nil
	case !w.sealed:
		raw, err := (&sim{fix: w.fix}).signed(s.nation, &say)
		return Message{From: s.nation}, raw, err
	}
	msg := Message{From: s.nation, Status: say.Status}
	switch {
	case say.Vote != nil:
		msg.Vote = &Vote{Vote: *say.Vote, Sig: treaty.VoteSig{Nation: s.nation, Prepared: say.Vote.Prepared}}
	case say.RoundChange != nil:
		raw := string(s.nation) + string(treaty.Encode(say.RoundChange))
		msg.RoundChange = &SignedRoundChange{RoundChange: *say.RoundChange, From: s.nation, Raw: []byte(raw)}
		w.roundChanges[raw] = *msg.RoundChange
	case say.Proposal != nil:
		msg.Proposal = &Proposal{Proposal: *say.Proposal}
		for _, raw := range say.Proposal.RoundChanges {
			msg.Proposal.Opened = append(msg.Proposal.Opened, w.roundChanges[string(raw)])
		}
	}
	return msg, nil, nil
}

func kindOf(s Say) string {
	switch {
	case s.Status != nil:
		return "status"
	case s.Proposal != nil:
		return "proposal"
	case s.Vote != nil:
		return s.Vote.Step.String()
	case s.RoundChange != nil:
		return "wish"
	case s.Certificate != nil:
		return "certificate"
	case s.Cosigned != nil:
		return "cosigned"
	}
	return "cosignature"
}

// post sends a statement into the network.
func (w *world) post(s *seat, say Say) (letter, error) {
	msg, raw, err := w.seal(s, say)
	l := letter{from: s, kind: kindOf(say), msg: msg, raw: raw}
	for _, to := range w.nodes {
		if to != s && (say.To == "" || say.To == to.nation) {
			l.to = to
			w.wire = append(w.wire, l)
		}
	}
	return l, err
}

// arrive delivers a message. It returns an error if the receiver refuses the message before its machine sees it.
func (w *world) arrive(l letter) error {
	msg := l.msg
	if l.raw != nil {
		var err error
		if msg, err = Open(w.fix.Net, l.raw); err != nil {
			return err
		}
	}
	if l.to.liar {
		l.to.seen = append(l.to.seen, msg)
		return nil
	}
	return w.carry(l.to, l.to.m.Step(w.now, msg))
}

// carry performs the effects, as the driver in node/finalize does.
func (w *world) carry(s *seat, effects []Effect) error {
	for _, e := range effects {
		w.note(s, e)
		switch {
		case e.Persist != nil:
			again, err := DecodeState(e.Persist.Encode())
			if err != nil {
				return err
			}
			s.disk = again
		case e.Say != nil:
			l, err := w.post(s, *e.Say)
			if err != nil {
				return err
			}
			if e.Say.Vote != nil || e.Say.RoundChange != nil {
				l.to = s
				if err := w.arrive(l); err != nil {
					return fmt.Errorf("%s cannot read its own %s: %w", s.label, l.kind, err)
				}
			}
		case e.Certified != nil:
			if err := w.settle(s, e.Certified); err != nil {
				return err
			}
		case e.Cosigned != nil:
			if !w.sealed {
				if _, err := w.fix.Net.CheckpointNote(e.Cosigned); err != nil {
					return err
				}
			}
			s.noted = e.Cosigned[0].Size
		}
	}
	return nil
}

func (w *world) cosign(s *seat, c treaty.Checkpoint) (*treaty.Cosignature, error) {
	if w.sealed {
		return &treaty.Cosignature{Nation: s.nation, Size: c.Size, Root: c.Root}, nil
	}
	return w.fix.Net.Cosign(s.nation, w.fix.Keys[s.nation].Cosign, c, 1_700_000_000)
}

func (w *world) settle(s *seat, c *treaty.Certificate) error {
	if c.Step != treaty.StepCommit {
		return fmt.Errorf("%s would cosign under a %s certificate", s.label, c.Step)
	}
	if !w.sealed {
		if err := w.fix.Net.VerifyCertificate(c); err != nil {
			return err
		}
	}
	s.last = c
	s.applied = max(s.applied, int(c.Checkpoint.Index))
	if !s.Holds(c.Checkpoint) {
		s.forked = false
	}
	var err error
	if s.mine, err = w.cosign(s, c.Checkpoint); err != nil {
		return err
	}
	return w.carry(s, s.m.Settled(w.now, c, s.mine))
}

// tick advances the time, and fires every timer that is due.
func (w *world) tick(d time.Duration) error {
	w.now += d
	for _, s := range w.nodes {
		if at, ok := s.m.Deadline(); ok && at <= w.now && !s.liar {
			if err := w.carry(s, s.m.Tick(w.now)); err != nil {
				return err
			}
		}
	}
	return nil
}

// labels returns the labels of a certificate's signers.
func (w *world) labels(c *treaty.Certificate) string {
	var out []string
	for _, s := range c.Sigs {
		out = append(out, w.seat(s.Nation).label)
	}
	slices.Sort(out)
	return strings.Join(out, ",")
}
