package tally

import (
	"fmt"
	"strings"

	"truceline/treaty"
)

// summary returns the signed English summary of a verdict. It uses only integer arithmetic. Likelihood and confidence
// never share a sentence (ICD 203, D.6.e.(2)(b)). other is the earlier verdict that still stands in the case, or zero
// if v stands.
func (s *State) summary(v *treaty.Verdict, other treaty.Hash) string {
	var b strings.Builder
	if v.Exercise {
		b.WriteString("EXERCISE. ")
	}
	what := v.Class.String()
	if v.Flight != nil {
		what = v.Flight.Act.String()
	}
	where := fmt.Sprintf("%s at %s, %s", codeText(what), positionText(v.Position), timeText(v.Time))
	nations := fmt.Sprintf("%d of %d nations", len(v.Attesters), s.net.N)
	switch v.Outcome {
	case treaty.Breach:
		breach := "Breach"
		if v.Basis == treaty.BasisPresumed {
			breach = "Presumed breach"
		}
		fmt.Fprintf(&b, "%s by %s of clause %s, %s: %s; it is %s (%s) that the accord was broken, say %s.",
			breach, s.partyText(v.Party), v.Clause, s.clauseText(v.Clause), where, treaty.Likelihood(v.Likelihood),
			percentText(v.Likelihood), nations)
	case treaty.NoBreach:
		fmt.Fprintf(&b, "No breach: %s; it is %s (%s) that the accord was not broken, say %s.",
			where, treaty.Likelihood(v.Likelihood), percentText(v.Likelihood), nations)
	default:
		fmt.Fprintf(&b, "Inconclusive: possible %s; %d of %d nations attested", where, s.net.N-len(v.Missing), s.net.N)
		for i, r := range v.Reasons {
			if i == 0 {
				b.WriteString(" (")
			} else {
				b.WriteString(", ")
			}
			b.WriteString(codeText(r.String()))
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
		fmt.Fprintf(&b, " The place is on the ground of %s, which accuses nobody.", s.partyText(v.Ground))
	}
	if len(v.Attesters) >= s.net.Q { // without a quorum, the nations' confidences refer to different findings
		fmt.Fprintf(&b, " Confidence is %s.", v.Confidence)
	}
	switch {
	case !other.IsZero():
		fmt.Fprintf(&b, " The earlier verdict %s stands; this does not supersede it.", other.Short())
	case !v.Amends.IsZero():
		b.WriteString(" This supersedes an earlier verdict.")
	}
	return b.String()
}

// partyText is a side's name and code.
func (s *State) partyText(p treaty.Party) string {
	for _, q := range s.net.Accord.Parties {
		if q.Code == p {
			return fmt.Sprintf("%s (%s)", q.Name, q.Code)
		}
	}
	return string(p)
}

// clauseText is a clause's words in quotation marks, on one line.
func (s *State) clauseText(id treaty.ClauseID) string {
	k := s.clause(id)
	if k == nil {
		return `""`
	}
	return `"` + strings.TrimSuffix(strings.Join(strings.Fields(k.Text), " "), ".") + `"`
}

// codeText makes a code such as ROCKET_ARTILLERY readable.
func codeText(code string) string { return strings.ToLower(strings.ReplaceAll(code, "_", " ")) }

// positionText is degrees with five decimals, about a metre, cut off rather than rounded.
func positionText(p treaty.Position) string {
	return degreesText(p.LatE7, "N", "S") + " " + degreesText(p.LonE7, "E", "W")
}

func degreesText(e7 int64, plus, minus string) string {
	side := plus
	if e7 < 0 {
		side, e7 = minus, -e7
	}
	return fmt.Sprintf("%d.%05d %s", e7/1e7, e7%1e7/100, side)
}

// timeText is a time in UTC to the second.
func timeText(t treaty.Time) string { return t.Std().Format("2006-01-02 15:04:05 UTC") }

// percentText is a probability in percent with one decimal, cut off: only a certain thing is 100 %.
func percentText(p treaty.PPM) string { return fmt.Sprintf("%d.%d %%", p/10_000, p%10_000/1_000) }
