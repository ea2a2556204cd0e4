package sim

import (
	"context"
	"slices"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Faults overlap, so no fault changes a link or a machine directly. Each is added to rehearsal.active or removed from
// it, and applyFaults derives the state of all links and machines from that list.

// scheduleFaults puts the beginning of every fault on the agenda.
func (h *rehearsal) scheduleFaults() {
	for _, f := range h.plot.Faults {
		if f.Imaged != 0 {
			h.agenda.add(f.Imaged, func() { h.computers[f.Nations[0]].takeImage() })
		}
		h.agenda.add(f.From, func() {
			if f.Cue == "" {
				h.beginFault(f, nil)
			} else {
				h.awaitCue(f)
			}
		})
	}
}

// beginFault starts a fault, and puts its repair on the agenda. If the checker already knows of the fault, `repaired`
// is the result of Checker.Fault, and otherwise nil.
func (h *rehearsal) beginFault(f plot.Fault, repaired func()) {
	f.From, f.Until = h.now(), max(f.Until, h.now())
	file, _ := h.fileToLose(f)
	undo, happens := h.damage(f)
	if !happens {
		return
	}
	h.say("fault: %s", f)
	h.figures.Faults++
	if repaired == nil {
		repaired = h.checker.Fault(f)
	}
	h.setActive(append(slices.Clone(h.active), &f))
	switch f.Kind {
	case plot.LostArchive, plot.LostExhibit:
		h.watchFile(f, file, repaired)
	case plot.Pause: // its end does not wait for the checker
		h.agenda.add(f.Until.Add(-time.Second), func() { h.checker.ExpectAlarms(h.ctx) })
	case plot.FullDisk: // a running node looks at its free space only once in several megabytes
		h.computers[f.Nations[0]].restart()
	}
	h.agenda.add(f.Until, func() {
		h.checker.ExpectAlarms(h.ctx)
		undo()
		repaired()
		h.setActive(slices.DeleteFunc(slices.Clone(h.active), func(other *plot.Fault) bool { return other == &f }))
		h.say("repaired: %s", f)
		if !slices.Contains(plot.Defects, f.Kind) {
			h.working.Go(func() { h.checker.ExpectReconnected(h.ctx) })
		}
	})
}

// damage causes the part of a fault that applyFaults cannot derive, and returns the function that undoes it. It
// reports false if the fault cannot happen now.
func (h *rehearsal) damage(f plot.Fault) (undo func(), happens bool) {
	switch f.Kind {
	case plot.Restart:
		for i, k := range f.Nations {
			h.agenda.add(f.From.Add(time.Duration(i)*plot.RestartEvery), h.computers[k].restart)
		}
	case plot.Replacement:
		h.computers[f.Nations[0]].replace()
		h.reload(f.Nations[0])
	case plot.DriftingClock:
		time.Sleep(time.Millisecond) // a process that has started at this instant has no clock yet
		h.slewClock(f.Nations[0], f.By)
		return func() { h.slewClock(f.Nations[0], -f.By) }, true
	case plot.BadMessages:
		return func() {}, h.sendBadMessages(f.Nations[0])
	case plot.LostArchive, plot.LostExhibit:
		return h.loseFile(f)
	case plot.LostRawLog:
		c := h.computers[f.Nations[0]]
		c.stop()
		happens = h.loseRawFile(h.diskOf(c.nation))
		c.start()
		return c.restart, happens
	}
	return func() {}, true
}

// setActive replaces the list of active faults, and applies it.
func (h *rehearsal) setActive(faults []*plot.Fault) {
	h.mu.Lock()
	h.active = faults
	h.mu.Unlock()
	h.applyFaults()
}

// faultsAt returns the active faults of a kind at a nation. Any goroutine may call it.
func (h *rehearsal) faultsAt(k treaty.Nation, kind plot.FaultKind) []*plot.Fault {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.active), func(f *plot.Fault) bool { return f.Kind != kind || !f.Affects(k) })
}

