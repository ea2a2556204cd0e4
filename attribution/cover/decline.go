package cover

import (
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// A decline compares the sensors that reached a point at some time with those that reach it now.
//
// A liar can invent sensors and let them fail, or keep invented ones alive. So the losses must suffice without any e
// nations, and what remains is counted again without up to e nations.
type decline struct {
	// `then` and `now` hold a count for each nation that has a sensor at either time. Each is sorted by itself.
	then, now []uint16
	// `weakened` counts the nations that have fewer sensors now, and `gone` those of them that have none.
	weakened, gone int
}

func declineOf(then, now *[treaty.MaxNations]uint16) (d decline) {
	for k := range then {
		if then[k] > 0 || now[k] > 0 {
			d.then, d.now = append(d.then, then[k]), append(d.now, now[k])
		}
		if now[k] < then[k] {
			d.weakened++
		}
		if now[k] == 0 && then[k] > 0 {
			d.gone++
		}
	}
	slices.Sort(d.then)
	slices.Sort(d.now)
	return d
}

// blinds reports whether too few nations remain for a finding or, if `full` is set, whether full coverage is lost.
func (d *decline) blinds(w treaty.Watch, full bool) bool {
	n := len(d.now)
	liars := w.ResilienceOr(treaty.Resilience(n))
	for omitted := range min(liars, n) + 1 {
		e := w.ResilienceOr(treaty.Resilience(n - omitted))
		needed := max(e+event.Backing, liars+1)
		// Omit the nations that add least to the earlier coverage, and those that add most to the present one. That
		// covers every choice of nations, without trying each.
		then, now := d.then[omitted:], d.now[:n-omitted]
		if d.gone >= needed && owners(now) < e+event.Backing ||
			full && d.weakened >= needed && lacking(then, e) == 0 && staysUncovered(now, e) {
			return true
		}
	}
	return false
}

// staysUncovered reports whether a point lacks microphones even if any e nations had enough of them. Full coverage
// often needs every nation, so one nation's outage would otherwise raise the alarm wherever others have broken
// microphones. `counts` is sorted, and has more than 2e elements.
func staysUncovered(counts []uint16, e int) bool { return lacking(counts[e:len(counts)-e], 0) > 0 }

// owners returns the number of nations that have a sensor.
func owners(counts []uint16) (n int) {
	for _, c := range counts {
		n += min(1, int(c))
	}
	return n
}
