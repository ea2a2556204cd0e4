package member

import (
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/consensus/tally"
	"truceline/node/finalize"
	"truceline/node/judging"
	"truceline/node/member/internal/doublesign"
	"truceline/node/member/internal/pacemaker"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
)

// Status describes a member's progress and what it knows about the other nations.
type Status struct {
	// Leader is the Raft leader, or "".
	Leader string
	// Term is Raft's term. Index is the last index of the Raft log, and First is the oldest index that the log retains.
	Term, Index, First uint64
	Lead               LeadStatus
	// Height and Round identify the current vote on finality.
	Height, Round uint64
	// Final is the ledger's size at the last certificate, and Cosigned its size at the last cosigned checkpoint.
	// Tentative is its size with all entries that Raft has applied.
	Final, Cosigned, Tentative uint64
	LedgerTime                 treaty.Time
	// Searched is the progress of the search for events.
	Searched judging.SearchProgress
	// Connected lists the connected nations, including this one. Silent lists those of them that seal nothing. Margin
	// is the number of the others, minus the quorum.
	Connected, Silent []treaty.Nation
	Margin            int
	Peers             []peer.PeerStatus
	// Waiting counts each nation's records that are not ordered yet.
	Waiting map[treaty.Nation]int
	// Refused counts rejected Raft frames, by sender and reason.
	Refused map[string]map[string]uint64
	// Equivocators lists the nations that have cast conflicting votes. Contradicting lists the nations that have signed
	// conflicting records, which other nations may not have noticed. Twice lists the nations that run two nodes at
	// once.
	Equivocators, Contradicting, Twice []treaty.Nation
	// FinalAt is the time of the last cosigned checkpoint, or zero if there was none since startup. WaitsSince is the
	// time since which records have been pending without a new checkpoint, or zero if none is pending.
	FinalAt, WaitsSince time.Time
	// ElsewhereAt is when peers last reported another node with this nation's keys, or zero if not since startup.
	ElsewhereAt time.Time
	// Problems lists this node's problems, the most severe first. Problem is the text of the first, or "".
	Problems []Problem
	Problem  string
}

// LeadStatus describes the current and the previous Raft leadership.
type LeadStatus pacemaker.Status

// Problem is a fault that impairs this node's work in the network.
type Problem struct {
	Kind ProblemKind `json:"kind"`
	Text string      `json:"text"`
}

// ProblemKind is the machine-readable name of a problem.
type ProblemKind string

// The kinds of problem, the most severe first.
const (
	LedgerStalled  ProblemKind = "ledger-stalled"
	BackupMode     ProblemKind = "backup-mode"
	KeyElsewhere   ProblemKind = "key-elsewhere" // another node runs with this nation's keys
	KeysAway       ProblemKind = "keys-away"     // a key fails to sign
	KeysSlow       ProblemKind = "keys-slow"
	DiskSlow       ProblemKind = "disk-slow"
	JudgeFailed    ProblemKind = "judge-failed"    // a search or an assessment panicked
	JudgingStalled ProblemKind = "judging-stalled" // closed windows are not searched
	SearchSlow     ProblemKind = "search-slow"
	AllowanceLow   ProblemKind = "allowance-low"
	NoticesAway    ProblemKind = "notices-away" // the predecessor's notices are missing
	NoQuorum       ProblemKind = "no-quorum"
	NoLeader       ProblemKind = "no-leader"
	HistoryMissing ProblemKind = "history-missing" // entries that a snapshot skipped are not fetched yet
)

// statusReporter assembles a Status from a member's components. It changes none of them.
type statusReporter struct {
	net       *treaty.Network
	nation    treaty.Nation
	started   time.Time
	ledger    *ledger.Ledger
	pool      *pool.Pool
	final     *finalize.Finalizer
	group     *raftnet.Group
	logs      *raftlog.Store
	pacemaker *pacemaker.Pacemaker
	pipeline  *judging.Pipeline
	mesh      *peer.Mesh
	memory    *doublesign.Memory
	signing   *signingGuard
	progress  *progress
	keys      *keyMonitor
	disk      *diskLatency
	backfill  *backfillWorker
	runsTwice *prometheus.GaugeVec // by nation; updated by each call of status
}

// status returns the member's current status.
func (r *statusReporter) status() Status {
	s := Status{
		Term: r.group.Term(), Index: r.group.LastIndex(), Lead: LeadStatus(r.pacemaker.Status()),
		Height: r.final.Height(), Round: r.final.Round(),
		Final: r.ledger.FinalSize(), Cosigned: r.ledger.CosignedSize(), Tentative: r.ledger.Frontier().Size,
		LedgerTime: r.ledger.FinalLedgerTime(),
		Searched:   r.pipeline.Progress(),
		Connected:  append(r.mesh.Connected(), r.nation), Peers: r.mesh.Status(), Waiting: r.pool.Lens(),
		Refused: r.group.Refused(),
	}
	s.Leader, _ = r.group.Leader()
	s.First, _ = r.logs.FirstIndex() // FirstIndex never fails
	tallyledger.Read(r.ledger, func(live *tally.State) {
		s.Silent = r.silent(live, s.Peers)
		for _, k := range r.net.Nations() {
			if c, _ := live.Contradictions(k); c > 0 {
				s.Contradicting = append(s.Contradicting, k)
			}
		}
	})
	s.Margin = len(s.Connected) - len(s.Silent) - r.net.Q
	for _, k := range r.net.Nations() {
		r.runsTwice.WithLabelValues(string(k)).Set(0)
		if r.memory.RunsTwice(k, time.Now()) {
			r.runsTwice.WithLabelValues(string(k)).Set(1)
			s.Twice = append(s.Twice, k)
		}
	}
	for _, e := range r.final.Equivocators() {
		if !slices.Contains(s.Equivocators, e.Nation) {
			s.Equivocators = append(s.Equivocators, e.Nation)
		}
	}
	slices.Sort(s.Equivocators)
	s.FinalAt, s.WaitsSince = r.progress.read()
	if at := r.signing.elsewhereAt.Load(); at != nil {
		s.ElsewhereAt = *at
	}
	s.Problems = r.problems(&s)
	if len(s.Problems) > 0 {
		s.Problem = s.Problems[0].Text
	}
	return s
}

