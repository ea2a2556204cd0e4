package consult

import (
	"cmp"
	"slices"
	"time"

	"truceline/treaty"
)

// Uncovered is a standing breach that no round of answers has covered.
type Uncovered struct {
	ID       treaty.Hash
	Clause   treaty.ClauseID
	Position treaty.Position
	// Time, CountsAt and Decided are the verdict's Time, TriggerTime and LedgerTime.
	Time, CountsAt, Decided treaty.Time
	// Restored is true if the breach was set aside, and stands again. Carried is true if its verdict is in the
	// predecessor's ledger.
	Restored, Carried bool
}

func (u *Uncovered) verdict() *treaty.Verdict {
	return &treaty.Verdict{Time: u.Time, Position: u.Position}
}

// missedBreach is an act, with what its one or two verdicts contribute to a trigger.
type missedBreach struct {
	breach
	*Uncovered
	// `hidden` is true if the tally may not count the act. `due` is true if this accord answers for the act, whereas
	// the predecessor's other breaches only add to a trigger that its own terms have left unmet.
	hidden, due bool
}

// Missed returns the id of a trigger that one party's breaches meet although the tally may not detect it, or "". The
// tally overlooks a restored breach that is earlier than the last round, and the acts before the accord's founding. An
// act that two ledgers have judged counts once. `restored` reports whether a restored breach helps to meet the trigger.
func Missed(accord *treaty.Accord, breaches []Uncovered) (trigger string, restored bool) {
	acts := distinctActs(accord, breaches)
	for k := range accord.Triggers {
		t := &accord.Triggers[k]
		bs := slices.DeleteFunc(slices.Clone(acts), func(b missedBreach) bool { return !t.Covers(b.Clause) })
		if len(bs) == 0 {
			continue
		}
		c := newBreachCounter(quarterOf(bs[0].breach.Time), quarterOf(bs[len(bs)-1].breach.Time)+1)
		end, lastHidden, lastDue, lastRestored := 0, -1, -1, -1
		for begin := range bs {
			until := startOf(quarterOf(bs[begin].breach.Time)).Add(t.Within())
			for ; end < len(bs) && bs[end].breach.Time < until; end++ {
				c.add(&bs[end].breach)
				if bs[end].hidden {
					lastHidden = end
				}
				if bs[end].due {
					lastDue = end
				}
				if bs[end].Restored {
					lastRestored = end
				}
			}
			if c.meets(t) && min(lastHidden, lastDue) >= begin {
				return t.ID, lastRestored >= begin
			}
			c.remove(&bs[begin].breach)
		}
	}
	return "", false
}

// distinctActs merges the breaches that concern one act, and sorts the acts by the time at which they count. It omits
// those that come too late to share a trigger's period with a hidden one, which are normally all.
func distinctActs(accord *treaty.Accord, breaches []Uncovered) (acts []missedBreach) {
	isHidden := func(u *Uncovered) bool { return u.Restored || u.CountsAt < accord.Founded }
	var until treaty.Time
	for k := range breaches {
		if u := &breaches[k]; isHidden(u) {
			until = max(until, u.CountsAt.Add(longestTrigger(accord)))
		}
	}
	var near []Uncovered
	for _, u := range breaches {
		if u.CountsAt < min(until, maxTime) {
			near = append(near, u)
		}
	}
	slices.SortStableFunc(near, func(a, b Uncovered) int { return cmp.Compare(a.Time, b.Time) })
	recent := 0 // the first act that is close enough in time for Verdict.SameAct
	for k := range near {
		u := &near[k]
		for recent < len(acts) && acts[recent].Uncovered.Time < u.Time.Add(-2*time.Second) {
			recent++
		}
		i := slices.IndexFunc(acts[recent:], func(b missedBreach) bool {
			return b.Carried != u.Carried && b.verdict().SameAct(u.verdict())
		})
		if i < 0 {
			// The accord may define no contact line before its founding.
			stretch := uint8(1 + accord.StretchOf(u.Position, max(u.Time, accord.Founded)))
			i = len(acts) - recent
			acts = append(acts, missedBreach{breach: breach{Time: u.CountsAt, Stretch: stretch}, Uncovered: u})
		}
		b := &acts[recent+i]
		b.hidden = b.hidden || isHidden(u)
		b.due = b.due || u.Restored || !u.Carried || u.CountsAt >= accord.Founded
	}
	slices.SortStableFunc(acts, func(a, b missedBreach) int { return cmp.Compare(a.breach.Time, b.breach.Time) })
	return acts
}
