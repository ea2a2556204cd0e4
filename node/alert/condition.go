package alert

import "time"

// Condition is one thing that the duty officer should know of.
type Condition struct {
	Kind  Kind  `json:"kind"`
	Class Class `json:"class"`
	// About says which of several of one kind: an incident, a verdict, a source. Kind and About together name a
	// condition.
	About string `json:"about,omitempty"`
	What  string `json:"what"`
	Do    string `json:"do"`
	// Since is when it began and Until when it will be too late, by this machine's clock; zero: not known, and never.
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// Tell is before when it is not told, though it is there; zero: at once.
	Tell time.Time `json:"-"`
	// Silent conditions are shown and never told: another one stands for them.
	Silent bool `json:"-"`
	// After is how long it had to last before it counted: a node that has run for less cannot say that it is over.
	After time.Duration `json:"after_ns,omitempty"`
}

// Class is what a condition asks of people.
type Class string

// The classes.
const (
	Fault Class = "fault" // something does not work; it is told when that is over, too
	Task  Class = "task"  // something waits for a person
	News  Class = "news"  // something has happened, and nothing is wrong with the node
)

// Kind names a condition to programs: it never changes its meaning.
type Kind string

// The kinds that are not those of node/member's problems.
const (
	Finality      Kind = "finality" // nothing becomes FINAL, though something waits to
	NoMargin      Kind = "no-margin"
	Away          Kind = "nations-away"
	Dropped       Kind = "nation-dropped"
	Twice         Kind = "nation-twice"
	Flood         Kind = "nation-floods"
	TooDense      Kind = "too-dense"
	OverLimit     Kind = "nation-over-limit"
	VotedTwice    Kind = "voted-twice"
	Contradiction Kind = "contradiction"
	Behind        Kind = "behind"
	Clock         Kind = "clock"
	DiskFull      Kind = "disk-full"
	EvidenceLost  Kind = "evidence-lost"
	EvidenceCopy  Kind = "evidence-copy"
	Archive       Kind = "archive"
	KeysGone      Kind = "keys-gone"
	DiskLow       Kind = "disk-low"
	DiskFilling   Kind = "disk-filling"
	SensorsSilent Kind = "sensors-silent"
	SourceDown    Kind = "source-down"
	MessagesLost  Kind = "messages-lost"
	SensorsLate   Kind = "sensors-late"
	SensorsMoved  Kind = "sensors-moved"
	DeadLetters   Kind = "dead-letters"
	AlertsFail    Kind = "alerts-fail"
	Review        Kind = "review"
	AnswerDue     Kind = "answer-due"
	Successor     Kind = "successor" // another accord takes over, and this nation's node is not ready for it
	// Of a change of the accord: too few nations support it, too few did, it is decided, this nation is not a member then,
	// and an accord has ended.
	SupportMissing  Kind = "support-missing"
	ChangeFailed    Kind = "change-failed"
	Takeover        Kind = "takeover"
	Leaving         Kind = "leaving"
	AccordEnded     Kind = "accord-ended"
	NextUnconnected Kind = "successor-unconnected"
	EarlierStalled  Kind = "earlier-stalled"
	Inquiry         Kind = "inquiry"
	InquiryDue      Kind = "inquiry-due"
	Consultation    Kind = "consultation"
	Breach          Kind = "breach"
	BreachUndone    Kind = "breach-withdrawn"
	Withdrawing     Kind = "withdrawing"    // some nations no longer stand by a finding
	OtherProblem    Kind = "problem"        // of a node whose version does not name it
	LedgerStalled   Kind = "ledger-stalled" // from here on those of node/member
	BackupMode      Kind = "backup-mode"
	KeyElsewhere    Kind = "key-elsewhere"
	KeysAway        Kind = "keys-away"
	KeysSlow        Kind = "keys-slow"
	NoticesAway     Kind = "notices-away"
	DiskSlow        Kind = "disk-slow"
	JudgeFailed     Kind = "judge-failed"
	SearchSlow      Kind = "search-slow"
	HistoryMissing  Kind = "history-missing"
	NoQuorum        Kind = "no-quorum"
	NoLeader        Kind = "no-leader"
	Index           Kind = "index" // what observers ask cannot be read
)

// Kinds are all of them, for metrics that must be there before anything is wrong.
func Kinds() []Kind {
	return []Kind{
		Finality, NoMargin, Away, Dropped, Twice, Flood, VotedTwice, Contradiction, Behind, Clock, DiskFull, DiskLow,
		SensorsSilent, SensorsMoved, SourceDown,
		MessagesLost, SensorsLate, DeadLetters, AlertsFail, Review, AnswerDue, Successor, SupportMissing, ChangeFailed,
		Takeover, Leaving, AccordEnded, Consultation, Breach, BreachUndone, Withdrawing, OtherProblem,
		LedgerStalled, BackupMode, KeyElsewhere, KeysAway, KeysSlow, DiskSlow, SearchSlow, NoticesAway, NoQuorum,
		NoLeader, Index, JudgeFailed, TooDense, OverLimit, EvidenceLost, EvidenceCopy, KeysGone, NextUnconnected,
		EarlierStalled, DiskFilling, Inquiry, InquiryDue, Archive, HistoryMissing,
	}
}
