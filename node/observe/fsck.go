package observe

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/fsck"
	"truceline/internal/kv"
)

// StoreName is what findings call what this package stores.
const StoreName = "observers' index"

// form is how long the keys of each kind are, and their values; -1 for any. Every kind of index.go must be here.
var form = map[byte][2]int{
	kindCursor: {2, 8}, kindVerdict: {10, -1}, kindSupersede: {34, 32}, kindJudged: {42, 0}, kindAbout: {42, 4},
	kindMisbehaviour: {10, -1}, kindFirstProof: {38, 8}, kindNotice: {45, 24},
	kindConsultation: {10, -1}, kindEvent: {42, 0}, kindAnswer: {45, -1}, kindRequest: {14, 0}, kindReply: {69, 8},
	kindReplied: {42, 32}, kindSuccessor: {10, 0}, kindDerived: {10, 0}, kindHourly: {10, 8},
	kindCoverage: {14, 8}, kindHarm: {38, 8}, kindOutcome: {3, 8}, kindEarlier: {10, 0}, kindRemarks: {5, 8},
	kindAnchor: {34, 8},
}

// Check reads every key and adds to out at most one finding: the index is made from the ledger, so it is thrown away
// whole. size is that of the ledger, verdict says whether an entry of it is one. It changes nothing.
func Check(db *pebble.DB, size uint64, verdict func(index uint64) (bool, error), out *fsck.Report) error {
	// A public log is a part of the ledger, so its size is a bound there too.
	anyEntry := func(uint64) (bool, error) { return true, nil }
	return errors.Join(check(db, prefix, size, verdict, out), check(db, publicPrefix, size, anyEntry, out))
}

func check(db *pebble.DB, prefix byte, size uint64, verdict func(uint64) (bool, error), out *fsck.Report) error {
	if another, err := otherVersion(db, prefix); err != nil || another { // that one is made again when the node starts
		return err
	}
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{prefix}, UpperBound: []byte{prefix + 1}})
	if err != nil {
		return fmt.Errorf("check %s: %w", StoreName, err)
	}
	var wrong error
	for ok := it.First(); ok && wrong == nil && err == nil; ok = it.Next() {
		wrong, err = judge(it.Key(), it.Value(), size, verdict)
	}
	if err := errors.Join(err, it.Error(), it.Close()); err != nil {
		return fmt.Errorf("check %s: %w", StoreName, err)
	}
	if wrong != nil {
		out.Add(fsck.Finding{
			Store: StoreName, Key: "everything", Wrong: wrong.Error(),
			Repair: "remove it: it is rebuilt from the ledger",
			Remove: [][2][]byte{{{prefix}, {prefix + 1}}},
		})
	}
	return nil
}

// otherVersion reports whether the index was written by a program that keeps it in another form.
func otherVersion(db *pebble.DB, prefix byte) (bool, error) {
	v, err := kv.Get(db, kv.Key(prefix, kindCursor))
	if err != nil {
		return false, fmt.Errorf("check %s: %w", StoreName, err)
	}
	if len(v) != 8 {
		return false, nil
	}
	_, ours := decodeCursor(v)
	return !ours, nil
}

// judge says what is wrong with one key.
func judge(k, v []byte, size uint64, verdict func(uint64) (bool, error)) (wrong, err error) {
	kind := byte(0)
	if len(k) > 1 {
		kind = k[1]
	}
	f, known := form[kind]
	if !known || len(k) != f[0] || f[1] >= 0 && len(v) != f[1] || kind == kindAnswer && len(v) != 8 && len(v) != 16 {
		return fmt.Errorf("unknown key or malformed value %q", k), nil
	}
	at := uint64(0)
	switch kind {
	case kindCursor:
		if at, _ = decodeCursor(v); at > size {
			wrong = fmt.Errorf("it has read %d entries, the ledger has %d", at, size)
		}
		return wrong, nil
	case kindFirstProof, kindNotice, kindAnswer, kindReply, kindHourly, kindCoverage, kindHarm, kindAnchor:
		at = binary.BigEndian.Uint64(v)
	case kindSupersede, kindOutcome, kindRemarks:
		return nil, nil
	default:
		at = binary.BigEndian.Uint64(k[len(k)-8:])
	}
	if at >= size {
		return fmt.Errorf("it leads to entry %d of %d", at, size), nil
	}
	if kind == kindVerdict || kind == kindJudged || kind == kindEarlier {
		is, err := verdict(at)
		if err == nil && !is {
			wrong = fmt.Errorf("it calls entry %d a verdict", at)
		}
		if kind == kindVerdict && wrong == nil {
			_, wrong = decodeVerdictRow(at, v)
		}
		return wrong, err
	}
	return nil, nil
}