// clockError returns the offset of a nation's clock.
func (h *rehearsal) clockError(k treaty.Nation) (offset time.Duration) {
	for _, f := range h.faultsAt(k, plot.WrongClock) {
		offset += f.By
	}
	return offset
}

// advanceClock makes the clock of a nation's running nodes jump ahead. A sensor clock cannot be set, so it races.
func (h *rehearsal) advanceClock(k treaty.Nation, by time.Duration) {
	h.setClockSpeed(k, sensorio.MaxSpeed)
	time.Sleep(by / (sensorio.MaxSpeed - 1))
	h.setClockSpeed(k, 1)
}

// slewClock shifts the clock of a nation's running nodes by a second or two, within the next five.
func (h *rehearsal) slewClock(k treaty.Nation, by time.Duration) {
	const within = 5 * time.Second
	h.setClockSpeed(k, 1+by.Seconds()/within.Seconds())
	time.AfterFunc(within, func() { h.setClockSpeed(k, 1) })
}

func (h *rehearsal) setClockSpeed(k treaty.Nation, speed float64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, c := range h.clocks[k] {
		if err := c.SetSpeed(speed); err != nil {
			h.t.Error(err)
		}
	}
}

// freeSpace returns the unused bytes on a nation's disk.
func (h *rehearsal) freeSpace(k treaty.Nation) uint64 {
	switch {
	case len(h.faultsAt(k, plot.FullDisk)) > 0:
		return 10 << 20
	case len(h.faultsAt(k, plot.LowDisk)) > 0:
		return 1900 << 20
	}
	return 900 << 30
}

func (h *rehearsal) applyFaults() {
	for _, a := range h.networks {
		a.wire.set(func() { h.applyToLinks(a.World) })
	}
	var started []treaty.Nation
	for _, k := range h.plot.Nations {
		c := h.computers[k]
		if c == nil { // the nation has not joined yet
			continue
		}
		off, offset := len(h.faultsAt(k, plot.PowerCut)) > 0, h.clockError(k)
		switch {
		case off && !c.off:
			c.switchOff()
			if p := c.activePart(); h.plot.Brief != nil && strings.Contains(h.plot.Hostile[k], "amnesiac") {
				p.world.eraseVotes(p.seat.i)
			}
		case !off && c.off:
			c.switchOn()
			started = append(started, k)
		case offset > h.clockSet[k] && offset != 0:
			h.advanceClock(k, offset-h.clockSet[k])
		case offset != h.clockSet[k]:
			c.restart()
		}
		h.clockSet[k] = offset
		for _, f := range h.faultsAt(k, plot.Pause) {
			h.tools.Pause(k, f.Until.Std())
		}
	}
	if len(started) > 0 {
		h.reload(started[h.rng.IntN(len(started))])
	}
}

// applyToLinks sets the links of one accord's network. The caller must hold the wire's mutex.
func (h *rehearsal) applyToLinks(w *World) {
	clear(w.wire.blocked)
	clear(w.wire.slow)
	for _, f := range h.active {
		for i, a := range w.Net.Nations() {
			for j, b := range w.Net.Nations() {
				if f.Cuts(a, b) {
					w.wire.blocked[[2]int{i, j}] = true
				}
			}
			switch {
			case !f.Affects(a):
			case f.Kind == plot.SlowLink:
				w.wire.slow[i] += f.By
			case f.Kind == plot.Pause && f.Until.Std().After(w.wire.pausedUntil[i]):
				w.wire.pausedUntil[i] = f.Until.Std()
			}
		}
	}
}

// reload has a reader keep reloading the site of a starting node, if its nation is honest. A brief plot has no
// readers.
func (h *rehearsal) reload(k treaty.Nation) {
	if !h.plot.IsHostile(k) && h.plot.Brief == nil {
		h.working.Go(func() { h.people.Reload(h.ctx, k) })
	}
}

