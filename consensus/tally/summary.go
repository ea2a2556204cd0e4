package tally

import (
	"fmt"
	"strings"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// summary returns the signed English summary of a verdict. It uses only integer arithmetic. Likelihood and confidence
// never share a sentence, as the US intelligence standard ICD 203 requires in D.6.e.(2)(b). `other` is the id of an
// earlier verdict on the same event that stays in force despite v, or zero if there is none.
func (s *State) summary(v *treaty.Verdict, other treaty.Hash) string {
	var b strings.Builder
	if v.Exercise {
		b.WriteString("EXERCISE. ")
	}
	what := v.Class.String()
	if v.Flight != nil {
		what = v.Flight.Act.String()
	}
	where := fmt.Sprintf("%s at %s, %s",
		verdicts.CodeText(what), verdicts.PositionText(v.Position), verdicts.TimeText(v.Time))
	nations := fmt.Sprintf("%d of %d nations", len(v.Attesters), s.net.N)
	switch {
	case v.Incursion != nil:
		b.WriteString(s.incursionText(v))
	case v.Basis == treaty.BasisPresumed && !s.net.Accord.Policy.RatesPresumptions():
		fmt.Fprintf(&b, "Presumed breach by %s of clause %s, %s: %s, say %s.",
			verdicts.PartyText(s.net, v.Party), v.Clause, verdicts.ClauseText(s.net, v.Clause), where, nations)
	case v.Outcome == treaty.Breach:
		breach := "Breach"
		if v.Basis == treaty.BasisPresumed {
			breach = "Presumed breach"
		}
		fmt.Fprintf(&b, "%s by %s of clause %s, %s: %s; it is %s (%s) that the accord was broken, say %s.",
			breach, verdicts.PartyText(s.net, v.Party), v.Clause, verdicts.ClauseText(s.net, v.Clause), where,
			treaty.Likelihood(v.Likelihood), verdicts.PercentText(v.Likelihood), nations)
	case v.Outcome == treaty.NoBreach:
		fmt.Fprintf(&b, "No breach: %s; it is %s (%s) that the accord was not broken, say %s.",
			where, treaty.Likelihood(v.Likelihood), verdicts.PercentText(v.Likelihood), nations)
	default:
		fmt.Fprintf(&b, "Inconclusive: possible %s; %d of %d nations attested", where, s.net.N-len(v.Missing), s.net.N)
		for i, r := range v.Reasons {
			if i == 0 {
				b.WriteString(" (")
			} else {
				b.WriteString(", ")
			}
			b.WriteString(verdicts.CodeText(r.String()))
		}
		if len(v.Reasons) > 0 {
			b.WriteString(")")
		}
		b.WriteString(".")
	}
	switch {
	case v.Flight != nil:
		b.WriteString(s.flightText(v))
	case v.Ground != "" && v.Outcome != treaty.Breach:
		fmt.Fprintf(&b, " The place is on the ground of %s, which accuses nobody.", verdicts.PartyText(s.net, v.Ground))
	}
	if len(v.Attesters) >= s.net.Q { // without a quorum, the nations' confidences refer to different findings
		fmt.Fprintf(&b, " Confidence is %s.", v.Confidence)
	}
	switch kept := s.findKept(v.Amends); {
	case v.Outcome == treaty.Breach && kept >= 0 && s.kept[kept].SetAside:
		b.WriteString(" This supersedes an earlier verdict, which set the breach aside because of contested ground.")
	case !other.IsZero():
		fmt.Fprintf(&b, " The earlier verdict %s stands; this does not supersede it.", other.Short())
	case !v.Amends.IsZero():
		b.WriteString(" This supersedes an earlier verdict.")
	}
	return b.String()
}
