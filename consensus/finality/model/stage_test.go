package model

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"truceline/consensus/finality"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// stage runs three real machines (h1 to h3) and one Byzantine nation, with real keys and encodings, beside a state of
// the model. The model must allow every statement of a machine, and then takes the same step.
type stage struct {
	m            *Model
	state        State
	fix          *treatytest.Fixture
	seats        []*seat // indexed by the model's nation numbers; the Byzantine nation is last
	now          time.Duration
	roundChanges map[said]finality.SignedRoundChange
	votes        map[said]finality.Vote
	// proposals holds the values that the machines proposed on their own.
	proposals map[said]Value
	cosigs    []*treaty.Cosignature
	parents   [maxHeights + 1]treaty.Checkpoint // the checkpoint that each height extends
}

// seat is one nation. The test sets the contents of its ledger.
type seat struct {
	number int
	nation treaty.Nation
	m      *finality.Machine
	disk   *finality.State
	last   *treaty.Certificate
	mine   *treaty.Cosignature
	holds  treaty.Checkpoint // the checkpoint that the nation would prepare now
	likes  treaty.Checkpoint // the checkpoint to propose if no lock binds it; size 0 for none
	tip    treaty.Checkpoint
}

func (s *seat) Frontier() treaty.Checkpoint        { return s.tip }
func (s *seat) Holds(c treaty.Checkpoint) bool     { return c == s.holds }
func (s *seat) Objection(treaty.Checkpoint) string { return "" }
func (s *seat) Boundaries() []treaty.Checkpoint {
	if s.likes.Size == 0 {
		return nil
	}
	return []treaty.Checkpoint{s.likes}
}

// said identifies one statement. For a Byzantine round change, the lock is the round of the certificate that it
// carries.
type said struct {
	kind                       Kind
	nation, height, round, arg int // arg: the value of a vote, the lock of a round change
}

var fixtureOf4 = treatytest.New(4)

func newStage(liar int) (*stage, error) {
	m, err := New(Bound{Nations: 4, Heights: 2, Rounds: 4, Order: Free})
	if err != nil {
		return nil, err
	}
	g := &stage{
		m: m, fix: fixtureOf4, roundChanges: map[said]finality.SignedRoundChange{}, votes: map[said]finality.Vote{},
		proposals: map[said]Value{},
	}
	nations := slices.Clone(g.fix.Net.Nations())
	nations = append(slices.Delete(slices.Clone(nations), liar, liar+1), nations[liar])
	for i, n := range nations {
		s := &seat{
			number: i, nation: n,
			tip: treaty.Checkpoint{Size: 100, Root: treaty.HashOf([]byte(n)), Index: 100, Term: 1},
		}
		g.seats = append(g.seats, s)
		if i < m.Honest() {
			if err := g.start(s); err != nil {
				return nil, err
			}
		}
	}
	return g, nil
}

// start starts a nation's machine, from its persisted state if it has one.
func (g *stage) start(s *seat) error {
	m, err := finality.New(finality.Config{
		Net: g.fix.Net, Self: s.nation, View: s, Timeout: time.Second, State: s.disk, Last: s.last,
	}, g.now)
	if err != nil {
		return err
	}
	m.RestoreCosigned(0, s.mine)
	s.m = m
	return g.carry(s, m.Advance(g.now))
}

// checkpoint returns the checkpoint for value v at height h. It extends the checkpoint settled at the previous height.
func (g *stage) checkpoint(h int, v Value) treaty.Checkpoint {
	at := uint64(h + 1)
	return treaty.Checkpoint{
		Size: 3 * at, Root: treaty.HashOf(fmt.Appendf(nil, "%x %d", g.parents[h].Root, v)),
		Index: at, Term: 1,
	}
}

func (g *stage) value(h int, c treaty.Checkpoint) (Value, error) {
	for _, v := range values {
		if g.checkpoint(h, v) == c {
			return v, nil
		}
	}
	return 0, fmt.Errorf("no value of height %d is %+v", h, c)
}

// sign signs a statement, and parses and verifies it as a receiver would.
func (g *stage) sign(s *seat, t treaty.ContentType, v any) ([]byte, finality.Message, error) {
	body := treaty.Encode(v)
	key := statement{g.fix.Net.Digest, s.nation, t, string(body)}
	if known, ok := messages.Load(key); ok {
		m := known.(message)
		return m.raw, m.opened, nil
	}
	raw, err := g.fix.Signers[s.nation].Sign(t, body)
	if err != nil {
		return nil, finality.Message{}, err
	}
	opened, err := finality.Open(g.fix.Net, raw)
	if err == nil {
		messages.Store(key, message{raw, opened})
	}
	return raw, opened, err
}

// messages caches the signed message of each statement, because signing would take half of the tests' time.
var messages sync.Map

type statement struct {
	accord treaty.Hash
	nation treaty.Nation
	kind   treaty.ContentType
	body   string
}

type message struct {
	raw    []byte
	opened finality.Message
}

