package sim

import (
	"errors"
	"slices"

	"truceline/treaty"
)

// heightVotes holds the honest nations' distinct votes and wishes at one height, that is, in the vote on one
// checkpoint. It checks new ones against the rules R1 to R4 of docs/developers/finality.md. It shares no code with
// package finality.
type heightVotes struct {
	votes  []signedVote
	wishes []signedWish
}

type signedVote struct {
	by         treaty.Nation
	step       treaty.Step
	round      uint64
	checkpoint treaty.Checkpoint
}

type signedWish struct {
	by    treaty.Nation
	round uint64
	lock  int64 // the round of the prepare certificate that the wish carries, or noLock
}

const noLock = -1

var (
	errSecondVote    = errors.New("R1: a second checkpoint in one round")
	errNotPrepared   = errors.New("R2: no prepare certificate")
	errBelowWish     = errors.New("R3: a vote below the round of an earlier wish")
	errLockHidden    = errors.New("R3: a wish does not carry the lock of a commit")
	errNoWishesAllow = errors.New("R4: no quorum of wishes allows the checkpoint")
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
	for _, w := range h.wishes {
		// A nation must not vote in a round that it has given up with a wish. The exception is a node that crashes
		// between storing a commit vote and signing it, and so sends the vote after the wish. That is safe if the wish
		// carried the prepare certificate on which the vote rests.
		if w.by == k && w.round > v.round && (v.step == treaty.StepPrepare || w.lock < int64(v.round)) {
			return errBelowWish
		}
	}
	switch {
	case v.step == treaty.StepCommit && h.count(treaty.StepPrepare, v.round, v.checkpoint)+unwatched < quorum:
		return errNotPrepared
	case v.step == treaty.StepPrepare && v.round > 0 && !h.wishesAllow(v, quorum-unwatched):
		return errNoWishesAllow
	}
	return nil
}

// addWish records a wish, and returns an error if the wish breaks a rule.
func (h *heightVotes) addWish(k treaty.Nation, wish treaty.Wish) error {
	w := signedWish{k, wish.Round, noLock}
	if wish.Prepared != nil {
		w.lock = int64(wish.Prepared.Round)
	}
	if slices.Contains(h.wishes, w) {
		return nil
	}
	h.wishes = append(h.wishes, w)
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

// wishesAllow reports whether at least `needed` honest nations have sent wishes that allow a prepare vote. It first
// finds the latest earlier round in which the vote's checkpoint could have obtained a prepare certificate. A wish
// allows the vote if the wish is for the vote's round, and carries no prepare certificate that is newer than the round
// found.
func (h *heightVotes) wishesAllow(prepare signedVote, needed int) bool {
	highest := int64(noLock)
	for r := range prepare.round {
		if h.count(treaty.StepPrepare, r, prepare.checkpoint) >= needed {
			highest = int64(r)
		}
	}
	wishers := map[treaty.Nation]bool{}
	for _, w := range h.wishes {
		if w.round == prepare.round && w.lock <= highest {
			wishers[w.by] = true
		}
	}
	return len(wishers) >= needed
}
