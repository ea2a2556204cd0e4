package observe

import (
	"truceline/node/internal/index"
	"truceline/node/observe/view"
)

// Packages node, testnet and trucetest have exposed these types under these names, so programs may use them. New code
// uses package view.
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
	ReplyView             = view.Reply
	VerdictView           = view.Verdict
)
