package index

import (
	"bytes"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Subject is a bit set of the kinds of object that an id can name, such as verdicts and incidents.
type Subject uint8

// The kinds of Subject. An incident is included only if it has a verdict.
const (
	Verdicts Subject = 1 << iota
	Incidents
	Consultations
	Inquiries
)

// IDsWithPrefix returns the ids of the given kinds that begin with prefix. The result may contain duplicates.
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

// verdictsWithPrefix returns the ids of the verdicts that begin with prefix. It ignores other entries, because a nation
// could craft a record whose id makes a verdict's short id ambiguous.
func (x *Index) verdictsWithPrefix(prefix []byte) (verdicts []treaty.Hash, err error) {
	ids, err := x.log.IDsWithPrefix(prefix)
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
