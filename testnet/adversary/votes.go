package adversary

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"truceline/consensus/finality"
	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// revote returns a frame with a vote that contradicts the one in the given frame. The new vote is for the same step of
// finality, but for a checkpoint that does not exist. revote returns nil unless the given frame holds this nation's own
// vote.
func (b *base) revote(c peer.Class, frame []byte) []byte {
	if c != peer.Votes || len(frame) < 2 {
		return nil
	}
	o, err := finality.Parse(frame[1:])
	if err != nil || o.Type != treaty.TypeVote || o.Signed.Header.Claims.Issuer != b.Nation {
		return nil
	}
	m, err := o.Finish(b.Net)
	if err != nil {
		return nil
	}
	v := m.Vote.Vote
	v.Checkpoint.Root = treaty.HashOf(append(v.Checkpoint.Root[:], byte(b.Seed)))
	s, err := b.signer()
	if err != nil {
		return nil
	}
	raw, err := s.SignVote(v)
	if err != nil {
		return nil
	}
	return append([]byte{frame[0]}, raw...)
}

// Equivocator signs two conflicting votes for every step of finality. A third of the nations receive the true vote, a
// third the false one, and a third both.
type Equivocator struct {
	base
	said atomic.Int64
}

// NewEquivocator returns an Equivocator.
func NewEquivocator(s Self) *Equivocator { return &Equivocator{base: newBase(s)} }

// Out sends the true vote, the false vote or both, depending on the recipient.
func (e *Equivocator) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	other := e.revote(c, msg)
	if other == nil {
		return [][]byte{msg}
	}
	e.said.Add(1)
	switch (slices.Index(e.others(), to) + int(e.Seed%3)) % 3 {
	case 0:
		return [][]byte{msg}
	case 1:
		return [][]byte{other}
	}
	return [][]byte{msg, other}
}

// Said returns the number of false votes signed. Tests use it to verify that the attack took place.
func (e *Equivocator) Said() int64 { return e.said.Load() }

// Amnesiac imitates a node that loses its stored votes in a power cut. After each start it signs a second, different
// vote for the step of its last vote. The caller must erase the votes from the node's disk.
type Amnesiac struct {
	base
	last  []byte // the frame of its last vote, kept across restarts; guarded by mu
	again atomic.Int64
}

// NewAmnesiac returns an Amnesiac. It must remember its last vote across the node's restarts. So at each restart, give
// the node the same Amnesiac, or a new one with the same Self.Dir.
func NewAmnesiac(s Self) *Amnesiac {
	a := &Amnesiac{base: newBase(s)}
	if s.Dir != "" {
		a.last, _ = os.ReadFile(a.memory()) // the file is missing at the first start
	}
	return a
}

func (a *Amnesiac) memory() string { return filepath.Join(a.Dir, "amnesiac") }

// Out remembers the last vote that the node has sent.
func (a *Amnesiac) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if a.revote(c, msg) != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.Dir != "" && !bytes.Equal(a.last, msg) {
			_ = os.WriteFile(a.memory(), msg, 0o600) // if this fails, the next start merely has no vote to contradict
		}
		a.last = msg
	}
	return [][]byte{msg}
}

// Run sends all other nations a vote that contradicts the last one before the restart. It repeats that for 10 s, so
// that connections have time to open.
func (a *Amnesiac) Run(ctx context.Context, h node.AdversaryAPI) error {
	a.mu.Lock()
	other := a.revote(peer.Votes, a.last)
	a.mu.Unlock()
	if other == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return a.every(ctx, 100*time.Millisecond, func() {
		for _, k := range a.others() {
			if h.Send(k, peer.Votes, other) {
				a.again.Add(1)
			}
		}
	})
}

// Again returns the number of contradicting votes sent.
func (a *Amnesiac) Again() int64 { return a.again.Load() }

// Teaser withholds its commit votes, and shows its prepare votes and prepare certificates to only one nation. That
// nation alone sees a quorum of prepare votes for the checkpoint, and so locks on it. The other nations may never see a
// quorum for that checkpoint.
type Teaser struct{ base }

// NewTeaser returns a Teaser.
func NewTeaser(s Self) *Teaser { return &Teaser{newBase(s)} }

// Out drops all votes and certificates, except those of the prepare step that go to the one chosen nation.
func (t *Teaser) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c != peer.Votes || len(msg) < 2 {
		return [][]byte{msg}
	}
	var step treaty.Step
	if o, err := finality.Parse(msg[1:]); err == nil && o.Type == treaty.TypeVote {
		step = o.Place.Step
	} else if cert, err := treaty.DecodeCertificate(msg[1:]); err == nil {
		step = cert.Step
	} else {
		return [][]byte{msg}
	}
	others := t.others()
	if step == treaty.StepPrepare && to == others[t.Seed%uint64(len(others))] {
		return [][]byte{msg}
	}
	return nil
}
