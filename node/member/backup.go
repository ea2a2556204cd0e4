package member

import (
	"context"
	"encoding/binary"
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
	"truceline/node/peer"
	"truceline/treaty"
)

// Backup mode. A node whose disk is older than what its key has signed must not sign: it would contradict itself. At
// every start the node says nothing that binds its nation until q-1 others have told what they last saw it sign. What
// shows a disk that is too old (such an answer, a folder that was copied, a vote that cannot be read, the operator)
// puts it into backup mode, which is written down, synced, and outlives restarts:
//
//	starting ──q-1 answers, none beyond this disk──────────────────────────► voting
//	    └──something beyond this disk──► backup ──► (starts again) ──► starting
//
// In backup mode it applies the others' certificates, and signs nothing. Let h be the height at which its lost self
// was. That self held a certificate of h-1, with commits of q-1 other nations; they share f+1 with any q others, so an
// honest one, Y. Y committed at h-1, so it held a certificate of h-2 for good. Of any q others' answers one therefore
// shows a certificate of h-2 or later: with C the highest shown, h is at most C+2. Backup mode ends when certificates
// lead beyond C+2. A liar can withhold its answer, but q answers of others are needed, and certificates cannot be made
// up.
//
// It cannot notice what was said only to nations that do not answer or have restarted since; most votes go to one
// nation alone, one in 5 s to all. While f others are silent and n = 3f+1 it waits for one of them.

// ErrAgain is why a node stops that must be opened again, at once, by whoever runs it: it goes into backup mode, or
// out.
var ErrAgain = errors.New("the node must be opened again")

// ErrElsewhere is why a node stops whose nation already has one running.
var ErrElsewhere = errors.New("another node with this nation's keys is running: find it and stop one of the two; never run a copy of a node's folder")

// errNoVotes is a store that holds a ledger and not what this node has voted.
var errNoVotes = errors.New("this node's vote state is missing from its store")

var (
	keyBackup = []byte("v/backup")
	keyFolder = []byte("v/place")
)

// backupMark is backup mode on the disk.
type backupMark struct {
	Version uint32 `cbor:"1,keyasint"`
	Since   int64  `cbor:"2,keyasint"` // Unix seconds
	Reason  string `cbor:"3,keyasint"`
}

// maxMark bounds it.
const maxMark = 2048

// openBackup reads the mode, and looks for reasons to go into it.
func (n *Member) openBackup() (err error) {
	if n.instance = n.cfg.Instance; n.instance == (Instance{}) {
		n.instance = NewInstance()
	}
	n.memory, n.signingAllowed = newPeerMemory(), make(chan struct{})
	raw, err := kv.Get(n.db, keyBackup)
	if err != nil {
		return err
	}
	if raw != nil {
		n.backup = new(backupMark)
		if err := treaty.Decode(raw, maxMark, n.backup); err != nil {
			n.backup.Reason = "the backup mode marker cannot be read"
		}
	}
	reason := n.folderWasCopied()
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
	} else if began { // it is written before anything is final: finalize.New
		reason = errNoVotes.Error()
	}
	if n.cfg.VoteAnyway && (n.backup != nil || reason != "") {
		n.log.Error("the operator ends backup mode by hand: this node may contradict what its key has signed")
		n.backup, reason = nil, ""
		if err := n.db.Delete(keyBackup, pebble.Sync); err != nil {
			return err
		}
	}
	if reason != "" && n.backup == nil && n.cfg.Tamper == nil {
		if n.backup, err = markBackup(n.db, reason); err != nil {
			return err
		}
	}
	if err := n.markFolder(); err != nil {
		return err
	}
	if n.backup != nil {
		n.leafQueue.dropped.Store(true)
		n.metrics.backup.Set(1)
		n.log.Error("BACKUP MODE: this node signs nothing until the network has passed everything it may have signed",
			slog.String("reason", n.backup.Reason))
	}
	return nil
}

// markBackup writes backup mode down, synced.
func markBackup(db *pebble.DB, reason string) (*backupMark, error) {
	m := &backupMark{Version: 1, Since: time.Now().Unix(), Reason: reason[:min(len(reason), maxMark/2)]}
	if err := db.Set(keyBackup, treaty.Encode(m), pebble.Sync); err != nil {
		return nil, fmt.Errorf("record that this node is in backup mode: %w", err)
	}
	return m, nil
}

// onceSigningAllowed runs something once this node may sign.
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
	from treaty.Nation
	replyProof
}

