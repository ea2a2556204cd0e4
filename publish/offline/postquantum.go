package offline

import (
	"bytes"
	"cmp"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"truceline/internal/durable"
	"truceline/internal/postquantum"
	"truceline/treaty"
)

// Post-quantum proofs are stored as separate files, because released programs reject any addition to a proof or a link.
const (
	// PostQuantumSuffix is appended to a file's name to name its post-quantum proof.
	PostQuantumSuffix = ".post-quantum"
	// PostQuantumFile is the name of the post-quantum proof in an exported folder.
	PostQuantumFile = "checkpoint" + PostQuantumSuffix
)

// ErrUnprotected means that a result rests on Ed25519 signatures alone.
var ErrUnprotected = errors.New("no post-quantum proof")

// Protection reports whether a result has a post-quantum proof, and so remains valid even if Ed25519 is broken.
type Protection struct {
	Protected bool   `json:"protected"`
	Reason    string `json:"reason,omitempty"` // why Protected is false
	// Checkpoint is the size of the checkpoint with the ML-DSA-44 cosignatures. Signers is the number of nations that
	// cosigned it, and Signed is the time of signing.
	Checkpoint uint64 `json:"checkpoint_size,omitempty"`
	Signers    int    `json:"signers,omitempty"`
	Signed     string `json:"signed,omitempty"`
	index      uint64 // the entry's ledger index, set by ProtectEntry
}

// Unprotected returns a Protection that reports no post-quantum proof, with the formatted reason.
func Unprotected(format string, args ...any) *Protection {
	return &Protection{Reason: fmt.Sprintf(format, args...)}
}

// ProtectedBy returns the Protection that a verified post-quantum checkpoint gives.
func ProtectedBy(c *postquantum.Checkpoint) *Protection {
	return &Protection{Protected: true, Checkpoint: c.Size, Signers: c.Signers, Signed: c.Signed.Format(time.RFC3339)}
}

// Err returns ErrUnprotected with the reason, or nil.
func (p *Protection) Err() error {
	if p.Protected {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrUnprotected, p.Reason)
}

// String returns "yes" with the signers and the time, or "no" with the reason.
func (p *Protection) String() string {
	if !p.Protected {
		return "no: " + p.Reason
	}
	return fmt.Sprintf("yes: %d nations signed with ML-DSA-44 at %s", p.Signers, p.Signed)
}

// noProof is the reason given when the accord has ML-DSA-44 keys but the export has no post-quantum proof.
const noProof = "the export has none; export it again after the next hourly count"

// withLog calls `check` with the ML-DSA-44 keys of a log, unless the accord has too few.
func withLog(net *treaty.Network, check func(*postquantum.Log) (*Protection, error)) (*Protection, error) {
	log, err := postquantum.NewLog(net)
	if errors.Is(err, postquantum.ErrNoKeys) {
		return Unprotected("accord %s has too few ML-DSA-44 keys", net.Digest.Short()), nil
	} else if err != nil {
		return nil, err
	}
	p, err := check(log)
	if err != nil {
		return nil, fmt.Errorf("the post-quantum proof: %w", err)
	}
	return p, nil
}

// ProtectEntry finds the post-quantum proof of `entry` among `proofs`, and verifies it under `net`. If there is none,
// it returns an unprotected result, not an error.
func ProtectEntry(net *treaty.Network, entry []byte, proofs ...[]byte) (*Protection, error) {
	var proof []byte
	if i := slices.IndexFunc(proofs, func(p []byte) bool { return postquantum.IsAbout(entry, p) }); i >= 0 {
		proof = proofs[i]
	}
	return withLog(net.LogOf(proof), func(log *postquantum.Log) (*Protection, error) {
		if proof == nil {
			return Unprotected(noProof), nil
		}
		c, index, err := log.VerifyEntry(entry, proof)
		if err != nil {
			return nil, err
		}
		p := ProtectedBy(c)
		p.index = index
		return p, nil
	})
}

// ProtectTree verifies a consistency proof between an ordinary checkpoint and a checkpoint with ML-DSA-44 cosignatures.
// The result is protected if the ML-DSA-44 checkpoint covers all entries whose index is less than `end`. The proof may
// be nil.
func ProtectTree(net *treaty.Network, checkpoint []byte, end uint64, proof []byte) (*Protection, error) {
	return withLog(net.LogOf(checkpoint), func(log *postquantum.Log) (*Protection, error) {
		if proof == nil {
			return Unprotected(noProof), nil
		}
		tree, err := postquantum.PeekTree(checkpoint)
		if err != nil {
			return nil, err
		}
		c, err := log.VerifyTree(tree, proof)
		if err != nil {
			return nil, err
		}
		if end > c.Size {
			return Unprotected("its latest entries are newer than the ML-DSA-44 cosignatures; " +
				"the next hourly count covers them"), nil
		}
		return ProtectedBy(c), nil
	})
}

// CheckpointOf returns the cosigned checkpoint in a proof.
func CheckpointOf(proof []byte) []byte {
	_, checkpoint, _ := bytes.Cut(proof, []byte("\n\n"))
	return checkpoint
}

