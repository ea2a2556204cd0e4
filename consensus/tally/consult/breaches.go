package consult

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"time"

	"truceline/treaty"
)

// breach is a BREACH verdict that has not been superseded, and that counts for at least one trigger.
type breach struct {
	Verdict treaty.Hash `cbor:"1,keyasint"`
	Time    treaty.Time `cbor:"2,keyasint"`
	Party   uint8       `cbor:"3,keyasint"`
	// Stretch is 1 plus the index in Accord.Stretches of the act's sector of the line, or 0 if it is in none.
	Stretch uint8 `cbor:"4,keyasint"`
	// Triggers is the bit mask of the triggers for which the breach counts.
	Triggers uint32 `cbor:"5,keyasint"`
	// Settled is true once no amendment can supersede the verdict any more.
	Settled bool `cbor:"6,keyasint"`
	// Proven and Late are set only under rules 4, for a breach that an inquiry has found. Proven is the time of that
	// finding. By then a trigger may have moved on, and count only acts later than this breach (see party.CountsFrom).
	// Late is the bit mask of such triggers. The breach still counts once for each of them, and that trigger's bit is
	// then cleared.
	Proven treaty.Time `cbor:"7,keyasint,omitempty"`
	Late   uint32      `cbor:"8,keyasint,omitempty"`
}

func (b breach) compare(o breach) int {
	return cmp.Or(cmp.Compare(b.Time, o.Time), treaty.CompareHash(b.Verdict, o.Verdict))
}

// quarterOf returns the number of the quarter-hour that contains t.
func quarterOf(t treaty.Time) int64 { return int64(t) / int64(treaty.Quarter) }

func startOf(quarter int64) treaty.Time { return treaty.Time(quarter * int64(treaty.Quarter)) }

// Judged records a new verdict, in place of the verdict that it amends. It returns the resulting ledger entries.
func (s *State) Judged(now treaty.Time, id treaty.Hash, v *treaty.Verdict) (entries [][]byte) {
	undone := s.remove(v.Amends)
	breached, undo := s.recordBreach, s.retractBreach
	if s.isRules0() {
		breached, undo = s.recordBreach0, s.retractBreach0
	}
	if i := s.net.Accord.Party(v.Party); v.Outcome == treaty.Breach && i >= 0 {
		entries = breached(i, now, id, v, undone != i)
	}
	if undone >= 0 {
		entries = append(entries, undo(undone, now)...)
	}
	return entries
}

// triggerMask returns the bit mask of the triggers for which a breach of clause c counts.
func (s *State) triggerMask(c treaty.ClauseID) (triggers uint32) {
	for t := range s.net.Accord.Triggers {
		if s.net.Accord.Triggers[t].Covers(c) {
			triggers |= 1 << t
		}
	}
	return triggers
}

// insert stores and returns a breach by party i. The contact line can move, so the breach's stretch is looked up on the
// line as it ran at the time `line`. A breach that counts for no trigger is returned but not stored.
func (s *State) insert(i int, id treaty.Hash, v *treaty.Verdict, line treaty.Time) breach {
	b := breach{Verdict: id, Time: min(v.TriggerTime(), maxTime), Party: uint8(i), Triggers: s.triggerMask(v.Clause)}
	if b.Triggers != 0 {
		b.Stretch = uint8(1 + s.net.Accord.StretchOf(v.Position, line))
		s.store(b)
	}
	return b
}

// Settled records that no amendment can supersede a verdict any more.
func (s *State) Settled(verdict treaty.Hash) {
	if b := s.find(verdict); b != nil {
		b.Settled = true
	}
}

// breachCounter counts the distinct quarter-hours and stretches in a set of breaches.
type breachCounter struct {
	quarters, stretches int
	first               int64                        // the quarter-hour of byQuarter[0]
	byQuarter           []uint32                     // number of breaches per quarter-hour
	byStretch           [treaty.MaxStretches + 1]int // number of breaches per breach.Stretch
}

// newBreachCounter returns a counter for the breaches in the quarter-hours from number `from` up to, but excluding,
// number `before`.
func newBreachCounter(from, before int64) *breachCounter {
	return &breachCounter{first: from, byQuarter: make([]uint32, before-from)}
}

func (c *breachCounter) add(b *breach) {
	if c.byQuarter[quarterOf(b.Time)-c.first]++; c.byQuarter[quarterOf(b.Time)-c.first] == 1 {
		c.quarters++
	}
	if c.byStretch[b.Stretch]++; c.byStretch[b.Stretch] == 1 && b.Stretch > 0 {
		c.stretches++
	}
}

func (c *breachCounter) remove(b *breach) {
	if c.byQuarter[quarterOf(b.Time)-c.first]--; c.byQuarter[quarterOf(b.Time)-c.first] == 0 {
		c.quarters--
	}
	if c.byStretch[b.Stretch]--; c.byStretch[b.Stretch] == 0 && b.Stretch > 0 {
		c.stretches--
	}
}

// meets reports whether the counted breaches meet trigger t.
func (c *breachCounter) meets(t *treaty.Trigger) bool {
	return c.quarters >= int(t.Quarters) && c.stretches >= int(t.Stretches)
}

