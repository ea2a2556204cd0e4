package raftlog

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// DeleteRange removes the entries in [min, max]. It is the last defence against two irreversible losses: overwriting
// certified entries, and compacting uncertified ones. Raft calls it in two cases:
//
//   - A new leader overwrites a suffix. This is allowed only above the certified index, and calls OnTruncate.
//   - Raft empties the log after InstallSnapshot. This is allowed only if all entries are certified. Otherwise Raft
//     logs the error and continues with the remaining entries. If they do not follow the certified entry,
//     Snapshots calls OnDiverged.
func (s *Store) DeleteRange(min, max uint64) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if s.last == 0 || min > max || max < s.first || min > s.last {
		return nil
	}
	floor := s.cfg.Floor()
	suffix := max >= s.last
	switch {
	case min > s.first && !suffix:
		return fmt.Errorf("raft log: remove %d to %d: would leave a hole in %d to %d", min, max, s.first, s.last)
	case !suffix && max > floor:
		return fmt.Errorf("raft log: compact to %d: beyond the certified point, %d", max, floor)
	case suffix && s.last <= floor && min <= s.first:
		return s.remove(s.first, s.last) // the whole log is certified, so this is a compaction
	case suffix && (min <= floor || min <= 1):
		return fmt.Errorf("raft log: truncate from %d, certified up to %d: %w", min, floor, ErrCertified)
	}
	if !suffix {
		return s.remove(s.first, max)
	}
	if min < s.first {
		min = s.first
	}
	if err := s.cfg.OnTruncate(min); err != nil {
		return fmt.Errorf("raft log: truncate from %d: %w", min, err)
	}
	return s.remove(min, s.last)
}

// CompactTo removes the entries below index, which must be certified. The entry at index stays, because a leader reads
// that entry to continue after sending a snapshot. Without the entry, the leader would resend the snapshot forever.
//
// The caller must not compact beyond Raft's applied index, or Raft panics on the missing entry. The caller should also
// leave enough entries for a slow follower to catch up without a snapshot.
func (s *Store) CompactTo(index uint64) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if floor := s.cfg.Floor(); index > floor {
		return fmt.Errorf("raft log: compact to %d: beyond the certified point, %d", index, floor)
	}
	if s.last == 0 || index <= s.first {
		return nil
	}
	if index > s.last {
		return fmt.Errorf("raft log: compact to %d: the log ends at %d; re-open raft at the certified point instead",
			index, s.last)
	}
	return s.remove(s.first, index-1)
}

// Wipe removes all entries but keeps the term and vote, so that Raft can be reopened at the last certificate. Raft must
// be stopped.
func (s *Store) Wipe() error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if s.last == 0 {
		return nil
	}
	return s.remove(s.first, s.last)
}

// Align wipes the log unless the log can continue from the certified entry with the given index and term. It reports
// whether it wiped the log. The log cannot continue if it ends before index, begins after index+1, or has another term
// at index. Call Align before every start, while Raft is stopped.
func (s *Store) Align(index, term uint64) (wiped bool, err error) {
	if s.Aligned(index, term) {
		return false, nil
	}
	return true, s.Wipe()
}

// Aligned reports whether Align would leave the log as it is.
func (s *Store) Aligned(index, term uint64) bool {
	first, last := s.bounds()
	return last == 0 || last >= index && first <= index+1 && s.agrees(index, term)
}

// Contradicts reports whether the log conflicts with a history in which the entry at index has the given term. A
// shorter log conflicts only if its last term is higher, because terms never decrease along a log.
func (s *Store) Contradicts(index, term uint64) bool {
	_, last := s.bounds()
	if last >= index {
		return !s.agrees(index, term)
	}
	var l raft.Log
	return last > 0 && s.GetLog(last, &l) == nil && l.Term > term
}

func (s *Store) bounds() (first, last uint64) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.first, s.last
}

// agrees reports whether the entry at index has the given term, or is not in the log.
func (s *Store) agrees(index, term uint64) bool {
	var l raft.Log
	err := s.GetLog(index, &l)
	if err == raft.ErrLogNotFound {
		return true
	}
	return err == nil && l.Term == term
}

// remove deletes the entries in [from, to], which must be a prefix, a suffix or all of the log. The caller holds
// writeMu.
func (s *Store) remove(from, to uint64) error {
	b := s.cfg.DB.NewBatch()
	defer b.Close()
	err := b.DeleteRange(logKey(from), logKey(to+1), nil)
	if err == nil {
		err = s.commit(b)
	}
	if err != nil {
		return s.fatal(fmt.Errorf("raft log: remove %d to %d: %w", from, to, err))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case from == s.first && to == s.last:
		s.first, s.last = 0, 0
		s.cache.reset()
		return nil
	case from == s.first:
		s.first = to + 1
	default:
		s.last = from - 1
	}
	s.cache.retain(s.first, s.last)
	return nil
}
