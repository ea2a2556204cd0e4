package index

import (
	"cmp"
	"math"
	"slices"

	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Conviction is the first proof of one kind of misbehaviour by a nation. It does not affect any verdict.
type Conviction struct {
	Nation treaty.Nation           `json:"nation"`
	Kind   treaty.MisbehaviourKind `json:"kind"`
	Text   string                  `json:"text"`
	ID     treaty.Hash             `json:"id"`
}

// addMisbehaviour indexes a proof of misbehaviour if the tally keeps it too. The tally keeps the first proof about each
// subject, up to tally.MaxMisbehaviour proofs for each nation and kind of misbehaviour.
func (w *writer) addMisbehaviour(i uint64, r *treaty.Record) (err error) {
	m := r.Misbehaviour
	// A public log omits the signed messages, so its proofs cannot be checked. They need no check, because it lists
	// only proofs that the tally accepted.
	proven := treaty.Proven{About: r.ID, Text: (&treaty.Convicts{Accused: m.Accused, Kind: m.Kind}).Text()}
	if !w.net.IsPublicLog() {
		proven, err = w.net.CheckMisbehaviour(m)
		if err != nil {
			return nil // the tally ignores an invalid proof too
		}
	}
	prefix := w.key(kindFirstProof, []byte(m.Accused), []byte{byte(m.Kind)})
	kept, err := scanAscending(w.batch, prefix, 0, math.MaxUint64, tally.MaxMisbehaviour)
	if err != nil || len(kept) == tally.MaxMisbehaviour {
		return err
	}
	added, err := w.setOnce(slices.Concat(prefix, proven.About[:]), kv.Uint64(i))
	if err != nil || !added {
		return err
	}
	w.newConviction = true
	return w.set(w.key(kindMisbehaviour, kv.Uint64(i)), []byte(proven.Text))
}

// Misbehaviours returns the log indexes of accepted proofs of misbehaviour, newest first. It returns at most `limit`
// indexes, all less than `before`.
func (x *Index) Misbehaviours(before uint64, limit int) ([]uint64, error) {
	return scanDescending(x.db, x.key(kindMisbehaviour), before, limit)
}

// Misbehaviour returns the accepted proof of misbehaviour at a log index, and its description. The description is empty
// if the entry is anything else.
func (x *Index) Misbehaviour(i uint64) (r Record, description string, err error) {
	text, err := kv.Get(x.db, x.key(kindMisbehaviour, kv.Uint64(i)))
	if err != nil || text == nil {
		return r, "", err
	}
	r, err = x.Record(i)
	if r.Misbehaviour == nil {
		return r, "", cmp.Or(err, errWrongType(i, "a proof of misbehaviour"))
	}
	return r, string(text), nil
}

// Convictions returns the first proof of each kind of misbehaviour by a nation, oldest first. The caller must not
// modify the slice.
func (x *Index) Convictions(nation treaty.Nation) []Conviction {
	return (*x.convictions.Load())[nation]
}

// loadConvictions reads all proofs of misbehaviour into memory. tally.MaxMisbehaviour keeps their number small.
func (x *Index) loadConvictions() error {
	indexes, err := x.Misbehaviours(End, math.MaxInt)
	if err != nil {
		return err
	}
	all := map[treaty.Nation][]Conviction{}
	for _, i := range slices.Backward(indexes) {
		r, text, err := x.Misbehaviour(i)
		if text == "" {
			return cmp.Or(err, errCorrupt("a description", nil))
		}
		m := r.Misbehaviour
		if !slices.ContainsFunc(all[m.Accused], func(c Conviction) bool { return c.Kind == m.Kind }) {
			all[m.Accused] = append(all[m.Accused], Conviction{m.Accused, m.Kind, text, r.ID})
		}
	}
	x.convictions.Store(&all)
	return nil
}
