package model

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"truceline/consensus/finality"
)

// drive gives a nation's machine exactly the messages that justify a step of the model. ok is false if the machine
// cannot take that step: it abandons only one round at a time, unless it joins others' round changes.
func (g *stage) drive(t Step) (ok bool, err error) {
	s, h, r := g.seats[t.Nation], t.Height, t.Round
	switch t.Kind {
	case RoundChange:
		return g.driveRoundChange(s, t)
	case Prepare:
		if r < int(s.m.Round()) {
			return false, nil // others' round changes moved the machine to a later round, which the model does not track
		}
		msg, err := g.fit(t)
		if err != nil {
			return false, err
		}
		err = g.hear(s, msg, h, t.Value)
		own, has := g.proposals[said{0, t.Nation, h, r, 0}]
		return !has || own == t.Value, err // an honest proposer prepares only its own proposal
	case Commit:
		if r < int(s.m.Round()) {
			return false, nil
		}
		if err := g.enter(s, h, r); err != nil {
			return false, err
		}
	}
	return true, g.votesTo(s, t)
}

// fit returns a proposal that justifies the prepare t.
func (g *stage) fit(t Step) (finality.Message, error) {
	p := g.m.justified(&g.state, t.Height, t.Round, t.Value)
	var opened []finality.SignedRoundChange
	for _, i := range p.RoundChanges {
		opened = append(opened, g.roundChangeOf(i, t.Height, t.Round))
	}
	if t.Round > 0 && len(opened) < g.m.Quorum() {
		lock := NoLock
		if p.Liar {
			lock = p.High
		}
		w, err := g.liarRoundChange(t.Height, t.Round, lock, t.Value)
		if err != nil {
			return finality.Message{}, err
		}
		opened = append(opened, w)
	}
	return g.propose(t.Height, t.Round, t.Value, opened)
}

// lead drives a whole run. It may reorder steps with the same sort key, because a nation can only join a round change
// that it has received.
func (g *stage) lead(run []Step) error {
	run = slices.Clone(run)
	for len(run) > 0 {
		k := 0
		for ; k < len(run) && g.m.sortKey(run[k]) == g.m.sortKey(run[0]); k++ {
			if _, err := g.drive(run[k]); err != nil {
				return err
			}
			if g.has(run[k]) {
				break
			}
		}
		if k == len(run) || !g.has(run[k]) {
			return fmt.Errorf("the machine does not take %+v", run[0])
		}
		run = slices.Delete(run, k, k+1)
	}
	return nil
}

func (g *stage) driveRoundChange(s *seat, t Step) (bool, error) {
	h, r := t.Height, t.Round
	if at, rings := s.m.Deadline(); rings && r == int(s.m.Round())+1 {
		for range 64 { // the retransmission timer fires more often than the round's
			g.now = max(g.now, at)
			if err := g.carry(s, s.m.Tick(g.now)); err != nil || g.has(t) {
				return true, err
			}
			at, _ = s.m.Deadline()
		}
		return true, nil
	}
	for i := range g.m.Honest() { // f+1 round changes make the nation join
		if i != s.number && r > int(s.m.Round())+1 && g.state.get(i, requested(h, r)) != 0 {
			mine, err := g.liarRoundChange(h, r, NoLock, 0)
			if err != nil {
				return false, err
			}
			theirs := g.roundChangeOf(i, h, r)
			if err := g.hear(s, finality.Message{From: mine.From, RoundChange: &mine}, h, 0); err != nil {
				return false, err
			}
			return true, g.hear(s, finality.Message{From: theirs.From, RoundChange: &theirs}, h, 0)
		}
	}
	return false, nil
}

// enter delivers q round changes for a round to a nation.
func (g *stage) enter(s *seat, h, r int) error {
	if r == int(s.m.Round()) {
		return nil
	}
	w, err := g.liarRoundChange(h, r, NoLock, 0)
	if err != nil {
		return err
	}
	opened := []finality.SignedRoundChange{w}
	for i := range g.m.Honest() {
		if g.state.get(i, requested(h, r)) != 0 {
			opened = append(opened, g.roundChangeOf(i, h, r))
		}
	}
	for i := range opened {
		if err := g.hear(s, finality.Message{From: opened[i].From, RoundChange: &opened[i]}, h, 0); err != nil {
			return err
		}
	}
	return nil
}

// votesTo delivers the honest and Byzantine votes that a nation needs to commit or settle.
func (g *stage) votesTo(s *seat, t Step) error {
	k := Prepare
	if t.Kind == Settle {
		k = Commit
	}
	for i := range g.m.Honest() {
		if vote, ok := g.votes[said{k, i, t.Height, t.Round, int(t.Value)}]; ok {
			if err := g.hear(s, finality.Message{From: g.seats[i].nation, Vote: &vote}, t.Height, 0); err != nil {
				return err
			}
		}
	}
	if g.has(t) {
		return nil
	}
	msg, err := g.liarVote(k, t.Height, t.Round, t.Value)
	if err != nil {
		return err
	}
	return g.hear(s, msg, t.Height, 0)
}

// pick draws an allowed step, with equal probability for each kind.
func (g *stage) pick(rng *rand.Rand) (Step, bool) {
	var by [Settle + 1][]Step
	for _, t := range g.m.Steps(g.state) {
		by[t.Kind] = append(by[t.Kind], t)
	}
	for range 8 {
		if k := rng.IntN(len(by)); len(by[k]) > 0 {
			return by[k][rng.IntN(len(by[k]))], true
		}
	}
	return Step{}, false
}

// tally counts, for each kind of step, how many were asked of the machines and how many they took.
type tally [Settle + 1]struct{ asked, took int }

// play follows one random path of the model with real machines. If noisy is true, it also injects random events.
func play(seed uint64, noisy bool, sum *tally) error {
	rng := rand.New(rand.NewPCG(seed, 3))
	g, err := newStage(rng.IntN(4))
	if err != nil {
		return err
	}
	for range 40 {
		if noisy && rng.IntN(2) == 0 {
			if err := g.noise(rng); err != nil {
				return err
			}
			continue
		}
		t, more := g.pick(rng)
		if !more {
			break
		}
		tried, err := g.drive(t)
		if err != nil {
			return fmt.Errorf("asked for %+v: %w", t, err)
		}
		if tried {
			sum[t.Kind].asked++
		}
		if tried && g.has(t) {
			sum[t.Kind].took++
		}
	}
	return g.share()
}

// share delivers all cosignatures to all nations, including the Byzantine nation's for every value.
func (g *stage) share() error {
	liar := g.seats[g.m.Honest()]
	all := g.cosigs
	for h := range g.m.Heights {
		for _, v := range values {
			c, err := g.fix.Net.Cosign(liar.nation, g.fix.Keys[liar.nation].Cosign, g.checkpoint(h, v), 1_700_000_000)
			if err != nil {
				return err
			}
			all = append(all, c)
		}
	}
	for _, c := range all {
		for _, s := range g.seats[:g.m.Honest()] {
			if err := g.hear(s, finality.Message{From: c.Nation, Cosignature: c}, 0, 0); err != nil {
				return err
			}
		}
	}
	return nil
}
