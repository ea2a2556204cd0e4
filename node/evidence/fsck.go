package evidence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/treaty"
)

// StoreName names this package's data in the report of fsck.
const StoreName = "evidence"

// checkEvery is the number of keys between two reports of progress.
const checkEvery = 1 << 12

// keyFormats gives, for each kind of key, the length of the key, the length of its value (0 for any), and its name in
// the report of fsck.
var keyFormats = map[byte]struct {
	key, value int
	name       string
}{
	kindVersion: {2, 0, "schema"}, kindNumbers: {2, 0, "own record numbers"}, kindOutbox: {10, 0, "own record"},
	kindNote:  {10, 0, "note"},
	kindBatch: {34, 0, "batch"}, kindHidden: {34, 8, "hiding mark of batch"}, kindByWindow: {45, 0, "window of batch"},
	kindCitedUntil: {34, 8, "retention of batch"}, kindAttested: {34, 32, "attestation to"},
	kindCited: {38, 32, "breach called on a detection of seal"}, kindReview: {34, 0, "review of"},
	kindDecision: {34, 0, "decision on"},
	kindBefore:   {2, 0, "the predecessor's handover"}, kindCoverage: {10, 0, "coverage of the quarter-hour at"},
	kindOverloads: {10, 0, "overloads of the quarter-hour at"},
}

// nameOf returns a key's name in the report of fsck.
func nameOf(k []byte) string {
	name := keyFormats[k[1]].name
	switch {
	case len(k) == 10:
		return fmt.Sprintf("%s %d", name, binary.BigEndian.Uint64(k[2:]))
	case k[1] == kindByWindow:
		return fmt.Sprintf("%s %x", name, k[13:19])
	case len(k) > 10:
		return fmt.Sprintf("%s %x", name, k[2:8])
	}
	return name
}

// value is a decoded value of the store. It has fields only for the kinds of value that a check or a repair inspects.
type value struct {
	batch   *treaty.Batch
	record  *treaty.Record
	numbers numbers
}

// read decodes and fully validates the value of a known key.
func (s *Store) read(k, v []byte) (x value, err error) {
	if want := keyFormats[k[1]].value; want > 0 && len(v) != want {
		return x, fmt.Errorf("%w: %d bytes where %d belong", ErrCorrupt, len(v), want)
	}
	switch k[1] {
	case kindVersion:
		var have schema
		have, err = decodeSchema(v)
		if err == nil && have != s.schema() {
			err = fmt.Errorf("%w: it is of %s, accord %s, format %d", ErrForeign, have.Nation, have.Accord.Short(),
				have.Version)
		}
	case kindNumbers:
		x.numbers, err = decodeNumbers(v)
	case kindBatch:
		x.batch, err = s.decodeBatch(treaty.Hash(k[2:]), v)
	case kindOutbox:
		if x.record, err = s.decodeOwn(binary.BigEndian.Uint64(k[2:]), bytes.Clone(v)); err == nil {
			err = s.net.Verify(x.record.Signed)
		}
	case kindReview:
		_, err = s.parseReview(treaty.Hash(k[2:]), v)
	case kindNote:
		_, err = decodeNote(v)
	case kindDecision:
		_, err = parseDecision(treaty.Hash(k[2:]), v)
	}
	return x, err
}

func known(k []byte) bool { return len(k) > 1 && keyFormats[k[1]].key == len(k) }

