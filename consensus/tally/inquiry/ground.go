package inquiry

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/internal/outline"
	"truceline/treaty"
)

// outlineSlackM is how far one officer's polygon may extend beyond another's, and still be confirmed by it.
const outlineSlackM = 1000

// actOf returns the act that a clause forbids, or zero for an unknown clause.
func (s *State) actOf(clause treaty.ClauseID) treaty.Act {
	if c := verdicts.FindClause(s.net, clause); c != nil {
		return c.Act
	}
	return 0
}

// addGround sets the incursion, the occupied ground and their end in the verdict of a quorum.
func (s *State) addGround(v *treaty.Verdict, q *Pending, quorum []*vote) {
	if subject, _ := q.subject(); subject != nil {
		v.Incursion = subject.Incursion
	}
	act := s.actOf(v.Clause)
	if act == treaty.ActIncursion && v.Incursion == nil {
		v.Incursion = &treaty.Incursion{CameFrom: v.Party, CountedAt: min(v.Time, maxTime)}
	}
	if act == treaty.ActIncursion || act == treaty.ActOccupation {
		v.Occupation = s.occupationOf(q, quorum)
	}
	const continues = math.MaxInt64
	end := verdicts.Median(quorum, func(x *vote) treaty.Time { return cmp.Or(x.Body.EndedAt, continues) })
	if end != continues && (v.Incursion != nil || v.Occupation != nil) {
		v.EndedAt = end
	}
}

// lacksGround reports whether a quorum finds an occupation, but does not agree where it is.
func (s *State) lacksGround(q *Pending, group []*vote) bool {
	return len(group) >= s.net.Q && s.actOf(group[0].Body.Clause) == treaty.ActOccupation &&
		s.occupationOf(q, group) == nil
}

// occupationOf returns the polygon with a quorum's median area, or nil. A vote without a polygon upholds that of the
// verdict under inquiry.
//
// A Byzantine nation can give the median area to a polygon anywhere. So a polygon counts only if it lies within those
// of more than f nations. If the median one does not, the one with the nearest area takes its place.
func (s *State) occupationOf(q *Pending, quorum []*vote) *treaty.Occupation {
	upheld := new(treaty.Occupation)
	if v, _ := q.subject(); v != nil && v.Party == quorum[0].Body.Party {
		upheld = cmp.Or(v.Occupation, upheld)
	}
	var all []*treaty.Occupation
	for _, x := range quorum {
		all = append(all, cmp.Or(x.Body.Occupation, upheld))
	}
	median := verdicts.Median(all, func(o *treaty.Occupation) uint64 { return o.AreaM2 })
	if median == 0 {
		return nil
	}
	count := func(o *treaty.Occupation, matches func(ring, other []treaty.Position) bool) (n int) {
		for _, other := range all {
			if matches(o.Ring, other.Ring) {
				n++
			}
		}
		return n
	}
	gap := func(o *treaty.Occupation) uint64 { return max(o.AreaM2, median) - min(o.AreaM2, median) }
	ranked := slices.SortedStableFunc(slices.Values(all), func(a, b *treaty.Occupation) int {
		return cmp.Or(cmp.Compare(gap(a), gap(b)), count(b, slices.Equal)-count(a, slices.Equal))
	})
	within := func(ring, other []treaty.Position) bool { return outline.Within(ring, other, outlineSlackM) }
	for _, o := range ranked {
		// A Byzantine nation's speck of ground lies within the honest polygons too.
		if 4*o.AreaM2 >= median && count(o, within) > s.net.F {
			return o
		}
	}
	return nil
}

// groundText returns the sentences about ground for a verdict's summary. The text is signed.
func groundText(v *treaty.Verdict) (text string) {
	if v.Occupation != nil {
		text = fmt.Sprintf(" The occupied ground measures %s.", outline.AreaText(v.Occupation.AreaM2))
	}
	if v.EndedAt != 0 {
		text += fmt.Sprintf(" The act ended at %s.", verdicts.TimeText(v.EndedAt))
	}
	return text
}
