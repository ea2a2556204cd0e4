package consult

import (
	"cmp"
	"crypto/sha256"
	"iter"
	"slices"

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

// remove deletes the breach of a superseded verdict, and returns the index of its party. It returns -1 if the verdict
// has no stored breach.
func (s *State) remove(verdict treaty.Hash) (party int) {
	k := slices.IndexFunc(s.Breaches, func(b breach) bool { return b.Verdict == verdict })
	if k < 0 {
		return -1
	}
	party = int(s.Breaches[k].Party)
	s.Breaches = slices.Delete(s.Breaches, k, k+1)
	return party
}

// insert stores and returns a breach by party i. The contact line can move, so the breach's stretch is looked up on the
// line as it ran at the time `line`. A breach that counts for no trigger is returned but not stored.
func (s *State) insert(i int, id treaty.Hash, v *treaty.Verdict, line treaty.Time) breach {
	b := breach{Verdict: id, Time: min(v.TriggerTime(), maxTime), Party: uint8(i), Triggers: s.triggerMask(v.Clause)}
	if b.Triggers != 0 {
		b.Stretch = uint8(1 + s.net.Accord.StretchOf(v.Position, line))
		at, _ := slices.BinarySearchFunc(s.Breaches, b, breach.compare)
		s.Breaches = slices.Insert(s.Breaches, at, b)
	}
	return b
}

// Settled records that no amendment can supersede a verdict any more.
func (s *State) Settled(verdict treaty.Hash) {
	if b := s.find(verdict); b != nil {
		b.Settled = true
	}
}

// breachesBy yields party i's breaches that count for trigger t and have a time in [from, until).
func (s *State) breachesBy(i, t int, from, until treaty.Time) iter.Seq[*breach] {
	k, _ := slices.BinarySearchFunc(s.Breaches, from, func(b breach, at treaty.Time) int {
		return cmp.Compare(b.Time, at)
	})
	return func(yield func(*breach) bool) {
		for k := k; k < len(s.Breaches) && s.Breaches[k].Time < until; k++ {
			if b := &s.Breaches[k]; int(b.Party) == i && b.Triggers&(1<<t) != 0 && !yield(b) {
				return
			}
		}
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
	trigger := &s.net.Accord.Triggers[t]
	span := int64(trigger.Within() / treaty.Quarter)
	near := s.breachesBy(i, t, max(s.Parties[i].CountsFrom[t], startOf(quarter-span+1)), startOf(quarter+span))
	c := newBreachCounter(quarter-span+1, quarter+span)
	for b := range near {
		c.add(b)
	}
	if !c.meets(trigger) {
		return nil // all nearby breaches together miss the trigger, so no subset can meet it
	}
	bs, end := slices.Collect(near), 0
	c = newBreachCounter(quarter-span+1, quarter+span)
	for begin := range bs {
		first := quarterOf(bs[begin].Time)
		if first > quarter {
			return nil
		}
		for ; end < len(bs) && quarterOf(bs[end].Time) < first+span; end++ {
			c.add(bs[end])
		}
		if c.meets(trigger) {
			return s.grounds(trigger, c, bs[begin:end])
		}
		c.remove(bs[begin])
	}
	return nil
}

func (s *State) grounds(t *treaty.Trigger, c *breachCounter, bs []*breach) *treaty.Grounds {
	g := &treaty.Grounds{
		Trigger: t.ID, From: startOf(quarterOf(bs[0].Time)), Until: startOf(quarterOf(bs[len(bs)-1].Time) + 1),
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
// trigger. If `settled` is true, it counts only the breaches that no amendment can supersede any more.
func (s *State) stillMet(i int, g ground, settled bool) bool {
	bs := slices.Collect(s.breachesBy(i, int(g.Trigger), g.From, g.Until))
	if settled {
		bs = slices.DeleteFunc(bs, func(b *breach) bool { return !b.Settled })
	}
	return firstSpan(&s.net.Accord.Triggers[g.Trigger], bs) >= 0
}

// oldestRelevant returns the time of the oldest breach that could still meet a trigger together with a new one.
func (s *State) oldestRelevant(now treaty.Time) treaty.Time {
	within := treaty.Quarter
	for i := range s.net.Accord.Triggers {
		within = max(within, s.net.Accord.Triggers[i].Within())
	}
	return now.Add(-within - treaty.Quarter)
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
			return (s.isRules0() || g.From < old) && s.stillMet(i, g, true)
		}) {
			m.Firm, m.Grounds = true, []ground{}
		}
		for _, g := range m.Grounds {
			old = min(old, g.From)
		}
	}
	s.Breaches = slices.DeleteFunc(s.Breaches, func(b breach) bool { return b.Settled && max(b.Time, b.Proven) < old })
}
