package picker

import (
	"math"
	"time"

	"truceline/treaty"
)

// A Pick is one detected onset.
type Pick struct {
	Time  treaty.Time
	Sigma time.Duration // standard deviation of Time
	// SNR is the ratio of the filtered signal's mean energy after the onset to that before it, in dB.
	SNR float64
	// Peak is the filtered sample of largest magnitude after the onset, with its sign.
	Peak float64
	// Period is the period of the oscillation around the peak, or 0 if unknown.
	Period time.Duration
	// Ratio is the largest ratio of the short-term to the long-term average of energy after the trigger.
	Ratio float64
	// Cell identifies the onset. It is the onset's time, rounded down to a multiple of half the minimum time between
	// triggers (Config.Dead). Two picks of a channel with the same Cell are the same onset, even if they come from
	// pickers that were started at different samples.
	Cell treaty.Time
}

// A Joint describes the discontinuities that Push found in a block of samples.
type Joint struct {
	// Gap is the time missing before the block. A gap restarts the picker.
	Gap time.Duration
	// Repeated is the number of samples that were skipped because they had been pushed before.
	Repeated int
	// Bad is the number of samples that were NaN or too large. The picker restarts after them.
	Bad int
	// Flat counts the samples that indicate a dead sensor, or a recorder that fills in missing data. In a run of
	// identical values, samples are counted once the run is longer than Config.Before. A run of zeros is counted from
	// its first sample if the signal jumped to zero from far away. The picker restarts after such samples.
	Flat int
}

// A Picker finds the onsets in one channel. It stores only the few samples that it searches around a trigger. It is not
// safe for concurrent use.
type Picker struct {
	cfg                            Config
	high, low                      biquad
	stepShort, stepLong            float64
	before, after, dead, warm, ind int

	ring     []float64 // the last filtered samples; sample i is at i%len
	n        int64     // samples since the last restart
	begun    bool
	base     treaty.Time // time of sample number baseN
	baseN    int64
	sta, lta float64
	armed    bool
	trigger  int64 // sample number of the last trigger
	previous int64 // sample number of the trigger before the last
	pending  bool  // the last trigger's onset is still to be located
	last     float64
	still    int     // number of consecutive samples whose value equals p.last
	jitter   float64 // mean difference between neighbouring samples
	filled   bool    // the current samples are zeros that a recorder inserted for missing data
	ratio    float64

	window, curve []float64
}

// New validates cfg, and returns a Picker for it.
func New(cfg Config) (*Picker, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	p := &Picker{
		cfg: cfg, before: cfg.samples(cfg.Before), after: cfg.samples(cfg.After), dead: cfg.samples(cfg.Dead),
		warm: max(cfg.samples(cfg.Long), cfg.samples(cfg.Before)+1),
	}
	p.stepShort, p.stepLong = 1/float64(max(1, cfg.samples(cfg.Short))), 1/float64(cfg.samples(cfg.Long))
	p.ring = make([]float64, p.before+p.after)
	p.window, p.curve = make([]float64, len(p.ring)), make([]float64, 0, len(p.ring))
	return p, nil
}

// Push processes the block of samples x, whose first sample has the given time, and calls emit for each onset. Blocks
// must come in order of time. If a block starts more than half a sample later than expected, samples are missing, and
// the picker restarts. If it starts too early, the repeated samples are skipped.
func (p *Picker) Push(at treaty.Time, x []float64, emit func(Pick)) (j Joint) {
	if p.begun {
		late := float64(at-p.time(float64(p.n))) / 1e9 * p.cfg.Rate
		switch {
		case late > 0.5:
			j.Gap = time.Duration(at - p.time(float64(p.n)))
			p.begun = false
		case late < -0.5:
			j.Repeated = int(min(math.Round(-late), float64(len(x))))
			if j.Repeated == len(x) {
				return j
			}
			at += treaty.Time(math.Round(float64(j.Repeated) / p.cfg.Rate * 1e9))
			x = x[j.Repeated:]
		}
	}
	p.base, p.baseN = at, p.n
	for i, v := range x {
		if !(math.Abs(v) <= 1e30) {
			j.Bad++
			p.begun = false
			continue
		}
		// Skip zeros that a recorder inserted for missing data. They are recognised by a sudden jump to exactly zero
		// that is far larger than the usual step between samples. A real signal makes no such jump.
		if p.filled = v == 0 && (p.filled || p.begun && p.n > fillAfter && math.Abs(p.last) > fillJump*p.jitter); p.filled {
			j.Flat++
			p.begun = false
			continue
		}
		if p.begun {
			p.jitter += (math.Abs(v-p.last) - p.jitter) * max(p.stepShort, 1/float64(p.n))
		}
		if p.begun && v == p.last {
			if p.still++; p.still > p.before {
				j.Flat++
			}
		} else {
			p.begun = p.begun && p.still <= p.before
			p.last, p.still = v, 1
		}
		if !p.begun {
			p.begin(at+treaty.Time(math.Round(float64(i)/p.cfg.Rate*1e9)), v)
		}
		p.step(v, emit)
	}
	return j
}

