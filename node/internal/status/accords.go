package status

import (
	"slices"

	"truceline/consensus/tally/succession"
	"truceline/node/alert"
	"truceline/node/internal/archiver"
	"truceline/treaty"
)

// Accord is the state of this nation's node under another accord.
type Accord struct {
	Accord treaty.Hash `json:"accord"`
	Runs   bool        `json:"runs"`
	Ended  bool        `json:"ended,omitempty"` // its ledger can be read
	Why    string      `json:"problem,omitempty"`
	Front  bool        `json:"front,omitempty"` // it has the machine's listeners and sensors
	// Follows is the accord's predecessor, and From its start. Until is its successor's start, if one is decided.
	Follows treaty.Hash `json:"follows,omitzero"`
	From    treaty.Time `json:"from,omitempty"`
	Until   treaty.Time `json:"until,omitempty"`
	Outside bool        `json:"outside,omitempty"` // this nation is not a member of it
	Wrong   string      `json:"wrong,omitempty"`   // the most severe condition of that accord's node
	KeysAt  string      `json:"keys_at,omitempty"` // the location of keys that have outlived the accord
	// Growing means that this machine is still copying the accord's ledger from other nations.
	Growing bool `json:"growing,omitempty"`
	// Stalled is the reason why finality has stalled in its network. Away lists the disconnected nations.
	Stalled string          `json:"stalled,omitempty"`
	Away    []treaty.Nation `json:"away,omitempty"`
	// Archive is the state of its old seals. It is nil while its ledger is not open.
	Archive *archiver.Status `json:"archive,omitempty"`
}

// Summarize fills in a from the status of the accord's running node. A network that was handed over is expected to
// stall.
func Summarize(a *Accord, s *Status, handedOver bool) {
	a.Runs = true
	all := Conditions(s, s.Now)
	if i := slices.IndexFunc(all, needsAction); i >= 0 {
		a.Wrong = all[i].What
	}
	for _, c := range all {
		if (c.Kind == alert.Finality || c.Kind == alert.NoQuorum) && !handedOver {
			a.Stalled = c.What
		}
	}
	for _, p := range s.Peers {
		if !p.Connected {
			a.Away = append(a.Away, p.Nation)
		}
	}
}

// Successor is a proposed successor of the node's accord.
type Successor struct {
	Accord     treaty.Hash     `json:"accord"`
	From       treaty.Time     `json:"from"` // when it takes over
	Supporters []treaty.Nation `json:"supporters"`
	// Decided is true if this proposal has won, which rules out all others.
	Decided bool `json:"decided,omitempty"`
	// DecideBy is the deadline for a quorum's support.
	DecideBy treaty.Time `json:"decide_by,omitempty"`
}

// Successors lists the proposals that any nation supports, followed by those that this machine has joined.
func Successors(net *treaty.Network, s *succession.State, decided treaty.Support, local []Accord) (out []Successor) {
	proposals := slices.Clone(s.Supports)
	for _, a := range local {
		if a.Follows == net.Digest {
			proposals = append(proposals, treaty.Support{Accord: a.Accord, From: a.From})
		}
	}
	for i, p := range proposals {
		if p.Accord.IsZero() || slices.Contains(proposals[:i], p) {
			continue
		}
		out = append(out, Successor{
			Accord: p.Accord, From: p.From, Supporters: s.Supporters(p), Decided: p == decided,
			DecideBy: p.From.Add(-net.Accord.SuccessorLead()),
		})
	}
	return out
}
