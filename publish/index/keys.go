package index

import (
	"encoding/binary"
	"fmt"
	"slices"

	"truceline/internal/kv"
)

// Each key starts with one of these prefixes, followed by its kind.
const (
	ledgerPrefix = 'o'
	publicPrefix = 'q'
)

// The kinds of key. Each comment gives the rest of the key and, after "->", the value. "index" is a position in the
// log. Everything that one nation can write is keyed or bounded by nation, so that no nation can displace the records
// of another.
const (
	kindCursor = 'c' // -> format version, index of the next entry to read
	kindFloor  = 'L' // -> index of the first covered entry; exists only if the log's start is not covered

	kindVerdict   = 'v' // index -> verdictRow
	kindByFinding = 'V' // 8 bytes of the hash of a finding and a clause, index -> verdictRow
	kindByCell    = 'P' // row and column of a cell on the map, index -> verdictRow
	kindOutcome   = 'g' // outcome -> number of verdicts
	kindSupersede = 's' // verdict id -> id of the verdict that supersedes it
	kindJudged    = 'j' // incident id, index of a verdict on it
	kindEarlier   = 'y' // index of a verdict that supersedes an earlier accord's verdict

	kindDay      = 'Y' // day -> indexes of its latest and its first entry
	kindDayEntry = 'A' // day, index of a verdict or a report of harm -> id of its case, the time of a verdict's act
	kindCaseDay  = 'B' // id of a case, day of one of its verdicts
	kindDayPart  = 'S' // day, DayPart -> stamp, the part in CBOR

	kindAbout    = 'a' // subject id, index of an attestation or remark -> nation, the quota that it counts against
	kindRemarks  = 'z' // nation -> number of its remarks since the last hourly count
	kindHarm     = 'x' // id of an event's first incident, nation, source -> index of the latest report of harm
	kindCoverage = 't' // nation, a notice's end, its hash -> index and time of its first filing, the notice's start
	kindNotice   = 'n' // nation, end of a notice, its hash -> index and time of its first filing, its start
	kindReply    = 'r' // subject id, hash of a party's reply, nation -> index of that nation's first filing of it
	kindReplied  = 'q' // subject id, index at which f+1 nations had filed a reply -> hash of the reply

	kindMisbehaviour = 'm' // index -> description of the misbehaviour
	kindFirstProof   = 'p' // nation, kind, subject -> index of the first proof

	kindConsultation = 'k' // index of the opening entry -> ConsultationRow
	kindEvent        = 'e' // consultation id, index of an entry about it
	kindGround       = 'G' // index of the opening entry, index of a verdict (see Index.Grounds)
	// consultation id, nation, answer's number -> index of its record, and of the tally's receipt
	kindAnswer  = 'w'
	kindRequest = 'u' // party's position in the accord, nation, index of a request for a consultation

	kindInquiry       = 'i' // index of the opening entry -> index of the latest entry
	kindInquiryID     = 'I' // inquiry id -> index of the opening entry
	kindInquiryEntry  = 'E' // index of any entry about an inquiry
	kindDetermination = 'D' // index of the opening entry, nation, index of a determination
	kindExhibit       = 'X' // inquiry id, nation, index of an exhibit
	kindFile          = 'F' // SHA-256 of a file, nation, index of an exhibit
	kindCitation      = 'C' // hash of an inquiry id and an exhibit as determinations cite it -> index of the exhibit

	kindDerived   = 'd' // index of a derived entry other than a verdict, statement or hourly count
	kindHourly    = 'h' // ledger time -> index of the tally's hourly count (treaty.HourlyCount)
	kindSuccessor = 'f' // index of the entry that names the next accord
	kindAnchor    = 'b' // earlier accord -> index of the latest entry that vouches for its log (its anchor)
)

// End is greater than every index and time in a key.
const End = 1 << 63

// version is the format version of the keys and values. It is stored as the high byte of the log position under
// kindCursor. An older program that knows no versions therefore reads a position far beyond the ledger's end, and
// rebuilds the index.
const version = 7

func encodeCursor(next uint64) []byte { return kv.Uint64(version<<56 | next) }

func decodeCursor(b []byte) (next uint64, current bool) {
	n := binary.BigEndian.Uint64(b)
	return n & (1<<56 - 1), n>>56 == version
}

func (x *Index) key(kind byte, parts ...[]byte) []byte { return kv.Key(x.prefix, kind, parts...) }

// getNumber returns the number that is stored under a key, and whether the key exists.
func getNumber(db kv.Reader, key []byte) (n uint64, ok bool, err error) {
	value, err := kv.Get(db, key)
	if err != nil || value == nil {
		return 0, false, err
	}
	if len(value) != 8 {
		return 0, false, errCorrupt("a number", value)
	}
	return binary.BigEndian.Uint64(value), true, nil
}

func errCorrupt(what string, value []byte) error {
	return fmt.Errorf("the %s is corrupt (%s of %d bytes): run truceline node fsck", StoreName, what, len(value))
}

// numberRange selects the keys that consist of a prefix and a number in [from, to).
func numberRange(prefix []byte, from, to uint64) (lower, upper []byte) {
	return slices.Concat(prefix, kv.Uint64(from)), slices.Concat(prefix, kv.Uint64(to))
}

// scanAscending scans the keys that consist of a prefix and a number in [from, to). It returns up to limit of those
// numbers, lowest first.
func scanAscending(db kv.Reader, prefix []byte, from, to uint64, limit int) (numbers []uint64, err error) {
	it, err := db.NewIter(numberRange(prefix, from, to))
	if err != nil {
		return nil, err
	}
	for ok := it.First(); ok && len(numbers) < limit; ok = it.Next() {
		numbers = append(numbers, binary.BigEndian.Uint64(it.Key()[len(prefix):]))
	}
	return numbers, it.Close()
}

// scanDescending scans the keys that consist of a prefix and a number less than `before`. It returns up to limit of
// those numbers, highest first.
func scanDescending(db kv.Reader, prefix []byte, before uint64, limit int) (numbers []uint64, err error) {
	it, err := db.NewIter(numberRange(prefix, 0, before))
	if err != nil {
		return nil, err
	}
	for ok := it.Last(); ok && len(numbers) < limit; ok = it.Prev() {
		numbers = append(numbers, binary.BigEndian.Uint64(it.Key()[len(prefix):]))
	}
	return numbers, it.Close()
}

// eachNation calls `do` for each key that consists of a prefix, a nation's code and any suffix.
func eachNation(db kv.Reader, prefix []byte, do func(key, value []byte) error) error {
	return kv.Each(db, prefix, slices.Concat(prefix, []byte{0xff}), do)
}

// Load calls `read` for each key, and returns the results in the same order. The slice is nil only if there is an
// error.
func Load[K, T any](keys []K, read func(K) (T, error)) ([]T, error) {
	all := make([]T, 0, len(keys))
	for _, key := range keys {
		value, err := read(key)
		if err != nil {
			return nil, err
		}
		all = append(all, value)
	}
	return all, nil
}
