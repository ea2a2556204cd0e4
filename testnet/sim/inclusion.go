package sim

import (
	"fmt"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/treaty"
)

// A sequence of f hostile leaders can keep a record from becoming FINAL for at most
//
//	D = 1 s + f·(T + C) + F
//
//	T  the time for which a leader may omit a record before the nations complain
//	C  a view change: a pause in which finality may certify the old leader's entries, plus network delays
//	F  the time from ordered to FINAL under an honest leader
//
// F is longer the first time after a fault, because the timeouts of finality rounds have grown during the fault. With
// the default times below, D is 13 s for each hostile leader, plus F.
const (
	complainAfter = 10 * time.Second
	handOver      = time.Second
	round         = 2 * time.Second
)

// viewChange returns the time from an honest nation's first request for a new leader until that leader orders records.
func viewChange(oneWay time.Duration) time.Duration { return timing.Heartbeat + 10*oneWay }

// censorshipBound returns the longest time from submitting a record until it is FINAL, if f leaders in a row omit the
// record before an honest nation leads.
func censorshipBound(f int, oneWay time.Duration) time.Duration {
	return handOver + time.Duration(f)*(complainAfter+viewChange(oneWay)) + 25*oneWay
}

// includedWithin returns the longest time that an honest nation's record may take to become FINAL, counted from its
// acknowledgement or from the healing of the last fault. It allows for f leaders that omit the record. It also allows
// for f+1 finality rounds with the longest timeout, because the timeout grows to its maximum while the network stands
// still.
func (w *World) includedWithin() time.Duration {
	f := w.Net.F
	return censorshipBound(f, w.opts.OneWay) + time.Duration(f+1)*16*round
}

// acknowledged is a record that a node has acknowledged, with the time of the acknowledgement.
type acknowledged struct {
	id treaty.Hash
	at time.Time
}

// waited returns the time since the acknowledgement, or since the faults were healed if that was later.
func (a acknowledged) waited(healed, now time.Time) time.Duration {
	if a.at.Before(healed) {
		return now.Sub(healed)
	}
	return now.Sub(a.at)
}

// watchInclusion measures how long acknowledged records take to become FINAL at every honest nation. Call it when the
// last fault has healed. Call the returned function after the last record is submitted: it waits for all records, and
// returns the longest wait. It returns an error if a record takes longer than includedWithin.
func (w *World) watchInclusion() (finish func() (time.Duration, error)) {
	const pace = 200 * time.Millisecond
	healed, within := time.Now(), w.includedWithin()
	var longest time.Duration
	done := map[treaty.Hash]bool{}
	look := func() (pending []acknowledged) {
		w.mu.Lock()
		for _, id := range w.acked {
			if !done[id] {
				pending = append(pending, acknowledged{id, w.ackedAt[id]})
			}
		}
		w.mu.Unlock()
		return slices.DeleteFunc(pending, func(a acknowledged) bool {
			done[a.id] = !slices.ContainsFunc(w.honest(), func(i int) bool {
				n := w.seats[i].up()
				return n == nil || !n.Member().IsFinal(a.id)
			})
			return done[a.id]
		})
	}
	ended, last := make(chan struct{}), make(chan struct{})
	var late *acknowledged
	go func() {
		defer close(last)
		for left := 1; left > 0 && late == nil && sleep.For(w.t.Context(), pace); {
			// `over` is true once the caller has called `finish`, after which no more records are submitted.
			over := false
			select {
			case <-ended:
				over = true
			default:
			}
			pending, now := look(), time.Now()
			for _, a := range pending {
				if longest = max(longest, a.waited(healed, now)); longest > within {
					late = &a
					break
				}
			}
			if over {
				left = len(pending)
			}
		}
	}()
	return func() (time.Duration, error) {
		close(ended)
		<-last
		if late != nil {
			return longest, fmt.Errorf("record %s is not FINAL everywhere %s after it was acknowledged, or after healing; the bound is %s", late.id.Short(), longest, within)
		}
		return longest, nil
	}
}
