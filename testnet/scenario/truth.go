package scenario

import (
	"math"
	"time"

	"truceline/treaty"
)

// Expect is the set of verdicts that are correct for a true event.
type Expect uint8

// The expectations.
const (
	// ExpectBreach requires a BREACH by the event's party.
	ExpectBreach Expect = iota + 1
	// ExpectNoBreach allows any outcome except BREACH.
	ExpectNoBreach
	// ExpectOpen allows a BREACH by the event's party or INCONCLUSIVE, as for fire very near the line. It never allows
	// a BREACH by the other party.
	ExpectOpen
)

// String returns the expectation in words.
func (e Expect) String() string {
	return [...]string{"?", "breach", "no breach", "breach or inconclusive"}[min(e, 3)]
}

// Event is one true event of a simulated scenario.
type Event struct {
	ID       string
	Kind     Kind
	Class    treaty.EventClass
	Party    treaty.Party // the responsible party; empty for thunder, quarries and harmless events
	Time     treaty.Time
	Position treaty.Position
	Expect   Expect
	LineM    float64 // distance from the contact line
	allowed  bool    // the event is outside the ceasefire zone
	inGroup  bool    // the verdict on an incursion stands for this event
	// launchedBy is the party that set off a heavy weapon or a charge, even a harmless one. `crosses` is set if the
	// weapon's round lands across the line.
	launchedBy treaty.Party
	crosses    bool
	// Audible counts the microphones with a detection probability of at least 0.5. Heard counts the sensors that
	// reported the event. Nations counts the nations that own those sensors. For a movement, only detections within
	// noticeWithin after Event.Time count.
	Audible, Heard, Nations int
	// Readers holds the indexes of the nations whose cameras correctly read the markings of the moving person or
	// vehicle, within readWithin of Time.
	Readers []int
	// LastArrival is the time at which the sound reached the last microphone in range. For a movement, each sensor has
	// a time at which it first saw the act, and LastArrival is the latest of these times. The network's latency is
	// measured from LastArrival.
	LastArrival treaty.Time
	// Flyer is the kind of flying object in a passage or strike. CameFrom is the party from whose territory a passage
	// came.
	Flyer    FlyerKind
	CameFrom treaty.Party
}

// Seeable reports whether there was enough evidence for a verdict: sensors of three nations, and at least four
// microphones if the event is a sound.
func (e *Event) Seeable() bool { return (e.Heard >= 4 || e.moves()) && e.Nations >= 3 }

// lands reports whether the event is an impact or a strike, that is, the landing of a weapon launched elsewhere.
func (e *Event) lands() bool { return e.Kind == KindImpact || e.Kind == KindStrike }

// extended reports whether the source is spread out in space or time, as thunder and quarry blasts are.
func (e *Event) extended() bool { return e.Kind == KindThunder || e.Kind == KindQuarry }

// trueEvent returns the true event for a blast, with the verdict that its kind and distance from the line call for.
func (p *player) trueEvent(id string, kind Kind, side string, at time.Duration, pos treaty.Position) Event {
	t := &p.s.Terms
	e := Event{
		ID: id, Kind: kind, Class: kinds[kind].class, Party: treaty.Party(side), Time: p.time(at), Position: pos,
		Expect: ExpectBreach, LineM: fromLine(pos, p.line),
	}
	e.allowed = e.LineM > t.CeasefireKm*1000
	edge := math.Abs(e.LineM - t.CeasefireKm*1000)
	switch {
	case e.extended(), kind == KindDemolition, kind == KindFirework:
		e.Party, e.Expect = "", ExpectNoBreach
	case e.lands(), e.LineM < max(5*t.LineSigmaM, 250), edge < 500, t.inBuffer(e.LineM):
		e.Expect = ExpectOpen
	case e.allowed:
		e.Expect = ExpectNoBreach // far from the line fire is allowed, in an exercise zone or not
	}
	return e
}
