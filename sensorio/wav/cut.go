package wav

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Config is what a recording does not say itself.
type Config struct {
	// Raw is the form of raw PCM; nil for a WAV file.
	Raw *Format
	// Start is when the first sample was taken.
	Start treaty.Time
	// StartSigma is how well Start is known, beside the sensors' clocks; 0: to the tick.
	StartSigma time.Duration
	// Now is for live sound, in the place of Start: its samples are dated by their coming.
	Now func() treaty.Time
	// Sensors are the channels in their order.
	Sensors []picker.Sensor
	// Guest stands in for Sensors in a file that somebody only looks at; its number is added to the name.
	Guest *picker.Sensor
	// Before and After are how much of the sound around a pulse goes with its message; 0: 0.1 s and 0.4 s, enough to
	// hear, and to pick again, a shot and its echo. A message waits for what comes after.
	Before, After time.Duration
}

// What Before and After may be, so that a message of ordinary sound (16 kHz, 16 bits) holds both whole.
const (
	leastAround = 100 * time.Millisecond
	mostAround  = 10 * time.Second
	// mostLiveAfter is how long live sound may wait: what is sealed later than others can have shown theirs is no
	// independent evidence.
	mostLiveAfter = time.Second
)

// CheckAround refuses a Before or After that no message holds, or for which live sound waits too long.
func (c *Config) CheckAround(live bool) error {
	var errs []error
	for _, a := range []struct {
		name string
		long time.Duration
		most time.Duration
	}{{"before", c.Before, mostAround}, {"after", c.After, mostAround}} {
		if live && a.name == "after" {
			a.most = mostLiveAfter
		}
		if a.long != 0 && (a.long < leastAround || a.long > a.most) {
			errs = append(errs, fmt.Errorf("%s: %s: a pulse is kept with %s to %s of the sound %s it", a.name, a.long,
				leastAround, a.most, a.name))
		}
	}
	return errors.Join(errs...)
}

func (c Config) validate(channels int) ([]picker.Sensor, error) {
	sensors := c.Sensors
	for i := 1; c.Guest != nil && len(sensors) < channels; i++ {
		s := *c.Guest
		s.ID += treaty.SensorID(fmt.Sprint(i))
		sensors = append(slices.Clip(sensors), s)
	}
	if len(sensors) != channels {
		return nil, fmt.Errorf("wav: %d channels and %d sensors: name one for each", channels, len(sensors))
	}
	if (c.Start > 0) == (c.Now != nil) {
		return nil, errors.New("wav: a recording needs the time of its first sample, live sound a clock")
	}
	for _, s := range sensors {
		if err := s.Validate(); err != nil {
			return nil, err
		}
	}
	sensors = slices.Clone(sensors)
	for i := range sensors {
		sensors[i].ClockSigma = time.Duration(math.Hypot(float64(sensors[i].ClockSigma), float64(c.StartSigma)))
	}
	return sensors, nil
}

// Cut cuts sound into messages for Decoder: a pulse, or a time in which a microphone was dead, with the sound around
// it. The same recording gives the same messages; live sound does not.
func Cut(r io.Reader, cfg Config) sensorio.Cutter {
	cfg.Before, cfg.After = cmp.Or(cfg.Before, 100*time.Millisecond), cmp.Or(cfg.After, 400*time.Millisecond)
	return &cutter{cfg: cfg, from: r}
}

type cutter struct {
	cfg     Config
	from    io.Reader
	pulses  *Pulses // nil before the first Next
	sensors []picker.Sensor
	live    *live
	tape    tape
	wait    []waiting
	dead    []dead        // by channel
	said    []treaty.Time // by channel: the turn in which it last said that it works
	out     []sensorio.Piece
	err     error
	began   treaty.Original // what the first sample's time was converted from
}

// waiting is a detection whose sound is not all there yet.
type waiting struct {
	channel int
	at      int64 // frame
	d       treaty.Detection
}

// dead is a run of samples that say nothing.
type dead struct {
	from treaty.Time
	lost int
}

// Next returns the next message.
func (c *cutter) Next() (sensorio.Piece, error) {
	if c.pulses == nil && c.err == nil {
		c.err = c.begin()
	}
	for len(c.out) == 0 {
		if c.err != nil {
			return sensorio.Piece{}, c.err
		}
		c.block()
	}
	p := c.out[0]
	c.out = c.out[1:]
	return p, nil
}