// findGrounds looks for a period that contains the given quarter-hour, and in which party i's breaches meet trigger t.
// It returns a description of the breaches in the earliest such period, or nil if there is none.
func (s *State) findGrounds(i, t int, quarter int64) *treaty.Grounds {
	trigger, since := &s.net.Accord.Triggers[t], s.Parties[i].CountsFrom[t]
	span := int64(trigger.Within() / treaty.Quarter)
	near := slices.Collect(s.index.sample.by(i, t, max(since, startOf(quarter-span+1)), startOf(quarter+span)))
	k := firstSpan(trigger, near)
	if k < 0 || quarterOf(near[k].Time) > quarter {
		return nil
	}
	first := quarterOf(near[k].Time)
	return s.grounds(i, t, max(since, startOf(first)), startOf(first+span))
}

// grounds describes party i's breaches that count for trigger t and have a time in [from, until). There must be one.
func (s *State) grounds(i, t int, from, until treaty.Time) *treaty.Grounds {
	bs := slices.Collect(s.Breaches.by(i, t, from, until))
	c := newBreachCounter(quarterOf(from), quarterOf(until))
	for _, b := range bs {
		c.add(b)
	}
	g := &treaty.Grounds{
		Trigger: s.net.Accord.Triggers[t].ID,
		From:    startOf(quarterOf(bs[0].Time)), Until: startOf(quarterOf(bs[len(bs)-1].Time) + 1),
		Quarters: uint32(c.quarters), Count: uint32(len(bs)),
	}
	for k := range s.net.Accord.Stretches {
		if c.byStretch[k+1] > 0 {
			g.Stretches = append(g.Stretches, s.net.Accord.Stretches[k].ID)
		}
	}
	ids := make([]treaty.Hash, 0, len(bs))
	for _, b := range bs {
		ids = append(ids, b.Verdict)
	}
	g.Verdicts = Digest(ids)
	return g
}

// Digest returns the value of treaty.Grounds.Verdicts: the SHA-256 of the ids in ascending order. It sorts ids in
// place.
func Digest(ids []treaty.Hash) treaty.Hash {
	slices.SortFunc(ids, treaty.CompareHash)
	h := sha256.New()
	for _, id := range ids {
		_, _ = h.Write(id[:]) // never fails
	}
	return treaty.Hash(h.Sum(nil))
}

// firstSpan finds the earliest period in which the breaches bs meet trigger t. It returns the index in bs of that
// period's first breach, or -1 if there is no such period. bs must be sorted by time.
func firstSpan(t *treaty.Trigger, bs []*breach) int {
	if len(bs) == 0 {
		return -1
	}
	span, end := int64(t.Within()/treaty.Quarter), 0
	c := newBreachCounter(quarterOf(bs[0].Time), quarterOf(bs[len(bs)-1].Time)+1)
	for begin, b := range bs {
		for ; end < len(bs) && quarterOf(bs[end].Time) < quarterOf(b.Time)+span; end++ {
			c.add(bs[end])
		}
		if c.meets(t) {
			return begin
		}
		c.remove(b)
	}
	return -1
}

// stillMet checks a trigger again after some of party i's breaches may have been superseded. g names the trigger and
// the period in which it was met. stillMet reports whether the remaining breaches in that period still meet the
// trigger.
func (s *State) stillMet(i int, g ground) bool {
	bs := slices.Collect(s.index.sample.by(i, int(g.Trigger), g.From, g.Until))
	return firstSpan(&s.net.Accord.Triggers[g.Trigger], bs) >= 0
}

// firmlyMet is like stillMet, but counts only the breaches that no amendment can supersede any more.
func (s *State) firmlyMet(i int, g ground) bool {
	bs := slices.Collect(s.Breaches.by(i, int(g.Trigger), g.From, g.Until))
	bs = slices.DeleteFunc(bs, func(b *breach) bool { return !b.Settled })
	return firstSpan(&s.net.Accord.Triggers[g.Trigger], bs) >= 0
}

// oldestRelevant returns the time of the oldest breach that could still meet a trigger together with a new one.
func (s *State) oldestRelevant(now treaty.Time) treaty.Time {
	return now.Add(-longestTrigger(s.net.Accord) - treaty.Quarter)
}

// longestTrigger returns the longest period of the accord's triggers.
func longestTrigger(a *treaty.Accord) time.Duration {
	within := treaty.Quarter
	for i := range a.Triggers {
		within = max(within, a.Triggers[i].Within())
	}
	return within
}

// prune drops the breaches that can no longer count for a trigger. It keeps those that an amendment can still
// supersede, and those on which a consultation depends.
func (s *State) prune(now treaty.Time) {
	old := s.oldestRelevant(now).Add(-s.inquiryMemory())
	for i := range s.Parties {
		m := s.Parties[i].Current
		if m != nil && !s.isRules0() && m.inRound() {
			old = min(old, m.KeepFrom)
		}
		if m == nil || m.Firm {
			continue
		}
		// Mark the consultation as Firm, so that it can no longer become void, once one of its triggers is met by
		// breaches that no amendment can supersede. From rules 1 on a quorum can still withdraw a breach at any time,
		// so these breaches must also be old enough to be pruned.
		if slices.ContainsFunc(m.Grounds, func(g ground) bool {
			return (s.isRules0() || g.From < old) && s.firmlyMet(i, g)
		}) {
			m.Firm, m.Grounds = true, []ground{}
		}
		for _, g := range m.Grounds {
			old = min(old, g.From)
		}
	}
	s.removeExpired(old)
}
