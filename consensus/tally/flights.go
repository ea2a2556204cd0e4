package tally

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// Under rules 2 a verdict can describe a passage or a strike. The tally stores each passage for as long as it can
// affect another verdict, so that all nations consider the same passages, also after a restart.

// flightOf returns the flight that a group of attestations describes, or nil. More than f attestations must agree on
// the flight's act (passage or strike), its direction and its linked passage, so that at least one honest nation has
// found the flight.
func (s *State) flightOf(group []*attestation) *treaty.Flight {
	var agreeing []*attestation
	for _, a := range group {
		if a.Flight == nil || slices.Contains(agreeing, a) {
			continue
		}
		differs := func(b *attestation) bool { return !sameFlight(a.Flight, b.Flight) }
		same := slices.DeleteFunc(slices.Clone(group), differs)
		if len(same) > len(agreeing) {
			agreeing = same
		}
	}
	if len(agreeing) <= s.net.F {
		return nil
	}
	f := *agreeing[0].Flight
	f.Kind, f.Path, f.Candidates = s.kindOf(agreeing), s.pathOf(agreeing), s.candidatesOf(agreeing)
	return &f
}

func sameFlight(a, b *treaty.Flight) bool {
	return b != nil && a.Act == b.Act && a.CameFrom == b.CameFrom && a.Towards == b.Towards && a.Passage == b.Passage
}

// kindOf returns the most frequent kind of flight in the group if more than f name it, and FlightUnknown otherwise. The
// threshold keeps Byzantine nations from relabelling a scout drone, which can return home, as a missile.
func (s *State) kindOf(group []*attestation) treaty.FlightKind {
	kind, votes := verdicts.Mode(group, func(a *attestation) treaty.FlightKind { return a.Flight.Kind }), 0
	for _, a := range group {
		if a.Flight.Kind == kind {
			votes++
		}
	}
	if votes <= s.net.F {
		return treaty.FlightUnknown
	}
	return kind
}

// pathOf returns the pointwise median of the group's flight paths. It returns nil unless more than f attestations, and
// more than half of the group, have a path.
func (s *State) pathOf(group []*attestation) (path []treaty.Position) {
	drawn := slices.DeleteFunc(slices.Clone(group), func(a *attestation) bool { return len(a.Flight.Path) == 0 })
	if len(drawn) <= max(s.net.F, len(group)/2) {
		return nil
	}
	for i := range treaty.PathPoints {
		path = append(path, treaty.Position{
			LatE7: verdicts.Median(drawn, func(a *attestation) int64 { return a.Flight.Path[i].LatE7 }),
			LonE7: verdicts.Median(drawn, func(a *attestation) int64 { return a.Flight.Path[i].LonE7 }),
			HAEmm: verdicts.Median(drawn, func(a *attestation) int64 { return a.Flight.Path[i].HAEmm }),
		})
	}
	return path
}

// candidatesOf returns the ids of possibly related passages (treaty.Flight.Candidates) that more than f attestations
// name.
func (s *State) candidatesOf(group []*attestation) (candidates []treaty.Hash) {
	var named []treaty.Hash
	for _, a := range group {
		named = append(named, a.Flight.Candidates...)
	}
	slices.SortFunc(named, treaty.CompareHash)
	for i := s.net.F; i < len(named); i++ {
		if named[i] == named[i-s.net.F] {
			candidates = append(candidates, named[i])
		}
	}
	candidates = slices.Compact(candidates)
	return candidates[:min(len(candidates), treaty.MaxCitedPassages)]
}

