package observe

import (
	"iter"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Log is the Merkle log that a server shows: a *ledger.Ledger, or its *ledger.PublicLog.
type Log interface {
	Cosigned() (size uint64, note []byte, ok bool)
	CosignedSize() uint64
	FinalLedgerTime() treaty.Time
	Entry(index uint64) ([]byte, error)
	Entries(from, to uint64) (iter.Seq2[uint64, []byte], func() error)
	Find(id treaty.Hash) (index uint64, final, ok bool)
	RootAt(size uint64) (treaty.Hash, error)
	ProveRecord(index, size uint64) (tlog.RecordProof, error)
	ProveTree(older, newer uint64) (tlog.TreeProof, error)
	Tile(tlog.Tile) ([]byte, error)
	EntryTile(tlog.Tile) ([]byte, error)
}

// public reports whether the server shows a public log. It then answers from that log and the accord alone.
func (s *Server) public() bool { return s.cfg.Net.IsPublicLog() }

// networkView returns the state of the network as this server may show it. A public log's readers do not learn who is
// connected, how many records a nation has signed or how far the search has come: each tells when sensors hear
// something or are silent. The view is built again, so that a field added later is withheld by default.
func (s *Server) networkView() NetworkView {
	v := s.cfg.Network()
	if v.Origin = s.cfg.Net.Origin(); !s.public() {
		return v
	}
	size, convicted := s.cfg.Ledger.CosignedSize(), *s.misbehaviourOf.Load()
	v.Publish = treaty.PublishFindings
	v.Node = NodeView{
		Nation: v.Node.Nation, FinalSize: size, CosignedSize: size, TentativeSize: size,
		LedgerTime: s.cfg.Ledger.FinalLedgerTime(),
	}
	for i, m := range v.Members {
		v.Members[i] = MemberView{
			Nation: m.Nation, Name: m.Name, Observe: m.Observe, Misbehaviour: len(convicted[m.Nation]),
		}
	}
	return v
}

// Describe returns the part of a network's view that follows from its accord, without the members.
func Describe(net *treaty.Network) NetworkView {
	a := net.Accord
	return NetworkView{
		Name: a.Name, Origin: a.Origin, Exercise: a.Exercise, Accord: net.Digest, Epoch: a.Epoch,
		N: net.N, F: net.F, Quorum: net.Q, Parties: a.Parties, Lines: a.Lines, Zones: a.Zones, Clauses: a.Clauses,
		Stretches: a.Stretches, Translations: a.Translations,
	}
}

// DescribeLog returns the view of a network of which there is only a log, and no running node.
func DescribeLog(net *treaty.Network, l Log) NetworkView {
	v := Describe(net)
	v.Node = NodeView{FinalSize: l.CosignedSize(), CosignedSize: l.CosignedSize(), LedgerTime: l.FinalLedgerTime()}
	for _, g := range net.Members() {
		v.Members = append(v.Members, MemberView{Nation: g.Nation, Name: g.Name})
	}
	return v
}
