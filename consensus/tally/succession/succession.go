// Package succession decides which accord follows the one in force. It is part of the tally, and equally pure.
//
// Only a nation's latest support counts. The first accord that a quorum supports at the same time, at least a day
// before it starts, is the successor for good.
//
// An honest supporter has checked the members' signatures and treaty.Accord.CheckFollows, and a quorum includes f+1
// honest nations. So f nations can neither choose a successor nor revive an abandoned draft.
package succession

import (
	"fmt"
	"slices"

	"truceline/treaty"
)

// State is what the nations support. Exported fields are stored. It is not safe for concurrent use.
type State struct {
	net *treaty.Network
	// Supports are the nations' latest, by their place in the roster; of those who support nothing it is zero.
	Supports []treaty.Support `cbor:"1,keyasint"`
	// Successor is the accord that was decided on, and Entry the id of the ledger entry that says so; zero until then.
	Successor treaty.Support `cbor:"2,keyasint"`
	Entry     treaty.Hash    `cbor:"3,keyasint,omitzero"`
}

// New is the state of an empty ledger.
func New(net *treaty.Network) *State {
	return &State{net: net, Supports: make([]treaty.Support, net.N)}
}

// Empty says that nobody supports anything, and nothing is decided.
func (s *State) Empty() bool {
	return s.Entry.IsZero() && !slices.ContainsFunc(s.Supports, func(x treaty.Support) bool {
		return x != treaty.Support{}
	})
}

// Clone is a copy that shares nothing that changes.
func (s *State) Clone() *State {
	c := *s
	c.Supports = slices.Clone(s.Supports)
	return &c
}

// Restore makes a state usable that was decoded, after it has checked that it fits the accord.
func (s *State) Restore(net *treaty.Network) error {
	s.net = net
	bad := len(s.Supports) != net.N || s.Successor.Check() != nil || s.Successor.Accord.IsZero() != s.Entry.IsZero() ||
		s.Empty()
	for i := range s.Supports {
		bad = bad || s.Supports[i].Check() != nil
	}
	if bad {
		return fmt.Errorf("%w: tally state: supports of a successor", treaty.ErrMalformed)
	}
	return nil
}

// Why a support has no effect.
const (
	RejectedRepeated = "REPEATED"  // the nation supports just that already
	RejectedDecided  = "SUCCEEDED" // the successor is decided
	RejectedTooSoon  = "TOO_SOON"  // the accord would take over less than a day from now
)

// Take takes a nation's support. entry is the ledger entry that follows when it decides the matter.
func (s *State) Take(now treaty.Time, nation int, b *treaty.Support) (entry []byte, rejected string) {
	switch {
	case !s.Entry.IsZero():
		return nil, RejectedDecided
	case s.Supports[nation] == *b:
		return nil, RejectedRepeated
	case !b.Accord.IsZero() && b.From < now.Add(s.net.Accord.SuccessorLead()):
		return nil, RejectedTooSoon
	}
	s.Supports[nation] = *b
	by := s.Supporters(*b)
	if b.Accord.IsZero() || len(by) < s.net.Q {
		return nil, ""
	}
	x := &treaty.Successor{
		Accord: b.Accord, From: b.From, Supporters: by, LedgerTime: s.net.Accord.Policy.EntryTime(now),
		Exercise: s.net.Accord.Exercise,
		Summary: fmt.Sprintf("%d of %d nations support accord %s: it takes the place of this one at %s.", len(by),
			s.net.N, b.Accord.Short(), b.From),
	}
	if x.Exercise {
		x.Summary = "EXERCISE. " + x.Summary
	}
	entry = s.net.SuccessorEntry(x)
	s.Successor, s.Entry = *b, treaty.HashOf(entry)
	return entry, ""
}

// Supporters are the nations that support a text now, rising.
func (s *State) Supporters(text treaty.Support) (by []treaty.Nation) {
	for i, m := range s.net.Members() {
		if s.Supports[i] == text {
			by = append(by, m.Nation)
		}
	}
	return by
}
