package member

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"truceline/consensus/finality"
	"truceline/node/peer"
	"truceline/treaty"
)

// Instance is one start of one node: random, so that two machines with the same keys, or with copies of one disk,
// differ.
type Instance [16]byte

// NewInstance is a new one.
func NewInstance() (id Instance) {
	_, _ = rand.Read(id[:]) // crypto/rand never fails
	return id
}

// memoryReply is what one nation tells another about that one itself. What it says of votes and records counts only
// with the asker's own signature, of heights only with a certificate; so a liar can be silent, and nothing else.
type memoryReply struct {
	Certificate []byte         `cbor:"1,keyasint,omitempty"` // the last one of who answers
	Votes       [][]byte       `cbor:"2,keyasint,omitempty"` // the asker's latest prepare, commit and wish, as signed
	Record      []byte         `cbor:"3,keyasint,omitempty"` // the asker's record of the highest number, seen
	Others      otherInstances `cbor:"4,keyasint,omitempty"`
	// Token is when this was answered, by a clock of who answers that nobody else can read. The asker's next question
	// repeats it.
	Token uint64 `cbor:"5,keyasint,omitempty"`
}

// otherInstances reports whether other instances of the asker's node are heard.
type otherInstances uint8

const (
	noOtherInstance     otherInstances = iota
	otherInstanceRecent                // another one spoke moments ago: perhaps it has just ended
	olderInstanceRuns                  // one that started before the asker goes on speaking
	newerInstanceRuns                  // one that started after the asker speaks too
)

// How often a node asks, and how long another instance is taken to run on after its last word.
const (
	askEvery  = 3 * time.Second
	askLinger = 7 * time.Second
)

// peerMemory is what this node remembers of the others: it is lost with the process. Safe for concurrent use.
type peerMemory struct {
	began         time.Time
	mu            sync.Mutex
	votes         map[treaty.Nation]*[3]signedStatement // prepare, commit, wish
	lastRecords   map[treaty.Nation]*treaty.Record      // of the highest number
	instances     map[treaty.Nation][]*instanceSeen
	backupAskedAt time.Time // when somebody last said that it is in backup mode
}

type signedStatement struct {
	height, round uint64
	raw           []byte
}

// instanceSeen is one start of a nation's node, as heard here.
type instanceSeen struct {
	id                    Instance
	firstHeard, lastHeard time.Time
	// when the answer was given whose token it repeated: then it was alive, however late its words come
	aliveAt      time.Time
	olderHeardAt time.Time // when an older instance last spoke that was alive after this one's first word
}

// maxStarts bounds the starts remembered of one nation.
const maxStarts = 4

func newPeerMemory() *peerMemory {
	return &peerMemory{
		began: time.Now(), votes: map[treaty.Nation]*[3]signedStatement{},
		lastRecords: map[treaty.Nation]*treaty.Record{}, instances: map[treaty.Nation][]*instanceSeen{},
	}
}

// rememberStatement remembers a verified statement of finality, if it is its signer's latest of its kind.
func (m *peerMemory) rememberStatement(o *finality.Opened) {
	kind := 2
	switch o.Type {
	case treaty.TypeVote:
		kind = int(o.Step) - int(treaty.StepPrepare)
	case treaty.TypeWish:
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

// rememberRecord remembers a verified record, if its number is its author's highest.
func (m *peerMemory) rememberRecord(r *treaty.Record) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if old := m.lastRecords[r.Nation]; old == nil || r.Seq > old.Seq {
		m.lastRecords[r.Nation] = r
	}
}

// waitsMark follows the instance and the token of who asks in backup mode.
const waitsMark = 1

// backupNodeWaits reports whether somebody is in backup mode, and waits for certificates.
func (m *peerMemory) backupNodeWaits() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.backupAskedAt.IsZero() && time.Since(m.backupAskedAt) <= askLinger
}

