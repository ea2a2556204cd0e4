package view

import (
	"cmp"

	"truceline/publish/pqcheckpoint"
	"truceline/treaty"
)

// Protection names the signatures that prove an entry.
type Protection string

// The kinds of protection.
const (
	// Ed25519Only means that too few nations have an ML-DSA-44 key in the accord.
	Ed25519Only Protection = "ed25519"
	// PostQuantumPending means that no checkpoint with post-quantum cosignatures covers the entry yet.
	PostQuantumPending Protection = "post-quantum-pending"
	// PostQuantum means that the entry also has a proof with a quorum's ML-DSA-44 cosignatures.
	PostQuantum Protection = "post-quantum"
)

// SetProtection sets the verdict's protection and the links to its post-quantum proof. hasKeys reports whether the
// accord lists enough ML-DSA-44 keys. `covered` is the size of the latest post-quantum checkpoint that the caller has
// verified.
func (v *Verdict) SetProtection(hasKeys bool, covered uint64) {
	v.Protection, v.Links.PostQuantumProof, v.Links.PostQuantumPolicy = Ed25519Only, "", ""
	switch {
	case hasKeys && v.Index < covered:
		v.Protection = PostQuantum
		v.Links.PostQuantumProof = "/v1/post-quantum/proof/" + v.ID.String()
		v.Links.PostQuantumPolicy = "/v1/post-quantum/policy"
	case hasKeys:
		v.Protection = PostQuantumPending
	}
}

// The reasons why a log has no checkpoint with post-quantum cosignatures.
const (
	ErrNoPostQuantumKeys = NotFoundError("this accord has no post-quantum proofs: it lists too few ML-DSA-44 keys")
	ErrNoPostQuantumNote = NotFoundError("no post-quantum checkpoint covers this yet: one follows each hourly count")
)

func (r *Reader) hasPostQuantumKeys() bool { return r.Notes != nil && r.Notes.Keys != nil }

// covered returns the size of the latest checkpoint with post-quantum cosignatures, or 0.
func (r *Reader) covered() uint64 {
	if r.Notes == nil {
		return 0
	}
	return r.Notes.Latest().Size
}

// PostQuantumPolicy returns the C2SP tlog-policy for verifying checkpoints with post-quantum cosignatures.
func (r *Reader) PostQuantumPolicy() ([]byte, error) {
	if !r.hasPostQuantumKeys() {
		return nil, ErrNoPostQuantumKeys
	}
	return r.Notes.Keys.Policy(), nil
}

// PostQuantumNote returns a checkpoint with post-quantum cosignatures: the last one of the day that begins at the given
// ledger time, or the latest one if `day` is 0.
func (r *Reader) PostQuantumNote(day treaty.Time) (note pqcheckpoint.Note, err error) {
	if !r.hasPostQuantumKeys() {
		return note, ErrNoPostQuantumKeys
	}
	if day != 0 {
		note, err = r.Notes.OfDay(day)
		if note.Size == 0 {
			err = cmp.Or(err, notFound("this node has no post-quantum checkpoint of %s", day.Date()))
		}
		return note, err
	}
	if note = r.Notes.Latest(); note.Size == 0 {
		return note, ErrNoPostQuantumNote
	}
	return note, nil
}

// PostQuantumProof returns the C2SP tlog-proof that an entry is included in the given post-quantum checkpoint.
func (r *Reader) PostQuantumProof(e Entry, note pqcheckpoint.Note) ([]byte, error) {
	if e.Index >= note.Size {
		return nil, ErrNoPostQuantumNote
	}
	path, err := r.Index.Log().ProveRecord(e.Index, note.Size)
	return treaty.FormatProof(e.Index, path, note.Text), err
}

// InclusionPath proves an entry under a checkpoint that the client already has.
type InclusionPath struct {
	Exercise bool     `json:"exercise"`
	Index    uint64   `json:"index"`
	Size     uint64   `json:"size"`
	Path     []string `json:"path"` // RFC 6962, in base64
}

// PostQuantumPath returns the inclusion proof of an entry in the Merkle tree of the given size. The size must not
// exceed that of the latest post-quantum checkpoint, and 0 stands for that checkpoint's size.
func (r *Reader) PostQuantumPath(e Entry, size uint64) (InclusionPath, error) {
	note, err := r.PostQuantumNote(0)
	size = cmp.Or(size, note.Size)
	if err != nil || size > note.Size || e.Index >= size {
		return InclusionPath{}, cmp.Or(err, error(ErrNoPostQuantumNote))
	}
	path, err := r.Index.Log().ProveRecord(e.Index, size)
	return InclusionPath{r.Accord().Exercise, e.Index, size, NewProvenRecord(e.Index, nil, path).Path}, err
}
