package status

import (
	"slices"

	"truceline/consensus/tally/succession"
	"truceline/node/alert"
	"truceline/node/archiver"
	"truceline/treaty"
)

// Accord is the state of this nation's node under another accord.
type Accord struct {
	Accord treaty.Hash `json:"accord"`
	Runs   bool        `json:"runs"`
	Ended  bool        `json:"ended,omitempty"` // the accord has ended, and its ledger can still be read
	Why    string      `json:"problem,omitempty"`
	Front  bool        `json:"front,omitempty"` // this accord's node has the machine's listeners and sensors
	// Follows is the accord's predecessor. From is when the accord starts, and Until is when its successor starts, if
	// one is decided.
	Follows treaty.Hash `json:"follows,omitzero"`
	From    treaty.Time `json:"from,omitempty"`
	Until   treaty.Time `json:"until,omitempty"`
	Outside bool        `json:"outside,omitempty"` // this nation is not a member of the accord
	Wrong   string      `json:"wrong,omitempty"`   // the most severe fault or task of this accord's node
	KeysAt  string      `json:"keys_at,omitempty"` // where the keys are, if they still exist after the accord's end
	// Growing means that this machine is still copying the accord's ledger from other nations.
	Growing bool `json:"growing,omitempty"`
	// Stalled is the reason why finality has stalled in the accord's network. Away lists the disconnected nations.
	Stalled string          `json:"stalled,omitempty"`
	Away    []treaty.Nation `json:"away,omitempty"`
	// Archive is the state of the accord's archive of old seals. It is nil while the accord's ledger is not open.
	Archive *archiver.Status `json:"archive,omitempty"`
}

// Summarize fills in `a`, the summary of an accord, from the status of that accord's running node. If handedOver is
// true, a successor has taken over, so stalled finality is expected and is not put in a.Stalled.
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

// Successors lists the proposed successors that any nation supports, followed by those for which this machine has set
// up a node.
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
