package judging

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// On a war's worst day there are thousands of incidents within the horizon, and nearly all questions are about an event
// of the last minutes. So they are kept by time too, and by what they cite; and those that wait for an answer by
// themselves.

// incidentsByRef are incidents by the detections that each has to do with.
type incidentsByRef map[treaty.Ref][]*trackedIncident

func (m incidentsByRef) add(c *trackedIncident, refs treaty.Cites) {
	for r := range refs.All() {
		m[r] = append(m[r], c)
	}
}

func (m incidentsByRef) remove(c *trackedIncident, refs treaty.Cites) {
	for r := range refs.All() {
		if m[r] = slices.DeleteFunc(m[r], func(o *trackedIncident) bool { return o == c }); len(m[r]) == 0 {
			delete(m, r)
		}
	}
}

// citedAhead is how much later than the last window that an incident cites its event may be, or one that it was
// answered with: clocks are off, and sound is under way.
const citedAhead = maxAheadOfWindow + soundTravel + 10*time.Second

// track keeps an incident.
func (b *caseBook) track(c *trackedIncident) {
	c.latest = max(c.orderedAt, b.citedUntil(c))
	b.incidents[c.id] = c
	b.cases[c.firstOfCase] = append(b.cases[c.firstOfCase], c)
	b.citedBy.add(c, c.incident.Cites)
	i := len(b.byTime)
	for i > 0 && b.byTime[i-1].latest > c.latest {
		i--
	}
	b.byTime = slices.Insert(b.byTime, i, c)
	if !c.answered {
		b.unanswered = append(b.unanswered, c)
	}
	if c.ownBreach != nil {
		b.callBreach(c, c.ownBreach)
	}
}

// since are the incidents that may be about something at t or later.
func (b *caseBook) since(t treaty.Time) []*trackedIncident {
	i, _ := slices.BinarySearchFunc(b.byTime, t.Add(-citedAhead), func(c *trackedIncident, t treaty.Time) int {
		return cmp.Compare(c.latest, t)
	})
	return b.byTime[i:]
}

// perhapsAbout are the incidents that may be about an event. A weapon may stand where it was seen long ago.
func (b *caseBook) perhapsAbout(e *attribution.Event) []*trackedIncident {
	if e.Act != 0 {
		return b.byTime
	}
	return b.since(e.Time)
}

// setCase says which case an incident belongs to, which may change when it is ordered.
func (b *caseBook) setCase(c *trackedIncident, first treaty.Hash) {
	b.leaveCase(c)
	c.firstOfCase = first
	b.cases[first] = append(b.cases[first], c)
}

func (b *caseBook) leaveCase(c *trackedIncident) {
	left := slices.DeleteFunc(b.cases[c.firstOfCase], func(o *trackedIncident) bool { return o == c })
	if b.cases[c.firstOfCase] = left; len(left) == 0 {
		delete(b.cases, c.firstOfCase)
	}
}

// answerWith notes the event that an incident is answered with.
func (b *caseBook) answerWith(c *trackedIncident, cites treaty.Cites) {
	b.forgetAnswer(c)
	c.ownCites = cites
	b.answeredBy.add(c, cites)
}

func (b *caseBook) forgetAnswer(c *trackedIncident) { b.answeredBy.remove(c, c.ownCites) }

// callBreach notes that we have answered an incident with a breach.
func (b *caseBook) callBreach(c *trackedIncident, was *treaty.Assessment) {
	b.breaches = slices.DeleteFunc(b.breaches, func(o *trackedIncident) bool { return o == c })
	c.ownBreach = was
	i, _ := slices.BinarySearchFunc(b.breaches, was.Time, compareBreach)
	b.breaches = slices.Insert(b.breaches, i, c)
}

func compareBreach(c *trackedIncident, t treaty.Time) int { return cmp.Compare(c.ownBreach.Time, t) }

// continuedBy are the incidents of which an event is the same breach, seen again.
func (b *caseBook) continuedBy(e *attribution.Event) (cs []*trackedIncident) {
	near := b.breaches // a weapon may stand where it was seen long ago
	if e.Act == 0 {
		i, _ := slices.BinarySearchFunc(near, e.Time.Add(-sameshot.ShotWindow), compareBreach)
		k, _ := slices.BinarySearchFunc(near, e.Time.Add(sameshot.ShotWindow+1), compareBreach)
		near = near[i:k]
	}
	for _, c := range near {
		if b.continuesBreach(c, e) {
			cs = append(cs, c)
		}
	}
	return cs
}

// about are the incidents about an event.
func (b *caseBook) about(e *attribution.Event) (cs []*trackedIncident) {
	for _, r := range e.Members {
		for _, c := range b.citedBy[r] {
			if !slices.Contains(cs, c) && b.eventOf(c) == e {
				cs = append(cs, c)
			}
		}
	}
	return cs
}

// answeredWith are the incidents that we have answered with an event.
func (b *caseBook) answeredWith(e *attribution.Event) map[*trackedIncident]bool {
	shared := map[*trackedIncident]int{}
	for _, r := range e.Members {
		for _, c := range b.answeredBy[r] {
			shared[c]++
		}
	}
	with := map[*trackedIncident]bool{}
	for c, n := range shared {
		if sameshot.Overlaps(n, len(e.Members), c.ownCites.Len()) {
			with[c] = true
		}
	}
	for _, c := range b.continuedBy(e) {
		with[c] = true
	}
	return with
}

// forget drops the incidents that were ordered before t.
func (b *caseBook) forget(t treaty.Time) {
	if len(b.byTime) > 0 && b.byTime[0].orderedAt < t {
		b.drop(func(c *trackedIncident) bool { return c.orderedAt < t })
	}
}

// drop knows some incidents no more.
func (b *caseBook) drop(gone func(*trackedIncident) bool) {
	for _, c := range b.byTime {
		if gone(c) {
			delete(b.incidents, c.id)
			b.citedBy.remove(c, c.incident.Cites)
			b.forgetAnswer(c)
			b.leaveCase(c)
		}
	}
	b.byTime, b.unanswered = slices.DeleteFunc(b.byTime, gone), slices.DeleteFunc(b.unanswered, gone)
	b.breaches = slices.DeleteFunc(b.breaches, gone)
}

// waitAgain has an incident answered once more, or later.
func (b *caseBook) waitAgain(c *trackedIncident) {
	if c.answered = false; !slices.Contains(b.unanswered, c) {
		b.unanswered = append(b.unanswered, c)
	}
}
