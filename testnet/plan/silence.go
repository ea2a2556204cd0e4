package plan

import (
	"cmp"
	"maps"
	"slices"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A lying watcher can always be silent, and no rule can replace its evidence. So the layout decides what a liar costs.

// withoutBest returns the evidence that remains if the e best-equipped watchers at a place report nothing but their
// sensors' status. Radars count before microphones, because only they show a distant gun or a drone.
func (f *field) withoutBest(
	ev []attribution.Evidence, at treaty.Position, microphones []scenario.Microphone, radars []scenario.Radar,
) []attribution.Evidence {
	equipment := map[treaty.Nation]int{}
	for _, m := range microphones {
		equipment[m.Nation]++
	}
	for _, r := range radars {
		equipment[r.Nation] += len(microphones) + 1
	}
	watch := f.net.Accord.WatchAt(at, f.At)
	nations := slices.Sorted(maps.Keys(equipment))
	if watch.Named() {
		nations = slices.Clone(watch.Watchers)
	}
	slices.SortStableFunc(nations, func(a, b treaty.Nation) int { return cmp.Compare(equipment[b], equipment[a]) })
	silent := nations[:min(len(nations), watch.ResilienceOr(treaty.Resilience(len(nations))))]
	return slices.DeleteFunc(slices.Clone(ev), func(e attribution.Evidence) bool {
		return e.Detection.Status == nil && slices.Contains(silent, e.Nation)
	})
}

// radarsIn counts each nation's weapon radars in a stretch.
func (r *Report) radarsIn(s *Stretch) map[treaty.Nation]int {
	f, have := r.field, map[treaty.Nation]int{}
	for _, radar := range f.radars {
		if along, _ := f.net.Accord.Along(radar.At, f.At); r.stretchAt(float64(along)/1e6).FromKm == s.FromKm {
			have[radar.Nation]++
		}
	}
	return have
}

// warnOfFewRadars warns if silent watchers could leave too few weapon radars in a stretch. A distant gun needs those
// of e+1 nations.
func (r *Report) warnOfFewRadars(s *Stretch) {
	have, e := r.radarsIn(s), s.watch.Resilience
	owners := slices.DeleteFunc(slices.Clone(s.Watchers), func(k treaty.Nation) bool { return have[k] == 0 })
	switch n := len(owners); {
	case !s.watch.Named() || n >= 2*e+2:
	case n <= e:
		r.warn("In stretch %s no distant gun can be named: %d of its watchers have weapon radars there. Give radars "+
			"to %d.", s.ID, n, 2*e+2)
	case n <= 2*e:
		r.warn("In stretch %s any %d of %s can hide every distant gun by silence. Give weapon radars to %d watchers.",
			s.ID, n-e, join(owners), 2*e+2)
	default:
		r.warn("In stretch %s only %d watchers have weapon radars, so with %d silent no other may miss a round. "+
			"Give radars to %d.", s.ID, n, e, 2*e+2)
	}
}
