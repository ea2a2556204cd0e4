package sensorio

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"time"

	"truceline/treaty"
)

// Live is a transport whose senders do not wait for it: while it is not connected its stations are deaf, and their
// silence must not pass for quiet. The intake says so with a Loss from the last message on: when the connection is
// back, and now and then while it is not.
type Live struct {
	// Resumed says after Connect whether all is coming that was sent since the connection before; nil: it never is.
	// Only an outage that makes it come too late to be judged by is told then.
	Resumed func() bool
	// Memory is a file whose modification time says up to when everything is kept or told, by the sensor clock, so that
	// a new start knows how long nobody listened. Empty: only this process knows.
	Memory string
}

const (
	nobodyListened = "nobody listened"
	// outageTick is how often is looked whether there is something to tell. A deaf source tells it at once, and then
	// after 20 s, 40 s and every minute: gaps take room in a nation's share of what is judged, which is counted over 20
	// s. One that comes and goes tells no more.
	outageTick  = 2 * time.Second
	outageFirst = 20 * time.Second
	// outageMost is also the longest gap that is told up to now: those who judge look back for little more than two
	// minutes, by where a gap begins. Behind it is one gap more, however long.
	outageMost = time.Minute
	// unnoticed is how long a connection may be dead before that shows: Go's keep-alive asks after 15 s, and nine times
	// more.
	unnoticed = 150 * time.Second
)

// outage is what a live source has not heard. Times are the sensor clock's.
type outage struct {
	lastMessage treaty.Time // the last message, or the start
	from        treaty.Time // since when it is deaf, and that is not told; 0: all is told
	until       treaty.Time // when that ended; 0: it lasts
	next        treaty.Time // before then nothing is told
	wait        time.Duration
}

// begin is a new start; up to known, 0 where nobody knows, everything was kept or told before.
func (l *outage) begin(now, known treaty.Time, resumes bool) {
	*l = outage{lastMessage: now}
	if known > 0 {
		l.lastMessage, l.from = min(known, now), min(known, now)
	}
	if resumes {
		l.next = now.Add(outageMost)
	}
}

// down: nobody listens.
func (l *outage) down(now treaty.Time, resumes bool) {
	if l.from == 0 {
		l.from = min(now, max(l.lastMessage, now.Add(-unnoticed)))
		if resumes {
			l.next = max(l.next, now.Add(outageMost))
		}
	}
	l.until = 0
}

// up: it is connected, and whatever was sent meanwhile is coming, or is lost.
func (l *outage) up(now treaty.Time, resumed bool) {
	if l.until = now; resumed && now.Sub(l.from) <= outageMost {
		l.from = 0
	}
}

// due is what is to be told now.
func (l *outage) due(now treaty.Time) (out []Raw) {
	if l.next.Sub(now) > outageMost { // the clock was set back
		l.next = now
	}
	l.lastMessage, l.until = min(l.lastMessage, now), min(l.until, now)
	l.from = min(l.from, cmp.Or(l.until, now))
	switch {
	case l.from == 0 && now > l.next.Add(outageMost):
		l.wait = 0
		return nil
	case l.from == 0 || now < l.next:
		return nil
	}
	tell := func(end treaty.Time) {
		r := Loss{Within: end.Sub(l.from), Cause: nobodyListened}.Raw()
		r.Recv, l.from = end, end
		out = append(out, r)
	}
	end := cmp.Or(l.until, now)
	if end.Sub(l.from) > outageMost {
		tell(end.Add(-outageMost))
	}
	tell(end)
	if l.until != 0 {
		l.from = 0
	}
	l.wait = min(max(2*l.wait, outageFirst), outageMost)
	l.next = now.Add(l.wait)
	return out
}

// listen tells what a live source does not hear.
func (in *Intake) listen(ctx context.Context, p *input) error {
	t := time.NewTicker(outageTick)
	defer t.Stop()
	for {
		select {
		case <-t.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		now := in.cfg.Clock.Now()
		p.mu.Lock()
		untold, raws := p.outage.from, p.outage.due(now)
		p.mu.Unlock()
		if safe := p.queue.safe(now); safe > 0 { // what came just now may still be the source's
			p.cfg.Live.remember(min(safe.Add(-outageTick), cmp.Or(untold, now)))
		}
		if len(p.cfg.Stations) == 0 {
			continue // a dead letter each time would help nobody
		}
		for _, r := range raws {
			in.lost(p, &r)
			if err := p.queue.put(ctx, queued{in.stamp(p, r), nil}); err != nil {
				return err
			}
		}
	}
}

// connection notes that a live source is connected, or is not.
func (in *Intake) connection(p *input, up bool) {
	v := p.cfg.Live
	if v == nil {
		return
	}
	resumed := up && v.Resumed != nil && v.Resumed()
	now := in.cfg.Clock.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	if up {
		p.outage.up(now, resumed)
	} else {
		p.outage.down(now, v.Resumed != nil)
	}
}

// since is when a live source begins to count as deaf.
func (in *Intake) since(p *input) {
	v := p.cfg.Live
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outage.begin(in.cfg.Clock.Now(), v.remembered(), v.Resumed != nil)
	if len(p.cfg.Stations) == 0 {
		in.cfg.Log.Warn("this source lists no sensors, so no gap is sealed while it is disconnected, "+
			"and an outage looks like quiet", slog.String("source", p.cfg.ID))
	}
}

// remembered is up to when everything was kept or told before this process, 0 where nobody knows.
func (v *Live) remembered() treaty.Time {
	info, err := os.Stat(v.Memory)
	if err != nil {
		return 0
	}
	return treaty.TimeOf(info.ModTime())
}

// remember writes it down for the next process. Where that fails, or the power does, the time stays older, and the gap
// becomes longer than it was.
func (v *Live) remember(t treaty.Time) {
	if v.Memory == "" {
		return
	}
	at := time.Unix(0, int64(t))
	if os.Chtimes(v.Memory, time.Time{}, at) == nil {
		return
	}
	if f, err := os.OpenFile(v.Memory, os.O_CREATE, 0o600); err == nil {
		_ = f.Close()
		_ = os.Chtimes(v.Memory, time.Time{}, at)
	}
}
