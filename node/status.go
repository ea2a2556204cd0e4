package node

import (
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/alert"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/node/status"
	"truceline/publish/view"
	"truceline/treaty"
)

// Status returns the node's current status. That of the node with the machine's listeners includes the findings, tasks
// and losses of all accords that accept evidence.
func (n *Node) Status() status.Status { return including(n.statusByAccord()) }

func including(s status.Status, others []*status.Status) status.Status {
	for _, other := range others {
		s.Include(other)
	}
	return s
}

// statusByAccord returns the status of this node's accord, and of the other accords for which this node answers.
func (n *Node) statusByAccord() (s status.Status, others []*status.Status) {
	s = n.localStatus()
	for _, a := range n.cfg.siblings().Accords() {
		summary, local := a.status(n.cfg.Nation)
		s.Accords = append(s.Accords, summary)
		if local != nil && n.others.answersFor(&a) {
			others = append(others, local)
		}
	}
	n.addHistoryProblem(&s)
	s.Beside = slices.ContainsFunc(s.Accords, func(a status.Accord) bool { return a.Runs })
	supports, next := n.others.succession()
	s.Successors = status.Successors(n.cfg.Net, supports, next, s.Accords)
	return s, others
}

// localStatus returns the status without the machine's other accords.
func (n *Node) localStatus() status.Status {
	cfg, m := &n.cfg, n.member.Status()
	s := status.Status{
		Network: n.network(&m), Peers: m.Peers, Refused: m.Refused, Floods: n.observer.Index.Floods(),
		Term: m.Term, Index: m.Index, First: m.First, Lead: status.Leader(m.Lead),
		Now: time.Now().UTC(), Clock: status.Clock{Now: cfg.Clock.Now(), Speed: cfg.Clock.Speed()},
		FinalAt: m.FinalAt, WaitsSince: m.WaitsSince, Problems: m.Problems, ElsewhereAt: m.ElsewhereAt,
		Backfilling: m.Searched.Backfilling,
		Sensors:     n.intake.Stats(), Silence: n.silence,
		Overloads: n.member.Gaps().Overloads(),
		Coverage:  status.SummarizeCoverage(cfg.Net, cfg.Nation, n.member.Gaps().Listening()),
		Cited:     n.keeper.Usage(), CitedCopy: n.keeper.CopyStatus(), CitedLost: n.keeper.Lost(),
		Archive: n.archiver.Status(), Exhibits: n.exhibits.Health(),
		Certificates: cfg.certificates(), Backup: cfg.backupStatus(),
		KeysAt: cfg.KeysAt, KeysGone: cfg.KeysPresent != nil && !cfg.KeysPresent(),
		Founded: cfg.Net.Accord.Founded, Hostile: cfg.Tamper != nil, Version: peer.Version(),
	}
	s.BlindSectors, s.Lapse = n.member.Gaps().BlindSectors(), n.member.Gaps().Lapse()
	s.PostQuantum = new(n.notes.status())
	status.AddDialErrors(s.Network.Members, s.Peers)
	for i := range s.Peers {
		if ahead := s.Peers[i].ClockAhead; ahead != nil {
			s.Peers[i].ClockAhead = new(cfg.Clock.Real(*ahead))
		}
	}
	s.SensorFaults = n.faults.Observe(&s)
	s.Disk, s.DiskForecast = n.disk.usage(), n.disk.forecast.Load()
	if n.alarms.alerter != nil {
		s.Alerts = new(n.alarms.alerter.Status())
	}
	s.Incursions = status.Incursions(n.member.Contested(), s.Clock.Now)
	var notices *treaty.LedgerFacts
	n.member.Tally(func(t *tally.State) { notices = t.Filings() })
	s.ReturnFire = status.Offers(cfg.Net, cfg.Nation, &s, notices)
	n.addCases(&s)
	return s
}

// addCases adds the open incidents, pending reviews, recent breaches and consultations to s.
func (n *Node) addCases(s *status.Status) {
	deadlines := map[treaty.Hash]treaty.Time{}
	n.member.Tally(func(t *tally.State) {
		for _, v := range t.Incidents() {
			if v.Open() {
				s.Open++
				deadlines[v.ID] = v.Deadline
			}
		}
		s.Withdrawing, s.Paused = t.Withdrawing(), t.PausedSince(t.LedgerTime().Add(-time.Hour))
		s.Inquiries = status.Inquiries(t, n.cfg.Nation)
	})
	for i := range s.Inquiries {
		q := &s.Inquiries[i]
		change := n.inquiries.Change(q.ID)
		q.Owed, q.Lapsed, q.Retracted = q.Owed || change.Lapsed, change.Lapsed, change.Retracted
	}
	for _, v := range n.inquiries.Unsourced() {
		s.Unsourced = append(s.Unsourced, status.Unsourced{Verdict: v.ID, Inquiry: v.Inquiry, Party: v.Party})
	}
	var waiting []*treaty.Attestation
	for p, err := range n.member.Evidence().Reviews() {
		if err != nil {
			break
		}
		s.Review++
		a := p.Attestation
		waiting = append(waiting, &a)
		s.Reviews = append(s.Reviews, status.Review{
			Incident: a.Incident, Finding: a.Assessment.Finding, Since: p.At, Deadline: deadlines[a.Incident],
		})
	}
	status.GroupReviews(s, n.cfg.Net.Accord, waiting)
	s.Reviews = status.MostUrgent(s.Reviews)

	var err error
	s.Breaches, s.Consultations, err = n.recent.Read(s.Clock.Now)
	if err != nil {
		s.Problems = append(s.Problems, member.Problem{
			Kind: member.ProblemKind(alert.Index), Text: "the index of verdicts cannot be read: " + err.Error(),
		})
	}
	if n.others.consultsElsewhere(s.Clock.Now) {
		s.Consultations, s.Unsourced = nil, nil
	}
}

// Network returns the description of the network and of this node for observers. The server of a public log shows only
// a part of it.
func (n *Node) Network() view.Network { return n.network(new(n.member.Status())) }

func (n *Node) network(m *member.Status) view.Network {
	v := view.Describe(n.cfg.Net)
	v.Node = status.DescribeNode(n.cfg.Nation, m, n.started, time.Now())
	n.member.Tally(func(t *tally.State) {
		v.Members = status.DescribeMembers(n.cfg.Net, n.cfg.Nation, m, t, n.cfg.Observers)
	})
	return v
}
