package raftnet

import (
	"context"

	"github.com/hashicorp/raft"
)

// View is under whom raft orders: a node takes entries from the view's leader alone, in the terms that the view owns.
// Who leads is agreed on outside of raft (consensus/view), so no vote crosses the wire: the leader's own transport
// grants them.
type View struct {
	Number uint64
	// Leader is a member's ID; "" in view 0, where nobody leads.
	Leader string
}

// termsOfView is how many raft terms a view owns: its leader leads in the next one each time that it has lost its lease
// or was started again.
const termsOfView = 64

// ViewOf is the view that owns a raft term.
func ViewOf(term uint64) uint64 { return term / termsOfView }

func (v View) owns(term uint64) bool { return ViewOf(term) == v.Number }

// Enter ends the view before: nothing more is taken from its leader, and this node orders nothing more if it was that.
// Reopen then begins the new one.
func (g *Group) Enter(v View) { g.t.view.Store(&v) }

// View is the one that was entered last.
func (g *Group) View() View { return *g.t.view.Load() }

// ground sets the term that raft begins with: the last before the view's own, or the one in which it was stopped in
// this view.
func (g *Group) ground(v View) error {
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
		last = max(last, v.Number*termsOfView-1)
	}
	return g.cfg.Stable.SetUint64(key, last)
}

// CanLead reports whether the present view owns the term in which this node would lead next. It has led too often, or the
// certified order ends in a later view, where it does not.
func (g *Group) CanLead() bool {
	r, ses := g.raft.Load(), g.t.session.Load()
	return r == nil || ses == nil || ses.view != g.View() || r.State() == raft.Leader ||
		ses.view.owns(r.CurrentTerm()+1)
}

// stand has raft begin to lead at once, without waiting for its timers.
func (s *session) stand() {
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

// leads reports whether this node may lead in a term.
func (s *session) leads(term uint64) bool {
	return s.view.Leader == s.self && s.view.owns(term) && *s.Transport.view.Load() == s.view
}

// RequestVote answers in the member's place, at once: yes if this node is the leader of the view that owns the term.
func (s *session) RequestVote(
	_ raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, resp *raft.RequestVoteResponse,
) error {
	*resp = raft.RequestVoteResponse{RPCHeader: a.RPCHeader, Term: a.Term, Granted: s.leads(a.Term)}
	return nil
}

// RequestPreVote does the same.
func (s *session) RequestPreVote(
	_ raft.ServerID, _ raft.ServerAddress, a *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	*resp = raft.RequestPreVoteResponse{RPCHeader: a.RPCHeader, Term: a.Term, Granted: s.leads(a.Term)}
	return nil
}
