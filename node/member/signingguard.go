package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/peermemory"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/treaty"
)

// signingGuard keeps a node from signing until its peers have confirmed that its disk is current, and that no other
// node runs with its keys. It enters and leaves backup mode, whose rules are in backup.go.
type signingGuard struct {
	net      *treaty.Network
	nation   treaty.Nation
	instance Instance
	hostile  bool                 // the node is hostile (Config.Tamper), and skips all checks
	backup   *database.BackupMark // nil except in backup mode
	db       *pebble.DB
	store    *evidence.Store
	ledger   *ledger.Ledger
	final    *finalize.Finalizer
	mesh     *peer.Mesh
	log      *slog.Logger

	allowed     chan struct{} // closed once this node may sign
	startHeight atomic.Uint64 // the height of the latest certificate that peers showed at startup

	// The member's status reports the remaining fields.
	newerInstanceRuns atomic.Bool                     // peers report that a newer process runs with this nation's keys
	elsewhereAt       atomic.Pointer[time.Time]       // when peers last reported such a process
	shortage          atomic.Pointer[witnessShortage] // nil unless this node waits for replies before it may sign
}

// onceAllowed wraps the given function so that it starts only once this node may sign.
func (g *signingGuard) onceAllowed(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return nil
		case <-g.allowed:
			return run(ctx)
		}
	}
}

// peerReply is one peer's report of the statements that it last saw this nation sign.
type peerReply struct {
	from         treaty.Nation
	inBackupMode bool // the peer refused to answer because it is in backup mode
	peermemory.Answer
}