// Protect verifies the post-quantum proofs of the links in a chain of accords. Without those proofs, an attacker who
// breaks Ed25519 could forge the last accord, including its ML-DSA-44 keys. Protect records the results in h.Steps. It
// returns the Protection of the first link that lacks a proof, or nil.
func (h *History) Protect(links []*treaty.Link, proofs [][]byte) (gap *Protection, err error) {
	for i := 1; i < len(h.nets) && !h.Steps[i].Earlier; i++ { // a digest needs no such proof
		before, next := h.nets[i-1], h.nets[i]
		p := Unprotected("only the governments' Ed25519 signatures name that accord: compare its own fingerprint")
		for _, l := range links {
			if s, err := before.ParseSuccessor(l.Entry); err != nil || s.Accord != next.Digest || p.Protected {
				continue
			}
			if p, err = ProtectEntry(before, l.Entry, proofs...); err != nil {
				return nil, fmt.Errorf("the link to accord %s: %w", next.Digest.Short(), err)
			}
			if p.Reason == noProof {
				p.Reason = "it has no file LINK" + PostQuantumSuffix + " beside it; accord history --next writes one"
			}
		}
		if h.Steps[i].PostQuantum = p; !p.Protected {
			gap = cmp.Or(gap, Unprotected("the link to accord %s: %s", next.Digest.Short(), p.Reason))
		}
	}
	return gap, nil
}

// RestOnPostQuantum makes v report only what the post-quantum proof shows. It replaces the signers, the signing time
// and the ledger position, which came from the Ed25519 cosignatures.
func (v *Verified) RestOnPostQuantum() {
	p := v.PostQuantum
	if v.Signers, v.Signed = p.Signers, p.Signed; v.AnchoredBy.IsZero() {
		v.Index, v.Checkpoint = p.index, p.Checkpoint
	}
}

// protect checks the post-quantum proof of an exported consultation that is otherwise verified. `before` is the result
// for the previous accord's consultation, or nil.
func (d *Dossier) protect(net *treaty.Network, before *Consulted) (*Protection, error) {
	p, err := ProtectTree(net, d.Checkpoint, d.end(), d.PostQuantum)
	if err == nil && p.Protected && before != nil && !before.PostQuantum.Protected {
		p = Unprotected("the consultation under the previous accord: %s", before.PostQuantum.Reason)
	}
	return p, err
}

// end returns the ledger index after the last entry on which the result of verifying d depends. d must be verified
// already.
func (d *Dossier) end() (end uint64) {
	if d.round != nil {
		return d.round.end
	}
	all := slices.Concat(d.Answers, d.Related, d.Harm, d.Inquiries, d.Determinations)
	for _, t := range d.Entries {
		all = append(all, t.Proven) // t.Verdicts precede t in the ledger, so they cannot be last
	}
	if d.Other != nil {
		all = append(all, *d.Other)
	}
	if d.Period != nil {
		all = slices.Concat(all, d.Period.Harm, d.Period.Replies)
	}
	if c := d.Complete; c != nil {
		count, _ := IndexOf(c.Until.Proof)
		end = count + 1
		for i, e := range c.After {
			if treaty.IsVerdict(e) || treaty.IsConsultation(e) || treaty.IsInquiry(e) {
				end = count + uint64(i) + 2
			}
		}
	}
	for _, p := range all {
		index, _ := IndexOf(p.Proof)
		end = max(end, index+1)
	}
	return end
}

// RestOnPostQuantum makes v report only what the post-quantum proof shows. In particular, it lowers v.Signed, the time
// up to which no entry is missing, to the time of the export's last hourly count (see Completeness). The reason is that
// an attacker who breaks Ed25519 could drop the entries after that count, and forge any signing time.
func (v *Consulted) RestOnPostQuantum() {
	at := v.LastEntry
	if r := v.dossier.round; r != nil && r.counted != 0 {
		at = r.counted
	} else if p := v.dossier.Complete; p != nil {
		if count, err := v.Net.ParseHourlyCount(p.Until.Entry); err == nil {
			at = count.LedgerTime
		}
	}
	v.Signers, v.Signed = v.PostQuantum.Signers, time.Unix(0, int64(at)).UTC().Format(time.RFC3339)
	if v.Before != nil {
		before := *v.Before
		before.RestOnPostQuantum()
		v.Before = &before
	}
}

// ReadPostQuantum reads a post-quantum proof from a file, and undoes harmless changes such as converted line endings.
// It returns nil if the file does not exist.
func ReadPostQuantum(path string) ([]byte, error) {
	b, err := durable.ReadFile(path, 3*postquantum.MaxProof) // an editor may have saved it as UTF-16
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return Restore(b), err
}

// postQuantumType is the PEM type of the extra blocks with post-quantum proofs in a packed verdict.
const postQuantumType = "TRUCELINE POST-QUANTUM PROOF"

// PackPostQuantum returns the PEM block for a post-quantum proof, to be appended to a packed verdict. It returns nil if
// proof is nil.
func PackPostQuantum(proof []byte) []byte {
	if proof == nil {
		return nil
	}
	return pem.EncodeToMemory(&pem.Block{Type: postQuantumType, Bytes: proof})
}

// UnpackPostQuantum returns the post-quantum proofs in a packed verdict.
func UnpackPostQuantum(b []byte) (proofs [][]byte) {
	for block, rest := pem.Decode(packedText(b)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == postQuantumType {
			proofs = append(proofs, block.Bytes)
		}
	}
	return proofs
}

// IsPostQuantum reports whether b is an inclusion proof with ML-DSA-44 cosignatures, which it recognizes by their long
// lines. b must have passed through Restore.
func IsPostQuantum(b []byte) bool {
	const longestEd25519Line = 512
	return bytes.HasPrefix(b, []byte(proofHeader)) &&
		slices.ContainsFunc(bytes.Split(b, []byte("\n")), func(l []byte) bool { return len(l) > longestEd25519Line })
}
