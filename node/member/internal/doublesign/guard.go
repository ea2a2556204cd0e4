package doublesign

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"truceline/treaty"
)

// Guard decides from the peers' answers whether this node may sign. It has no clock and no I/O. The comment in
// node/member/backup.go shows why its rules are safe.
type Guard struct {
	F, Q   int
	Backup bool // this node is in backup mode

	Answers      map[treaty.Nation]Answer // each peer's latest answer
	InBackupMode map[treaty.Nation]bool   // the peers that last reported being in backup mode
	Allowed      bool                     // this node may sign
	Target       uint64                   // the certified height at which backup mode ends; 0 until it is known
}

// Report is the result of polling one peer.
type Report struct {
	From         treaty.Nation
	InBackupMode bool // the peer refused to answer because it is in backup mode
	Answer
}

// Disk describes this node's own store.
type Disk struct {
	LastStored   uint64 // the sequence number of the last record that this disk knows to have signed
	LastInLedger uint64 // the sequence number of this nation's last record in the ledger
	Certified    uint64 // the height of the last certificate
}

// Action is what the node must do after a poll.
type Action uint8

// The actions. Each of the last three ends the run of the node.
const (
	KeepPolling Action = iota
	AllowSigning
	EnterBackup
	LeaveBackup
	StopForOlderInstance
)

// Decision is the result of a Step.
type Decision struct {
	Action Action
	Reason string // for EnterBackup: the statement that this disk lacks
	Needed int    // the number of answers that the node waits for; 0 if it has enough
}

// Step applies the reports of one poll. It does not modify the receiver's maps.
func (g Guard) Step(reports []Report, disk Disk) (Guard, Decision) {
	g = g.with(reports)
	switch {
	case g.Credible(OlderInstanceRuns):
		return g, Decision{Action: StopForOlderInstance}
	case g.Allowed && disk.behind() != "": // another machine has signed while this one was paused
		return g, Decision{Action: EnterBackup, Reason: disk.behind()}
	case g.Allowed:
		return g, Decision{}
	case g.Backup:
		return g.stepInBackupMode(disk)
	}
	return g.stepAtStart(disk)
}

func (g Guard) stepAtStart(disk Disk) (Guard, Decision) {
	switch reason := g.unstored(disk); {
	case reason != "":
		return g, Decision{Action: EnterBackup, Reason: reason}
	case len(g.Answers) < g.Q-1:
		return g, Decision{Needed: g.Q - 1}
	case g.Credible(OtherInstanceRecent):
		return g, Decision{}
	}
	g.Allowed = true
	return g, Decision{Action: AllowSigning}
}

func (g Guard) stepInBackupMode(disk Disk) (Guard, Decision) {
	// The target is set only once. Later certificates do not raise it, because this node has not voted for them.
	if g.Target == 0 {
		if len(g.Answers) < g.Q {
			return g, Decision{Needed: g.Q}
		}
		g.Target = g.Height() + 2
	}
	if disk.Certified < g.Target {
		return g, Decision{}
	}
	return g, Decision{Action: LeaveBackup}
}

func (g Guard) with(reports []Report) Guard {
	answers, inBackupMode := map[treaty.Nation]Answer{}, map[treaty.Nation]bool{}
	maps.Copy(answers, g.Answers)
	maps.Copy(inBackupMode, g.InBackupMode)
	for _, r := range reports {
		if r.InBackupMode { // forget the peer's earlier answer, which may have come from its stale disk
			delete(answers, r.From)
			inBackupMode[r.From] = true
		} else {
			answers[r.From] = r.Answer
			delete(inBackupMode, r.From)
		}
	}
	g.Answers, g.InBackupMode = answers, inBackupMode
	return g
}

// unstored describes a statement that this nation has signed and that the disk lacks, or returns "".
func (g Guard) unstored(disk Disk) string {
	for _, k := range slices.Sorted(maps.Keys(g.Answers)) {
		if reason := g.Answers[k].Unstored; reason != "" {
			return reason
		}
	}
	return disk.behind()
}

// behind describes a record of this nation that the ledger holds and the disk lacks, or returns "".
func (d Disk) behind() string {
	if d.LastInLedger > d.LastStored {
		return fmt.Sprintf("the ledger holds our record %d, but the last one on this disk is %d",
			d.LastInLedger, d.LastStored)
	}
	return ""
}

// Credible reports whether f+1 peers, and so an honest one, make this claim about other processes.
func (g Guard) Credible(claim OtherInstances) bool {
	n := 0
	for _, a := range g.Answers {
		if a.Instances == claim {
			n++
		}
	}
	return n > g.F
}

// Height returns the height of the latest certificate in the answers.
func (g Guard) Height() (height uint64) {
	for _, a := range g.Answers {
		height = max(height, a.Height)
	}
	return height
}

// Pause returns the time until the next poll. It is short while a starting node is still connecting to its peers.
func (g Guard) Pause() time.Duration {
	if !g.Allowed && len(g.Answers)+len(g.InBackupMode) < g.Q {
		return 200 * time.Millisecond
	}
	return PollInterval
}