// run polls the peers until ctx ends: first to learn whether this node may sign, and then to detect a second process
// with the same keys. It returns ErrAgain when backup mode begins or ends, and ErrElsewhere if such a process started
// earlier and is still running.
func (g *signingGuard) run(ctx context.Context) error {
	if g.hostile { // a hostile node may contradict itself
		return g.allowSigning(ctx)
	}
	answers := map[treaty.Nation]peermemory.Answer{}
	inBackupMode := map[treaty.Nation]bool{} // the peers that last reported being in backup mode
	allowed := false                         // whether this node may sign
	target := uint64(0)                      // backup mode ends once a certificate of this height is stored
	for {
		for _, a := range g.askAll(ctx, answers) {
			if a.inBackupMode { // forget the peer's earlier answer, which may have come from its stale disk
				delete(answers, a.from)
				inBackupMode[a.from] = true
			} else {
				answers[a.from] = a.Answer
				delete(inBackupMode, a.from)
			}
		}
		if ctx.Err() != nil {
			return nil
		}
		reports := map[peermemory.OtherInstances]int{}
		for _, a := range answers {
			reports[a.Instances]++
		}
		credible := g.net.F + 1 // this many reports include an honest one
		g.newerInstanceRuns.Store(reports[peermemory.NewerInstanceRuns] >= credible)
		if g.newerInstanceRuns.Load() {
			now := time.Now()
			g.elsewhereAt.Store(&now) // the newer instance stops itself, but the operator must still be told
		}
		switch {
		case reports[peermemory.OlderInstanceRuns] >= credible:
			return ErrElsewhere
		case allowed:
		case g.backup != nil:
			// Compute only once the height (certificate number) at which backup mode ends. Peers' later certificates do
			// not raise that target, because this node has not voted for them.
			if target == 0 {
				g.noteWitnesses(len(answers), g.net.Q, inBackupMode)
				if len(answers) < g.net.Q {
					break
				}
				for _, a := range answers {
					target = max(target, a.Height+2)
				}
				g.log.Info("enough nations have answered", slog.Uint64("certified", target-2),
					slog.Uint64("signing after", target))
			}
			if certifiedHeight(g.ledger) < target {
				break
			}
			return g.leaveBackup(ctx, answers)
		default:
			for _, a := range answers {
				if a.Unstored != "" {
					return g.enterBackup(a.Unstored)
				}
			}
			if last, _ := g.store.Last(); g.ownLast() > last {
				return g.enterBackup(fmt.Sprintf("the ledger holds our record %d, but the last one on this disk is %d",
					g.ownLast(), last))
			}
			g.noteWitnesses(len(answers), g.net.Q-1, inBackupMode)
			if len(answers) >= g.net.Q-1 && reports[peermemory.OtherInstanceRecent] < credible {
				for _, a := range answers {
					g.startHeight.Store(max(g.startHeight.Load(), a.Height))
				}
				if err := g.allowSigning(ctx); err != nil {
					return err
				}
				allowed = true
			}
		}
		wait := peermemory.PollInterval
		if !allowed && len(answers)+len(inBackupMode) < g.net.Q {
			wait = 200 * time.Millisecond
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// askAll queries all connected peers concurrently. `before` holds their previous answers.
func (g *signingGuard) askAll(ctx context.Context, before map[treaty.Nation]peermemory.Answer) (replies []peerReply) {
	peers := g.mesh.Connected()
	got := make(chan peerReply, len(peers))
	var brief []treaty.Nation // the peers that are asked only whether another process uses this nation's keys
	select {
	case <-g.allowed:
		// Only newer releases accept requests in the mode peermemory.Signing. They are the releases that serve
		// snapshots.
		brief = g.mesh.Serving(peer.MethodSnapshot)
	default:
	}
	for _, k := range peers {
		mode := peermemory.Starting
		switch {
		case g.backup != nil:
			mode = peermemory.Backup
		case slices.Contains(brief, k):
			mode = peermemory.Signing
		}
		req := peermemory.Request(peermemory.Instance(g.instance), before[k].Token, mode)
		go func() {
			a := peerReply{from: k}
			raw, err := g.mesh.Call(ctx, k, peer.MethodMemory, req)
			if err == nil {
				last, _ := g.store.Last()
				select {
				case <-g.allowed: // this node may sign, and looks only for a second process; skip the signature checks
					a.Answer, err = peermemory.ParseReply(raw)
				default:
					a.Answer, err = peermemory.VerifyReply(g.net, g.nation, raw, g.final.Voted(), last)
				}
				if err != nil {
					g.mesh.Violation(k, "bad recollection")
				}
			}
			a.inBackupMode = peermemory.PeerInBackupMode(err)
			if err != nil && !a.inBackupMode {
				a.from = ""
			}
			got <- a
		}()
	}
	for range peers {
		if a := <-got; a.from != "" {
			replies = append(replies, a)
		}
	}
	return replies
}

// allowSigning lets the author and the pipeline start, and then lets the finalizer vote.
func (g *signingGuard) allowSigning(ctx context.Context) error {
	// The order matters: the finalizer may be blocked on the pipeline, which starts only once g.allowed is closed.
	close(g.allowed)
	return g.final.Alone(ctx, func() error { g.final.Machine().Mute(false); return nil })
}

// behindSinceStart reports whether the ledger has yet to reach the certificates that peers showed at the start. A
// hostile peer cannot prolong this state: the certificates are verified, and later ones do not count.
func (g *signingGuard) behindSinceStart() bool {
	return certifiedHeight(g.ledger) < g.startHeight.Load()
}

// ownLast returns the sequence number of this nation's last record in the ledger.
func (g *signingGuard) ownLast() uint64 { return tallyledger.LastSeq(g.ledger, g.nation) }

// enterBackup stores backup mode, and returns ErrAgain.
func (g *signingGuard) enterBackup(reason string) error {
	if _, err := database.MarkBackup(g.db, reason); err != nil {
		return err
	}
	return fmt.Errorf("%w in backup mode: %s", ErrAgain, reason)
}

// leaveBackup ends backup mode. It first stores the highest sequence number of this nation's records that a peer has
// shown, and only then clears the mode, so that a power cut between the two writes is safe.
func (g *signingGuard) leaveBackup(ctx context.Context, answers map[treaty.Nation]peermemory.Answer) error {
	err := g.final.Alone(ctx, func() error {
		if last, _ := g.store.Last(); g.ownLast() > last {
			if err := g.store.MarkFinal(g.ownLast()); err != nil {
				return err
			}
		}
		var latest *treaty.Record
		for _, a := range answers {
			if a.Record != nil && (latest == nil || a.Record.Seq > latest.Seq) {
				latest = a.Record
			}
		}
		if last, _ := g.store.Last(); latest != nil && latest.Seq > last {
			if err := g.store.Keep(latest); err != nil {
				return err
			}
		}
		b := g.db.NewBatch()
		defer func() { _ = b.Close() }()
		err := errors.Join(b.Delete(database.KeyBackup, nil), g.resetUnreadableVotes(b), b.Commit(pebble.Sync))
		if err != nil {
			return fmt.Errorf("leave backup mode: %w", err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	g.log.Warn("backup mode is over: the network has passed everything this node may have signed")
	return fmt.Errorf("%w: backup mode is over", ErrAgain)
}

// resetUnreadableVotes replaces a missing or unreadable vote state, and deletes an unreadable cosignature.
func (g *signingGuard) resetUnreadableVotes(b *pebble.Batch) error {
	voted, err := kv.Get(g.db, finalize.KeyVoted)
	if err != nil {
		return err
	}
	bad := database.ErrNoVotes
	if voted != nil {
		_, bad = finality.DecodeState(voted)
	}
	if bad != nil {
		fresh := finality.State{Height: g.final.Machine().Height()}
		if err := b.Set(finalize.KeyVoted, fresh.Encode(), nil); err != nil {
			return err
		}
	}
	mine, err := kv.Get(g.db, finalize.KeyCosign)
	if err != nil || mine == nil || treaty.Decode(mine, treaty.MaxCertificate, new(treaty.Cosignature)) == nil {
		return err
	}
	return b.Delete(finalize.KeyCosign, nil)
}

// witnessShortage describes why this node may not sign yet: too few peers have reported what they last saw it sign.
type witnessShortage struct {
	replied, needed int
	inBackupMode    []treaty.Nation
}

// noteWitnesses records, for the status, whether too few peers have replied for this node to sign.
func (g *signingGuard) noteWitnesses(replied, needed int, inBackupMode map[treaty.Nation]bool) {
	if replied >= needed {
		g.shortage.Store(nil)
		return
	}
	g.shortage.Store(&witnessShortage{replied, needed, slices.Sorted(maps.Keys(inBackupMode))})
}

func (s *witnessShortage) String() string {
	text := fmt.Sprintf("%d of the %d nations needed have replied", s.replied, s.needed)
	if len(s.inBackupMode) == 0 {
		return text
	}
	names := make([]string, len(s.inBackupMode))
	for i, k := range s.inBackupMode {
		names[i] = string(k)
	}
	return text + "; in backup mode: " + strings.Join(names, ", ")
}
