package finality

import (
	"testing"
	"time"

	"truceline/treaty"
)

// One nation, or all, floods a machine with signed votes for every round and height, round changes, statuses, and
// cosignatures of invented sizes. Would catch memory that exceeds the machine's stated bounds.
func TestFloodIsBounded(t *testing.T) {
	for _, flooders := range []int{1, 3} {
		w, err := newWorld(4, time.Second, true)
		if err != nil {
			t.Fatal(err)
		}
		s := w.nodes[0]
		s.applied = 2
		m := s.m
		m.Advance(0)
		step := func(msg Message) { m.Step(w.now, msg) }
		for i := range uint64(1000) {
			for _, from := range w.nodes[1 : 1+flooders] {
				k := from.nation
				c := point(int(i%50)+1, i%2 == 0)
				for _, h := range []uint64{1, 2, 3, i + 4} {
					for _, st := range []treaty.Step{treaty.StepPrepare, treaty.StepCommit} {
						step(Message{From: k, Vote: &Vote{Vote: treaty.Vote{
							Height: h, Round: i, Step: st,
							Checkpoint: c,
						}, Sig: treaty.VoteSig{Nation: k}}})
					}
					step(Message{From: k, Status: &treaty.Status{Height: h, Frontier: c}})
					if h != 1 || flooders == 1 { // q nations may legitimately open rounds
						step(Message{From: k, RoundChange: &SignedRoundChange{RoundChange: treaty.RoundChange{Height: h, Round: i + 1}, From: k}})
					}
				}
				step(Message{From: k, Cosignature: &treaty.Cosignature{Nation: k, Size: 1000 + i, Root: c.Root}})
				m.Late(w.now, k, i)
			}
		}
		const n = 4
		rounds := int(m.Round()) + maxRoundsAhead + 1
		got, most := m.Sizes(), Sizes{
			Statuses: n, VoteRounds: 2 * rounds, Votes: 2 * rounds * n, RoundChanges: n, Opening: n, Early: maxNextHeight * n,
			Later:    n,
			Answered: n, Suspects: n, CosignedSizes: maxKeptSizes * flooders, Cosignatures: maxKeptSizes * flooders,
			Roots: maxKeptSizes + 1, Heard: n,
		}
		for _, x := range []struct {
			name      string
			got, most int
		}{
			{"statuses", got.Statuses, most.Statuses},
			{"rounds of votes", got.VoteRounds, most.VoteRounds},
			{"votes", got.Votes, most.Votes},
			{"wishes", got.RoundChanges, most.RoundChanges},
			{"opening wishes", got.Opening, most.Opening},
			{"early messages", got.Early, most.Early},
			{"heights seen", got.Later, most.Later},
			{"answered", got.Answered, most.Answered},
			{"suspects", got.Suspects, most.Suspects},
			{"cosigned sizes", got.CosignedSizes, most.CosignedSizes},
			{"cosignatures", got.Cosignatures, most.Cosignatures},
			{"roots", got.Roots, most.Roots},
			{"unneeded cosignatures", got.Heard, most.Heard},
		} {
			if x.got > x.most {
				t.Errorf("%d flooders: %d %s, bound %d", flooders, x.got, x.name, x.most)
			}
		}
		if m.Round() != 0 || got.Cosignatures == 0 || got.Votes == 0 || got.Early == 0 {
			t.Errorf("%d flooders: the flood did not arrive: round %d, %+v", flooders, m.Round(), got)
		}
	}
}

// Would catch one nation's invented cosignatures keeping the others' from reaching a quorum.
func TestCosignatureFloodDoesNotCensor(t *testing.T) {
	w, err := newWorld(4, time.Second, true)
	if err != nil {
		t.Fatal(err)
	}
	s, c := w.nodes[0], point(1, false)
	liar := w.nodes[3].nation
	s.applied = 1
	next := uint64(1000)
	flood := func() {
		for range 4 * maxKeptSizes {
			next++
			s.m.Step(0, Message{From: liar, Cosignature: &treaty.Cosignature{Nation: liar, Size: next}})
		}
	}
	for _, from := range w.nodes[1:3] {
		flood()
		s.m.Step(0, Message{
			From:        from.nation,
			Cosignature: &treaty.Cosignature{Nation: from.nation, Size: c.Size, Root: c.Root},
		})
	}
	flood()
	cert := &treaty.Certificate{Height: 1, Step: treaty.StepCommit, Checkpoint: c}
	s.m.Step(0, Message{From: liar, Certificate: cert})
	s.m.Settled(0, cert, &treaty.Cosignature{Nation: s.nation, Size: c.Size, Root: c.Root})
	if s.m.Cosigned() != c.Size {
		t.Errorf("cosigned %d, want %d: a flood of one nation drove out the cosignatures of the others", s.m.Cosigned(),
			c.Size)
	}
}

// A Byzantine nation repeatedly replays an honest nation's message for the next height. Would catch replays that fill
// the buffer, and so displace that nation's vote and delay the certificate.
func TestRepeatsCrowdOutNoVote(t *testing.T) {
	w, err := newWorld(4, time.Second, true)
	if err != nil {
		t.Fatal(err)
	}
	s, k, c := w.nodes[0], w.nodes[1].nation, point(2, false)
	s.applied = 2
	first := Message{From: k, Status: &treaty.Status{Height: 2, Frontier: c}}
	vote := Message{From: k, Vote: &Vote{
		Vote: treaty.Vote{Height: 2, Step: treaty.StepPrepare, Checkpoint: c},
		Sig:  treaty.VoteSig{Nation: k},
	}}
	for range 2 * maxNextHeight {
		s.m.Step(0, first)
	}
	if !s.m.Wants(k, Place{Type: treaty.TypeVote, Height: 2, Step: treaty.StepPrepare}) {
		t.Errorf("no room for the vote of %s, whose status somebody repeats", k)
	}
	s.m.Step(0, vote)
	cert := &treaty.Certificate{Height: 1, Step: treaty.StepCommit, Checkpoint: point(1, false)}
	s.m.Step(0, Message{From: k, Certificate: cert})
	s.m.Settled(0, cert, nil)
	if _, ok := s.m.votes[voteKey{0, treaty.StepPrepare}][k]; !ok {
		t.Errorf("the vote of %s is lost", k)
	}
}