func (c *cutter) begin() (err error) {
	var r *Reader
	if c.cfg.Raw != nil {
		r, err = NewRaw(c.from, *c.cfg.Raw)
	} else {
		r, err = NewReader(c.from)
	}
	if err != nil {
		return err
	}
	if c.sensors, err = c.cfg.validate(r.Channels); err != nil {
		return err
	}
	start, name := c.cfg.Start, ""
	if f, ok := c.from.(interface{ Name() string }); ok {
		name = filepath.Base(f.Name())
	}
	if c.cfg.Raw == nil && c.cfg.Now == nil && (r.hasTrigger || triggeredName.MatchString(name)) {
		r.triggered()
	}
	if c.cfg.Now != nil {
		c.live = &live{now: c.cfg.Now, start: c.cfg.Now()}
		start = c.live.start
	} else if name != "" {
		c.began = came(name, start)
	}
	c.dead, c.said, c.tape.Format = make([]dead, r.Channels), make([]treaty.Time, r.Channels), r.Format
	c.pulses, err = NewPulses(r, start, picker.Acoustic(float64(r.Rate)))
	return err
}

// block listens to the next block of all channels.
func (c *cutter) block() {
	p := c.pulses
	from := p.time(p.done)
	before := len(c.wait)
	c.err = p.Next(func(ch int, k picker.Pick) {
		at := p.frame(k.Time)
		if c.live != nil {
			if k.Time = c.live.date(k.Time); k.Time == 0 {
				return
			}
			k.Cell = k.Time // the next stream counts its cells from another beginning
		}
		c.wait = append(c.wait, waiting{ch, at, c.sensors[ch].Detection(k, treaty.Hash{})})
	})
	if c.live != nil {
		c.live.came(p.time(p.done))
	}
	if n := p.r.leftOut; n > 0 {
		c.leftOut(before, treaty.Gap{
			Begin: from, End: from + p.long(n), Lost: uint64(n),
			Cause: "quiet that the triggered recorder left out",
		})
		from += p.long(n)
	}
	c.tape.add(p.r.last(p.done - c.tape.next))
	last := c.err != nil
	for ch, j := range p.joints {
		c.silence(ch, j.Flat+j.Bad, from, last)
		c.works(ch)
	}
	c.wait = slices.DeleteFunc(c.wait, func(w waiting) bool {
		if !last && c.tape.next < w.at+c.tape.frames(c.cfg.After) {
			return false
		}
		c.say(w)
		return true
	})
	if !last {
		c.tape.forget(c.oldest())
	}
}

// works tells of a live microphone that it works. A recording tells it of no time that still matters.
func (c *cutter) works(ch int) {
	if c.live == nil || c.dead[ch].lost > 0 {
		return
	}
	at := c.live.date(c.pulses.time(c.pulses.done))
	if at == 0 {
		return
	}
	d, turn, due := c.sensors[ch].Works(at, c.said[ch])
	if !due {
		return
	}
	b, err := encode(&d, nil)
	if err != nil {
		c.err = errors.Join(c.err, fmt.Errorf("wav: say that %q works: %w", d.Sensor, err))
		return
	}
	c.said[ch] = turn
	c.out = append(c.out, sensorio.Piece{Bytes: b, Read: c.tape.next * int64(c.tape.frame())})
}

// leftOut tells of quiet in which the recorder wrote nothing. The first waiting detections were made before it, and
// no sound from behind it belongs to them.
func (c *cutter) leftOut(waiting int, g treaty.Gap) {
	for _, w := range c.wait[:waiting] {
		c.say(w)
	}
	c.wait = slices.Delete(c.wait, 0, waiting)
	c.tape.b = c.tape.b[:0]
	for ch := range c.sensors {
		c.gap(ch, g)
	}
}

// OpenGapCause is the cause of a gap that has not ended yet.
const OpenGapCause = "samples stand still, or are no numbers"

// silence tells when a microphone dies, and when it has come back, once each and not with every block in between. lost
// are the samples of the block from a time that say nothing.
func (c *cutter) silence(ch, lost int, from treaty.Time, last bool) {
	until := c.pulses.time(c.pulses.done)
	was := &c.dead[ch]
	if lost > 0 {
		if was.lost == 0 {
			was.from = from
			if !last {
				c.gap(ch, treaty.Gap{
					Begin: from, End: until, Lost: uint64(lost),
					Cause: OpenGapCause,
				})
			}
		}
		was.lost += lost
		from = until
	}
	if was.lost > 0 && (lost == 0 || last) {
		c.gap(ch, treaty.Gap{
			Begin: was.from, End: from, Lost: uint64(was.lost),
			Cause: "samples stood still, or were no numbers",
		})
		*was = dead{}
	}
}

