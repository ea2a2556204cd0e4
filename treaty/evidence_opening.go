package treaty

import (
	"encoding/binary"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// PublicPart is what may be shown of a detection to everybody: what was sensed and when, and which recording it came
// from. Where the sensor stands is not in it.
type PublicPart struct {
	Modality Modality     `cbor:"1,keyasint" json:"modality"`
	Mode     Mode         `cbor:"2,keyasint" json:"mode"`
	Time     TimeQuantity `cbor:"3,keyasint" json:"time"`
	Class    EventClass   `cbor:"4,keyasint" json:"class"`
	Raw      Hash         `cbor:"5,keyasint" json:"raw"` // SHA-256 of the recording
}

// Opening shows one detection of a sealed batch, or its public part alone, and nothing of the others. Exactly one of
// Public and Detection is set.
type Opening struct {
	Index     uint32      `cbor:"1,keyasint" json:"index"` // in the batch
	Salt      Hash        `cbor:"2,keyasint" json:"salt"`
	Public    *PublicPart `cbor:"3,keyasint,omitempty" json:"public,omitempty"`
	Detection *Detection  `cbor:"4,keyasint,omitempty" json:"detection,omitempty"`
	Path      []Hash      `cbor:"5,keyasint" json:"path"` // from the leaf to Seal.Root
}

// saltedLeaf is what a leaf of a batch's tree is the hash of. Without the salt, a leaf of few possible values could be
// guessed.
type saltedLeaf struct {
	_    struct{} `cbor:",toarray"`
	Salt Hash
	Part rawMessage
}

// PublicPart is what may be shown of d to everybody.
func (d *Detection) PublicPart() PublicPart {
	return PublicPart{Modality: d.Modality, Mode: d.Mode, Time: d.Time, Class: d.Class, Raw: d.Raw}
}

// leafSalt is the salt of one leaf. It follows from the batch's, so nothing more is stored, and tells nothing of
// another's.
func (b *Batch) leafSalt(leaf int64) Hash {
	return HashOf(binary.BigEndian.AppendUint64(b.Salt[:len(b.Salt):len(b.Salt)], uint64(leaf)))
}

// tree is the Merkle tree (RFC 6962) over a batch's detections, two leaves each: the public part, then the whole.
func (b *Batch) tree() storedHashes {
	var t storedHashes
	for i := range b.Detections {
		d := &b.Detections[i]
		public := d.PublicPart()
		for j, part := range [...][]byte{Encode(&public), Encode(d)} {
			leaf := int64(2*i + j)
			t = append(t, inMemory(tlog.StoredHashes(leaf, Encode(saltedLeaf{Salt: b.leafSalt(leaf), Part: part}),
				t))...)
		}
	}
	return t
}

// storedHashes is a tlog.HashReader in memory.
type storedHashes []tlog.Hash

// ReadHashes implements tlog.HashReader.
func (t storedHashes) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	out := make([]tlog.Hash, len(indexes))
	for i, x := range indexes {
		out[i] = t[x]
	}
	return out, nil
}

// inMemory takes what tlog makes of storedHashes, which can always be read.
func inMemory[T any](v T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("treaty: tree of a batch: %v", err))
	}
	return v
}

// Root is what a seal commits to beside the batch's digest, so that one detection can be opened without the others;
// zero for a batch without detections.
func (b *Batch) Root() Hash {
	if len(b.Detections) == 0 {
		return Hash{}
	}
	return Hash(inMemory(tlog.TreeHash(int64(2*len(b.Detections)), b.tree())))
}

// Open shows one detection, or with whole false its public part alone.
func (b *Batch) Open(index int, whole bool) (*Opening, error) {
	if index < 0 || index >= len(b.Detections) {
		return nil, fmt.Errorf("%w: the batch has %d detections, and none of index %d", ErrMalformed, len(b.Detections),
			index)
	}
	o := &Opening{Index: uint32(index)}
	if d := &b.Detections[index]; whole {
		o.Detection = d
	} else {
		public := d.PublicPart()
		o.Public = &public
	}
	o.Salt = b.leafSalt(o.leaf())
	for _, h := range inMemory(tlog.ProveRecord(int64(2*len(b.Detections)), o.leaf(), b.tree())) {
		o.Path = append(o.Path, Hash(h))
	}
	return o, nil
}

// maxOpening bounds an encoded opening: a detection, and a path of at most 13 hashes in a batch's tree.
const maxOpening = MaxDetection + 1024

// DecodeOpening reads an opening. Whether it belongs to a seal is for Seal.CheckOpening to say.
func DecodeOpening(b []byte) (*Opening, error) {
	o := new(Opening)
	if err := Decode(b, maxOpening, o); err != nil {
		return nil, fmt.Errorf("opening: %w", err)
	}
	return o, nil
}

// leaf is the opening's place in the tree.
func (o *Opening) leaf() int64 {
	if o.Detection != nil {
		return 2*int64(o.Index) + 1
	}
	return 2 * int64(o.Index)
}

// CheckOpening reports whether what an opening shows is in the batch that s has sealed.
func (s *Seal) CheckOpening(o *Opening) error {
	if s.Root.IsZero() {
		return fmt.Errorf("%w: this seal has no root to open single detections by", ErrMalformed)
	}
	if (o.Public == nil) == (o.Detection == nil) || o.Index >= s.Count {
		return fmt.Errorf("%w: an opening shows one detection of the batch, or its public part", ErrMalformed)
	}
	var part []byte
	if o.Detection != nil {
		part = Encode(o.Detection)
	} else {
		part = Encode(o.Public)
	}
	path := make(tlog.RecordProof, len(o.Path))
	for i, h := range o.Path {
		path[i] = tlog.Hash(h)
	}
	leaf := tlog.RecordHash(Encode(saltedLeaf{Salt: o.Salt, Part: part}))
	if err := tlog.CheckRecord(path, 2*int64(s.Count), tlog.Hash(s.Root), o.leaf(), leaf); err != nil {
		return fmt.Errorf("%w: it is not what was sealed: %w", ErrMalformed, err)
	}
	return nil
}
