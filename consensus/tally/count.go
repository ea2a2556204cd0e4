package tally

import (
	"math/bits"
	"slices"
	"strings"

	"truceline/treaty"
)

// outcome is the result of counting the attestations to one incident.
type outcome struct {
	// finding is the result that has a quorum and meets all other conditions for a verdict, or zero if none does yet.
	finding treaty.Finding
	// quorum is true if q nations attest the same finding and party, even if another condition for a verdict fails.
	quorum bool
	// agreeing holds the attestations of that quorum, if there is one.
	agreeing []*attestation
	party    treaty.Party
	clause   treaty.ClauseID
	support
	// failed is the set of treaty.Reason values that explain why a quorum's BREACH does not become a verdict.
	failed set
}

// support summarizes the evidence behind a group of attestations.
type support struct {
	// independent is the set of nations that contribute independent evidence, that is, evidence that was sealed before
	// it could be copied. A nation is included only if at least f+1 of the attestations cite its evidence, so that at
	// least one honest nation has accepted that evidence. If the accord names watchers for the place, only they and
	// their neighbours can be in the set.
	independent set
	// modalities is the set of sensor kinds, such as acoustic or radar, that at least f+1 of the attestations name.
	modalities set
	// resilience is the local fault bound e: the finding must stay the same if any e nations' evidence is left out.
	resilience int
}

// countVotes counts the attestations to one incident. The list holds at most one from each nation.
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

// countBreach evaluates the attestations g, in which a quorum accuses party p of a BREACH. The BREACH becomes a verdict
// if:
//
//   - at least e+1 nations, and never fewer than 2, contribute evidence that was sealed before it could be copied;
//   - the evidence comes from at least 2 kinds of sensor, or from Policy.OneModalityNations nations;
//   - at least q attesters have tested that their finding stays the same if any e nations' evidence is left out;
//   - at least q attesters name the same clause, or subclauses of it.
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

// withFinding returns the attestations that have finding f and party p and are not withdrawn, in roster order. It
// omits those that report an incursion.
func withFinding(all []*attestation, f treaty.Finding, p treaty.Party) (g []*attestation) {
	for _, a := range all {
		if a.Finding == f && a.Party == p && !a.Withdrawn && a.Incursion == nil {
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

// watchOf returns the watchers of the place of an act, and the local fault bound e that applies there. It takes the
// median place and time of the attestations, which the verdict also reports.
func (s *State) watchOf(g []*attestation) treaty.WatcherSet {
	if len(g) == 0 || !s.net.Watches.Any() {
		return treaty.WatcherSet{}
	}
	return s.net.Watches.At(medianPosition(g), medianTime(g))
}

// commonClause returns the most specific clause on which q attestations agree, or "". An attestation that names a
// subclause also counts for its parent clauses. It counts for only one clause at each level of nesting, so at most one
// clause per level can have q votes.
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
