package treaty

import (
	"slices"
	"strings"
	"time"
)

// This file defines an accord's terms for consultations: which breaches open one, and how long governments have to
// answer. An accord without Answers has no consultations.

// Quarter is the unit in which triggers count breaches. A quarter-hour counts if it contains the act of at least one
// BREACH verdict that still stands. So thirty shells of one salvo give thirty verdicts, but count as one quarter-hour.
const Quarter = 15 * time.Minute

// Stretch is a named part of the contact line, between two distances along it. Triggers count the stretches that have
// breaches, and under rules 2 a stretch can name its watchers (accord_watch.go).
type Stretch struct {
	ID     string `cbor:"1,keyasint" json:"id"`
	FromMm int64  `cbor:"2,keyasint,omitempty" json:"from_mm,omitempty"`
	ToMm   int64  `cbor:"3,keyasint" json:"to_mm"`
	// Watchers are the nations whose evidence counts in this stretch, in ascending order. If the list is nil, every
	// nation's evidence counts.
	Watchers *NationList `cbor:"4,keyasint,omitempty" json:"watchers,omitempty"`
	// Resilience is e, the number of watchers that may lie. If it is 0, e is the default for the number of watchers
	// (see quorum.go).
	Resilience uint32 `cbor:"5,keyasint,omitempty" json:"resilience,omitempty"`
	// Microphones is the total number of microphones that the watchers deploy in this stretch. It determines how many
	// detections and sensor health reports the search for events accepts from each watcher.
	Microphones uint32 `cbor:"6,keyasint,omitempty" json:"microphones,omitempty"`
}

// Trigger is a condition that opens a consultation. It is met when one party has breached the listed Clauses in enough
// different quarter-hours (the field Quarters) within one period (the field WithinNs).
type Trigger struct {
	ID       string     `cbor:"1,keyasint" json:"id"`
	Clauses  []ClauseID `cbor:"2,keyasint" json:"clauses"` // sorted; each includes its subclauses
	Quarters uint32     `cbor:"3,keyasint" json:"quarters"`
	WithinNs int64      `cbor:"4,keyasint" json:"within_ns"` // a multiple of Quarter
	// Stretches is the number of stretches in which the breaches must lie, or 0 if their place does not matter.
	Stretches uint32 `cbor:"5,keyasint,omitempty" json:"stretches,omitempty"`
}

// Within returns the length of the period in which the breaches must lie.
func (t *Trigger) Within() time.Duration { return time.Duration(t.WithinNs) }

// Covers reports whether a breach of a clause counts for the trigger.
func (t *Trigger) Covers(c ClauseID) bool { return slices.ContainsFunc(t.Clauses, c.IsWithin) }

// Answers holds the terms for the governments' answers in a consultation: the deadlines, in ledger time, and the
// numbers of governments needed to decide.
type Answers struct {
	FirstNs int64 `cbor:"1,keyasint" json:"first_ns"` // time until governments that have not answered are listed
	FullNs  int64 `cbor:"2,keyasint" json:"full_ns"`  // time until a consultation lapses, unless it is affirmed
	// Affirm is the number of governments needed to affirm that the guarantee applies, and Close the number needed to
	// close the consultation. 0 means a quorum.
	Affirm uint32 `cbor:"3,keyasint,omitempty" json:"affirm,omitempty"`
	Close  uint32 `cbor:"4,keyasint,omitempty" json:"close,omitempty"`
}

// First returns the time from the start of a round of answers to its first deadline.
func (a *Answers) First() time.Duration { return time.Duration(a.FirstNs) }

// Full returns the time from the start of a round of answers to its last deadline.
func (a *Answers) Full() time.Duration { return time.Duration(a.FullNs) }

// Quiet returns how long a party must go without breaching any trigger's clauses before an affirmed consultation
// changes to the state STANDING_DOWN.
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

// ToAffirm returns the number of governments needed to affirm a consultation.
func (n *Network) ToAffirm() int { return n.governmentsNeeded(n.Accord.Answers.Affirm) }

// ToClose returns the number of governments needed to close a consultation.
func (n *Network) ToClose() int { return n.governmentsNeeded(n.Accord.Answers.Close) }

func (n *Network) governmentsNeeded(stated uint32) int {
	if stated == 0 {
		return n.Q
	}
	return int(stated)
}

