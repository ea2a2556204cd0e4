package view

import (
	"time"

	"truceline/publish/index"
	"truceline/treaty"
)

// Network describes the accord, its members and the answering node.
type Network struct {
	Name     string             `json:"name"`
	Origin   string             `json:"origin"`
	Exercise bool               `json:"exercise"`
	Accord   treaty.Hash        `json:"accord"`
	Epoch    uint32             `json:"epoch"`
	N        int                `json:"n"`
	F        int                `json:"f"`
	Quorum   int                `json:"quorum"`
	Parties  []treaty.PartyInfo `json:"parties"`
	Lines    []treaty.Line      `json:"lines"`
	Zones    []treaty.Zone      `json:"zones"`
	Clauses  []treaty.Clause    `json:"clauses"`
	// Stretches are the parts of the lines with names of their own.
	Stretches []treaty.Stretch `json:"stretches,omitempty"`
	// Translations are the accord's names and clauses in other languages.
	Translations []treaty.Translation `json:"translations,omitempty"`
	Members      []Member             `json:"members"`
	Node         Node                 `json:"node"`
	// Inquiries is nil if the accord has none.
	Inquiries *treaty.InquiryTerms `json:"inquiries,omitempty"`
	// Publish is set by the server of a public log. Such a server withholds the state of the members and the node.
	Publish treaty.Publish `json:"publish,omitempty"`
	// HistorySince is set while the node lacks earlier history. The node has all verdicts on acts from that time on.
	HistorySince treaty.Time `json:"history_since,omitzero"`
	// Licence states the operator's terms for reusing the data.
	Licence string `json:"data_licence,omitempty"`
	// Checked is set only by truceline observe.
	Checked *Checked `json:"checked,omitempty"`
}

// Member is a guarantor as this node sees it.
type Member struct {
	Nation    treaty.Nation `json:"nation"`
	Name      string        `json:"name"`
	Connected bool          `json:"connected"`
	// LastSeq is the sequence number of the nation's last record in the ledger.
	LastSeq uint64 `json:"last_seq"`
	// Waiting counts the nation's records that wait in this node's pool to be ordered. They stay there while an earlier
	// record of the nation is missing.
	Waiting int `json:"records_waiting,omitempty"`
	// Refused counts the nation's messages that violated the protocol, by reason.
	Refused map[string]uint64 `json:"refused,omitempty"`
	// Misbehaviour counts the proofs of the nation's misbehaviour, which the command truceline misbehaviour list shows.
	Misbehaviour int `json:"misbehaviour,omitempty"`
	// Observe is the URL of the nation's observers' page, according to this node's operator.
	Observe string `json:"observe,omitempty"`
	Problem string `json:"problem,omitempty"`
	// Rules is the newest version of the rules that the nation's program supports, or nil if the nation has not
	// announced one.
	Rules *uint32 `json:"rules,omitempty"`
}

// Node is the state of the answering node.
type Node struct {
	Nation        treaty.Nation `json:"nation"`
	Leader        string        `json:"leader"`
	Height        uint64        `json:"height"`
	Round         uint64        `json:"round"`
	FinalSize     uint64        `json:"final_size"`
	CosignedSize  uint64        `json:"cosigned_size"`
	TentativeSize uint64        `json:"tentative_size"`
	LedgerTime    treaty.Time   `json:"ledger_time,omitzero"`
	// SearchedUntil is the time up to which the node has searched all nations' evidence for events.
	SearchedUntil treaty.Time   `json:"searched_until,omitzero"`
	Waiting       int           `json:"records_waiting"`
	Uptime        time.Duration `json:"uptime_ns"`
	// Margin is the number of nations that are connected and seal, this one included, minus the quorum.
	Margin        int             `json:"margin"`
	Equivocators  []treaty.Nation `json:"equivocators,omitempty"`
	Contradicting []treaty.Nation `json:"contradicting,omitempty"`
	Problem       string          `json:"problem,omitempty"`
}

// Network returns the state of the network. Readers of a public log do not learn who is connected, how many records a
// nation has signed or how far the search has come, since each reveals when sensors are active. For these readers, only
// selected fields of Node and Member are copied, so that a field added later is withheld by default.
func (r *Reader) Network() Network {
	v, net, log := r.Status(), r.Index.Net(), r.Index.Log()
	v.Origin, v.Licence = net.Origin(), r.Licence
	if since := r.KnownSince(); since != 0 {
		v.HistorySince = min(since, max(log.FinalLedgerTime(), net.Accord.Founded))
	}
	if !net.IsPublicLog() {
		return v
	}
	size := log.CosignedSize()
	v.Publish = treaty.PublishFindings
	v.Node = Node{
		Nation: v.Node.Nation, FinalSize: size, CosignedSize: size, TentativeSize: size,
		LedgerTime: log.FinalLedgerTime(),
	}
	for i, m := range v.Members {
		v.Members[i] = Member{
			Nation: m.Nation, Name: m.Name, Observe: m.Observe, Misbehaviour: len(r.Index.Convictions(m.Nation)),
		}
	}
	return v
}

// Describe returns the fields of a Network that follow from the accord, without the members.
func Describe(net *treaty.Network) Network {
	a := net.Accord
	return Network{
		Name: a.Name, Origin: a.Origin, Exercise: a.Exercise, Accord: net.Digest, Epoch: a.Epoch,
		N: net.N, F: net.F, Quorum: net.Q, Parties: a.Parties, Lines: a.Lines, Zones: a.Zones, Clauses: a.Clauses,
		Stretches: a.Stretches, Translations: a.Translations, Inquiries: a.Inquiries,
	}
}

// DescribeLog returns the Network for a log that has no running node.
func DescribeLog(net *treaty.Network, l index.Log) Network {
	v := Describe(net)
	v.Node = Node{FinalSize: l.CosignedSize(), CosignedSize: l.CosignedSize(), LedgerTime: l.FinalLedgerTime()}
	for _, g := range net.Members() {
		v.Members = append(v.Members, Member{Nation: g.Nation, Name: g.Name})
	}
	return v
}
