package judge

import (
	"maps"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/sound"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// siteM is the greatest distance of a suspicion from the first one of its site.
const siteM = 30_000

// A site holds nearby suspicions that have the same watchers. It is the unit of a second search.
type site struct {
	watch      treaty.WatcherSet // Resilience is set even if the accord names no watchers
	suspicions []suspicion
	leads      map[treaty.Ref]bool
	tracked    map[treaty.Ref]bool // the leads that are Tracked

	// [secondSearcher.survey] sets these fields.
	near               []*event.Evidence // within contextM
	certain, uncertain []event.Event     // see [secondSearcher.sortBlasts]
	outsiders          []treaty.Nation   // those in `near` that are no watchers here
	voters             map[treaty.Ref]bool
	areas              []areaArrivals // see [Judge.arrivalsByArea]
	arrivals           int            // around the site, without those of the nations that may lie
}

// sites returns the sites with a suspicion that all their watchers together could prove.
func (h *secondSearcher) sites() (sites []*site) {
	watches := map[treaty.Position]treaty.WatcherSet{}
	for _, s := range h.suspicions() {
		seed := s.leads[0]
		s.count(nil)
		if !s.survives(treaty.WatcherSet{Resilience: 1}, nil) { // a cheap test, before the watchers are looked up
			continue
		}
		w, known := watches[seed.At]
		if !known {
			w = h.watchAt(seed)
			watches[seed.At] = w
		}
		if !s.survives(w, nil) || !h.isInArea(seed) {
			continue
		}
		i := slices.IndexFunc(sites, func(o *site) bool {
			return o.watch.Area == w.Area && o.watch.IsZone == w.IsZone && o.watch.Resilience == w.Resilience &&
				groundDistanceM(o.suspicions[0].leads[0].At, seed.At) <= siteM
		})
		if i < 0 {
			i = len(sites)
			sites = append(sites, &site{watch: w, leads: map[treaty.Ref]bool{}, tracked: map[treaty.Ref]bool{}})
		}
		sites[i].add(s, w)
	}
	return sites
}

func (h *secondSearcher) areaOf(l event.Lead) treaty.Area {
	return h.judge.atlas.Watches.AreaOf(l.At, l.Time)
}

func (h *secondSearcher) isInArea(l event.Lead) bool { return h.Area == nil || h.areaOf(l) == *h.Area }

// watchAt returns the watchers at a lead. If the accord names none, e follows from the nations within earshot.
func (h *secondSearcher) watchAt(l event.Lead) treaty.WatcherSet {
	w := h.judge.atlas.Watches.At(l.At, l.Time)
	if !w.Named() {
		var near []treaty.Nation
		inside := Within(treaty.Circle{Centre: l.At, RadiusM: earshotM})
		for _, x := range h.scene.Sounds.Evidence() {
			if !slices.Contains(near, x.Nation) && inside(x) && w.Counts(x.Nation) {
				near = append(near, x.Nation)
			}
		}
		w.Resilience = event.Resilience(h.judge.accord, len(near))
	}
	return w
}

// add adds a suspicion, whose place has the given watchers.
func (s *site) add(o suspicion, w treaty.WatcherSet) {
	s.suspicions = append(s.suspicions, o)
	s.watch.Neighbours = union(s.watch.Neighbours, w.Neighbours)
	s.watch.NeighbourResilience = max(s.watch.NeighbourResilience, w.NeighbourResilience)
	for _, l := range o.leads {
		if s.leads[l.Ref] = true; l.Tracked {
			s.tracked[l.Ref] = true
		}
	}
}

// A search without one set of watchers may take the given steps for each arrival around its site, and at least those of
// minArrivals. The arrivals of each area's e busiest watchers do not count, so a flood buys no time. The search that
// omits all liars has only honest evidence, so no lie can exhaust it.
const (
	probeSteps, searchSteps = 4000, 100_000
	minArrivals             = 500
)

// budget returns the steps of a search, given those for each arrival.
func (s *site) budget(perArrival int64) *sound.Budget {
	return &sound.Budget{Steps: int64(perArrival * int64(max(minArrivals, s.arrivals)))}
}

// isFlooded reports whether a nation that is not absent has, by itself, more arrivals than the budget provides for.
func (s *site) isFlooded(absent []treaty.Nation) bool {
	for k, n := range countByNation(s.near, isArrival) {
		if n > max(minArrivals, s.arrivals) && !slices.Contains(absent, k) {
			return true
		}
	}
	return false
}

func isArrival(x *event.Evidence) bool { return event.Heard(x.Detection) }

// countByNation returns each nation's number of detections in ev that satisfy the predicate.
func countByNation(ev []*event.Evidence, is func(*event.Evidence) bool) map[treaty.Nation]int {
	by := map[treaty.Nation]int{}
	for _, x := range ev {
		if is(x) {
			by[x.Nation]++
		}
	}
	return by
}

// areaArrivals holds the arrivals around a site that the watchers of one stretch or zone have reported in it.
type areaArrivals struct {
	watch    treaty.WatcherSet // without Neighbours
	arrivals []*event.Evidence
}

// countHonest returns the number of arrivals around the site that satisfy the predicate. Each area counts without its e
// watchers that have most there. So liars can neither raise the result above the honest nations' number, nor lower it
// by reporting anything.
func (s *site) countHonest(is func(*event.Evidence) bool) (n int) {
	for _, a := range s.areas {
		counts := slices.Sorted(maps.Values(countByNation(a.arrivals, is)))
		for _, k := range counts[:max(0, len(counts)-a.watch.Resilience)] {
			n += k
		}
	}
	return n
}

// arrivalsByArea groups the arrivals around a site. Places without watchers belong to the site's own area.
func (j *Judge) arrivalsByArea(s *site) []areaArrivals {
	areas, indexAt := []areaArrivals{{watch: s.watch}}, map[treaty.Position]int{}
	areas[0].watch.Neighbours = nil
	for _, x := range s.near {
		if !isArrival(x) {
			continue
		}
		place := x.Detection.Pose.Position
		i, known := indexAt[place]
		if !known {
			if w := j.atlas.Watches.AreaAt(place, x.Detection.Time.Value); w.Named() {
				i = slices.IndexFunc(areas, func(a areaArrivals) bool {
					return a.watch.Area == w.Area && a.watch.IsZone == w.IsZone
				})
				if w.Neighbours = nil; i < 0 {
					i, areas = len(areas), append(areas, areaArrivals{watch: w})
				}
			}
			indexAt[place] = i
		}
		if a := &areas[i]; a.watch.Counts(x.Nation) {
			a.arrivals = append(a.arrivals, x)
		}
	}
	return areas
}

// region returns a circle around the site's suspicions, with the given margin.
func (s *site) region(marginM float64) treaty.Circle {
	centre := s.suspicions[0].leads[0].At
	metresTo, radiusM := roughDistanceFrom(centre), 0.0
	for _, o := range s.suspicions {
		radiusM = max(radiusM, metresTo(o.leads[0].At))
	}
	return circleAround(centre, radiusM+marginM)
}

func (s *site) isNear(p treaty.Position) bool {
	c := s.region(earshotM)
	return groundDistanceM(c.Centre, p) <= float64(c.RadiusM)
}

// concerns reports whether an event may be what one of the site's suspicions is about.
func (s *site) concerns(e *event.Event) bool {
	if e.Act == 0 {
		return slices.ContainsFunc(slices.Concat(e.Members, e.Tracks), func(r treaty.Ref) bool { return s.leads[r] })
	}
	isDrone := e.Act == treaty.ActPassage && e.ClassGuess == treaty.ClassUAV // its passage is never a breach
	return !isDrone && slices.ContainsFunc(s.suspicions, func(o suspicion) bool {
		return !o.isBlast && groundDistanceM(o.leads[0].At, e.Position) <= sameshot.PassageReach
	})
}
