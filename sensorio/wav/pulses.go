package wav

import (
	"errors"
	"fmt"
	"io"
	"math"

	"truceline/sensorio/picker"
	"truceline/treaty"
)

// blockFrames is how many frames are in memory at a time.
const blockFrames = 4096

// Pulses finds the pulses in all channels of a Reader, block by block.
type Pulses struct {
	r       *Reader
	start   treaty.Time
	done    int64 // frames
	pickers []*picker.Picker
	cell    treaty.Time // width of a pick's cell
	block   [][]float64
	joints  []picker.Joint // of the last block
	// Quiet was last left out before the frame joined: how much of it up to there, and how much before.
	joined        int64
	quiet, before treaty.Time
}

// NewPulses listens to r, the first sample of which was taken at start.
func NewPulses(r *Reader, start treaty.Time, cfg picker.Config) (*Pulses, error) {
	if cfg.Rate != float64(r.Rate) {
		return nil, fmt.Errorf("wav: the picker is set for %v Hz, the samples are of %d", cfg.Rate, r.Rate)
	}
	p := &Pulses{r: r, start: start, cell: max(1, treaty.Time(cfg.Dead/2))}
	for range r.Channels {
		one, err := picker.New(cfg)
		if err != nil {
			return nil, err
		}
		p.pickers, p.block = append(p.pickers, one), append(p.block, make([]float64, blockFrames))
	}
	p.joints = make([]picker.Joint, r.Channels)
	return p, nil
}

// time is that of a frame; frame is the one at a time.
func (p *Pulses) time(frame int64) treaty.Time { return p.later(p.start + p.long(frame)) }

func (p *Pulses) frame(at treaty.Time) int64 {
	at -= p.start + p.quiet
	if at < p.long(p.joined) {
		at += p.quiet - p.before
	}
	return int64(math.Round(float64(at) / 1e9 * float64(p.r.Rate)))
}

// long is how long frames take.
func (p *Pulses) long(frames int64) treaty.Time {
	rate := int64(p.r.Rate)
	return treaty.Time(frames/rate*1e9 + frames%rate*1e9/rate)
}

// later adds the quiet that was left out to a time that was counted by frames.
func (p *Pulses) later(at treaty.Time) treaty.Time {
	if at < p.start+p.long(p.joined) {
		return at + p.before
	}
	return at + p.quiet
}

// Next takes the next block and calls emit for each pulse whose onset is known then: channel by channel, in each by
// time. It is io.EOF at the end; after any error what was emitted stands. Where quiet was left out the pickers go on
// with what they know of the noise: what ended the quiet comes so soon behind it that they would miss it.
func (p *Pulses) Next(emit func(channel int, k picker.Pick)) error {
	n, err := p.r.Read(p.block)
	if p.r.leftOut > 0 {
		p.joined, p.before = p.done, p.quiet
		p.quiet += p.long(p.r.leftOut)
	}
	at := p.start + p.long(p.done)
	for c, one := range p.pickers {
		p.joints[c] = one.Push(at, p.block[c][:n], func(k picker.Pick) {
			k.Time = p.later(k.Time)
			k.Cell = k.Time - k.Time%p.cell
			emit(c, k)
		})
	}
	p.done += int64(n)
	return err
}

// All calls emit for the pulses up to the end, which is not an error here.
func (p *Pulses) All(emit func(channel int, k picker.Pick)) error {
	for {
		if err := p.Next(emit); errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}
