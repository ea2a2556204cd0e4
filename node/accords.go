package node

import (
	"cmp"
	"slices"
	"sync"

	"truceline/node/status"
	"truceline/treaty"
)

// AccordNode is this nation's node under another accord, in the same process.
type AccordNode struct {
	Accord  treaty.Hash
	Net     *treaty.Network // nil if the founding document cannot be read
	Node    *Node           // nil if the node is not running
	Archive *Archive        // replaces Node once the accord has ended
	Why     string          // why the node has failed or cannot run, or ""
	Front   bool            // this is the active node, which has the machine's listeners and sensors
	KeysAt  string          // where the keys of an ended accord are still stored, or ""
}

// ended reports whether the machine has the whole ledger of an accord that has ended.
func (a *AccordNode) ended() bool { return a.Archive != nil && !a.Archive.growing.Load() }

// status returns the summary of this accord that the nation's other nodes in this process show in their status.
// If the accord's node runs, it also returns that node's own status, without what later accords have taken over.
func (a *AccordNode) status(nation treaty.Nation) (s status.Accord, own *status.Status) {
	s = status.Accord{
		Accord: a.Accord, Ended: a.ended(), Growing: a.Archive != nil && !a.ended(),
		Why: a.Why, Front: a.Front, KeysAt: a.KeysAt,
	}
	if a.Net != nil {
		_, member := a.Net.Member(nation)
		s.Follows, s.From, s.Outside = a.Net.Accord.Follows, a.Net.Accord.Founded, !member
	}
	if seals := a.archiver(); seals != nil {
		s.Archive = new(seals.Status())
	}
	n := a.Node
	if n == nil {
		return s, nil
	}
	n.proxiedRequests.whileOpen(func() {
		// Read the status through Guard, which returns even if the store of n has failed. A direct call would then
		// block for ever, and hang the other accord's node that asks for this status.
		err := n.member.Guard(func() error {
			local := n.localStatus()
			_, next := n.others.succession()
			status.Summarize(&s, &local, n.cfg.HandedOver != nil)
			s.Until = next.From
			n.dropTakenOver(&local)
			own = &local
			return nil
		})
		if err != nil {
			s.Why = err.Error()
		}
	})
	return s, own
}

// dropTakenOver removes from s the verdicts that a later accord has superseded, and the tasks of a stopped network.
func (n *Node) dropTakenOver(s *status.Status) {
	superseded := func(verdict treaty.Hash) bool {
		_, accord := n.observer.Index.LaterSuccessor(verdict)
		return !accord.IsZero()
	}
	s.Breaches = slices.DeleteFunc(slices.Clone(s.Breaches), func(b status.Breach) bool { return superseded(b.Verdict) })
	s.Incursions = slices.DeleteFunc(s.Incursions, func(k treaty.Contest) bool { return superseded(k.Verdict) })
	if n.cfg.HandedOver != nil {
		s.Open, s.Review, s.Reviews, s.Consultations, s.Inquiries, s.Withdrawing = 0, 0, nil, nil, nil, nil
	}
}

// TakenOverBy reports whether this node's accord has been replaced by the accord under which `next` runs. The new
// accord's start time must have passed in the new ledger, which shows that the new network works. If this node's ledger
// names no successor, this node's network must also have stopped before that start time. If it kept running, the new
// accord is only a draft that the nations did not adopt.
func (n *Node) TakenOverBy(next *Node) bool {
	a, now := next.cfg.Net.Accord, next.member.Ledger().FinalLedgerTime()
	if a.Follows != n.cfg.Net.Digest || now < a.Founded {
		return false
	}
	if _, chosen := n.others.succession(); !chosen.Accord.IsZero() {
		return chosen.Accord == next.cfg.Net.Digest
	}
	last := n.member.Ledger().FinalLedgerTime()
	return last < a.Founded && n.others.lagsBehind(&next.others)
}

// proxiedRequests keeps a store open while another accord's node reads it.
type proxiedRequests struct {
	closed  sync.RWMutex // locked for ever by close
	running sync.WaitGroup
	// storeErr, if set, returns the store's fatal error, or nil.
	storeErr func() error
}

// use calls `read`, unless the store is closed. If the store has failed, before or during the call, it returns that
// error, because `read` may have taken a failed read for a missing entry.
func (p *proxiedRequests) use(read func() error) (err error) {
	p.whileOpen(func() { err = read() })
	return cmp.Or(p.failure(), err)
}

func (p *proxiedRequests) failure() error {
	if p.storeErr == nil {
		return nil
	}
	return p.storeErr()
}

// whileOpen calls `read` and returns true. Once the store is closed or has failed, it only returns false.
func (p *proxiedRequests) whileOpen(read func()) bool {
	if p.failure() != nil || !p.closed.TryRLock() {
		return false
	}
	p.running.Add(1)
	p.closed.RUnlock()
	defer p.running.Done()
	read()
	return true
}

// close refuses new requests, and waits for the running ones. It must not wait on a mutex: a request may be waiting for
// its timeout, and simulated time stands still while any goroutine waits on one.
func (p *proxiedRequests) close() {
	p.closed.Lock()
	p.running.Wait()
}
