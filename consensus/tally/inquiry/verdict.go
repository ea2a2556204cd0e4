package inquiry

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// buildVerdict combines a quorum's determinations into a verdict, with the same medians as for attestations.
func (s *State) buildVerdict(q *Pending, quorum []*vote, sources nationSet, now treaty.Time) *treaty.Verdict {
	agreed := &quorum[0].Body
	v := &treaty.Verdict{
		Incident: q.id, Inquiry: q.id, Amends: q.subjectID, Basis: treaty.BasisInquiry,
		Outcome: agreed.Finding, Party: agreed.Party, Clause: agreed.Clause, Independent: s.nationsOf(sources),
		LedgerTime: s.net.Accord.Policy.EntryTime(now), Exercise: s.net.Accord.Exercise,
	}
	var group []*treaty.Determination
	var voters []treaty.Nation
	for _, x := range q.Votes {
		voters = append(voters, x.Nation)
		if d := &x.Body; x.agrees(quorum[0]) {
			group, v.Attesters = append(group, d), append(v.Attesters, x.Nation)
		} else {
			v.Dissents = append(v.Dissents, treaty.Dissent{Nation: x.Nation, Finding: d.Finding, Party: d.Party})
		}
	}
	if clause := verdicts.FindClause(s.net, v.Clause); clause != nil {
		v.Interference = clause.Act == treaty.ActInterference
	}
	v.Missing = s.net.Missing(voters)
	v.Position = verdicts.MedianPosition(group, func(d *treaty.Determination) treaty.Position { return d.Position })
	v.Class = verdicts.Mode(group, func(d *treaty.Determination) treaty.EventClass { return d.Class })
	v.Time = verdicts.Median(group, func(d *treaty.Determination) treaty.Time { return d.Time })
	v.Confidence = verdicts.Median(group, func(d *treaty.Determination) treaty.Confidence { return d.Confidence })
	if s.net.Accord.Policy.HasPublicLog() {
		v.Witnesses, v.Independent = uint32(len(v.Independent)), nil
	}
	subject, accord := q.subject()
	if subject != nil {
		v.Incident, v.Case = subject.Incident, subject.Case
		if accord != s.net.Digest {
			v.EarlierAccord = accord
		}
	}
	s.addGround(v, q, quorum)
	v.Summary = s.verdictSummary(v, subject)
	return v
}

// conclude ends an inquiry with verdict v, and hands v to the tally. It returns the verdict's ledger entry, followed by
// the entries that the verdict causes.
func (s *State) conclude(t Tally, q *Pending, v *treaty.Verdict, now treaty.Time) (entries [][]byte) {
	subject, _ := q.subject()
	counted, countedAt := s.alreadyCounted(t, v, subject)
	switch {
	case v.Outcome != treaty.Breach:
	case s.net.Accord.Policy.CountsActTimes():
		v.CountsAt = cmp.Or(countedAt, v.Time)
	default:
		v.CountsAt = cmp.Or(countedAt, v.LedgerTime)
	}
	entry := s.net.VerdictEntry(v)
	id := treaty.HashOf(entry)

	if v.Outcome == treaty.Breach && s.net.Accord.Policy.AnnouncesLostSources() {
		s.keepSources(q, id)
	}
	q.Covered = slices.DeleteFunc(q.Covered, func(b treaty.CoveredBreach) bool { return b.Party == v.Party })
	for _, b := range q.Covered {
		t.Disregard(b.Verdict)
	}
	entries = append([][]byte{entry}, s.end(q, treaty.InquiryDecided, endedBy(t, id, v, subject), now)...)
	entries = append(entries, s.ReplaceSubject(now, v.Amends, entry)...)
	entries = append(entries, t.Adopt(now, id, v, subject, counted)...)
	return append(entries, s.overturnCovered(t, q, v, now)...)
}

// endedBy summarizes an inquiry's verdict v, and the verdict that it supersedes, which may be nil.
func endedBy(t Tally, id treaty.Hash, v, subject *treaty.Verdict) Ended {
	e := Ended{Verdict: id, Subject: v.Amends}
	if v.Outcome != treaty.Inconclusive {
		e.Act = verdicts.ActOf(v)
	}
	if t.CountsForTrigger(v) {
		e.Party, e.CountsAt = v.Party, v.CountsAt
	}
	if subject != nil {
		e.SubjectAct, e.Overturned = verdicts.ActOf(subject), v.Overturns(subject)
	}
	return e
}

// alreadyCounted checks whether the breach in v has already counted toward a consultation through an earlier verdict:
// either the verdict under inquiry, or that of another inquiry. It returns that verdict's id, and the time at which the
// breach was counted as occurring. Otherwise both results are zero.
func (s *State) alreadyCounted(t Tally, v, subject *treaty.Verdict) (treaty.Hash, treaty.Time) {
	if subject != nil && s.actOf(v.Clause).NeedsInquiry() && !s.actOf(subject.Clause).NeedsInquiry() {
		return treaty.Hash{}, 0 // the subject may have counted as a crossing, but not as an invasion
	}
	if subject != nil && subject.Party == v.Party && t.CountsForTrigger(subject) {
		return v.Amends, subject.TriggerTime()
	}
	for _, e := range s.Ended {
		sameBreach := e.CountsAt != 0 && e.Party == v.Party && e.Act.Matches(v.Time, v.Position)
		if sameBreach && !s.superseded(t, e.Verdict, treaty.Hash{}) {
			return e.Verdict, e.CountsAt
		}
	}
	return treaty.Hash{}, 0
}

// verdictSummary returns the summary of an inquiry's verdict. The text is signed, so rewording it requires a new
// version of the rules.
func (s *State) verdictSummary(v, subject *treaty.Verdict) string {
	var b strings.Builder
	if v.Exercise {
		b.WriteString("EXERCISE. ")
	}
	switch v.Outcome {
	case treaty.Breach:
		fmt.Fprintf(&b, "Breach by %s of clause %s, %s",
			verdicts.PartyText(s.net, v.Party), v.Clause, verdicts.ClauseText(s.net, v.Clause))
	case treaty.NoBreach:
		b.WriteString("No breach")
	default:
		b.WriteString("Inconclusive")
	}
	what := verdicts.CodeText(v.Class.String())
	if act := s.actOf(v.Clause); act.NeedsInquiry() {
		what = act.String()
	}
	fmt.Fprintf(&b, ": %s at %s, %s; determined by %d of %d nations in inquiry %s. Confidence is %s.",
		what, verdicts.PositionText(v.Position), verdicts.TimeText(v.Time),
		len(v.Attesters), s.net.N, v.Inquiry.Short(), v.Confidence)
	b.WriteString(groundText(v))
	switch {
	case subject == nil:
	case subject.Outcome != treaty.Breach:
		b.WriteString(" This supersedes an earlier verdict.")
	case !v.Overturns(subject):
		b.WriteString(" This confirms and supersedes an earlier verdict.")
	case subject.Basis == treaty.BasisPresumed:
		fmt.Fprintf(&b, " This rebuts the presumed breach by %s.", verdicts.PartyText(s.net, subject.Party))
	default:
		fmt.Fprintf(&b, " This overturns the finding of a breach by %s.", verdicts.PartyText(s.net, subject.Party))
	}
	return b.String()
}
