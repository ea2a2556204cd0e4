package offline

import (
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Ledger is a log's checkpoint, verified to be signed by a quorum of the nations. A client that reads all entries under
// the checkpoint sees every verdict, so the server cannot omit one.
type Ledger struct {
	Tree   tlog.Tree
	Signed string // the time of signing, as in Verified.Signed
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
	l := &Ledger{Tree: tlog.Tree{N: int64(c.Sizes[0]), Hash: tlog.Hash(c.Roots[0])}}
	_, l.Signed, err = cosigned(string(checkpoint), nil, p)
	return l, err
}