// Check validates every key, and adds the damage that it finds to `out`. `ordered` is the sequence number of this
// nation's last record in the ledger. Check writes nothing, so the database may be read-only.
func Check(cfg Config, ordered uint64, out *fsck.Report, progress fsck.Progress) error {
	if err := cfg.Validate(); err != nil {
		return fmt.Errorf("check evidence: %w", err)
	}
	s := &Store{db: cfg.DB, net: cfg.Net, nation: cfg.Nation}
	// `batches` holds the batches seen so far. Each batch must also have a key in the index of batches by window.
	// `unlisted` holds those index keys that the scan has not found yet.
	batches, unlisted := map[treaty.Hash]bool{}, map[string]bool{}
	var n numbers
	var hasSchema, others, unsure bool
	last, done := uint64(0), uint64(0)
	row := func(k, v []byte) error {
		done++
		if done%checkEvery == 0 && progress != nil {
			if err := progress(StoreName, done, 0); err != nil {
				return err
			}
		}
		if !known(k) {
			out.Add(fsck.Finding{
				Store: StoreName, Key: fmt.Sprintf("%q", k), Wrong: "the evidence has no such key", Repair: "remove it",
				Remove: [][2][]byte{fsck.Key(bytes.Clone(k))},
			})
			return nil
		}
		hasSchema, others = hasSchema || k[1] == kindVersion, others || k[1] != kindVersion
		x, wrong := s.read(k, v)
		switch k[1] {
		case kindBatch:
			batches[treaty.Hash(k[2:])] = true // even if corrupt, so that it is reported only once
			if wrong == nil {
				unlisted[string(windowKey(x.batch, treaty.Hash(k[2:])))] = true
			}
		case kindByWindow, kindHidden:
			if wrong == nil && !batches[treaty.Hash(k[len(k)-32:])] {
				wrong = errors.New("there is no such batch")
			}
			delete(unlisted, string(k))
		case kindOutbox:
			last = max(last, binary.BigEndian.Uint64(k[2:]))
		case kindNumbers:
			n, unsure = x.numbers, wrong != nil
		}
		switch {
		case errors.Is(wrong, ErrForeign):
			out.Add(fsck.Finding{Store: StoreName, Key: nameOf(k), Wrong: wrong.Error()})
		case wrong != nil:
			out.Damaged(StoreName, nameOf(k), wrong.Error())
		}
		return nil
	}
	it, err := s.scan([]byte{prefix}, []byte{prefix + 1})
	for ok := err == nil && it.First(); ok && err == nil; ok = it.Next() {
		var v []byte
		if v, err = it.ValueAndErr(); err == nil {
			err = row(it.Key(), v)
		}
	}
	if it != nil {
		err = errors.Join(err, it.Error(), it.Close())
	}
	if err != nil {
		return fmt.Errorf("check evidence: %w", err)
	}
	for k := range unlisted {
		out.Damaged(StoreName, nameOf([]byte(k)), "the batch is not listed under its window")
	}
	if others && !hasSchema {
		out.Damaged(StoreName, keyFormats[kindVersion].name, "it is gone")
	}
	if signed := max(last, ordered); n.Last < signed && !unsure {
		out.Damaged(StoreName, keyFormats[kindNumbers].name,
			fmt.Sprintf("own record %d is stored, but only %d are signed", signed, n.Last))
	}
	return nil
}

// Keep copies to a new store, during a repair, the data that only this nation has: its batches, records, sequence
// numbers, attestations, reviews, decisions and notes. `read` visits the keys of a range in order, and reports whether
// all were readable. `set` writes to the new store. A key with a corrupt value is dropped, unless the key's mere
// existence prevents a conflicting signature.
func Keep(
	cfg Config, read func(from, to []byte, do func(k, v []byte) error) (all bool, err error),
	set func(k, v []byte) error,
) error {
	s := &Store{net: cfg.Net, nation: cfg.Nation}
	// `batches` holds this nation's batches. `marked` holds the batches that are marked as not yet revealed.
	batches, marked := map[treaty.Hash]treaty.Window{}, map[treaty.Hash]bool{}
	var n numbers
	sealed := treaty.Window(0) // the latest batch's window, in case the stored numbers are lost
	row := func(k, v []byte) error {
		if !known(k) {
			return nil
		}
		x, wrong := s.read(k, v)
		digest := treaty.Hash{}
		copy(digest[:], k[2:])
		window, own := batches[digest]
		switch k[1] {
		case kindVersion, kindByWindow:
			return nil // rebuilt instead of copied
		case kindNumbers:
			if wrong == nil {
				n, sealed = x.numbers, 0
			}
			return nil
		case kindBatch:
			if wrong != nil || x.batch.Nation != s.nation {
				return nil
			}
			batches[digest], sealed = x.batch.Window, max(sealed, x.batch.Window)
			return errors.Join(set(k, v), set(windowKey(x.batch, digest), nil))
		case kindHidden, kindCitedUntil:
			if !own {
				return nil
			}
			marked[digest] = marked[digest] || k[1] == kindHidden
			if wrong != nil {
				v, wrong = kv.Uint64(uint64(window)), nil
			}
		case kindAttested, kindCited:
			if wrong != nil {
				// The key alone prevents a conflicting signature, so keep it. Its new value is a placeholder that
				// matches no other record or incident.
				v, wrong = k[2:34], nil
			}
		case kindOutbox:
			if wrong == nil {
				n.Last = max(n.Last, x.record.Seq)
			}
		}
		if wrong != nil {
			return nil
		}
		return set(k, v)
	}
	marks, behind := []byte{prefix, kindHidden}, []byte{prefix, kindHidden + 1}
	if _, err := read([]byte{prefix}, marks, row); err != nil {
		return err
	}
	all, err := read(marks, behind, row)
	for digest, window := range batches {
		// The marker that hid this batch may have been unreadable. Hide the batch again, so that it is revealed only
		// after its window has closed.
		if !all && !marked[digest] {
			err = errors.Join(err, set(key(kindHidden, digest[:]), kv.Uint64(uint64(window))))
		}
	}
	if err != nil {
		return err
	}
	if _, err := read(behind, []byte{prefix + 1}, row); err != nil {
		return err
	}
	n.Sealed = max(n.Sealed, sealed)
	return errors.Join(set(key(kindNumbers), treaty.Encode(n)), set(key(kindVersion), treaty.Encode(s.schema())))
}

func (s *Store) schema() schema {
	return schema{Version: version, Nation: s.nation, Accord: s.net.Digest}
}
