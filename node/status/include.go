package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"truceline/node/alert"
	"truceline/node/member"
	"truceline/treaty"
)

// problemsOfOneAccord are the problems that another accord's node can have alone, without stalling its network. The
// others concern the whole machine, or show as Accord.Stalled.
var problemsOfOneAccord = []member.ProblemKind{member.JudgeFailed, member.KeysAway, member.ProblemKind(alert.Index)}

// Include adds the findings, tasks and losses of another accord that accepts evidence on the same machine. It copies
// the slices that it changes, because caches own them.
func (s *Status) Include(other *Status) {
	s.Breaches = slices.Concat(other.Breaches, s.Breaches)
	slices.SortStableFunc(s.Breaches, func(a, b Breach) int { return cmp.Compare(a.Decided, b.Decided) })
	s.Open += other.Open
	s.Review += other.Review
	s.Reviews = MostUrgent(slices.Concat(s.Reviews, other.Reviews))
	events := map[treaty.Hash]WaitingEvent{}
	maps.Copy(events, s.WaitingEvents)
	maps.Copy(events, other.WaitingEvents)
	s.WaitingEvents = events
	s.Consultations = slices.Concat(s.Consultations, other.Consultations)
	s.Withdrawing = slices.Concat(s.Withdrawing, other.Withdrawing)
	s.Overloads = slices.Concat(s.Overloads, other.Overloads)
	s.Floods = slices.Concat(s.Floods, other.Floods)
	s.Paused = slices.Concat(s.Paused, other.Paused)
	s.Inquiries = union(s.Inquiries, other.Inquiries, func(a, b Inquiry) bool { return a.ID == b.ID })
	s.Incursions = union(s.Incursions, other.Incursions, func(a, b treaty.Contest) bool {
		return !a.Verdict.IsZero() && a.Verdict == b.Verdict || treaty.Contests{a}.Same(&b) != nil
	})
	own, sameNation := &s.Network.Node, func(a, b treaty.Nation) bool { return a == b }
	own.Equivocators = union(own.Equivocators, other.Network.Node.Equivocators, sameNation)
	own.Contradicting = union(own.Contradicting, other.Network.Node.Contradicting, sameNation)
	s.includeFaults(other)
}

func (s *Status) includeFaults(other *Status) {
	s.Cited.Gone += other.Cited.Gone
	s.CitedLost = slices.Concat(s.CitedLost, other.CitedLost)
	s.CitedCopy.Problem = cmp.Or(s.CitedCopy.Problem, other.CitedCopy.Problem)
	s.Exhibits.Damaged = union(s.Exhibits.Damaged, other.Exhibits.Damaged, func(a, b string) bool { return a == b })
	s.SensorFaults = union(s.SensorFaults, other.SensorFaults, SensorFault.same)
	if other.ElsewhereAt.After(s.ElsewhereAt) {
		s.ElsewhereAt = other.ElsewhereAt
	}
	var problems []member.Problem
	add := func(kind member.ProblemKind, text string) {
		text = fmt.Sprintf("under accord %s, %s", other.Network.Accord.Short(), text)
		problems = append(problems, member.Problem{Kind: kind, Text: text})
	}
	for _, p := range other.Problems {
		if slices.Contains(problemsOfOneAccord, p.Kind) {
			add(p.Kind, p.Text)
		}
	}
	if other.KeysGone && !s.KeysGone {
		add(member.ProblemKind(alert.KeysGone), "the keys are no longer in "+other.KeysAt)
	}
	s.Problems = union(s.Problems, problems, func(a, b member.Problem) bool { return a.Kind == b.Kind })
}

// union returns `own`, followed by the items of `more` that it lacks.
func union[S ~[]T, T any](own, more S, same func(a, b T) bool) S {
	all := slices.Clone(own)
	for _, b := range more {
		if !slices.ContainsFunc(own, func(a T) bool { return same(a, b) }) {
			all = append(all, b)
		}
	}
	return all
}
