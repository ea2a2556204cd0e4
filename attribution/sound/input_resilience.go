package sound

import (
	"math/bits"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Resilience returns e, the number of lying nations that a finding about the event must withstand, given the number of
// nations that contributed to it.
func (q *Review) Resilience(contributors int) int {
	return q.watch.ResilienceOr(event.Resilience(q.accord, max(contributors, q.Earshot())))
}

// Watch returns the watchers at the event's place. They determine which nations' evidence is used to locate the event.
func (q *Review) Watch() treaty.WatcherSet { return q.watch }

// watchIn returns the watchers at the place of the bundle's event. A search for unknown events has no single place.
// watchIn then looks up the watchers at each microphone in the area, and returns those with the highest fault bound e.
func (b *bundle) watchIn(area box) treaty.WatcherSet {
	w := b.watch
	if w.Named() || !b.finder.atlas.Watches.Any() {
		return w
	}
	inside := area.widened(0)
	for i := range b.stations {
		if st := &b.stations[i]; inside.contains(&st.ecef) && area.within(&st.ecef, 0) {
			if there := b.finder.atlas.Watches.AreaAt(st.at, st.from); there.Resilience > w.Resilience {
				w = there
			}
		}
	}
	return w
}

// resilienceAmong returns the local fault bound e at a position. `near` is the number of nations with a sensor in range
// of the position. When a known event is located again, the result is always the e of that event, even if some nations
// are left out. Leaving out honest nations does not reduce the number of liars.
func (s *scene) resilienceAmong(near int, at treaty.Position) int {
	b := s.bundle
	if s.reviewing() {
		return b.watch.ResilienceOr(event.Resilience(b.accord, b.earshot))
	}
	return b.finder.atlas.Watches.AreaAt(at, s.base).ResilienceOr(event.Resilience(b.accord, near))
}

// resilienceAt returns the local fault bound e at the position of f.
func (s *scene) resilienceAt(f *fit) int {
	var near nationSet
	for i := range s.sensors {
		if sn := &s.sensors[i]; !near.has(sn.nation) && s.distanceTo(sn, f) <= s.p.HearingRange {
			near.add(sn.nation)
		}
	}
	return s.resilienceAmong(near.len(), s.placeOf(&f.state))
}

// nationSet is a set of nation indices, which are below treaty.MaxNations.
type nationSet uint64

func (s *nationSet) add(n int)      { *s |= 1 << n }
func (s *nationSet) has(n int) bool { return *s&(1<<n) != 0 }
func (s *nationSet) len() int       { return bits.OnesCount64(uint64(*s)) }