// awaitCue has a fault begin at the next occurrence of its cue.
func (h *rehearsal) awaitCue(f plot.Fault) {
	h.mu.Lock()
	h.waiting = append(h.waiting, f)
	h.mu.Unlock()
	if f.Cue != plot.OnWrite {
		return
	}
	k := f.Nations[0]
	if p := h.computers[k].activePart(); p != nil {
		p.seat.disk.notifyBefore(h.rng.IntN(20), func() bool { return h.cue(k, plot.OnWrite) })
	}
}

// cue reports an occurrence at a nation. If a fault waits for it, the fault begins at this moment of virtual time, and
// cue returns true. Any goroutine may call it.
func (h *rehearsal) cue(k treaty.Nation, cue plot.Cue) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	i := slices.IndexFunc(h.waiting, func(f plot.Fault) bool { return f.Cue == cue && h.now().Add(f.By) <= f.Until })
	if i < 0 || h.plot.IsHostile(k) {
		return false
	}
	f := h.waiting[i]
	h.waiting = slices.Delete(h.waiting, i, i+1)
	f.Nations, f.From, f.Until = []treaty.Nation{k}, h.now(), h.now().Add(f.By)
	var repaired func()
	if cue == plot.OnWrite { // the disk cuts the power at once, even while the agenda is busy with a check
		repaired = h.checker.Fault(f)
	}
	h.agenda.add(f.From, func() { h.beginFault(f, repaired) })
	return true
}

// sendBadMessages posts an unreadable message and a detection that is five minutes old. It reports whether the node
// has stored them.
func (h *rehearsal) sendBadMessages(k treaty.Nation) bool {
	reports := h.plot.Reports[k]
	i := slices.IndexFunc(reports, func(r scenario.Timed) bool { return r.Detection.Arrival != nil })
	if i < 0 {
		return false
	}
	old := reports[i].Detection
	old.NativeID, old.Time.Value = "delayed", h.now().Add(-5*time.Minute)
	line, err := ndjson.Encode(&old)
	if err != nil {
		h.t.Error(err)
	}
	return h.computers[k].post(append(line, "\n{\"sensor\": 7}\n"...))
}

// blackOut cuts the power of all machines, so that the last checks see only what the nodes have synced and read again.
// One nation on a slow link is filing remarks at that moment, so that some are FINAL and some are only on its disk.
func (h *rehearsal) blackOut(ctx context.Context) {
	honest := h.plot.Honest(h.plot.InForce(h.now()))
	filer := honest[len(honest)-1:]
	h.setActive([]*plot.Fault{{Kind: plot.SlowLink, Nations: filer, By: 400 * time.Millisecond}})
	for range 15 {
		time.Sleep(200 * time.Millisecond)
		h.people.Remark(ctx, filer[0])
	}
	h.say("the power fails everywhere, and returns")
	nations := h.inForce.Net.Nations()
	for _, k := range nations {
		h.computers[k].cut()
	}
	h.setActive(nil)
	for _, k := range nations {
		h.computers[k].start()
	}
	h.sleepUntil(h.now().Add(5 * time.Second))
	h.inForce.Settle(5 * time.Minute)
	h.checker.AuditAfterRestart(ctx)
}

// idleForADay keeps all machines switched off through the whole of the next day.
func (h *rehearsal) idleForADay(ctx context.Context) {
	const oneDay = 24 * time.Hour
	day, nations := treaty.DayOf(h.now()).Add(oneDay), h.inForce.Net.Nations()
	h.say("no node runs on %s", day.Date())
	h.setActive([]*plot.Fault{{Kind: plot.PowerCut, Nations: nations}})
	h.sleepUntil(day.Add(oneDay + time.Minute))
	h.setActive(nil)
	h.sleepUntil(h.now().Add(2*treaty.PublishEvery + 10*time.Second))
	h.inForce.Settle(5 * time.Minute)
	h.checker.ExpectUnwatched(ctx, day)
}
