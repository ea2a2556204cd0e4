package sound

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// box is the bounding box of some earth-centred places. The zero value is empty.
type box struct {
	lo, hi ground.Vec
	filled bool
}

func (b *box) add(at ground.Vec) {
	if !b.filled {
		*b = box{at, at, true}
	}
	for k := range at {
		b.lo[k], b.hi[k] = min(b.lo[k], at[k]), max(b.hi[k], at[k])
	}
}

// widened returns the box with a margin in metres on every axis. An empty box becomes all of space.
func (b box) widened(margin float64) box {
	if !b.filled {
		margin = math.Inf(1)
	}
	for k := range b.lo {
		b.lo[k], b.hi[k] = b.lo[k]-margin, b.hi[k]+margin
	}
	return b
}

// contains is a cheap test that rejects most sensors of a long line.
func (b *box) contains(at *ground.Vec) bool {
	return at[0] >= b.lo[0] && at[0] <= b.hi[0] && at[1] >= b.lo[1] && at[1] <= b.hi[1]
}

// within reports whether a place is at most margin metres outside the box. An empty box restricts nothing.
func (b *box) within(at *ground.Vec, margin float64) bool {
	if !b.filled {
		return true
	}
	var out ground.Vec
	for k := range at {
		switch {
		case at[k] < b.lo[k]:
			out[k] = b.lo[k] - at[k]
		case at[k] > b.hi[k]:
			out[k] = at[k] - b.hi[k]
		}
	}
	return num.Norm3(out[0], out[1], out[2]) <= margin
}

// weatherArea returns where a bundle takes its weather from: the event of a review, or for a search all sensors that
// detected something.
func (b *bundle) weatherArea(about *event.Event) (area box) {
	if about != nil {
		area.add(ground.ECEF(about.Position))
		return area
	}
	for i := range b.stations {
		if st := &b.stations[i]; st.count > 0 {
			area.add(st.ecef)
		}
	}
	for _, i := range b.witnesses {
		area.add(ground.ECEF(b.ev[i].Detection.Pose.Position))
	}
	return area
}

// weather is a temperature and a wind, as far as they are known.
type weather struct {
	temp, east, north float64 // degrees Celsius, m/s
	warm, windy       bool    // whether the temperature and the wind are known
	still             bool    // a temperature without a wind: a calm, or a thermometer alone
}

// weatherReport is the weather in one status of a nation's sensor.
type weatherReport struct {
	nation int
	weather
}

func weatherOf(nation int, s *treaty.SensorStatus) weatherReport {
	w := weather{temp: float64(s.TempMC) / 1000, warm: s.HaveTemp, windy: s.WindFrom != nil}
	w.still = w.warm && !w.windy && s.WindMmS == 0
	if w.windy {
		sin, cos := num.Sincos(float64(s.WindFrom.Urad) / 1e6)
		speed := float64(s.WindMmS) / 1000
		w.east, w.north = num.Mul(-speed, sin), num.Mul(-speed, cos)
	}
	return weatherReport{nation, w}
}

// readWeather returns, by nation, the median weather that its sensors within hearing range of an area report.
func (b *bundle) readWeather(area box) []nationMedian {
	type told struct{ temp, east, north []float64 }
	all, out := make([]told, len(b.nations)), make([]nationMedian, len(b.nations))
	var present nationSet
	near := area.widened(b.p.HearingRange + 1)
	for _, st := range b.sites.slab(&near) {
		if near.contains(&st.at) && !present.has(st.index) && area.within(&st.at, b.p.HearingRange) {
			present.add(st.index)
		}
	}
	for _, r := range b.reports.slab(&near) {
		w := &b.weather[r.index]
		if !near.contains(&r.at) || !area.within(&r.at, b.p.HearingRange) || b.outsider[w.nation] {
			continue
		}
		present.add(w.nation)
		own := &all[w.nation]
		if w.warm {
			own.temp = append(own.temp, w.temp)
		}
		if w.still {
			out[w.nation].still = true
		}
		if w.windy {
			own.east, own.north = append(own.east, w.east), append(own.north, w.north)
		}
	}
	for n := range all {
		h, v := &all[n], &out[n]
		v.temp, v.east, v.north = num.Median(h.temp), num.Median(h.east), num.Median(h.north)
		v.warm, v.windy = len(h.temp) > 0, len(h.east) > 0
	}
	if present.len() > event.FewNations { // few nations are left out in turn, each with its weather
		dropWeatherOfFew(out, b.watchIn(area).ResilienceOr(treaty.Resilience(present.len())))
	}
	return out
}

