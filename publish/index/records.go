package index

import (
	"bytes"
	"fmt"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// The index limits each nation's records about one subject, so that f lying nations together stay well below
// MaxRecordsAbout and cannot crowd out the honest ones. Records beyond the limit are only in the log.
const (
	// MaxRecordsAbout is the most records about one incident that a reader of the index loads.
	MaxRecordsAbout = 2000
	// RemarksPerNation is how many of one nation's remarks the page of a verdict shows. The index keeps at least one
	// more, so that the page can tell that some are omitted.
	RemarksPerNation = 20
	// remarksOfLiars bounds the remarks about one subject that f lying nations together can put into the index. Each
	// nation's quota is therefore this number divided by f.
	remarksOfLiars = 300
	// findingsPerNation bounds the indexed attestations and withdrawals of one nation about one subject. The tally
	// counts only the first.
	findingsPerNation = 8
)

// Record is a FINAL record with its index in the log.
type Record struct {
	*treaty.Record
	Index uint64
}

// Record returns the record at a log index. If the entry is a treaty.Statement, the public form of a record, it returns
// the record that the statement publishes. For any other entry, and on an error, it returns an empty record.
func (x *Index) Record(i uint64) (Record, error) {
	entry, err := x.log.Entry(i)
	if err != nil || treaty.IsDerived(entry) && !treaty.IsStatement(entry) {
		return Record{Record: new(treaty.Record)}, err
	}
	r, err := treaty.PeekRecord(entry)
	if err != nil {
		return Record{Record: new(treaty.Record)}, fmt.Errorf("record at %d: %w", i, err)
	}
	return Record{r, i}, nil
}

// errWrongType reports that the index points to an entry of an unexpected type.
func errWrongType(i uint64, want string) error {
	return fmt.Errorf("the %s is corrupt: entry %d is not %s", StoreName, i, want)
}

// addAbout indexes an attestation or remark under its subject, unless its nation has used up its quota for that
// subject. Attestations and withdrawals have one quota and plain remarks have another, so that remarks cannot displace
// attestations or withdrawals.
func (w *writer) addAbout(i uint64, r *treaty.Record, subject treaty.Hash) error {
	if subject.IsZero() {
		return nil
	}
	lane, free := []byte(r.Nation+"f"), findingsPerNation
	if r.Remark != nil && r.Remark.Withdraws == nil {
		lane, free = []byte(r.Nation+"r"), max(RemarksPerNation+1, remarksOfLiars/max(1, w.net.F))
	}
	key := w.key(kindAbout, subject[:], kv.Uint64(i))
	err := kv.Each(w.batch, w.key(kindAbout, subject[:]), key, func(_, value []byte) error {
		if bytes.Equal(value, lane) {
			free--
		}
		return nil
	})
	if err != nil || free <= 0 {
		return err
	}
	return w.set(key, lane)
}

// RecordsAbout returns up to `limit` attestations and remarks in [from, to) about any of the subjects, oldest first.
func (x *Index) RecordsAbout(subjects []treaty.Hash, from, to uint64, limit int) ([]Record, error) {
	var all []uint64
	for _, subject := range subjects {
		indexes, err := scanAscending(x.db, x.key(kindAbout, subject[:]), from, to, limit)
		if err != nil {
			return nil, err
		}
		all = append(all, indexes...)
	}
	slices.Sort(all)
	return Load(all[:min(len(all), limit)], x.Record)
}

// Attestations returns the attestations of an incident, oldest first.
func (x *Index) Attestations(incident treaty.Hash) (attestations []*treaty.Record, err error) {
	records, err := x.RecordsAbout([]treaty.Hash{incident}, 0, x.Indexed(), MaxRecordsAbout)
	for _, r := range records {
		if r.Attestation != nil {
			attestations = append(attestations, r.Record)
		}
	}
	return attestations, err
}
