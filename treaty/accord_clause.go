package treaty

import (
	"fmt"
	"slices"
	"time"
)

// Band is the strip on both sides of the current contact line, at a distance in [FromMm, ToMm). A zone with a band can
// apply to a single party, so an accord can give the two parties bands of different widths.
type Band struct {
	FromMm int64 `cbor:"1,keyasint,omitempty" json:"from_mm,omitempty"`
	ToMm   int64 `cbor:"2,keyasint" json:"to_mm"`
}

// Weapon is a kind of weapon that clauses can name. A detected weapon is of this kind if its class is in `Classes`, and
// its calibre is in [FromMm, BelowMm). If both bounds are 0, any calibre matches. If a bound is set, a detected weapon
// of unknown calibre is only a possible match, never a certain one.
type Weapon struct {
	ID      string       `cbor:"1,keyasint" json:"id"`
	Name    string       `cbor:"2,keyasint" json:"name"`
	Classes []EventClass `cbor:"3,keyasint" json:"classes"`                   // in ascending order
	FromMm  uint32       `cbor:"4,keyasint,omitempty" json:"from,omitempty"`  // minimum calibre; 0: no bound
	BelowMm uint32       `cbor:"5,keyasint,omitempty" json:"below,omitempty"` // exclusive maximum calibre; 0: no bound
}

// maxCalibreMm bounds a calibre: the largest rockets and missiles are below 2 m.
const maxCalibreMm = 2_000

// ExceptionKind is a reason for which a forbidden act may not be a breach.
type ExceptionKind uint8

// The kinds of exception.
const (
	ExceptExercise    ExceptionKind = iota + 1 // announced training or a demolition: allowed on its own side
	ExceptReturnFire                           // fire claimed to answer enemy fire: people must decide
	ExceptObserverFly                          // the observers' own flights: allowed
	// ExceptAirDefence, under rules 2, allows fire at an object that has flown over the line. It needs no notice.
	ExceptAirDefence
	// ExceptConvoy, under rules 5, allows an announced convoy to cross the line.
	ExceptConvoy
)

var exceptionNames = names{"", "exercise", "return_fire", "observer_flight", "air_defence", "convoy"}

func (k ExceptionKind) String() string               { return exceptionNames.text(uint8(k)) }
func (k ExceptionKind) Valid() bool                  { return exceptionNames.valid(uint8(k)) }
func (k ExceptionKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }
func (k *ExceptionKind) UnmarshalText(b []byte) error {
	v, err := exceptionNames.parse("exception", b)
	*k = ExceptionKind(v)
	return err
}

// Allows reports whether the exception makes the act lawful. That is true of every kind but return fire. Sensors cannot
// check a claim of return fire, so such a claim makes the result INCONCLUSIVE, never NO_BREACH.
func (k ExceptionKind) Allows() bool { return k != ExceptReturnFire }

// Exception allows or excuses an act that its clause forbids. Every kind except air defence needs a notice in the
// ledger from f+1 nations, so that the Byzantine nations alone cannot excuse a breach.
type Exception struct {
	Kind ExceptionKind `cbor:"1,keyasint" json:"kind"`
	// Zones are the sorted ids of the zones where the exception applies. If there are none, it applies everywhere.
	Zones []string `cbor:"2,keyasint,omitempty" json:"zones,omitempty"`
	// The notice must be in the ledger at least AheadNs before the act, or at most AfterNs after it.
	AheadNs int64 `cbor:"3,keyasint,omitempty" json:"notice_ahead_ns,omitempty"`
	AfterNs int64 `cbor:"4,keyasint,omitempty" json:"notice_after_ns,omitempty"`
}

// maxNoticeNs bounds the period that a notice covers. It also bounds Exception.AheadNs and Exception.AfterNs.
const maxNoticeNs = int64(30 * 24 * time.Hour)

func (p *problems) checkShape(z Zone) {
	if z.Band != nil {
		p.addIf(len(z.Ring) > 0, "zone %q has a ring and a band: keep only one of them", z.ID)
		p.addIf(z.Band.FromMm < 0 || z.Band.ToMm <= z.Band.FromMm || z.Band.ToMm > maxSigmaMm,
			"zone %q: a band goes from 0 or more to a greater distance of at most 1,000 km", z.ID)
		return
	}
	p.addIf(len(z.Ring) < 4 || len(z.Ring) > MaxVertices || z.Ring[0] != z.Ring[len(z.Ring)-1],
		"zone %q: a ring has 4 or more positions and ends where it begins", z.ID)
}

