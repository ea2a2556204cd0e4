package gunfire

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// pairing is a launch and an impact that it may have caused.
type pairing struct {
	aim            *aim
	launch, impact int
	onTarget       bool    // the impact belongs to the target of the launch's site
	miss           float64 // of the time of flight, in spreads
}

// pair shares the impacts across the line among the launches that can be named, each impact once. It returns the
// pairing of each blast that is such a launch, or nil. `last`, unless nil, is a further aim, which gets what remains.
func (m *model) pair(e *explanation, last *aim) []*pairing {
	var all []pairing
	for _, a := range append(slices.Clone(e.aims), last) {
		if a == nil || !a.crosses() {
			continue
		}
		for _, s := range m.sites {
			isOthers := s != a.target && slices.ContainsFunc(e.at[s.index], func(o *aim) bool { return !o.crosses() })
			if s.Side == Across && !s.fires && !isOthers {
				all = m.appendPairings(all, a, s)
			}
		}
	}
	rank := func(p pairing) (r int) {
		if m.blasts[p.launch].AirDefence || last != nil && p.aim == last {
			r += 2
		}
		if !p.onTarget {
			r++
		}
		return r
	}
	slices.SortStableFunc(all, func(a, b pairing) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.miss, b.miss))
	})
	pairs, taken := make([]*pairing, len(m.blasts)), make([]bool, len(m.blasts))
	for i, p := range all {
		if pairs[p.launch] == nil && !taken[p.impact] {
			pairs[p.launch], taken[p.impact] = &all[i], true
		}
	}
	return pairs
}

// appendPairings appends the possible pairings of an aim's launches with the blasts of a site. It omits a blast that
// sounded like a launch, because a weapon may fire while it is being shelled.
func (m *model) appendPairings(all []pairing, a *aim, s *site) []pairing {
	for _, k := range a.from.blasts {
		for _, l := range s.blasts {
			launch, impact := &m.blasts[k], &m.blasts[l]
			flightS := impact.TimeS - launch.TimeS
			if m.canBeNamed[k] && impact.Sound != Launch && Reaches(launch.Mortar, distanceM(launch, impact), flightS) {
				all = append(all, pairing{a, k, l, s == a.target, math.Abs(flightS-a.flightS) / a.spreadS})
			}
		}
	}
	return all
}

// isNamed reports whether the shot has an impact, or most rounds of its weapon have one: some impacts go unheard.
func (m *model) isNamed(a *aim, pairs []*pairing) bool {
	shot, balance := &m.blasts[m.shot], 0
	for _, k := range m.own.blasts {
		if b := &m.blasts[k]; m.canBeNamed[k] && a.isDue(b) && IsOneWeapon(distanceM(shot, b), sigmaM(shot, b)) {
			if balance--; pairs[k] != nil {
				balance += 2
			}
		}
	}
	return m.canBeNamed[m.shot] && (pairs[m.shot] != nil || balance > 0)
}

// IsOneWeapon reports whether two shots may be one weapon's, given their distance and its standard deviation.
func IsOneWeapon(distanceM, sigmaM float64) bool {
	return distanceM <= sameWeaponM+num.Mul(sameWeaponSigmas, sigmaM)
}

// hasSpareImpacts reports whether the shot is one of at least spareRounds launches of its site that have an impact.
func (m *model) hasSpareImpacts(pairs []*pairing) bool {
	return m.isOneOf(spareRounds, pairs, func(p *pairing) bool { return p.onTarget })
}

// isSteady reports whether the shot is one of at least steadyRounds rounds that fit the narrowest spread.
func (m *model) isSteady(a *aim, pairs []*pairing) bool {
	return a.isNarrowest && m.isOneOf(steadyRounds, pairs, func(p *pairing) bool { return p.onTarget && p.miss <= fitSpreads })
}

// isOneOf reports whether the shot is one of at least n launches of its site whose pairings satisfy the predicate.
func (m *model) isOneOf(n int, pairs []*pairing, is func(*pairing) bool) bool {
	launches := slices.DeleteFunc(slices.Clone(m.own.blasts), func(k int) bool { return pairs[k] == nil || !is(pairs[k]) })
	return len(launches) >= n && slices.Contains(launches, m.shot)
}