// Limits on an accord's terms for consultations.
const (
	// MaxStretches bounds the number of stretches. It is enough for a line of 1,000 km in stretches of 10 km.
	MaxStretches = 100
	// MaxTriggers bounds the number of triggers in an accord.
	MaxTriggers = 32
	// MaxWithin bounds a trigger's period, because every node keeps the breaches of that period in memory.
	MaxWithin = 31 * 24 * time.Hour
	// MaxGuarantee bounds the wording of the guarantee, in bytes.
	MaxGuarantee = 4096
	// minAnswerTime and maxAnswerTime bound the deadlines for answers. The minimum is short enough for exercises.
	minAnswerTime = 5 * time.Second
	maxAnswerTime = 366 * 24 * time.Hour
)

func (a *Accord) checkGuarantee(p *problems) {
	p.checkText("guarantee", a.Guarantee, 0, MaxGuarantee)
	p.addIf(a.Guarantee != "" && !a.Policy.QuotesGuarantee(), "`guarantee` needs `rules: 4` in the policy")
	if a.Answers == nil {
		p.addIf(len(a.Triggers) > 0 || len(a.Stretches) > 0 && !a.Policy.NamesWatchers() || a.QuietNs != 0,
			"triggers, stretches and quiet need answers: how long governments have to answer")
		return
	}
	for _, m := range a.Members {
		p.addIf(m.key(RoleGovernment) == nil,
			"%s has no government key, with which its government answers: truceline keys government", m.Nation)
	}
	w := a.Answers
	p.addIf(w.First() < minAnswerTime || w.Full() < w.First() || w.Full() > maxAnswerTime,
		"answers: first must be at least %s, and full between first and one year", minAnswerTime)
	p.addIf(a.Quiet() < minAnswerTime || a.Quiet() > 10*maxAnswerTime, "quiet is %s, must be %s to 10 years", a.Quiet(),
		minAnswerTime)
	if n := len(a.Members); n > 0 {
		for _, k := range []struct {
			name string
			v    uint32
		}{{"affirm", w.Affirm}, {"close", w.Close}} {
			p.addIf(k.v != 0 && (int(k.v) <= Faulty(n) || int(k.v) > n),
				"answers: %s is %d, must be %d to %d: the %d that may lie must not decide alone",
				k.name, k.v, Faulty(n)+1, n, Faulty(n))
		}
	}
	p.checkTriggers(a)
}

func (a *Accord) checkStretches(p *problems) {
	p.addIf(len(a.Stretches) > MaxStretches, "%d stretches, at most %d", len(a.Stretches), MaxStretches)
	for i, s := range a.Stretches {
		p.checkText("stretch id", s.ID, 1, MaxName)
		p.addIf(slices.ContainsFunc(a.Stretches[:i], func(o Stretch) bool {
			return o.ID == s.ID
		}), "two stretches have the id %q", s.ID)
		p.addIf(s.FromMm < 0 || s.ToMm <= s.FromMm || s.ToMm > maxAlongMm,
			"stretch %q goes from %d mm to %d mm along the line", s.ID, s.FromMm, s.ToMm)
		p.addIf(i > 0 && s.FromMm < a.Stretches[i-1].ToMm,
			"stretch %q overlaps the one before it, or comes before it along the line", s.ID)
	}
}

func (p *problems) checkTriggers(a *Accord) {
	p.addIf(len(a.Triggers) > MaxTriggers, "%d triggers, at most %d", len(a.Triggers), MaxTriggers)
	for i, t := range a.Triggers {
		p.checkText("trigger id", t.ID, 1, MaxName)
		p.addIf(i > 0 && a.Triggers[i-1].ID >= t.ID, "triggers are not in ascending order at %q", t.ID)
		p.addIf(len(t.Clauses) == 0 || !ascending(t.Clauses),
			"trigger %q: clauses must be set, in ascending order", t.ID)
		for _, id := range t.Clauses {
			p.addIf(!slices.ContainsFunc(a.Clauses, func(c Clause) bool {
				return c.ID == id
			}), "trigger %q names unknown clause %q", t.ID, id)
		}
		p.addIf(t.Quarters == 0, "trigger %q: quarters must be 1 or more", t.ID)
		p.addIf(t.Within() < Quarter || t.Within() > MaxWithin || t.Within()%Quarter != 0,
			"trigger %q: within is %s, must be whole quarter-hours, up to %d days", t.ID, t.Within(),
			MaxWithin/(24*time.Hour))
	}
}
