package briefing

import (
	"regexp"
	"strconv"
	"time"

	"truceline/treaty"
)

// This file has what the current format says about the folder's own limits.

// EarlierRounds counts the rounds of answers before the period, the verdicts that met their triggers, and the breaches
// of that time that were withdrawn, were overturned or have lost their sources.
type EarlierRounds struct{ Rounds, Verdicts, Corrected int }

// Predecessor is the state of the consultation that this one continues.
type Predecessor struct {
	State  treaty.ConsultationState
	Signed treaty.Time // the time of its checkpoint
	// Outdated is true if a later checkpoint is needed for the whole period.
	Outdated bool
}

// Successor is the accord that replaces the consultation's.
type Successor struct {
	Accord  treaty.Hash
	From    treaty.Time
	InForce bool
}

// Age returns the time from `signed` to `now` in "minutes", "hours" or "days".
func Age(signed, now treaty.Time) (n int, unit string) {
	switch age := max(0, now.Sub(signed)); {
	case age < 2*time.Hour:
		return int(age / time.Minute), "minutes"
	case age < 48*time.Hour:
		return int(age / time.Hour), "hours"
	default:
		return int(age / (24 * time.Hour)), "days"
	}
}

var writtenTag = regexp.MustCompile(`data-written="(\d{1,19})"`)

// WrittenAt returns the time at which a page says that it was written, or 0.
func WrittenAt(page []byte) treaty.Time {
	m := writtenTag.FindSubmatch(page)
	if m == nil {
		return 0
	}
	t, _ := strconv.ParseInt(string(m[1]), 10, 64)
	return treaty.Time(t)
}

// age is the sentence that dates the folder.
type age struct {
	Text    string
	Written int64
	Old     bool
}

func (p *page) isReplaced() bool {
	return p.Format >= Current && p.Successor != nil && p.Successor.InForce
}

func (p *page) isHarmUnproven() bool { return p.Format >= Current && !p.HarmProven }

// briefOnScope adds the folder's age, the warnings about what it lacks, and the notes on other rounds and accords.
func (p *page) briefOnScope() {
	b := p.Briefing
	if t, err := time.Parse(time.RFC3339, p.Signed); err == nil {
		signed := treaty.TimeOf(t)
		n, unit := Age(signed, p.Written)
		b.Age = &age{
			Text:    p.Text("scope.age", "time", p.minute(signed), "age", p.Text("scope."+unit, "a", n)),
			Written: int64(p.Written), Old: p.Written.Sub(signed) > 24*time.Hour,
		}
	}
	var warnings []string
	if next := p.Successor; next != nil {
		key := "scope.successor"
		if next.InForce {
			key, b.Answerable = "scope.replaced", false
		}
		warnings = append(warnings, p.Text(key, "id", next.Accord.Short(), "time", p.minute(next.From)))
	}
	warnings = append(warnings, b.Corrections...)
	if before := p.Predecessor; before != nil {
		b.Notes = append(b.Notes, p.Text("scope.before", "state", p.Text("state."+before.State.String())))
		if before.Outdated {
			warnings = append(warnings, p.Text("scope.before.outdated", "time", p.minute(before.Signed)))
		}
	}
	if p.LacksPredecessor {
		warnings = append(warnings, p.Text("scope.before.missing"))
	}
	if !p.HarmProven {
		warnings = append(warnings, p.Text("scope.harm"))
	}
	if e := p.Earlier; e.Rounds > 0 {
		b.Notes = append(b.Notes, p.Text("scope.earlier", "a", e.Rounds, "b", e.Verdicts, "c", e.Corrected))
		b.WhoBegan = "" // the period begins in the middle of the fighting
	}
	if p.Idle > 0 {
		b.Notes = append(b.Notes, p.Text("scope.idle", "a", p.Idle))
	}
	b.Corrections = warnings
}
