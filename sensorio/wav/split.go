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

// Config configures Cut with the facts that a recording does not contain.
type Config struct {
	// Raw is the sample format of raw PCM, or nil for a WAV file.
	Raw *Format
	// Start is when the first sample was taken.
	Start treaty.Time
	// StartSigma is the uncertainty of Start, in addition to that of the sensors' clocks. 0 means that Start is exact.
	StartSigma time.Duration
	// Now is the clock for live audio, whose samples are dated by their arrival. Set either Now or Start.
	Now func() treaty.Time
	// Sensors has one sensor for each channel, in order.
	Sensors []picker.Sensor
	// Guest, if not nil, is the default sensor for audio channels that have no entry in Sensors. It lets a user inspect
	// a file whose microphones are not configured. Each such channel gets a copy, with a number appended to its ID.
	Guest *picker.Sensor
	// Before and After are the durations of audio that are stored before and after each pulse (an impulsive sound). The
	// defaults of 0.1 s and 0.4 s suffice to hear a shot and its echo, and to measure their arrival times again. Each
	// message is delayed by After, while that audio is collected.
	Before, After time.Duration
}

// The limits of Config.Before and Config.After. At 16 kHz and 16 bits, the longest audio excerpt still fits in one
// message.
const (
	minExcerpt = 100 * time.Millisecond
	maxExcerpt = 10 * time.Second
	// maxLiveAfter bounds Config.After for live audio, because each detection is delayed by that long. A detection that
	// is sealed after other nations could have revealed theirs is not independent evidence.
	maxLiveAfter = time.Second
)

