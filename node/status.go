package node

import (
	"cmp"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/alert"
	"truceline/node/judging"
	"truceline/node/kept"
	"truceline/node/member"
	"truceline/node/observe"
	"truceline/node/peer"
	"truceline/sensorio"
	"truceline/treaty"
)

// Status is everything an operator wants to see at once.
type Status struct {
	Network observe.NetworkView          `json:"network"`
	Peers   []peer.PeerStatus            `json:"peers"`
	Sensors sensorio.Stats               `json:"sensors"`
	Refused map[string]map[string]uint64 `json:"refused"` // frames of the order, by peer and reason
	Review  int                          `json:"review_waiting"`
	Term    uint64                       `json:"order_term"`
	Index   uint64                       `json:"order_index"`
	First   uint64                       `json:"order_first"`    // oldest entry of the order that is kept
	Open    int                          `json:"open_incidents"` // that are being decided
	Lead    LeadStatus                   `json:"order_lead"`
	Hostile bool                         `json:"hostile,omitempty"` // this node attacks the others, for an exercise

	// Now is the machine's clock, and Clock the one that sensors and the ledger go by: in service they are the same.
	Now   time.Time   `json:"now,omitzero"`
	Clock ClockStatus `json:"clock"`
	// FinalAt is when something became FINAL here last, zero for never since the start. WaitsSince is since when
	// something could have become FINAL and nothing has.
	FinalAt    time.Time        `json:"final_at,omitzero"`
	WaitsSince time.Time        `json:"final_waits_since,omitzero"`
	Problems   []member.Problem `json:"problems,omitempty"`
	// ElsewhereAt is when another node with this nation's keys was heard last.
	ElsewhereAt time.Time `json:"elsewhere_at,omitzero"`
	// Reviews are those that wait, the most urgent first, at most maxReviews.
	Reviews       []ReviewStatus       `json:"reviews,omitempty"`
	Breaches      []BreachStatus       `json:"breaches,omitempty"`
	Consultations []ConsultationStatus `json:"consultations,omitempty"`
	// Withdrawing are findings that some nations, and not yet enough, no longer stand by.
	Withdrawing []tally.Withdrawal `json:"withdrawing,omitempty"`
	// Floods are the nations that add far more to the ledger than its work needs.
	Floods []observe.Flood `json:"floods,omitempty"`
	// Overloads are the times and places of the last hour at which evidence was not judged.
	Overloads []judging.Overload `json:"overloads,omitempty"`
	// Founded is since when this node's accord is in force, or is to be.
	Founded treaty.Time `json:"founded,omitempty"`
	// Successors are the accords that nations support, or this one has joined, to follow this one.
	Successors []SuccessorStatus `json:"successors,omitempty"`
	// Beside says that this nation's node under another accord runs in the same process.
	Beside bool `json:"beside,omitempty"`
	// Accords are the others that this nation's machine has.
	Accords []AccordStatus `json:"accords,omitempty"`
	// KeysAt is where this node's keys lie.
	KeysAt string     `json:"keys_at,omitempty"`
	Disk   DiskStatus `json:"disk"`
	// Cited is what is kept for ever because incidents cite it.
	Cited kept.Usage `json:"cited_evidence"`
	// CitedCopy is the state of its second copy, and CitedLost what was found missing within the last day.
	CitedCopy kept.CopyStatus `json:"cited_evidence_copy"`
	CitedLost []kept.Loss     `json:"cited_evidence_lost,omitempty"`
	// KeysGone means that the keys' files are no longer at KeysAt.
	KeysGone bool `json:"keys_gone,omitempty"`
	// Coverage is where fire would be found now; nil: not known yet.
	Coverage *CoverageStatus `json:"coverage,omitempty"`
	// Silence is how long each source may say nothing, by the sensors' clock.
	Silence map[string]time.Duration `json:"silence_ns,omitempty"`
	// SensorsExposed means that the accord is not an exercise, and that node.yaml lacks hide_sensors.
	SensorsExposed bool `json:"sensors_exposed,omitempty"`
	// Alerts is how they are delivered; nil: node.yaml asks for none.
	Alerts  *alert.Status `json:"alerts,omitempty"`
	Version string        `json:"version,omitempty"`
}

