package member

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/peermemory"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/treaty"
)

// Backup mode keeps a node whose disk is older than its signatures from contradicting itself. At every start the node
// signs nothing until q-1 peers have reported what they last saw it sign. It enters backup mode if a reply shows that
// the disk is stale, the folder was copied, the votes are unreadable, or the operator says so. The mode is durable:
//
//	starting ──q-1 answers, none beyond this disk──────────────────────────► voting
//	    └──something beyond this disk──► backup ──► (starts again) ──► starting
//
// In backup mode the node applies certificates, and signs nothing. Let h be the height that it had reached before the
// loss. It then held a certificate of h-1 with commits of q-1 peers. These share f+1 nations with any q peers, and so
// an honest one, which has stored a certificate of h-2. If C is the highest certificate in q replies, h is therefore at
// most C+2, and the mode ends once that height is certified. A hostile peer can withhold its reply, but cannot forge a
// certificate. An honest peer may have lost its disk too, so it replies only while it votes (see witnessMode).
//
// The check misses statements that reached only peers that are silent or have restarted. Most votes go to one peer, and
// one every 5 s to all. With n = 3f+1 and f silent peers, the node waits for one of them.

// ErrAgain means that the caller must reopen the node at once, for example to enter or leave backup mode.
var ErrAgain = errors.New("the node must be opened again")

// ErrElsewhere means that the nation already has a running node.
var ErrElsewhere = errors.New("another node with this nation's keys is running: " +
	"find it and stop one of the two; never run a copy of a node's folder")

// Instance is a random identifier of one start of a node. It distinguishes machines that share keys or a copied disk.
type Instance [16]byte

// NewInstance returns a random Instance.
func NewInstance() (id Instance) {
	_, _ = rand.Read(id[:]) // crypto/rand never fails
	return id
}

// openBackup loads backup mode, and enters it if the store may be stale.
func (n *Member) openBackup() (err error) {
	n.instance = n.cfg.Instance
	if n.instance == (Instance{}) {
		n.instance = NewInstance()
	}
	n.memory, n.signingAllowed = peermemory.New(), make(chan struct{})
	raw, err := kv.Get(n.db, database.KeyBackup)
	if err != nil {
		return err
	}
	if raw != nil {
		n.backup = new(database.BackupMark)
		if err := treaty.Decode(raw, database.MaxMark, n.backup); err != nil {
			n.backup.Reason = "the backup mode marker cannot be read"
		}
	}
	reason := database.CopyReason(n.db, n.cfg.FS, n.cfg.Dir)
	if n.cfg.FromBackup {
		reason = "the operator says that this folder was restored from a backup"
	}
	voted, err := kv.Get(n.db, finalize.KeyVoted)
	if err != nil {
		return err
	}
	if voted != nil {
		if _, err := finality.DecodeState(voted); err != nil {
			reason = err.Error()
		}
	} else if began, err := ledger.Began(n.db, 0); err != nil {
		return err
	} else if began { // finalize.New stores the vote state before anything is final
		reason = database.ErrNoVotes.Error()
	}
	if n.cfg.VoteAnyway && (n.backup != nil || reason != "") {
		n.log.Error("the operator ends backup mode by hand: this node may contradict what its key has signed")
		n.backup, reason = nil, ""
		if err := n.db.Delete(database.KeyBackup, pebble.Sync); err != nil {
			return err
		}
	}
	if reason != "" && n.backup == nil && n.cfg.Tamper == nil {
		n.backup, err = database.MarkBackup(n.db, reason)
		if err != nil {
			return err
		}
	}
	if err := database.MarkFolder(n.db, n.cfg.FS, n.cfg.Dir); err != nil {
		return err
	}
	if n.backup != nil {
		n.leafQueue.Disable()
		n.metrics.backup.Set(1)
		n.log.Error("BACKUP MODE: this node signs nothing until the network has passed everything it may have signed",
			slog.String("reason", n.backup.Reason))
	}
	return nil
}

// onceSigningAllowed returns a function that delays run until this node may sign.
func (n *Member) onceSigningAllowed(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return nil
		case <-n.signingAllowed:
			return run(ctx)
		}
	}
}

// peerReply is one peer's answer.
type peerReply struct {
	from         treaty.Nation
	inBackupMode bool // the peer has said so instead of answering
	peermemory.Answer
}

