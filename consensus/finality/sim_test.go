package finality

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var seeds = flag.Uint64("seeds", 8, "how many seeds TestSimulation draws")

// simNode is one simulated nation: the real machine, a disk with its persisted state, and a prefix of the common
// ledger.
type simNode struct {
	nation  treaty.Nation
	m       *Machine
	disk    *State
	last    *treaty.Certificate
	mine    *treaty.Cosignature
	noted   uint64 // size of the cosigned checkpoint stored
	applied int
	liar    bool
	silent  bool // a Byzantine nation that sends nothing
	forked  bool // the nation's Raft log differs from the honest one
}

// sim is a network in virtual time, whose seeded transport loses and reorders messages.
type sim struct {
	t     *testing.T
	rng   *rand.Rand
	fix   *treatytest.Fixture
	nodes map[treaty.Nation]*simNode
	wire  []delivery
	now   time.Duration
	certs map[uint64]treaty.Checkpoint // the checkpoints that honest nodes saw certified, by height
	sizes map[uint64]treaty.Hash       // the roots that honest nations cosigned, by size
	loss  float64
	cuts  map[[2]treaty.Nation]time.Duration                   // when the outage of each directed link ends
	tells func(from *simNode, to treaty.Nation, say *Say) bool // filters outgoing messages; nil passes all

	// Signatures and their verification are cached, because they would take nine tenths of the test's time.
	signatures map[string][]byte
	read       map[string]readOnce
	verified   map[treaty.Hash]bool
	cosigned   map[string]*treaty.Cosignature
}

type delivery struct {
	at   time.Duration
	to   treaty.Nation
	raw  []byte
	self *Message // forwarded without signing
}

// point returns the checkpoint after k entries of the common Raft log, or of a forked one.
func point(k int, forked bool) treaty.Checkpoint {
	return treaty.Checkpoint{
		Size: uint64(3 * k), Root: treaty.HashOf(fmt.Appendf(nil, "%d %v", k, forked && k > 5)), Index: uint64(k),
		Term: 1,
	}
}

func (n *simNode) Frontier() treaty.Checkpoint { return point(n.applied, n.forked) }
func (n *simNode) Objection(treaty.Checkpoint) string {
	return ""
}

func (n *simNode) Holds(c treaty.Checkpoint) bool {
	return int(c.Index) <= n.applied && c == point(int(c.Index), n.forked)
}

func (n *simNode) Boundaries() (bs []treaty.Checkpoint) {
	from := 0
	if n.last != nil {
		from = int(n.last.Checkpoint.Index)
	}
	for k := from + 1; k <= n.applied; k++ {
		bs = append(bs, point(k, n.forked))
	}
	return bs
}

func newSim(t *testing.T, n int, seed uint64, liars int) *sim {
	s := &sim{
		t: t, rng: rand.New(rand.NewPCG(seed, 7)), fix: treatytest.New(n), nodes: map[treaty.Nation]*simNode{},
		signatures: map[string][]byte{}, read: map[string]readOnce{}, verified: map[treaty.Hash]bool{},
		cosigned: map[string]*treaty.Cosignature{}, cuts: map[[2]treaty.Nation]time.Duration{},
		certs: map[uint64]treaty.Checkpoint{}, sizes: map[uint64]treaty.Hash{},
	}
	for i, k := range s.fix.Net.Nations() {
		s.nodes[k] = &simNode{nation: k, liar: i < liars}
		s.start(s.nodes[k])
	}
	return s
}

func (s *sim) start(n *simNode) {
	m, err := New(Config{
		Net: s.fix.Net, Self: n.nation, View: n, Timeout: time.Second, State: n.disk, Last: n.last,
	}, s.now)
	if err != nil {
		s.t.Fatal(err)
	}
	m.RestoreCosigned(n.noted, n.mine)
	n.m = m
}

func (s *sim) sign(n *simNode, say *Say) []byte {
	raw, err := s.signed(n.nation, say)
	if err != nil {
		s.t.Fatal(err)
	}
	return raw
}

