// Package doublesign lets a node ask its peers what it last signed, and whether another node uses its keys. A node
// with a stale disk thereby learns that it must not sign.
package doublesign

import (
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"truceline/consensus/finality"
	"truceline/treaty"
)

// Instance is a random identifier of one start of a node. It distinguishes machines that share keys or a copied disk.
type Instance [16]byte

// OtherInstances is a peer's report of whether other processes with the caller's keys (instances) are running.
type OtherInstances uint8

// The values of OtherInstances are part of the wire format.
const (
	NoOtherInstance     OtherInstances = iota
	OtherInstanceRecent                // another instance called recently, and may have stopped since
	OlderInstanceRuns                  // an instance that started before the caller is still active
	NewerInstanceRuns                  // an instance that started after the caller is active
)

const (
	// PollInterval is how often a node queries its peers.
	PollInterval = 3 * time.Second
	// instanceTimeout is how long a process of a peer counts as running after its last request.
	instanceTimeout = 7 * time.Second
)

// Memory holds each peer's latest signed statements, and the processes (instances) that have recently used its keys. It
// is not stored on disk. It is safe for concurrent use.
type Memory struct {
	started       time.Time
	mu            sync.Mutex
	votes         map[treaty.Nation]*[3]signedStatement // each nation's latest prepare vote, commit vote and round change
	lastRecords   map[treaty.Nation]signedRecord        // each nation's record with the highest sequence number
	instances     map[treaty.Nation][]*instanceSeen
	backupAskedAt time.Time // when a node in backup mode last sent a request
}

type signedRecord struct {
	seq uint64
	raw []byte
}

type signedStatement struct {
	height, round uint64
	raw           []byte
}

// instanceSeen tracks the requests of one instance.
type instanceSeen struct {
	id                    Instance
	firstHeard, lastHeard time.Time
	// aliveAt is a time at which the instance was certainly running. Each reply carries a token with the reply's time,
	// and the instance echoes that token in its next request. aliveAt is the time in the last echoed token. Unlike
	// lastHeard, it cannot be advanced by a request that was delayed in transit.
	aliveAt      time.Time
	olderHeardAt time.Time // when an older instance last proved that it runs at the same time as this one
}

// maxInstances bounds the instances tracked for each nation.
const maxInstances = 4

// New returns an empty Memory.
func New() *Memory {
	return &Memory{
		started: time.Now(), votes: map[treaty.Nation]*[3]signedStatement{},
		lastRecords: map[treaty.Nation]signedRecord{}, instances: map[treaty.Nation][]*instanceSeen{},
	}
}

// RememberStatement keeps a verified vote or round change if it is the signer's latest of that kind.
func (m *Memory) RememberStatement(o *finality.Opened) {
	kind := 2
	switch o.Type {
	case treaty.TypeVote:
		kind = int(o.Step) - int(treaty.StepPrepare)
	case treaty.TypeRoundChange:
	default:
		return
	}
	if kind < 0 || kind > 2 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	k := o.Signed.Header.Claims.Issuer
	if m.votes[k] == nil {
		m.votes[k] = new([3]signedStatement)
	}
	if s := &m.votes[k][kind]; o.Height > s.height || o.Height == s.height && o.Round >= s.round {
		*s = signedStatement{o.Height, o.Round, o.Signed.Raw}
	}
}

// RememberRecord keeps a verified record if it has its author's highest sequence number.
func (m *Memory) RememberRecord(r *treaty.Record) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if old := m.lastRecords[r.Nation]; old.raw == nil || r.Seq > old.seq {
		m.lastRecords[r.Nation] = signedRecord{r.Seq, r.Raw()}
	}
}

// Mode tells whether a node is starting, in backup mode or signing. A request ends with the caller's Mode as one byte.
// For the mode Starting, that byte is omitted.
type Mode byte

// The values of Mode are part of the wire format.
const (
	Starting Mode = iota
	Backup
	// Signing is the mode of a node that votes. Such a node asks only whether other instances use its keys, so the
	// replies need not carry a certificate.
	Signing
)

// BackupNodeWaits reports whether a peer is in backup mode, and needs new certificates to leave it.
func (m *Memory) BackupNodeWaits() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.backupAskedAt.IsZero() && time.Since(m.backupAskedAt) <= instanceTimeout
}

