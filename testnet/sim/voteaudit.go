package sim

import (
	"crypto"
	"fmt"
	"io"
	"strings"
	"sync"

	"truceline/node"
	"truceline/treaty"
)

// voteAudit checks every vote, round change and cosignature of the honest nodes against the rules R1 to R5 of
// docs/developers/finality.md. It wraps the nations' signing keys, so it remembers what they signed across every
// restart and every loss of a disk.
//
// The audit cannot see which messages a node has received. Where a rule requires a quorum, the audit therefore checks
// only that a quorum could exist. It counts the honest nations that have already signed the required statement. It
// assumes that every nation whose keys it does not wrap has signed too.
type voteAudit struct {
	net *treaty.Network

	mu      sync.Mutex
	honest  map[treaty.Nation]bool // false once a nation has been hostile; absent if it never ran a node
	heights map[uint64]*heightVotes
	// commits maps a checkpoint's text to the highest number of honest commit votes that the checkpoint got in one
	// round.
	commits    map[string]int
	checked    auditCounts
	violations []string
}

// auditCounts counts the statements that were checked.
type auditCounts struct{ votes, roundChanges, cosignatures int }

// maxViolations bounds the report. Later violations are dropped, since they mostly follow from the first.
const maxViolations = 20

func newVoteAudit(net *treaty.Network) *voteAudit {
	return &voteAudit{
		net: net, honest: map[treaty.Nation]bool{}, heights: map[uint64]*heightVotes{}, commits: map[string]int{},
	}
}

// watch wraps an honest node's keys so that they report to the audit. Signatures are ignored while lostPower returns
// true, because no message leaves a node without power.
func (a *voteAudit) watch(cfg *node.Config, lostPower func() bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	k := cfg.Nation
	honest, known := a.honest[k]
	a.honest[k] = cfg.Tamper == nil && (honest || !known)
	if !a.honest[k] {
		return
	}
	report := func(check func(treaty.Nation, []byte) error) func([]byte) {
		return func(message []byte) {
			if lostPower() {
				return
			}
			a.mu.Lock()
			defer a.mu.Unlock()
			if err := check(k, message); err != nil && len(a.violations) < maxViolations {
				a.violations = append(a.violations, fmt.Sprintf("%s under accord %d: %v", k, a.net.Accord.Epoch, err))
			}
		}
	}
	cfg.Keys.Treaty = auditedKey{cfg.Keys.Treaty, report(a.checkStatement)}
	cfg.Keys.Cosign = auditedKey{cfg.Keys.Cosign, report(a.checkCosignature)}
}

// auditedKey reports each message that it has signed.
type auditedKey struct {
	crypto.Signer
	signed func(message []byte)
}

func (k auditedKey) Sign(rand io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	sig, err := k.Signer.Sign(rand, message, opts)
	if err == nil {
		k.signed(message)
	}
	return sig, err
}

// takeViolations returns the violations since the last call.
func (a *voteAudit) takeViolations() (found []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	found, a.violations = a.violations, nil
	return found
}

// unwatched returns the number of nations whose signatures the audit does not see.
func (a *voteAudit) unwatched() int {
	n := a.net.N
	for _, honest := range a.honest {
		if honest {
			n--
		}
	}
	return n
}

// sigStructure is the message of a COSE_Sign1 signature (RFC 9052, section 4.4).
type sigStructure struct {
	_                            struct{} `cbor:",toarray"`
	Context                      string
	Protected, External, Payload []byte
}

// checkStatement checks a message signed with a treaty key, if the message is a vote or a round change.
func (a *voteAudit) checkStatement(k treaty.Nation, message []byte) error {
	var s sigStructure
	var header treaty.Header
	if treaty.Decode(message, treaty.MaxVote, &s) != nil || treaty.Decode(s.Protected, treaty.MaxVote, &header) != nil {
		return nil // the key also signs other formats
	}
	switch header.Type {
	case treaty.TypeVote:
		var v treaty.Vote
		if err := treaty.Decode(s.Payload, treaty.MaxVote, &v); err != nil {
			return err
		}
		a.checked.votes++
		h := a.height(v.Height)
		err := h.addVote(k, v, a.net.Q, a.unwatched())
		if v.Step == treaty.StepCommit {
			text := a.net.Ledger().CheckpointText(v.Checkpoint)
			a.commits[text] = max(a.commits[text], h.count(v.Step, v.Round, v.Checkpoint))
		}
		if err != nil {
			return fmt.Errorf("%w: %s of height %d, round %d", err, v.Step, v.Height, v.Round)
		}
	case treaty.TypeRoundChange:
		var w treaty.RoundChange
		if err := treaty.Decode(s.Payload, treaty.MaxVote, &w); err != nil {
			return err
		}
		a.checked.roundChanges++
		if err := a.height(w.Height).addRoundChange(k, w); err != nil {
			return fmt.Errorf("%w: wish of height %d, round %d", err, w.Height, w.Round)
		}
	}
	return nil
}

func (a *voteAudit) height(height uint64) *heightVotes {
	if a.heights[height] == nil {
		a.heights[height] = &heightVotes{}
	}
	return a.heights[height]
}

// checkCosignature checks rule R5 of docs/developers/finality.md: a nation cosigns a checkpoint of the ledger only
// after a quorum has voted to commit it. It ignores all other messages, including the checkpoints of the public log,
// which has no certificates of its own.
func (a *voteAudit) checkCosignature(_ treaty.Nation, message []byte) error {
	origin, _, _ := strings.Cut(a.net.Ledger().CheckpointText(treaty.Checkpoint{}), "\n")
	lines := strings.SplitN(string(message), "\n", 3) // the format, the time, and the checkpoint
	if len(lines) < 3 || !strings.HasPrefix(lines[2], origin+"\n") {
		return nil
	}
	a.checked.cosignatures++
	if a.commits[lines[2]]+a.unwatched() < a.net.Q {
		return fmt.Errorf("R5: cosigned without a commit certificate: %q", lines[2])
	}
	return nil
}
