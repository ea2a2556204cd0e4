package postquantum

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// VerifyEntry checks an entry's post-quantum proof: a C2SP tlog-proof whose checkpoint is a note of this log, as
// treaty.FormatProof writes it. It returns the checkpoint and the entry's index.
func (l *Log) VerifyEntry(entry, proof []byte) (*Checkpoint, uint64, error) {
	index, path, note, err := splitProof(proof)
	if err != nil {
		return nil, 0, err
	}
	c, err := l.VerifyNote(note)
	if err != nil {
		return nil, 0, err
	}
	err = tlog.CheckRecord(path, int64(c.Size), tlog.Hash(c.Root), int64(index), tlog.RecordHash(entry))
	if err != nil {
		return nil, 0, fmt.Errorf("%w: the entry is not in the log that the ML-DSA-44 cosignatures cover",
			treaty.ErrNotFinal)
	}
	return c, index, nil
}

// splitProof parses a tlog-proof strictly. It verifies nothing.
func splitProof(proof []byte) (index uint64, path tlog.RecordProof, note []byte, err error) {
	if len(proof) > MaxProof {
		return 0, nil, nil, fmt.Errorf("%w: post-quantum proof of %d bytes, at most %d", treaty.ErrTooLarge,
			len(proof), MaxProof)
	}
	head, note, _ := bytes.Cut(proof, []byte("\n\n"))
	if lines := strings.Split(string(head), "\n"); len(lines) >= 2 {
		// Errors show in the comparison below.
		index, _ = strconv.ParseUint(strings.TrimPrefix(lines[1], "index "), 10, 62)
		for _, line := range lines[2:] {
			h, _ := tlog.ParseHash(line)
			path = append(path, h)
		}
	}
	if !bytes.Equal(treaty.FormatProof(index, path, note), proof) {
		return 0, nil, nil, fmt.Errorf("%w: the post-quantum proof is not a C2SP tlog-proof", treaty.ErrMalformed)
	}
	return index, path, note, nil
}
