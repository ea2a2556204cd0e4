package events

import (
	"cmp"
	"slices"
	"time"

	"truceline/publish/standing"
	"truceline/treaty"
)

// standingMembers returns the currently valid verdict on each act, ordered by the time of the acts.
func standingMembers(judged []Judged) []*Member {
	var set standing.Set
	byID := make(map[treaty.Hash]Judged, len(judged))
	var distinct []Judged
	for _, j := range slices.SortedFunc(slices.Values(judged), byDecision) {
		if set.Verdict(j.ID) == nil {
			set.Add(j.ID, j.Verdict)
			byID[j.ID], distinct = j, append(distinct, j)
		}
	}
	var members []*Member
	var yielding []Judged
	for _, j := range distinct {
		status := set.Status(j.ID)
		j.YieldsTo = cmp.Or(j.YieldsTo, status.YieldsTo)
		switch {
		case status.Superseded():
		case j.YieldsTo.IsZero():
			chain := set.Chain(j.ID)
			m := newMember(chain, byID)
			if n := 1 + originalIn(chain); n < len(chain) {
				m.original = newMember(chain[:n], byID)
			}
			members = append(members, m)
		default:
			yielding = append(yielding, j)
		}
	}
	at := indexByVerdict(members)
	for _, j := range yielding {
		if i, ok := at[j.YieldsTo]; ok {
			members[i].Replaces = append(members[i].Replaces, j.ID)
		}
	}
	slices.SortFunc(members, func(a, b *Member) int { return byAct(a.Judged, b.Judged) })
	return mergeTwins(mergeIncursions(members), areFromTwoAccords)
}

func byAct(a, b Judged) int {
	return cmp.Or(cmp.Compare(a.Verdict.Time, b.Verdict.Time), treaty.CompareHash(a.ID, b.ID))
}

func byDecision(a, b Judged) int {
	return cmp.Or(cmp.Compare(a.Verdict.LedgerTime, b.Verdict.LedgerTime), byAct(a, b))
}

// newMember returns the Member for a chain of verdicts that amend each other. An inquiry or a withdrawal does not
// change the role that the sensors found. For example, an inquiry into a crater may conclude "artillery", but that does
// not make the crater a firing position.
func newMember(chain []standing.Entry, byID map[treaty.Hash]Judged) *Member {
	m := &Member{Judged: byID[chain[len(chain)-1].ID], Role: RoleOther, first: byID[chain[0].ID]}
	m.Reports, m.earlier = nil, chain[:len(chain)-1]
	for _, e := range chain {
		if !e.Verdict.Amends.IsZero() {
			m.Replaces = append(m.Replaces, e.Verdict.Amends)
		}
		if e.Verdict.Basis != treaty.BasisInquiry && !e.Verdict.Withdrawn {
			m.sensed, m.Role = e.Verdict, roleOf(e.Verdict)
		}
		if m.isGround() && e.Verdict.Outcome == treaty.Breach { // a later inquiry can find another act
			m.Role = RoleOther
		}
		m.Role = cmp.Or(GroundRole(e.Verdict), m.Role)
		m.Harm, m.Reports = cmp.Or(byID[e.ID].Harm, m.Harm), m.Reports.followedBy(byID[e.ID].Reports)
	}
	if m.Role == RoleFire && m.Verdict.Basis == treaty.BasisInquiry && m.Verdict.Party != m.sensed.Party {
		// An inquiry does not confirm the party that the sensors named, so this may not be a firing position: the
		// supposed shot may have been an impact.
		m.Role, m.doubtedShot = RoleOther, true
	}
	return m
}

// isShot reports whether the verdict concerns a shot for the purpose of counting harm.
func (m *Member) isShot() bool { return m.Role == RoleFire || m.Role == RoleOther && m.doubtedShot }

// indexByVerdict maps the id of every verdict, including replaced verdicts, to the index of the Member that represents
// it.
func indexByVerdict(members []*Member) map[treaty.Hash]int {
	at := make(map[treaty.Hash]int, len(members))
	for i, m := range members {
		at[m.ID] = i
		for _, id := range m.Replaces {
			at[id] = i
		}
	}
	return at
}

// areFromTwoAccords reports whether both an accord and its successor have judged one act.
func areFromTwoAccords(a, b *Member) bool {
	return a.first.Accord != b.first.Accord && a.isGround() == b.isGround() && a.Verdict.SameAct(b.Verdict)
}

// haveOneOrigin reports whether both an accord and its successor have superseded one verdict.
func haveOneOrigin(a, b *Member) bool { return a.first.ID == b.first.ID }

// mergeTwins keeps only one of two verdicts on the same act, unless they accuse different parties.
func mergeTwins(members []*Member, areTwins func(a, b *Member) bool) (merged []*Member) {
	for _, m := range members {
		twin := findTwin(merged, m, areTwins)
		if twin == nil {
			merged = append(merged, m)
			continue
		}
		if byWeight(m, twin) < 0 {
			*m, *twin = *twin, *m
		}
		twin.absorb(m)
	}
	return merged
}

// absorb makes m stand for another verdict on the same act.
func (m *Member) absorb(other *Member) {
	m.Replaces = append(append(m.Replaces, other.ID), other.Replaces...)
	m.Harm, m.Reports = cmp.Or(m.Harm, other.Harm), other.Reports.followedBy(m.Reports)
}

func findTwin(earlier []*Member, m *Member, areTwins func(a, b *Member) bool) *Member {
	for _, other := range slices.Backward(earlier) {
		if m.Verdict.Time.Sub(other.Verdict.Time) > time.Second {
			break
		}
		if areTwins(other, m) && !contradict(other, m) {
			return other
		}
	}
	return nil
}