// checkInstances polls the peers: first to learn whether this node may sign, then to detect a second instance.
func (n *Member) checkInstances(ctx context.Context) error {
	if n.cfg.Tamper != nil { // a hostile node may contradict itself
		return n.allowSigning(ctx)
	}
	answers := map[treaty.Nation]peermemory.Answer{}
	inBackupMode := map[treaty.Nation]bool{} // the peers whose latest reply said so
	allowed := false                         // whether this node may sign
	target := uint64(0)                      // the height that ends backup mode
	for {
		for _, a := range n.askAll(ctx, answers) {
			if a.inBackupMode { // an earlier answer may have come from the stale disk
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
		honest := n.cfg.Net.F + 1
		n.newerInstanceRuns.Store(reports[peermemory.NewerInstanceRuns] >= honest)
		if n.newerInstanceRuns.Load() {
			now := time.Now()
			n.elsewhereAt.Store(&now) // the newer instance stops itself, but the operator must still be told
		}
		switch {
		case reports[peermemory.OlderInstanceRuns] >= honest:
			return ErrElsewhere
		case allowed:
		case n.backup != nil:
			if target == 0 { // set once, since this node has no part in later certificates
				n.noteWitnesses(len(answers), n.cfg.Net.Q, inBackupMode)
				if len(answers) < n.cfg.Net.Q {
					break
				}
				for _, a := range answers {
					target = max(target, a.Height+2)
				}
				n.log.Info("enough nations have answered", slog.Uint64("certified", target-2),
					slog.Uint64("signing after", target))
			}
			if n.certifiedHeight() < target {
				break
			}
			return n.leaveBackup(ctx, answers)
		default:
			for _, a := range answers {
				if a.Unstored != "" {
					return n.enterBackup(a.Unstored)
				}
			}
			if last, _ := n.store.Last(); n.ownLast() > last {
				return n.enterBackup(fmt.Sprintf("the ledger holds our record %d, but the last one on this disk is %d",
					n.ownLast(), last))
			}
			n.noteWitnesses(len(answers), n.cfg.Net.Q-1, inBackupMode)
			if len(answers) >= n.cfg.Net.Q-1 && reports[peermemory.OtherInstanceRecent] < honest {
				for _, a := range answers {
					n.startHeight.Store(max(n.startHeight.Load(), a.Height))
				}
				if err := n.allowSigning(ctx); err != nil {
					return err
				}
				allowed = true
			}
		}
		wait := peermemory.PollInterval
		if !allowed && len(answers)+len(inBackupMode) < n.cfg.Net.Q {
			wait = 200 * time.Millisecond
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// askAll queries all connected peers concurrently. before holds their previous answers.
func (n *Member) askAll(ctx context.Context, before map[treaty.Nation]peermemory.Answer) (as []peerReply) {
	peers := n.mesh.Connected()
	got := make(chan peerReply, len(peers))
	var brief []treaty.Nation
	select {
	case <-n.signingAllowed:
		brief = n.mesh.Serving(peer.MethodSnapshot) // the programs that serve snapshots also know peermemory.Signing
	default:
	}
	for _, k := range peers {
		mode := peermemory.Starting
		switch {
		case n.backup != nil:
			mode = peermemory.Backup
		case slices.Contains(brief, k):
			mode = peermemory.Signing
		}
		req := peermemory.Request(peermemory.Instance(n.instance), before[k].Token, mode)
		go func() {
			a := peerReply{from: k}
			raw, err := n.mesh.Call(ctx, k, peer.MethodMemory, req)
			if err == nil {
				last, _ := n.store.Last()
				select {
				case <-n.signingAllowed: // only other instances matter now, so skip the signature checks
					a.Answer, err = peermemory.ParseReply(raw)
				default:
					a.Answer, err = peermemory.VerifyReply(n.cfg.Net, n.cfg.Nation, raw, n.final.Voted(), last)
				}
				if err != nil {
					n.violation(k, "bad recollection")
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
			as = append(as, a)
		}
	}
	return as
}

func (n *Member) allowSigning(ctx context.Context) error {
	close(n.signingAllowed) // first: the finalizer may be waiting for the pipeline, which waits for this
	return n.final.Alone(ctx, func() error { n.final.Machine().Mute(false); return nil })
}

// behindSinceStart reports whether the ledger has yet to reach the certificates that peers showed at the start. A liar
// cannot prolong that: the certificates are verified, and later ones do not count.
func (n *Member) behindSinceStart() bool {
	return n.certifiedHeight() < n.startHeight.Load()
}

// ownLast returns the sequence number of this nation's last record in the ledger.
func (n *Member) ownLast() uint64 { return tallyledger.LastSeq(n.ledger, n.cfg.Nation) }

// enterBackup stores backup mode, and returns ErrAgain.
func (n *Member) enterBackup(reason string) error {
	if _, err := database.MarkBackup(n.db, reason); err != nil {
		return err
	}
	return fmt.Errorf("%w in backup mode: %s", ErrAgain, reason)
}

// leaveBackup adopts the highest sequence number that a peer has shown, and only then clears backup mode, so that a
// power cut between the two writes is safe.
func (n *Member) leaveBackup(ctx context.Context, answers map[treaty.Nation]peermemory.Answer) error {
	err := n.final.Alone(ctx, func() error {
		if last, _ := n.store.Last(); n.ownLast() > last {
			if err := n.store.MarkFinal(n.ownLast()); err != nil {
				return err
			}
		}
		var latest *treaty.Record
		for _, a := range answers {
			if a.Record != nil && (latest == nil || a.Record.Seq > latest.Seq) {
				latest = a.Record
			}
		}
		if last, _ := n.store.Last(); latest != nil && latest.Seq > last {
			if err := n.store.Keep(latest); err != nil {
				return err
			}
		}
		b := n.db.NewBatch()
		defer func() { _ = b.Close() }()
		err := errors.Join(b.Delete(database.KeyBackup, nil), n.resetUnreadableVotes(b), b.Commit(pebble.Sync))
		if err != nil {
			return fmt.Errorf("leave backup mode: %w", err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	n.log.Warn("backup mode is over: the network has passed everything this node may have signed")
	return fmt.Errorf("%w: backup mode is over", ErrAgain)
}

// resetUnreadableVotes replaces a missing or unreadable vote state, and deletes an unreadable cosignature.
func (n *Member) resetUnreadableVotes(b *pebble.Batch) error {
	voted, err := kv.Get(n.db, finalize.KeyVoted)
	if err != nil {
		return err
	}
	bad := database.ErrNoVotes
	if voted != nil {
		_, bad = finality.DecodeState(voted)
	}
	if bad != nil {
		fresh := finality.State{Height: n.final.Machine().Height()}
		if err := b.Set(finalize.KeyVoted, fresh.Encode(), nil); err != nil {
			return err
		}
	}
	mine, err := kv.Get(n.db, finalize.KeyCosign)
	if err != nil || mine == nil || treaty.Decode(mine, treaty.MaxCertificate, new(treaty.Cosignature)) == nil {
		return err
	}
	return b.Delete(finalize.KeyCosign, nil)
}
