package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/postquantum"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Paths of the latest checkpoint with ML-DSA-44 cosignatures, and of its policy. A node serves the same paths.
const (
	PostQuantumPath       = "v1/post-quantum/checkpoint"
	PostQuantumPolicyPath = "v1/post-quantum/policy"
)

// protector checks a ledger against its post-quantum checkpoint (the one with ML-DSA-44 cosignatures) while the entries
// are read.
type protector struct {
	log        *postquantum.Log // nil if the accord lists too few ML-DSA-44 keys
	note       []byte
	checkpoint *postquantum.Checkpoint // nil if the ledger has no post-quantum checkpoint
	result     *offline.Protection
	covered    *Summary // summary of the entries under the checkpoint; nil until all are read
}

// newProtector returns a protector for the log of `net`. It verifies `note`, that log's signed post-quantum checkpoint,
// which may be nil.
func newProtector(net *treaty.Network, note []byte) (*protector, error) {
	log, err := postquantum.NewLog(net)
	switch {
	case errors.Is(err, postquantum.ErrNoKeys):
		return &protector{result: offline.Unprotected("the accord has too few ML-DSA-44 keys")}, nil
	case err != nil:
		return nil, err
	case note == nil:
		return &protector{log: log, result: offline.Unprotected("there is none before the first hourly count, " +
			"or from a program older than version 1.2")}, nil
	}
	c, err := log.VerifyNote(note)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrWrong, PostQuantumPath, err)
	}
	return &protector{
		log: log, note: note, checkpoint: c,
		result: offline.Unprotected("the ML-DSA-44 cosignatures are of a longer ledger than this one"),
	}, nil
}

// fetchNote returns a source's post-quantum checkpoint. It returns nil on any error, because a ledger is valid without
// one.
func fetchNote(ctx context.Context, from Source) []byte {
	note, err := from(ctx, PostQuantumPath, 2*postquantum.MaxNote) // allow for CRLF line endings
	if note = offline.Restore(note); err == nil {
		// Check that the response is a checkpoint, because some web servers answer every path with an HTML page.
		_, err = postquantum.PeekTree(note)
	}
	if err != nil {
		return nil
	}
	return note
}

// afterEntry must be called after each entry, with the summary and tree so far. When the tree reaches the size of the
// post-quantum checkpoint, it compares their roots.
func (p *protector) afterEntry(s *Summary, t *tree) error {
	if p.checkpoint == nil || uint64(s.Entries) != p.checkpoint.Size {
		return nil
	}
	if t.root() != tlog.Hash(p.checkpoint.Root) {
		return fmt.Errorf("%w: its first %d entries differ from those that the ML-DSA-44 cosignatures cover", ErrWrong,
			s.Entries)
	}
	p.result, p.covered = offline.ProtectedBy(p.checkpoint), new(*s)
	p.covered.Verdicts, p.covered.Records = maps.Clone(s.Verdicts), maps.Clone(s.Records)
	p.covered.Signed, p.covered.PostQuantum = p.result.Signed, p.result
	return nil
}

// save writes the post-quantum policy (the nations' ML-DSA-44 keys and the quorum) to dir. It also writes the
// post-quantum checkpoint, if all entries that the checkpoint covers have been read.
func (p *protector) save(dir string) error {
	if p.log == nil {
		return nil
	}
	err := write(dir, PostQuantumPolicyPath, p.log.Policy())
	if err == nil && p.covered != nil {
		err = write(dir, PostQuantumPath, p.note)
	}
	return err
}
