package view

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"truceline/internal/standing"
	"truceline/node/internal/index"
	"truceline/treaty"
)

// Breach is a breach that helped to meet a consultation's trigger, with what has become of it.
type Breach struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	Place   *Place          `json:"place,omitempty"`
	// Accord is the earlier accord whose ledger holds the verdict. It is zero for this accord.
	Accord treaty.Hash `json:"accord,omitzero"`
	standing.Keys
	Harm *treaty.HarmCount `json:"harm,omitempty"`
}

// Result returns what has become of the breach. b.Verdict must not be nil.
func (b Breach) Result() standing.Result {
	return b.Keys.Result(standing.Entry{ID: b.ID, Verdict: b.Verdict})
}

// maxBreaches bounds the breaches in a Consultation.
const maxBreaches = 100

// addBreaches adds the breaches that triggered the consultation c. If c continues a consultation of the previous
// accord, that consultation's breaches come first.
func (r *Reader) addBreaches(c *Consultation) error {
	// While the index lacks earlier entries, it may list a consultation whose opening entry is missing. The breaches of
	// such a consultation are unknown.
	if r.Index.LacksHistory() {
		if _, err := FindEntry(r.Index, c.ID); err != nil {
			return &IncompleteError{Since: r.KnownSince()}
		}
	}
	indexes, err := r.grounds.get(r.Index, c.ID)
	if err != nil {
		return err
	}
	if err := r.addEarlierBreaches(c); err != nil {
		return err
	}
	skipped := max(0, len(indexes)-maxBreaches)
	own, err := index.Load(indexes[skipped:], r.breachAt)
	c.Breaches = append(c.Breaches, own...)
	excess := max(0, len(c.Breaches)-maxBreaches)
	c.Breaches, c.MoreBreaches = c.Breaches[excess:], c.MoreBreaches+skipped+excess
	return err
}

// addEarlierBreaches adds the breaches of the consultation that c continues, if this machine has the previous ledger.
func (r *Reader) addEarlierBreaches(c *Consultation) error {
	if c.Continues == "" || r.Previous == nil {
		return nil
	}
	if err := r.RequireList(r.Accord().Founded); err != nil {
		return err
	}
	return r.readContinued(c, func(previous *Reader, earlier *Consultation) error {
		err := previous.addBreaches(earlier)
		c.Breaches, c.MoreBreaches = earlier.Breaches, earlier.MoreBreaches
		for i := range c.Breaches {
			c.Breaches[i].Accord = cmp.Or(c.Breaches[i].Accord, r.Accord().Follows)
		}
		return err
	})
}

func (r *Reader) breachAt(i uint64) (Breach, error) {
	v, err := r.Index.Verdict(i)
	if err != nil {
		return Breach{}, err
	}
	result, errResult := standing.Of(r.Index, v.Entry())
	harm, errHarm := r.Index.Harm(v.Verdict.Incident)
	return Breach{
		ID: v.ID, Verdict: v.Verdict, Place: PlaceOf(r.Places, v.Verdict.Position), Keys: result.Keys(), Harm: harm,
	}, errors.Join(errResult, errHarm)
}

// groundsCache remembers which verdicts met each consultation's triggers. Those verdicts never change, and every open
// page polls for them. The cache holds eight bytes for each verdict.
type groundsCache struct {
	mu             sync.Mutex
	byConsultation map[treaty.Hash]cachedGrounds
}

type cachedGrounds struct {
	next     uint64   // the next index of the log to read
	verdicts []uint64 // indexes, ascending
}

// get returns the indexes of the verdicts that met a consultation's triggers or were withdrawn while the consultation
// was in progress.
func (c *groundsCache) get(x *index.Index, consultation treaty.Hash) ([]uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	cached := c.byConsultation[consultation]
	events, err := x.Events(consultation, x.Indexed(), math.MaxInt)
	if err != nil {
		return nil, err
	}
	for _, i := range slices.Backward(events) {
		if i < cached.next {
			continue
		}
		e, err := x.Event(i)
		if err != nil {
			return nil, err
		}
		verdicts, err := groundsOf(x, e)
		if err != nil {
			return nil, err
		}
		if withdrawn, _, found := x.Log().Find(e.Withdrawn); found {
			verdicts = append(verdicts, withdrawn)
		}
		verdicts = append(verdicts, cached.verdicts...)
		slices.Sort(verdicts)
		cached = cachedGrounds{i + 1, slices.Compact(verdicts)}
	}
	if c.byConsultation == nil {
		c.byConsultation = map[treaty.Hash]cachedGrounds{}
	}
	c.byConsultation[consultation] = cached
	return cached.verdicts, nil
}

// groundsOf returns the log indexes of the breaches that met the trigger named in e, an entry of a consultation. It
// returns nil if e names no trigger.
func groundsOf(x *index.Index, e index.Event) (indexes []uint64, err error) {
	g := e.Grounds
	if g == nil {
		return nil, nil
	}
	trigger := findTrigger(x.Net().Accord, g.Trigger)
	if trigger == nil {
		return nil, fmt.Errorf("consultation at %d: the accord has no trigger %q", e.Index, g.Trigger)
	}
	if err := requireFrom(g.From, x.KnownSince()); err != nil {
		return nil, err
	}
	// Skip the verdicts that were decided before the trigger's period, because they concern earlier acts.
	verdicts, err := x.Recent(0, e.Index, g.From.Add(-x.Net().Accord.Policy.SealAhead()), math.MaxInt)
	if err != nil {
		return nil, err
	}
	var set standing.Set
	at := map[treaty.Hash]uint64{}
	for _, v := range verdicts {
		set.Add(v.ID, v.Verdict)
		at[v.ID] = v.Index
	}
	breaches, err := set.Grounds(e.Consultation, trigger, x.Successor)
	for _, breach := range breaches {
		indexes = append(indexes, at[breach.ID])
	}
	return indexes, err
}