// noteInstance records a request, and reports whether other processes (instances) run with the same nation's keys. A
// killed process's last request may arrive after its replacement has started. So an older instance counts as running
// only if it echoes the token (a timestamp) of a reply that this node sent after the newer instance's first request.
func (m *Memory) noteInstance(k treaty.Nation, id Instance, token uint64, now time.Time) OtherInstances {
	m.mu.Lock()
	defer m.mu.Unlock()
	list := m.instances[k]
	at := slices.IndexFunc(list, func(p *instanceSeen) bool { return p.id == id })
	if at < 0 {
		if len(list) == maxInstances {
			oldest := 0
			for i, p := range list {
				if p.lastHeard.Before(list[oldest].lastHeard) {
					oldest = i
				}
			}
			list = slices.Delete(list, oldest, oldest+1)
		}
		list = append(list, &instanceSeen{id: id, firstHeard: now})
		at = len(list) - 1
		m.instances[k] = list
	}
	caller := list[at]
	caller.lastHeard = now
	if token <= m.token(now) {
		caller.aliveAt = m.started.Add(time.Duration(token))
	}
	others := NoOtherInstance
	for _, p := range list {
		if p == caller || now.Sub(p.lastHeard) > instanceTimeout {
			continue
		}
		if p.firstHeard.After(caller.firstHeard) {
			if caller.aliveAt.After(p.firstHeard) {
				p.olderHeardAt = now
				others = max(others, NewerInstanceRuns)
			}
			continue
		}
		others = max(others, OtherInstanceRecent)
	}
	if !caller.olderHeardAt.IsZero() && now.Sub(caller.olderHeardAt) <= instanceTimeout {
		others = OlderInstanceRuns
	}
	return others
}

// token returns the token for a reply that is sent at the given time. The token is a timestamp: the nanoseconds since
// this Memory was created.
func (m *Memory) token(now time.Time) uint64 { return uint64(max(0, now.Sub(m.started))) }

// RunsTwice reports whether two instances of a nation's node were recently active at the same time.
func (m *Memory) RunsTwice(k treaty.Nation, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.instances[k], func(p *instanceSeen) bool {
		return !p.olderHeardAt.IsZero() && now.Sub(p.olderHeardAt) <= 4*instanceTimeout
	})
}

// Request encodes a request. `token` comes from the same peer's previous Answer, or is 0.
func Request(id Instance, token uint64, mode Mode) []byte {
	req := binary.BigEndian.AppendUint64(id[:], token)
	if mode != Starting {
		req = append(req, byte(mode))
	}
	return req
}

// modeOf checks the form of a request, and returns the caller's mode.
func modeOf(req []byte) (Mode, error) {
	const plain = len(Instance{}) + 8
	mode := Starting
	if len(req) == plain+1 {
		mode = Mode(req[plain])
	}
	if len(req) != plain && mode != Backup && mode != Signing {
		return 0, fmt.Errorf("%w: an instance and a token have %d bytes", treaty.ErrMalformed, plain)
	}
	return mode, nil
}

// Reply answers a request, and reports whether the caller is in backup mode. `last` is this node's last certificate, or
// nil.
func (m *Memory) Reply(from treaty.Nation, req []byte, last *treaty.Certificate) (_ []byte, backup bool, _ error) {
	mode, err := modeOf(req)
	if err != nil {
		return nil, false, err
	}
	now, id, token := time.Now(), Instance(req[:len(Instance{})]), binary.BigEndian.Uint64(req[len(Instance{}):])
	r := reply{Others: m.noteInstance(from, id, token, now), Token: m.token(now)}
	if mode == Signing {
		return treaty.Encode(r), false, nil
	}
	if last != nil {
		r.Certificate = treaty.Encode(last)
	}
	backup = mode == Backup
	m.mu.Lock()
	if backup {
		m.backupAskedAt = now
	}
	if vs := m.votes[from]; vs != nil {
		for _, s := range vs {
			if s.raw != nil {
				r.Votes = append(r.Votes, s.raw)
			}
		}
	}
	r.Record = m.lastRecords[from].raw
	m.mu.Unlock()
	return treaty.Encode(r), backup, nil
}
