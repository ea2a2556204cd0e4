package postquantum

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Two kinds of proof show that data is covered by a checkpoint with ML-DSA-44 cosignatures. An entry proof covers one
// entry, and is a C2SP tlog-proof. A tree proof covers all entries under a checkpoint that has only the ordinary
// Ed25519 cosignatures. A tree proof is an RFC 6962 consistency proof, in the format of a C2SP tlog-witness request.

// proofFile is a parsed but unverified proof, either of one entry or of a whole Merkle tree.
type proofFile struct {
	number uint64 // the entry's index, or the tree's size
	hashes []tlog.Hash
	note   []byte
	tree   tlog.Tree // the size and root that the cosigned checkpoint states
}

func formatEntryProof(index uint64, path []tlog.Hash, note []byte) []byte {
	return treaty.FormatProof(index, path, note)
}

// FormatTreeProof returns a proof that links the Merkle tree of the given size to the cosigned checkpoint in note. The
// given hashes must prove that the smaller of the two trees is a prefix of the larger.
func FormatTreeProof(size uint64, hashes []tlog.Hash, note []byte) []byte {
	b := fmt.Appendf(nil, "old %d\n", size)
	for _, h := range hashes {
		b = fmt.Appendf(b, "%s\n", h)
	}
	return append(append(b, '\n'), note...)
}

// parseProof parses a proof, and accepts only the exact bytes that `format` would write. numberLine is the index of the
// line that ends with the proof's number: the entry's index, or the tree's size.
func parseProof(b []byte, numberLine int, format func(uint64, []tlog.Hash, []byte) []byte) (p proofFile, err error) {
	if len(b) > MaxProof {
		return p, fmt.Errorf("%w: post-quantum proof of %d bytes, at most %d", treaty.ErrTooLarge, len(b), MaxProof)
	}
	head, note, _ := bytes.Cut(b, []byte("\n\n"))
	if lines := strings.Split(string(head), "\n"); len(lines) > numberLine {
		// Parse errors are ignored here, because the comparison below detects them.
		_, number, _ := strings.Cut(lines[numberLine], " ")
		p.number, _ = strconv.ParseUint(number, 10, 62)
		for _, line := range lines[numberLine+1:] {
			h, _ := tlog.ParseHash(line)
			p.hashes = append(p.hashes, h)
		}
	}
	p.note = note
	if p.tree, err = PeekTree(note); err != nil || !bytes.Equal(format(p.number, p.hashes, note), b) {
		return p, fmt.Errorf("%w: this is not a post-quantum proof of the expected kind, or it was changed",
			treaty.ErrMalformed)
	}
	return p, nil
}

// PeekTree returns the size and root in any cosigned checkpoint. It verifies nothing.
func PeekTree(note []byte) (tlog.Tree, error) {
	text, _, _ := bytes.Cut(note, []byte("\n\n"))
	c, err := torchwood.ParseCheckpoint(string(text) + "\n")
	if err != nil || c.N == 0 || c.N > 1<<62 {
		return tlog.Tree{}, fmt.Errorf("%w: this is not a checkpoint", treaty.ErrMalformed)
	}
	return c.Tree, nil
}

func parseEntryProof(entry, proof []byte) (proofFile, error) {
	p, err := parseProof(proof, 1, formatEntryProof)
	if err == nil && tlog.CheckRecord(p.hashes, p.tree.N, p.tree.Hash, int64(p.number), tlog.RecordHash(entry)) != nil {
		err = fmt.Errorf("%w: the entry is not in the log that the ML-DSA-44 cosignatures cover", treaty.ErrNotFinal)
	}
	return p, err
}

// IsAbout reports whether a proof's hashes lead from the given entry to the checkpoint in the proof. It verifies no
// signature.
func IsAbout(entry, proof []byte) bool {
	_, err := parseEntryProof(entry, proof)
	return err == nil
}

// VerifyEntry checks an entry's proof, as written by treaty.FormatProof with a cosigned checkpoint of this log. It
// returns the checkpoint and the entry's index.
func (l *Log) VerifyEntry(entry, proof []byte) (*Checkpoint, uint64, error) {
	p, err := parseEntryProof(entry, proof)
	if err != nil {
		return nil, 0, err
	}
	c, err := l.VerifyNote(p.note)
	return c, p.number, err
}

// VerifyTree checks a proof from FormatTreeProof for the given Merkle tree. The returned checkpoint may be smaller than
// that tree, and protects only the entries below its own size.
func (l *Log) VerifyTree(tree tlog.Tree, proof []byte) (*Checkpoint, error) {
	p, err := parseProof(proof, 0, FormatTreeProof)
	if err != nil {
		return nil, err
	}
	small, large := tree, p.tree
	if small.N > large.N {
		small, large = large, small
	}
	if p.number != uint64(tree.N) || large.N > 1<<62 ||
		tlog.CheckTree(p.hashes, large.N, large.Hash, small.N, small.Hash) != nil {
		return nil, fmt.Errorf("%w: the checkpoint is not of the log that the ML-DSA-44 cosignatures cover",
			treaty.ErrNotFinal)
	}
	return l.VerifyNote(p.note)
}
