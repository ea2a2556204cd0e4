package observer

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/postquantum"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// postQuantumNote is the largest post-quantum checkpoint that has been verified against the accord and the ledger.
type postQuantumNote struct {
	size  uint64
	text  []byte
	asked time.Time
}

// protectInterval is the pause between requests for a newer post-quantum checkpoint, which is large and comes hourly.
const protectInterval = time.Minute

// protect fetches the node's post-quantum checkpoint, and keeps it if it covers more of the verified ledger. The
// verdicts are valid without one, so a node's silence is no error.
func (r *reading) protect(ctx context.Context) error {
	r.mu.Lock()
	known := r.protected
	isDue := r.keys != nil && time.Since(known.asked) >= protectInterval
	if isDue {
		r.protected.asked = time.Now()
	}
	r.mu.Unlock()
	if !isDue {
		return nil
	}
	text, err := r.Client.GetWithRetry(ctx, "/v1/post-quantum/checkpoint", postquantum.MaxNote)
	if err != nil {
		return nil
	}
	c, err := r.keys.VerifyNote(text)
	if err != nil {
		return fmt.Errorf("%w: the post-quantum checkpoint: %v", errFalse, err)
	}
	tree, _, _ := r.ledger.now()
	if c.Size <= known.size || c.Size > uint64(tree.N) {
		return nil
	}
	root, err := tlog.TreeHash(int64(c.Size), r.ledger.hashes(ctx, tree))
	if err != nil {
		return r.ledger.classify(err)
	}
	if treaty.Hash(root) != c.Root {
		return fmt.Errorf("%w: the post-quantum checkpoint is of another ledger", errFalse)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.protected.size, r.protected.text = c.Size, text
	return nil
}

// postQuantumProof serves a verdict's post-quantum proof, which it builds from the verified ledger. For another entry,
// or a verdict without such a proof so far, the node's response is passed on unverified.
func (p *Page) postQuantumProof(w http.ResponseWriter, r *http.Request, usual *reading) error {
	of, found, err := p.search(w, r, usual, hasID)
	if err != nil || found[0].Protection != view.PostQuantum {
		return passThrough(w, r, usual)
	}
	of.mu.Lock()
	note, v := of.protected, found[0]
	of.mu.Unlock()
	tree, _, _ := of.ledger.now()
	path, err := tlog.ProveRecord(int64(note.size), int64(v.Index), of.ledger.hashes(r.Context(), tree))
	if err != nil {
		return p.refuse("the post-quantum proof of verdict "+v.ID.Short(), of.ledger.classify(err))
	}
	return plain(w, textType, treaty.FormatProof(v.Index, path, note.text))
}

// postQuantumPolicy serves the policy of the trusted accord, never the node's.
func postQuantumPolicy(w http.ResponseWriter, _ *http.Request, of *reading) error {
	if of.keys == nil {
		return view.ErrNoPostQuantumKeys
	}
	return plain(w, textType, of.keys.Policy())
}
