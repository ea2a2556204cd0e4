package raftnet

import "time"

const (
	// A leader's entries are limited by a token bucket of budgetBurst bytes, which refills at budgetRate bytes a
	// second. The rate is ten times the traffic of a network at full load, so a node catches up quickly, but no leader
	// can fill a disk in a minute. budgetBurst fits Raft's largest request, 512 entries of the largest size. With a
	// smaller bucket, such a request could never pass.
	budgetBurst = 512 * (MaxEntry + budgetEntry)
	budgetRate  = 32 << 20
	// budgetEntry is the number of bytes that each entry takes from the token bucket in addition to its data. It is
	// several times an entry's overhead on disk, and limits a leader to 262,656 entries at once, and 32,768 a second.
	budgetEntry = 1 << 10
)

// budget is a member's remaining allowance, in bytes or in occurrences, with the time at which it was last refilled.
type budget struct {
	remaining int64
	since     time.Time
}

// spendBytes deducts n bytes from a member's token bucket, and reports whether the bucket held that many.
func (g *guard) spendBytes(from string, n int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b, now := g.budgets[from], time.Now()
	if b == nil {
		b = &budget{budgetBurst, now}
		g.budgets[from] = b
	}
	if elapsed := min(now.Sub(b.since), (budgetBurst/budgetRate+1)*time.Second); elapsed > 0 {
		b.remaining = min(budgetBurst, b.remaining+int64(elapsed.Microseconds())*budgetRate/1e6)
		b.since = now
	}
	if b.remaining < int64(n) {
		return false
	}
	b.remaining -= int64(n)
	return true
}

// maxFaults is the number of a member's streams that may be refused in one election timeout. After that, the member's
// new streams are reset at once until the period ends, because each refusal writes a log line. An honest member causes
// no refusals.
const maxFaults = 32

// countFault records that a member's stream was refused.
func (g *guard) countFault(who string) { g.consume(g.faults, who, maxFaults) }

// tooManyFaults reports whether a member has reached maxFaults in the current period.
func (g *guard) tooManyFaults(who string) bool { return g.exhausted(g.faults, who) }

// maxRejections is the number of a member's AppendEntries that Raft may reject in one election timeout. Further ones do
// not reach Raft until the period ends, because each rejection writes a log line. An honest leader causes one rejection
// per entry while it searches for the point at which the logs diverge.
const maxRejections = 256

// exhausted reports whether a member has used up its allowance for the current period (see consume).
func (g *guard) exhausted(budgets map[string]*budget, who string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := budgets[who]
	return b != nil && b.remaining <= 0 && time.Since(b.since) < g.period
}

// consume deducts one from a member's allowance, which is refilled to the given limit once per election timeout. It
// returns false if the allowance was already used up.
func (g *guard) consume(budgets map[string]*budget, who string, limit int64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b, now := budgets[who], time.Now()
	if b == nil || now.Sub(b.since) >= g.period {
		b = &budget{limit, now}
		budgets[who] = b
	}
	b.remaining--
	return b.remaining >= 0
}
