package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Under rules 2 a stretch or a zone can name its watchers, and e, the number of watchers that may lie. Without
// watchers, e depends on how many nations claim to have a sensor nearby, and any nation can make that claim for any
// place.

const (
	// NeighbourReachMm is how far beyond a stretch or zone its watchers still count: the range at which a gun is heard.
	NeighbourReachMm = int64(15_000_000)
	// MicrophoneMarginMm is how far outside a stretch or zone its watchers' microphones may stand.
	MicrophoneMarginMm = int64(2_000_000)
	// MaxMicrophones bounds the microphones that one stretch or zone declares.
	MaxMicrophones = 10_000
)

// WatcherSet lists the nations whose evidence counts at a place, and how many of them may lie. The zero value means a
// place without watchers: every nation counts, and e depends on how many nations have a sensor nearby.
type WatcherSet struct {
	// Area is the id of the stretch, or of the zone if IsZone is set.
	Area   string
	IsZone bool
	// Watchers are the nations that watch this area. Neighbours are the other nations that watch another area within
	// NeighbourReachMm of the place. Both lists are sorted, and must not be modified.
	Watchers, Neighbours []Nation
	// Resilience is e, the number of Watchers that may lie.
	Resilience int
	// NeighbourResilience is the number of `Neighbours` that may lie, in addition to the lying `Watchers`. It is a sum
	// over the neighbouring areas. Each area adds its own e, but no more than the number of its watchers that do not
	// also watch this area.
	NeighbourResilience int
	// Microphones is the number of microphones that the area declares, or 0 if it declares none.
	Microphones int
}

// Named reports whether the accord names watchers for the place.
func (w WatcherSet) Named() bool { return len(w.Watchers) > 0 }

// Counts reports whether a nation's evidence counts at the place.
func (w WatcherSet) Counts(k Nation) bool {
	return !w.Named() || slices.Contains(w.Watchers, k) || slices.Contains(w.Neighbours, k)
}

// Honest returns how many of the given distinct nations are honest in the worst case. Near the edge of a stretch or
// zone, the watchers of neighbouring areas count too. The worst case then has the maximum number of liars both among
// the area's own watchers and among those neighbours.
func (w WatcherSet) Honest(nations []Nation) int {
	own, neighbours := 0, 0
	for _, k := range nations {
		switch {
		case slices.Contains(w.Neighbours, k):
			neighbours++
		case w.Counts(k):
			own++
		}
	}
	return max(0, own-w.Resilience) + max(0, neighbours-w.NeighbourResilience)
}

// ResilienceOr returns e at the place, or the caller's own estimate where the accord names no watchers.
func (w WatcherSet) ResilienceOr(estimate int) int {
	if w.Named() {
		return w.Resilience
	}
	return estimate
}

// Describe returns, in plain words, the watchers of the stretch or zone, how many of them may lie, and the number of
// declared microphones. It returns nil if the area has no watchers.
func (w WatcherSet) Describe() []string {
	if !w.Named() {
		return nil
	}
	codes := make([]string, len(w.Watchers))
	for i, k := range w.Watchers {
		codes[i] = string(k)
	}
	out := []string{
		"watched by " + strings.Join(codes, ", "),
		fmt.Sprintf("a finding must stand without any %d of them", w.Resilience),
	}
	if w.Microphones > 0 {
		out = append(out, fmt.Sprintf("%d microphones", w.Microphones))
	}
	return out
}

// WatchAt is like WatchMap.At, but builds the map on each call.
func (a *Accord) WatchAt(p Position, t Time) WatcherSet { return NewWatchMap(a).At(p, t) }

// MicrophonesAt is like WatchMap.MicrophonesAt, but builds the map on each call.
func (a *Accord) MicrophonesAt(p Position, t Time) WatcherSet {
	return NewWatchMap(a).MicrophonesAt(p, t)
}

// NationList is a list of nations. Stretch holds it by pointer, because a slice field would prevent callers from
// comparing stretches with ==.
type NationList []Nation

// ListOf returns a list of nations, or nil for none.
func ListOf(nations ...Nation) *NationList {
	if len(nations) == 0 {
		return nil
	}
	return (*NationList)(&nations)
}

