package promise

import (
	"slices"
	"sync"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// history holds the facts of a rehearsal that are known only once it runs, such as the records that nodes acknowledged.
// Checker.mu guards it until Audit is called.
type history struct {
	faults           faults
	receipts         []receipt
	failedCopies     []receipt // the operations that the disk of a second copy has refused
	handovers        []treaty.Time
	received         []detection
	statements       []statement
	findings         []finding
	downloads        []download
	harm             []harmReport
	readings         []reading
	alerts           []alert
	eventWithdrawals []statement
	sizes            map[copyKey][]sizeSample
}

// receipt is a record, a detection or an observer's invitation that a node has acknowledged.
type receipt struct {
	nation     treaty.Nation
	at         treaty.Time
	record     treaty.Hash
	detection  detection
	invitation string
}

// detection identifies a detection.
type detection struct {
	nation treaty.Nation
	sensor treaty.SensorID
	at     treaty.Time
}

// statement notes which verdict a nation's officer had read when signing a determination or a withdrawal.
type statement struct {
	nation treaty.Nation
	saw    treaty.Hash
}

// finding is what a nation's officer has concluded in an inquiry.
type finding struct {
	nation  treaty.Nation
	inquiry string
	finding treaty.Finding
	party   treaty.Party
}

type harmReport struct {
	nation treaty.Nation
	act    *plot.Act
	killed int
}

func record[T any](c *Checker, list *[]T, item T) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = append(*list, item)
}

// Fault records that a fault has begun. The first call of the returned function records its repair.
func (c *Checker) Fault(f plot.Fault) (repaired func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := len(c.faults)
	if f.Kind != plot.Pause { // a pause ends by itself
		f.Until = never
	}
	c.faults = append(c.faults, f)
	return sync.OnceFunc(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.faults[i].Until = now()
	})
}

// faultsSoFar returns a copy of the faults, for use before the audit.
func (c *Checker) faultsSoFar() faults {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.faults)
}

// Acknowledged notes that a nation's node has told an officer that it stored a record.
func (c *Checker) Acknowledged(k treaty.Nation, id treaty.Hash) {
	record(c, &c.receipts, receipt{nation: k, at: now(), record: id})
}

// Detected notes that a nation's node has told its sensors that it stored a detection.
func (c *Checker) Detected(k treaty.Nation, d *treaty.Detection) {
	record(c, &c.receipts, receipt{nation: k, at: now(), detection: detection{k, d.Sensor, d.Time.Value}})
}

// Received notes that a batch is on the disk of an honest nation other than its author. A detection counts only
// under the accord that must judge it.
func (c *Checker) Received(b *treaty.Batch) {
	for i := range b.Detections {
		if d := &b.Detections[i]; c.plot.InForce(d.Time.Value).Net.Digest == b.Accord {
			record(c, &c.received, detection{b.Nation, d.Sensor, d.Time.Value})
		}
	}
}

// HandedOver notes that a nation has handed its sensors over to a successor, which restarts its nodes.
func (c *Checker) HandedOver() { record(c, &c.handovers, now()) }

// FailedToCopy notes that the disk of a nation's second copy has refused an operation.
func (c *Checker) FailedToCopy(k treaty.Nation) {
	record(c, &c.failedCopies, receipt{nation: k, at: now()})
}

// Invited notes that a nation's node has told an officer that it stored an observer's invitation.
func (c *Checker) Invited(k treaty.Nation, name string) {
	record(c, &c.receipts, receipt{nation: k, at: now(), invitation: name})
}

// Receipts returns the number of acknowledged records.
func (c *Checker) Receipts() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(c.receipts), func(r receipt) bool { return r.record.IsZero() }))
}

// Stating notes that an officer has read the given verdict, and is about to sign a determination or a withdrawal on it.
func (c *Checker) Stating(k treaty.Nation, saw treaty.Hash) {
	record(c, &c.statements, statement{k, saw})
}

// WithdrewEvent notes that a nation's node has acknowledged the withdrawal of a verdict's whole event.
func (c *Checker) WithdrewEvent(k treaty.Nation, verdict treaty.Hash) {
	record(c, &c.eventWithdrawals, statement{k, verdict})
}

// Determining notes that an officer is about to sign a determination.
func (c *Checker) Determining(k treaty.Nation, inquiry string, f treaty.Finding, party treaty.Party) {
	record(c, &c.findings, finding{k, inquiry, f, party})
}

// ReportingHarm records that an officer is about to report the dead of an act.
func (c *Checker) ReportingHarm(k treaty.Nation, act *plot.Act, killed int) {
	record(c, &c.harm, harmReport{k, act, killed})
}
