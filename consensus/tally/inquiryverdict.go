package tally

import (
	"cmp"
	"fmt"
	"strings"

	"truceline/treaty"
)

// inquiryVerdict combines a quorum's determinations as the tally combines attestations.
func (s *State) inquiryVerdict(q *inquiry, quorum []*vote, sources set, now treaty.Time) *treaty.Verdict {
	agreed := &quorum[0].Body
	v := &treaty.Verdict{
		Incident: q.id, Inquiry: q.id, Amends: q.subjectID, Basis: treaty.BasisInquiry,
		Outcome: agreed.Finding, Party: agreed.Party, Clause: agreed.Clause, Independent: s.nationsOf(sources),
		LedgerTime: s.net.Accord.Policy.EntryTime(now), Exercise: s.net.Accord.Exercise,
	}
	var group []*attestation
	var voters []treaty.Nation
	for _, x := range q.Votes {
		voters = append(voters, x.Nation)
		if d := &x.Body; x.agrees(quorum[0]) {
			group = append(group, &attestation{
				Nation: x.Nation, Class: d.Class, Time: d.Time, Position: d.Position, Confidence: d.Confidence,
			})
		} else {
			v.Dissents = append(v.Dissents, treaty.Dissent{Nation: x.Nation, Finding: d.Finding, Party: d.Party})
		}
	}
	v.Attesters, v.Missing, v.Position = nationsOfAttestations(group), s.net.Missing(voters), medianPosition(group)
	v.Class = mostNamed(group, func(a *attestation) treaty.EventClass { return a.Class })
	v.Time = medianOf(group, func(a *attestation) treaty.Time { return a.Time })
	v.Confidence = medianOf(group, func(a *attestation) treaty.Confidence { return a.Confidence })
	if s.public != nil {
		v.Witnesses, v.Independent = uint32(len(v.Independent)), nil
	}
	subject, accord := q.subject()
	if subject != nil {
		v.Incident, v.Case = subject.Incident, subject.Case
		if accord != s.net.Digest {
			v.EarlierAccord = accord
		}
	}
	v.Summary = s.inquiryVerdictSummary(v, subject)
	return v
}

// concludeInquiry derives the verdict, closes the subject's case, ends the inquiry and informs the consultations.
func (s *State) concludeInquiry(q *inquiry, v *treaty.Verdict, now treaty.Time, res *Result) {
	subject, _ := q.subject()
	counted, countedAt := s.alreadyCounted(v, subject)
	switch {
	case v.Outcome != treaty.Breach:
	case s.net.Accord.Policy.CountsActTimes():
		v.CountsAt = cmp.Or(countedAt, v.Time)
	default:
		v.CountsAt = cmp.Or(countedAt, v.LedgerTime)
	}
	entry := s.net.VerdictEntry(v)
	id := treaty.HashOf(entry)
	res.Derived = append(res.Derived, entry)

	e := endedInquiry{Verdict: id, Subject: v.Amends}
	if v.Outcome != treaty.Inconclusive {
		e.Act = &closedAct{v.Time, v.Position}
	}
	if s.countsForTrigger(v) {
		e.Party, e.CountsAt = v.Party, v.CountsAt
	}
	if subject != nil {
		e.SubjectAct, e.Overturned = &closedAct{subject.Time, subject.Position}, v.Overturns(subject)
	}
	s.endInquiry(q, treaty.InquiryDecided, e, now, res)

	if c := s.incidents[v.Incident]; c != nil {
		c.inCase.Current, c.inCase.Outcome, c.inCase.Closed = id, v.Outcome, true
	}
	s.dropWithdrawal(v.Amends)
	s.replaceSubject(v.Amends, entry, now, res)
	s.passages = s.passages.With(id, v)
	if s.consult != nil {
		res.Derived = append(res.Derived, s.consult.Determined(now, id, v, subject, counted)...)
	}
}

func (s *State) countsForTrigger(v *treaty.Verdict) bool {
	return v.Outcome == treaty.Breach && s.consult != nil && s.consult.Counts(v.Clause)
}

// alreadyCounted returns the verdict by which the same party's breach for the act of v counted for triggers, and the
// time at which it did. That verdict is the subject or another inquiry's. Both results are zero if there is none.
func (s *State) alreadyCounted(v, subject *treaty.Verdict) (treaty.Hash, treaty.Time) {
	if subject != nil && subject.Party == v.Party && s.countsForTrigger(subject) {
		return v.Amends, subject.TriggerTime()
	}
	for _, e := range s.ended {
		sameBreach := e.CountsAt != 0 && e.Party == v.Party && e.Act.is(v.Time, v.Position)
		if sameBreach && !s.superseded(e.Verdict, treaty.Hash{}) {
			return e.Verdict, e.CountsAt
		}
	}
	return treaty.Hash{}, 0
}

// inquiryVerdictSummary returns signed text: rewording it changes the rules.
func (s *State) inquiryVerdictSummary(v, subject *treaty.Verdict) string {
	var b strings.Builder
	if v.Exercise {
		b.WriteString("EXERCISE. ")
	}
	switch v.Outcome {
	case treaty.Breach:
		fmt.Fprintf(&b, "Breach by %s of clause %s, %s", s.partyText(v.Party), v.Clause, s.clauseText(v.Clause))
	case treaty.NoBreach:
		b.WriteString("No breach")
	default:
		b.WriteString("Inconclusive")
	}
	fmt.Fprintf(&b, ": %s at %s, %s; determined by %d of %d nations in inquiry %s. Confidence is %s.",
		codeText(v.Class.String()), positionText(v.Position), timeText(v.Time), len(v.Attesters), s.net.N,
		v.Inquiry.Short(), v.Confidence)
	switch {
	case subject == nil:
	case subject.Outcome != treaty.Breach:
		b.WriteString(" This supersedes an earlier verdict.")
	case !v.Overturns(subject):
		b.WriteString(" This confirms and supersedes an earlier verdict.")
	case subject.Basis == treaty.BasisPresumed:
		fmt.Fprintf(&b, " This rebuts the presumed breach by %s.", s.partyText(subject.Party))
	default:
		fmt.Fprintf(&b, " This overturns the finding of a breach by %s.", s.partyText(subject.Party))
	}
	return b.String()
}