// strikeLacksPassage reports whether a quorum's BREACH is about a strike that cannot be blamed on the accused party
// through the passage that led to it. One passage can account for only one strike. The tally must enforce this, because
// nations can assess two blasts before either has a verdict.
//
// If the verdict's basis is measurement, the passage must itself have been judged a BREACH by the accused party. If the
// basis is presumption, the passage needs no verdict. The flying object must then have come from the accused party's
// ground, and the clause must blame the place of origin (`by: origin`).
func (s *State) strikeLacksPassage(k *eventCase, count *outcome) bool {
	if verdicts.FindClause(s.net, count.clause).Act != treaty.ActStrike {
		return false
	}
	f := s.flightOf(count.agreeing)
	if f == nil {
		return true
	}
	var p treaty.Passage
	if i := s.passages.Index(f.Passage); i >= 0 {
		p = s.passages[i]
	}
	switch {
	case !p.Strike.IsZero() && p.Strike != k.Current:
		return true
	case s.net.Accord.Policy.BasisOf(treaty.Breach, f) == treaty.BasisPresumed:
		return f.CameFrom != count.party || !s.net.Accord.BlamesOrigin(count.clause)
	}
	return !p.Breach || p.CameFrom != count.party
}

// strikeSpan exceeds the longest time between a passage and a strike that nodes link to it.
const strikeSpan = 10 * time.Minute

// dropPassages drops the passages that are too old to affect any act within the horizon, or dated too far ahead.
func (s *State) dropPassages(now treaty.Time) {
	oldest := s.oldestNoticeEnd(now)
	s.passages = slices.DeleteFunc(s.passages, func(p treaty.Passage) bool {
		return p.Time < oldest && p.Time.Add(s.passageLife(p.Kind)) < oldest || p.Time > now.Add(maxPassageLead)
	})
}

// passageLife returns how long a passage can affect the verdicts on later acts.
func (s *State) passageLife(k treaty.FlightKind) time.Duration {
	if s.net.Accord.Policy.PresumesStrikes() {
		return strikeSpan
	}
	return s.net.Accord.Endurance(k)
}

// maxPassageLead is the furthest that a passage may be dated beyond ledger time. Honest nations never exceed this
// limit. Without the limit, a passage with a false date in the far future would never expire.
const maxPassageLead = treaty.LongestFlight

// Passages returns the stored passages that could belong to a strike at time t.
func (s *State) Passages(t treaty.Time) (near treaty.Passages) {
	for _, p := range s.passages {
		if p.Time >= t.Add(-strikeSpan) && p.Time <= t.Add(strikeSpan) {
			near = append(near, p)
		}
	}
	return near
}

// checkPassages validates the passages of a decoded state.
func (s *State) checkPassages(list treaty.Passages) error {
	for i, p := range list {
		switch {
		case !s.net.Accord.Policy.JudgesFlights():
			return errors.New("it has passages, but the accord's rules do not judge flights")
		case !p.Kind.Valid():
			return fmt.Errorf("passage %d: kind %d is unknown", i, p.Kind)
		case p.Verdict.IsZero():
			return fmt.Errorf("passage %d has no verdict", i)
		}
		if err := p.Position.Check(); err != nil {
			return fmt.Errorf("passage %d: %w", i, err)
		}
	}
	return nil
}

// flightText returns the sentences about a flight for a verdict's summary, each with a leading space. The text is
// signed.
func (s *State) flightText(v *treaty.Verdict) string {
	var b strings.Builder
	f := v.Flight
	what := "The " + verdicts.CodeText(f.Kind.String())
	if f.Kind == treaty.FlightUnknown {
		what = "The object"
	}
	switch {
	case f.CameFrom != "":
		fmt.Fprintf(&b, " %s came over the line from the ground of %s.", what, verdicts.PartyText(s.net, f.CameFrom))
	case f.Act == treaty.ActPassage || !f.Passage.IsZero():
		fmt.Fprintf(&b, " %s came from the sea or a third state.", what)
	}
	switch {
	case !f.Passage.IsZero():
		fmt.Fprintf(&b, " Its passage has the verdict %s.", f.Passage.Short())
	case f.Act == treaty.ActStrike && (f.CameFrom == "" || !s.net.Accord.Policy.PresumesStrikes()):
		b.WriteString(" No chain of tracks joins the blast to a passage with a verdict.")
	}
	if v.Basis == treaty.BasisPresumed {
		b.WriteString(" Whose it was is not known: the accord makes a party answer for strikes from its ground.")
	}
	return b.String()
}
