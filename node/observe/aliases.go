package observe

import (
	"truceline/node/internal/index"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// These aliases remain because the released packages node, testnet and trucetest expose the types under these names, so
// other programs may use them. New code uses package view.
type (
	AnswerView            = view.Answer
	AskedView             = view.Request
	BreachView            = view.Breach
	ConsultationEventView = view.ConsultationEvent
	ConsultationView      = view.Consultation
	FinalVerdict          = index.FinalVerdict
	Flood                 = index.Flood
	LaterWithdrawal       = view.LaterSuccessor
	Links                 = view.Links
	MemberView            = view.Member
	Near                  = view.Near
	NetworkView           = view.Network
	NodeView              = view.Node
	Notice                = view.Conviction
	NoticeView            = view.Notice
	PlaceView             = view.Place
	Protection            = view.Protection
	ReplyView             = view.Reply
)

// VerdictView is a [view.Verdict] as packages testnet and trucetest return it. Its fields use the type names of earlier
// releases. The two types can be converted to each other.
type VerdictView struct {
	ID              treaty.Hash       `json:"id"`
	Index           uint64            `json:"index"`
	Status          string            `json:"status"`
	SupersededBy    treaty.Hash       `json:"superseded_by,omitzero"`
	Withdrawn       bool              `json:"withdrawn,omitempty"`
	Contested       bool              `json:"contested,omitempty"`
	Unsourced       bool              `json:"unsourced,omitempty"`
	WithdrawnLater  *LaterWithdrawal  `json:"withdrawn_later,omitempty"`
	SupersededLater *LaterWithdrawal  `json:"superseded_later,omitempty"`
	Standing        treaty.Hash       `json:"standing,omitzero"`
	Settled         bool              `json:"settled,omitempty"`
	Exercise        bool              `json:"exercise"`
	Likelihood      string            `json:"likelihood"`
	Uncertainty     uint32            `json:"uncertainty_m,omitempty"`
	Verdict         *treaty.Verdict   `json:"verdict"`
	Misbehaviour    []Notice          `json:"misbehaviour,omitempty"`
	Notices         []NoticeView      `json:"notices,omitempty"`
	Replied         bool              `json:"replied,omitempty"`
	Harm            *treaty.HarmCount `json:"harm,omitempty"`
	Place           *PlaceView        `json:"place,omitempty"`
	Links           Links             `json:"links"`
	Protection      Protection        `json:"protection,omitempty"`
}
