package finality

// Sizes counts the peers' data that a machine stores, for the tests that flood it.
type Sizes struct {
	Statuses, VoteRounds, Votes, RoundChanges, Opening, Early, Later, Answered, Suspects, CosignedSizes, Cosignatures, Roots,
	Heard int
}

// Sizes returns the current sizes of the machine's collections.
func (m *Machine) Sizes() Sizes {
	s := Sizes{
		Statuses: len(m.statuses), VoteRounds: len(m.votes), RoundChanges: len(m.roundChanges), Opening: len(m.openingRoundChanges),
		Later:    len(m.heightSeen),
		Answered: len(m.lastCatchUpReply), Suspects: len(m.suspects), CosignedSizes: len(m.cosigs), Roots: len(m.roots),
		Heard: len(m.lateCosignature),
	}
	for _, v := range m.votes {
		s.Votes += len(v)
	}
	for _, e := range m.nextHeight {
		s.Early += len(e)
	}
	for _, c := range m.cosigs {
		s.Cosignatures += len(c)
	}
	return s
}
