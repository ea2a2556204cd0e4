package alert

import "time"

// Condition is a fault, task or piece of news for the duty officer.
type Condition struct {
	Kind  Kind  `json:"kind"`
	Class Class `json:"class"`
	// About is the subject, such as an incident, a verdict or a source. Kind and About identify a condition.
	About string `json:"about,omitempty"`
	What  string `json:"what"`
	Do    string `json:"do"`
	// Since is the start, or zero if unknown. Until is the deadline, or zero if none. Both use this machine's clock.
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// Tell is the earliest time to send an alert. Zero means at once.
	Tell time.Time `json:"-"`
	// Silent conditions are displayed but never sent, because another condition covers them.
	Silent bool `json:"-"`
	// After is the time that a node needs to detect the condition. Until a node has run that long, it cannot conclude
	// that the condition is over.
	After time.Duration `json:"after_ns,omitempty"`
}

// Class groups conditions by the response that they need.
type Class string

// The classes. The end of a fault or task is also reported.
const (
	Fault Class = "fault" // a malfunction
	Task  Class = "task"  // a person must act
	News  Class = "news"  // information only: the node is healthy
)

// Kind is the machine-readable name of a condition. Its meaning never changes.
type Kind string

// The kinds of condition. docs/operators/alarms.md explains them.
const (
	Finality      Kind = "finality"    // records are pending, but none becomes FINAL
	LeaderSlow    Kind = "leader-slow" // records have waited too long to become FINAL under one leader
	NoMargin      Kind = "no-margin"
	Away          Kind = "nations-away"
	Dropped       Kind = "nation-dropped"
	Twice         Kind = "nation-twice"
	Flood         Kind = "nation-floods"
	TooDense      Kind = "too-dense"
	OverLimit     Kind = "nation-over-limit"
	VotedTwice    Kind = "voted-twice"
	PostQuantum   Kind = "post-quantum"
	Contradiction Kind = "contradiction"
	Behind        Kind = "behind"
	Clock         Kind = "clock"
	DiskFull      Kind = "disk-full"
	EvidenceLost  Kind = "evidence-lost"
	EvidenceCopy  Kind = "evidence-copy"
	Archive       Kind = "archive"
	FewArchives   Kind = "few-archives" // some old seals are held by fewer than f+1 nations
	KeysGone      Kind = "keys-gone"
	DiskLow       Kind = "disk-low"
	DiskFilling   Kind = "disk-filling"
	SensorsSilent Kind = "sensors-silent"
	SectorBlind   Kind = "sector-blind"
	SourceDown    Kind = "source-down"
	Unjudged      Kind = "unjudged"
	MessagesLost  Kind = "messages-lost"
	SensorsLate   Kind = "sensors-late"
	SensorsMoved  Kind = "sensors-moved"
	Unlisted      Kind = "sensors-unlisted"
	DeadLetters   Kind = "dead-letters"
	AlertsFail    Kind = "alerts-fail"
	Review        Kind = "review"
	AnswerDue     Kind = "answer-due"
	Successor     Kind = "successor" // another accord takes over, and this nation's node is not ready for it
	// The next five kinds describe a change of accord.
	SupportMissing  Kind = "support-missing" // the new accord lacks support
	ChangeFailed    Kind = "change-failed"   // the change has failed
	Takeover        Kind = "takeover"        // the change is decided
	Leaving         Kind = "leaving"         // the new accord excludes this nation
	AccordEnded     Kind = "accord-ended"    // the old accord has ended
	NextUnconnected Kind = "successor-unconnected"
	EarlierStalled  Kind = "earlier-stalled"
	Incursion       Kind = "incursion"
	Inquiry         Kind = "inquiry"
	InquiryDue      Kind = "inquiry-due"
	VoteLapsed      Kind = "determination-lapsed"
	Consultation    Kind = "consultation"
	Breach          Kind = "breach"
	BreachUndone    Kind = "breach-withdrawn"
	Unsourced       Kind = "unsourced"   // a standing breach has lost its sources
	Withdrawing     Kind = "withdrawing" // some nations, but no quorum, have withdrawn a finding
	OtherProblem    Kind = "problem"     // a problem that has no kind of its own
	// The kinds from here to NoLeader are the values of member.ProblemKind.
	LedgerStalled  Kind = "ledger-stalled"
	BackupMode     Kind = "backup-mode"
	KeyElsewhere   Kind = "key-elsewhere"
	KeysAway       Kind = "keys-away"
	KeysSlow       Kind = "keys-slow"
	NoticesAway    Kind = "notices-away"
	DiskSlow       Kind = "disk-slow"
	JudgeFailed    Kind = "judge-failed"
	JudgingStalled Kind = "judging-stalled"
	SearchSlow     Kind = "search-slow"
	AllowanceLow   Kind = "allowance-low"
	HistoryMissing Kind = "history-missing"
	NoQuorum       Kind = "no-quorum"
	NoLeader       Kind = "no-leader"
	Index          Kind = "index" // the observers' index is unreadable
)

// The kinds of condition about the machine's upkeep.
const (
	BackupStale         Kind = "backup-stale"
	SecondDisk          Kind = "second-disk"
	KeysUncopied        Kind = "keys-uncopied" // new keys have no offline copy
	CertificateExpiring Kind = "certificate-expiring"
	CertificateExpired  Kind = "certificate-expired"  // clients cannot connect
	CertificateUnusable Kind = "certificate-unusable" // a listener keeps its previous files
)

// Kinds returns all kinds, so that their metrics can be exported before any condition occurs.
func Kinds() []Kind {
	return []Kind{
		BackupStale, SecondDisk, KeysUncopied, CertificateExpiring, CertificateExpired, CertificateUnusable, Incursion,
		Finality, NoMargin, Away, Dropped, Twice, Flood, VotedTwice, Contradiction, Behind, Clock, DiskFull, DiskLow,
		SensorsSilent, SensorsMoved, Unlisted, SourceDown, PostQuantum, SectorBlind, Unjudged,
		MessagesLost, SensorsLate, DeadLetters, AlertsFail, Review, AnswerDue, Successor, SupportMissing, ChangeFailed,
		Takeover, Leaving, AccordEnded, Consultation, Breach, BreachUndone, Withdrawing, Unsourced, OtherProblem,
		LedgerStalled, BackupMode, KeyElsewhere, KeysAway, KeysSlow, DiskSlow, SearchSlow, NoticesAway, NoQuorum,
		NoLeader, Index, JudgeFailed, TooDense, OverLimit, EvidenceLost, EvidenceCopy, KeysGone, NextUnconnected,
		EarlierStalled, DiskFilling, Inquiry, InquiryDue, VoteLapsed, Archive, HistoryMissing, LeaderSlow,
		FewArchives, JudgingStalled, AllowanceLow,
	}
}
