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

// Pulses finds the impulsive sounds, such as shots, in all channels of a Reader. It processes one block of samples at a
// time.
type Pulses struct {
	r       *Reader
	start   treaty.Time
	done    int64 // the number of frames processed
	pickers []*picker.Picker
	// `cell` is a step of time. A sound is identified by its time, rounded down to a multiple of this step.
	cell   treaty.Time
	block  [][]float64
	joints []picker.Joint // each channel's unusable samples in the last block
	// A triggered recorder omits quiet audio from its file. lastOmissionFrame is the first frame after the latest
	// omission. omittedTotal is the duration of all omissions so far, and omittedBefore is the same without the latest
	// one.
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

// time returns the time of a frame. It accounts for any quiet audio that the recorder omitted before that frame.
// [Pulses.frame] is its inverse.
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

// addOmitted corrects a time that was computed by counting frames. It adds the duration of the quiet audio that the
// recorder omitted before that time.
func (p *Pulses) addOmitted(at treaty.Time) treaty.Time {
	if at < p.start+p.duration(p.lastOmissionFrame) {
		return at + p.omittedBefore
	}
	return at + p.omittedTotal
}

// Next processes the next block of samples, and calls emit for each impulsive sound whose start is now known, ordered
// by channel and then by time. It returns io.EOF at the end. Sounds that were emitted before an error remain valid.
//
// If the recorder omitted quiet audio, the detectors keep their noise estimates across the omission. If they were
// reset, they would miss the sound that made the recorder resume.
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
