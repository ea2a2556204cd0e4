package treaty

import (
	"slices"
	"strings"
	"time"
)

// What an accord says of consultations: when breaches are put to the governments, and how long these have to answer. An
// accord without Answers has none of it.

// Quarter is the unit in which breaches are counted: a quarter-hour of the acts' own time with at least one BREACH that
// stands. Thirty shells of one battery are thirty verdicts and one quarter.
const Quarter = 15 * time.Minute

// Stretch is a part of the contact line, from one distance along the line in force to another. Triggers count in how
// many stretches the accord is broken, and under rules 2 a stretch can name its watchers (accord_watch.go).
type Stretch struct {
	ID     string `cbor:"1,keyasint" json:"id"`
	FromMm int64  `cbor:"2,keyasint,omitempty" json:"from_mm,omitempty"`
	ToMm   int64  `cbor:"3,keyasint" json:"to_mm"`
	// Watchers are the nations whose evidence counts here, ascending; none: every nation's.
	Watchers *NationList `cbor:"4,keyasint,omitempty" json:"watchers,omitempty"`
	// Resilience is e, the number of watchers that may lie; 0: the function Resilience of their number.
	Resilience uint32 `cbor:"5,keyasint,omitempty" json:"resilience,omitempty"`
	// Microphones is how many the watchers deploy here together. Evidence quotas follow it.
	Microphones uint32 `cbor:"6,keyasint,omitempty" json:"microphones,omitempty"`
}

// Trigger puts a party's breaches of some clauses to the governments, once they lie in so many quarters within a span
// of time.
type Trigger struct {
	ID       string     `cbor:"1,keyasint" json:"id"`
	Clauses  []ClauseID `cbor:"2,keyasint" json:"clauses"` // rising; each covers those that refine it
	Quarters uint32     `cbor:"3,keyasint" json:"quarters"`
	WithinNs int64      `cbor:"4,keyasint" json:"within_ns"` // whole quarters
	// Stretches is in how many stretches of the line these breaches must lie, 0: anywhere.
	Stretches uint32 `cbor:"5,keyasint,omitempty" json:"stretches,omitempty"`
}

// Within is the span of time that counts.
func (t *Trigger) Within() time.Duration { return time.Duration(t.WithinNs) }

// Covers reports whether a breach of a clause counts for the trigger.
func (t *Trigger) Covers(c ClauseID) bool {
	return slices.ContainsFunc(t.Clauses, func(top ClauseID) bool {
		return c == top || strings.HasPrefix(string(c), string(top)+".")
	})
}

// Answers is how long governments have to answer, in ledger time, and how many of them decide.
type Answers struct {
	FirstNs int64 `cbor:"1,keyasint" json:"first_ns"` // then who is silent is listed for the first time
	FullNs  int64 `cbor:"2,keyasint" json:"full_ns"`  // then a consultation that is not affirmed lapses
	// Affirm is how many governments it takes to say that the guarantee applies, Close how many to say that it is over;
	// 0: a quorum.
	Affirm uint32 `cbor:"3,keyasint,omitempty" json:"affirm,omitempty"`
	Close  uint32 `cbor:"4,keyasint,omitempty" json:"close,omitempty"`
}

// First is the first deadline, Full the last.
func (a *Answers) First() time.Duration { return time.Duration(a.FirstNs) }

// Full is the last deadline.
func (a *Answers) Full() time.Duration { return time.Duration(a.FullNs) }

// Quiet is how long nothing may happen after a consultation was affirmed, before it stands down.
func (a *Accord) Quiet() time.Duration { return time.Duration(a.QuietNs) }

