package offline

import (
	"fmt"
	"iter"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/standing"
	"truceline/treaty"
)

// Ledger is a log's checkpoint, verified to be signed by a quorum of the nations. A client that reads all entries under
// the checkpoint sees every verdict, so the server cannot omit one.
type Ledger struct {
	Tree   tlog.Tree
	Signed string // the time of signing, as in Verified.Signed
	text   []byte // the policy
	policy *policyFile
}

// Listed is a verdict of a ledger, with its status according to later entries.
type Listed struct {
	ID           treaty.Hash
	Index        uint64
	Verdict      *treaty.Verdict
	SupersededBy treaty.Hash
	Withdrawn    bool        // the verdict in SupersededBy withdraws this one
	Unsourced    bool        // the breach stands, but has lost its sources
	Standing     treaty.Hash // for an INCONCLUSIVE: the earlier verdict on the same event that remains in force
}

// OpenLedger verifies a cosigned checkpoint, as returned by GET /checkpoint, against a policy.
func OpenLedger(checkpoint, policy []byte) (*Ledger, error) {
	// Comparing a checkpoint with itself cannot find a fork, so this only verifies its signatures.
	c, err := treaty.CheckFork(checkpoint, checkpoint, policy, nil)
	if err != nil {
		return nil, err
	}
	p, err := readPolicy(policy)
	if err != nil {
		return nil, err
	}
	l := &Ledger{Tree: tlog.Tree{N: int64(c.Sizes[0]), Hash: tlog.Hash(c.Roots[0])}, text: policy, policy: p}
	_, l.Signed, err = cosigned(string(checkpoint), nil, p)
	return l, err
}

// Verdicts reads all entries, which must have been checked against Tree, and lists the verdicts, oldest first.
func (l *Ledger) Verdicts(entries iter.Seq2[int64, []byte]) ([]Listed, error) {
	var out []Listed
	var verdicts standing.Set
	next, unsourced := int64(0), map[treaty.Hash]bool{}
	for i, e := range entries {
		if i != next {
			return nil, fmt.Errorf("%w: entry %d comes where %d should", treaty.ErrMalformed, i, next)
		}
		next++
		if id, ok := lostSources(e); ok {
			unsourced[id] = true
		}
		if !treaty.IsVerdict(e) {
			if r, err := treaty.ParseRecord(e); err == nil && r.Incident != nil {
				verdicts.AddIncident(r.ID, r.Incident)
			}
			continue
		}
		v, accord, epoch, err := treaty.PeekVerdict(e)
		if err == nil && len(out) == 0 {
			err = l.policy.checkCanonical(l.text, accord, epoch)
		}
		if err == nil && v.Exercise != strings.HasPrefix(l.policy.origin, "EXERCISE") {
			err = fmt.Errorf("%w: verdict and ledger do not agree on whether this is an exercise", treaty.ErrMalformed)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i, err)
		}
		x := Listed{ID: treaty.HashOf(e), Index: uint64(i), Verdict: v}
		verdicts.Add(x.ID, v)
		out = append(out, x)
	}
	if next != l.Tree.N {
		return nil, fmt.Errorf("%w: %d entries of %d", treaty.ErrMalformed, next, l.Tree.N)
	}
	for i := range out {
		x, status := &out[i], verdicts.Status(out[i].ID)
		x.SupersededBy, x.Withdrawn, x.Standing = status.Successor.ID, status.Successor.IsWithdrawal(), status.YieldsTo
		x.Unsourced = unsourced[x.ID] && status.Stands()
	}
	return out, nil
}