// signed signs a statement. It caches the result, because signatures are deterministic.
func (s *sim) signed(n treaty.Nation, say *Say) ([]byte, error) {
	var t treaty.ContentType
	var v any
	switch {
	case say.Status != nil:
		t, v = treaty.TypeStatus, say.Status
	case say.Proposal != nil:
		t, v = treaty.TypeProposal, say.Proposal
	case say.Vote != nil:
		t, v = treaty.TypeVote, say.Vote
	case say.RoundChange != nil:
		t, v = treaty.TypeRoundChange, say.RoundChange
	}
	payload := treaty.Encode(v)
	k := string(n) + string(t) + string(payload)
	if raw, ok := s.signatures[k]; ok {
		return raw, nil
	}
	raw, err := s.fix.Signers[n].Sign(t, payload)
	if s.signatures != nil {
		s.signatures[k] = raw
	}
	return raw, err
}

// opened is like Open, but verifies each message once for all receivers.
func (s *sim) opened(raw []byte) (Message, error) {
	o, ok := s.read[string(raw)]
	if !ok {
		o.msg, o.err = Open(s.fix.Net, raw)
		s.read[string(raw)] = o
	}
	return o.msg, o.err
}

type readOnce struct {
	msg Message
	err error
}

func (s *sim) send(from, to treaty.Nation, d delivery) {
	if s.rng.Float64() < s.loss || s.now < s.cuts[[2]treaty.Nation{from, to}] || s.nodes[from].silent {
		return
	}
	d.to, d.at = to, s.now+time.Duration(s.rng.IntN(80))*time.Millisecond
	s.wire = append(s.wire, d)
}

// do carries out effects in order, as the driver does.
func (s *sim) do(n *simNode, effects []Effect) {
	for _, e := range effects {
		switch {
		case e.Persist != nil:
			again, err := DecodeState(e.Persist.Encode())
			if err != nil {
				s.t.Fatal(err)
			}
			n.disk = again
		case e.Say != nil:
			s.say(n, e.Say)
		case e.Certified != nil:
			s.settle(n, e.Certified)
		case e.Cosigned != nil:
			s.check(n, e.Cosigned)
		case e.Equivocation != nil && !s.nodes[e.Equivocation.Nation].liar:
			s.t.Fatalf("honest %s is shown to have voted twice: %+v", e.Equivocation.Nation, e.Equivocation)
		}
	}
}

func (s *sim) say(n *simNode, say *Say) {
	d := delivery{}
	switch {
	case say.Certificate != nil:
		d.self = &Message{From: n.nation, Certificate: say.Certificate}
	case say.Cosignature != nil:
		d.self = &Message{From: n.nation, Cosignature: say.Cosignature}
	case say.Cosigned != nil:
		d.self = &Message{From: n.nation, Cosigned: say.Cosigned}
	default:
		d.raw = s.sign(n, say)
		if say.Vote != nil || say.RoundChange != nil {
			msg, err := s.opened(d.raw)
			if err != nil {
				s.t.Fatalf("%s made a message that it cannot read: %v", n.nation, err)
			}
			defer func() { s.do(n, n.m.Step(s.now, msg)) }()
		}
	}
	for _, to := range s.fix.Net.Nations() {
		if to != n.nation && (say.To == "" || say.To == to) && (s.tells == nil || s.tells(n, to, say)) {
			if n.liar && say.To == "" && s.rng.IntN(2) == 0 {
				d.raw = s.lie(n, say, d.raw)
			}
			s.send(n.nation, to, d)
		}
	}
}

// lie returns a falsified message: a vote or proposal with another root, or a round change without its lock.
func (s *sim) lie(n *simNode, say *Say, honest []byte) []byte {
	other := treaty.HashOf([]byte{byte(s.rng.IntN(3))})
	switch {
	case say.Vote != nil:
		v := *say.Vote
		v.Checkpoint.Root = other
		return s.sign(n, &Say{Vote: &v})
	case say.Proposal != nil:
		p := *say.Proposal
		if s.rng.IntN(2) == 0 {
			p.Checkpoint.Root = other
		} else {
			p.Checkpoint = point(max(1, int(p.Checkpoint.Index)-1), false)
		}
		return s.sign(n, &Say{Proposal: &p})
	case say.RoundChange != nil:
		return s.sign(n, &Say{RoundChange: &treaty.RoundChange{Height: say.RoundChange.Height, Round: say.RoundChange.Round}})
	}
	return honest
}

