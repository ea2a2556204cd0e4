package member

import (
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging"
	"truceline/node/member/internal/pacemaker"
	"truceline/node/peer"
	"truceline/treaty"
)

// Status is where this nation stands in the network, and what it sees of the others.
type Status struct {
	// Leader leads the order, "" for nobody. Term, Index and First are of the order: Raft's term, the last entry and
	// the oldest that is kept.
	Leader             string
	Term, Index, First uint64
	Lead               LeadStatus
	// Height and Round are what is being agreed on; the sizes are of the ledger.
	Height, Round              uint64
	Final, Cosigned, Tentative uint64
	LedgerTime                 treaty.Time
	// Searched is how far the search for events has come.
	Searched judging.SearchProgress
	// Connected are the nations there, this one too, and Margin how many of them could go before nothing can be
	// certified.
	Connected []treaty.Nation
	Margin    int
	Peers     []peer.PeerStatus
	// Waiting is how many records of each nation wait for their place in the order.
	Waiting map[treaty.Nation]int
	// Refused counts frames of the order that were refused, by nation and reason.
	Refused map[string]map[string]uint64
	// Equivocators have voted twice, Contradicting have contradicted themselves in a way that others may not know of,
	// and Twice are seen with two nodes at once.
	Equivocators, Contradicting, Twice []treaty.Nation
	// FinalAt is when something became FINAL here last, zero for never since the start. WaitsSince is since when
	// something could have become FINAL and nothing has; zero when nothing waits.
	FinalAt, WaitsSince time.Time
	// ElsewhereAt is when another node with this nation's keys was heard last, zero for never since the start.
	ElsewhereAt time.Time
	// Problems are all things that are wrong here, the worst first, and Problem the first of them in words, "" for
	// nothing.
	Problems []Problem
	Problem  string
}

// LeadStatus describes the current and the previous Raft leadership.
type LeadStatus pacemaker.Status

// Problem is something that keeps this node from its part.
type Problem struct {
	Kind ProblemKind `json:"kind"`
	Text string      `json:"text"`
}

// ProblemKind names a problem to programs.
type ProblemKind string

// The kinds, the worst first.
const (
	LedgerStalled  ProblemKind = "ledger-stalled"
	BackupMode     ProblemKind = "backup-mode"
	KeyElsewhere   ProblemKind = "key-elsewhere" // another node with this nation's keys
	KeysAway       ProblemKind = "keys-away"     // nothing can be signed
	KeysSlow       ProblemKind = "keys-slow"
	DiskSlow       ProblemKind = "disk-slow"
	JudgeFailed    ProblemKind = "judge-failed" // a search or an assessment panicked
	SearchSlow     ProblemKind = "search-slow"
	NoticesAway    ProblemKind = "notices-away" // those of the accord before
	NoQuorum       ProblemKind = "no-quorum"
	NoLeader       ProblemKind = "no-leader"
	HistoryMissing ProblemKind = "history-missing" // after a start from a snapshot
)

// Status is how the member stands now.
func (n *Member) Status() Status {
	s := Status{
		Term: n.group.Term(), Index: n.group.LastIndex(), Lead: LeadStatus(n.pacemaker.Status()),
		Height: n.final.Height(), Round: n.final.Round(),
		Final: n.ledger.FinalSize(), Cosigned: n.ledger.CosignedSize(), Tentative: n.ledger.Frontier().Size,
		LedgerTime: n.ledger.FinalLedgerTime(),
		Searched:   n.pipeline.Progress(),
		Connected:  append(n.mesh.Connected(), n.cfg.Nation), Peers: n.mesh.Status(), Waiting: n.pool.Lens(),
		Refused: n.group.Refused(),
	}
	s.Leader, _ = n.group.Leader()
	s.First, _ = n.logs.FirstIndex() // it cannot fail
	s.Margin = len(s.Connected) - n.cfg.Net.Q
	n.Tally(func(live *tally.State) {
		for _, k := range n.cfg.Net.Nations() {
			if c, _ := live.Contradictions(k); c > 0 {
				s.Contradicting = append(s.Contradicting, k)
			}
		}
	})
	for _, k := range n.cfg.Net.Nations() {
		n.metrics.twice.WithLabelValues(string(k)).Set(0)
		if n.memory.RunsTwice(k, time.Now()) {
			n.metrics.twice.WithLabelValues(string(k)).Set(1)
			s.Twice = append(s.Twice, k)
		}
	}
	for _, e := range n.final.Equivocators() {
		if !slices.Contains(s.Equivocators, e.Nation) {
			s.Equivocators = append(s.Equivocators, e.Nation)
		}
	}
	slices.Sort(s.Equivocators)
	s.FinalAt, s.WaitsSince = n.progress.read()
	if at := n.elsewhereAt.Load(); at != nil {
		s.ElsewhereAt = *at
	}
	if s.Problems = n.problems(&s); len(s.Problems) > 0 {
		s.Problem = s.Problems[0].Text
	}
	return s
}

func (n *Member) problems(s *Status) (all []Problem) {
	add := func(k ProblemKind, text string) { all = append(all, Problem{k, text}) }
	if err := n.ledger.Stalled(); err != nil {
		add(LedgerStalled, "the ledger is stalled: "+err.Error())
	}
	if n.backup != nil {
		add(BackupMode, "backup mode, nothing is signed: "+n.backup.Reason)
	}
	if n.newerInstanceRuns.Load() {
		add(KeyElsewhere, "this nation is seen elsewhere: another node with these keys was started; stop it")
	}
	if kind, text := n.keys.problem(); kind != "" {
		add(kind, text)
	}
	if _, slow := n.disk.now(); slow {
		add(DiskSlow, n.disk.String())
	}
	if text := n.pipeline.Failure(); text != "" {
		add(JudgeFailed, text)
	}
	if at := s.Searched; at.TooSlow() {
		add(SearchSlow, fmt.Sprintf("evidence arrives faster than this computer can search it: "+
			"the search is %s behind", at.Complete.Sub(at.Searched).Round(time.Second)))
	}
	if n.pipeline.LacksPredecessor() {
		add(NoticesAway, "the predecessor's notices have not arrived: "+
			"this nation attests no breach that a notice could excuse")
	}
	if s.Margin < 0 {
		add(NoQuorum, "too few nations are connected for anything to become final")
	}
	if s.Leader == "" {
		add(NoLeader, "Raft has no leader")
	}
	if missing := n.ledger.Missing(); missing.Len() > 0 {
		text := fmt.Sprintf("this node started from a snapshot, and shows no verdicts until it has fetched "+
			"entries %d to %d", missing.From, missing.To-1)
		if err := n.backfillErr.Load(); err != nil && *err != nil {
			text += ": " + (*err).Error()
		}
		add(HistoryMissing, text)
	}
	return all
}
