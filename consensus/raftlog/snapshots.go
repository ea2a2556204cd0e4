package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// MaxSnapshot bounds the size of a Raft snapshot, which here is one encoded certificate.
const MaxSnapshot = 8 << 10

// configurationIndex is the index of the only configuration entry, which lists the members.
const configurationIndex = 1

// Certified gives access to the node's certificates. Raft's goroutines call both methods.
type Certified interface {
	// Latest returns the highest certificate whose state this node holds, with the index and term of its last Raft
	// entry. ok is false before the first certificate.
	Latest() (index, term uint64, data []byte, ok bool)
	// Accept verifies that data is a certificate that ends with the given Raft entry. If it returns nil, it has stored
	// the certificate durably. Missing entries are fetched later, when Raft restores from data.
	Accept(index, term uint64, data []byte) error
}

// SnapshotsConfig holds the dependencies of Snapshots.
type SnapshotsConfig struct {
	Certified Certified
	// Configuration returns the members as a Raft configuration. A snapshot with another configuration is refused.
	Configuration func() raft.Configuration
	// Log is the Raft log, which is compared with each accepted certificate.
	Log *Store
	// OnDiverged is called if the log contradicts a certificate that was just accepted. The node must then reopen Raft
	// at that certificate, after Align or Wipe. OnDiverged runs on Raft's main goroutine, so it must not block.
	OnDiverged func(index uint64)
}

// Validate returns an error that lists every missing field.
func (c *SnapshotsConfig) Validate() error {
	var errs []error
	if c.Certified == nil {
		errs = append(errs, errors.New("the field Certified is missing"))
	}
	if c.Configuration == nil {
		errs = append(errs, errors.New("the field Configuration is missing"))
	}
	if c.Log == nil {
		errs = append(errs, errors.New("the field Log is missing"))
	}
	if c.OnDiverged == nil {
		errs = append(errs, errors.New("the field OnDiverged is missing"))
	}
	if len(errs) > 0 {
		return fmt.Errorf("raft snapshots: %w", errors.Join(errs...))
	}
	return nil
}

// Snapshots is a raft.SnapshotStore without storage of its own. It lists the node's latest certificate, and passes an
// incoming snapshot to Certified.Accept. A leader's snapshot therefore counts only if it is a valid certificate. A
// file-based store would let an invalid snapshot replace its last good snapshot, and the node could then not start
// again.
type Snapshots struct {
	cfg SnapshotsConfig

	mu sync.Mutex
	// `staged` holds the snapshot that was accepted from a peer, until Raft has restored from it. `listed` holds the
	// last result of List. Raft reads a snapshot's metadata and its bytes in separate calls, so Open must still find
	// these two snapshots after a newer certificate has arrived.
	staged, listed *snapshot
}

var _ raft.SnapshotStore = (*Snapshots)(nil)

type snapshot struct {
	id          string
	index, term uint64
	data        []byte
}

// NewSnapshots returns a snapshot store, or an error if cfg is incomplete.
func NewSnapshots(cfg SnapshotsConfig) (*Snapshots, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Snapshots{cfg: cfg}, nil
}

func snapshotID(index, term uint64) string { return fmt.Sprintf("certified-%d-%d", index, term) }

func (s *Snapshots) meta(p *snapshot) *raft.SnapshotMeta {
	return &raft.SnapshotMeta{
		Version: 1, ID: p.id, Index: p.index, Term: p.term, Size: int64(len(p.data)),
		Configuration: s.cfg.Configuration(), ConfigurationIndex: configurationIndex,
	}
}

// List returns the latest certificate as the only snapshot, or nothing before the first certificate.
func (s *Snapshots) List() ([]*raft.SnapshotMeta, error) {
	index, term, data, ok := s.cfg.Certified.Latest()
	if !ok {
		return nil, nil
	}
	if len(data) > MaxSnapshot {
		return nil, fmt.Errorf("raft snapshots: certificate of entry %d has %d bytes, the limit is %d", index,
			len(data), MaxSnapshot)
	}
	p := &snapshot{id: snapshotID(index, term), index: index, term: term, data: data}
	s.mu.Lock()
	s.listed = p
	s.mu.Unlock()
	return []*raft.SnapshotMeta{s.meta(p)}, nil
}

// Open returns the snapshot with the given id, which must be the last one that was accepted or listed.
func (s *Snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range []*snapshot{s.staged, s.listed} {
		if p != nil && p.id == id {
			return s.meta(p), &reader{Reader: bytes.NewReader(p.data), store: s, source: p}, nil
		}
	}
	return nil, nil, fmt.Errorf("raft snapshots: %s is not the latest certified point any more", id)
}

// reader reads a snapshot. If the snapshot came from a peer, closing the reader releases the copy in Snapshots.staged.
type reader struct {
	*bytes.Reader
	store  *Snapshots
	source *snapshot
}

func (r *reader) Close() error {
	r.store.mu.Lock()
	defer r.store.mu.Unlock()
	if r.store.staged == r.source {
		r.store.staged = nil
	}
	return nil
}

// Create returns a sink for a certificate from a peer. Raft never calls Create for periodic snapshots of its own,
// because those are disabled.
func (s *Snapshots) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration,
	configIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	if version != 1 || index == 0 || term == 0 || configIndex != configurationIndex {
		return nil, fmt.Errorf("raft snapshots: version %d, index %d, term %d, configuration at %d: not of this network",
			version, index, term, configIndex)
	}
	if !bytes.Equal(raft.EncodeConfiguration(configuration), raft.EncodeConfiguration(s.cfg.Configuration())) {
		return nil, errors.New("raft snapshots: refused: its configuration is not the roster")
	}
	return &sink{store: s, index: index, term: term}, nil
}

// sink buffers an incoming snapshot of at most MaxSnapshot bytes.
type sink struct {
	store       *Snapshots
	index, term uint64
	data        []byte
	done        bool
}

// ID returns the snapshot's id.
func (k *sink) ID() string { return snapshotID(k.index, k.term) }

// Write appends p to the snapshot. It fails if the total would exceed MaxSnapshot.
func (k *sink) Write(p []byte) (int, error) {
	if k.done || len(k.data)+len(p) > MaxSnapshot {
		return 0, fmt.Errorf("raft snapshots: more than %d bytes", MaxSnapshot)
	}
	k.data = append(k.data, p...)
	return len(p), nil
}

// Cancel discards the snapshot.
func (k *sink) Cancel() error {
	k.done, k.data = true, nil
	return nil
}

// Close passes the certificate to Certified.Accept. Only if that succeeds can Raft restore from the snapshot.
func (k *sink) Close() error {
	if k.done {
		return errors.New("raft snapshots: the sink is already closed")
	}
	k.done = true
	s := k.store
	if err := s.cfg.Certified.Accept(k.index, k.term, k.data); err != nil {
		return fmt.Errorf("raft snapshots: certificate for entry %d refused: %w", k.index, err)
	}
	s.mu.Lock()
	s.staged = &snapshot{id: k.ID(), index: k.index, term: k.term, data: k.data}
	s.mu.Unlock()
	if _, last := s.cfg.Log.bounds(); last >= k.index && !s.cfg.Log.agrees(k.index, k.term) {
		s.cfg.OnDiverged(k.index)
	}
	return nil
}
