package judge

import (
	"iter"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/sound"
	"truceline/internal/memo"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Leaving nations out protects only against invention: a liar still takes part in the search and in the first fit, and
// can spoil both. So the search and the proof are repeated without each set of up to e watchers. One of those sets holds
// all liars, so no lie can hide what the other nations prove. Each proof still leaves out any e of the remaining
// nations, so it is as safe as one during an outage.

const (
	// contextM is how far from a suspected breach the evidence is searched: its landing, and the microphones around that.
	contextM = 45_000
	// A breach may be dated up to soundTravel before the period of its suspicion, or up to laterOrigin after it. The
	// evidence still holds its landing.
	laterOrigin = 20 * time.Second
)

// SecondSearch holds the inputs of [Judge.SearchAgain].
type SecondSearch struct {
	// From and Until delimit the period of the suspicions.
	From, Until treaty.Time
	// Area, unless nil, limits the suspicions to one area. The searches of different areas are independent.
	Area *treaty.Area
	// Breaches holds the breaches around the period that already have their verdicts.
	Breaches []*treaty.Assessment
	Facts    *treaty.LedgerFacts
	// Observe, unless nil, is called with each assessment that omits watchers.
	Observe func(*event.Event, *treaty.LedgerFacts, *treaty.Assessment)
}

// secondSearcher holds the state of one call of [Judge.SearchAgain].
type secondSearcher struct {
	SecondSearch
	*Context
	*period
	judge  *Judge
	scene  *Scene
	judged map[treaty.Ref]bool // the detections that belong to a BREACH or a NO_BREACH
	// `placed` maps a detection to the place of its blast, if that holds without any e nations but gives no finding.
	placed map[treaty.Ref]treaty.Circle
	found  []event.Event
}

// period holds what the second searches of one period share in all areas.
type period struct {
	until  treaty.Time
	events memo.SliceID[event.Event] // of the first search
	// See [secondSearcher.soundsOfImpacts] and [secondSearcher.dueSeeds].
	landed, due map[treaty.Ref]bool
}

// SearchAgain returns the events that are a new BREACH without some watchers, in time order. c must be the context of a
// final assessment, with all events of the first search.
func (j *Judge) SearchAgain(s *Scene, in SecondSearch, c *Context) []event.Event {
	h := j.newSecondSearcher(s, in, c)
	if sites := h.sites(); len(sites) > 0 {
		h.assessFirst(sites)
		for _, site := range h.sites() {
			h.search(site)
		}
	}
	slices.SortStableFunc(h.found, byOrigin)
	return h.found
}

// SuspectedAreas returns the areas in which SearchAgain has anything to search.
func (j *Judge) SuspectedAreas(s *Scene, in SecondSearch, c *Context) (areas []treaty.Area) {
	h := j.newSecondSearcher(s, in, c)
	for _, at := range h.sites() {
		if area := h.areaOf(at.suspicions[0].leads[0]); !slices.Contains(areas, area) {
			areas = append(areas, area)
		}
	}
	return areas
}

func (j *Judge) newSecondSearcher(s *Scene, in SecondSearch, c *Context) *secondSearcher {
	h := &secondSearcher{
		SecondSearch: in, Context: c, judge: j, scene: s,
		judged: map[treaty.Ref]bool{}, placed: map[treaty.Ref]treaty.Circle{},
	}
	h.Breaches = nil
	for _, b := range in.Breaches {
		h.noteBreach(b)
	}
	isSame := func(p *period) bool { return p.until == in.Until && p.events == memo.IDOf(c.Events) }
	h.period = c.Memo.forScene(s).periods.Get(in.From, isSame, func() *period {
		return &period{in.Until, memo.IDOf(c.Events), h.soundsOfImpacts(), h.dueSeeds()}
	})
	return h
}

func (h *secondSearcher) noteBreach(b *treaty.Assessment) {
	h.Breaches = append(h.Breaches, b)
	h.noteJudged(b)
}

func (h *secondSearcher) noteJudged(a *treaty.Assessment) {
	for r := range a.Cites.All() {
		h.judged[r] = true
	}
}

// soundsOfImpacts returns the sounds of the blasts that are impacts without any e nations.
func (h *secondSearcher) soundsOfImpacts() map[treaty.Ref]bool {
	landed := map[treaty.Ref]bool{}
	for i := range h.Events {
		e := &h.Events[i]
		if h.isAudible(e) && h.judge.isProvenImpact(h.scene, e) {
			for _, r := range e.Members {
				landed[r] = true
			}
		}
	}
	return landed
}

// isProvenImpact reports whether a blast is an impact without any e nations.
func (j *Judge) isProvenImpact(s *Scene, e *event.Event) (landed bool) {
	if e.Act == 0 && e.Impact {
		_, _, landed = s.Sounds.Testimony(e, j.liarsAmong(e))
	}
	return landed
}

// liarsAmong returns how many of the nations that detected an event may lie.
func (j *Judge) liarsAmong(e *event.Event) int {
	return len(e.Nations) - j.watchOf(e).Honest(e.Nations)
}

// watchOf returns the watchers at an event. If the accord names none, e follows from the nations that detected it.
func (j *Judge) watchOf(e *event.Event) treaty.WatcherSet {
	w := j.atlas.Watches.At(e.Position, e.Time)
	w.Resilience = w.ResilienceOr(event.Resilience(j.accord, len(e.Nations)))
	return w
}

// isAudible reports whether an event's detections may be among the leads of the period.
func (h *secondSearcher) isAudible(e *event.Event) bool {
	return e.Time >= h.From.Add(-soundTravel) && e.Time < h.Until.Add(soundTravel)
}

// isInReach reports whether an event may be the breach of a suspicion in the period.
func (h *secondSearcher) isInReach(e *event.Event) bool {
	return e.Time >= h.From.Add(-soundTravel) && e.Time < h.Until.Add(laterOrigin)
}

// assessFirst judges the events of the first search that may explain a suspicion. Their breaches take precedence.
func (h *secondSearcher) assessFirst(sites []*site) {
	for i := range h.Events {
		e := &h.Events[i]
		if !h.isInReach(e) || h.isJudged(e) || !slices.ContainsFunc(sites, func(s *site) bool { return s.concerns(e) }) {
			continue
		}
		switch a := h.judge.Examine(h.scene, e, h.Facts, h.Context).Assessment; {
		case a.Finding == treaty.Breach && !h.repeats(e, &a):
			h.noteBreach(&a)
		case a.Finding == treaty.NoBreach, a.Finding == treaty.Breach && h.extendsBreach(&a):
			h.noteJudged(&a)
		case e.Act == 0 && a.Resilience > 0 && !blocksFinding(reasonSet(a.Reasons)):
			radiusM := sameshot.PlaceRadius(float64(a.Covariance.EE+a.Covariance.NN) / 1e6)
			for r := range a.Cites.All() {
				h.placed[r] = circleAround(a.Position, radiusM)
			}
		}
	}
}

// extendsBreach reports whether an assessment cites most detections of a known breach. A verdict can come before the
// shot's sound has reached most microphones, and their detections need no second search.
func (h *secondSearcher) extendsBreach(a *treaty.Assessment) bool {
	return slices.ContainsFunc(h.Breaches, func(b *treaty.Assessment) bool {
		shared := slices.DeleteFunc(slices.Collect(b.Cites.All()), func(r treaty.Ref) bool { return !a.Cites.Has(r) })
		return len(shared) >= sameshot.Majority(b.Cites.Len())
	})
}

func reasonSet(reasons []treaty.Reason) map[treaty.Reason]bool {
	set := map[treaty.Reason]bool{}
	for _, r := range reasons {
		set[r] = true
	}
	return set
}

// isPlacedElsewhere reports whether most of an event's detections belong to blasts that the first search has proven at
// other places than its assessment `a`. With fewer microphones, a shot can fit a distant place, far from its excuse.
func (h *secondSearcher) isPlacedElsewhere(e *event.Event, a *treaty.Assessment) bool {
	elsewhere := 0
	for _, r := range e.Members {
		if at, ok := h.placed[r]; ok && groundDistanceM(at.Centre, a.Position) > float64(at.RadiusM) {
			elsewhere++
		}
	}
	return elsewhere >= sameshot.Majority(len(e.Members))
}

// isJudged reports whether most of an event's detections belong to findings.
func (h *secondSearcher) isJudged(e *event.Event) bool {
	free := slices.DeleteFunc(slices.Clone(e.Members), func(r treaty.Ref) bool { return h.judged[r] })
	return len(free) < sameshot.Majority(len(e.Members))
}

func (h *secondSearcher) repeats(e *event.Event, a *treaty.Assessment) bool {
	continues := func(b *treaty.Assessment) bool { return e.Act != treaty.ActPassage && h.judge.movers.StillThere(e, b) }
	return slices.ContainsFunc(h.Breaches, continues) || h.judge.Repeats(h.scene.between, e, a, h.Breaches)
}

// search searches one site without each of its sets of watchers.
func (h *secondSearcher) search(at *site) {
	h.survey(at)
	counted := 0 // the number of breaches when the leads were last counted
	for absent := range h.absences(at) {
		isOpen, hasBlasts := false, false
		for i := range at.suspicions {
			s := &at.suspicions[i]
			if counted != len(h.found) {
				s.count(h.judged)
			}
			if s.survives(at.watch, absent) {
				isOpen, hasBlasts = true, hasBlasts || s.isBlast
			}
		}
		if counted = len(h.found); !isOpen || h.judge.shots.Cancelled() {
			continue
		}
		// The watchers of other stretches can hear a landing, but some of them may lie too.
		if h.searchWithout(at, absent, hasBlasts) && len(at.outsiders) > 0 {
			h.searchWithout(at, union(absent, at.outsiders), hasBlasts)
		}
	}
}

// searchWithout searches one site without some nations, unless a probe predicts that it finds nothing. It reports
// whether a flood has stopped it.
func (h *secondSearcher) searchWithout(at *site, absent []treaty.Nation, hasBlasts bool) (isFlooded bool) {
	a := h.omit(at, absent)
	// An honest salvo with its echoes can exhaust a probe too. Only a flood is left to the search that omits its sender.
	if p := h.probe(at, a, hasBlasts, at.budget(probeSteps)); p == noBreach || p == exhausted && at.isFlooded(absent) {
		return p == exhausted
	}
	budget := at.budget(searchSteps)
	h.searchFully(at, a, hasBlasts, budget)
	return budget.IsSpent()
}

// survey computes what all searches of a site share.
func (h *secondSearcher) survey(at *site) {
	at.near = h.scene.evidenceWithin(at.region(contextM))
	at.outsiders = slices.DeleteFunc(nationsOf(at.near, treaty.WatcherSet{}), at.watch.Counts)
	at.certain, at.uncertain = h.sortBlasts(at)
	at.voters, at.areas = at.findVoters(), h.judge.arrivalsByArea(at)
	at.arrivals = at.countHonest(isArrival)
}

// omit returns the scene of a site without some watchers.
func (h *secondSearcher) omit(at *site, absent []treaty.Nation) *absence {
	of := &event.Absence{Nations: absent, Resilience: at.watch.Resilience, Around: at.region(contextM)}
	a := h.judge.without(h.scene, at.near, of)
	a.scene.acts, _ = h.judge.movers.Join(h.scene.seen, a.scene.isPresent)
	return a
}

// searchFully searches one site without one set of watchers, and records the new breaches. hasBlasts is set if a
// suspicion is about a blast.
func (h *secondSearcher) searchFully(at *site, a *absence, hasBlasts bool, budget *sound.Budget) {
	// A munition's passage may need the blast in which it ended.
	isMunition := func(p treaty.Passage) bool { return p.Kind.IsMunition() && at.isNear(p.Position) }
	var blasts []event.Event
	if hasBlasts || slices.ContainsFunc(a.scene.Passages(), isMunition) {
		blasts = a.judge.shots.Complete(a.scene.Sounds, sound.Completion{
			Certain: a.scene.withoutAbsent(at.certain), Since: h.From, Budget: budget,
		})
	}
	a = a.withBlasts(blasts)
	for e := range h.suspects(at, a) {
		if b, _ := h.assessIn(a, &e); h.isNewBreach(&e, &b) {
			h.noteBreach(&b)
			h.found = append(h.found, e)
		}
	}
}

// suspects yields the events of a second search that may be the breach of one of a site's suspicions.
func (h *secondSearcher) suspects(at *site, a *absence) iter.Seq[event.Event] {
	return func(yield func(event.Event) bool) {
		for _, e := range a.of.Events {
			if !h.isInReach(&e) || h.isJudged(&e) || !at.concerns(&e) ||
				a.judge.isProvenImpact(a.scene, &e) && !a.scene.air.MayBeStrike(&e, a.judge.watchOf(&e)) {
				continue
			}
			if !yield(e) {
				return
			}
		}
	}
}

// assessIn sets e.Absence, and assesses e as an event of that second search.
func (h *secondSearcher) assessIn(a *absence, e *event.Event) (b treaty.Assessment, awaitsLanding bool) {
	e.Absence = a.of
	facts := presumingPassages(h.Facts, a.scene.Passages())
	r := a.examine(e, facts, h.Context)
	if h.Observe != nil {
		h.Observe(e, facts, &r.Assessment)
	}
	return r.Assessment, r.AwaitsLanding
}

func (h *secondSearcher) isNewBreach(e *event.Event, a *treaty.Assessment) bool {
	return a.Finding == treaty.Breach && !h.isPlacedElsewhere(e, a) && !h.repeats(e, a)
}

// sortBlasts divides the blasts of the first search around a site. The certain ones need no second search, which would
// cost many times as much with them: those with a finding, and those that no suspicion concerns and that no liar can
// have displaced.
func (h *secondSearcher) sortBlasts(at *site) (certain, uncertain []event.Event) {
	// maxSigmaMm bounds the error of a certain blast's place. A liar's sensors can shrink it, but then raise the misfit.
	const maxMisfit, maxSigmaMm = 2, 150_000
	region := at.region(contextM)
	for i := range h.Events {
		e := &h.Events[i]
		if e.Act != 0 || groundDistanceM(region.Centre, e.Position) > float64(region.RadiusM) {
			continue
		}
		sure := e.Time < h.From.Add(-soundTravel) || h.isJudged(e)
		if c := e.Covariance; !sure && e.Misfit <= maxMisfit && max(c.EE, c.NN) <= int64(maxSigmaMm*maxSigmaMm) && !at.concerns(e) {
			sure, _, _ = h.scene.Sounds.Testimony(e, h.judge.liarsAmong(e))
		}
		if sure {
			certain = append(certain, *e)
		} else {
			uncertain = append(uncertain, *e)
		}
	}
	return certain, uncertain
}

// presumingPassages returns the ledger facts as if all the passages had their BREACH. A strike needs that verdict,
// which may itself await a second search.
func presumingPassages(d *treaty.LedgerFacts, passages treaty.Passages) *treaty.LedgerFacts {
	presumed := *d
	presumed.Passages = slices.Clone(d.Passages)
	for _, p := range passages {
		p.Verdict = treaty.HashOf(treaty.Encode(&p))
		presumed.Passages = append(presumed.Passages, p)
	}
	for i := range presumed.Passages {
		presumed.Passages[i].Breach = true
	}
	return &presumed
}

// nationsOf returns the nations that have evidence and count under w, sorted.
func nationsOf(ev []*event.Evidence, w treaty.WatcherSet) (nations []treaty.Nation) {
	for _, x := range ev {
		if !slices.Contains(nations, x.Nation) && w.Counts(x.Nation) {
			nations = append(nations, x.Nation)
		}
	}
	slices.Sort(nations)
	return nations
}
