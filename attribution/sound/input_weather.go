package sound

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// box is an axis-aligned bounding box in earth-centred coordinates. The zero value is empty.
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

// contains reports whether the given point lies within the box's bounds on the first two axes. It ignores the third
// axis, because this cheap test already rejects most distant sensors.
func (b *box) contains(at *ground.Vec) bool {
	return at[0] >= b.lo[0] && at[0] <= b.hi[0] && at[1] >= b.lo[1] && at[1] <= b.hi[1]
}

// within reports whether a place is at most `margin` metres outside the box. For an empty box it always returns true.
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

// weatherArea returns the area whose weather reports apply. That is the place of the given event or, if the event is
// nil, the bounding box of all sensors that detected something.
func (b *bundle) weatherArea(about *event.Event) (area box) {
	if about != nil {
		area.add(ground.ECEF(about.Position))
		return area
	}
	for i := range b.stations {
		if st := &b.stations[i]; st.arrivalCount > 0 {
			area.add(st.ecef)
		}
	}
	for _, i := range b.sightEvidence {
		area.add(ground.ECEF(b.ev[i].Detection.Pose.Position))
	}
	return area
}

// weather is an air temperature and a wind vector, each of which may be unknown.
type weather struct {
	tempC, eastMps, northMps float64 // in degrees Celsius, and the wind's components in m/s
	hasTemp, hasWind         bool
	tempOnly                 bool // a temperature was reported without a wind: a calm, or no anemometer
}

// weatherReport is the weather from one sensor status, with the index of the reporting nation.
type weatherReport struct {
	nation int
	weather
}

// weatherOf converts the weather in a sensor status. The wind vector points where the wind blows to.
func weatherOf(nation int, s *treaty.SensorStatus) weatherReport {
	w := weather{tempC: float64(s.TempMC) / 1000, hasTemp: s.HaveTemp, hasWind: s.WindFrom != nil}
	w.tempOnly = w.hasTemp && !w.hasWind && s.WindMmS == 0
	if w.hasWind {
		sin, cos := num.Sincos(float64(s.WindFrom.Urad) / 1e6)
		speed := float64(s.WindMmS) / 1000
		w.eastMps, w.northMps = num.Mul(-speed, sin), num.Mul(-speed, cos)
	}
	return weatherReport{nation, w}
}

// readWeather returns each nation's median weather, from its sensors within hearing range of the given area.
func (b *bundle) readWeather(area box) []nationMedian {
	type samples struct{ temp, east, north []float64 }
	all, out := make([]samples, len(b.nations)), make([]nationMedian, len(b.nations))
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
		if w.hasTemp {
			own.temp = append(own.temp, w.tempC)
		}
		if w.tempOnly {
			out[w.nation].tempOnly = true
		}
		if w.hasWind {
			own.east, own.north = append(own.east, w.eastMps), append(own.north, w.northMps)
		}
	}
	for n := range all {
		h, v := &all[n], &out[n]
		v.tempC, v.eastMps, v.northMps = num.Median(h.temp), num.Median(h.east), num.Median(h.north)
		v.hasTemp, v.hasWind = len(h.temp) > 0, len(h.east) > 0
	}
	// With few nations, no weather report needs to be dropped. The judge then tests a finding with each nation left out
	// in turn, which also leaves out that nation's weather reports.
	if present.len() > event.FewNations {
		dropWeatherOfFew(out, b.watchIn(area).ResilienceOr(treaty.Resilience(present.len())))
	}
	return out
}

// setMedianPositions stores the median latitude and longitude of each nation's stations in b.medians.
func (b *bundle) setMedianPositions() {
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

// dropWeatherOfFew discards the wind or the temperature if at most 2e nations report it, because e lying nations could
// then control the median.
func dropWeatherOfFew(medians []nationMedian, e int) {
	withTemp, withWind := 0, 0
	for n := range medians {
		if medians[n].hasTemp {
			withTemp++
		}
		if medians[n].hasWind {
			withWind++
		}
	}
	for n := range medians {
		v := &medians[n]
		v.hasTemp, v.hasWind = v.hasTemp && withTemp > int(2*e), v.hasWind && withWind > int(2*e)
		// If any nation measured a wind, another nation's report without a wind is no evidence of a calm.
		v.tempOnly = v.tempOnly && withWind == 0
	}
}

// airOf returns the prior for the speed of sound and the wind, from the weather reports of the nations for which
// keep[i] is true. It takes the median of the nations' medians, so that neither one nation's many sensors nor one
// broken thermometer decides.
func (b *bundle) airOf(keep []bool) air { return b.p.airFrom(b.medians, keep) }

// airFrom returns the prior for the speed of sound and the wind, from the median weather of the nations for which
// keep[i] is true. It uses defaults for unreported quantities.
func (p *Params) airFrom(medians []nationMedian, keep []bool) air {
	var temp, east, north []float64
	tempOnly := false
	for n := range medians {
		v := &medians[n]
		if !keep[n] {
			continue
		}
		tempOnly = tempOnly || v.tempOnly
		if v.hasTemp {
			temp = append(temp, v.tempC)
		}
		if v.hasWind {
			east, north = append(east, v.eastMps), append(north, v.northMps)
		}
	}
	a := air{speedSigma: p.MetSpeedSigma, windSigmaMps: p.WindSigma}
	t := num.Median(temp)
	if len(temp) == 0 {
		t = p.Temperature
		a.speedSigma = math.Sqrt(num.Sq(p.SpeedSigma) + num.Sq(0.02)) // a temperature error of 12 degrees
	}
	a.speedMps = speedOfSound(t)
	a.referenceMps = a.speedMps
	switch {
	case len(east) > 0:
		a.windMps, a.windSigmaMps = [2]float64{num.Median(east), num.Median(north)}, p.MetWindSigma
		if a.windMps == ([2]float64{}) {
			a.windSigmaMps = p.CalmWindSigma
		}
	case tempOnly:
		a.windSigmaMps = p.StillWindSigma
	}
	return a
}

// speedOffset returns the prior mean of state[iSpeed]: the relative deviation of the speed of sound from referenceMps.
func (a *air) speedOffset() float64 { return a.speedMps/a.referenceMps - 1 }

// withLocalAir returns a copy of the scene that uses the weather reported within hearing range of c, because the
// weather varies along a long front. A scene for locating one known event already has local weather, and is returned
// unchanged.
func (s *scene) withLocalAir(c *cluster) *scene {
	if s.reviewing() {
		return s
	}
	if c.air == nil {
		var area box
		for _, i := range c.sensors {
			area.add(s.sensors[i].ecef)
		}
		a := s.p.airFrom(s.bundle.readWeather(area), s.bundle.Everybody())
		a.referenceMps = s.air.referenceMps
		c.air = &a
	}
	s.sensorCounts() // allocate this scratch buffer before the scene is copied, so that all copies share it
	local := *s
	local.air = *c.air
	if c.atFullRange != nil {
		local.sensors, local.dense = c.atFullRange, true
	}
	return &local
}

// speedOfSound returns the speed of sound in m/s at an air temperature in degrees Celsius.
func speedOfSound(tempC float64) float64 { return float64(331.3 * math.Sqrt(1+tempC/273.15)) }