// silentHeartbeats is the number of heartbeats without a seal after which a connected nation counts as away.
const silentHeartbeats = 3

// silent returns the nations, this one included, that have been connected for silentHeartbeats, and have had no seal
// accepted in that much ledger time.
func (r *statusReporter) silent(live *tally.State, peers []peer.PeerStatus) (nations []treaty.Nation) {
	policy := &r.net.Accord.Policy
	limit := silentHeartbeats * policy.Heartbeat()
	for _, p := range append(slices.Clip(peers), peer.PeerStatus{Nation: r.nation, Connected: true, Since: r.started}) {
		_, last, _ := live.LastSeal(p.Nation)
		if p.Connected && time.Since(p.Since) > limit && live.LedgerTime() > last.End(policy.Window()).Add(limit) {
			nations = append(nations, p.Nation)
		}
	}
	return nations
}

// judgingStalled reports whether the search has waited too long, although it should have been able to advance. Backup
// mode and the lack of a quorum have their own alarms.
func (r *statusReporter) judgingStalled(waited time.Duration, peers []peer.PeerStatus) bool {
	limit, steady := judging.StallLimit(&r.net.Accord.Policy), 1
	for _, p := range peers {
		if p.Connected && time.Since(p.Since) > limit {
			steady++
		}
	}
	return waited > limit && steady >= r.net.Q && r.signing.backup == nil && !r.pipeline.Ended()
}

// leaderGrace is how long Raft may lack a leader before that is a problem. Every rotation leaves a short gap, which
// must not fail a health check.
const leaderGrace = 3 * time.Second

// problems returns the node's problems, the most severe first. All other fields of s must be set.
func (r *statusReporter) problems(s *Status) (all []Problem) {
	add := func(k ProblemKind, text string) { all = append(all, Problem{k, text}) }
	if err := r.ledger.Stalled(); err != nil {
		add(LedgerStalled, "the ledger is stalled: "+err.Error())
	}
	shortage := r.signing.shortage.Load()
	if r.signing.backup != nil {
		text := "backup mode, nothing is signed: " + r.signing.backup.Reason
		if shortage != nil {
			text += "; " + shortage.String()
		}
		add(BackupMode, text)
	}
	if r.signing.newerInstanceRuns.Load() {
		add(KeyElsewhere, "this nation is seen elsewhere: another node with these keys was started; stop it")
	}
	if kind, text := r.keys.problem(); kind != "" {
		add(kind, text)
	}
	if _, slow := r.disk.current(); slow {
		add(DiskSlow, r.disk.String())
	}
	if text := r.pipeline.Failure(); text != "" {
		add(JudgeFailed, text)
	}
	if waited := r.pipeline.Waiting(); r.judgingStalled(waited, s.Peers) {
		add(JudgingStalled, fmt.Sprintf("judging has stalled for %s, so this nation neither proposes nor confirms "+
			"new events", waited.Round(time.Second)))
	}
	if at := s.Searched; at.TooSlow() {
		add(SearchSlow, fmt.Sprintf("evidence arrives faster than this computer can search it: "+
			"the search is %s behind", at.Complete.Sub(at.Searched).Round(time.Second)))
	}
	var allowance tally.Allowance
	if tallyledger.Read(r.ledger, func(live *tally.State) { allowance = live.Allowance(r.nation) }); allowance.Low() {
		add(AllowanceLow, fmt.Sprintf("this nation has only %d kB of its allowance left, "+
			"so it neither proposes nor attests INCONCLUSIVE events", allowance.Left/1000))
	}
	if r.pipeline.LacksPredecessor() {
		add(NoticesAway, "the predecessor's notices have not arrived: "+
			"this nation attests no breach that a notice could excuse")
	}
	if len(s.Connected)-r.net.Q < r.mesh.Unconfirmed() {
		add(NoQuorum, "too few nations are connected for anything to become final")
	} else if r.signing.backup == nil && shortage != nil && len(shortage.inBackupMode) > 0 {
		add(NoQuorum, "nothing is signed until other nations confirm that this disk is current: "+shortage.String())
	}
	if s.Leader == "" && !r.pacemaker.HadLeader(leaderGrace) {
		add(NoLeader, "Raft has no leader")
	}
	if missing := r.ledger.Missing(); missing.Len() > 0 {
		text := fmt.Sprintf("this node started from a snapshot, and has yet to fetch entries %d to %d",
			missing.From, missing.To-1)
		if err := r.backfill.lastErr.Load(); err != nil && *err != nil {
			text += ": " + (*err).Error()
		}
		add(HistoryMissing, text)
	}
	return all
}
