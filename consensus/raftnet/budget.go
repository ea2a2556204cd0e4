package raftnet

import "time"

const (
	// A leader may send budgetBurst bytes of entries at once, and budgetRate a second in the long run: ten times what a
	// network at full load orders, so that a node catches up in good time and no leader fills a disk in a minute. A
	// burst is what raft sends in one request, 512 of the largest entries: with less, who is far behind would never get
	// one through.
	budgetBurst = 512 * (MaxEntry + budgetEntry)
	budgetRate  = 32 << 20
	// budgetEntry is what an entry costs beside its data, several times what it takes on the disk: 262,656 at once,
	// 32,768 a second.
	budgetEntry = 1 << 10
)

// budget is how many bytes of entries a member may send now, or how often it may do something, as of some time.
type budget struct {
	left int64
	at   time.Time
}

// spend takes n bytes from a member's budget, if they are there.
func (g *guard) spend(from string, n int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b, now := g.budgets[from], time.Now()
	if b == nil {
		b = &budget{budgetBurst, now}
		g.budgets[from] = b
	}
	if gone := min(now.Sub(b.at), (budgetBurst/budgetRate+1)*time.Second); gone > 0 {
		b.left = min(budgetBurst, b.left+int64(gone.Microseconds())*budgetRate/1e6)
		b.at = now
	}
	if b.left < int64(n) {
		return false
	}
	b.left -= int64(n)
	return true
}

// A member may have so many streams ended for what it sent, in an election timeout; then none is taken from it until
// that is over. Each may cost a line in the log; an honest member has none.
const maxFaults = 32

// fault counts one.
func (g *guard) fault(who string) { g.count(g.faults, who, maxFaults) }

// deaf reports whether there were too many.
func (g *guard) deaf(who string) bool { return g.spent(g.faults, who) }

// Raft may refuse so many AppendEntries of a member in an election timeout; then it is asked no more until that is
// over. Each is a line in the log. An honest leader that looks for where a log parts from its own goes back one entry
// each time.
const maxMisses = 256

// spent reports whether a member has nothing left of what count gives it.
func (g *guard) spent(of map[string]*budget, who string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := of[who]
	return b != nil && b.left <= 0 && time.Since(b.at) < g.pace
}

// count takes one from what a member has left of most in this election timeout; false if there was nothing.
func (g *guard) count(of map[string]*budget, who string, most int64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b, now := of[who], time.Now()
	if b == nil || now.Sub(b.at) >= g.pace {
		b = &budget{most, now}
		of[who] = b
	}
	b.left--
	return b.left >= 0
}
