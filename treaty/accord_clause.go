package treaty

import (
	"fmt"
	"slices"
	"time"
)

// Band is the strip on both sides of the line in force, at a distance in [FromMm, ToMm). A zone of one party that is a
// band binds that party only; so two zones, one for each party, may have different widths.
type Band struct {
	FromMm int64 `cbor:"1,keyasint,omitempty" json:"from_mm,omitempty"`
	ToMm   int64 `cbor:"2,keyasint" json:"to_mm"`
}

// Weapon is a kind of weapon that clauses name: one of Classes with a calibre in [FromMm, BelowMm). Without bounds the
// calibre does not matter; with one, a weapon whose calibre nobody can tell is not surely of this kind.
type Weapon struct {
	ID      string       `cbor:"1,keyasint" json:"id"`
	Name    string       `cbor:"2,keyasint" json:"name"`
	Classes []EventClass `cbor:"3,keyasint" json:"classes"`                   // rising
	FromMm  uint32       `cbor:"4,keyasint,omitempty" json:"from,omitempty"`  // least calibre, millimetres
	BelowMm uint32       `cbor:"5,keyasint,omitempty" json:"below,omitempty"` // all calibres are below this, millimetres
}

// maxCalibreMm bounds a calibre: the largest rockets and missiles are below 2 m.
const maxCalibreMm = 2_000

// ExceptionKind is why an act that a clause forbids may be no breach.
type ExceptionKind uint8

// The kinds of exception.
const (
	ExceptExercise    ExceptionKind = iota + 1 // announced training: allowed
	ExceptReturnFire                           // fire claimed to answer fire: people decide, never the computation
	ExceptObserverFly                          // the observers' own flights: allowed
	ExceptAirDefence                           // under rules 2: fire at something that came over the line; no notice
)

var exceptionNames = names{"", "exercise", "return_fire", "observer_flight", "air_defence"}

func (k ExceptionKind) String() string               { return exceptionNames.text(uint8(k)) }
func (k ExceptionKind) Valid() bool                  { return exceptionNames.valid(uint8(k)) }
func (k ExceptionKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }
func (k *ExceptionKind) UnmarshalText(b []byte) error {
	v, err := exceptionNames.parse("exception", b)
	*k = ExceptionKind(v)
	return err
}

// Allows reports whether the exception makes the act lawful. The other kind rests on what a party claims about the other
// side, which geometry cannot check: it makes a matter INCONCLUSIVE, never NO_BREACH.
func (k ExceptionKind) Allows() bool { return k != ExceptReturnFire }

// Exception is a reason of a clause's own for which an act that it forbids is allowed or excused. Except for air
// defence, one of the two notices is needed, in the ledger and from f+1 nations: one liar must not be able to announce
// a breach away.
type Exception struct {
	Kind  ExceptionKind `cbor:"1,keyasint" json:"kind"`
	Zones []string      `cbor:"2,keyasint,omitempty" json:"zones,omitempty"` // rising; only there; none: wherever the clause holds
	// AheadNs: the notice was in the ledger at least so long before the act. AfterNs: at most so long after it.
	AheadNs int64 `cbor:"3,keyasint,omitempty" json:"notice_ahead_ns,omitempty"`
	AfterNs int64 `cbor:"4,keyasint,omitempty" json:"notice_after_ns,omitempty"`
}

// maxNoticeNs bounds how long before or after an act a notice may be asked for: 30 days.
const maxNoticeNs = int64(30 * 24 * time.Hour)

func (p *problems) shape(z Zone) {
	if z.Band != nil {
		p.bad(len(z.Ring) > 0, "zone %q has a ring and a band: one of them", z.ID)
		p.bad(z.Band.FromMm < 0 || z.Band.ToMm <= z.Band.FromMm || z.Band.ToMm > maxSigmaMm,
			"zone %q: a band goes from 0 or more to a greater distance of at most 1,000 km", z.ID)
		return
	}
	p.bad(len(z.Ring) < 4 || len(z.Ring) > MaxVertices || z.Ring[0] != z.Ring[len(z.Ring)-1],
		"zone %q: a ring has 4 or more positions and ends where it begins", z.ID)
}

