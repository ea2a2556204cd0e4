// Package succession decides which accord follows the one in force. It is part of the tally, and equally pure.
//
// A support is a nation's vote for a successor accord and its start time. Only a nation's latest support counts. The
// first accord that a quorum supports simultaneously, at least a day before it starts, becomes the successor. That
// decision is final.
//
// Before an honest nation supports an accord, it checks the members' signatures and calls treaty.Accord.CheckFollows. A
// quorum includes f+1 honest nations. So f nations can neither choose a successor nor revive an abandoned draft.
package succession

import (
	"errors"
	"fmt"
	"slices"

	"truceline/treaty"
)

// State holds the nations' votes for a successor accord, and the decision. Its exported fields are stored. It is not
// safe for concurrent use.
type State struct {
	net *treaty.Network
	// Supports holds each nation's latest vote for a successor, in roster order. An element is zero if the nation
	// supports no accord.
	Supports []treaty.Support `cbor:"1,keyasint"`
	// Successor is the decided accord, and Entry is the id of the ledger entry that announces it. Both are zero until a
	// successor is decided.
	Successor treaty.Support `cbor:"2,keyasint"`
	Entry     treaty.Hash    `cbor:"3,keyasint,omitzero"`
}

// New returns the state of an empty ledger.
func New(net *treaty.Network) *State {
	return &State{net: net, Supports: make([]treaty.Support, net.N)}
}

// Empty reports whether no nation supports a successor, and none is decided.
func (s *State) Empty() bool {
	return s.Entry.IsZero() && !slices.ContainsFunc(s.Supports, func(x treaty.Support) bool {
		return x != treaty.Support{}
	})
}

// Clone returns a copy that shares no mutable data with s.
func (s *State) Clone() *State {
	c := *s
	c.Supports = slices.Clone(s.Supports)
	return &c
}

// Restore validates a decoded state against the accord, and prepares it for use.
func (s *State) Restore(net *treaty.Network) error {
	s.net = net
	if err := s.check(); err != nil {
		return fmt.Errorf("%w: tally state: supports of a successor: %w", treaty.ErrMalformed, err)
	}
	return nil
}

func (s *State) check() error {
	switch {
	case len(s.Supports) != s.net.N:
		return fmt.Errorf("%d supports for %d nations", len(s.Supports), s.net.N)
	case s.Successor.Accord.IsZero() != s.Entry.IsZero():
		return errors.New("only one of the successor and its ledger entry is set")
	case s.Empty():
		return errors.New("an empty state must be omitted")
	}
	if err := s.Successor.Check(); err != nil {
		return fmt.Errorf("decided successor: %w", err)
	}
	for i := range s.Supports {
		if err := s.Supports[i].Check(); err != nil {
			return fmt.Errorf("support of %s: %w", s.net.Members()[i].Nation, err)
		}
	}
	return nil
}

// Rejection reasons for a vote for a successor accord.
const (
	RejectedRepeated = "REPEATED"  // the nation already supports this accord and start time
	RejectedDecided  = "SUCCEEDED" // a successor is already decided
	RejectedTooSoon  = "TOO_SOON"  // the accord would take over less than a day from now
)

// Take applies a nation's vote for a successor accord. If the vote decides the successor, Take returns the ledger entry
// that announces the decision.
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

// Supporters returns the nations whose latest vote is for the given accord and start time, in roster order.
func (s *State) Supporters(text treaty.Support) (by []treaty.Nation) {
	for i, m := range s.net.Members() {
		if s.Supports[i] == text {
			by = append(by, m.Nation)
		}
	}
	return by
}
