package waveform

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// held is a record that is not acknowledged yet.
type held struct {
	ack   sensorio.Ack
	end   treaty.Time
	order int // in which the records came
}

// lane is what is held of one channel.
type lane struct {
	queue []held
	end   treaty.Time // of the record that came last
	need  treaty.Time // how far it must have gone on behind a record
	open  int         // onsets that were found and are not kept yet
}

// hold keeps the acknowledgements of records back, channel by channel. While an onset of a channel is not kept, nothing
// of it is acknowledged: to find the onset again, a picker would need what came before.
type hold struct {
	mu    sync.Mutex
	lanes map[miniseed.SourceID]*lane
	came  int   // records so far
	round int   // counts restarts, so that acknowledgements of before count no more
	lost  error // why an onset was not kept
}

// maxBehind is how many records may come after one that is held back. A channel that has ended would hold its last ones
// for ever, and with them its station's sequence number: after this many others they go, though a crash just then might
// cost the channel's last onset. They are looked for once in sweepEvery.
const (
	maxBehind  = 4096
	sweepEvery = 256
)

var errAgain = errors.New("the picker begins again and needs it again")

// restart gives back everything that is held, to be sent again.
func (h *hold) restart(ctx context.Context) {
	h.mu.Lock()
	lanes := h.lanes
	h.lanes, h.lost = map[miniseed.SourceID]*lane{}, nil
	h.round++
	h.mu.Unlock()
	for _, l := range lanes {
		for _, r := range l.queue {
			if r.ack != nil {
				_ = r.ack(ctx, errAgain) // a refusal needs no answer
			}
		}
	}
}

// failed is why an onset was not kept, nil where all were.
func (h *hold) failed() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.lost
}

// add holds a record back, with which a number of onsets were found.
func (h *hold) add(
	ctx context.Context, id miniseed.SourceID, end, need treaty.Time, onsets int, ack sensorio.Ack,
) error {
	h.mu.Lock()
	l := h.lanes[id]
	if l == nil {
		l = &lane{}
		h.lanes[id] = l
	}
	l.end, l.need, l.open = end, need, l.open+onsets
	l.queue = append(l.queue, held{ack, end, h.came})
	h.came++
	acks := h.passed(l)
	if h.came%sweepEvery == 0 {
		acks = append(acks, h.old()...)
	}
	h.mu.Unlock()
	return acknowledge(ctx, acks)
}

// hand is the acknowledgement of an onset of a channel.
func (h *hold) hand(id miniseed.SourceID) sensorio.Ack {
	h.mu.Lock()
	round := h.round
	h.mu.Unlock()
	return func(ctx context.Context, err error) error {
		h.mu.Lock()
		if round != h.round {
			h.mu.Unlock()
			return nil
		}
		if err != nil {
			h.lost = fmt.Errorf("an onset was not kept: %w", err)
			h.mu.Unlock()
			return nil
		}
		l := h.lanes[id]
		l.open--
		acks := h.passed(l)
		h.mu.Unlock()
		return acknowledge(ctx, acks)
	}
}

// passed takes what is no longer needed out of a lane. h.mu is held.
func (h *hold) passed(l *lane) (acks []sensorio.Ack) {
	for l.open == 0 && h.lost == nil && len(l.queue) > 0 && l.queue[0].end+l.need <= l.end {
		acks = append(acks, l.take())
	}
	return acks
}

// old takes out what too many records came after, of lanes that wait for no onset. h.mu is held.
func (h *hold) old() (acks []sensorio.Ack) {
	for _, l := range h.lanes {
		for l.open == 0 && h.lost == nil && len(l.queue) > 0 && l.queue[0].order < h.came-maxBehind {
			acks = append(acks, l.take())
		}
	}
	return acks
}

// take takes the oldest record out of a lane.
func (l *lane) take() sensorio.Ack {
	ack := l.queue[0].ack
	l.queue = l.queue[1:]
	return ack
}

func acknowledge(ctx context.Context, acks []sensorio.Ack) error {
	var errs []error
	for _, ack := range acks {
		if ack != nil {
			errs = append(errs, ack(ctx, nil))
		}
	}
	return errors.Join(errs...)
}
