package sim

import (
	"errors"
	"slices"

	"truceline/treaty"
)

// heightVotes holds the honest nations' distinct votes and round changes at one height, that is, in the vote on one
// checkpoint. It checks new ones against the rules R1 to R4 of docs/developers/finality.md. It shares no code with
// package finality.
type heightVotes struct {
	votes        []signedVote
	roundChanges []signedRoundChange
}

type signedVote struct {
	by         treaty.Nation
	step       treaty.Step
	round      uint64
	checkpoint treaty.Checkpoint
}

type signedRoundChange struct {
	by    treaty.Nation
	round uint64
	lock  int64 // the round of the prepare certificate that the round change carries, or noLock
}

const noLock = -1

var (
	errSecondVote          = errors.New("R1: a second checkpoint in one round")
	errNotPrepared         = errors.New("R2: no prepare certificate")
	errBelowRoundChange    = errors.New("R3: a vote below the round of an earlier wish")
	errLockHidden          = errors.New("R3: a wish does not carry the lock of a commit")
	errNoRoundChangesAllow = errors.New("R4: no quorum of wishes allows the checkpoint")
)

// addVote records a vote, and returns an error if the vote breaks a rule. Repeating an identical vote is allowed.
func (h *heightVotes) addVote(k treaty.Nation, vote treaty.Vote, quorum, unwatched int) error {
	v := signedVote{k, vote.Step, vote.Round, vote.Checkpoint}
	if slices.Contains(h.votes, v) {
		return nil
	}
	second := slices.ContainsFunc(h.votes, func(o signedVote) bool {
		return o.by == k && o.step == v.step && o.round == v.round
	})
	h.votes = append(h.votes, v)
	if second {
		return errSecondVote
	}
	for _, w := range h.roundChanges {
		// A nation must not vote in a round that it has given up with a round change. The exception is a node that
		// crashes between storing a commit vote and signing it, and so sends the vote after the round change. That is
		// safe if the round change carried the prepare certificate on which the vote rests.
		if w.by == k && w.round > v.round && (v.step == treaty.StepPrepare || w.lock < int64(v.round)) {
			return errBelowRoundChange
		}
	}
	switch {
	case v.step == treaty.StepCommit && h.count(treaty.StepPrepare, v.round, v.checkpoint)+unwatched < quorum:
		return errNotPrepared
	case v.step == treaty.StepPrepare && v.round > 0 && !h.roundChangesAllow(v, quorum-unwatched):
		return errNoRoundChangesAllow
	}
	return nil
}

// addRoundChange records a round change, and returns an error if the round change breaks a rule.
func (h *heightVotes) addRoundChange(k treaty.Nation, roundChange treaty.RoundChange) error {
	w := signedRoundChange{k, roundChange.Round, noLock}
	if roundChange.Prepared != nil {
		w.lock = int64(roundChange.Prepared.Round)
	}
	if slices.Contains(h.roundChanges, w) {
		return nil
	}
	h.roundChanges = append(h.roundChanges, w)
	for _, v := range h.votes {
		if v.by == k && v.step == treaty.StepCommit && v.round < w.round && w.lock < int64(v.round) {
			return errLockHidden
		}
	}
	return nil
}

// count returns the number of honest nations that have cast the given vote.
func (h *heightVotes) count(step treaty.Step, round uint64, c treaty.Checkpoint) (n int) {
	for _, v := range h.votes {
		if v.step == step && v.round == round && v.checkpoint == c {
			n++
		}
	}
	return n
}

// roundChangesAllow reports whether at least `needed` honest nations have sent round changes that allow a prepare vote.
// It first finds the latest earlier round in which the vote's checkpoint could have obtained a prepare certificate. A
// round change allows the vote if the round change is for the vote's round, and carries no prepare certificate that is
// newer than the round found.
func (h *heightVotes) roundChangesAllow(prepare signedVote, needed int) bool {
	highest := int64(noLock)
	for r := range prepare.round {
		if h.count(treaty.StepPrepare, r, prepare.checkpoint) >= needed {
			highest = int64(r)
		}
	}
	requesters := map[treaty.Nation]bool{}
	for _, w := range h.roundChanges {
		if w.round == prepare.round && w.lock <= highest {
			requesters[w.by] = true
		}
	}
	return len(requesters) >= needed
}
