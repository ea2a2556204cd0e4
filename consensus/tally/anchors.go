package tally

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"truceline/treaty"
)

// anchorVotes holds each nation's latest anchor for one earlier accord. An anchor is a nation's statement of the final
// size and Merkle root of that accord's log.
type anchorVotes struct {
	Epoch uint32          `cbor:"1,keyasint"`
	Filed []treaty.Anchor `cbor:"2,keyasint"` // in roster order; zero if the nation has filed none
	// Agreed is the log size that a quorum has most recently stated.
	Agreed uint64 `cbor:"3,keyasint"`
}

func (s *State) findAnchors(epoch uint32) (int, bool) {
	return slices.BinarySearchFunc(s.anchors, epoch, func(v anchorVotes, e uint32) int {
		return cmp.Compare(v.Epoch, e)
	})
}

// maxAnchored limits how far back a nation may confirm the size and Merkle root of an earlier accord's log: only for
// this many preceding accords. The limit bounds the state, however many accords came before.
const maxAnchored = 256

// takeAnchor counts nation i's statement of the size and root of an earlier accord's log. It derives a ledger entry
// when a quorum agrees on a larger log than before.
func (s *State) takeAnchor(i int, a *treaty.Anchor, now treaty.Time, res *Result) {
	if s.net.Accord.Epoch-a.Earlier.Epoch > maxAnchored {
		res.Rejected = RejectedQuota
		return
	}
	at, found := s.findAnchors(a.Earlier.Epoch)
	if !found {
		votes := anchorVotes{Epoch: a.Earlier.Epoch, Filed: make([]treaty.Anchor, s.net.N)}
		s.anchors = slices.Insert(s.anchors, at, votes)
	}
	v := &s.anchors[at]
	if v.Filed[i] == *a {
		res.Rejected = RejectedRepeated
		return
	}
	v.Filed[i] = *a
	var by set
	for k, filed := range v.Filed {
		if filed == *a {
			by.add(k)
		}
	}
	if nations := s.nationsOf(by); len(nations) >= s.net.Q && a.Size > v.Agreed {
		v.Agreed = a.Size
		res.Derived = append(res.Derived, s.net.AnchoredEntry(&treaty.Anchored{
			Anchor: *a, Nations: nations, LedgerTime: s.net.Accord.Policy.EntryTime(now),
		}))
	}
}

// FiledAnchor returns nation k's latest statement of the size and root of an earlier accord's log, or the zero value.
// `epoch` is the number of that accord.
func (s *State) FiledAnchor(k treaty.Nation, epoch uint32) treaty.Anchor {
	if at, found := s.findAnchors(epoch); found && s.net.Index(k) >= 0 {
		return s.anchors[at].Filed[s.net.Index(k)]
	}
	return treaty.Anchor{}
}

func cloneAnchors(all []anchorVotes) []anchorVotes {
	all = slices.Clone(all)
	for i := range all {
		all[i].Filed = slices.Clone(all[i].Filed)
	}
	return all
}

// checkAnchors validates the statements about earlier accords' logs in a decoded state.
func (s *State) checkAnchors(all []anchorVotes) error {
	for i, v := range all {
		switch {
		case !s.net.Accord.Policy.AnchorsEarlierLogs():
			return errors.New("it has anchors, but the accord's rules have none")
		case len(v.Filed) != s.net.N:
			return fmt.Errorf("epoch %d has %d anchors for %d nations", v.Epoch, len(v.Filed), s.net.N)
		case i > 0 && all[i-1].Epoch >= v.Epoch:
			return fmt.Errorf("the anchors of epoch %d are repeated or out of order", v.Epoch)
		}
	}
	return nil
}
