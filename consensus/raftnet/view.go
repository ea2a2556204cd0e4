package raftnet

import (
	"context"

	"github.com/hashicorp/raft"
)

// View is a period with one fixed Raft leader. Each view owns a fixed range of Raft terms. A node accepts entries only
// from the view's leader, and only in those terms. Package consensus/view chooses the leader, so no Raft vote is sent:
// the leader's own transport grants all votes.
type View struct {
	Number uint64
	// Leader is the leading member's ID. It is "" in view 0, which has no leader.
	Leader string
}

// termsPerView is the number of Raft terms that belong to one view. The view's leader needs a new term each time it
// restarts, or steps down because it cannot reach a majority.
const termsPerView = 64

// ViewOf returns the number of the view that owns a Raft term.
func ViewOf(term uint64) uint64 { return term / termsPerView }

func (v View) owns(term uint64) bool { return ViewOf(term) == v.Number }

// Enter switches to the view v. From then on the node refuses the previous leader's entries, and stops proposing if it
// was that leader. The caller must then call Reopen to start Raft in v.
func (g *Group) Enter(v View) { g.t.view.Store(&v) }

// View returns the view that was last entered.
func (g *Group) View() View { return *g.t.view.Load() }

// initTerm stores the Raft term with which this node starts in the view v. Each view owns a range of terms. The stored
// term is kept if it lies in v's range and no log entry has a later term. Otherwise initTerm stores the term just
// before v's range, or the term of the log's last entry if that is later.
func (g *Group) initTerm(v View) error {
	key := []byte("CurrentTerm")
	term, err := g.cfg.Stable.GetUint64(key)
	if err != nil {
		return err
	}
	_, last, err := g.lastEntry()
	if err != nil || v.owns(term) && term >= last {
		return err
	}
	if v.Number > 0 {
		last = max(last, v.Number*termsPerView-1)
	}
	return g.cfg.Stable.SetUint64(key, last)
}

// CanLead reports whether this node is leading, or could start a Raft term within the range of terms that the current
// view owns. It returns false if the leader has used up that range, or if the certified log ends in a later view.
func (g *Group) CanLead() bool {
	r, ses := g.raft.Load(), g.t.session.Load()
	return r == nil || ses == nil || ses.view != g.View() || r.State() == raft.Leader ||
		ses.view.owns(r.CurrentTerm()+1)
}

// campaign makes Raft start an election at once, without waiting for a timeout.
func (s *session) campaign() {
	id := []byte(s.self)
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	select {
	case s.rpcs <- raft.RPC{
		Command: &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{
			ProtocolVersion: raft.ProtocolVersionMax, ID: id,
			Addr: id,
		}},
		RespChan: make(chan raft.RPCResponse, 1),
	}:
	case <-ctx.Done():
	}
}

// mayLead reports whether this node leads the current view, and that view owns the term.
func (s *session) mayLead(term uint64) bool {
	return s.view.Leader == s.self && s.view.owns(term) && *s.Transport.view.Load() == s.view
}

// RequestVote sends nothing, and answers on the other member's behalf. It grants the vote if this node leads the view
// to which the term belongs.
func (s *session) RequestVote(
	_ raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, resp *raft.RequestVoteResponse,
) error {
	*resp = raft.RequestVoteResponse{RPCHeader: a.RPCHeader, Term: a.Term, Granted: s.mayLead(a.Term)}
	return nil
}

// RequestPreVote sends nothing, and answers on the other member's behalf, like RequestVote.
func (s *session) RequestPreVote(
	_ raft.ServerID, _ raft.ServerAddress, a *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	*resp = raft.RequestPreVoteResponse{RPCHeader: a.RPCHeader, Term: a.Term, Granted: s.mayLead(a.Term)}
	return nil
}
