package judging

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// predecessor obtains and stores the preceding accord and its notices. A nation that was a member of that accord gets
// them from its own node there. A new member asks its peers, and accepts a reply that f+1 of them give, since one of
// those is honest. The result is stored on disk, because a notice can outlast the old network.
type predecessor struct {
	cfg         *Config
	known       atomic.Pointer[AdjacentAccord]
	justArrived atomic.Bool // the notices have arrived, and the caseDriver has not been told yet
}

// askEvery is the real time between two attempts to obtain the predecessor's notices. askLater applies instead once all
// those notices have expired.
const askEvery, askLater = 5 * time.Second, 10 * time.Minute

// load reads the preceding accord and its notices from the store, if they are there. A corrupt value is logged and
// ignored, so that predecessor.run fetches the data again.
func (p *predecessor) load() error {
	raw, err := p.cfg.Store.Before()
	if err != nil || raw == nil {
		return err
	}
	b, err := p.decode(raw)
	if err != nil {
		p.cfg.Log.Error("the predecessor's handover is corrupt on disk", slog.Any("error", err))
		return nil
	}
	p.known.Store(b)
	return nil
}

// decode parses and validates the preceding accord and its notices, as read from the disk or a peer.
func (p *predecessor) decode(raw []byte) (*AdjacentAccord, error) {
	b := new(AdjacentAccord)
	if err := treaty.Decode(raw, treaty.MaxBatch, b); err != nil {
		return nil, err
	}
	if b.Accord == nil || b.Accord.Digest() != p.cfg.Net.Accord.Follows {
		return nil, fmt.Errorf("%w: the accord is not the predecessor of this one", treaty.ErrMalformed)
	}
	for i := range b.Notices {
		if err := b.Notices[i].Notice.Check(); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// run obtains and stores the preceding accord and its notices, starting when this accord takes effect. It returns on
// success or when ctx ends.
func (p *predecessor) run(ctx context.Context) {
	a := p.cfg.Net.Accord
	tick := time.NewTicker(askEvery)
	defer tick.Stop()
	for !a.Follows.IsZero() && p.known.Load() == nil {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		switch now := p.cfg.Ledger.FinalLedgerTime(); {
		case now < a.Founded:
			continue
		case now > a.Founded.Add(cases.LongestNotice):
			tick.Reset(askLater)
		}
		b := p.cfg.ownNodeIn(a.Follows, a.Founded)
		if b == nil {
			b = p.fromOthers(ctx)
		}
		if b == nil {
			continue
		}
		if err := p.cfg.Store.PutBefore(treaty.Encode(b)); err != nil {
			p.cfg.Log.Error("the predecessor's handover cannot be stored", slog.Any("error", err))
			continue
		}
		p.known.Store(b)
		p.justArrived.Store(true)
		p.cfg.Log.Info("the predecessor's notices have arrived", slog.Int("notices", len(b.Notices)))
	}
}

// fromOthers asks the peers for the preceding accord and its notices. It returns the reply on which f+1 peers agree, or
// nil.
func (p *predecessor) fromOthers(ctx context.Context) *AdjacentAccord {
	replies := map[treaty.Hash]int{}
	for _, k := range p.cfg.Net.Nations() {
		if k == p.cfg.Nation || p.cfg.Ask == nil {
			continue
		}
		raw, err := p.cfg.Ask(ctx, k, p.cfg.Net.Accord.Follows)
		if err != nil { // the peer lacks it, or runs an older release
			continue
		}
		b, err := p.decode(raw)
		if err != nil {
			continue
		}
		if replies[treaty.HashOf(raw)]++; replies[treaty.HashOf(raw)] > p.cfg.Net.F {
			return b
		}
	}
	return nil
}

// NoticesBefore returns the notices that counted under the preceding accord and still apply under this one.
func (p *Pipeline) NoticesBefore() []treaty.CountedNotice {
	return slices.DeleteFunc(p.predecessor.carried(), func(n treaty.CountedNotice) bool { return n.Since == 0 })
}

// changeoverGrace is the time after a change of accord within which the predecessor's notices normally arrive.
const changeoverGrace = 5 * time.Minute

// LacksPredecessor reports whether this nation is withholding accusations because the predecessor's notices are
// overdue.
func (p *Pipeline) LacksPredecessor() bool {
	a, now := p.cfg.Net.Accord, p.cfg.Ledger.FinalLedgerTime()
	_, asked := a.NoticesUntil(now)
	return asked && !a.Follows.IsZero() && p.predecessor.known.Load() == nil && now > a.Founded.Add(changeoverGrace) &&
		now < a.Founded.Add(cases.LongestNotice)
}

// Predecessor returns the encoded preceding accord with its notices, in reply to a peer. It returns nil if they are
// unknown here, or if `accord` is not the predecessor's digest.
func (p *Pipeline) Predecessor(accord treaty.Hash) []byte {
	b := p.predecessor.known.Load()
	if b == nil || accord != p.cfg.Net.Accord.Follows {
		return nil
	}
	return treaty.Encode(b)
}

// carried returns the predecessor's notices that apply under this accord, or nil while they are unknown.
func (p *predecessor) carried() []treaty.CountedNotice {
	b := p.known.Load()
	if b == nil {
		return nil
	}
	return p.cfg.Net.Accord.Carry(b.Accord, b.Notices)
}
