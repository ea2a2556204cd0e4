package treaty

import (
	"encoding/binary"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// PublicPart is the part of a detection that may be published: its class, its time and the hash of its recording. It
// omits the sensor's position.
type PublicPart struct {
	Modality Modality     `cbor:"1,keyasint" json:"modality"`
	Mode     Mode         `cbor:"2,keyasint" json:"mode"`
	Time     TimeQuantity `cbor:"3,keyasint" json:"time"`
	Class    EventClass   `cbor:"4,keyasint" json:"class"`
	Raw      Hash         `cbor:"5,keyasint" json:"raw"` // SHA-256 of the recording
}

// Opening discloses one detection of a sealed batch, or only its public part, with a Merkle proof. It reveals nothing
// about the other detections. Exactly one of Public and Detection is set.
type Opening struct {
	Index     uint32      `cbor:"1,keyasint" json:"index"` // the detection's index in the batch
	Salt      Hash        `cbor:"2,keyasint" json:"salt"`
	Public    *PublicPart `cbor:"3,keyasint,omitempty" json:"public,omitempty"`
	Detection *Detection  `cbor:"4,keyasint,omitempty" json:"detection,omitempty"`
	Path      []Hash      `cbor:"5,keyasint" json:"path"` // Merkle path from the leaf to Seal.Root
}

// saltedLeaf is the content of a leaf of a batch's tree. The salt prevents guessing the content from the leaf's hash.
type saltedLeaf struct {
	_    struct{} `cbor:",toarray"`
	Salt Hash
	Part rawMessage
}

// PublicPart returns the part of d that may be published.
func (d *Detection) PublicPart() PublicPart {
	return PublicPart{Modality: d.Modality, Mode: d.Mode, Time: d.Time, Class: d.Class, Raw: d.Raw}
}

// leafSalt derives the salt of one Merkle leaf from the batch's salt, so that leaf salts need not be stored. Disclosing
// one leaf's salt reveals no other leaf's salt.
func (b *Batch) leafSalt(leaf int64) Hash {
	return HashOf(binary.BigEndian.AppendUint64(b.Salt[:len(b.Salt):len(b.Salt)], uint64(leaf)))
}

// tree returns the batch's Merkle tree (RFC 6962). Each detection has two leaves: first its PublicPart, then the whole
// detection.
func (b *Batch) tree() storedHashes {
	var t storedHashes
	for i := range b.Detections {
		d := &b.Detections[i]
		public := d.PublicPart()
		for j, part := range [...][]byte{Encode(&public), Encode(d)} {
			leaf := int64(2*i + j)
			t = append(t, mustReadTree(tlog.StoredHashes(leaf, Encode(saltedLeaf{Salt: b.leafSalt(leaf), Part: part}),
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

// mustReadTree returns v, or panics if err is not nil. Reading a tree from storedHashes never fails.
func mustReadTree[T any](v T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("treaty: tree of a batch: %v", err))
	}
	return v
}

// Root returns the root of the batch's Merkle tree, or zero for an empty batch. A seal commits to it, so that one
// detection can be disclosed without the others.
func (b *Batch) Root() Hash {
	if len(b.Detections) == 0 {
		return Hash{}
	}
	return Hash(mustReadTree(tlog.TreeHash(int64(2*len(b.Detections)), b.tree())))
}

// Open returns an Opening, the Merkle proof that discloses one detection. If `whole` is false, the proof discloses only
// the detection's PublicPart.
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
	for _, h := range mustReadTree(tlog.ProveRecord(int64(2*len(b.Detections)), o.leaf(), b.tree())) {
		o.Path = append(o.Path, Hash(h))
	}
	return o, nil
}

// leaf returns the index of the disclosed leaf in the batch's Merkle tree.
func (o *Opening) leaf() int64 {
	if o.Detection != nil {
		return 2*int64(o.Index) + 1
	}
	return 2 * int64(o.Index)
}

// CheckOpening returns an error unless the detection or PublicPart that o discloses is in the batch that s commits to.
func (s *Seal) CheckOpening(o *Opening) error {
	if s.Root.IsZero() {
		return fmt.Errorf("%w: this seal has no root to open single detections by", ErrMalformed)
	}
	if (o.Public == nil) == (o.Detection == nil) {
		return fmt.Errorf("%w: an opening must have either a detection or its public part", ErrMalformed)
	}
	if o.Index >= s.Count {
		return fmt.Errorf("%w: opening of detection %d, but the seal has only %d", ErrMalformed, o.Index, s.Count)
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
