package cot

import (
	"strings"
	"time"

	"truceline/sensorio/internal/belief"
	"truceline/treaty"
)

// kind is what an event type means here.
type kind struct {
	class    treaty.EventClass
	modality treaty.Modality
}

// kinds are the branches of the type tree (CoTtypes.xml, MITRE public release) that report what happened, or what is
// there; the longest that fits decides, and no class means that it is not evidence. In a pattern, * stands for one atom,
// and lower case is another atom than upper case. A weapon on the ground is NotFiring.
var kinds = []struct {
	pattern string
	kind
}{
	{"b-d", kind{treaty.ClassUndetermined, 0}},
	{"b-d-a", kind{treaty.ClassUndetermined, treaty.ModalityAcoustic}},
	{"b-d-a-i", kind{treaty.ClassExplosion, treaty.ModalityAcoustic}},
	{"b-d-a-c", kind{}}, // a steady sound, such as an engine's
	{"b-d-a-v", kind{}}, // a voice
	{"b-d-s", kind{treaty.ClassUndetermined, treaty.ModalitySeismic}},
	{"b-d-l", kind{treaty.ClassLaunch, 0}},
	{"b-d-l-b", kind{treaty.ClassShot, 0}},
	{"b-d-i", kind{treaty.ClassImpact, 0}},
	{"b-d-m", kind{}}, // motion, of whatever
	{"b-d-c", kind{}}, // a substance: b-d-c-e is an explosive that was found, and has not exploded
	{"b-d-n", kind{}}, // radioactive material, and radiation
	{"b-d-r", kind{}},
	{"a-*-G-E-V", kind{treaty.ClassVehicle, 0}},
	{"a-*-G-E-V-A-T", kind{treaty.ClassTank, 0}},
	{"a-*-G-E-W", kind{treaty.ClassVehicle, 0}},
	{"a-*-G-E-W-H", kind{treaty.ClassArtillery, 0}}, // a howitzer
	{"a-*-G-E-W-D", kind{treaty.ClassArtillery, 0}}, // a gun for direct fire
	{"a-*-G-E-W-G", kind{treaty.ClassArtillery, 0}}, // an anti-tank gun
	{"a-*-G-E-W-O", kind{treaty.ClassMortar, 0}},
	{"a-*-G-E-W-X", kind{treaty.ClassRocketArtillery, 0}},
	{"a-*-G-E-W-M-S", kind{treaty.ClassMissile, 0}},   // a launcher of surface-to-surface missiles
	{"a-*-G-U-C-F-H", kind{treaty.ClassArtillery, 0}}, // units of field artillery
	{"a-*-G-U-C-F-M", kind{treaty.ClassMortar, 0}},
	{"a-*-G-U-C-F-R", kind{treaty.ClassRocketArtillery, 0}},
	{"a-*-A", kind{treaty.ClassUndetermined, 0}}, // an air track that nobody has classified
	{"a-*-A-C", kind{}},                          // civil traffic
	{"a-*-A-W", kind{treaty.ClassProjectile, 0}},
	{"a-*-A-W-M", kind{treaty.ClassMissile, 0}},
	{"a-*-A-W-B", kind{treaty.ClassGlideBomb, 0}},
	{"a-*-A-W-D", kind{treaty.ClassUndetermined, 0}}, // a decoy
	{"a-*-A-M", kind{treaty.ClassAircraft, 0}},
	{"a-*-A-M-F-Q", kind{treaty.ClassUAV, 0}},
	{"a-*-A-M-H-Q", kind{treaty.ClassUAV, 0}},
	{"a-*-A-C-F-q", kind{treaty.ClassUAV, 0}}, // civil ones: the list has those with wings; others write helicopters alike
	{"a-*-A-C-H-q", kind{treaty.ClassUAV, 0}},
}

// kindOf finds the meaning of a type; ok is false for what reports nothing that happened: chat, routes, and the
// sender's own (a-f, a-a: friend and assumed friend): a patrol that shows where its car is accuses nobody.
func kindOf(typ string) (k kind, ok bool) {
	atoms, best := strings.Split(typ, "-"), 0
	if len(atoms) > 1 && atoms[0] == "a" && (atoms[1] == "f" || atoms[1] == "a") {
		return kind{}, false
	}
	for _, c := range kinds {
		pattern := strings.Split(c.pattern, "-")
		if len(pattern) <= best || len(pattern) > len(atoms) {
			continue
		}
		fits := true
		for i, a := range pattern {
			fits = fits && (a == "*" || a == atoms[i])
		}
		if fits {
			k, best = c.kind, len(pattern)
		}
	}
	return k, k.class != 0
}

// modeOf is the mode that an event claims by its opex, how, type and detail; 0 when it says nothing of it. ok is false
// for an opex that nobody has defined: whatever it means, it is not taken for real.
//
// In types, x-... is the exercise branch, and the affiliations j and k (joker, faker) are parts played in an exercise.
// An s elsewhere is not a simulation: a-s is suspect, b-d-s seismic.
func modeOf(e *Event, f facts) (m treaty.Mode, ok bool) {
	opex, _, _ := strings.Cut(e.Opex, "-")
	switch opex {
	case "", "o":
	case "e":
		m = treaty.ModeExercise
	case "s":
		m = treaty.ModeSimulated
	default:
		return 0, false
	}
	for _, p := range []string{"x-", "a-j-", "a-k-"} {
		if strings.HasPrefix(e.Type+"-", p) {
			m = max(m, treaty.ModeExercise)
		}
	}
	if e.made("m-s") {
		m = treaty.ModeSimulated
	}
	return max(m, f.mode), true
}

// made reports whether the event's how is a branch, or lies below it.
func (e *Event) made(branch string) bool { return strings.HasPrefix(e.How+"-", branch+"-") }

// maxAhead is how long after an event was written it may start: more than a sender's rounding is a prediction.
const maxAhead = 2 * time.Second

func (e *Event) predicted() bool { return e.made("m-p") || e.Start.Sub(e.Time) > maxAhead }

// unobserved returns why an event is not its sender's own observation, or "" if it is. A weapon radar extrapolates
// both ends of a round, so those may be predictions.
func unobserved(e *Event, f facts, endOfRound bool) string {
	switch {
	case e.predicted() && !endOfRound:
		return "it is a prediction (how is m-p, or start is after time)"
	case e.made("h-t"):
		return "it is second-hand (how is h-t, transcribed)"
	case belief.StanceOf(f.remarks) >= belief.Hearsay:
		return "its remarks say that it is second-hand or taken back"
	}
	return ""
}
