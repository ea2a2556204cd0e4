package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// A site is a protected zone that a clause on fire names. A round has hit it on one of these proofs:
//
//   - the tracks of two honest nations end inside, with their whole error;
//   - every heard blast that fits the tracks of one honest nation lies inside;
//   - the round was heard to land, and every blast across the line that it could have caused lies inside.

// siteFinding holds the result of testing a round's landing against the protected zones near it.
type siteFinding struct {
	hit, doubtful treaty.ZoneSet
	// `impact` is a heard impact on which `hit` rests, or nil.
	impact *event.Event
}

// zonesAround returns the sites that contain the whole of a circle, and those that contain any of it.
func (q *examination) zonesAround(centre treaty.Position, radiusM float64) (containing, touching treaty.ZoneSet) {
	containing, touching = q.mapAt(q.located.Places[0].Time).Zones(q.frame.Local(centre), radiusM)
	sites := q.judge.rules.Sites()
	return containing.Intersect(sites), touching.Intersect(sites)
}

// zonesOfTracks returns the sites that contain the ends of all the tracks, and those that contain any. Each end has the
// given share of its error.
func (q *examination) zonesOfTracks(tracks []sound.Track, share float64) (containing, touching treaty.ZoneSet) {
	containing = q.judge.rules.Sites()
	for _, t := range tracks {
		in, on := q.zonesAround(t.Landing, num.Mul(share, landingErrorM(q.located, t)))
		containing, touching = containing.Intersect(in), touching.Union(on)
	}
	return containing, touching
}

// sitesByTracks applies a test to each nation's tracks of the shot. It returns the sites that the test gives for at
// least the given number of honest nations.
func (q *examination) sitesByTracks(honest int, test func([]sound.Track) treaty.ZoneSet) (proven treaty.ZoneSet) {
	byNation := map[treaty.Nation][]sound.Track{}
	for _, t := range q.located.Tracks() {
		byNation[t.Nation] = append(byNation[t.Nation], t)
	}
	nations, passed := slices.Sorted(maps.Keys(byNation)), map[treaty.Nation]treaty.ZoneSet{}
	for _, k := range nations {
		passed[k] = test(byNation[k])
	}
	for i := range q.judge.accord.Zones {
		hasFailed := func(k treaty.Nation) bool { return !passed[k].Has(i) }
		if q.watch.Honest(slices.DeleteFunc(slices.Clone(nations), hasFailed)) >= honest {
			proven.Add(i)
		}
	}
	return proven
}

// sitesInReach returns the sites of which the shot's tracks end clear, and the others that the evidence may yet show
// the round to have hit.
func (q *examination) sitesInReach() (missed, open treaty.ZoneSet) {
	sites := q.judge.rules.Sites()
	if sites.IsEmpty() {
		return missed, open
	}
	clearOf := func(tracks []sound.Track) treaty.ZoneSet {
		_, touching := q.zonesOfTracks(tracks, 1)
		return sites.Without(touching)
	}
	untouched := clearOf(q.located.Tracks())
	missed = q.sitesByTracks(event.Backing, clearOf).Union(q.sitesByTracks(1, clearOf).Intersect(untouched))
	_, inRange := q.zonesAround(q.located.Places[0].Position, longestRoundRangeM)
	return missed, inRange.Union(sites.Without(untouched)).Without(missed)
}

// sitesHit returns those of the open sites in which a party's round is proven to have landed. c is the shot's outcome
// if it has hit none.
func (q *examination) sitesHit(c *outcome, crossed treaty.Crossing, open treaty.ZoneSet) (hit treaty.ZoneSet) {
	switch {
	case open.IsEmpty():
	case crossed == treaty.CrossingHeard:
		mayBeLanding := func(e *event.Event) bool { return q.isInReach(e, isHowitzer(c)) && !q.isOthersBlast(e) }
		hit = q.sitesOfBlasts(open, landing{party: c.party}, mayBeLanding)
	case crossed == treaty.CrossingTracked:
		hit = q.sitesByTracks(event.Backing, func(tracks []sound.Track) treaty.ZoneSet {
			containing, _ := q.zonesOfTracks(tracks, 1)
			return containing.Intersect(open)
		})
		if rest := open.Without(hit); !q.context.Early { // until then, further blasts may fit the tracks
			hit = hit.Union(q.sitesByTracks(1, func(tracks []sound.Track) treaty.ZoneSet {
				return q.sitesOfTrackedBlasts(c, tracks, rest)
			}))
		}
	}
	if q.sites.hit = hit; crossed != 0 {
		q.sites.doubtful = open.Without(hit)
	}
	return hit
}

