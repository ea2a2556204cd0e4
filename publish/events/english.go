package events

import (
	"fmt"
	"strings"

	"truceline/publish/standing"
	"truceline/treaty"
)

// The sentences in this file are for terminals and alerts. Pages take theirs from internal/messages.

// ExplainBasis names a basis and explains it to a layman.
func ExplainBasis(b treaty.Basis) string {
	switch b {
	case treaty.BasisPresumed:
		return "presumed: it came from that party's ground, but who launched it is not proven"
	case treaty.BasisInquiry:
		return "determined by inquiry: the nations' officers examined exhibits"
	}
	return "measured: the nations' own sensors and observers recorded it"
}

// Agreement describes how many nations agreed on a verdict. It does not list the missing nations, because the tally
// decides at a quorum without waiting for them.
func Agreement(v *treaty.Verdict) string {
	answered := len(v.Attesters) + len(v.Dissents)
	nations := answered + len(v.Missing)
	if standing.IsContested(v) {
		return "set aside by the rule on contested ground"
	}
	if len(v.Attesters) < treaty.Quorum(nations) {
		return fmt.Sprintf("closed without a finding when %d of %d nations had answered", answered, nations)
	}
	text := fmt.Sprintf("decided when %d of %d nations had agreed", len(v.Attesters), nations)
	if len(v.Dissents) > 0 {
		text += fmt.Sprintf(", and %d had found otherwise", len(v.Dissents))
	}
	return text
}

// BlastNote is the caveat for any text that shows a verdict's weapon class although nothing shows that a weapon was
// fired (see IsBlast).
const BlastNote = "The cause of this blast is not established: the sensors only suggested its class."

// UnsourcedNote is the caveat for any text that shows a breach that has lost its sources (see Judged.Unsourced).
const UnsourcedNote = "This breach has lost its sources: exhibits that it rests on were retracted. " +
	"It stands until the nations withdraw or replace it."

// DescribeChange says what has become of a finding, and by which verdict. It is empty if nothing has.
func DescribeChange(change standing.Change, by treaty.Hash) string {
	switch change {
	case standing.Confirmed:
		return fmt.Sprintf("CONFIRMED: the finding stands, in the later verdict %s.", by.Short())
	case standing.SetAside:
		return fmt.Sprintf("SUPERSEDED: verdict %s has set the finding aside, because the ground is contested.",
			by.Short())
	case standing.Replaced:
		return fmt.Sprintf("SUPERSEDED: verdict %s takes the place of this one.", by.Short())
	case standing.Overturned:
		return fmt.Sprintf("OVERTURNED: an inquiry has cleared the party, in verdict %s.", by.Short())
	case standing.Withdrawn:
		return "WITHDRAWN: the nations no longer stand by this finding."
	}
	return ""
}

// SignedSummary returns a verdict's signed summary, followed by BlastNote if it applies.
func SignedSummary(v *treaty.Verdict) string {
	if IsBlast(v) && !v.Withdrawn {
		return v.Summary + " " + BlastNote
	}
	return v.Summary
}

// Summary returns a verdict's signed summary, followed by how many nations agreed and, for a breach, its basis.
func Summary(v *treaty.Verdict) string {
	text := SignedSummary(v) + " It was " + Agreement(v) + "."
	if v.Outcome == treaty.Breach {
		text += " The breach is " + ExplainBasis(v.Basis) + "."
	}
	return text
}

// English formats a size, such as "24 rounds, 1 strike" or "at least 17 rounds". It returns "" if there are no acts.
func (s Size) English() string {
	var parts []string
	for i, n := range [...]int{s.Rounds, s.Strikes, s.Blasts, s.Other} {
		unit := [...]string{"round", "strike", "blast", "other act"}[i]
		if n == 1 {
			parts = append(parts, "1 "+unit)
		} else if n > 1 {
			parts = append(parts, fmt.Sprintf("%d %ss", n, unit))
		}
	}
	if len(parts) > 0 && s.AtLeast != "" {
		parts[0] = "at least " + parts[0]
	}
	return strings.Join(parts, ", ")
}

// ByBasis formats a party's number of breaches, their split by basis, and their size.
func (p PartyTotals) ByBasis() string {
	bases := fmt.Sprintf("%d (%d measured, %d presumed, %d by inquiry)", p.Breaches(), p.Measured, p.Presumed, p.Inquiry)
	return strings.TrimSuffix(bases+", "+p.BesideCount().English(), ", ")
}
