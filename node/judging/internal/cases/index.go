package cases

import (
	"cmp"
	"slices"
	"time"

	"truceline/treaty"
)

// index holds the incidents within the horizon, with one lookup table for each frequent query. A day of heavy fighting
// leaves thousands of incidents, too many to scan for each query.
type index struct {
	byID     map[treaty.Hash]*incident
	byCase   map[treaty.Hash][]*incident // by the id of the original incident (incident.caseID)
	byTime   []*incident                 // sorted by incident.sortTime
	byCite   byDetection                 // by each detection that the incident cites
	byAnswer byDetection                 // by each detection of the event that this node assessed for the incident
	breaches []*incident                 // the incidents to which this node attested BREACH, sorted by the act's time
	open     map[*incident]bool          // the incidents in state Open; openIncidents removes stale entries
}

func newIndex() *index {
	return &index{
		byID: map[treaty.Hash]*incident{}, byCase: map[treaty.Hash][]*incident{}, byCite: byDetection{},
		byAnswer: byDetection{}, open: map[*incident]bool{},
	}
}

type byDetection map[treaty.Ref][]*incident

func (d byDetection) add(c *incident, refs treaty.Cites) {
	for r := range refs.All() {
		d[r] = append(d[r], c)
	}
}

func (d byDetection) remove(c *incident, refs treaty.Cites) {
	for r := range refs.All() {
		removeFrom(d, r, c)
	}
}

// removeFrom removes c from the list under a key, and the key if its list becomes empty.
func removeFrom[K comparable](lists map[K][]*incident, key K, c *incident) {
	lists[key] = without(lists[key], c)
	if len(lists[key]) == 0 {
		delete(lists, key)
	}
}

func without(list []*incident, c *incident) []*incident {
	return slices.DeleteFunc(list, func(other *incident) bool { return other == c })
}

// add inserts c into all lookup tables except x.byAnswer and x.breaches, which setAnswer maintains.
func (x *index) add(c *incident) {
	x.byID[c.id] = c
	x.byCase[c.caseID] = append(x.byCase[c.caseID], c)
	x.byCite.add(c, c.Cites)
	i := len(x.byTime)
	for i > 0 && x.byTime[i-1].sortTime > c.sortTime {
		i--
	}
	x.byTime = slices.Insert(x.byTime, i, c)
	if c.state == Open {
		x.open[c] = true
	}
}

func (x *index) remove(gone func(*incident) bool) {
	for _, c := range x.byTime {
		if gone(c) {
			delete(x.byID, c.id)
			delete(x.open, c)
			removeFrom(x.byCase, c.caseID, c)
			x.byCite.remove(c, c.Cites)
			x.byAnswer.remove(c, c.answerCites())
		}
	}
	x.byTime, x.breaches = slices.DeleteFunc(x.byTime, gone), slices.DeleteFunc(x.breaches, gone)
}

func (x *index) setCase(c *incident, first treaty.Hash) {
	removeFrom(x.byCase, c.caseID, c)
	c.caseID = first
	x.byCase[first] = append(x.byCase[first], c)
}

// advance updates c's state from this node's attestation and the verdict. If the new state is Open, it also adds c to
// the set of open incidents.
func (x *index) advance(c *incident) {
	c.advance()
	if c.state == Open {
		x.open[c] = true
	}
}

// setAnswer replaces this node's stored attestation to an incident. If the attestation is nil, the incident returns to
// the state Open.
func (x *index) setAnswer(c *incident, a *answer) {
	x.byAnswer.remove(c, c.answerCites())
	if c.breach() != nil {
		x.breaches = without(x.breaches, c)
	}
	c.answer = a
	x.byAnswer.add(c, c.answerCites())
	if breach := c.breach(); breach != nil {
		i, _ := slices.BinarySearchFunc(x.breaches, breach.Time, compareBreachTime)
		x.breaches = slices.Insert(x.breaches, i, c)
	}
	if c.state != Refused {
		x.advance(c)
	}
}

func compareBreachTime(c *incident, t treaty.Time) int { return cmp.Compare(c.breach().Time, t) }

// breachesAround returns the incidents on which this node has attested a BREACH whose act lies within the duration d of
// time t.
func (x *index) breachesAround(t treaty.Time, d time.Duration) []*incident {
	from, _ := slices.BinarySearchFunc(x.breaches, t.Add(-d), compareBreachTime)
	to, _ := slices.BinarySearchFunc(x.breaches, t.Add(d+1), compareBreachTime)
	return x.breaches[from:to]
}

// since returns the incidents that were ordered at time t or later, or that cite a window ending that late (see
// incident.sortTime).
func (x *index) since(t treaty.Time) []*incident {
	i, _ := slices.BinarySearchFunc(x.byTime, t, func(c *incident, t treaty.Time) int {
		return cmp.Compare(c.sortTime, t)
	})
	return x.byTime[i:]
}

// openIncidents returns the incidents that await this node's attestation (state Open), in ledger order.
func (x *index) openIncidents() (open []*incident) {
	for c := range x.open {
		if c.state == Open {
			open = append(open, c)
		} else {
			delete(x.open, c)
		}
	}
	slices.SortFunc(open, func(a, b *incident) int {
		return cmp.Or(cmp.Compare(a.index, b.index), treaty.CompareHash(a.id, b.id))
	})
	return open
}
