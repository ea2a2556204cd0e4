package observer

import (
	"net/http"
	"slices"
	"time"

	"truceline/node/observe/view"
	"truceline/treaty"
)

// Report describes the state of verification of one accord. The page receives it in the response to GET /v1/network.
type Report struct {
	Node    string      `json:"node"`
	Size    uint64      `json:"size"` // size of the verified ledger; 0 before the first checkpoint
	Signers int         `json:"signers"`
	Nations int         `json:"nations"`
	Signed  treaty.Time `json:"signed,omitzero"`
	// Refused describes the responses that failed verification and were withheld from the reader, oldest first.
	Refused []string `json:"refused,omitempty"`
	// Problem says why the ledger, or its newest part, could not be read.
	Problem string `json:"problem,omitempty"`
	Whole   Whole  `json:"whole"`
	// Revision changes whenever the list of verdicts may have changed.
	Revision int `json:"revision"`

	// Trusted is the accord that the user named.
	Trusted treaty.Hash `json:"trusted"`
	Founded treaty.Time `json:"founded"`
	Follows treaty.Hash `json:"follows,omitzero"`
	// Successor is the entry in which the ledger names the next accord. Ended is true once that has taken over.
	Successor *treaty.Successor `json:"successor,omitempty"`
	Ended     bool              `json:"ended,omitempty"`
}

// Whole is the progress of reading the entire ledger.
type Whole struct {
	Read int64 `json:"read"` // the number of entries read so far
	Of   int64 `json:"of"`
	// Until is the time of the last checkpoint whose entries were all read, and Size its size. Both are zero until the
	// ledgers of all later accords have been read too.
	Until treaty.Time `json:"until,omitzero"`
	Size  int64       `json:"size"`
	// Verdicts counts the verdicts in the 24 hours before Until.
	Verdicts int `json:"verdicts"`
}

func (p *Page) report(r *reading) *Report {
	tree, note, signed := r.ledger.now()
	out := &Report{
		Node: r.Client.Base.String(), Size: uint64(tree.N), Signers: len(signers(r.Net, note)), Nations: r.Net.N,
		Signed: signed, Trusted: p.cfg.Trusted, Founded: r.Net.Accord.Founded, Follows: r.Net.Accord.Follows,
	}
	readings, err := p.from(r)
	if err != nil && statusOf(err) != http.StatusServiceUnavailable {
		out.Problem = err.Error()
	}
	out.Successor, out.Ended = r.successor()
	for _, each := range readings {
		each.mu.Lock()
		out.Revision += each.listing.Revision()
		each.mu.Unlock()
	}
	p.mu.Lock()
	out.Refused = slices.Clone(p.refused)
	p.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	out.Whole.Read, out.Whole.Of = r.listing.Size, r.size
	if err != nil {
		return out
	}
	if r.problem != nil && !isInvalid(r.problem) {
		out.Problem = r.problem.Error()
	}
	out.Whole.Until, out.Whole.Size = r.until, r.whole
	for v := range r.listing.Before(uint64(r.whole)) {
		if v.Verdict.LedgerTime <= r.until.Add(-24*time.Hour) {
			break
		}
		out.Whole.Verdicts++
	}
	return out
}

// network describes the accord and its ledger. The state of the nodes is unsigned, and therefore left out.
func (p *Page) network(w http.ResponseWriter, _ *http.Request, r *reading) error {
	v := struct {
		view.Network
		Checked *Report `json:"checked"`
	}{view.Describe(r.Net), p.report(r)}
	size := v.Checked.Size
	v.Origin, v.Node = r.Net.Origin(), view.Node{FinalSize: size, CosignedSize: size, LedgerTime: v.Checked.Whole.Until}
	for _, m := range r.Net.Members() {
		v.Members = append(v.Members, view.Member{Nation: m.Nation, Name: m.Name})
	}
	return answer(w, http.StatusOK, v)
}
