package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/attribution/event"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// A site is a protected zone that a clause on fire names. A round has hit it on one of these proofs:
//
//   - the tracks of two honest nations end inside, with their whole error;
//   - the track of one honest nation ends inside, and so does every heard blast that fits the track;
//   - the round was heard to land, and every blast across the line that it could have caused lies inside.

// siteFinding is what an examination has found of the sites near a round's landing.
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

// sitesByTracks returns the sites for which the test holds on all tracks of the given number of honest nations.
func (q *examination) sitesByTracks(
	tracks []sound.Track, honest int, test func(sound.Track) treaty.ZoneSet,
) (proven treaty.ZoneSet) {
	sites, failed := q.judge.rules.Sites(), map[treaty.Nation]treaty.ZoneSet{}
	var nations []treaty.Nation
	for _, t := range tracks {
		nations = union(nations, []treaty.Nation{t.Nation})
	}
	if q.watch.Honest(nations) < honest {
		return proven
	}
	for _, t := range tracks {
		failed[t.Nation] = failed[t.Nation].Union(sites.Without(test(t)))
	}
	for i := range q.judge.accord.Zones {
		hasFailed := func(k treaty.Nation) bool { return failed[k].Has(i) }
		if sites.Has(i) && q.watch.Honest(slices.DeleteFunc(slices.Clone(nations), hasFailed)) >= honest {
			proven.Add(i)
		}
	}
	return proven
}

// sitesInReach returns the sites of which the shot's tracks end clear, and the others that the evidence may yet show
// the round to have hit.
func (q *examination) sitesInReach(shot *sound.Shot) (missed, open treaty.ZoneSet) {
	sites := q.judge.rules.Sites()
	if sites.IsEmpty() {
		return missed, open
	}
	var touched treaty.ZoneSet
	isClear := func(t sound.Track) treaty.ZoneSet {
		_, touching := q.zonesAround(t.Landing, landingErrorM(shot, t))
		return sites.Without(touching)
	}
	tracks := shot.Tracks()
	for _, t := range tracks {
		touched = touched.Union(sites.Without(isClear(t)))
	}
	missed = q.sitesByTracks(tracks, event.Backing, isClear).Union(q.sitesByTracks(tracks, 1, isClear).Without(touched))
	_, inRange := q.zonesAround(shot.Places[0].Position, longestRoundRangeM)
	return missed, inRange.Union(touched).Without(missed)
}

// sitesHit returns those of the open sites in which a party's round is proven to have landed.
func (q *examination) sitesHit(c *outcome, crossed treaty.Crossing, open treaty.ZoneSet) (hit treaty.ZoneSet) {
	switch {
	case open.IsEmpty():
	case crossed == treaty.CrossingHeard:
		mayBeLanding := func(e *event.Event) bool { return q.isInReach(e, isHowitzer(c)) && !q.isOthersBlast(e) }
		hit = q.sitesOfBlasts(open, landing{party: c.party}, mayBeLanding)
	case crossed == treaty.CrossingTracked:
		tracks := c.shot.Tracks()
		hit = q.sitesByTracks(tracks, event.Backing, func(t sound.Track) treaty.ZoneSet {
			containing, _ := q.zonesAround(t.Landing, landingErrorM(c.shot, t))
			return containing
		}).Intersect(open)
		if q.context.Early { // further blasts may fit the tracks
			break
		}
		rest := open.Without(hit)
		hit = hit.Union(q.sitesByTracks(tracks, 1, func(t sound.Track) treaty.ZoneSet {
			containing, _ := q.zonesAround(t.Landing, 0)
			return q.sitesOfBlasts(containing.Intersect(rest), landing{party: c.party, predicted: true}, fitsTrack(c.shot, t))
		}))
	}
	if q.sites.hit = hit; crossed != 0 {
		q.sites.doubtful = open.Without(hit)
	}
	return hit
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
		if (l.predicted || !b.fired && b.holder != l.party) && fits(b.Event) {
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
	r := q.judge.newExamination(q.scene, blast, q.docket, q.context)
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
		return fmt.Sprintf("The round was heard to land in the protected zone %s, at %s.", names(s.hit), s.impact.Position)
	case !s.hit.IsEmpty():
		return fmt.Sprintf("Radars tracked the round into the protected zone %s.", names(s.hit))
	case !s.doubtful.IsEmpty():
		return fmt.Sprintf("It is not proven that the round landed in the protected zone %s.", names(s.doubtful))
	}
	return ""
}
