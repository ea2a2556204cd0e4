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

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/doublesign"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/treaty"
)

// signingGuard keeps a node from signing until its peers have confirmed that its disk is current, and that no other
// node runs with its keys. It polls the peers, and carries out the decisions of doublesign.Guard.
type signingGuard struct {
	net      *treaty.Network
	nation   treaty.Nation
	instance Instance
	hostile  bool                 // the node is hostile (Config.Tamper), and skips all checks
	backup   *database.BackupMark // nil except in backup mode
	db       kv.DB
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

// run polls the peers until ctx ends: first to learn whether this node may sign, and then to detect a second process
// with the same keys, or the records of one. It returns ErrAgain when backup mode begins or ends, and ErrElsewhere if
// such a process started earlier and is still running.
func (g *signingGuard) run(ctx context.Context) error {
	if g.hostile { // a hostile node may contradict itself
		return g.allowSigning(ctx)
	}
	state := doublesign.Guard{F: g.net.F, Q: g.net.Q, Backup: g.backup != nil}
	for {
		reports := g.askAll(ctx, state.Answers)
		if ctx.Err() != nil {
			return nil
		}
		// Read the ledger first: a record that this node signs meanwhile is on the disk before it is in the ledger.
		disk := doublesign.Disk{LastInLedger: g.ownLast(), Certified: certifiedHeight(g.ledger)}
		disk.LastStored, _ = g.store.Last()
		next, decision := state.Step(reports, disk)
		g.publish(state, next, decision)
		state = next
		if err := g.act(ctx, state, decision); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(state.Pause()):
		}
	}
}

// act carries out a decision.
func (g *signingGuard) act(ctx context.Context, state doublesign.Guard, decision doublesign.Decision) error {
	switch decision.Action {
	case doublesign.AllowSigning:
		g.startHeight.Store(state.Height())
		return g.allowSigning(ctx)
	case doublesign.EnterBackup:
		return g.enterBackup(decision.Reason)
	case doublesign.LeaveBackup:
		return g.leaveBackup(ctx, state.Answers)
	case doublesign.StopForOlderInstance:
		return ErrElsewhere
	}
	return nil
}

// askAll queries all connected peers concurrently. `before` holds their previous answers.
func (g *signingGuard) askAll(
	ctx context.Context, before map[treaty.Nation]doublesign.Answer,
) (replies []doublesign.Report) {
	peers := g.mesh.Connected()
	got := make(chan doublesign.Report, len(peers))
	mode := doublesign.Starting
	select {
	case <-g.allowed:
		mode = doublesign.Signing
	default:
	}
	if g.backup != nil {
		mode = doublesign.Backup
	}
	for _, k := range peers {
		req := doublesign.Request(doublesign.Instance(g.instance), before[k].Token, mode)
		go func() {
			a := doublesign.Report{From: k}
			raw, err := g.mesh.Call(ctx, k, peer.MethodMemory, req)
			if err == nil {
				last, _ := g.store.Last()
				select {
				case <-g.allowed: // this node may sign, and looks only for a second process; skip the signature checks
					a.Answer, err = doublesign.ParseReply(raw)
				default:
					a.Answer, err = doublesign.VerifyReply(g.net, g.nation, raw, g.final.Voted(), last)
				}
				if err != nil {
					g.mesh.Violation(k, "bad recollection")
				}
			}
			a.InBackupMode = doublesign.PeerInBackupMode(err)
			if err != nil && !a.InBackupMode {
				a.From = ""
			}
			got <- a
		}()
	}
	for range peers {
		if a := <-got; a.From != "" {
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

// displaced enters backup mode, because the ledger holds another record under the number of one that this node signed.
func (g *signingGuard) displaced(seq uint64) error {
	if g.hostile {
		return nil
	}
	return g.enterBackup(fmt.Sprintf("the ledger holds a record %d of ours that this machine did not sign", seq))
}

// leaveBackup ends backup mode. It first stores the highest sequence number of this nation's records that a peer has
// shown, and only then clears the mode, so that a power cut between the two writes is safe.
func (g *signingGuard) leaveBackup(ctx context.Context, answers map[treaty.Nation]doublesign.Answer) error {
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
		err := errors.Join(b.Delete(database.KeyBackup, nil), g.resetUnreadableVotes(b), b.Commit(kv.Sync))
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
func (g *signingGuard) resetUnreadableVotes(b kv.Batch) error {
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
	if err != nil || mine == nil || treaty.DecodeStored(mine, new(treaty.Cosignature)) == nil {
		return err
	}
	return b.Delete(finalize.KeyCosign, nil)
}

// witnessShortage describes why this node may not sign yet: too few peers have reported what they last saw it sign.
type witnessShortage struct {
	replied, needed int
	inBackupMode    []treaty.Nation
}

// publish reports one step in the status and the log.
func (g *signingGuard) publish(before, after doublesign.Guard, decision doublesign.Decision) {
	newer := after.Credible(doublesign.NewerInstanceRuns)
	g.newerInstanceRuns.Store(newer)
	if newer {
		now := time.Now()
		g.elsewhereAt.Store(&now) // the newer instance stops itself, but the operator must still be told
	}
	var shortage *witnessShortage
	if decision.Needed > 0 {
		shortage = &witnessShortage{len(after.Answers), decision.Needed, slices.Sorted(maps.Keys(after.InBackupMode))}
	}
	g.shortage.Store(shortage)
	if after.Target != before.Target {
		g.log.Info("enough nations have answered", slog.Uint64("certified", after.Height()),
			slog.Uint64("signing after", after.Target))
	}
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
