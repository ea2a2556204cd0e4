package sensorio

import (
	"cmp"
	"context"
	"os"
	"time"

	"truceline/treaty"
)

// Live describes a transport whose senders keep sending while it is disconnected, so that their messages are lost. The
// resulting silence must not be mistaken for an absence of fire. The intake therefore records a Loss that starts at the
// last message received. It does so periodically during the outage, and once more when the connection is back.
type Live struct {
	// Resumed reports, after Connect, whether everything sent since the previous connection will still be delivered. If
	// so, an outage is recorded only if it lasted so long that the delayed messages are too late to be judged. If
	// Resumed is nil, messages sent during an outage are always lost.
	Resumed func() bool
	// Memory is the path of a file from which a restarted node learns how long it was down. The file's modification
	// time is set to a watermark: the time, on the sensor clock, up to which every message is either stored or reported
	// as lost. If Memory is empty, the time between two runs is not reported as a loss.
	Memory string
}

const (
	causeOutage = "nobody listened"
	// outageTick is the interval between checks for an outage. An outage is reported at once, and then after 20 s, 40 s
	// and every minute, even if the connection flaps. The reports are spaced out because each is itself a detection.
	// Only a limited number of a nation's detections are judged in each 20 s, and the reports count towards that limit.
	outageTick          = 2 * time.Second
	firstOutageInterval = 20 * time.Second
	// maxOutageInterval is the longest interval between two reports of an outage. It also bounds the period that the
	// newest report covers, so a longer outage is split into two reports: one for its last minute, and one for all the
	// time before. The split is needed because the assessment of an incident finds these reports by their start time,
	// and looks back little more than two minutes.
	maxOutageInterval = time.Minute
	// maxUndetectedOutage is how long a dead connection can go unnoticed: Go's TCP keep-alive probes after 15 s, and
	// then nine more times.
	maxUndetectedOutage = 150 * time.Second
)

// outage tracks the time for which a source has been disconnected, and so has missed messages. All times are on the
// sensor clock.
type outage struct {
	lastMessage treaty.Time // arrival of the last message, or the time of startup
	from        treaty.Time // start of the unreported part of the outage; 0 if there is none
	until       treaty.Time // end of the outage; 0 while it lasts
	next        treaty.Time // earliest time of the next report
	held        treaty.Time // until this time no report is made, because the source may resume
	wait        time.Duration
	lost        bool // a connection since `from` did not resume, so a later one that does cannot cancel the report
}

// begin resets l at startup. `known` is the time up to which the previous run either stored all messages or reported
// them as lost, or 0 if there is no such time.
func (l *outage) begin(now, known treaty.Time, resumes bool) {
	*l = outage{lastMessage: now}
	if known > 0 {
		l.lastMessage, l.from = min(known, now), min(known, now)
	}
	if resumes {
		l.held = now.Add(maxOutageInterval)
	}
}

// down records that the source is disconnected.
func (l *outage) down(now treaty.Time, resumes bool) {
	if l.from == 0 {
		l.from, l.lost = min(now, max(l.lastMessage, now.Add(-maxUndetectedOutage))), false
		if resumes {
			l.held = now.Add(maxOutageInterval)
		}
	}
	l.until = 0
}

// up records that the source is connected again. A short outage is not reported if `resumed` is true, which means that
// the messages sent meanwhile will still be delivered.
func (l *outage) up(now treaty.Time, resumed bool) {
	l.until, l.held, l.lost = now, 0, l.lost || !resumed
	if !l.lost && now.Sub(l.from) <= maxOutageInterval {
		l.from = 0
	}
}

// due returns the Loss messages to store now, and schedules the next report.
func (l *outage) due(now treaty.Time) (out []Raw) {
	if max(l.next, l.held).Sub(now) > maxOutageInterval { // the clock was set back
		l.next, l.held = now, 0
	}
	l.lastMessage, l.until = min(l.lastMessage, now), min(l.until, now)
	l.from = min(l.from, cmp.Or(l.until, now))
	switch {
	case l.from == 0 && now > l.next.Add(maxOutageInterval):
		l.wait = 0
		return nil
	case l.from == 0 || now < max(l.next, l.held):
		return nil
	}
	report := func(end treaty.Time) {
		r := Loss{Within: end.Sub(l.from), Cause: causeOutage}.Raw()
		r.Recv, l.from = end, end
		out = append(out, r)
	}
	end := cmp.Or(l.until, now)
	if end.Sub(l.from) > maxOutageInterval {
		report(end.Add(-maxOutageInterval))
	}
	report(end)
	if l.until != 0 {
		l.from = 0
	}
	l.wait = min(max(2*l.wait, firstOutageInterval), maxOutageInterval)
	l.next = now.Add(l.wait)
	return out
}

// reportOutages periodically queues the outages of a source as Loss messages. It also saves the time up to which all
// messages are stored or reported as lost, so that a restart can tell how long the node was down.
func (in *Intake) reportOutages(ctx context.Context, p *input) error {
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
		unreported, raws := p.outage.from, p.outage.due(now)
		p.mu.Unlock()
		// Save, for the next run, the time up to which all messages are stored. Subtract outageTick from the time that
		// the queue reports, because the source may have received messages that it has not yet queued.
		if safe := p.queue.storedUntil(now); safe > 0 {
			p.cfg.Live.storeWatermark(min(safe.Add(-outageTick), cmp.Or(unreported, now)))
		}
		for _, r := range raws {
			if in.recordLoss(p, &r); len(in.stations(&p.cfg)) == 0 {
				continue // the source has no sensors to report the loss for, so a Loss would become a dead letter
			}
			if err := p.queue.put(ctx, queued{in.stamp(p, r), nil}); err != nil {
				return err
			}
		}
	}
}

// recordConnection notes that a source has connected or disconnected, so that its outages can be reported. It does
// nothing if SourceConfig.Live is nil.
func (in *Intake) recordConnection(p *input, up bool) {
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

// initOutage starts to track a source's outages. The first outage is the node's own downtime. It begins at the time up
// to which the previous run had stored all messages or reported them as lost.
func (in *Intake) initOutage(p *input) {
	v := p.cfg.Live
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outage.begin(in.cfg.Clock.Now(), v.loadWatermark(), v.Resumed != nil)
}

// loadWatermark returns the time up to which the previous run either stored all messages or reported them as lost. It
// returns 0 if that time is unknown.
func (v *Live) loadWatermark() treaty.Time {
	info, err := os.Stat(v.Memory)
	if err != nil {
		return 0
	}
	return treaty.TimeOf(info.ModTime())
}

// storeWatermark saves t, the time up to which all messages are stored or reported as lost, for the next run. It
// ignores errors and does not sync: if the next run finds an older time, it merely reports a longer outage than the
// real one.
func (v *Live) storeWatermark(t treaty.Time) {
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