func (p *problems) weapons(ws []Weapon) map[string]bool {
	have := map[string]bool{}
	p.bad(len(ws) > MaxWeapons, "%d weapons, at most %d", len(ws), MaxWeapons)
	for i, w := range ws {
		p.text("weapon id", w.ID, 1, MaxName)
		p.text("weapon name", w.Name, 1, MaxName)
		p.bad(i > 0 && ws[i-1].ID >= w.ID, "weapons are not in ascending order at %q", w.ID)
		p.bad(len(w.Classes) == 0, "weapon %q: classes must be set", w.ID)
		p.classes("weapon "+w.ID, w.Classes)
		p.bad(w.FromMm > maxCalibreMm || w.BelowMm > maxCalibreMm || w.BelowMm != 0 && w.BelowMm <= w.FromMm,
			"weapon %q: a calibre is at most %d mm, and from comes before below", w.ID, maxCalibreMm)
		have[w.ID] = true
	}
	return have
}

func (p *problems) classes(what string, cs []EventClass) {
	p.bad(!risingBy(cs), "%s: classes must be in ascending order", what)
	p.bad(slices.ContainsFunc(cs, func(k EventClass) bool { return !k.Valid() }), "%s: unknown class", what)
}

func (p *problems) clauses(cs []Clause, zones map[string]ZoneKind, weapons map[string]bool) {
	p.bad(len(cs) == 0 || len(cs) > MaxClauses, "%d clauses, must be 1 to %d", len(cs), MaxClauses)
	have := map[ClauseID]bool{}
	for i, c := range cs {
		p.text("clause id", string(c.ID), 1, MaxName)
		p.text("clause text", c.Text, 1, MaxText)
		p.bad(i > 0 && cs[i-1].ID >= c.ID, "clauses are not in ascending order at %q", c.ID)
		p.bad(c.ID.Parent() != "" && !have[c.ID.Parent()], "clause %q has no parent %q", c.ID, c.ID.Parent())
		p.bad(!c.Act.Valid(), "clause %q has no act", c.ID)
		p.bad(c.namesNoWeapon() && !c.Act.IsFlight(), "clause %q: classes or weapons must be set", c.ID)
		p.classes(fmt.Sprintf("clause %q", c.ID), c.Classes)
		p.bad(c.WithinMm < 0 || c.WithinMm > maxSigmaMm, "clause %q: within_mm %d", c.ID, c.WithinMm)
		p.bad(c.Severity > 5, "clause %q: severity %d, must be 0 to 5", c.ID, c.Severity)
		p.span("clause "+string(c.ID), c.From, c.Until)
		p.bad(!risingBy(c.Zones) || !risingBy(c.ExceptIn), "clause %q: zones are not in ascending order", c.ID)
		p.bad(!risingBy(c.Weapons), "clause %q: weapons are not in ascending order", c.ID)
		for _, z := range c.Zones {
			p.bad(zones[z] == 0, "clause %q names unknown zone %q", c.ID, z)
		}
		for _, z := range c.ExceptIn {
			p.bad(zones[z] != ZoneExercise, "clause %q excepts %q, which is not an exercise zone", c.ID, z)
		}
		for _, w := range c.Weapons {
			p.bad(!weapons[w], "clause %q names unknown weapon %q", c.ID, w)
		}
		for k, e := range c.Exceptions {
			p.bad(k > 0 && c.Exceptions[k-1].Kind >= e.Kind, "clause %q: exceptions are not by kind, one of each", c.ID)
			p.exception(c.ID, e, zones)
		}
		have[c.ID] = true
	}
}

func (p *problems) exception(id ClauseID, e Exception, zones map[string]ZoneKind) {
	p.bad(!e.Kind.Valid(), "clause %q: an exception has no kind", id)
	p.bad(!risingBy(e.Zones), "clause %q: exception %s: zones are not in ascending order", id, e.Kind)
	for _, z := range e.Zones {
		p.bad(zones[z] == 0, "clause %q: exception %s names unknown zone %q", id, e.Kind, z)
	}
	if e.Kind == ExceptAirDefence {
		p.bad(e.AheadNs != 0 || e.AfterNs != 0, "clause %q: air_defence needs no notice: leave it out", id)
		return
	}
	p.bad(e.AheadNs < 0 || e.AheadNs > maxNoticeNs || e.AfterNs < 0 || e.AfterNs > maxNoticeNs,
		"clause %q: exception %s: a notice is at most 30 days before or after", id, e.Kind)
	p.bad((e.AheadNs == 0) == (e.AfterNs == 0), "clause %q: exception %s needs either notice_ahead or notice_after", id,
		e.Kind)
	p.bad(e.Kind == ExceptReturnFire && e.AfterNs == 0,
		"clause %q: return fire is notified after it: give notice_after", id)
}
