package offline

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"truceline/internal/standing"
	"truceline/treaty"
)

// A Listing derives a ledger's verdicts and their status from all its entries, which the caller has checked against a
// Ledger's Tree.
type Listing struct {
	Size int64 // the number of entries so far
	// LedgerTime is that of the last verdict.
	LedgerTime treaty.Time
	// Successor is the entry that names the next accord, or nil.
	Successor *treaty.Successor

	text     []byte // the policy
	policy   *policyFile
	verdicts []Listed // oldest first, without their status
	set      standing.Set
	lost     int // the number of entries on lost sources
}

// Listed is a verdict of a ledger, with its status according to later entries.
type Listed struct {
	ID      treaty.Hash
	Index   uint64
	Verdict *treaty.Verdict
	standing.Status
	Result standing.Result
}

// NewListing returns an empty Listing of the ledger with the given policy.
func NewListing(policy []byte) (*Listing, error) {
	p, err := readPolicy(policy)
	return &Listing{text: policy, policy: p}, err
}

// Add adds the next entry. If that is a record or the public form of one, Add returns the record.
func (l *Listing) Add(i int64, entry []byte) (record *treaty.Record, err error) {
	switch {
	case i != l.Size:
		err = fmt.Errorf("%w: it comes where entry %d should", treaty.ErrMalformed, l.Size)
	case treaty.IsVerdict(entry):
		err = l.addVerdict(uint64(i), entry)
	case treaty.IsSuccessor(entry):
		l.Successor, _, _, err = treaty.PeekSuccessor(entry)
	default:
		if id, ok := lostSources(entry); ok {
			l.set.MarkUnsourced(id)
			l.lost++
		} else if r, err := treaty.PeekRecord(entry); err == nil {
			record = r
		}
	}
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", i, err)
	}
	if record != nil && record.Incident != nil {
		l.set.AddIncident(record.ID, record.Incident)
	}
	l.Size++
	return record, nil
}

func (l *Listing) addVerdict(i uint64, entry []byte) error {
	v, accord, epoch, err := treaty.PeekVerdict(entry)
	if err == nil && len(l.verdicts) == 0 {
		err = l.policy.checkCanonical(l.text, accord, epoch)
	}
	if err != nil {
		return err
	}
	if v.Exercise != strings.HasPrefix(l.policy.origin, "EXERCISE") {
		return fmt.Errorf("%w: verdict and ledger do not agree on whether this is an exercise", treaty.ErrMalformed)
	}
	id := treaty.HashOf(entry)
	l.set.Add(id, v)
	l.verdicts, l.LedgerTime = append(l.verdicts, Listed{ID: id, Index: i, Verdict: v}), v.LedgerTime
	return nil
}

// Before yields the verdicts below an index, newest first.
func (l *Listing) Before(index uint64) iter.Seq[Listed] {
	n, _ := slices.BinarySearchFunc(l.verdicts, index, func(v Listed, i uint64) int { return cmp.Compare(v.Index, i) })
	return func(yield func(Listed) bool) {
		for _, v := range slices.Backward(l.verdicts[:n]) {
			if v.Status, v.Result = l.set.Status(v.ID), l.set.Of(v.ID); !yield(v) {
				return
			}
		}
	}
}

// Continue applies this ledger's verdicts to a verdict of an earlier accord.
func (l *Listing) Continue(v Listed) Listed {
	if !v.Superseded() {
		v.Successor = l.set.Successor(v.ID)
	}
	v.Result = l.set.Continue(v.Result)
	return v
}

// Revision returns a number that grows whenever a verdict is added or its status changes.
func (l *Listing) Revision() int { return len(l.verdicts) + l.lost }
