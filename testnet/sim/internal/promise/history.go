package promise

import (
	"slices"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// history holds the facts of a rehearsal that are known only once it runs, such as the records that nodes acknowledged.
// Checker.mu guards it until Audit is called.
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

// statement notes which verdict a nation's officer had read when signing a determination or a withdrawal.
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
	// Covers is the time from which the notice is in effect, as the node showed it to the officers. It is 0 if the node
	// did not show it.
	Covers treaty.Time
}

func record[T any](c *Checker, list *[]T, item T) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = append(*list, item)
}

// Fault records a fault with the times at which it really began and ended.
func (c *Checker) Fault(f plot.Fault) { record(c, &c.faults, f) }

// Acknowledged notes that a nation's node has told an officer that it stored a record.
func (c *Checker) Acknowledged(k treaty.Nation, id treaty.Hash) {
	record(c, &c.receipts, receipt{k, id, now()})
}

// Receipts returns the number of acknowledged records.
func (c *Checker) Receipts() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.receipts)
}

// Stating notes that an officer has read the given verdict, and is about to sign a determination or a withdrawal on it.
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