func (s *sim) settle(n *simNode, c *treaty.Certificate) {
	if d := c.Digest(); !s.verified[d] {
		if err := s.fix.Net.VerifyCertificate(c); err != nil {
			s.t.Fatalf("%s holds a certificate that does not verify: %v", n.nation, err)
		}
		s.verified[d] = true
	}
	if was, ok := s.certs[c.Height]; ok && was != c.Checkpoint {
		s.t.Fatalf("two certificates at height %d: %+v and %+v", c.Height, was, c.Checkpoint)
	}
	s.certs[c.Height] = c.Checkpoint
	n.last = c
	n.applied = max(n.applied, int(c.Checkpoint.Index)) // the node fetches the entries that it lacks
	if !n.Holds(c.Checkpoint) {
		n.forked = false // the node discards its tentative entries
	}
	k := fmt.Sprint(n.nation, c.Checkpoint)
	cosig := s.cosigned[k]
	if cosig == nil {
		var err error
		if cosig, err = s.fix.Net.Cosign(n.nation, s.fix.Keys[n.nation].Cosign, c.Checkpoint,
			1_700_000_000); err != nil {
			s.t.Fatal(err)
		}
		s.cosigned[k] = cosig
	}
	if was, ok := s.sizes[c.Checkpoint.Size]; ok && was != c.Checkpoint.Root && !n.liar {
		s.t.Fatalf("honest nations cosigned two roots of size %d", c.Checkpoint.Size)
	}
	s.sizes[c.Checkpoint.Size] = c.Checkpoint.Root
	n.mine = cosig
	s.do(n, n.m.Settled(s.now, c, cosig))
}

func (s *sim) check(n *simNode, list []*treaty.Cosignature) {
	if _, err := s.fix.Net.CheckpointNote(list); err != nil {
		s.t.Fatalf("%s: %v", n.nation, err)
	}
	n.noted = list[0].Size
}

// run advances virtual time in steps of 10 ms.
func (s *sim) run(d time.Duration, each func()) {
	for end := s.now + d; s.now < end; {
		s.now += 10 * time.Millisecond
		due := s.wire
		s.wire = nil
		s.rng.Shuffle(len(due), func(i, j int) { due[i], due[j] = due[j], due[i] })
		for _, w := range due {
			if w.at > s.now {
				s.wire = append(s.wire, w)
				continue
			}
			n := s.nodes[w.to]
			msg := w.self
			if msg == nil {
				o, err := s.opened(w.raw)
				if err != nil {
					continue // a Byzantine message that honest nodes refuse
				}
				msg = &o
			}
			s.do(n, n.m.Step(s.now, *msg))
		}
		for _, k := range s.fix.Net.Nations() {
			n := s.nodes[k]
			if at, ok := n.m.Deadline(); ok && at <= s.now {
				s.do(n, n.m.Tick(s.now))
			}
		}
		if each != nil {
			each()
		}
	}
}