func (c *cutter) gap(ch int, g treaty.Gap) {
	if c.live != nil {
		g.Begin, g.End = g.Begin+c.live.shift(), g.End+c.live.shift()
	}
	d := c.sensors[ch].Detection(picker.Pick{Time: g.Begin}, treaty.Hash{})
	d.NativeID, d.Arrival, d.Gap = fmt.Sprintf("gap-%d-%d", g.Begin, g.End), nil, &g
	c.wait = append(c.wait, waiting{ch, c.pulses.done, d})
}

// oldest is the first frame that a message may still need.
func (c *cutter) oldest() int64 {
	at := c.tape.next - c.tape.frames(pickedWithin)
	for _, w := range c.wait {
		at = min(at, w.at)
	}
	return at - c.tape.frames(c.cfg.Before)
}

func (c *cutter) say(w waiting) {
	w.d.AddOriginal(c.began)
	b, err := encode(&w.d, c.excerpt(w.channel, w.at))
	if err != nil {
		if c.err == nil || errors.Is(c.err, io.EOF) {
			c.err = fmt.Errorf("wav: a pulse at %s: %w", w.d.Time.Value, err)
		}
		return
	}
	c.out = append(c.out, sensorio.Piece{Bytes: b, Read: c.tape.next * int64(c.tape.frame())})
}

// live dates the samples of a stream by their coming. None can have come before it was taken, so of the last blocks the
// one with the least delay says most; what that one took too is the clock's sigma to cover. A stream that loses samples
// is early by them until all of those blocks have gone by.
type live struct {
	now    func() treaty.Time
	start  treaty.Time
	delays [liveBlocks]treaty.Time // against a stream that began at start and never waits
	blocks int
}

const (
	// liveBlocks of blockFrames are 22 s at 12 kHz.
	liveBlocks = 64
	// liveSettle blocks are heard before anything is reported: what a pipe had in store when it was opened is older
	// than it looks.
	liveSettle = 16
)

// came notes that all samples before end, in the stream's own time, are here now.
func (l *live) came(end treaty.Time) {
	l.delays[l.blocks%liveBlocks] = l.now() - end
	l.blocks++
}

func (l *live) shift() treaty.Time {
	return slices.Min(l.delays[:min(l.blocks, liveBlocks)])
}

// date is the time of what the stream's own time says, 0 while it cannot be told.
func (l *live) date(t treaty.Time) treaty.Time {
	if l.blocks < liveSettle {
		return 0
	}
	return t + l.shift()
}

const (
	// pickedWithin is more than a picker and a trigger take from an onset to its pick.
	pickedWithin = 100 * time.Millisecond
	// maxSound bounds the samples of one message, bytes: as text they fit into one of the raw log.
	maxSound = 700 << 10
)

// tape is the last frames of a recording, as they came.
type tape struct {
	Format
	b    []byte
	next int64 // the frame after the last
}

func (t *tape) frames(d time.Duration) int64 { return int64(d.Seconds() * float64(t.Rate)) }

func (t *tape) add(b []byte) {
	t.b = append(t.b, b...)
	t.next += int64(len(b) / t.frame())
}

// first is the frame that the tape begins with.
func (t *tape) first() int64 { return t.next - int64(len(t.b)/t.frame()) }

func (t *tape) forget(before int64) {
	if n := before - t.first(); n > 0 {
		t.b = append(t.b[:0], t.b[n*int64(t.frame()):]...)
	}
}

// excerpt is a WAV file of one channel around a frame.
func (c *cutter) excerpt(channel int, at int64) []byte {
	t := &c.tape
	from := max(t.first(), at-t.frames(c.cfg.Before))
	w := t.Encoding.bytes()
	to := min(t.next, at+t.frames(c.cfg.After), from+int64(maxSound/w))
	out := bytes.NewBuffer(header(t.Rate, t.Encoding, int(max(0, to-from))))
	for i := from; i < to; i++ {
		s := t.b[int(i-t.first())*t.frame()+channel*w:][:w]
		if t.BigEndian {
			s = slices.Clone(s)
			slices.Reverse(s)
		}
		out.Write(s)
	}
	return out.Bytes()
}
