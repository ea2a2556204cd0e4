package index

import (
	"errors"
	"slices"

	"truceline/publish/standing"
	"truceline/treaty"
)

// Unsourced reports whether retracted exhibits have left a BREACH by inquiry with too few sources. The verdict must be
// in this log or known to NoteUnsourced, and may have been superseded since.
func (x *Index) Unsourced(verdict treaty.Hash) (bool, error) {
	if slices.Contains(x.notedUnsourced(), verdict) {
		return true, nil
	}
	i, final, _ := x.log.Find(verdict)
	if !final {
		return false, nil
	}
	v, err := x.Verdict(i)
	if err != nil || !standing.CanLoseSources(v.Verdict) {
		return false, err
	}
	_, at, err := x.findInquiry(x.db, v.Verdict.Inquiry)
	if errors.Is(err, ErrNoInquiry) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	latest, err := x.inquiryEntry(at)
	return err == nil && latest.Unsourced, err
}

// NoteUnsourced sets the breaches of this and earlier accords that have lost their sources according to the members'
// records. No entry says so before rules 5, or if the retraction is in a later accord's ledger.
func (x *Index) NoteUnsourced(verdicts []treaty.Hash) { x.unsourced.Store(&verdicts) }

// notedUnsourced returns the verdicts that NoteUnsourced has given to this index and to those of later accords.
func (x *Index) notedUnsourced() (verdicts []treaty.Hash) {
	all := []*Index{x}
	if x.later != nil {
		all = append(all, x.later()...)
	}
	for _, y := range all {
		if noted := y.unsourced.Load(); noted != nil {
			verdicts = append(verdicts, *noted...)
		}
	}
	return verdicts
}

// SourcesRevision returns a number that grows when a retraction or an inquiry's entry is indexed. It is zero while the
// index lacks history.
func (x *Index) SourcesRevision() uint64 {
	if x.LacksHistory() {
		return 0
	}
	return 1 + x.sourceChanges.Load()
}
