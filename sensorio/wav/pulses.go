package wav

import (
	"errors"
	"fmt"
	"io"
	"math"

	"truceline/sensorio/picker"
	"truceline/treaty"
)

// blockFrames is the number of frames that are read and processed at a time.
const blockFrames = 4096

// Pulses finds the pulses in all channels of a Reader, block by block.
type Pulses struct {
	r       *Reader
	start   treaty.Time
	done    int64 // the number of frames processed
	pickers []*picker.Picker
	cell    treaty.Time // the width of the time cells to which picks are assigned
	block   [][]float64
	joints  []picker.Joint // each channel's unusable samples in the last block
	// A triggered recording last omitted audio before lastOmissionFrame. omittedTotal is the omitted time including
	// that omission, and omittedBefore excluding it.
	lastOmissionFrame           int64
	omittedTotal, omittedBefore treaty.Time
}

// NewPulses returns a Pulses that reads from r, whose first sample was taken at start.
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

// time returns the time of a frame, including any omitted audio before it. The method frame is its inverse.
func (p *Pulses) time(frame int64) treaty.Time { return p.addOmitted(p.start + p.duration(frame)) }

func (p *Pulses) frame(at treaty.Time) int64 {
	at -= p.start + p.omittedTotal
	if at < p.duration(p.lastOmissionFrame) {
		at += p.omittedTotal - p.omittedBefore
	}
	return int64(math.Round(float64(at) / 1e9 * float64(p.r.Rate)))
}

// duration returns the playing time of a number of frames.
func (p *Pulses) duration(frames int64) treaty.Time {
	rate := int64(p.r.Rate)
	return treaty.Time(frames/rate*1e9 + frames%rate*1e9/rate)
}

// addOmitted adds the omitted audio before at to a time that was computed by counting frames.
func (p *Pulses) addOmitted(at treaty.Time) treaty.Time {
	if at < p.start+p.duration(p.lastOmissionFrame) {
		return at + p.omittedBefore
	}
	return at + p.omittedTotal
}

// Next processes the next block, and calls emit for each pulse whose onset is now known, ordered by channel and then by
// time. It returns io.EOF at the end. Pulses that were emitted before an error remain valid. The pickers keep their
// noise estimates across omitted audio; after a reset they would miss the sound that triggered the recorder.
func (p *Pulses) Next(emit func(channel int, k picker.Pick)) error {
	n, err := p.r.Read(p.block)
	if p.r.omittedFrames > 0 {
		p.lastOmissionFrame, p.omittedBefore = p.done, p.omittedTotal
		p.omittedTotal += p.duration(p.r.omittedFrames)
	}
	at := p.start + p.duration(p.done)
	for c, one := range p.pickers {
		p.joints[c] = one.Push(at, p.block[c][:n], func(k picker.Pick) {
			k.Time = p.addOmitted(k.Time)
			k.Cell = k.Time - k.Time%p.cell
			emit(c, k)
		})
	}
	p.done += int64(n)
	return err
}

// All calls emit for each remaining pulse. It returns nil, not io.EOF, at the end.
func (p *Pulses) All(emit func(channel int, k picker.Pick)) error {
	for {
		if err := p.Next(emit); errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}