// CheckAround returns an error if c.Before or c.After, the durations of audio kept around a sound, is out of range. The
// limit on c.After is stricter for live audio.
func (c *Config) CheckAround(live bool) error {
	var errs []error
	for _, a := range []struct {
		name string
		long time.Duration
		most time.Duration
	}{{"before", c.Before, maxExcerpt}, {"after", c.After, maxExcerpt}} {
		if live && a.name == "after" {
			a.most = maxLiveAfter
		}
		if a.long != 0 && (a.long < minExcerpt || a.long > a.most) {
			errs = append(errs, fmt.Errorf("%s: %s: a pulse is kept with %s to %s of the sound %s it", a.name, a.long,
				minExcerpt, a.most, a.name))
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
		return nil, errors.New("wav: set either the time of its first sample for a recording, or a clock for live sound")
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

// Cut returns a Splitter that finds pulses (impulsive sounds, such as shots) and microphone outages in audio. It yields
// each as a message for Decoder, with an excerpt of the audio. The messages are deterministic for a recording, but not
// for live audio.
func Cut(r io.Reader, cfg Config) sensorio.Splitter {
	cfg.Before, cfg.After = cmp.Or(cfg.Before, 100*time.Millisecond), cmp.Or(cfg.After, 400*time.Millisecond)
	return &splitter{cfg: cfg, from: r}
}

type splitter struct {
	cfg     Config
	from    io.Reader
	pulses  *Pulses // nil before the first Next
	sensors []picker.Sensor
	live    *liveClock
	buffer  buffer
	pending []pendingDetection
	dead    []deadRun // indexed by channel
	// statusPeriod limits routine OK statuses to one per channel in each fixed interval of time. It holds, for each
	// channel, the number of the interval in which the last such status was sent.
	statusPeriod  []treaty.Time
	out           []sensorio.Piece
	err           error
	startOriginal treaty.Original // the file name's local time, kept for audits if the start was converted from it
}

// A pendingDetection is a detection that waits for the rest of its audio excerpt.
type pendingDetection struct {
	channel int
	at      int64 // the detection's frame number
	d       treaty.Detection
}

// A deadRun is a run of unusable samples: constant, or not finite.
type deadRun struct {
	from treaty.Time
	lost int
}

// Next returns the next message.
func (c *splitter) Next() (sensorio.Piece, error) {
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

func (c *splitter) begin() (err error) {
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
		r.enableTriggered()
	}
	if c.cfg.Now != nil {
		c.live = &liveClock{now: c.cfg.Now, start: c.cfg.Now()}
		start = c.live.start
	} else if name != "" {
		c.startOriginal = localTimeOriginal(name, start)
	}
	c.dead, c.statusPeriod, c.buffer.Format = make([]deadRun, r.Channels), make([]treaty.Time, r.Channels), r.Format
	c.pulses, err = NewPulses(r, start, picker.Acoustic(float64(r.Rate)))
	return err
}

// block processes the next block of samples of all channels, and queues the messages that are complete.
func (c *splitter) block() {
	p := c.pulses
	from := p.time(p.done)
	before := len(c.pending)
	c.err = p.Next(func(ch int, k picker.Pick) {
		at := p.frame(k.Time)
		if c.live != nil {
			if k.Time = c.live.date(k.Time); k.Time == 0 {
				return
			}
			// k.Cell identifies the sound. It is normally the sound's time, rounded down to a fixed step. Live audio
			// uses the exact time instead, because a restarted stream would round to different boundaries.
			k.Cell = k.Time
		}
		c.pending = append(c.pending, pendingDetection{ch, at, c.sensors[ch].Detection(k, treaty.Hash{})})
	})
	if c.live != nil {
		c.live.observe(p.time(p.done))
	}
	if n := p.r.omittedFrames; n > 0 {
		c.reportOmitted(before, treaty.Gap{
			Begin: from, End: from + p.duration(n), Lost: uint64(n),
			Cause: "quiet that the triggered recorder left out",
		})
		from += p.duration(n)
	}
	c.buffer.add(p.r.last(p.done - c.buffer.next))
	last := c.err != nil
	for ch, j := range p.joints {
		c.trackDeadRun(ch, j.Flat+j.Bad, from, last)
		c.emitHeartbeat(ch)
	}
	c.pending = slices.DeleteFunc(c.pending, func(w pendingDetection) bool {
		if !last && c.buffer.next < w.at+c.buffer.frames(c.cfg.After) {
			return false
		}
		c.emit(w)
		return true
	})
	if !last {
		c.buffer.discardBefore(c.oldest())
	}
}

// emitHeartbeat queues an OK status for a live, working microphone if one is due. Recordings get no such status,
// because it would describe the past.
func (c *splitter) emitHeartbeat(ch int) {
	if c.live == nil || c.dead[ch].lost > 0 {
		return
	}
	at := c.live.date(c.pulses.time(c.pulses.done))
	if at == 0 {
		return
	}
	d, turn, due := c.sensors[ch].Works(at, c.statusPeriod[ch])
	if !due {
		return
	}
	b, err := encode(&d, nil)
	if err != nil {
		c.err = errors.Join(c.err, fmt.Errorf("wav: encode the status of %q: %w", d.Sensor, err))
		return
	}
	c.statusPeriod[ch] = turn
	c.out = append(c.out, sensorio.Piece{Bytes: b, Read: c.buffer.next * int64(c.buffer.frameSize())})
}

// reportOmitted reports the gap g on every channel. During that gap the recorder stored no audio, because it is
// triggered only by loud sounds. The first n pending detections precede the gap. They are emitted at once, so that
// their excerpts do not include audio from after the gap.
func (c *splitter) reportOmitted(n int, g treaty.Gap) {
	for _, w := range c.pending[:n] {
		c.emit(w)
	}
	c.pending = slices.Delete(c.pending, 0, n)
	c.buffer.b = c.buffer.b[:0]
	for ch := range c.sensors {
		c.gap(ch, g)
	}
}

// OpenGapCause is the text that a gap detection gives as its cause while the microphone's outage is still in progress.
// The text becomes part of signed evidence, so do not reword it.
const OpenGapCause = "samples stand still, or are no numbers"

// trackDeadRun reports one gap when a channel's outage begins and another when it ends, but none for the blocks of
// samples in between. `lost` is the number of unusable samples in the current block, and `from` is that block's start
// time.
func (c *splitter) trackDeadRun(ch, lost int, from treaty.Time, last bool) {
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
		*was = deadRun{}
	}
}

func (c *splitter) gap(ch int, g treaty.Gap) {
	if c.live != nil {
		g.Begin, g.End = g.Begin+c.live.shift(), g.End+c.live.shift()
	}
	d := c.sensors[ch].Detection(picker.Pick{Time: g.Begin}, treaty.Hash{})
	d.NativeID, d.Arrival, d.Gap = fmt.Sprintf("gap-%d-%d", g.Begin, g.End), nil, &g
	c.pending = append(c.pending, pendingDetection{ch, c.pulses.done, d})
}

// oldest returns the earliest frame that an excerpt may still need.
func (c *splitter) oldest() int64 {
	at := c.buffer.next - c.buffer.frames(maxPickLatency)
	for _, w := range c.pending {
		at = min(at, w.at)
	}
	return at - c.buffer.frames(c.cfg.Before)
}

func (c *splitter) emit(w pendingDetection) {
	w.d.AddOriginal(c.startOriginal)
	b, err := encode(&w.d, c.excerpt(w.channel, w.at))
	if err != nil {
		if c.err == nil || errors.Is(c.err, io.EOF) {
			c.err = fmt.Errorf("wav: a pulse at %s: %w", w.d.Time.Value, err)
		}
		return
	}
	c.out = append(c.out, sensorio.Piece{Bytes: b, Read: c.buffer.next * int64(c.buffer.frameSize())})
}

// A liveClock dates the samples of a live stream by their arrival. For each block of samples it measures a delay: the
// arrival time minus the time obtained by counting samples. Buffering can only make a block late, never early, so the
// smallest recent delay is the best correction to the counted time.
//
// Even the fastest block has some latency, which the configured sigma of the sensor's clock must cover. If the stream
// loses samples, the count falls behind, and the times are too early until liveBlocks more blocks have arrived.
type liveClock struct {
	now    func() treaty.Time
	start  treaty.Time
	delays [liveBlocks]treaty.Time // each block's arrival time minus its time as counted from the sample rate
	blocks int
}

const (
	// liveBlocks is the number of recent blocks of samples among which a liveClock takes the smallest delay. At 12 kHz
	// they span 22 s.
	liveBlocks = 64
	// liveSettle is the number of blocks of live audio to read before reporting anything. The first blocks cannot be
	// dated by their arrival, because they may have waited in the pipe's buffer before it was opened.
	liveSettle = 16
)

// observe records the arrival of a block of samples. `end` is the block's end time, as counted from the sample rate.
func (l *liveClock) observe(end treaty.Time) {
	l.delays[l.blocks%liveBlocks] = l.now() - end
	l.blocks++
}

func (l *liveClock) shift() treaty.Time {
	return slices.Min(l.delays[:min(l.blocks, liveBlocks)])
}

// date converts a time that was counted from the sample rate to clock time. It returns 0 during the first liveSettle
// blocks.
func (l *liveClock) date(t treaty.Time) treaty.Time {
	if l.blocks < liveSettle {
		return 0
	}
	return t + l.shift()
}

const (
	// maxPickLatency is an upper bound on the delay between the start of a sound and its detection by package picker.
	maxPickLatency = 100 * time.Millisecond
	// maxSound bounds an excerpt in bytes, so that its base64 form fits in one message of the raw log.
	maxSound = 700 << 10
)

// A buffer holds the most recent frames (one sample of each channel) of a recording, in their original encoding.
type buffer struct {
	Format
	b    []byte
	next int64 // the number of the frame after the last buffered one
}

func (t *buffer) frames(d time.Duration) int64 { return int64(d.Seconds() * float64(t.Rate)) }

func (t *buffer) add(b []byte) {
	t.b = append(t.b, b...)
	t.next += int64(len(b) / t.frameSize())
}

// first returns the number of the oldest buffered frame.
func (t *buffer) first() int64 { return t.next - int64(len(t.b)/t.frameSize()) }

func (t *buffer) discardBefore(before int64) {
	if n := before - t.first(); n > 0 {
		t.b = append(t.b[:0], t.b[n*int64(t.frameSize()):]...)
	}
}

// excerpt returns a mono WAV file with a channel's audio around the frame whose number is `at`.
func (c *splitter) excerpt(channel int, at int64) []byte {
	t := &c.buffer
	from := max(t.first(), at-t.frames(c.cfg.Before))
	w := t.Encoding.bytes()
	to := min(t.next, at+t.frames(c.cfg.After), from+int64(maxSound/w))
	out := bytes.NewBuffer(header(t.Rate, t.Encoding, int(max(0, to-from))))
	for i := from; i < to; i++ {
		s := t.b[int(i-t.first())*t.frameSize()+channel*w:][:w]
		if t.BigEndian {
			s = slices.Clone(s)
			slices.Reverse(s)
		}
		out.Write(s)
	}
	return out.Bytes()
}
