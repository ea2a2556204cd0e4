package treaty

import (
	"errors"
	"fmt"
	"slices"
)

// Exhibit shows one recording behind a finding to whom its nation chooses, and nothing of its other recordings where
// the accord's seals have roots. It proves that the recording is what the nation sealed then, and that others rested
// their findings on it; not that the sensor told the truth.
type Exhibit struct {
	Seal  []byte `cbor:"1,keyasint"` // the record, as it is in the ledger
	Proof []byte `cbor:"2,keyasint"` // its C2SP tlog-proof: the checkpoint there shows by when the ledger had it
	// Opening is the detection. Where seals have no roots, it is the one of Index in Batch.
	Opening *Opening `cbor:"3,keyasint,omitempty"`
	Batch   []byte   `cbor:"4,keyasint,omitempty"`
	Index   uint32   `cbor:"5,keyasint"`
	// Cited are attestations of other nations that rest on this detection.
	Cited [][]byte `cbor:"6,keyasint"`
	// Message is what the sensor sent, with its sound or pictures; absent for the public.
	Message   []byte `cbor:"7,keyasint,omitempty"`
	MediaType string `cbor:"8,keyasint,omitempty"`
}

// MaxExhibit bounds an exhibit: a batch, a message and attestations of all nations.
const MaxExhibit = MaxBatch + 1<<20 + MaxNations*MaxRecord

// Exhibited is what an exhibit proves.
type Exhibited struct {
	Nation Nation `json:"nation"`
	Window Window `json:"window"`
	// Exactly one of Detection and Public is set.
	Detection *Detection  `json:"detection,omitempty"`
	Public    *PublicPart `json:"public,omitempty"`
	// Index is the seal's in the ledger, Size the size of the checkpoint that its proof leads to.
	Index uint64 `json:"index"`
	Size  uint64 `json:"checkpoint_size"`
	// Incidents are those that others judged by it, and By who did.
	Incidents []Hash   `json:"incidents"`
	By        []Nation `json:"cited_by"`
	MediaType string   `json:"media_type,omitempty"`
	Message   []byte   `json:"-"`
}

// OpenExhibit checks an exhibit, offline. An adapter's message is not the recording itself, but names it: read makes a
// detection of such a message; without it (nil) only recordings themselves are believed.
func (n *Network) OpenExhibit(raw []byte, read func(message []byte) (Detection, error)) (*Exhibited, error) {
	x := new(Exhibit)
	if err := Decode(raw, MaxExhibit, x); err != nil {
		return nil, fmt.Errorf("exhibit: %w", err)
	}
	r, err := n.ParseRecord(x.Seal)
	if err == nil {
		err = n.Verify(r.Signed)
	}
	if err != nil || r.Seal == nil {
		return nil, fmt.Errorf("%w: exhibit: there is no seal in it (%w)", ErrMalformed, err)
	}
	out := &Exhibited{Nation: r.Nation, Window: r.Seal.Window, Incidents: []Hash{}, By: []Nation{}}
	if out.Size, out.Index, err = VerifyEntry(x.Seal, x.Proof, n.ledger.Policy()); err != nil {
		return nil, err
	}
	if err := x.shown(n, r, out, read); err != nil {
		return nil, err
	}
	for _, c := range x.Cited {
		a, err := n.ParseRecord(c)
		if err == nil {
			err = n.Verify(a.Signed)
		}
		if err != nil || a.Attestation == nil || a.Nation == r.Nation ||
			!a.Attestation.Assessment.Cites.Has(Ref{Seal: r.ID, Index: x.Index}) {
			return nil, fmt.Errorf("%w: exhibit: an attestation in it does not rest on this recording",
				errors.Join(ErrMalformed, err))
		}
		out.By, out.Incidents = append(out.By, a.Nation), append(out.Incidents, a.Attestation.Incident)
	}
	slices.Sort(out.By)
	slices.SortFunc(out.Incidents, CompareHash)
	out.By, out.Incidents = slices.Compact(out.By), slices.Compact(out.Incidents)
	return out, nil
}

// shown checks what an exhibit shows of the detection against its seal.
func (x *Exhibit) shown(n *Network, r *Record, out *Exhibited, read func([]byte) (Detection, error)) error {
	switch {
	case x.Opening != nil && x.Batch == nil && x.Opening.Index == x.Index:
		if err := r.Seal.CheckOpening(x.Opening); err != nil {
			return err
		}
		out.Detection, out.Public = x.Opening.Detection, x.Opening.Public
	case x.Opening == nil:
		b, err := DecodeBatch(x.Batch)
		if err != nil || HashOf(x.Batch) != r.Seal.Digest || b.Accord != n.Digest || int(x.Index) >= len(b.Detections) {
			return fmt.Errorf("%w: exhibit: its batch is not the one that was sealed", errors.Join(ErrMalformed, err))
		}
		out.Detection = &b.Detections[x.Index]
	default:
		return fmt.Errorf("%w: exhibit: it shows two things", ErrMalformed)
	}
	if x.Message == nil {
		return nil
	}
	if out.Detection == nil || !x.sent(out.Detection, read) {
		return fmt.Errorf("%w: exhibit: the message is not the one that the detection was read from", ErrMalformed)
	}
	out.Message, out.MediaType = x.Message, x.MediaType
	return nil
}

// sent reports whether a detection was read from the message.
func (x *Exhibit) sent(d *Detection, read func([]byte) (Detection, error)) bool {
	if HashOf(x.Message) == d.Raw {
		return true
	}
	if read == nil {
		return false
	}
	told, err := read(x.Message)
	return err == nil && d.SealedFrom(&told)
}
