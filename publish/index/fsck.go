package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/internal/fsck"
	"truceline/internal/kv"
)

// StoreName names the index in errors and in the findings of fsck.
const StoreName = "observers' index"

// anyLength marks a value of variable length.
const anyLength = -1

// lengths gives the length of the key and of the value for every kind of key.
var lengths = map[byte]struct{ key, value int }{
	kindCursor: {2, 8}, kindVerdict: {10, anyLength}, kindOutcome: {3, 8}, kindSupersede: {34, 32},
	kindByFinding: {18, anyLength}, kindByCell: {14, anyLength}, kindJudged: {42, 0}, kindEarlier: {10, 0},
	kindGround: {18, 0},
	kindDay:    {10, 16}, kindDayEntry: {18, anyLength}, kindCaseDay: {42, 0}, kindDayPart: {11, anyLength},
	kindAbout: {42, 4}, kindRemarks: {5, 8}, kindHarm: {38, 8}, kindCoverage: {14, 8}, kindNotice: {45, 24},
	kindReply: {69, 8}, kindReplied: {42, 32}, kindMisbehaviour: {10, anyLength}, kindFirstProof: {38, 8},
	kindConsultation: {10, anyLength}, kindEvent: {42, 0}, kindAnswer: {45, anyLength}, kindRequest: {14, 0},
	kindInquiry: {10, 8}, kindInquiryID: {34, 8}, kindInquiryEntry: {10, 0}, kindDetermination: {21, 0},
	kindExhibit: {45, 0}, kindFile: {45, 0}, kindCitation: {34, 8},
	kindDerived: {10, 0}, kindHourly: {10, 8}, kindSuccessor: {10, 0}, kindAnchor: {34, 8},
}

// Check verifies every key of the ledger's index and the public log's index against a ledger of the given size, and
// changes nothing. It reports at most one fault for each index, because the repair deletes the whole index.
func Check(db kv.DB, size uint64, isVerdict func(index uint64) (bool, error), out *fsck.Report) error {
	// The public log is a subset of the ledger, so the ledger's size bounds it too. Its entries have other positions
	// than in the ledger, so isVerdict cannot check them.
	anyEntry := func(uint64) (bool, error) { return true, nil }
	err := errors.Join(check(db, ledgerPrefix, size, isVerdict, out), check(db, publicPrefix, size, anyEntry, out))
	if err != nil {
		return fmt.Errorf("check %s: %w", StoreName, err)
	}
	return nil
}

func check(db kv.DB, prefix byte, size uint64, isVerdict func(uint64) (bool, error), out *fsck.Report) error {
	cursor, err := kv.Get(db, kv.Key(prefix, kindCursor))
	if err != nil {
		return err
	}
	if len(cursor) == 8 {
		if _, current := decodeCursor(cursor); !current {
			return nil // Open rebuilds an index of another version
		}
	}
	it, err := db.NewIter([]byte{prefix}, []byte{prefix + 1})
	if err != nil {
		return err
	}
	var defect error
	for ok := it.First(); ok && defect == nil && err == nil; ok = it.Next() {
		defect, err = checkKey(it.Key(), it.Value(), size, isVerdict)
	}
	if err := errors.Join(err, it.Close()); err != nil || defect == nil {
		return err
	}
	out.Add(fsck.Finding{
		Store: StoreName, Key: "everything", Wrong: defect.Error(),
		Repair: "remove it: it is rebuilt from the ledger",
		Remove: [][2][]byte{{{prefix}, {prefix + 1}}},
	})
	return nil
}

func wellFormed(key, value []byte) bool {
	if len(key) < 2 || key[1] == kindAnswer && len(value) != 8 && len(value) != 16 ||
		key[1] == kindDayEntry && !isDayEntry(value) {
		return false
	}
	want := lengths[key[1]]
	if key[1] == kindNotice && len(key) == want.key+1 { // the end of a notice
		want.key++
	}
	return len(key) == want.key && (want.value == anyLength || len(value) == want.value)
}

// checkKey verifies one key and its value. `defect` describes what is wrong with them, if anything. `err` means that
// the ledger could not be read.
func checkKey(key, value []byte, size uint64, isVerdict func(uint64) (bool, error)) (defect, err error) {
	if !wellFormed(key, value) {
		return fmt.Errorf("unknown key or malformed value %q", key), nil
	}
	var target uint64
	kind := key[1]
	switch kind {
	case kindCursor:
		if next, _ := decodeCursor(value); next > size {
			defect = fmt.Errorf("the index covers %d entries, but the ledger has %d", next, size)
		}
		return defect, nil
	case kindSupersede, kindOutcome, kindRemarks, kindCaseDay, kindDayPart:
		return nil, nil
	case kindFirstProof, kindNotice, kindAnswer, kindReply, kindHourly, kindCoverage, kindHarm, kindAnchor,
		kindInquiry, kindInquiryID, kindCitation, kindDay:
		target = binary.BigEndian.Uint64(value)
	default:
		target = binary.BigEndian.Uint64(key[len(key)-8:])
	}
	if target >= size {
		return fmt.Errorf("a key points to entry %d, but the ledger has %d", target, size), nil
	}
	if kind == kindByFinding || kind == kindByCell {
		_, defect = decodeVerdictRow(value)
		return defect, nil
	}
	if kind != kindVerdict && kind != kindJudged && kind != kindEarlier {
		return nil, nil
	}
	ok, err := isVerdict(target)
	switch {
	case err != nil:
		return nil, err
	case !ok:
		defect = fmt.Errorf("entry %d is listed as a verdict, but is not one", target)
	case kind == kindVerdict:
		_, defect = decodeVerdictRow(value)
	}
	return defect, nil
}
