package cot

import (
	"strings"
	"time"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// A kind is the class and modality that a type of Cursor on Target (CoT) event stands for. A zero class means that
// events of this type are not evidence.
type kind struct {
	class    treaty.EventClass
	modality treaty.Modality
}

// kinds maps patterns of CoT event types to their interpretation. A type, such as b-d-a, is a path in MITRE's public
// type tree (CoTtypes.xml): case-sensitive parts, called atoms, separated by hyphens. In a pattern, * matches any one
// atom. The longest matching pattern wins.
//
// A weapon seen on the ground is not evidence of fire, so the decoder marks its detection as NotFiring.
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
	{"b-d-m", kind{}}, // motion of any kind
	{"b-d-c", kind{}}, // a chemical detection: b-d-c-e is an explosive that was found, not an explosion
	{"b-d-n", kind{}}, // radioactive material, and radiation
	{"b-d-r", kind{}},
	{"a-*-G-E-V", kind{treaty.ClassVehicle, 0}},
	{"a-*-G-E-V-A", kind{treaty.ClassTank, 0}},      // any armoured vehicle
	{"a-*-G-E-V-A-L", kind{treaty.ClassVehicle, 0}}, // a lightly armoured car
	{"a-*-G-U-C-I", kind{treaty.ClassPerson, 0}},    // infantry, the type that cameras' gateways send for one person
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
	{"a-*-A", kind{treaty.ClassUndetermined, 0}}, // an unclassified air track
	{"a-*-A-C", kind{}},                          // civil traffic
	{"a-*-A-W", kind{treaty.ClassProjectile, 0}},
	{"a-*-A-W-M", kind{treaty.ClassMissile, 0}},
	{"a-*-A-W-B", kind{treaty.ClassGlideBomb, 0}},
	{"a-*-A-W-D", kind{treaty.ClassUndetermined, 0}}, // a decoy
	{"a-*-A-M", kind{treaty.ClassAircraft, 0}},
	{"a-*-A-M-F-Q", kind{treaty.ClassUAV, 0}},
	{"a-*-A-M-H-Q", kind{treaty.ClassUAV, 0}},
	// Civil drones. The type tree lists only fixed-wing ones, but senders write rotary-wing ones in the same way.
	{"a-*-A-C-F-q", kind{treaty.ClassUAV, 0}},
	{"a-*-A-C-H-q", kind{treaty.ClassUAV, 0}},
}

// kindOf returns the interpretation of a CoT event type, and reports whether such events are evidence. Chat messages
// and routes are not evidence. Nor are reports of the sender's own forces (types a-f and a-a, friend and assumed
// friend), because a patrol's position accuses nobody.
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

// isUnknownOnGround reports whether a type says no more than that something is on the ground, and is no friend.
func isUnknownOnGround(typ string) bool {
	atoms := strings.Split(strings.TrimSuffix(typ, "-E"), "-") // E is any equipment
	return len(atoms) == 3 && atoms[0] == "a" && atoms[1] != "f" && atoms[1] != "a" && atoms[2] == "G"
}

// tracks reports whether a CoT event is a target of the station's radar or camera. A person's marker is not, nor the
// station's own position.
func (s *Station) tracks(e *Event) bool {
	return (s.Modality == treaty.ModalityRadar || s.Modality == treaty.ModalityCamera) && e.UID != s.UID &&
		!humanEntered(e)
}

// whyNoEvidence returns the reason for skipping a type that kindOf refuses.
func whyNoEvidence(typ string) string {
	why := typ + " reports nothing that happened"
	switch {
	case strings.HasPrefix(typ, "a-f-"), strings.HasPrefix(typ, "a-a-"):
		return why + ": it is a friendly unit; a detected object needs a type such as a-u" + typ[3:]
	case strings.HasPrefix(typ, "a-") && strings.Contains(typ, "-G-U"):
		return typ + " is a unit of unknown size, and cannot be counted: send one event for each vehicle (a-u-G-E-V) or " +
			"person (a-u-G-U-C-I)"
	case isUnknownOnGround(typ):
		return typ + " names no object, and is not a radar's or a camera's track: use a type such as a-u-G-E-V"
	case typ == freeLine, typ == rangeAndBearing:
		return why + ": a bearing line needs two <link point>, or a <bearing value> in u-rb-a"
	}
	return why
}

// modeOf returns the mode, EXERCISE or SIMULATED, that a CoT event claims, or 0 if it claims none. It checks the
// event's detail and its attributes "opex" (operation or exercise), "how" and "type". ok is false if opex has an
// undefined value; such an event must not be treated as real.
//
// Types that begin with x belong to exercises, and so do a-j and a-k (joker and faker, roles in an exercise). An s in a
// type does not mean a simulation: a-s means suspect, and b-d-s means seismic.
func modeOf(e *Event, f detailFields) (m treaty.Mode, ok bool) {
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
	if e.howIs("m-s") {
		m = treaty.ModeSimulated
	}
	return max(m, f.mode), true
}

// howIs reports whether the CoT event's attribute "how", which states how the position was obtained, equals `branch` or
// is a subtype of it. For example, "h-t" is a subtype of "h".
func (e *Event) howIs(branch string) bool { return strings.HasPrefix(e.How+"-", branch+"-") }

// maxAhead is how far a CoT event's attribute "start" may lie after its attribute "time" (its creation). A later start
// makes the event a prediction. The margin allows for rounding by the sender.
const maxAhead = 2 * time.Second

func (e *Event) predicted() bool { return e.howIs("m-p") || e.Start.Sub(e.Time) > maxAhead }

// unobserved returns the reason why a CoT event is not its sender's own observation, or "" if it is one. endOfRound is
// true for a projectile's launch or impact as reported by a weapon radar. The radar always extrapolates those points,
// so they are accepted even if they are marked as predictions.
func unobserved(e *Event, f detailFields, endOfRound bool) string {
	switch {
	case e.predicted() && !endOfRound:
		return "it is a prediction (how is m-p, or start is after time)"
	case e.howIs("h-t"):
		return "it is second-hand (how is h-t, transcribed)"
	case confidence.StanceOf(f.remarks) >= confidence.Hearsay:
		return "its remarks say that it is second-hand or taken back"
	}
	return ""
}
