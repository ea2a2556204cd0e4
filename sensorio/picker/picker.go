package picker

import (
	"math"
	"time"

	"truceline/treaty"
)

// Pick is one onset.
type Pick struct {
	Time  treaty.Time
	Sigma time.Duration // 1 sigma
	// SNR is the signal to noise ratio in dB: mean energy from the onset on against before it, in the band.
	SNR float64
	// Peak is the largest filtered sample after the onset, in the unit of the samples, with its sign; Period is that of
	// the swing around it, 0 where it cannot be told.
	Peak   float64
	Period time.Duration
	// Ratio is the largest ratio of the two averages.
	Ratio float64
	// Cell names the onset: the beginning of the half dead time that it lies in, counted from 1970. Two picks of a
	// channel in one cell are one onset, and who picks the same samples again, from another beginning, finds the same
	// cell.
	Cell treaty.Time
}

// Joint says how samples fit to those before them.
type Joint struct {
	// Gap is what is missing before the samples; the picker has begun again.
	Gap time.Duration
	// Repeated is how many of the samples were pushed before; they were not looked at.
	Repeated int
	// Bad is how many samples were no numbers, or too large; the picker has begun again after them.
	Bad int
	// Flat is how many samples stood still to the last bit, after Config.Before of them had: a dead sensor, or a
	// recorder that fills a gap. Zeros in a channel far from zero count at once. The picker has begun again after them.
	Flat int
}

// Picker picks one channel. Its memory is one window of samples, whatever is pushed. It is not safe for concurrent use.
type Picker struct {
	cfg                            Config
	high, low                      biquad
	stepShort, stepLong            float64
	before, after, dead, warm, ind int

	ring     []float64 // the last filtered samples; sample i is at i%len
	n        int64     // samples since the last beginning
	begun    bool
	base     treaty.Time // time of sample number baseN
	baseN    int64
	sta, lta float64
	armed    bool
	trigger  int64 // sample of the last trigger
	previous int64 // and of the one before it
	pending  bool  // its onset is still to be found
	last     float64
	still    int     // samples in a row that equal last
	jitter   float64 // mean difference between neighbouring samples
	filled   bool    // a gap that was filled with zeros goes on
	ratio    float64

	window, curve []float64
}

// New is a picker with the configuration.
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

// Push takes samples, the first of them at time at, and calls emit for each onset. Samples must come in the order of
// time; a block that begins more than half a sample late is a gap, one that begins early repeats.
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
		// A signal does not jump from its level to exactly zero, but a converter that fills a gap does.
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

// A zero begins a filled gap if it comes after fillAfter samples, by a step of fillJump times their usual one.
const fillAfter, fillJump = 16, 20

// begin starts again with the sample v.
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

// time is that of sample i since the beginning, which may lie between two.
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
	if p.n <= int64(p.warm) { // plain means, until the exponential ones have something to forget
		p.lta += (e - p.lta) / float64(p.n)
		p.sta = p.lta
		return
	}
	p.sta += (e - p.sta) * p.stepShort
	// The long average stands still while the short one is high: a shot must not make the next one unheard. So that a
	// noise that stays becomes the new normal all the same, it moves again after one long window.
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

// pick finds the onset of the last trigger; the ring holds exactly its window.
func (p *Picker) pick(emit func(Pick)) {
	w := p.window[:copy(p.window, p.ring[p.ind:])]
	w = append(w, p.ring[:p.ind]...)
	// What follows the peak is not the onset, and its decay would draw the second part's variance down.
	peak := p.before
	for i := p.before; i < len(w); i++ {
		if math.Abs(w[i]) > math.Abs(w[peak]) {
			peak = i
		}
	}
	var o onset
	// Nor is what belongs to the trigger before, as far as noise enough is left without it.
	from := int(max(0, min(int64(p.before-4*minSide), int64(p.before+p.after)-(p.trigger-p.previous))))
	o, p.curve = locate(w[from:min(len(w), peak+minSide+1)], p.independent(), p.curve)
	o.index += float64(from)
	period := swing(w, peak)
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

// independent is how many samples of the band's noise say as much as one: the square root of the oversampling. The
// oversampling itself would be right for noise before noise; the sharp rise of a signal says more than that, and the
// square root is what made the sigma hold for both (TestSigma).
func (p *Picker) independent() float64 {
	high := p.cfg.High
	if high == 0 {
		high = p.cfg.Rate / 2
	}
	return max(1, math.Sqrt(p.cfg.Rate/2/(high-p.cfg.Low)))
}
