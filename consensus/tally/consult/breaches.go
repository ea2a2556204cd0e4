package consult

import (
	"cmp"
	"crypto/sha256"
	"iter"
	"slices"

	"truceline/treaty"
)

// breach is a BREACH that stands and counts for some trigger.
type breach struct {
	Verdict treaty.Hash `cbor:"1,keyasint"`
	Time    treaty.Time `cbor:"2,keyasint"`
	Party   uint8       `cbor:"3,keyasint"`
	// Stretch is the place of the stretch of the line in the accord, plus one; 0: in none.
	Stretch uint8 `cbor:"4,keyasint"`
	// Triggers are those that it counts for, a bit each.
	Triggers uint32 `cbor:"5,keyasint"`
	// Settled says that no verdict can take its place any more.
	Settled bool `cbor:"6,keyasint"`
	// Under rules 4, Proven is the time at which an inquiry found the breach. Late has a bit for each trigger whose
	// party.Since had passed the act by then, until the breach has counted for that trigger.
	Proven treaty.Time `cbor:"7,keyasint,omitempty"`
	Late   uint32      `cbor:"8,keyasint,omitempty"`
}

func (b breach) compare(o breach) int {
	return cmp.Or(cmp.Compare(b.Time, o.Time), treaty.CompareHash(b.Verdict, o.Verdict))
}

func quarterOf(t treaty.Time) int64 { return int64(t) / int64(treaty.Quarter) }

func startOf(quarter int64) treaty.Time { return treaty.Time(quarter * int64(treaty.Quarter)) }

// Judged takes note of a verdict that stands from now on, in place of the one that it amends.
func (s *State) Judged(now treaty.Time, id treaty.Hash, v *treaty.Verdict) (entries [][]byte) {
	undone := s.remove(v.Amends)
	breached, undo := s.breached, s.retractBreach
	if s.old() {
		breached, undo = s.breached0, s.retractBreach0
	}
	if i := s.net.Accord.Party(v.Party); v.Outcome == treaty.Breach && i >= 0 {
		entries = breached(i, now, id, v, undone != i)
	}
	if undone >= 0 {
		entries = append(entries, undo(undone, now)...)
	}
	return entries
}

// counts are the triggers that a breach of a clause counts for, a bit each.
func (s *State) counts(c treaty.ClauseID) (triggers uint32) {
	for t := range s.net.Accord.Triggers {
		if s.net.Accord.Triggers[t].Covers(c) {
			triggers |= 1 << t
		}
	}
	return triggers
}

// remove takes away the breach of a verdict that stands no more, and says whose it was; -1: there is none.
func (s *State) remove(verdict treaty.Hash) (party int) {
	k := slices.IndexFunc(s.Breaches, func(b breach) bool { return b.Verdict == verdict })
	if k < 0 {
		return -1
	}
	party = int(s.Breaches[k].Party)
	s.Breaches = slices.Delete(s.Breaches, k, k+1)
	return party
}

// insert puts a breach among those that stand, in a stretch of the line as it ran at a time. It counts for no trigger
// where Triggers is 0, and then is not kept.
func (s *State) insert(i int, id treaty.Hash, v *treaty.Verdict, line treaty.Time) breach {
	b := breach{Verdict: id, Time: min(v.TriggerTime(), maxTime), Party: uint8(i), Triggers: s.counts(v.Clause)}
	if b.Triggers != 0 {
		b.Stretch = uint8(1 + s.net.Accord.StretchOf(v.Position, line))
		at, _ := slices.BinarySearchFunc(s.Breaches, b, breach.compare)
		s.Breaches = slices.Insert(s.Breaches, at, b)
	}
	return b
}

// Settled tells that no verdict can take the place of this one any more.
func (s *State) Settled(verdict treaty.Hash) {
	if b := s.find(verdict); b != nil {
		b.Settled = true
	}
}