// ClockStatus is the clock of sensors and ledger, and how many times faster than real time it runs.
type ClockStatus struct {
	Now   treaty.Time `json:"now,omitempty"`
	Speed float64     `json:"speed,omitempty"`
}

// ReviewStatus is an assessment that waits for the duty officer.
type ReviewStatus struct {
	Incident treaty.Hash    `json:"incident"`
	Finding  treaty.Finding `json:"finding"`
	Since    treaty.Time    `json:"since"`
	// Deadline is when the verdict is reached without this nation; 0: it has been.
	Deadline treaty.Time `json:"deadline,omitempty"`
}

// DiskStatus is the disk of the data folder, in bytes; 0 and 0: not known.
type DiskStatus struct {
	Free  uint64 `json:"free"`
	Total uint64 `json:"total"`
}

// maxReviews bounds the reviews that a status lists.
const maxReviews = 200

// LeadStatus is how the leader of the order stands with this node.
type LeadStatus struct {
	// Tenure is for how long it has led, in seconds; Complaining are those who want another.
	Tenure      float64         `json:"tenure_seconds"`
	Complaining []treaty.Nation `json:"complaining,omitempty"`
	// Deposed is who led before, About why its view ended, as far as this node knows, and At when.
	Deposed treaty.Nation `json:"deposed,omitempty"`
	About   string        `json:"deposed_about,omitempty"`
	At      time.Time     `json:"deposed_at,omitzero"`
}

// Problems of a member.
const (
	notConnected = "not connected"
	runsTwice    = "two nodes with this nation's keys run at once: a disk or a key was copied"
)

// Status is this node's.
func (n *Node) Status() Status {
	s := n.alone()
	s.Accords = n.otherAccords()
	s.Beside = slices.ContainsFunc(s.Accords, func(a AccordStatus) bool { return a.Runs })
	s.Successors = n.successors(s.Accords)
	return s
}

// alone is a status that leaves out what follows from other accords.
func (n *Node) alone() Status {
	at := n.member.Status()
	s := Status{
		Founded: n.cfg.Net.Accord.Founded, KeysAt: n.cfg.KeysAt,
		Network: n.network(&at), Peers: at.Peers, Sensors: n.intake.Stats(), Refused: at.Refused,
		Term: at.Term, Index: at.Index, First: at.First, Lead: LeadStatus(at.Lead), Hostile: n.cfg.Tamper != nil,
	}
	for i := range s.Network.Members { // why, and where, is for the operator alone
		m := &s.Network.Members[i]
		k := slices.IndexFunc(s.Peers, func(p peer.PeerStatus) bool { return p.Nation == m.Nation })
		if m.Problem == notConnected && k >= 0 && s.Peers[k].LastError != "" {
			m.Problem += ": " + s.Peers[k].LastError
		}
	}
	deadlines := map[treaty.Hash]treaty.Time{}
	n.member.Tally(func(t *tally.State) {
		for _, v := range t.Incidents() {
			if v.Open() {
				s.Open++
				deadlines[v.ID] = v.Deadline
			}
		}
		s.Withdrawing = t.Withdrawing()
	})
	for p, err := range n.member.Evidence().Reviews() {
		if err != nil {
			break
		}
		s.Review++
		a := p.Attestation
		s.Reviews = append(s.Reviews, ReviewStatus{a.Incident, a.Assessment.Finding, p.At, deadlines[a.Incident]})
	}
	slices.SortFunc(s.Reviews, func(a, b ReviewStatus) int { // what is late already comes last
		return cmp.Or(cmp.Compare(uint64(a.Deadline)-1, uint64(b.Deadline)-1), cmp.Compare(a.Since, b.Since),
			treaty.CompareHash(a.Incident, b.Incident))
	})
	s.Reviews = s.Reviews[:min(len(s.Reviews), maxReviews)]
	n.situation(&s, &at)
	return s
}

