package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/node/member"
	"truceline/node/status"
	"truceline/publish/api"
	"truceline/publish/index"
	"truceline/publish/view"
	"truceline/treaty"
)

// IncompleteCopy describes an earlier accord whose ledger a History has not fully copied yet.
type IncompleteCopy struct {
	Accord treaty.Hash
	Epoch  uint32
	// Readable is true if the copy has the newest entries. Its index can then report which period is missing.
	Readable bool
	// Unavailable is true while no peer is known to have the ledger.
	Unavailable bool
	// Why describes the missing part, and the last failure.
	Why string
}

// copyProgress is the state of one replica.
type copyProgress struct {
	epoch   uint32
	failure error // the error of the last step, or nil
	offered bool  // at least one peer had the ledger when the peers were last asked
	// archive is set once the replica has caught up with its peers.
	archive *Archive
	// `size` is the cosigned size of the ledger when `archive` was set, and `public` is that of the public log.
	size, public uint64
}

// IncompleteCopies returns the accords that are not copied and indexed yet, oldest first.
func (h *History) IncompleteCopies() (all []IncompleteCopy) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for accord, p := range h.progress {
		c, a := IncompleteCopy{Accord: accord, Epoch: p.epoch, Why: "it has not copied its ledger yet"}, p.archive
		c.Readable = a != nil && a.observer.Index.Indexed() >= p.size && a.public.Index.Indexed() >= p.public
		c.Unavailable = !p.offered
		switch {
		case a == nil:
		case a.ledger.Missing().Len() > 0:
			c.Why = fmt.Sprintf("it has yet to fetch entries %d to %d", a.ledger.Missing().From, a.ledger.Missing().To-1)
		case !c.Readable || a.observer.Index.LacksHistory():
			c.Why = "it is indexing its ledger"
		default:
			continue
		}
		if p.failure != nil {
			c.Why += ": " + p.failure.Error()
		}
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b IncompleteCopy) int { return int(a.Epoch) - int(b.Epoch) })
	return all
}

// report applies the given change to the progress of an accord's replica.
func (h *History) report(accord treaty.Hash, change func(*copyProgress)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.progress[accord]
	change(&p)
	h.progress[accord] = p
}

// uncopied implements view.Reader.Uncopied: it reports which other accords' logs cannot be read yet.
func (c *Config) uncopied() (u view.Uncopied) {
	for _, k := range c.siblings().IncompleteCopies() {
		switch {
		case k.Readable:
		case k.Accord == c.Net.Accord.Follows:
			u.Previous, u.Unavailable = true, k.Unavailable
		case k.Epoch >= c.Net.Accord.Epoch:
			u.Later = true
		}
	}
	if !u.Previous && c.predecessorIsDown() {
		u.Previous, u.Unavailable = true, true // this accord's own lists do not wait
	}
	return u
}

// predecessorIsDown reports whether this nation's node under the previous accord is starting or has failed, and no copy
// of its ledger can be read.
func (c *Config) predecessorIsDown() bool {
	expected, open := false, false
	for _, a := range c.siblings().Accords() {
		if a.Accord == c.Net.Accord.Follows && (a.Net == nil || a.Net.Index(c.Nation) >= 0 || a.Archive != nil) {
			expected = true
			_ = a.withObserver(forPublic, func(*api.Server) error { open = true; return nil }) // `open` tells
		}
	}
	return expected && !open
}

// addHistoryProblem adds to s all missing history, as a single problem. Package member reports only missing entries of
// this accord's ledger, so this function adds incomplete indexes and incomplete copies of earlier accords.
func (n *Node) addHistoryProblem(s *status.Status) {
	i := slices.IndexFunc(s.Problems, func(p member.Problem) bool { return p.Kind == member.HistoryMissing })
	var parts []string
	if i >= 0 {
		parts = append(parts, s.Problems[i].Text)
	} else if n.observer.Index.LacksHistory() {
		indexing := "this node is indexing the entries that it has fetched"
		parts = append(parts, cmp.Or(n.observer.Index.Rebuilding(), indexing))
	}
	for _, k := range n.cfg.siblings().IncompleteCopies() {
		if k.Epoch < n.cfg.Net.Accord.Epoch {
			parts = append(parts, fmt.Sprintf("this node lacks history of the earlier accord %s: %s", k.Accord.Short(), k.Why))
		}
	}
	if len(parts) == 0 {
		return
	}
	if since := n.observer.Views.KnownSince(); since != 0 && since != index.Never {
		parts = append(parts, "its pages are complete from "+since.Std().Format("2006-01-02 15:04")+" UTC")
	}
	problem := member.Problem{Kind: member.HistoryMissing, Text: strings.Join(parts, "; ")}
	if s.Problems = slices.Clone(s.Problems); i >= 0 {
		s.Problems[i] = problem
	} else {
		s.Problems = append(s.Problems, problem)
	}
}