// against are a party's breaches that count for a trigger, of acts in a span of time.
func (s *State) against(i, t int, from, until treaty.Time) iter.Seq[*breach] {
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

// tallied counts breaches by quarter and by stretch.
type tallied struct {
	quarters, stretches int
	first               int64                        // quarter of at[0]
	at                  []uint32                     // breaches by quarter
	in                  [treaty.MaxStretches + 1]int // and by stretch; [0]: in none
}

// newTally is for breaches in quarters from one to before another.
func newTally(from, before int64) *tallied {
	return &tallied{first: from, at: make([]uint32, before-from)}
}

func (c *tallied) add(b *breach) {
	if c.at[quarterOf(b.Time)-c.first]++; c.at[quarterOf(b.Time)-c.first] == 1 {
		c.quarters++
	}
	if c.in[b.Stretch]++; c.in[b.Stretch] == 1 && b.Stretch > 0 {
		c.stretches++
	}
}

func (c *tallied) remove(b *breach) {
	if c.at[quarterOf(b.Time)-c.first]--; c.at[quarterOf(b.Time)-c.first] == 0 {
		c.quarters--
	}
	if c.in[b.Stretch]--; c.in[b.Stretch] == 0 && b.Stretch > 0 {
		c.stretches--
	}
}

// enough reports whether a count meets a trigger.
func (c *tallied) enough(t *treaty.Trigger) bool {
	return c.quarters >= int(t.Quarters) && c.stretches >= int(t.Stretches)
}

// met looks for the earliest span of quarters that has this one in it and meets a trigger; nil: there is none.
func (s *State) met(i, t int, quarter int64) *treaty.Grounds {
	trigger := &s.net.Accord.Triggers[t]
	span := int64(trigger.Within() / treaty.Quarter)
	near := s.against(i, t, max(s.Parties[i].Since[t], startOf(quarter-span+1)), startOf(quarter+span))
	c := newTally(quarter-span+1, quarter+span)
	for b := range near {
		c.add(b)
	}
	if !c.enough(trigger) {
		return nil // nor does any span within
	}
	bs, end := slices.Collect(near), 0
	c = newTally(quarter-span+1, quarter+span)
	for begin := range bs {
		first := quarterOf(bs[begin].Time)
		if first > quarter {
			return nil
		}
		for ; end < len(bs) && quarterOf(bs[end].Time) < first+span; end++ {
			c.add(bs[end])
		}
		if c.enough(trigger) {
			return s.grounds(trigger, c, bs[begin:end])
		}
		c.remove(bs[begin])
	}
	return nil
}

func (s *State) grounds(t *treaty.Trigger, c *tallied, bs []*breach) *treaty.Grounds {
	g := &treaty.Grounds{
		Trigger: t.ID, From: startOf(quarterOf(bs[0].Time)), Until: startOf(quarterOf(bs[len(bs)-1].Time) + 1),
		Quarters: uint32(c.quarters), Count: uint32(len(bs)),
	}
	for k := range s.net.Accord.Stretches {
		if c.in[k+1] > 0 {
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

// Digest is what treaty.Grounds has of verdicts: the SHA-256 of their ids, rising. It sorts ids.
func Digest(ids []treaty.Hash) treaty.Hash {
	slices.SortFunc(ids, treaty.CompareHash)
	h := sha256.New()
	for _, id := range ids {
		_, _ = h.Write(id[:]) // never fails
	}
	return treaty.Hash(h.Sum(nil))
}

// earliest is the place of the first of some breaches, by time, from which on enough lie within a trigger's time; -1:
// there is none.
func earliest(t *treaty.Trigger, bs []*breach) int {
	if len(bs) == 0 {
		return -1
	}
	span, end := int64(t.Within()/treaty.Quarter), 0
	c := newTally(quarterOf(bs[0].Time), quarterOf(bs[len(bs)-1].Time)+1)
	for begin, b := range bs {
		for ; end < len(bs) && quarterOf(bs[end].Time) < quarterOf(b.Time)+span; end++ {
			c.add(bs[end])
		}
		if c.enough(t) {
			return begin
		}
		c.remove(b)
	}
	return -1
}

// stands reports whether a trigger that was met is met still; with settled set, whether by breaches that cannot be undone.
func (s *State) stands(i int, g ground, settled bool) bool {
	bs := slices.Collect(s.against(i, int(g.Trigger), g.From, g.Until))
	if settled {
		bs = slices.DeleteFunc(bs, func(b *breach) bool { return !b.Settled })
	}
	return earliest(&s.net.Accord.Triggers[g.Trigger], bs) >= 0
}

// past is from when on breaches can still meet a trigger together with new ones.
func (s *State) past(now treaty.Time) treaty.Time {
	within := treaty.Quarter
	for i := range s.net.Accord.Triggers {
		within = max(within, s.net.Accord.Triggers[i].Within())
	}
	return now.Add(-within - treaty.Quarter)
}

// forget drops breaches that can neither count nor be undone any more.
func (s *State) forget(now treaty.Time) {
	old := s.past(now).Add(-s.inquiryMemory())
	for i := range s.Parties {
		m := s.Parties[i].Matter
		if m != nil && !s.old() && m.runs() {
			old = min(old, m.From)
		}
		if m == nil || m.Firm {
			continue
		}
		// A breach may be withdrawn at any time, so under rules 1 it stands for good only when it would be forgotten.
		if slices.ContainsFunc(m.Grounds, func(g ground) bool {
			return (s.old() || g.From < old) && s.stands(i, g, true)
		}) {
			m.Firm, m.Grounds = true, []ground{}
		}
		for _, g := range m.Grounds {
			old = min(old, g.From)
		}
	}
	s.Breaches = slices.DeleteFunc(s.Breaches, func(b breach) bool { return b.Settled && max(b.Time, b.Proven) < old })
}