// carry performs the effects as the driver in node/finalize does, and checks each statement against the model.
func (g *stage) carry(s *seat, effects []finality.Effect) error {
	for _, e := range effects {
		var err error
		switch {
		case e.Persist != nil:
			s.disk, err = finality.DecodeState(e.Persist.Encode())
		case e.Say != nil && e.Say.Status != nil:
			err = g.told(s, e.Say)
		case e.Say != nil && e.Say.Proposal != nil:
			p := e.Say.Proposal
			g.proposals[said{0, s.number, int(p.Height) - 1, int(p.Round), 0}],
				err = g.value(int(p.Height)-1, p.Checkpoint)
		case e.Say != nil && e.Say.Vote != nil:
			err = g.voted(s, e.Say.Vote)
		case e.Say != nil && e.Say.RoundChange != nil:
			err = g.requested(s, e.Say.RoundChange)
		case e.Certified != nil:
			err = g.certified(s, e.Certified)
		case e.Cosigned != nil:
			err = g.cosigned(e.Cosigned)
		case e.Equivocation != nil && e.Equivocation.Nation != g.seats[g.m.Honest()].nation:
			err = fmt.Errorf("%s is shown to have voted twice", e.Equivocation.Nation)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// told delivers a status to the proposer. The model has no statuses, because no safety rule depends on them.
func (g *stage) told(s *seat, say *finality.Say) error {
	_, msg, err := g.sign(s, treaty.TypeStatus, say.Status)
	if err != nil {
		return err
	}
	for _, to := range g.seats[:g.m.Honest()] {
		if to != s && to.nation == say.To && to.likes.Size != 0 {
			return g.hear(to, msg, 0, 0)
		}
	}
	return nil
}

// take applies a machine's step to the model, and returns an error if the model forbids it.
func (g *stage) take(t Step) error {
	if !g.m.Allows(&g.state, t) {
		return fmt.Errorf("the model does not allow h%d: %+v", t.Nation+1, t)
	}
	g.state = g.m.Take(g.state, t)
	if c := g.m.Conflict(&g.state); c != "" {
		return fmt.Errorf("%s", c)
	}
	return nil
}

// has reports whether the model has taken step t. It ignores the round of a Settle.
func (g *stage) has(t Step) bool {
	i, h, r := t.Nation, t.Height, t.Round
	switch t.Kind {
	case RoundChange:
		return g.state.get(i, requested(h, r)) == uint8(t.Lock+2)
	case Prepare:
		return g.state.get(i, prepared(h, r)) == uint8(t.Value)
	case Commit:
		return g.state.get(i, committed(h, r)) == uint8(t.Value)
	}
	return g.state.get(i, settled(h)) == uint8(t.Value)
}

func (g *stage) voted(s *seat, v *treaty.Vote) error {
	h := int(v.Height) - 1
	value, err := g.value(h, v.Checkpoint)
	if err != nil {
		return err
	}
	t := Step{Kind: Prepare, Nation: s.number, Height: h, Round: int(v.Round), Value: value, Lock: NoLock}
	if v.Step == treaty.StepCommit {
		t.Kind = Commit
	}
	_, msg, err := g.sign(s, treaty.TypeVote, v)
	if err != nil {
		return err
	}
	if !g.has(t) { // otherwise the machine is only repeating a statement
		if err := g.take(t); err != nil {
			return err
		}
		g.votes[said{t.Kind, s.number, h, t.Round, int(value)}] = *msg.Vote
	}
	return g.carry(s, s.m.Step(g.now, msg))
}

func (g *stage) requested(s *seat, w *treaty.RoundChange) error {
	h := int(w.Height) - 1
	t := Step{Kind: RoundChange, Nation: s.number, Height: h, Round: int(w.Round), Lock: NoLock}
	if c := w.Prepared; c != nil {
		t.Lock = int(c.Round)
		if v, err := g.value(h, c.Checkpoint); err != nil || g.state.get(s.number, committed(h, t.Lock)) != uint8(v) {
			return fmt.Errorf("h%d shows a certificate that it did not commit on: %+v, %w", s.number+1, t, err)
		}
	}
	_, msg, err := g.sign(s, treaty.TypeRoundChange, w)
	if err != nil {
		return err
	}
	if !g.has(t) {
		if err := g.take(t); err != nil {
			return err
		}
		g.roundChanges[said{RoundChange, s.number, h, t.Round, t.Lock}] = *msg.RoundChange
	}
	return g.carry(s, s.m.Step(g.now, msg))
}

func (g *stage) certified(s *seat, c *treaty.Certificate) error {
	if err := g.fix.Net.VerifyCertificate(c); err != nil {
		return err
	}
	h := int(c.Height) - 1
	v, err := g.value(h, c.Checkpoint)
	if err != nil {
		return err
	}
	if err := g.take(Step{Settle, s.number, h, int(c.Round), v, NoLock}); err != nil {
		return err
	}
	g.parents[h+1] = c.Checkpoint
	s.last, s.likes = c, treaty.Checkpoint{}
	if h+1 == g.m.Heights {
		s.tip = c.Checkpoint // leave no entries to agree on beyond the bound
	}
	if s.mine, err = g.fix.Net.Cosign(s.nation, g.fix.Keys[s.nation].Cosign, c.Checkpoint, 1_700_000_000); err != nil {
		return err
	}
	g.cosigs = append(g.cosigs, s.mine)
	return g.carry(s, s.m.Settled(g.now, c, s.mine))
}

// cosigned checks that q cosignatures are of a value that was settled.
func (g *stage) cosigned(list []*treaty.Cosignature) error {
	if _, err := g.fix.Net.CheckpointNote(list); err != nil {
		return err
	}
	h := int(list[0].Size)/3 - 1
	for _, v := range values {
		if c := g.checkpoint(h, v); c.Root == list[0].Root && g.m.cosigned(&g.state, h, v) {
			return nil
		}
	}
	return fmt.Errorf("cosigned without being settled: size %d", list[0].Size)
}

// liarVote returns the Byzantine nation's vote for any value.
func (g *stage) liarVote(k Kind, h, r int, v Value) (finality.Message, error) {
	vote := &treaty.Vote{
		Height: uint64(h + 1), Round: uint64(r), Step: treaty.StepPrepare,
		Checkpoint: g.checkpoint(h, v),
	}
	if k == Commit {
		vote.Step, vote.Prepared = treaty.StepCommit, treaty.HashOf([]byte("made up"))
	}
	_, msg, err := g.sign(g.seats[g.m.Honest()], treaty.TypeVote, vote)
	return msg, err
}

// certificate builds a certificate from a round's existing honest votes and the Byzantine nation's vote.
func (g *stage) certificate(k Kind, h, r int, v Value) (*treaty.Certificate, error) {
	c := &treaty.Certificate{
		Height: uint64(h + 1), Round: uint64(r), Step: treaty.StepPrepare,
		Checkpoint: g.checkpoint(h, v),
	}
	if k == Commit {
		c.Step = treaty.StepCommit
	}
	msg, err := g.liarVote(k, h, r, v)
	if err != nil {
		return nil, err
	}
	c.Sigs = append(c.Sigs, msg.Vote.Sig)
	for i := range g.m.Honest() {
		if vote, ok := g.votes[said{k, i, h, r, int(v)}]; ok && len(c.Sigs) < g.m.Quorum() {
			c.Sigs = append(c.Sigs, vote.Sig)
		}
	}
	bySigner(c)
	return c, nil
}

func bySigner(c *treaty.Certificate) {
	slices.SortFunc(c.Sigs, func(a, b treaty.VoteSig) int {
		if a.Nation < b.Nation {
			return -1
		}
		return 1
	})
}

// liarRoundChange returns the Byzantine nation's round change, with a prepare certificate that it can build, or with
// none.
func (g *stage) liarRoundChange(h, r, lock int, v Value) (finality.SignedRoundChange, error) {
	w := &treaty.RoundChange{Height: uint64(h + 1), Round: uint64(r)}
	if lock != NoLock {
		var err error
		if w.Prepared, err = g.certificate(Prepare, h, lock, v); err != nil {
			return finality.SignedRoundChange{}, err
		}
	}
	_, msg, err := g.sign(g.seats[g.m.Honest()], treaty.TypeRoundChange, w)
	if err != nil {
		return finality.SignedRoundChange{}, err
	}
	return *msg.RoundChange, nil
}

// roundChangeOf returns honest nation i's round change for round r of height h.
func (g *stage) roundChangeOf(i, h, r int) finality.SignedRoundChange {
	return g.roundChanges[said{RoundChange, i, h, r, int(g.state.get(i, requested(h, r))) - 2}]
}

// propose signs a proposal with the key of the round's proposer, because the model treats every proposer as Byzantine.
func (g *stage) propose(h, r int, v Value, opened []finality.SignedRoundChange) (finality.Message, error) {
	p := &treaty.Proposal{Height: uint64(h + 1), Round: uint64(r), Checkpoint: g.checkpoint(h, v)}
	for _, w := range opened {
		p.RoundChanges = append(p.RoundChanges, w.Raw)
	}
	who := g.seats[0].m.Proposer(p.Height, p.Round)
	at := slices.IndexFunc(g.seats, func(s *seat) bool { return s.nation == who })
	_, msg, err := g.sign(g.seats[at], treaty.TypeProposal, p)
	return msg, err
}

// hear delivers a message to a nation whose ledger currently holds the value would, or no value.
func (g *stage) hear(s *seat, msg finality.Message, h int, would Value) error {
	s.holds = treaty.Checkpoint{}
	if would != 0 {
		s.holds = g.checkpoint(h, would)
	}
	err := g.carry(s, s.m.Step(g.now, msg))
	s.holds = treaty.Checkpoint{}
	return err
}