// Runs with f Byzantine nations, losses, crashes and a forked Raft log. Would catch two certificates for one height,
// two cosigned roots for one size, and a node that does not catch up once the network heals.
func TestSimulation(t *testing.T) {
	draws := *seeds
	if testing.Short() {
		draws = min(draws, 2) // one run without and one with Byzantine nations
	}
	for seed := range draws {
		for _, n := range []int{4, 5, 6, 7} {
			t.Run(fmt.Sprintf("n=%d/seed=%d", n, seed), func(t *testing.T) {
				t.Parallel()
				s := newSim(t, n, seed, treaty.Faulty(n)*int(seed%2))
				s.loss = 0.3 * s.rng.Float64()
				for _, x := range s.nodes { // with f silent nations, every honest one is needed
					x.silent = x.liar && seed%4 == 3
				}
				if seed%3 == 0 { // fork the Raft log: one nation holds another suffix
					s.nodes[s.fix.Net.Nations()[n-1]].forked = true
				}
				target := 0
				s.run(40*time.Second, func() {
					if s.rng.IntN(20) == 0 && target < 200 {
						target++
					}
					for _, k := range s.fix.Net.Nations() {
						x := s.nodes[k]
						if x.applied < target && s.rng.IntN(3) == 0 {
							x.applied++
							s.do(x, x.m.Advance(s.now))
						}
						if s.rng.IntN(3000) == 0 { // power cut: all state that was not persisted is lost
							s.start(x)
						}
						if s.rng.IntN(500) == 0 { // cut a nation's link to one peer, or to all, for a while
							to, until := s.fix.Net.Nations()[s.rng.IntN(n)],
								s.now+time.Duration(s.rng.Int64N(int64(8*time.Second)))
							for _, each := range s.fix.Net.Nations() {
								if each == to || seed%8 > 3 {
									s.cuts[[2]treaty.Nation{k, each}] = until
								}
							}
						}
					}
				})
				s.loss, s.cuts = 0, nil
				for _, x := range s.nodes {
					x.applied = max(x.applied, target)
					x.forked = false
					s.do(x, x.m.Advance(s.now))
				}
				s.run(60*time.Second, nil)
				for k, x := range s.nodes {
					if !x.liar && (x.last == nil || x.last.Checkpoint.Index < uint64(target)) {
						t.Errorf("%s is behind at %d, round %d wish %d, entry %d of %d", k, x.m.Height(), x.m.Round(),
							x.m.state.Round, x.m.certified().Index, target)
					}
					if !x.liar && x.m.Cosigned() < uint64(3*target) {
						t.Errorf("%s has cosigned checkpoints to size %d, want %d", k, x.m.Cosigned(), 3*target)
					}
				}
			})
		}
	}
}

// The Raft leader proposes in round 0 and collects the votes. Even if it and f-1 other Byzantine proposers abuse their
// turns, ordered entries must become FINAL within f+2 rounds. Would catch a vote, certificate or cosignature that
// depends on an honest collector.
func TestLyingLeader(t *testing.T) {
	for name, tells := range map[string]func(s *sim, to int, say *Say) bool{
		"says nothing":     func(*sim, int, *Say) bool { return false },
		"only proposes":    func(_ *sim, _ int, say *Say) bool { return say.Proposal != nil },
		"proposes to some": func(_ *sim, to int, say *Say) bool { return say.Proposal != nil && to%2 == 0 },
		"prepares only": func(_ *sim, _ int, say *Say) bool {
			return say.Certificate == nil || say.Certificate.Step == treaty.StepPrepare
		},
		"certifies to one": func(s *sim, to int, say *Say) bool {
			return say.Certificate == nil || to == s.fix.Net.N-1
		},
		"keeps cosignatures": func(_ *sim, _ int, say *Say) bool {
			return say.Cosigned == nil && say.Cosignature == nil
		},
		"passes on to nobody": func(_ *sim, _ int, say *Say) bool {
			return say.Certificate == nil && say.Cosigned == nil
		},
		"tells some and lies": func(_ *sim, to int, say *Say) bool { return to%3 > 0 },
		"lies to all":         func(*sim, int, *Say) bool { return true },
	} {
		for _, n := range []int{4, 7} {
			t.Run(fmt.Sprintf("%s/n=%d", name, n), func(t *testing.T) {
				t.Parallel()
				s := newSim(t, n, 3, treaty.Faulty(n))
				all := s.fix.Net.Nations()
				s.tells = func(from *simNode, to treaty.Nation, say *Say) bool {
					return !from.liar || tells(s, s.fix.Net.Index(to), say)
				}
				for _, k := range all {
					s.do(s.nodes[k], s.nodes[k].m.Lead(s.now, all[0]))
				}
				for entry := 1; entry <= 12; entry++ {
					for _, k := range all {
						s.nodes[k].applied = entry
						s.do(s.nodes[k], s.nodes[k].m.Advance(s.now))
					}
					s.run(time.Second<<(treaty.Faulty(n)+2)-time.Second, nil)
					for _, k := range all[treaty.Faulty(n):] {
						if m := s.nodes[k].m; m.Cosigned() < uint64(3*entry) {
							t.Fatalf("entry %d is not final at %s: height %d, round %d, cosigned size %d", entry, k,
								m.Height(), m.Round(), m.Cosigned())
						}
					}
				}
			})
		}
	}
}
