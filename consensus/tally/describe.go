package tally

import (
	"fmt"
	"strings"

	"truceline/treaty"
)

// Describe returns the state as text, for tests and operators. The function `name` formats an id; if it is nil, ids are
// shortened to 12 characters.
func (s *State) Describe(name func(treaty.Hash) string) string {
	if name == nil {
		name = treaty.Hash.Short
	}
	var b strings.Builder
	fmt.Fprintf(&b, "ledger time %s, %d incidents taken\n", s.LedgerTime(), s.incidentsTaken)
	for i := range s.nations {
		n := &s.nations[i]
		fmt.Fprintf(&b, "%s: record %d, time %s, %d seals kept, %d proposals, %d cited", s.net.Members()[i].Nation,
			n.lastSeq,
			n.lastTime, len(n.seals), n.used.proposals, n.used.proposalCites+n.used.voteCites)
		if n.contradictions > 0 {
			fmt.Fprintf(&b, ", contradicted itself %d times, last %s against %s on %s", n.contradictions,
				name(n.lastContradiction.Second), name(n.lastContradiction.First), name(n.lastContradiction.Incident))
		}
		for _, m := range n.misbehaviour {
			fmt.Fprintf(&b, ", two %s proven in %s", m.Kind, name(m.Record))
		}
		b.WriteString("\n")
		for _, f := range n.notices {
			fmt.Fprintf(&b, "  %s filed at %s: %s of %q in %q, %s to %s\n", name(f.Record), f.At, f.Notice.Kind,
				f.Notice.Party,
				f.Notice.Zone, f.Notice.From, f.Notice.Until)
			if f.Ended != 0 {
				fmt.Fprintf(&b, "    ended at %s\n", f.Ended)
			}
		}
	}
	for i, x := range s.succession.Supports {
		if !x.Accord.IsZero() {
			fmt.Fprintf(&b, "%s supports accord %s from %s\n", s.net.Members()[i].Nation, name(x.Accord), x.From)
		}
	}
	if !s.succession.Entry.IsZero() {
		fmt.Fprintf(&b, "accord %s follows\n", name(s.succession.Successor.Accord))
	}
	var all []*incident
	for i := range s.nations {
		for _, k := range s.nations[i].cases {
			all = append(all, k.Incidents...)
		}
	}
	sortIncidents(all)
	for _, c := range all {
		fmt.Fprintf(&b, "incident %s by %s, %d detections, deadline %s", name(c.ID), c.Proposer, c.Body.Cites.Len(),
			c.Deadline)
		if c.amends != nil {
			fmt.Fprintf(&b, ", amends %s", name(c.amends.ID))
		}
		if c.decided() {
			fmt.Fprintf(&b, ", %s in %s", c.Outcome, name(c.Verdict))
			if c.inCase.Current != c.Verdict {
				fmt.Fprintf(&b, " (%s stands)", name(c.inCase.Current))
			}
		}
		b.WriteString("\n")
		for _, a := range c.Attestations {
			fmt.Fprintf(&b, "  %s %s", a.Nation, a.Finding)
			if a.Finding == treaty.Breach {
				fmt.Fprintf(&b, " by %s of %s", a.Party, a.Clause)
			}
			fmt.Fprintf(&b, ", sealed in time by %s, e=%d\n", s.nationsOf(a.Sealed), a.Resilience)
		}
	}
	return b.String()
}