// situation fills in what the duty officer's conditions rest on beside.
func (n *Node) situation(s *Status, at *member.Status) {
	s.Now, s.Clock = time.Now().UTC(), ClockStatus{n.cfg.Clock.Now(), n.cfg.Clock.Speed()}
	s.FinalAt, s.WaitsSince, s.Problems = at.FinalAt, at.WaitsSince, at.Problems
	s.ElsewhereAt, s.Floods = at.ElsewhereAt, n.observer.Floods()
	s.Overloads = n.member.Overloads()
	for i := range s.Peers {
		if ahead := s.Peers[i].ClockAhead; ahead != nil {
			inReal := n.cfg.Clock.Real(*ahead)
			s.Peers[i].ClockAhead = &inReal
		}
	}
	var err error
	if s.Breaches, s.Consultations, err = n.recent.read(s.Clock.Now); err != nil {
		s.Problems = append(s.Problems,
			member.Problem{
				Kind: member.ProblemKind(alert.Index),
				Text: "the index of verdicts cannot be read: " + err.Error(),
			})
	}
	if n.consultsElsewhere(s.Clock.Now) {
		s.Consultations = nil
	}
	if u, err := n.cfg.FS.GetDiskUsage(n.cfg.Dir); err == nil {
		s.Disk = DiskStatus{u.AvailBytes, u.TotalBytes}
	}
	s.Cited, s.Coverage = n.keeper.Usage(), coverageNow(n.cfg.Net, n.cfg.Nation, n.member.Listening())
	s.CitedCopy, s.CitedLost = n.keeper.CopyStatus(), n.keeper.Lost()
	s.KeysGone = n.cfg.KeysPresent != nil && !n.cfg.KeysPresent()
	s.SensorsExposed = !n.cfg.HideSensors && !n.cfg.Net.Accord.Exercise
	s.Silence, s.Version = n.silence, peer.Version()
	if n.alerter != nil {
		a := n.alerter.Status()
		s.Alerts = &a
	}
}

// Network is the view of the network and of this node. The server of a public log shows less of it.
func (n *Node) Network() observe.NetworkView {
	at := n.member.Status()
	return n.network(&at)
}

func (n *Node) network(at *member.Status) observe.NetworkView {
	net, v := n.cfg.Net, observe.Describe(n.cfg.Net)
	v.Node = observe.NodeView{
		Nation: n.cfg.Nation, Leader: at.Leader, Height: at.Height, Round: at.Round, FinalSize: at.Final,
		CosignedSize:  at.Cosigned,
		TentativeSize: at.Tentative, LedgerTime: at.LedgerTime, SearchedUntil: at.Searched.Searched,
		Uptime: time.Since(n.started).Round(time.Millisecond), Margin: at.Margin,
		Equivocators: at.Equivocators, Contradicting: at.Contradicting, Problem: at.Problem,
	}
	if c := standsStill(at.WaitsSince, time.Now()); c != nil && v.Node.Problem == "" {
		v.Node.Problem = c.What
	}
	for _, k := range at.Waiting {
		v.Node.Waiting += k
	}
	n.member.Tally(func(t *tally.State) {
		for _, g := range net.Members() {
			m := observe.MemberView{
				Nation: g.Nation, Name: g.Name, Connected: slices.Contains(at.Connected, g.Nation),
				LastSeq: t.LastSeq(g.Nation),
				Waiting: at.Waiting[g.Nation], Refused: map[string]uint64{},
				Misbehaviour: len(t.Misbehaviour(g.Nation)),
				Observe:      n.cfg.Observers[g.Nation],
			}
			for reason, k := range at.Refused[string(g.Nation)] {
				m.Refused["order: "+reason] = k
			}
			for _, p := range at.Peers {
				if p.Nation != g.Nation {
					continue
				}
				if m.Rules = p.Rules; p.Violations > 0 {
					m.Refused["mesh: "+p.LastViolation] = p.Violations
				}
			}
			if g.Nation == n.cfg.Nation {
				m.Rules = new(uint32(treaty.NewestRules))
			}
			switch {
			case slices.Contains(at.Twice, g.Nation):
				m.Problem = runsTwice
			case !m.Connected:
				m.Problem = notConnected
			}
			v.Members = append(v.Members, m)
		}
	})
	return v
}