// sitesOfTrackedBlasts returns those of the given sites that contain every blast which fits one of the tracks.
func (q *examination) sitesOfTrackedBlasts(c *outcome, tracks []sound.Track, sites treaty.ZoneSet) treaty.ZoneSet {
	// A track can end a kilometre from the impact, so the blast decides. But the site's holder can stage a blast, which
	// must not turn a lawful shot into a breach.
	if c.finding != treaty.Breach || c.clause.Act != treaty.ActFire {
		containing, _ := q.zonesOfTracks(tracks, 0)
		sites = sites.Intersect(containing)
	}
	return q.sitesOfBlasts(sites, landing{party: c.party, predicted: true}, func(e *event.Event) bool {
		return slices.ContainsFunc(tracks, func(t sound.Track) bool { return fitsTrack(c.shot, t)(e) })
	})
}

// sitesOfBlasts returns those of the given sites that contain every blast which may be the landing of a party's round.
// One of the blasts must be proven to be an impact. Those that liars could have invented do not count.
func (q *examination) sitesOfBlasts(sites treaty.ZoneSet, l landing, fits func(*event.Event) bool) treaty.ZoneSet {
	narrow := func(blast *event.Event) {
		if !sites.IsEmpty() {
			sites = sites.Intersect(q.memo.sites.get(blast, q.sitesOfBlast))
		}
	}
	if sites.IsEmpty() {
		return sites
	}
	for _, b := range q.neighbours() {
		// A few stray arrivals can make a blast, so one that is no clear impact must be found without any e nations.
		if !sites.IsEmpty() && (l.predicted || !b.fired && b.holder != l.party) && fits(b.Event) &&
			(b.landed || q.isLanding(landing{b.Event, l.party, true})) {
			narrow(b.Event)
		}
	}
	var impact *event.Event
	for _, l.blast = range q.impacts(func(e *event.Event) bool { return (e.Impact || l.predicted) && fits(e) }) {
		if !sites.IsEmpty() && q.isLanding(l) {
			narrow(l.blast)
			impact = cmp.Or(impact, l.blast)
		}
	}
	if impact == nil || sites.IsEmpty() {
		return treaty.ZoneSet{}
	}
	q.sites.impact = cmp.Or(q.sites.impact, impact)
	return sites
}

// sitesOfBlast returns the sites that contain a blast with its whole error, also when nations are left out in turn. A
// run that does not find the blast says nothing against its place.
func (q *examination) sitesOfBlast(blast *event.Event) (sites treaty.ZoneSet) {
	r := q.judge.newExamination(q.scene, blast, q.facts, q.context)
	base := r.locate()
	if base == nil {
		return sites
	}
	r.prepareLeaveOut(base)
	around := func(o *sound.Shot) treaty.ZoneSet {
		region := regionOf(o.Places)
		containing, _ := r.zonesAround(region.Centre, float64(region.RadiusM))
		return containing
	}
	if sites = around(base); sites.IsEmpty() {
		return sites
	}
	runs, held := passesLeaveOut(r, func(of subset) (treaty.ZoneSet, bool) {
		kept := sites
		if o := r.review.Find(r.runOf(of)); o != nil && base.SamePlace(o) {
			kept = kept.Intersect(around(o))
		}
		return kept, !kept.IsEmpty()
	})
	if !held {
		return treaty.ZoneSet{}
	}
	for _, kept := range runs {
		sites = sites.Intersect(kept)
	}
	return sites
}

// citeImpact adds detections of the impact to the BREACH of a site's clause. They must remain the lesser part of both
// the impact and the citations, or the breach would pass for a finding on the impact, which has its own verdict.
func (q *examination) citeImpact(a *treaty.Assessment, shot *event.Event) {
	impact := q.sites.impact
	if impact == nil || q.sites.hit.Intersect(q.judge.accord.SitesOf(a.Clause)).IsEmpty() {
		return
	}
	first := q.scene.Sounds.Lookup(impact.Members)
	slices.SortStableFunc(first, func(x, y *event.Evidence) int {
		return cmp.Compare(x.Detection.Time.Value, y.Detection.Time.Value)
	})
	refs := slices.Collect(a.Cites.All())
	for _, x := range first[:max(0, min((len(first)-1)/2, len(shot.Members)-1))] {
		refs = append(refs, x.Ref)
	}
	a.Cites = treaty.NewCites(event.Citable(refs))
}

// explainSites says in which sites the round landed, or may have landed.
func (q *examination) explainSites() string {
	names := func(sites treaty.ZoneSet) string {
		var all []string
		for i, z := range q.judge.accord.Zones {
			if sites.Has(i) {
				all = append(all, fmt.Sprintf("%q", z.Name))
			}
		}
		return strings.Join(all, ", ")
	}
	switch s := q.sites; {
	case !s.hit.IsEmpty() && s.impact != nil:
		return fmt.Sprintf("The round was heard to land in the protected zone %s, at %s.", names(s.hit),
			s.impact.Position)
	case !s.hit.IsEmpty():
		return fmt.Sprintf("Radars tracked the round into the protected zone %s.", names(s.hit))
	case !s.doubtful.IsEmpty():
		return fmt.Sprintf("It is not proven that the round landed in the protected zone %s.", names(s.doubtful))
	}
	return ""
}
