package observer

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"filippo.io/torchwood"

	"truceline/cli/offline"
	"truceline/internal/postquantum"
	"truceline/treaty"
)

// A reading holds what is known of one accord from its ledger's entries. Reading every entry is the only way to know
// that the node withholds no verdict, because no inclusion proof can show that.
type reading struct {
	Accord
	ledger *ledger
	keys   *postquantum.Log // nil if the accord lists too few ML-DSA-44 keys

	mu        sync.Mutex
	listing   *offline.Listing
	about     map[treaty.Hash][]mention // by incident, verdict or inquiry
	proposals map[treaty.Hash]uint64    // the index of each incident's own record
	size      int64                     // of the checkpoint that is being read
	whole     int64                     // the size of the last checkpoint whose entries were all read
	until     treaty.Time               // the time of that checkpoint; zero before the first
	protected postQuantumNote
	problem   error // why the last pass failed
}

// A mention is a record about a subject.
type mention struct {
	index    uint64
	nation   treaty.Nation
	isRemark bool
}

// maxMentions bounds one nation's remarks about a subject, and its other records, so that it cannot crowd out others'.
const maxMentions = 25

func newReading(a Accord, memory Memory) (*reading, error) {
	l, err := newLedger(a.Client, a.Net.Policy(), memory)
	if err != nil {
		return nil, err
	}
	r := &reading{Accord: a, ledger: l, about: map[treaty.Hash][]mention{}, proposals: map[treaty.Hash]uint64{}}
	r.keys, _ = postquantum.NewLog(a.Net)
	r.listing, err = offline.NewListing(a.Net.Policy())
	return r, err
}

// readNew reads the entries that the node's latest checkpoint adds. Only one goroutine may call it.
func (r *reading) readNew(ctx context.Context) error {
	if err := r.ledger.update(ctx); err != nil {
		return err
	}
	tree, _, signed := r.ledger.now()
	r.mu.Lock()
	r.size = tree.N
	from := r.listing.Size
	r.mu.Unlock()
	if from < tree.N {
		c, err := torchwood.NewClient(r.ledger.tiles)
		if err != nil {
			return err
		}
		for i, entry := range c.AllEntries(ctx, tree, from) {
			if err := r.add(i, entry); err != nil {
				return fmt.Errorf("%w: %v", errFalse, err)
			}
		}
		if err := c.Err(); err != nil {
			return r.ledger.classify(err)
		}
	}
	err := r.protect(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.whole, r.until = r.listing.Size, max(signed, r.listing.LedgerTime)
	return err
}

func (r *reading) add(i int64, entry []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	record, err := r.listing.Add(i, entry)
	if record == nil {
		return err
	}
	m, subject := mention{index: uint64(i), nation: record.Nation}, treaty.Hash{}
	switch {
	case record.Incident != nil:
		r.proposals[record.ID] = m.index
	case record.Attestation != nil:
		subject = record.Attestation.Incident
	case record.Remark != nil:
		subject, m.isRemark = record.Remark.About, record.Remark.Withdraws == nil
	}
	others := slices.DeleteFunc(slices.Clone(r.about[subject]), func(o mention) bool {
		return o.nation != m.nation || o.isRemark != m.isRemark
	})
	if !subject.IsZero() && len(others) < maxMentions {
		r.about[subject] = append(r.about[subject], m)
	}
	return nil
}

// successor returns the entry that names the next accord, or nil, and whether that accord has taken over.
func (r *reading) successor() (s *treaty.Successor, hasTakenOver bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.listing.Successor, HasTakenOver(r.listing.Successor, r.until)
}

// ready returns an error unless a whole checkpoint has been read.
func (r *reading) ready() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.until != 0:
		return nil
	case r.problem != nil:
		return fmt.Errorf("the ledger of accord %s cannot be read: %v", r.Net.Digest.Short(), r.problem)
	}
	return fmt.Errorf("%w of accord %s: entry %d of %d", errReading, r.Net.Digest.Short(), r.listing.Size, r.size)
}
