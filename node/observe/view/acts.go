package view

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"truceline/internal/gazetteer"
	"truceline/internal/sameshot"
	"truceline/internal/standing"
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// firstVerdictFor returns an index below which no verdict concerns an act at or after t.
func firstVerdictFor(x *index.Index, t treaty.Time) (uint64, error) {
	return x.FirstDecidedAt(t.Add(-x.Net().Accord.Policy.SealAhead()))
}

// Judged returns the verdicts among the first size entries on acts in [from, until), in log order, followed by their
// successors in later accords. It selects by the time of the act, since a withdrawal or an inquiry can come at any
// later date. It omits superseded verdicts.
func (r *Reader) Judged(from, until treaty.Time, size uint64) ([]report.Judged, error) {
	first, err := firstVerdictFor(r.Index, from)
	if err != nil {
		return nil, err
	}
	indexes, err := r.Index.Matching(&Filter{From: from, Until: until}, first, size, math.MaxInt)
	if err != nil {
		return nil, err
	}
	var judged, elsewhere []report.Judged
	for _, i := range slices.Backward(indexes) {
		v, err := r.Index.Verdict(i)
		if err != nil {
			return nil, err
		}
		status, errStatus := r.Index.Status(v)
		harm, errHarm := r.Index.Harm(v.Verdict.Incident)
		if err := errors.Join(errStatus, errHarm); err != nil {
			return nil, err
		}
		j := report.Judged{ID: v.ID, Verdict: v.Verdict, Standing: !status.YieldsTo.IsZero(), Harm: harm}
		if !status.Superseded() {
			judged = append(judged, j)
			continue
		}
		switch at, _, inThisLog := r.Index.Log().Find(status.Successor.ID); {
		case !inThisLog:
			current, err := standing.Current(r.Index, status.Successor)
			if err != nil {
				return nil, err
			}
			elsewhere = append(elsewhere, report.Judged{ID: current.ID, Verdict: current.Verdict, Harm: harm})
		case at >= size:
			judged = append(judged, j)
		}
	}
	return append(judged, elsewhere...), nil
}

// Act summarizes a standing verdict other than a withdrawal.
type Act struct {
	report.Act
	// Incident is zero if the verdict is in an earlier accord's log.
	Incident treaty.Hash

	verdict treaty.Hash
	index   uint64
}

// sameAs reports whether two accords have judged the same act at their changeover.
func (a Act) sameAs(b Act) bool {
	origin := func(x Act) sameshot.Origin {
		return sameshot.Origin{TimeNs: int64(x.Time), LatE7: x.Position.LatE7, LonE7: x.Position.LonE7}
	}
	return sameshot.Act(origin(a), origin(b))
}

// FirstFrontDay returns the first of the days that the first screen shows for a day.
func FirstFrontDay(day treaty.Time) treaty.Time {
	return day.Add(-(report.FrontDays - 1) * 24 * time.Hour)
}

// Acts returns the acts at or after from, in log order, followed by those that earlier accords have judged.
func (r *Reader) Acts(from treaty.Time) ([]Act, error) {
	cache := &r.pastActs
	if from == FirstFrontDay(treaty.DayOf(r.Index.Log().FinalLedgerTime())) {
		cache = &r.todaysActs
	}
	own, err := cache.get(r.Index, r.Places, from)
	founded := r.Accord().Founded
	if err != nil || r.Previous == nil || from >= founded {
		return own, err
	}
	all := own
	err = r.Previous(func(previous *Reader) error {
		earlier, err := previous.Acts(from)
		for _, a := range earlier {
			if _, _, inThisLog := r.Index.Log().Find(a.verdict); inThisLog {
				continue
			}
			if a.Time.Sub(founded).Abs() > time.Minute || !slices.ContainsFunc(own, a.sameAs) {
				all = append(all, Act{Act: a.Act, verdict: a.verdict})
			}
		}
		return err
	})
	return all, err
}

// actCache reads each verdict only once, since the days of the first screen can have a hundred thousand.
type actCache struct {
	mu   sync.Mutex
	from treaty.Time
	next uint64              // the next index of the log to read
	acts map[treaty.Hash]Act // by verdict
}

func (c *actCache) get(x *index.Index, places *gazetteer.List, from treaty.Time) ([]Act, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.acts == nil || from != c.from {
		first, err := firstVerdictFor(x, from)
		if err != nil {
			return nil, err
		}
		c.from, c.next, c.acts = from, first, map[treaty.Hash]Act{}
	}
	if err := c.update(x, places); err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Values(c.acts), func(a, b Act) int { return cmp.Compare(a.index, b.index) }), nil
}

func (c *actCache) update(x *index.Index, places *gazetteer.List) error {
	indexes, err := x.Verdicts(c.next, x.Indexed(), math.MaxInt)
	if err != nil {
		return err
	}
	for _, i := range indexes {
		final, err := x.Verdict(i)
		if err != nil {
			return err
		}
		status, err := x.Status(final)
		if err != nil {
			return err
		}
		v := final.Verdict
		delete(c.acts, v.Amends)
		if status.YieldsTo.IsZero() {
			c.add(standing.Entry{ID: final.ID, Verdict: v}, i, places)
		}
		c.next = i + 1
	}
	for _, successors := range x.LaterAmendments {
		for id, successor := range successors {
			old, ok := c.acts[id]
			if !ok {
				continue
			}
			current, err := standing.Current(x, successor)
			if err != nil {
				return err
			}
			delete(c.acts, id)
			c.add(current, old.index, places)
		}
	}
	return nil
}

func (c *actCache) add(e standing.Entry, i uint64, places *gazetteer.List) {
	if v := e.Verdict; !v.Withdrawn && v.Time >= c.from {
		c.acts[e.ID] = Act{report.ActOf(v, places), v.Incident, e.ID, i}
	}
}
