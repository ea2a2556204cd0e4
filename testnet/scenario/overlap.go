package scenario

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// A microphone reports one onset for blasts that overlap. A blast's wave lasts a few periods, and its reverberation
// then acts as noise on the next blast. So two guns that are equally loud must be a quarter of a second apart, and a
// loud one masks a faint one for longer.
const (
	// blastPeriods is the duration of a blast's wave, in dominant periods.
	blastPeriods = 3
	// reverberationDBps is the rate at which reverberation fades in open country: 60 dB in half a second.
	reverberationDBps = 120
)

// masks reports whether a later wave begins during h, or does not rise far enough above its reverberation.
func (h *waveArrival) masks(later *waveArrival) bool {
	after := (later.at - h.at).Seconds() - blastPeriods*h.period
	return after < 0 || later.level < h.level-reverberationDBps*after+heardSNR
}

// heardBlast is the wave of a blast at a microphone. `arrival` identifies its detection.
type heardBlast struct {
	waveArrival
	arrival *treaty.Arrival
}

// mergeOverlaps removes the detections of the blasts that an earlier blast masks at their microphone. If the masked
// blast is the louder one, the earlier detection keeps its time but takes that blast's level, period and class.
func (p *player) mergeOverlaps() {
	reports := map[*treaty.Arrival]*report{}
	for i := range p.out {
		reports[p.out[i].d.Arrival] = &p.out[i]
	}
	slices.SortStableFunc(p.heard, func(a, b heardBlast) int { return cmp.Compare(a.at, b.at) })
	sounding := map[*sensor][]heardBlast{} // each microphone's last detected blast, and those merged into it
	for _, b := range p.heard {
		r := reports[b.arrival]
		if r == nil {
			continue
		}
		earlier := sounding[r.x]
		if !slices.ContainsFunc(earlier, func(o heardBlast) bool { return o.masks(&b.waveArrival) }) {
			sounding[r.x] = append(earlier[:0], b)
			continue
		}
		if !slices.ContainsFunc(earlier, func(o heardBlast) bool { return o.level >= b.level }) {
			d := &reports[earlier[0].arrival].d
			d.Class, d.Confidence, d.Arrival = r.d.Class, r.d.Confidence, r.d.Arrival
		}
		sounding[r.x], r.x = append(earlier, b), nil
	}
	p.out, p.heard = slices.DeleteFunc(p.out, func(r report) bool { return r.x == nil }), nil
}