// checkInstances asks the peers about this nation's node, for as long as it runs: first whether it may sign, then
// whether another instance of it runs.
func (n *Member) checkInstances(ctx context.Context) error {
	if n.cfg.Tamper != nil { // what a liar signs is its own affair
		return n.allowSigning(ctx)
	}
	answers := map[treaty.Nation]replyProof{}
	allowed := false    // to sign
	target := uint64(0) // in backup mode: the height to get beyond
	for {
		for _, a := range n.askAll(ctx, answers) {
			answers[a.from] = a.replyProof
		}
		if ctx.Err() != nil {
			return nil
		}
		says := map[otherInstances]int{}
		for _, a := range answers {
			says[a.instances]++
		}
		honest := n.cfg.Net.F + 1
		if n.newerInstanceRuns.Store(says[newerInstanceRuns] >= honest); n.newerInstanceRuns.Load() {
			now := time.Now()
			n.elsewhereAt.Store(&now) // it stops by itself, and people must know of it all the same
		}
		switch {
		case says[olderInstanceRuns] >= honest:
			return ErrElsewhere
		case allowed:
		case n.backup != nil:
			if len(answers) < n.cfg.Net.Q {
				break
			}
			if target == 0 { // once: whatever they certify from now on was certified without this node
				for _, a := range answers {
					target = max(target, a.height+2)
				}
				n.log.Info("enough nations have answered", slog.Uint64("certified", target-2),
					slog.Uint64("signing after", target))
			}
			if c := n.ledger.Certified(); c == nil || c.Height < target {
				break
			}
			return n.leaveBackup(ctx, answers)
		default:
			for _, a := range answers {
				if a.unknownHere != "" {
					return n.enterBackup(a.unknownHere)
				}
			}
			if last, _ := n.store.Last(); n.ownLast() > last {
				return n.enterBackup(fmt.Sprintf("the ledger holds our record %d, but the last one on this disk is %d",
					n.ownLast(), last))
			}
			if len(answers) >= n.cfg.Net.Q-1 && says[otherInstanceRecent] < honest {
				for _, a := range answers {
					n.startHeight.Store(max(n.startHeight.Load(), a.height))
				}
				if err := n.allowSigning(ctx); err != nil {
					return err
				}
				allowed = true
			}
		}
		wait := askEvery
		if !allowed && len(answers) < n.cfg.Net.Q {
			wait = 200 * time.Millisecond
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// askAll asks every connected nation once, all at once; before is what each answered last.
func (n *Member) askAll(ctx context.Context, before map[treaty.Nation]replyProof) (as []peerReply) {
	peers := n.mesh.Connected()
	got := make(chan peerReply, len(peers))
	for _, k := range peers {
		req := binary.BigEndian.AppendUint64(slices.Clone(n.instance[:]), before[k].token)
		if n.backup != nil {
			req = append(req, waitsMark)
		}
		go func() {
			a := peerReply{from: k}
			raw, err := n.mesh.Call(ctx, k, peer.MethodMemory, req)
			if err == nil {
				last, _ := n.store.Last()
				select {
				case <-n.signingAllowed: // then only who else runs matters: nothing is verified again and again
					a.replyProof, err = readMemoryReply(raw)
				default:
					a.replyProof, err = checkMemoryReply(n.cfg.Net, n.cfg.Nation, raw, n.final.Voted(), last)
				}
				if err != nil {
					n.violation(k, "bad recollection")
				}
			}
			if err != nil {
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
	height := uint64(0)
	if c := n.ledger.Certified(); c != nil {
		height = c.Height
	}
	return height < n.startHeight.Load()
}

// ownLast is the number of this nation's last record in the ledger.
func (n *Member) ownLast() (seq uint64) {
	n.ledger.With(func(live ledger.Machine, _ uint64) { seq = live.(tallyMachine).LastSeq(n.cfg.Nation) })
	return seq
}

// enterBackup writes the mode down; the node is opened again in it.
func (n *Member) enterBackup(reason string) error {
	if _, err := markBackup(n.db, reason); err != nil {
		return err
	}
	return fmt.Errorf("%w in backup mode: %s", ErrAgain, reason)
}

// leaveBackup takes the highest own number that anybody showed, then forgets the mode: a power cut in between leaves
// the node in it.
func (n *Member) leaveBackup(ctx context.Context, answers map[treaty.Nation]replyProof) error {
	err := n.final.Alone(ctx, func() error {
		if last, _ := n.store.Last(); n.ownLast() > last {
			if err := n.store.MarkFinal(n.ownLast()); err != nil {
				return err
			}
		}
		var latest *treaty.Record
		for _, a := range answers {
			if a.record != nil && (latest == nil || a.record.Seq > latest.Seq) {
				latest = a.record
			}
		}
		if last, _ := n.store.Last(); latest != nil && latest.Seq > last {
			if err := n.store.Keep(latest); err != nil {
				return err
			}
		}
		b := n.db.NewBatch()
		defer func() { _ = b.Close() }()
		if err := errors.Join(b.Delete(keyBackup, nil), n.resetUnreadableVotes(b), b.Commit(pebble.Sync)); err != nil {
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

// resetUnreadableVotes replaces, at the end of backup mode, what of our votes is gone or cannot be read.
func (n *Member) resetUnreadableVotes(b *pebble.Batch) error {
	voted, err := kv.Get(n.db, finalize.KeyVoted)
	if err != nil {
		return err
	}
	bad := errNoVotes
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
