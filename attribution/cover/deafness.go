package cover

import (
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Ears is how often each microphone heard what it should have: so what it says of its reach is held against what
// happened.
type Ears struct {
	hits   map[Device]*hits
	sounds map[Device][]treaty.Time // what each has heard since Forget
}

// hits counts shots so near to a microphone that it hears nearly all of them, and those of them that it heard.
type hits struct{ near, heard int }

const (
	// surely is the part of its reach, in thousandths, within which a microphone hears about nine shots in ten.
	surely = 500
	// fewShots say nothing of a microphone. Of manyShots half are forgotten, so that one that was repaired counts again.
	fewShots, manyShots = 5, 40
	// Sound travels a kilometre in 2.6 to 3.4 s, whatever the weather and the wind; slack is for the rest.
	fastest, slowest, slack = 2_600_000_000, 3_400_000_000, 1_000_000_000
)

// NewEars has heard nothing yet.
func NewEars() *Ears { return &Ears{hits: map[Device]*hits{}, sounds: map[Device][]treaty.Time{}} }

// Hear takes in a detection of a nation, if it is a sound.
func (e *Ears) Hear(nation int, d *treaty.Detection) {
	if event.Heard(d) {
		k := Device{nation, d.Sensor}
		e.sounds[k] = append(e.sounds[k], d.Time.Value)
	}
}

// Forget forgets sounds from before a time.
func (e *Ears) Forget(before treaty.Time) {
	for k, all := range e.sounds {
		if all = slices.DeleteFunc(all, func(t treaty.Time) bool { return t < before }); len(all) > 0 {
			e.sounds[k] = all
		} else {
			delete(e.sounds, k)
		}
	}
}

// Shot takes in fire that was found, when these microphones worked. All that was heard for half a minute after it must
// be in.
func (e *Ears) Shot(working []Microphone, at treaty.Position, t treaty.Time, class treaty.EventClass) {
	kind := slices.IndexFunc(Kinds[:], func(k Kind) bool { return k.Class == class })
	if kind < 0 {
		return
	}
	plane := treaty.PlaneAt(at)
	for _, m := range working {
		far, squared := m.ReachM*100*Kinds[kind].heard/1000*surely/1000, squaredDistance(&plane, m.At)
		if squared >= (far+1)*(far+1) {
			continue
		}
		cm := squareRoot(squared)
		h := e.hits[m.Device]
		if h == nil {
			h = new(hits)
			e.hits[m.Device] = h
		}
		first, last := t+treaty.Time(cm*fastest/100_000)-slack, t+treaty.Time(cm*slowest/100_000)+slack
		if h.near++; slices.ContainsFunc(e.sounds[m.Device],
			func(t treaty.Time) bool { return t >= first && t <= last }) {
			h.heard++
		}
		if h.near == manyShots {
			h.near, h.heard = h.near/2, h.heard/2
		}
	}
}

// squareRoot is the largest integer whose square is not above v.
func squareRoot(v int64) (r int64) {
	for bit := int64(1) << 31; bit > 0; bit >>= 1 {
		if (r+bit)*(r+bit) <= v {
			r += bit
		}
	}
	return r
}

// Deaf reports whether a microphone heard less than half of the shots that it should have heard. Its word does not count
// until it hears again.
func (e *Ears) Deaf(d Device) bool {
	h := e.hits[d]
	return h != nil && h.near >= fewShots && 2*h.heard < h.near
}
