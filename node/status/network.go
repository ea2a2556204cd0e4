package status

import (
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/publish/view"
	"truceline/treaty"
)

// Values of MemberView.Problem.
const (
	NotConnected = "not connected"
	SealsNothing = "connected, but none of its seals reaches the ledger"
	runsTwice    = "two nodes with this nation's keys run at once: a disk or a key was copied"
)

// DescribeNode returns the observers' view of this nation's node.
func DescribeNode(self treaty.Nation, m *member.Status, started, now time.Time) view.Node {
	v := view.Node{
		Nation: self, Leader: m.Leader, Height: m.Height, Round: m.Round,
		FinalSize: m.Final, CosignedSize: m.Cosigned, TentativeSize: m.Tentative,
		LedgerTime: m.LedgerTime, SearchedUntil: m.Searched.Searched,
		Uptime: now.Sub(started).Round(time.Millisecond), Margin: m.Margin,
		Equivocators: m.Equivocators, Contradicting: m.Contradicting, Problem: m.Problem,
	}
	if c := finalityStalled(m.WaitsSince, now); c != nil && v.Problem == "" {
		v.Problem = c.What
	}
	for _, records := range m.Waiting {
		v.Waiting += records
	}
	return v
}

// DescribeMembers returns the observers' view of each nation. `pages` holds the addresses of their public pages.
func DescribeMembers(
	net *treaty.Network, self treaty.Nation, m *member.Status, t *tally.State, pages map[treaty.Nation]string,
) (views []view.Member) {
	for _, g := range net.Members() {
		v := view.Member{
			Nation: g.Nation, Name: g.Name, Connected: slices.Contains(m.Connected, g.Nation),
			LastSeq: t.LastSeq(g.Nation), Waiting: m.Waiting[g.Nation], Refused: map[string]uint64{},
			Misbehaviour: len(t.Misbehaviour(g.Nation)), Observe: pages[g.Nation],
		}
		for reason, count := range m.Refused[string(g.Nation)] {
			v.Refused["order: "+reason] = count
		}
		p := findPeer(m.Peers, g.Nation)
		v.Rules = p.Rules
		if p.Violations > 0 {
			v.Refused["mesh: "+p.LastViolation] = p.Violations
		}
		if g.Nation == self {
			v.Rules = new(uint32(treaty.NewestRules))
		}
		switch {
		case slices.Contains(m.Silent, g.Nation):
			v.Problem = SealsNothing
		case slices.Contains(m.Twice, g.Nation):
			v.Problem = runsTwice
		case !v.Connected:
			v.Problem = NotConnected
		}
		views = append(views, v)
	}
	return views
}

// Silent returns the connected nations that seal nothing.
func Silent(members []view.Member) (nations []treaty.Nation) {
	for _, m := range members {
		if m.Problem == SealsNothing {
			nations = append(nations, m.Nation)
		}
	}
	return nations
}

// AddDialErrors appends the last connection error to each disconnected member's problem. The errors contain addresses,
// so only the operator may see them.
func AddDialErrors(members []view.Member, peers []peer.PeerStatus) {
	for i := range members {
		m := &members[i]
		if cause := findPeer(peers, m.Nation).LastError; m.Problem == NotConnected && cause != "" {
			m.Problem += ": " + cause
		}
	}
}

// findPeer returns a nation's entry in peers, or the zero value.
func findPeer(peers []peer.PeerStatus, nation treaty.Nation) peer.PeerStatus {
	if i := slices.IndexFunc(peers, func(p peer.PeerStatus) bool { return p.Nation == nation }); i >= 0 {
		return peers[i]
	}
	return peer.PeerStatus{}
}
