package observer

import (
	"context"
	"fmt"
	"net/http"
	"sync"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/postquantum"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// postQuantumNote caches the largest post-quantum checkpoint that has been verified against the accord and the ledger.
type postQuantumNote struct {
	keys *postquantum.Log // nil if the accord lists too few ML-DSA-44 keys

	mu   sync.Mutex // also held during requests to the node
	size uint64
	text []byte
}

// covering returns a verified post-quantum checkpoint that covers the entry at index. It fetches a newer one if the
// cached one is too small.
func (n *postQuantumNote) covering(ctx context.Context, l *ledger, index uint64) (size uint64, text []byte, _ error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if index < n.size {
		return n.size, n.text, nil
	}
	if n.keys == nil {
		return 0, nil, fmt.Errorf("%w: the accord has too few ML-DSA-44 keys for a post-quantum proof", errFalse)
	}
	text, err := l.node.Get(ctx, "/v1/post-quantum/checkpoint", postquantum.MaxNote)
	if err != nil {
		return 0, nil, err
	}
	c, err := n.keys.VerifyNote(text)
	if err != nil {
		return 0, nil, fmt.Errorf("%w: %v", errFalse, err)
	}
	tree, _, err := l.holding(ctx, c.Size-1)
	if err != nil {
		return 0, nil, err
	}
	root, err := tlog.TreeHash(int64(c.Size), l.hashes(ctx, tree))
	if err != nil {
		return 0, nil, l.classify(err)
	}
	if treaty.Hash(root) != c.Root || index >= c.Size {
		return 0, nil, fmt.Errorf("%w: the node's post-quantum checkpoint does not cover the entry", errFalse)
	}
	n.size, n.text = c.Size, text
	return n.size, n.text, nil
}

// protect sets whether a verified verdict has a post-quantum proof. It keeps the node's claim to have such a proof only
// if the claim can be verified.
func (p *Page) protect(ctx context.Context, v *view.Verdict) {
	var covered uint64
	if v.Protection == view.PostQuantum {
		var err error
		if covered, _, err = p.note.covering(ctx, p.ledger, v.Index); err != nil {
			// Only record the failure, because the verdict is valid without a post-quantum proof.
			_ = p.refuse("the post-quantum proof of verdict "+v.ID.Short(), err)
		}
	}
	v.SetProtection(p.note.keys != nil, covered)
}

// postQuantumProof serves a verdict's post-quantum proof, which it builds from the verified ledger. If the entry is not
// a verdict, or has no such proof yet, the node's response is passed on unverified.
func (p *Page) postQuantumProof(w http.ResponseWriter, r *http.Request) {
	var v view.Verdict
	id, err := treaty.ParseHash(r.PathValue("id"))
	if err != nil || p.ask(r, "/v1/verdicts/"+id.String(), &v) != nil || v.Protection != view.PostQuantum {
		p.passThrough(w, r)
		return
	}
	proof, err := p.provePostQuantum(r.Context(), id, v.Index)
	if err != nil {
		p.fail(w, p.refuse("the post-quantum proof of verdict "+id.Short(), err))
		return
	}
	plain(w, "text/plain; charset=utf-8", proof)
}

func (p *Page) provePostQuantum(ctx context.Context, id treaty.Hash, index uint64) ([]byte, error) {
	if _, _, err := p.prove(ctx, id, index); err != nil {
		return nil, err
	}
	size, note, err := p.note.covering(ctx, p.ledger, index)
	if err != nil {
		return nil, err
	}
	tree, _ := p.ledger.now()
	path, err := tlog.ProveRecord(int64(size), int64(index), p.ledger.hashes(ctx, tree))
	return treaty.FormatProof(index, path, note), p.ledger.classify(err)
}

// postQuantumPolicy serves the policy of the trusted accord, never the node's.
func (p *Page) postQuantumPolicy(w http.ResponseWriter, _ *http.Request) {
	if p.note.keys == nil {
		answer(w, http.StatusNotFound,
			map[string]any{"error": view.ErrNoPostQuantumKeys.Error(), "exercise": p.cfg.Net.Accord.Exercise})
		return
	}
	plain(w, "text/plain; charset=utf-8", p.note.keys.Policy())
}