func (p *problems) checkWeapons(ws []Weapon) map[string]bool {
	have := map[string]bool{}
	p.addIf(len(ws) > MaxWeapons, "%d weapons, at most %d", len(ws), MaxWeapons)
	for i, w := range ws {
		p.checkText("weapon id", w.ID, 1, MaxName)
		p.checkText("weapon name", w.Name, 1, MaxName)
		p.addIf(i > 0 && ws[i-1].ID >= w.ID, "weapons are not in ascending order at %q", w.ID)
		p.addIf(len(w.Classes) == 0, "weapon %q: classes must be set", w.ID)
		p.checkClasses("weapon "+w.ID, w.Classes)
		p.addIf(w.FromMm > maxCalibreMm || w.BelowMm > maxCalibreMm || w.BelowMm != 0 && w.BelowMm <= w.FromMm,
			"weapon %q: a calibre is at most %d mm, and from comes before below", w.ID, maxCalibreMm)
		have[w.ID] = true
	}
	return have
}

func (p *problems) checkClasses(what string, cs []EventClass) {
	p.addIf(!ascending(cs), "%s: classes must be in ascending order", what)
	p.addIf(slices.ContainsFunc(cs, func(k EventClass) bool { return !k.Valid() }), "%s: unknown class", what)
}

func (p *problems) checkClauses(cs []Clause, zones map[string]ZoneKind, weapons map[string]bool) {
	p.addIf(len(cs) == 0 || len(cs) > MaxClauses, "%d clauses, must be 1 to %d", len(cs), MaxClauses)
	have := map[ClauseID]bool{}
	for i, c := range cs {
		p.checkText("clause id", string(c.ID), 1, MaxName)
		p.checkText("clause text", c.Text, 1, MaxText)
		p.addIf(i > 0 && cs[i-1].ID >= c.ID, "clauses are not in ascending order at %q", c.ID)
		p.addIf(c.ID.Parent() != "" && !have[c.ID.Parent()], "clause %q has no parent %q", c.ID, c.ID.Parent())
		p.addIf(!c.Act.Valid(), "clause %q has no act", c.ID)
		p.addIf(c.namesNoWeapon() && !c.Act.IsFlight() && !c.Act.NeedsInquiry(),
			"clause %q: classes or weapons must be set", c.ID)
		p.checkClasses(fmt.Sprintf("clause %q", c.ID), c.Classes)
		p.addIf(c.WithinMm < 0 || c.WithinMm > maxSigmaMm,
			"clause %q: within_mm %d is outside 0 to 1,000 km", c.ID, c.WithinMm)
		p.addIf(c.Severity > 5, "clause %q: severity %d, must be 0 to 5", c.ID, c.Severity)
		p.checkPeriod("clause "+string(c.ID), c.From, c.Until)
		p.addIf(!ascending(c.Zones) || !ascending(c.ExceptIn), "clause %q: zones are not in ascending order", c.ID)
		p.addIf(!ascending(c.Weapons), "clause %q: weapons are not in ascending order", c.ID)
		for _, z := range c.Zones {
			p.addIf(zones[z] == 0, "clause %q names unknown zone %q", c.ID, z)
		}
		for _, z := range c.ExceptIn {
			p.addIf(zones[z] != ZoneExercise, "clause %q excepts %q, which is not an exercise zone", c.ID, z)
		}
		for _, w := range c.Weapons {
			p.addIf(!weapons[w], "clause %q names unknown weapon %q", c.ID, w)
		}
		for k, e := range c.Exceptions {
			p.addIf(k > 0 && c.Exceptions[k-1].Kind >= e.Kind,
				"clause %q has the exception %s twice or out of order: keep one of each kind", c.ID, e.Kind)
			p.checkException(c.ID, e, zones)
		}
		have[c.ID] = true
	}
}

func (p *problems) checkException(id ClauseID, e Exception, zones map[string]ZoneKind) {
	p.addIf(!e.Kind.Valid(), "clause %q: an exception has no kind", id)
	p.addIf(!ascending(e.Zones), "clause %q: exception %s: zones are not in ascending order", id, e.Kind)
	for _, z := range e.Zones {
		p.addIf(zones[z] == 0, "clause %q: exception %s names unknown zone %q", id, e.Kind, z)
	}
	if e.Kind == ExceptAirDefence {
		p.addIf(e.AheadNs != 0 || e.AfterNs != 0, "clause %q: air_defence needs no notice: leave it out", id)
		return
	}
	p.addIf(e.AheadNs < 0 || e.AheadNs > maxNoticeNs || e.AfterNs < 0 || e.AfterNs > maxNoticeNs,
		"clause %q: exception %s: a notice is at most 30 days before or after", id, e.Kind)
	p.addIf((e.AheadNs == 0) == (e.AfterNs == 0),
		"clause %q: exception %s needs either notice_ahead or notice_after", id, e.Kind)
	p.addIf(e.Kind == ExceptReturnFire && e.AfterNs == 0,
		"clause %q: return fire is notified after it: give notice_after", id)
}