// noteInstance notes that an instance of a nation's node speaks, which repeats a token, and says whether others do too.
// What a process said before it was killed may come when the next one runs: only one that repeats an answer given since
// then runs beside it.
func (m *peerMemory) noteInstance(k treaty.Nation, id Instance, token uint64, now time.Time) otherInstances {
	m.mu.Lock()
	defer m.mu.Unlock()
	list := m.instances[k]
	at := slices.IndexFunc(list, func(p *instanceSeen) bool { return p.id == id })
	if at < 0 {
		if len(list) == maxStarts {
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
	me := list[at]
	me.lastHeard = now
	if token <= m.token(now) {
		me.aliveAt = m.began.Add(time.Duration(token))
	}
	says := noOtherInstance
	for _, p := range list {
		if p == me || now.Sub(p.lastHeard) > askLinger {
			continue
		}
		if p.firstHeard.After(me.firstHeard) {
			if me.aliveAt.After(p.firstHeard) {
				p.olderHeardAt = now
				says = max(says, newerInstanceRuns)
			}
			continue
		}
		says = max(says, otherInstanceRecent)
	}
	if !me.olderHeardAt.IsZero() && now.Sub(me.olderHeardAt) <= askLinger {
		says = olderInstanceRuns
	}
	return says
}

// token is what an answer given now carries.
func (m *peerMemory) token(now time.Time) uint64 { return uint64(max(0, now.Sub(m.began))) }

// runsTwice reports whether two instances of a nation's node speak at once.
func (m *peerMemory) runsTwice(k treaty.Nation, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.instances[k], func(p *instanceSeen) bool {
		return !p.olderHeardAt.IsZero() && now.Sub(p.olderHeardAt) <= 4*askLinger
	})
}

// serveMemory tells a nation what this node remembers of it.
func (n *Member) serveMemory(_ context.Context, from treaty.Nation, req []byte) ([]byte, error) {
	const plain = len(Instance{}) + 8
	if len(req) != plain && (len(req) != plain+1 || req[plain] != waitsMark) {
		return nil, fmt.Errorf("%w: an instance and a token have %d bytes", treaty.ErrMalformed, plain)
	}
	now, id, token := time.Now(), Instance(req[:len(Instance{})]), binary.BigEndian.Uint64(req[len(Instance{}):])
	r := memoryReply{Others: n.memory.noteInstance(from, id, token, now), Token: n.memory.token(now)}
	if len(req) > plain {
		n.memory.mu.Lock()
		n.memory.backupAskedAt = time.Now()
		n.memory.mu.Unlock()
		n.pipeline.Wake()
	}
	if c := n.ledger.Certified(); c != nil {
		r.Certificate = treaty.Encode(c)
	}
	n.memory.mu.Lock()
	if vs := n.memory.votes[from]; vs != nil {
		for _, s := range vs {
			if s.raw != nil {
				r.Votes = append(r.Votes, s.raw)
			}
		}
	}
	if rec := n.memory.lastRecords[from]; rec != nil {
		r.Record = rec.Raw()
	}
	n.memory.mu.Unlock()
	return treaty.Encode(r), nil
}

// replyProof is what one memoryReply proves: the highest certified height, and whether this nation has signed what its
// own disk does not know.
type replyProof struct {
	height      uint64         // of the highest certificate shown
	record      *treaty.Record // own, of the highest number
	unknownHere string         // what was signed and is not on this disk, in words; "" for nothing
	instances   otherInstances
	token       uint64
}

// readMemoryReply takes from a peer's reply which instances it hears, and leaves out the proofs.
func readMemoryReply(raw []byte) (w replyProof, err error) {
	var r memoryReply
	if err := treaty.Decode(raw, peer.MaxMemory, &r); err != nil {
		return w, err
	}
	if r.Others > newerInstanceRuns {
		return w, fmt.Errorf("%w: reply about what we signed last", treaty.ErrMalformed)
	}
	return replyProof{instances: r.Others, token: r.Token}, nil
}

// checkMemoryReply checks the reply of one peer. state is what this node's disk says was voted, last the highest own
// record number on it.
func checkMemoryReply(
	net *treaty.Network, self treaty.Nation, raw []byte, state finality.State, last uint64,
) (w replyProof, err error) {
	var r memoryReply
	if err := treaty.Decode(raw, peer.MaxMemory, &r); err != nil {
		return w, err
	}
	if !bytes.Equal(treaty.Encode(r), raw) || len(r.Votes) > 3 || r.Others > newerInstanceRuns {
		return w, fmt.Errorf("%w: reply about what we signed last", treaty.ErrMalformed)
	}
	w.instances, w.token = r.Others, r.Token
	if len(r.Certificate) > 0 {
		c, err := treaty.DecodeCertificate(r.Certificate)
		if err != nil {
			return w, err
		}
		if c.Step != treaty.StepCommit {
			return w, fmt.Errorf("%w: not a commit certificate", treaty.ErrMalformed)
		}
		if err := net.VerifyCertificate(c); err != nil {
			return w, err
		}
		w.height = c.Height
		for _, s := range c.Sigs {
			if s.Nation == self && (c.Height > state.Height || c.Height == state.Height && state.Committed == nil) {
				w.unknownHere = fmt.Sprintf("this node's commit is in the certificate of height %d, and this disk does not know it", c.Height)
			}
		}
	}
	for _, b := range r.Votes {
		o, err := finality.Parse(b)
		if err != nil {
			return w, err
		}
		if o.Signed.Header.Claims.Issuer != self {
			return w, fmt.Errorf("%w: a vote of %s", treaty.ErrMalformed, o.Signed.Header.Claims.Issuer)
		}
		if err := net.Verify(o.Signed); err != nil {
			return w, err
		}
		msg, err := o.Finish(net)
		if err != nil {
			return w, err
		}
		if msg.Wish == nil && msg.Vote == nil {
			return w, fmt.Errorf("%w: %q where a vote or wish must be", treaty.ErrMalformed, o.Type)
		}
		if unknownTo(state, msg) {
			w.unknownHere = fmt.Sprintf("a peer holds a vote or wish of ours for height %d, round %d, that this disk does not know", o.Height, o.Round)
		}
	}
	if len(r.Record) > 0 {
		rec, err := net.ParseRecord(r.Record)
		if err != nil {
			return w, err
		}
		if rec.Nation != self {
			return w, fmt.Errorf("%w: a record of %s", treaty.ErrMalformed, rec.Nation)
		}
		if err := net.Verify(rec.Signed); err != nil {
			return w, err
		}
		if w.record = rec; rec.Seq > last {
			w.unknownHere = fmt.Sprintf("a peer holds our record %d, but the last one on this disk is %d",
				rec.Seq, last)
		}
	}
	return w, nil
}

// unknownTo reports whether an own vote or wish is beyond what a state says was signed, or contradicts it.
func unknownTo(s finality.State, msg finality.Message) bool {
	beyond := func(have *finality.Cast, v *finality.Vote) bool {
		if v.Height != s.Height {
			return v.Height > s.Height
		}
		return have == nil || v.Round > have.Round || v.Round == have.Round && v.Checkpoint != have.Checkpoint
	}
	switch {
	case msg.Wish != nil:
		return msg.Wish.Height > s.Height || msg.Wish.Height == s.Height && msg.Wish.Round > s.Round
	case msg.Vote.Step == treaty.StepCommit:
		return beyond(s.Committed, msg.Vote)
	}
	return beyond(s.Prepared, msg.Vote)
}