// GuaranteeLines returns the lines of the guarantee's wording that are not blank.
func (a *Accord) GuaranteeLines() (lines []string) {
	for line := range strings.Lines(a.Guarantee) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// ToAffirm is how many governments it takes to affirm.
func (n *Network) ToAffirm() int { return n.decisive(n.Accord.Answers.Affirm) }

// ToClose is how many governments it takes to close a consultation.
func (n *Network) ToClose() int { return n.decisive(n.Accord.Answers.Close) }

func (n *Network) decisive(stated uint32) int {
	if stated == 0 {
		return n.Q
	}
	return int(stated)
}

// Bounds of what an accord may ask for.
const (
	// MaxStretches bounds the stretches of a line: 1,000 km by 10 km.
	MaxStretches = 100
	// MaxTriggers bounds the triggers.
	MaxTriggers = 32
	// MaxWithin bounds the span over which breaches are counted: what lies in it is kept by every node.
	MaxWithin = 31 * 24 * time.Hour
	// MaxGuarantee bounds the wording of the guarantee, in bytes.
	MaxGuarantee = 4096
	// leastAnswer is the shortest time to answer, for exercises; mostAnswer the longest.
	leastAnswer = 5 * time.Second
	mostAnswer  = 366 * 24 * time.Hour
)

func (a *Accord) checkGuarantee(p *problems) {
	p.text("guarantee", a.Guarantee, 0, MaxGuarantee)
	p.bad(a.Guarantee != "" && !a.Policy.QuotesGuarantee(), "`guarantee` needs `rules: 4` in the policy")
	if a.Answers == nil {
		p.bad(len(a.Triggers) > 0 || len(a.Stretches) > 0 && !a.Policy.NamesWatchers() || a.QuietNs != 0,
			"triggers, stretches and quiet need answers: how long governments have to answer")
		return
	}
	for _, m := range a.Members {
		p.bad(m.key(RoleGovernment) == nil,
			"%s has no government key, with which its government answers: truceline keys government", m.Nation)
	}
	w := a.Answers
	p.bad(w.First() < leastAnswer || w.Full() < w.First() || w.Full() > mostAnswer,
		"answers: first must be at least %s, and full between first and one year", leastAnswer)
	p.bad(a.Quiet() < leastAnswer || a.Quiet() > 10*mostAnswer, "quiet is %s, must be %s to 10 years", a.Quiet(),
		leastAnswer)
	if n := len(a.Members); n > 0 {
		for _, k := range []struct {
			name string
			v    uint32
		}{{"affirm", w.Affirm}, {"close", w.Close}} {
			p.bad(k.v != 0 && (int(k.v) <= Faulty(n) || int(k.v) > n),
				"answers: %s is %d, must be %d to %d: the %d that may lie must not decide alone",
				k.name, k.v, Faulty(n)+1, n, Faulty(n))
		}
	}
	p.triggers(a)
}

func (a *Accord) checkStretches(p *problems) {
	p.bad(len(a.Stretches) > MaxStretches, "%d stretches, at most %d", len(a.Stretches), MaxStretches)
	for i, s := range a.Stretches {
		p.text("stretch id", s.ID, 1, MaxName)
		p.bad(slices.ContainsFunc(a.Stretches[:i], func(o Stretch) bool {
			return o.ID == s.ID
		}), "two stretches have the id %q", s.ID)
		p.bad(s.FromMm < 0 || s.ToMm <= s.FromMm || s.ToMm > maxAlongMm,
			"stretch %q goes from %d mm to %d mm along the line", s.ID, s.FromMm, s.ToMm)
		p.bad(i > 0 && s.FromMm < a.Stretches[i-1].ToMm,
			"stretch %q overlaps the one before it, or comes before it along the line", s.ID)
	}
}

func (p *problems) triggers(a *Accord) {
	p.bad(len(a.Triggers) > MaxTriggers, "%d triggers, at most %d", len(a.Triggers), MaxTriggers)
	for i, t := range a.Triggers {
		p.text("trigger id", t.ID, 1, MaxName)
		p.bad(i > 0 && a.Triggers[i-1].ID >= t.ID, "triggers are not in ascending order at %q", t.ID)
		p.bad(len(t.Clauses) == 0 || !risingBy(t.Clauses), "trigger %q: clauses must be set, in ascending order", t.ID)
		for _, id := range t.Clauses {
			p.bad(!slices.ContainsFunc(a.Clauses, func(c Clause) bool {
				return c.ID == id
			}), "trigger %q names unknown clause %q", t.ID, id)
		}
		p.bad(t.Quarters == 0, "trigger %q: quarters must be 1 or more", t.ID)
		p.bad(t.Within() < Quarter || t.Within() > MaxWithin || t.Within()%Quarter != 0,
			"trigger %q: within is %s, must be whole quarter-hours, up to %d days", t.ID, t.Within(),
			MaxWithin/(24*time.Hour))
	}
}