// setMedians adds to each nation's weather where its sensors stand.
func (b *bundle) setMedians() {
	lat, lon := make([][]float64, len(b.nations)), make([][]float64, len(b.nations))
	for i := range b.stations {
		st := &b.stations[i]
		lat[st.nation] = append(lat[st.nation], float64(st.at.LatE7))
		lon[st.nation] = append(lon[st.nation], float64(st.at.LonE7))
	}
	for n := range b.medians {
		b.medians[n].lat, b.medians[n].lon = num.Median(lat[n]), num.Median(lon[n])
	}
}

// dropWeatherOfFew drops the wind or the temperature if no more than 2e nations report it: e of them may lie, and the
// median would be theirs.
func dropWeatherOfFew(medians []nationMedian, e int) {
	warm, windy := 0, 0
	for n := range medians {
		if medians[n].warm {
			warm++
		}
		if medians[n].windy {
			windy++
		}
	}
	for n := range medians {
		v := &medians[n]
		v.warm, v.windy = v.warm && warm > int(2*e), v.windy && windy > int(2*e)
		v.still = v.still && windy == 0 // where somebody measured a wind it is not calm
	}
}

// airOf is the prior of the air from the sensors' own weather: the median over nations of each nation's median, so that
// neither one nation's many sensors nor one broken thermometer decides.
func (b *bundle) airOf(keep []bool) air { return b.p.airFrom(b.medians, keep) }

func (p *Params) airFrom(medians []nationMedian, keep []bool) air {
	var temp, east, north []float64
	still := false
	for n := range medians {
		v := &medians[n]
		if !keep[n] {
			continue
		}
		still = still || v.still
		if v.warm {
			temp = append(temp, v.temp)
		}
		if v.windy {
			east, north = append(east, v.east), append(north, v.north)
		}
	}
	a := air{speedSigma: p.MetSpeedSigma, windSigma: p.WindSigma}
	t := num.Median(temp)
	if len(temp) == 0 {
		t = p.Temperature
		a.speedSigma = math.Sqrt(num.Sq(p.SpeedSigma) + num.Sq(0.02)) // 12 degrees either way
	}
	a.c = soundAt(t)
	a.unit = a.c
	switch {
	case len(east) > 0:
		a.wind, a.windSigma = [2]float64{num.Median(east), num.Median(north)}, p.MetWindSigma
		if a.wind == ([2]float64{}) {
			a.windSigma = p.CalmWindSigma
		}
	case still:
		a.windSigma = p.StillWindSigma
	}
	return a
}

// eps returns the prior mean of a fit's nEps.
func (a *air) eps() float64 { return a.c/a.unit - 1 }

// inAirOf returns the scene with the weather that is reported within hearing range of a cluster: a long line has more
// than one weather. A review has only the weather near its event to begin with.
func (s *scene) inAirOf(c *cluster) *scene {
	if s.assessing() {
		return s
	}
	if c.air == nil {
		var area box
		for _, i := range c.sensors {
			area.add(s.sensors[i].ecef)
		}
		a := s.p.airFrom(s.from.readWeather(area), s.from.Everybody())
		a.unit = s.air.unit
		c.air = &a
	}
	s.bySensor() // allocated before the copy, so that all clusters share it
	local := *s
	local.air = *c.air
	return &local
}

// soundAt is the speed of sound, m/s, at so many degrees Celsius.
func soundAt(t float64) float64 { return float64(331.3 * math.Sqrt(1+t/273.15)) }
