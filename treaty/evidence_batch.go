package treaty

import (
	"encoding/binary"
	"fmt"
	"slices"
	"sort"
	"time"
)

// Window numbers the periods in which a node receives detections. Window k is [k*W, (k+1)*W) since 1970, where W is
// Policy.Window.
type Window uint64

// WindowOf returns the window that contains t, for windows of length w.
func WindowOf(t Time, w time.Duration) Window {
	if t < 0 {
		return 0
	}
	return Window(t / Time(w))
}

// End returns the first instant after the window.
func (k Window) End(w time.Duration) Time { return Time(k+1) * Time(w) }

// Batch holds the detections that one node received during one window. The node commits to the batch's SHA-256 with a
// Seal before it shows the batch to others. The salt prevents guessing a small batch from its digest.
type Batch struct {
	Accord     Hash        `cbor:"1,keyasint" json:"accord"`
	Nation     Nation      `cbor:"2,keyasint" json:"nation"`
	Window     Window      `cbor:"3,keyasint" json:"window"`
	Salt       Hash        `cbor:"4,keyasint" json:"salt"`
	Detections []Detection `cbor:"5,keyasint" json:"detections"`
}

// rawBatch is a Batch whose detections are not decoded yet.
type rawBatch struct {
	Accord     Hash         `cbor:"1,keyasint"`
	Nation     Nation       `cbor:"2,keyasint"`
	Window     Window       `cbor:"3,keyasint"`
	Salt       Hash         `cbor:"4,keyasint"`
	Detections []rawMessage `cbor:"5,keyasint"`
}

// Digest returns the SHA-256 of the batch's canonical encoding.
func (b *Batch) Digest() Hash { return HashOf(Encode(b)) }

// DecodeBatch decodes and validates a revealed batch. The caller must compare HashOf(raw) with the seal's digest.
//
// It decodes the detections one by one, and stops at the first invalid one. One byte of CBOR can expand to an empty
// struct of a hundred bytes, so decoding all at once would let a hostile batch take a hundred times its size.
func DecodeBatch(raw []byte) (*Batch, error) {
	var all rawBatch
	if err := Decode(raw, MaxBatch, &all); err != nil {
		return nil, fmt.Errorf("batch: %w", err)
	}
	b := &Batch{Accord: all.Accord, Nation: all.Nation, Window: all.Window, Salt: all.Salt}
	if err := b.checkHeader(len(all.Detections)); err != nil {
		return nil, err
	}
	b.Detections = make([]Detection, len(all.Detections))
	for i, one := range all.Detections {
		err := Decode(one, MaxDetection, &b.Detections[i])
		if err == nil {
			err = b.Detections[i].checkFields() // Decode has limited the size
		}
		if err != nil {
			return nil, b.detectionError(i, err)
		}
	}
	return b, nil
}

// Check validates a batch and every detection in it.
func (b *Batch) Check() error {
	if err := b.checkHeader(len(b.Detections)); err != nil {
		return err
	}
	for i := range b.Detections {
		if err := b.Detections[i].Check(); err != nil {
			return b.detectionError(i, err)
		}
	}
	return nil
}

// checkHeader validates the batch's nation and salt, and the number n of its detections.
func (b *Batch) checkHeader(n int) error {
	switch {
	case !b.Nation.Valid():
		return fmt.Errorf("%w: batch: nation %q is not a valid code", ErrMalformed, b.Nation)
	case b.Salt.IsZero():
		return fmt.Errorf("%w: batch without salt", ErrMalformed)
	case n == 0:
		return fmt.Errorf("%w: batch without detections (an empty window has a seal and no batch)", ErrMalformed)
	case n > MaxDetections:
		return fmt.Errorf("%w: batch of %d detections, at most %d", ErrTooLarge, n, MaxDetections)
	}
	return nil
}

func (b *Batch) detectionError(i int, err error) error {
	return fmt.Errorf("batch of %s, window %d, detection %d: %w", b.Nation, b.Window, i, err)
}

