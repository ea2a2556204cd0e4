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

// A heldRecord is a miniSEED record whose acknowledgement to its source is being delayed.
type heldRecord struct {
	ack   sensorio.Ack
	end   treaty.Time
	order int // the record's index in order of arrival, across all channels
}

// A lane holds the unacknowledged miniSEED records of one channel, or of all channels of an array.
type lane struct {
	queue    []heldRecord
	end      treaty.Time // the end time of the latest record
	lookback treaty.Time // a record is still needed until the channel's data extends this far beyond it
	unstored int         // the number of detections that are not stored yet
}

// An ackQueue delays the acknowledgement of miniSEED records until the pickers (the detectors of wave arrivals) no
// longer need them. While a channel has a detection that is not stored yet, none of its records is acknowledged. After
// a crash, the picker would need those records to find that detection again.
type ackQueue struct {
	mu         sync.Mutex
	lanes      map[miniseed.SourceID]*lane
	added      int   // the number of records added so far
	generation int   // incremented at each restart, which invalidates the outstanding Acks
	storeErr   error // set if a detection could not be stored
}

// An unacknowledged miniSEED record is acknowledged anyway once maxBehind later records, of any channel, have arrived.
// Otherwise a channel that has stopped would hold its last records forever, and the saved position from which its
// station resumes could never advance. A crash just after such a forced acknowledgement may lose that channel's last
// wave arrival. The check runs every sweepEvery records.
const (
	maxBehind  = 4096
	sweepEvery = 256
)

var errResend = errors.New("the picker has restarted and needs the record again")

// restart gives all unacknowledged miniSEED records a negative acknowledgement, so that their source resends them.
func (h *ackQueue) restart(ctx context.Context) {
	h.mu.Lock()
	lanes := h.lanes
	h.lanes, h.storeErr = map[miniseed.SourceID]*lane{}, nil
	h.generation++
	h.mu.Unlock()
	for _, l := range lanes {
		for _, r := range l.queue {
			if r.ack != nil {
				_ = r.ack(ctx, errResend) // the result of a negative acknowledgement does not matter
			}
		}
	}
}

// failed returns the error from storing a detection, or nil if none has failed.
func (h *ackQueue) failed() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.storeErr
}

// add queues the acknowledgement (Ack) of a miniSEED record of the given channel, and acknowledges the earlier records
// that are no longer needed. `onsets` is the number of detections that the record has produced.
func (h *ackQueue) add(
	ctx context.Context, id miniseed.SourceID, end, lookback treaty.Time, onsets int, ack sensorio.Ack,
) error {
	h.mu.Lock()
	l := h.lanes[id]
	if l == nil {
		l = &lane{}
		h.lanes[id] = l
	}
	l.end, l.lookback, l.unstored = end, lookback, l.unstored+onsets
	l.queue = append(l.queue, heldRecord{ack, end, h.added})
	h.added++
	acks := h.releaseUnneeded(l)
	if h.added%sweepEvery == 0 {
		acks = append(acks, h.releaseStale()...)
	}
	h.mu.Unlock()
	return acknowledge(ctx, acks)
}

// onsetAck returns the Ack to call when one detection of the given channel has been stored. Once all of the channel's
// detections are stored, that Ack also acknowledges the channel's miniSEED records that are no longer needed.
func (h *ackQueue) onsetAck(id miniseed.SourceID) sensorio.Ack {
	h.mu.Lock()
	round := h.generation
	h.mu.Unlock()
	return func(ctx context.Context, err error) error {
		h.mu.Lock()
		if round != h.generation {
			h.mu.Unlock()
			return nil
		}
		if err != nil {
			h.storeErr = fmt.Errorf("an onset was not kept: %w", err)
			h.mu.Unlock()
			return nil
		}
		l := h.lanes[id]
		l.unstored--
		acks := h.releaseUnneeded(l)
		h.mu.Unlock()
		return acknowledge(ctx, acks)
	}
}

// releaseUnneeded removes from l the miniSEED records that are too old to affect any further detection, and returns
// their Acks. h.mu must be held.
func (h *ackQueue) releaseUnneeded(l *lane) (acks []sensorio.Ack) {
	for l.unstored == 0 && h.storeErr == nil && len(l.queue) > 0 && l.queue[0].end+l.lookback <= l.end {
		acks = append(acks, l.take())
	}
	return acks
}

// releaseStale removes the miniSEED records that are more than maxBehind records old, and returns their Acks. It skips
// each channel that still has an unstored detection. h.mu must be held.
func (h *ackQueue) releaseStale() (acks []sensorio.Ack) {
	for _, l := range h.lanes {
		for l.unstored == 0 && h.storeErr == nil && len(l.queue) > 0 && l.queue[0].order < h.added-maxBehind {
			acks = append(acks, l.take())
		}
	}
	return acks
}

// take removes the oldest miniSEED record from the queue, and returns its Ack.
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