// All returns the nations of a list, which may be nil.
func (l *NationList) All() []Nation {
	if l == nil {
		return nil
	}
	return *l
}

// HasWatchers reports whether any stretch or zone names watchers.
func (a *Accord) HasWatchers() bool {
	return slices.ContainsFunc(a.Stretches, func(s Stretch) bool { return s.Watchers != nil }) ||
		slices.ContainsFunc(a.Zones, func(z Zone) bool { return len(z.Watchers) > 0 })
}

// StretchWatch returns the Watch that lists a stretch's watchers. It leaves Neighbours empty.
func (a *Accord) StretchWatch(s *Stretch) WatcherSet {
	return a.completeWatch(WatcherSet{
		Area: s.ID, Watchers: s.Watchers.All(), Resilience: int(s.Resilience), Microphones: int(s.Microphones),
	})
}

// ZoneWatch returns the Watch that lists a zone's watchers. It leaves Neighbours empty.
func (a *Accord) ZoneWatch(z *Zone) WatcherSet {
	return a.completeWatch(WatcherSet{
		Area: z.ID, IsZone: true, Watchers: z.Watchers, Resilience: int(z.Resilience), Microphones: int(z.Microphones),
	})
}

// completeWatch fills in e, the number of watchers that may lie (w.Resilience). It replaces 0 by the default, and
// raises the value to the policy's minimum.
func (a *Accord) completeWatch(w WatcherSet) WatcherSet {
	if !w.Named() {
		return WatcherSet{}
	}
	w.Resilience = max(cmp.Or(w.Resilience, Resilience(len(w.Watchers))), int(a.Policy.Resilience))
	return w
}

// DeclaredMicrophones returns the total of the microphones declared by the stretches and zones that nation k watches.
func (a *Accord) DeclaredMicrophones(k Nation) (n int) {
	for i := range a.Stretches {
		if s := &a.Stretches[i]; slices.Contains(s.Watchers.All(), k) {
			n += int(s.Microphones)
		}
	}
	for i := range a.Zones {
		if z := &a.Zones[i]; slices.Contains(z.Watchers, k) {
			n += int(z.Microphones)
		}
	}
	return n
}

// checkWatchers validates the watchers of all stretches and zones. Package lint checks whether an area has enough
// watchers.
func (a *Accord) checkWatchers(p *problems) {
	check := func(area string, watchers []Nation, resilience, microphones uint32) {
		if len(watchers) == 0 {
			p.addIf(resilience != 0 || microphones != 0, "%s: resilience and microphones need watchers", area)
			return
		}
		p.addIf(!a.Policy.NamesWatchers(), "%s: watchers need `rules: 2` in the policy", area)
		p.addIf(len(watchers) > MaxNations, "%s: %d watchers, at most %d", area, len(watchers), MaxNations)
		p.addIf(!ascending(watchers), "%s: name each watcher once, in ascending order", area)
		for _, k := range watchers {
			isMember := slices.ContainsFunc(a.Members, func(m Member) bool { return m.Nation == k })
			p.addIf(!k.Valid(), "%s: watcher %q is not an ISO 3166-1 alpha-3 code", area, k)
			p.addIf(k.Valid() && len(a.Members) > 0 && !isMember, "%s: watcher %s is not a member", area, k)
		}
		p.addIf(int64(resilience) >= int64(len(watchers)), "%s: resilience is %d, must be less than its %d watchers",
			area, resilience, len(watchers))
		p.addIf(microphones > MaxMicrophones, "%s: %d microphones, at most %d", area, microphones, MaxMicrophones)
	}
	for _, s := range a.Stretches {
		p.addIf(s.Watchers != nil && len(*s.Watchers) == 0, "stretch %q: leave out the empty list of watchers", s.ID)
		check(fmt.Sprintf("stretch %q", s.ID), s.Watchers.All(), s.Resilience, s.Microphones)
	}
	for _, z := range a.Zones {
		check(fmt.Sprintf("zone %q", z.ID), z.Watchers, z.Resilience, z.Microphones)
	}
}
