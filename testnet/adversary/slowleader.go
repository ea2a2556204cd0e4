package adversary

import (
	"context"
	"sync/atomic"
	"time"

	"truceline/consensus/finality"
	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// This file holds hostile leaders that order every record in time and obtain certificates, but still delay finality.

// The first bytes of node/finalize's frames for a signed statement, a cosignature and a cosigned checkpoint.
const wireSigned, wireCosignature, wireCosigned = 1, 3, 6

// leaderState caches whether the adversary is the Raft leader.
type leaderState struct {
	leading atomic.Bool
	readAt  time.Time // time of the last status read; used only by the adversary's Run goroutine
}

// update reports whether the nation leads. It reads the node's status, which is costly, at most once a second.
func (o *leaderState) update(b *base, h node.AdversaryAPI) bool {
	if time.Since(o.readAt) >= time.Second {
		o.readAt = time.Now()
		o.leading.Store(b.leads(h.Status()))
	}
	return o.leading.Load()
}

// SlowLeader, as Raft leader, proposes only the oldest uncertified checkpoint, and only shortly before the finality
// round times out. It adds Raft entries faster than they are certified, so records wait ever longer to become FINAL.
type SlowLeader struct {
	base
	toggle
	leader leaderState
}

// NewSlowLeader returns a SlowLeader.
func NewSlowLeader(s Self) *SlowLeader { return &SlowLeader{base: newBase(s)} }

const (
	// proposeAfter is how long a SlowLeader delays its proposal. It leaves time for the votes within the default
	// finality round of 2 s.
	proposeAfter = 1500 * time.Millisecond
	// entryEvery is the interval between the filler entries that a hostile leader adds. It is less than half a finality
	// round, because after half a round the nations would broadcast their votes to each other.
	entryEvery = 400 * time.Millisecond
)

// Out drops the proposals that the node itself makes on time as leader, and the node's prepare votes for those
// proposals. Run sends delayed proposals instead.
func (s *SlowLeader) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c != peer.Votes || len(msg) < 2 || msg[0] != wireSigned || s.off.Load() || !s.leader.leading.Load() {
		return [][]byte{msg}
	}
	o, err := finality.Parse(msg[1:])
	if err == nil && o.Round == 0 && (o.Type == treaty.TypeProposal || o.Step == treaty.StepPrepare) {
		return nil
	}
	return [][]byte{msg}
}

// Run adds filler entries and sends the delayed proposals while the nation is the Raft leader.
func (s *SlowLeader) Run(ctx context.Context, h node.AdversaryAPI) error {
	signer, err := s.signer()
	if err != nil {
		return err
	}
	var height, proposed uint64
	var began, added time.Time
	return s.every(ctx, 2*sendInterval, func() {
		last := h.Certified()
		if !s.leader.update(&s.base, h) || s.off.Load() || last == nil {
			return
		}
		if time.Since(added) >= entryEvery {
			added = time.Now()
			_, _ = h.Submit(ctx, &treaty.Remark{Text: "one more checkpoint"}) // fails only when the node stops
		}
		if height != last.Height+1 {
			height, began = last.Height+1, time.Now()
		}
		checkpoints := h.Checkpoints()
		if proposed == height || time.Since(began) < proposeAfter || len(checkpoints) == 0 {
			return
		}
		p := &treaty.Proposal{Height: height, Checkpoint: checkpoints[0]}
		raw, err := signer.Sign(treaty.TypeProposal, treaty.Encode(p))
		if err != nil {
			return
		}
		proposed = height
		s.lies.Add(1)
		for _, k := range s.others() {
			h.Send(k, peer.Votes, append([]byte{wireSigned}, raw...))
		}
	})
}

// CosignatureKeeper collects the nations' cosignatures and relays none. Normally the nations would then broadcast their
// cosignatures to each other after half a finality round. To prevent that broadcast, a CosignatureKeeper that is the
// Raft leader starts the vote on the next checkpoint before half a round has passed.
type CosignatureKeeper struct {
	base
	toggle
	leader leaderState
}

// NewCosignatureKeeper returns a CosignatureKeeper.
func NewCosignatureKeeper(s Self) *CosignatureKeeper { return &CosignatureKeeper{base: newBase(s)} }

// Out drops cosignatures.
func (k *CosignatureKeeper) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && len(msg) > 0 && (msg[0] == wireCosignature || msg[0] == wireCosigned) && !k.off.Load() {
		k.lies.Add(1)
		return nil
	}
	return [][]byte{msg}
}

// Run submits filler records while the nation leads, so that there is always a new checkpoint to vote on.
func (k *CosignatureKeeper) Run(ctx context.Context, h node.AdversaryAPI) error {
	return k.every(ctx, 2*entryEvery, func() {
		if k.leader.update(&k.base, h) && !k.off.Load() {
			_, _ = h.Submit(ctx, &treaty.Remark{Text: "one more height"}) // fails only when the node stops
		}
	})
}

// Reorderer, as Raft leader, holds selected records back and orders all others first. It releases the selected records
// just before the nations would treat the delay as censorship. If many records were waiting, ledger time has by then
// advanced to minutes after the times of the selected records.
type Reorderer struct {
	base
	toggle
	postpones func(*treaty.Record) bool
	since     time.Time // start of the current period of postponement; guarded by mu
}

const (
	// postponeFor is how long records are held back. It is below the default of node.Config.Complain, after which
	// nations complain of censorship.
	postponeFor = 7 * time.Second
	// releaseFor is how long records are then let through. It is long enough for the leader to put all waiting records
	// into Raft entries.
	releaseFor = time.Second
)

// NewReorderer returns a Reorderer that postpones the records for which the given function returns true.
func NewReorderer(s Self, last func(*treaty.Record) bool) *Reorderer {
	return &Reorderer{base: newBase(s), postpones: last}
}

// newReordererOf returns a Reorderer that postpones the records of the given nation. If no nation is given, it
// postpones all seals with detections.
func newReordererOf(s Self, victim treaty.Nation) *Reorderer {
	return NewReorderer(s, func(r *treaty.Record) bool {
		return r.Nation == victim || victim == "" && r.Seal != nil && r.Seal.Count > 0
	})
}

// Postpone holds the victims' records back, and releases them in bursts.
func (o *Reorderer) Postpone(r *treaty.Record) bool {
	if o.off.Load() || !o.postpones(r) {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if time.Since(o.since) >= postponeFor+releaseFor {
		o.since = time.Now()
		o.lies.Add(1)
	}
	return time.Since(o.since) < postponeFor
}