// These limits recognise zeros that a recorder inserted for missing data. A zero counts as inserted if more than
// fillAfter samples precede it, and if it differs from the previous sample by more than fillJump times the mean step
// between samples.
const fillAfter, fillJump = 16, 20

// begin restarts the picker at the given time, with v as its first sample.
func (p *Picker) begin(at treaty.Time, v float64) {
	p.high = highPass(p.cfg.Low, p.cfg.Rate)
	v = p.high.settle(v)
	if p.cfg.High > 0 {
		p.low = lowPass(p.cfg.High, p.cfg.Rate)
		p.low.settle(v)
	}
	p.begun, p.n, p.base, p.baseN = true, 0, at, 0
	p.sta, p.lta, p.pending, p.armed = 0, 0, false, false
	p.trigger, p.previous = math.MinInt64/4, math.MinInt64/4
}

// time returns the time of sample number i, counted from the last restart. i may be fractional.
func (p *Picker) time(i float64) treaty.Time {
	return p.base + treaty.Time(math.Round((i-float64(p.baseN))/p.cfg.Rate*1e9))
}

func (p *Picker) step(v float64, emit func(Pick)) {
	v = p.high.step(v)
	if p.cfg.High > 0 {
		v = p.low.step(v)
	}
	p.ring[p.ind] = v
	if p.ind++; p.ind == len(p.ring) {
		p.ind = 0
	}
	e := v * v
	p.n++
	if p.n <= int64(p.warm) { // during the warm-up, use a plain mean instead of the exponential averages
		p.lta += (e - p.lta) / float64(p.n)
		p.sta = p.lta
		return
	}
	p.sta += (e - p.sta) * p.stepShort
	// Freeze the long-term average while the short-term average is high, so that one shot does not mask the next.
	// Unfreeze it when Config.Long has passed since the trigger, so that lasting noise becomes the new background.
	quiet := p.sta <= p.cfg.Off*p.lta
	if quiet || p.n-p.trigger > int64(p.warm) {
		p.lta += (e - p.lta) * p.stepLong
	}
	switch {
	case p.armed && p.sta > p.cfg.On*p.lta && p.n-p.trigger > int64(p.dead):
		p.armed, p.pending, p.previous, p.trigger, p.ratio = false, true, p.trigger, p.n, 0
	case quiet:
		p.armed = true
	}
	if p.pending {
		if p.lta > 0 {
			p.ratio = max(p.ratio, p.sta/p.lta)
		}
		if p.n-p.trigger >= int64(p.after) {
			p.pending = false
			p.pick(emit)
		}
	}
}

// pick locates and emits the onset of the last trigger. When it is called, the ring buffer holds exactly the samples to
// search: they begin Config.Before earlier than the trigger, and end Config.After later.
func (p *Picker) pick(emit func(Pick)) {
	w := p.window[:copy(p.window, p.ring[p.ind:])]
	w = append(w, p.ring[:p.ind]...)
	// Find the peak, so that the search for the onset can end just after it. The onset is found as a rise in variance,
	// and including the signal's decay would weaken that rise.
	peak := p.before
	for i := p.before; i < len(w); i++ {
		if math.Abs(w[i]) > math.Abs(w[peak]) {
			peak = i
		}
	}
	var o onset
	// Start the search after the previous trigger's signal, provided that enough samples of noise remain before this
	// trigger.
	from := int(max(0, min(int64(p.before-4*minSide), int64(p.before+p.after)-(p.trigger-p.previous))))
	o, p.curve = locate(w[from:min(len(w), peak+minSide+1)], p.samplesPerIndependent(), p.curve)
	o.index += float64(from)
	period := periodAround(w, peak)
	o.emergent(float64(peak), math.Abs(w[peak]), period)
	first := float64(p.n) - float64(len(w))
	at := p.time(first + o.index)
	half := max(1, treaty.Time(p.cfg.Dead/2))
	emit(Pick{
		Time: at, Cell: at - at%half, Sigma: p.duration(o.sigma), SNR: 20 * math.Log10(o.signal/o.noise),
		Peak: w[peak], Period: p.duration(period), Ratio: p.ratio,
	})
}

func (p *Picker) duration(samples float64) time.Duration {
	return time.Duration(math.Round(samples / p.cfg.Rate * 1e9))
}

// samplesPerIndependent returns how many filtered samples count as one statistically independent sample. For pure
// noise, that would be the oversampling factor: half the sample rate divided by the filter's bandwidth. A sharp onset
// can be timed more precisely than that factor implies, so the result is the factor's square root. TestSigma confirms
// that this gives a valid standard deviation for both sharp and gradual onsets.
func (p *Picker) samplesPerIndependent() float64 {
	high := p.cfg.High
	if high == 0 {
		high = p.cfg.Rate / 2
	}
	return max(1, math.Sqrt(p.cfg.Rate/2/(high-p.cfg.Low)))
}
