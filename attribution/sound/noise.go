package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
)

// A plain recorder makes a hundred false picks an hour, and has no period or class that would keep them out of a fit. So
// some of them agree by chance several times a minute along 100 km, with each other or with what one liar has made up.

// mayBeNoise reports whether an event's sounds may agree by chance. Microphones at one site count once: any three
// sounds fit some place, and a liar's copies would make six of them.
func (s *scene) mayBeNoise(f *found, heardBy []bool, quiet int) bool {
	distinct := *f
	distinct.fit.picks = s.onePerSite(f.fit.picks)
	sites := len(distinct.fit.picks)
	return sites < len(f.fit.picks) && sites < confirmable ||
		f.isVague() || s.isFaint(&distinct.fit, quiet) || s.skipsNearest(&distinct, heardBy)
}

// onePerSite returns the arrivals without those at the site of another nation's microphone that also has one.
func (s *scene) onePerSite(picks []int) []int {
	const oneSite = 10 // metres
	return slices.DeleteFunc(slices.Clone(picks), func(p int) bool {
		own := &s.sensors[s.picks[p].sensor]
		return slices.ContainsFunc(picks, func(o int) bool {
			other := &s.sensors[s.picks[o].sensor]
			return other.nation < own.nation && distance(own.at, other.at) <= oneSite
		})
	})
}

// isFaint reports whether, without the nation that has classified most of them, a fit's sounds are nearly all
// unclassified, and either few or fewer than the quiet microphones.
func (s *scene) isFaint(f *fit, quiet int) bool {
	all, classified := make([]int, len(s.nations)), make([]int, len(s.nations))
	sum := 0
	for _, p := range f.picks {
		nation := s.sensors[s.picks[p].sensor].nation
		all[nation]++
		if !event.Unclassified(s.ev[s.picks[p].ev].Detection) {
			classified[nation]++
			sum++
		}
	}
	most := slices.Max(classified)
	rest := len(f.picks)
	if most > 0 {
		rest -= all[slices.Index(classified, most)]
	}
	return sum-most < min(rest, event.Backing) && (rest < confirmable || quiet >= rest)
}

// skipsNearest reports whether more microphones missed an event than heard it, although they are nearer to it than half
// of those that did.
func (s *scene) skipsNearest(f *found, heardBy []bool) bool {
	ways := make([]float64, 0, len(f.fit.picks))
	for _, p := range f.fit.picks {
		ways = append(ways, s.distanceTo(&s.sensors[s.picks[p].sensor], &f.fit))
	}
	median, skipped := num.Median(ways), 0
	for _, i := range f.cluster.sensors {
		if sn := &s.sensors[i]; !heardBy[i] && !sn.gone && s.distanceTo(sn, &f.fit) < min(median, sn.reach) {
			skipped++
		}
	}
	return skipped > len(ways)
}

// vaguest is the sigma of a place, in metres, beyond which sounds locate nothing. One nation's copies of another's
// sounds make such events.
const vaguest = 10_000

func (f *found) isVague() bool { return f.modes[0].cov[0][0]+f.modes[0].cov[1][1] > num.Sq(vaguest) }
