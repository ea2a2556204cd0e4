package treaty

import (
	"errors"
	"fmt"
	"slices"
)

// Exhibit is a file with which a nation discloses one sensor recording behind a finding. It is unrelated to the
// exhibits of an inquiry (InquiryExhibit). It proves that the nation sealed the recording, and that other nations cited
// it. It does not prove that the sensor was truthful.
//
// If the accord's seals have Merkle roots (Policy.SealsHaveRoots), the file reveals none of the nation's other
// recordings.
type Exhibit struct {
	Seal  []byte `cbor:"1,keyasint"` // the seal's record, as it is in the ledger
	Proof []byte `cbor:"2,keyasint"` // the seal's C2SP tlog-proof, whose checkpoint shows by when it was sealed
	// Opening discloses the detection with a Merkle proof. If the accord's seals have no Merkle roots, Batch holds the
	// whole batch instead, and Index selects the detection in it.
	Opening *Opening `cbor:"3,keyasint,omitempty"`
	Batch   []byte   `cbor:"4,keyasint,omitempty"`
	Index   uint32   `cbor:"5,keyasint"`
	// Cited are attestations of other nations that rest on this detection.
	Cited [][]byte `cbor:"6,keyasint"`
	// Message is the sensor's raw message, with its audio or images. An exhibit for the public omits it.
	Message   []byte `cbor:"7,keyasint,omitempty"`
	MediaType string `cbor:"8,keyasint,omitempty"`
}

// MaxExhibit bounds an exhibit: a batch, a message and attestations of all nations.
const MaxExhibit = MaxBatch + 1<<20 + MaxNations*MaxRecord

// Exhibited holds the facts that a verified Exhibit proves.
type Exhibited struct {
	Nation Nation `json:"nation"`
	Window Window `json:"window"`
	// Exactly one of Detection and Public is set.
	Detection *Detection  `json:"detection,omitempty"`
	Public    *PublicPart `json:"public,omitempty"`
	// Index is the seal's index in the ledger, and Size the size of the checkpoint in its proof.
	Index uint64 `json:"index"`
	Size  uint64 `json:"checkpoint_size"`
	// Incidents are the incidents whose attestations cite the detection. By lists the nations that signed those
	// attestations.
	Incidents []Hash   `json:"incidents"`
	By        []Nation `json:"cited_by"`
	MediaType string   `json:"media_type,omitempty"`
	Message   []byte   `json:"-"`
}

// OpenExhibit verifies an Exhibit (a disclosed sensor recording) offline. Exhibit.Message is either the recording
// itself, or a message from a sensor's adapter that only refers to the recording. The callback `read` decodes an
// adapter's message. If the callback is nil, only the recording itself is accepted.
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
	if err := x.checkDetection(n, r, out, read); err != nil {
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

// checkDetection verifies the exhibit's detection and raw message against the seal r, and copies both into `out`.
func (x *Exhibit) checkDetection(n *Network, r *Record, out *Exhibited, read func([]byte) (Detection, error)) error {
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
		return fmt.Errorf("%w: exhibit: it has an opening together with a batch or another index", ErrMalformed)
	}
	if x.Message == nil {
		return nil
	}
	if out.Detection == nil || !x.isSourceOf(out.Detection, read) {
		return fmt.Errorf("%w: exhibit: the message is not the one that the detection was read from", ErrMalformed)
	}
	out.Message, out.MediaType = x.Message, x.MediaType
	return nil
}

// isSourceOf reports whether d was decoded from the exhibit's message.
func (x *Exhibit) isSourceOf(d *Detection, read func([]byte) (Detection, error)) bool {
	if HashOf(x.Message) == d.Raw {
		return true
	}
	if read == nil {
		return false
	}
	decoded, err := read(x.Message)
	return err == nil && d.SealedFrom(&decoded)
}
