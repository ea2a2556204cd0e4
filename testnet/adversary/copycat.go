package adversary

import (
	"bytes"
	"context"
	"sync/atomic"

	"truceline/node"
	"truceline/node/peer"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// Copycat copies the digests of other nations' seals into its own seals, without knowing the sealed batches.
type Copycat struct {
	base
	seen   *treaty.Seal // the latest non-empty seal of another nation; guarded by mu
	copied atomic.Int64
}

// NewCopycat returns a Copycat.
func NewCopycat(s Self) *Copycat { return &Copycat{base: newBase(s)} }

// Author replaces the digest in this nation's seal with the digest last seen in another nation's seal.
func (c *Copycat) Author(body treaty.Body) treaty.Body {
	s, ok := body.(*treaty.Seal)
	c.mu.Lock()
	defer c.mu.Unlock()
	if !ok || c.seen == nil {
		return body
	}
	mine := *s
	mine.Digest, mine.Count, mine.Root = c.seen.Digest, c.seen.Count, c.seen.Root
	c.seen = nil
	c.copied.Add(1)
	return &mine
}

// In remembers the latest non-empty seal of another nation.
func (c *Copycat) In(_ treaty.Nation, class peer.Class, msg []byte) bool {
	if class != peer.Records {
		return true
	}
	if r, err := treaty.ParseRecord(msg); err == nil && r.Seal != nil && r.Seal.Count > 0 && r.Nation != c.Nation {
		c.mu.Lock()
		c.seen = r.Seal
		c.mu.Unlock()
	}
	return true
}

// Copied returns the number of seals that the Copycat has copied.
func (c *Copycat) Copied() int64 { return c.copied.Load() }

// Plagiarist copies the detections that other nations reveal. As soon as it receives them, it reports them as
// detections of its own sensors.
type Plagiarist struct {
	base
	stolen chan []byte
	copied atomic.Int64
}

// NewPlagiarist returns a Plagiarist.
func NewPlagiarist(s Self) *Plagiarist {
	return &Plagiarist{base: newBase(s), stolen: make(chan []byte, 256)}
}

// In queues other nations' revealed detections for Run. It keeps their sensor ids, because each nation has its own
// namespace of ids.
func (p *Plagiarist) In(_ treaty.Nation, class peer.Class, msg []byte) bool {
	if class != peer.Evidence {
		return true
	}
	b, err := treaty.DecodeBatch(msg)
	if err != nil || b.Nation == p.Nation {
		return true
	}
	var lines bytes.Buffer
	for i := range b.Detections {
		if line, err := ndjson.Encode(&b.Detections[i]); err == nil {
			lines.Write(append(line, '\n'))
		}
	}
	select {
	case p.stolen <- lines.Bytes():
	default: // the queue is full: drop the batch
	}
	return true
}

// Run posts the copied detections to the node's own sensor intake.
func (p *Plagiarist) Run(ctx context.Context, h node.AdversaryAPI) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case lines := <-p.stolen:
			if h.Post(ctx, lines) == nil {
				p.copied.Add(1)
			}
		}
	}
}

// Copied returns the number of other nations' batches that the Plagiarist has posted as its own.
func (p *Plagiarist) Copied() int64 { return p.copied.Load() }
