package index

import (
	"bytes"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Subject is a set of the kinds of things that have ids.
type Subject uint8

// The kinds. Incidents are only those that have a verdict.
const (
	Verdicts Subject = 1 << iota
	Incidents
	Consultations
	Inquiries
)

// IDsWithPrefix returns the ids of some kinds that begin with some bytes. They may repeat.
func (x *Index) IDsWithPrefix(prefix []byte, kinds Subject) (ids []treaty.Hash, err error) {
	if kinds&Verdicts != 0 {
		if ids, err = x.verdictsWithPrefix(prefix); err != nil {
			return nil, err
		}
	}
	keyedByID := map[Subject]byte{Incidents: kindJudged, Consultations: kindEvent, Inquiries: kindInquiryID}
	for subject, kind := range keyedByID {
		if kinds&subject == 0 {
			continue
		}
		from, start := x.key(kind, prefix), len(x.key(kind))
		to := slices.Concat(from, bytes.Repeat([]byte{0xff}, 2*len(treaty.Hash{})))
		err := kv.Each(x.db, from, to, func(key, _ []byte) error {
			ids = append(ids, treaty.Hash(key[start:]))
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// verdictsWithPrefix ignores other entries: a nation can choose the id of its own record, and could spoil a short id.
func (x *Index) verdictsWithPrefix(prefix []byte) (verdicts []treaty.Hash, err error) {
	log, ok := x.log.(interface {
		IDsWithPrefix([]byte) ([]treaty.Hash, error)
	})
	if !ok { // Log is a released interface, and cannot require the method
		return nil, nil
	}
	ids, err := log.IDsWithPrefix(prefix)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		i, final, _ := x.log.Find(id)
		if !final {
			continue
		}
		row, err := kv.Get(x.db, x.key(kindVerdict, kv.Uint64(i)))
		if err != nil {
			return nil, err
		}
		if row != nil {
			verdicts = append(verdicts, id)
		}
	}
	return verdicts, nil
}
