package tally

import (
	"math/bits"
	"slices"
	"strings"

	"truceline/treaty"
)

// outcome is the result of counting the attestations to one incident.
type outcome struct {
	// finding is the finding that carries, or zero if none does yet.
	finding treaty.Finding
	// quorum is true if q nations attest the same finding and party, even if the finding does not carry.
	quorum bool
	// agreeing holds the attestations of that quorum, if there is one.
	agreeing []*attestation
	party    treaty.Party
	clause   treaty.ClauseID
	support
	// failed is the set of treaty.Reason values for which a quorum's BREACH does not carry.
	failed set
}

// support summarizes the evidence behind a group of attestations.
type support struct {
	// independent is the set of nations whose timely seals are cited by at least f+1 of the group. At least one honest
	// nation thus accepted their evidence, which was sealed before it could be copied. If the accord names watchers,
	// only the watchers and their neighbours can be independent.
	independent set
	// modalities is the set of sensor modalities that at least f+1 of the group name.
	modalities set
	// resilience is e: the finding must stay the same without any e contributors.
	resilience int
}

// countVotes counts the attestations to one incident. all has at most one from each nation.
func (s *State) countVotes(all []*attestation) outcome {
	for _, p := range s.net.Accord.Parties {
		if g := withFinding(all, treaty.Breach, p.Code); len(g) >= s.net.Q {
			return s.countBreach(g, p.Code)
		}
	}
	for _, f := range []treaty.Finding{treaty.NoBreach, treaty.Inconclusive} {
		if g := withFinding(all, f, ""); len(g) >= s.net.Q {
			return outcome{finding: f, quorum: true, agreeing: g, support: s.supportOf(g)}
		}
	}
	return outcome{}
}

// countBreach counts a quorum g that attests a BREACH by party p. The BREACH carries if:
//
//   - at least e+1 nations, and never fewer than 2, contribute independent evidence;
//   - the evidence has at least 2 modalities, or comes from Policy.OneModalityNations nations;
//   - at least q of the group tested that their finding stays the same without any e contributors;
//   - at least q of the group name one clause or its subclauses.
func (s *State) countBreach(g []*attestation, p treaty.Party) outcome {
	c := outcome{quorum: true, agreeing: g, party: p, support: s.supportOf(g)}
	nations, modalities := bits.OnesCount64(uint64(c.independent)), bits.OnesCount64(uint64(c.modalities))
	if nations < max(2, c.resilience+1) {
		c.failed.add(int(treaty.ReasonNotIndependent))
	}
	if modalities < 2 && nations < int(s.net.Accord.Policy.OneModalityNations) {
		c.failed.add(int(treaty.ReasonOneModality))
	}
	tested := 0
	for _, a := range g {
		if int64(a.Resilience) >= int64(c.resilience) {
			tested++
		}
	}
	if tested < s.net.Q {
		c.failed.add(int(treaty.ReasonNotResilient))
	}
	if c.clause = s.commonClause(g); c.clause == "" {
		c.failed.add(int(treaty.ReasonNoQuorum))
	}
	if c.failed == 0 {
		c.finding = treaty.Breach
	}
	return c
}

// withFinding returns the attestations that have finding f and party p and are not withdrawn, in roster order.
func withFinding(all []*attestation, f treaty.Finding, p treaty.Party) (g []*attestation) {
	for _, a := range all {
		if a.Finding == f && a.Party == p && !a.Withdrawn {
			g = append(g, a)
		}
	}
	return g
}

func (s *State) supportOf(g []*attestation) support {
	e := support{
		independent: namedByAtLeast(g, s.net.F+1, func(a *attestation) set { return a.Sealed }),
		modalities:  namedByAtLeast(g, s.net.F+1, func(a *attestation) set { return a.Modalities }),
	}
	w := s.watchOf(g)
	for _, i := range e.independent.members() {
		if !w.Counts(s.net.Members()[i].Nation) {
			e.independent.remove(i)
		}
	}
	estimate := treaty.Resilience(bits.OnesCount64(uint64(e.independent)))
	e.resilience = w.ResilienceOr(max(estimate, int(s.net.Accord.Policy.Resilience)))
	return e
}

// watchOf returns the watch (the watchers and their fault bound) at a group's median place and time, which its verdict
// also uses.
func (s *State) watchOf(g []*attestation) treaty.Watch {
	if len(g) == 0 || !s.net.Watches.Any() {
		return treaty.Watch{}
	}
	return s.net.Watches.At(medianPosition(g), medianTime(g))
}

// commonClause returns the deepest clause that q attestations name, directly or through a subclause, or "". Clauses of
// equal depth share no votes, so at most one of them has q.
func (s *State) commonClause(g []*attestation) (best treaty.ClauseID) {
	votes, depth := map[treaty.ClauseID]int{}, -1
	for _, a := range g {
		for id := a.Clause; id != ""; id = id.Parent() {
			votes[id]++
		}
	}
	for i := range s.net.Accord.Clauses { // in ascending order of id
		id := s.net.Accord.Clauses[i].ID
		if d := strings.Count(string(id), "."); votes[id] >= s.net.Q && d > depth {
			best, depth = id, d
		}
	}
	return best
}

// reasonsOf returns the reasons that at least f+1 attestations of a group name.
func (s *State) reasonsOf(g []*attestation) set {
	return namedByAtLeast(g, s.net.F+1, func(a *attestation) set { return a.Reasons })
}

// nationsOf converts a set of roster indexes to a list of nations.
func (s *State) nationsOf(x set) []treaty.Nation {
	ms, ns := s.net.Members(), []treaty.Nation{}
	for _, i := range x.members() {
		if i < len(ms) {
			ns = append(ns, ms[i].Nation)
		}
	}
	return ns
}

// listOfSet converts a set to a list of enumeration values, in ascending order.
func listOfSet[T ~uint8](x set) []T {
	out := []T{}
	for _, i := range x.members() {
		out = append(out, T(i))
	}
	return out
}

// nationsOfAttestations returns the authors of a group of attestations, sorted.
func nationsOfAttestations(g []*attestation) []treaty.Nation {
	ns := []treaty.Nation{}
	for _, a := range g {
		ns = append(ns, a.Nation)
	}
	slices.Sort(ns)
	return ns
}
