package consult

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"truceline/treaty"
)

// A war leaves hundreds of thousands of breaches in State.Breaches. The index keeps the cost of a verdict independent of
// their number. It is not stored, and every change of State.Breaches must update it.

// breachList is sorted by breach.compare.
type breachList []breach

// search returns the index of the first breach at or after time t.
func (l breachList) search(t treaty.Time) int {
	k, _ := slices.BinarySearchFunc(l, t, func(b breach, t treaty.Time) int { return cmp.Compare(b.Time, t) })
	return k
}

// between returns the part of the list with times in [from, until).
func (l breachList) between(from, until treaty.Time) breachList {
	l = l[l.search(from):]
	return l[:l.search(until)]
}

// by yields party i's breaches that count for trigger t and have a time in [from, until).
func (l breachList) by(i, t int, from, until treaty.Time) iter.Seq[*breach] {
	l = l.between(from, until)
	return func(yield func(*breach) bool) {
		for k := range l {
			if b := &l[k]; int(b.Party) == i && b.Triggers&(1<<t) != 0 && !yield(b) {
				return
			}
		}
	}
}

type breachIndex struct {
	times map[treaty.Hash]treaty.Time // breach.Time by verdict
	// sample holds copies of a few breaches of each quarter-hour (see sampleOf). From any time to the end of any
	// quarter-hour, they meet the same triggers as all breaches do. breach.Settled is not kept current in the copies.
	sample breachList
}

func (x breachIndex) clone() breachIndex {
	return breachIndex{maps.Clone(x.times), slices.Clone(x.sample)}
}

// rebuildIndex derives the whole index from s.Breaches.
func (s *State) rebuildIndex() {
	s.index.times = make(map[treaty.Hash]treaty.Time, len(s.Breaches))
	for _, b := range s.Breaches {
		s.index.times[b.Verdict] = b.Time
	}
	s.index.sample = nil
	s.resample(0, maxTime)
}

// resample updates the sample after a change to breaches with times from `first` to `last`.
func (s *State) resample(first, last treaty.Time) {
	from, until := startOf(quarterOf(first)), startOf(quarterOf(last)+1)
	var fresh breachList
	for rest := s.Breaches.between(from, until); len(rest) > 0; {
		end := rest.search(startOf(quarterOf(rest[0].Time) + 1))
		fresh, rest = append(fresh, s.sampleOf(rest[:end])...), rest[end:]
	}
	old := s.index.sample
	s.index.sample = slices.Replace(old, old.search(from), old.search(until), fresh...)
}

// sampleOf selects from the breaches of one quarter-hour. A trigger counts only distinct quarter-hours and stretches. So
// for each party and trigger it suffices to keep the latest breach, and the latest in each of as many stretches as the
// trigger needs. Breaches with the field Late are kept too, because they count regardless of their time.
func (s *State) sampleOf(quarter breachList) (sample breachList) {
	type selection struct {
		any       bool
		stretches []uint8
	}
	triggers := s.net.Accord.Triggers
	selections := make([]selection, len(s.Parties)*len(triggers))
	for _, b := range slices.Backward(quarter) {
		keep := b.Late != 0
		for t := range triggers {
			if b.Triggers&(1<<t) == 0 {
				continue
			}
			x := &selections[int(b.Party)*len(triggers)+t]
			if b.Stretch > 0 && len(x.stretches) < int(triggers[t].Stretches) && !slices.Contains(x.stretches, b.Stretch) {
				keep, x.stretches = true, append(x.stretches, b.Stretch)
			}
			keep, x.any = keep || !x.any, true
		}
		if keep {
			sample = append(sample, b)
		}
	}
	slices.Reverse(sample)
	return sample
}

// locate returns the index in s.Breaches of a verdict's breach, and reports whether there is one.
func (s *State) locate(verdict treaty.Hash) (int, bool) {
	t, ok := s.index.times[verdict]
	if !ok {
		return 0, false
	}
	return slices.BinarySearchFunc(s.Breaches, breach{Verdict: verdict, Time: t}, breach.compare)
}

// find returns the breach of a verdict, or nil. The next change of s.Breaches invalidates the result.
func (s *State) find(verdict treaty.Hash) *breach {
	if k, ok := s.locate(verdict); ok {
		return &s.Breaches[k]
	}
	return nil
}

func (s *State) store(b breach) {
	at, _ := slices.BinarySearchFunc(s.Breaches, b, breach.compare)
	s.Breaches = slices.Insert(s.Breaches, at, b)
	s.index.times[b.Verdict] = b.Time
	s.resample(b.Time, b.Time)
}

// remove deletes the breach of a superseded verdict, and returns the index of its party. It returns -1 if the verdict
// has no stored breach.
func (s *State) remove(verdict treaty.Hash) (party int) {
	k, ok := s.locate(verdict)
	if !ok {
		return -1
	}
	b := s.Breaches[k]
	s.Breaches = slices.Delete(s.Breaches, k, k+1)
	delete(s.index.times, verdict)
	s.resample(b.Time, b.Time)
	return int(b.Party)
}

// removeExpired deletes the settled breaches that occurred, and were proven, before the given time.
func (s *State) removeExpired(before treaty.Time) {
	end := s.Breaches.search(before)
	kept := slices.DeleteFunc(s.Breaches[:end], func(b breach) bool {
		expired := b.Settled && b.Proven < before
		if expired {
			delete(s.index.times, b.Verdict)
		}
		return expired
	})
	// Moving the few older breaches forward is cheaper than moving all newer ones back.
	s.Breaches = s.Breaches[end-len(kept):]
	copy(s.Breaches, kept)
	s.resample(0, before)
}

// clearLate removes the given triggers from the field Late of party i's breaches with a time in [from, until).
func (s *State) clearLate(i int, triggers uint32, from, until treaty.Time) {
	for _, b := range slices.Clone(s.index.sample.between(from, until)) {
		if int(b.Party) == i && b.Late&triggers != 0 {
			s.find(b.Verdict).Late &^= triggers
			s.resample(b.Time, b.Time)
		}
	}
}
