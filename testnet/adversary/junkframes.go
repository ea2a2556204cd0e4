package adversary

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// maxKept is the maximum number of frames that an adversary stores for one message class, such as votes or records.
const maxKept = 256

// frameStore holds captured frames by message class, such as votes or records. When a class is full, a new frame
// replaces a random one.
type frameStore map[peer.Class][][]byte

func (b *base) keep(in frameStore, c peer.Class, msg []byte) {
	at := b.intN(maxKept)
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(in[c]) < maxKept {
		in[c] = append(in[c], msg)
		return
	}
	in[c][at] = msg
}

// randomFrame returns a random stored frame of class c, or nil if there is none.
func (b *base) randomFrame(in frameStore, c peer.Class) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(in[c]) == 0 {
		return nil
	}
	return in[c][b.rng.IntN(len(in[c]))]
}

// Replayer resends old frames of all nations. It also sends records that it has signed with its usual keys, but for
// another accord.
type Replayer struct {
	base
	seen    frameStore
	foreign *treaty.Signer
}

// NewReplayer returns a Replayer. The Replayer signs some records for a different accord, which has the same text as
// the real one but was founded an hour later.
func NewReplayer(s Self) (*Replayer, error) {
	later := *s.Net.Accord
	later.Founded = later.Founded.Add(time.Hour)
	net, err := treaty.NewNetwork(&later)
	if err != nil {
		return nil, err
	}
	foreign, err := treaty.NewSigner(net, s.Nation, s.Key)
	return &Replayer{newBase(s), frameStore{}, foreign}, err
}

// In stores incoming frames for replay.
func (r *Replayer) In(_ treaty.Nation, c peer.Class, msg []byte) bool {
	r.keep(r.seen, c, msg)
	return true
}

// Out stores outgoing frames for replay.
func (r *Replayer) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	r.keep(r.seen, c, msg)
	return [][]byte{msg}
}

// Run sends a frame every 50 ms. Five in six are replayed frames; the rest are records that are signed for a different
// accord.
func (r *Replayer) Run(ctx context.Context, h node.AdversaryAPI) error {
	seq := uint64(0)
	return r.every(ctx, 50*time.Millisecond, func() {
		ks := r.others()
		to, c := ks[r.intN(len(ks))], peer.Classes[r.intN(len(peer.Classes))]
		msg := r.randomFrame(r.seen, c)
		if r.intN(6) == 0 {
			seq++
			rec, err := r.foreign.SignRecord(seq, treaty.TimeOf(time.Now()),
				&treaty.Remark{Text: "from another accord"})
			if err != nil {
				return
			}
			c, msg = peer.Records, rec.Raw()
		}
		if msg != nil {
			h.Send(to, c, msg)
		}
	})
}

// Poisoner sends malformed frames: random bytes, truncated frames, and valid frames with one bit flipped.
type Poisoner struct {
	base
	seen frameStore
	sent map[peer.Class]int // guarded by mu
}

// NewPoisoner returns a Poisoner.
func NewPoisoner(s Self) *Poisoner { return &Poisoner{newBase(s), frameStore{}, map[peer.Class]int{}} }

// In stores incoming frames, so that Run can corrupt them.
func (p *Poisoner) In(_ treaty.Nation, c peer.Class, msg []byte) bool {
	p.keep(p.seen, c, msg)
	return true
}

// Run sends a malformed frame to all other nations every 200 ms. The frame's class, such as votes or records, is random
// and need not match its content.
func (p *Poisoner) Run(ctx context.Context, h node.AdversaryAPI) error {
	return p.every(ctx, 200*time.Millisecond, func() {
		c := peer.Classes[p.intN(len(peer.Classes))]
		msg := bytes.Clone(p.randomFrame(p.seen, peer.Classes[p.intN(len(peer.Classes))]))
		switch kind := p.intN(3); {
		case len(msg) == 0 || kind == 0:
			msg = p.noise(1 + p.intN(2000))
		case kind == 1:
			msg = msg[:1+p.intN(len(msg))]
		default:
			msg[p.intN(len(msg))] ^= 1 << p.intN(8)
		}
		for _, k := range p.others() {
			if h.Send(k, c, msg) {
				p.mu.Lock()
				p.sent[c]++
				p.mu.Unlock()
			}
		}
	})
}

// Sent returns the number of frames of class c that the Poisoner has sent.
func (p *Poisoner) Sent(c peer.Class) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent[c]
}

// Flooder fills every queue and quota with remarks, seals of windows far ahead, and frames of random bytes.
type Flooder struct {
	base
	// duration limits the flood. During a flood the network must lose nothing, but it may be slow.
	duration time.Duration
}

// NewFlooder returns a Flooder that floods for the given time after each start.
func NewFlooder(s Self, until time.Duration) *Flooder { return &Flooder{newBase(s), until} }

// Run floods the other nations until the duration has passed.
func (f *Flooder) Run(ctx context.Context, h node.AdversaryAPI) error {
	ctx, cancel := context.WithTimeout(ctx, f.duration)
	defer cancel()
	text := string(bytes.Repeat([]byte("flood "), 100))
	k := 0
	return f.every(ctx, 200*time.Millisecond, func() {
		for range 4 {
			k++
			_, _ = h.Submit(ctx, &treaty.Remark{Text: fmt.Sprint(k, " ", text)}) // errors do not stop the flood
		}
		ahead := treaty.WindowOf(h.Now(), time.Duration(f.Net.Accord.Policy.WindowNs)) + treaty.Window(1+f.intN(1000))
		seal := &treaty.Seal{Window: ahead, Count: 1, Digest: treaty.HashOf(f.noise(32))}
		if f.Net.Accord.Policy.SealsHaveRoots() {
			seal.Root = seal.Digest
		}
		_, _ = h.Submit(ctx, seal)
		for _, to := range f.others() {
			for _, c := range peer.Classes {
				h.Send(to, c, f.noise(200))
			}
		}
	})
}
