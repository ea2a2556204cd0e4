package promise

import (
	"slices"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// history records the facts of a rehearsal that the plot cannot know in advance. Checker.mu guards it until Audit.
type history struct {
	faults     []plot.Fault
	receipts   []receipt
	statements []statement
	harm       []harmReport
	notices    []Notice
	readings   []reading
	sizes      map[copyKey][]sizeSample
}

// receipt is a record that a node has acknowledged.
type receipt struct {
	nation treaty.Nation
	record treaty.Hash
	at     treaty.Time
}

// statement is an officer's determination or withdrawal, with the verdict that the officer saw.
type statement struct {
	nation treaty.Nation
	saw    treaty.Hash
}

type harmReport struct {
	nation treaty.Nation
	act    *plot.Act
	killed int
}

// Notice is an exercise that honest nations have announced.
type Notice struct {
	Party       treaty.Party
	From, Until treaty.Time
	// Covers is the time from which the notice is in effect, as the officers saw it, or 0 if they did not.
	Covers treaty.Time
}

func record[T any](c *Checker, list *[]T, item T) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = append(*list, item)
}

// Fault records a fault with the times at which it really began and ended.
func (c *Checker) Fault(f plot.Fault) { record(c, &c.faults, f) }

// Acknowledged records that a nation's node has confirmed a record to an officer.
func (c *Checker) Acknowledged(k treaty.Nation, id treaty.Hash) {
	record(c, &c.receipts, receipt{k, id, now()})
}

// Receipts returns the number of acknowledged records.
func (c *Checker) Receipts() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.receipts)
}

// Stating records that an officer is about to determine or withdraw, after reading the given verdict.
func (c *Checker) Stating(k treaty.Nation, saw treaty.Hash) {
	record(c, &c.statements, statement{k, saw})
}

// ReportingHarm records that an officer is about to report the dead of an act.
func (c *Checker) ReportingHarm(k treaty.Nation, act *plot.Act, killed int) {
	record(c, &c.harm, harmReport{k, act, killed})
}

// Announced records a notice.
func (c *Checker) Announced(n Notice) { record(c, &c.notices, n) }

// faultsDuring returns the faults that overlap a period. If kinds are given, it returns only faults of those kinds.
func (c *Checker) faultsDuring(from, until treaty.Time, kinds ...plot.FaultKind) (found []plot.Fault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.faults {
		if f.From <= until && f.Until >= from && (len(kinds) == 0 || slices.Contains(kinds, f.Kind)) {
			found = append(found, f)
		}
	}
	return found
}

// lostDisk reports whether a nation's machine was replaced within a period.
func (c *Checker) lostDisk(k treaty.Nation, from, until treaty.Time) bool {
	return slices.ContainsFunc(c.faultsDuring(from, until, plot.Replacement), func(f plot.Fault) bool {
		return f.Nations[0] == k && f.From >= from
	})
}
