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

// predecessor is the accord before this one, and the notices that it leaves. A nation that was a member of it has them
// from its own node there. Another one asks the others, and takes what f+1 say alike, for one of these is honest. They
// are kept: the old network ends, and an exercise may have been announced for a year later.
type predecessor struct {
	cfg   *Config
	known atomic.Pointer[Beside]
	news  atomic.Bool // it has become known since the last look
}

// askEvery is the real time between two attempts to learn of it, and askLater that once nobody is held back any more.
const askEvery, askLater = 5 * time.Second, 10 * time.Minute

// load takes up again what was kept. What is damaged is asked for again.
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

// decode reads what somebody says that the accord before leaves.
func (p *predecessor) decode(raw []byte) (*Beside, error) {
	b := new(Beside)
	if err := treaty.Decode(raw, treaty.MaxBatch, b); err != nil {
		return nil, err
	}
	if b.Accord == nil || b.Accord.Digest() != p.cfg.Net.Accord.Follows {
		return nil, fmt.Errorf("%w: it is another accord", treaty.ErrMalformed)
	}
	for i := range b.Notices {
		if err := b.Notices[i].Notice.Check(); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// run learns of it, once the change is there.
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
		p.news.Store(true)
		p.cfg.Log.Info("the predecessor's notices have arrived", slog.Int("notices", len(b.Notices)))
	}
}

// fromOthers is what f+1 other nations say alike.
func (p *predecessor) fromOthers(ctx context.Context) *Beside {
	said := map[treaty.Hash]int{}
	for _, k := range p.cfg.Net.Nations() {
		if k == p.cfg.Nation || p.cfg.Ask == nil {
			continue
		}
		raw, err := p.cfg.Ask(ctx, k, p.cfg.Net.Accord.Follows)
		if err != nil { // it has nothing, or runs an older program
			continue
		}
		b, err := p.decode(raw)
		if err != nil {
			continue
		}
		if said[treaty.HashOf(raw)]++; said[treaty.HashOf(raw)] > p.cfg.Net.F {
			return b
		}
	}
	return nil
}

// NoticesBefore are those that count in the ledger of the accord before and hold under this one, as they were filed.
func (p *Pipeline) NoticesBefore() []treaty.CountedNotice {
	return slices.DeleteFunc(p.before.carried(), func(n treaty.CountedNotice) bool { return n.Since == 0 })
}

// lackAfter is for how long after the change nobody wonders that the old ledger is not known.
const lackAfter = 5 * time.Minute

// LacksPredecessor reports whether this nation holds accusations back because it does not know the old ledger's notices.
func (p *Pipeline) LacksPredecessor() bool {
	a, now := p.cfg.Net.Accord, p.cfg.Ledger.FinalLedgerTime()
	_, asked := a.NoticesUntil(now)
	return asked && !a.Follows.IsZero() && p.before.known.Load() == nil && now > a.Founded.Add(lackAfter) &&
		now < a.Founded.Add(cases.LongestNotice)
}

// Predecessor is what the accord before leaves, for nations that ask for it by that accord's digest; nil: it is not
// known here, or another one is asked for.
func (p *Pipeline) Predecessor(accord treaty.Hash) []byte {
	b := p.before.known.Load()
	if b == nil || accord != p.cfg.Net.Accord.Follows {
		return nil
	}
	return treaty.Encode(b)
}

// carried are the notices of the accord before that hold under this one.
func (p *predecessor) carried() []treaty.CountedNotice {
	b := p.known.Load()
	if b == nil {
		return nil
	}
	return p.cfg.Net.Accord.Carry(b.Accord, b.Notices)
}