// Seal commits its author to the batch of one window. For a window without detections, Count and Digest are zero.
type Seal struct {
	Window Window `cbor:"1,keyasint" json:"window"`
	Digest Hash   `cbor:"2,keyasint" json:"digest"`
	Count  uint32 `cbor:"3,keyasint" json:"count"`
	// Prev is the record id of this nation's previous seal, zero for its first.
	Prev Hash `cbor:"4,keyasint" json:"prev"`
	// Root is the root of the Merkle tree of the batch's detections (Batch.Root). It is set if and only if the batch
	// has detections and Policy.SealsHaveRoots is true.
	Root Hash `cbor:"5,keyasint,omitzero" json:"root,omitzero"`
	// Waited, under rules 4, is the ledger time until which the signing nation has waited for other nations' seals. By
	// signing it, the nation claims three things:
	//  - it saw FINAL ledger time reach at least `Waited` minus Policy.SealWait;
	//  - it then waited for the period Policy.SealWait;
	//  - every record that it held at the end of that wait is now FINAL.
	//
	// The value never exceeds the nation's FINAL ledger time. It is 0 if the node has not yet run long enough.
	Waited Time `cbor:"6,keyasint,omitempty" json:"waited,omitempty"`
}

// Check validates a seal.
func (s *Seal) Check() error {
	if s.Waited < 0 {
		return fmt.Errorf("%w: seal: waited is negative", ErrMalformed)
	}
	if s.Count > MaxDetections {
		return fmt.Errorf("%w: seal of %d detections, at most %d", ErrTooLarge, s.Count, MaxDetections)
	}
	if (s.Count == 0) != s.Digest.IsZero() {
		return fmt.Errorf("%w: a seal has a digest exactly when it has detections", ErrMalformed)
	}
	if s.Count == 0 && !s.Root.IsZero() {
		return fmt.Errorf("%w: a seal without detections has no root", ErrMalformed)
	}
	return nil
}

// Ref identifies one detection by the record id of its seal and its index in that seal's batch.
type Ref struct {
	Seal  Hash
	Index uint32
}

// Cites is a set of detections cited as evidence, grouped by seal. Seals and indexes are in ascending order. Use
// NewCites to build a Cites.
type Cites []SealCite

// SealCite lists the cited detections of one sealed batch.
type SealCite struct {
	Seal    Hash     `cbor:"1,keyasint" json:"seal"`
	Indexes []uint32 `cbor:"2,keyasint" json:"indexes"`
}

// Has reports whether a detection is cited.
func (c Cites) Has(r Ref) bool {
	// The judge asks this for every pair of neighbouring events. The first eight bytes of a hash nearly always decide.
	prefix := binary.BigEndian.Uint64(r.Seal[:])
	i := sort.Search(len(c), func(i int) bool { return binary.BigEndian.Uint64(c[i].Seal[:]) >= prefix })
	for ; i < len(c) && binary.BigEndian.Uint64(c[i].Seal[:]) == prefix; i++ {
		if c[i].Seal == r.Seal {
			_, ok := slices.BinarySearch(c[i].Indexes, r.Index)
			return ok
		}
	}
	return false
}

// Check validates the number and the order of the citations.
func (c Cites) Check() error {
	if len(c) == 0 {
		return fmt.Errorf("%w: nothing is cited", ErrMalformed)
	}
	if len(c) > MaxCitedSeals {
		return fmt.Errorf("%w: %d seals cited, at most %d", ErrTooLarge, len(c), MaxCitedSeals)
	}
	n := 0
	for i, s := range c {
		if i > 0 && compareHash(c[i-1].Seal, s.Seal) >= 0 {
			return fmt.Errorf("%w: cited seals are not in ascending order", ErrMalformed)
		}
		if len(s.Indexes) == 0 {
			return fmt.Errorf("%w: a cited seal without indexes", ErrMalformed)
		}
		for j, x := range s.Indexes {
			if x >= MaxDetections {
				return fmt.Errorf("%w: cited index %d, must be below %d", ErrMalformed, x, MaxDetections)
			}
			if j > 0 && s.Indexes[j-1] >= x {
				return fmt.Errorf("%w: cited indexes are not in ascending order at %d", ErrMalformed, x)
			}
		}
		n += len(s.Indexes)
	}
	if n > MaxCites {
		return fmt.Errorf("%w: %d detections cited, at most %d", ErrTooLarge, n, MaxCites)
	}
	return nil
}
