package sim

import (
	"fmt"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/treaty"
)

// How long can f lying leaders, one after the other, keep a record from being FINAL? At most
//
//	D = 1 s + f·(T + C) + F
//
//	T  how long a leader may leave a record out
//	C  a view change: a moment in which finality may certify what the leader before has ordered, and some delays
//	F  from ordered to FINAL under an honest leader; longer once after a disturbance, as rounds have grown
//
// With the default times that is 13 s for each liar, and F. These are the default times.
const (
	complain = 10 * time.Second
	handOver = time.Second
	round    = 2 * time.Second
)

// viewChange is from the moment in which the first honest nation wants another leader until that one orders.
func viewChange(oneWay time.Duration) time.Duration { return timing.Heartbeat + 10*oneWay }

// censored is the longest time from submitting a record to its being FINAL: f liars lead first, then an honest nation.
func censored(f int, oneWay time.Duration) time.Duration {
	return handOver + time.Duration(f)*(complain+viewChange(oneWay)) + 25*oneWay
}

// dead is the longest time until f leaders in a row that nobody is connected to any more are passed over.
func dead(f int, oneWay time.Duration) time.Duration {
	return time.Duration(f) * (timing.Heartbeat/2 + viewChange(oneWay))
}

// starved is the same while f leaders order the record and keep finality from its quorum: each is given three times as
// long.
func starved(f int, oneWay time.Duration) time.Duration {
	return censored(f, oneWay) + time.Duration(f)*2*complain + wasted(f+4)
}

// wasted is how long f proposers in a row that propose nothing hold finality up ("When it moves on" in package
// finality).
func wasted(f int) (d time.Duration) {
	for r := range f {
		d += round << min(r, 4)
	}
	return d
}

// includedWithin is how long an honest nation's record may take from being acknowledged, or from healing on: the worst
// that f leaders can do, behind f+1 rounds of finality of the longest kind, which a network that stood still has got
// to.
func (w *World) includedWithin() time.Duration {
	f := w.Net.F
	return censored(f, w.opts.OneWay) + time.Duration(f+1)*16*round
}

// acknowledged is a record that some node has acknowledged, and when.
type acknowledged struct {
	id treaty.Hash
	at time.Time
}

// waited is how long it has waited at a time: since it was acknowledged, or since the world was healed.
func (a acknowledged) waited(healed, now time.Time) time.Duration {
	if a.at.Before(healed) {
		return now.Sub(healed)
	}
	return now.Sub(a.at)
}

// watchInclusion looks from now on, when the last disturbance has ended, how long acknowledged records wait to be FINAL
// at every honest nation. The returned function, called when no more are made, waits for the last and returns the
// longest wait; an error where one takes longer than includedWithin.
func (w *World) watchInclusion() (finish func() (time.Duration, error)) {
	const pace = 200 * time.Millisecond
	healed, within := time.Now(), w.includedWithin()
	var longest time.Duration
	done := map[treaty.Hash]bool{}
	look := func() (pending []acknowledged) {
		w.mu.Lock()
		for _, id := range w.acked {
			if !done[id] {
				pending = append(pending, acknowledged{id, w.since[id]})
			}
		}
		w.mu.Unlock()
		return slices.DeleteFunc(pending, func(a acknowledged) bool {
			done[a.id] = !slices.ContainsFunc(w.honest(), func(i int) bool {
				n := w.seats[i].up()
				return n == nil || !n.IsFinal(a.id)
			})
			return done[a.id]
		})
	}
	ended, last := make(chan struct{}), make(chan struct{})
	var late *acknowledged
	go func() {
		defer close(last)
		for left := 1; left > 0 && late == nil && sleep.For(w.t.Context(), pace); {
			over := false // nobody makes any more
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
