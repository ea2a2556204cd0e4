package cover

import (
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Ears records how often each microphone detected the shots near it, to check its claimed range against real fire.
type Ears struct {
	hits   map[Device]*hits
	sounds map[Device][]treaty.Time // each microphone's arrival times, until Forget drops them
}

// hits holds two counts for a microphone. `near` counts the shots that were so close that the microphone should detect
// nearly all of them. `heard` counts how many of these shots the microphone did detect.
type hits struct{ near, heard int }

const (
	// sureReachPermille is the fraction of its range within which a microphone detects about nine shots in ten.
	sureReachPermille = 500
	// A microphone can count as deaf only after fewShots nearby shots. After manyShots nearby shots, its counts of
	// nearby and of detected shots are halved, so that old misses fade once the microphone is repaired.
	fewShots, manyShots = 5, 40
	// Sound travels a kilometre in 2.6 to 3.4 s in any weather and wind. slackNs covers the remaining timing errors.
	fastestNsPerKm, slowestNsPerKm, slackNs = 2_600_000_000, 3_400_000_000, 1_000_000_000
)

// NewEars returns an Ears that knows no shots and no sounds yet.
func NewEars() *Ears { return &Ears{hits: map[Device]*hits{}, sounds: map[Device][]treaty.Time{}} }

// Hear records a nation's detection if it is an acoustic arrival.
func (e *Ears) Hear(nation int, d *treaty.Detection) {
	if event.Heard(d) {
		k := Device{nation, d.Sensor}
		e.sounds[k] = append(e.sounds[k], d.Time.Value)
	}
}

// Forget drops the arrivals before the given time.
func (e *Ears) Forget(before treaty.Time) {
	for k, all := range e.sounds {
		if all = slices.DeleteFunc(all, func(t treaty.Time) bool { return t < before }); len(all) > 0 {
			e.sounds[k] = all
		} else {
			delete(e.sounds, k)
		}
	}
}

// Shot records which of the nearby working microphones detected a confirmed shot. [Ears.Hear] must already have
// received all arrivals up to 30 s after the shot.
func (e *Ears) Shot(working []Microphone, at treaty.Position, t treaty.Time, class treaty.EventClass) {
	kind := slices.IndexFunc(Kinds[:], func(k Kind) bool { return k.Class == class })
	if kind < 0 {
		return
	}
	plane := treaty.PlaneAt(at)
	for _, m := range working {
		far, squared := m.ReachM*100*Kinds[kind].reachPermille/1000*sureReachPermille/1000,
			squaredDistance(&plane, m.At)
		if squared >= (far+1)*(far+1) {
			continue
		}
		cm := squareRoot(squared)
		h := e.hits[m.Device]
		if h == nil {
			h = new(hits)
			e.hits[m.Device] = h
		}
		first, last := t+treaty.Time(cm*fastestNsPerKm/100_000)-slackNs,
			t+treaty.Time(cm*slowestNsPerKm/100_000)+slackNs
		if h.near++; slices.ContainsFunc(e.sounds[m.Device],
			func(t treaty.Time) bool { return t >= first && t <= last }) {
			h.heard++
		}
		if h.near == manyShots {
			h.near, h.heard = h.near/2, h.heard/2
		}
	}
}

// squareRoot returns the largest integer whose square is at most v.
func squareRoot(v int64) (r int64) {
	for bit := int64(1) << 31; bit > 0; bit >>= 1 {
		if (r+bit)*(r+bit) <= v {
			r += bit
		}
	}
	return r
}

// Deaf reports whether a microphone detected fewer than half of the shots close to it. A deaf microphone does not count
// towards coverage until its rate recovers.
func (e *Ears) Deaf(d Device) bool {
	h := e.hits[d]
	return h != nil && h.near >= fewShots && 2*h.heard < h.near
}
