package changeover

import (
	"log/slog"
	"time"

	"truceline/treaty"
)

const (
	// turnInterval is the delay between two nations' changeovers to a new accord, so that they do not all pause at
	// once.
	turnInterval = 10 * time.Second
	// changeRetryInterval is the pause after a failed changeover. It is long because each attempt disconnects the
	// nation from its networks for several seconds.
	changeRetryInterval = time.Hour
)

// change is a move of the sensors and listeners from one accord to another.
type change struct{ from, to treaty.Hash }

// failure describes a change that was rolled back.
type failure struct {
	reason  string
	retryAt time.Time
}

// dueSuccessor returns the instance that must become active now, or nil.
func (g *group) dueSuccessor() *instance {
	active, now := g.active.node.Load(), g.Clock.Now()
	if active == nil {
		return nil
	}
	for _, in := range g.instances {
		n := in.node.Load()
		if n == nil || now.Before(g.failures[in.Net.Digest].retryAt) {
			continue
		}
		ready := active.TakenOverBy(n) && n.ClosedUntil() > in.Net.Accord.Founded
		if ready && in.turnHasCome(g.nation, now) {
			return in
		}
	}
	return nil
}

// turnHasCome reports whether it is this nation's turn to change over to the instance's accord. The wait depends on the
// nation's position in the roster, and begins with the first call.
func (in *instance) turnHasCome(nation treaty.Nation, now time.Time) bool {
	if in.readySince.IsZero() {
		in.readySince = now
	}
	return now.Sub(in.readySince) >= time.Duration(in.Net.Index(nation))*turnInterval
}

// changeOver records the new active accord. The change stays pending until that accord's node has opened.
func (p *process) changeOver(from, to treaty.Hash) error {
	p.pending = &change{from, to}
	return p.Folder.Activate(from, to)
}

// rollBack makes the previous accord active again after the pending change has failed with the given cause. Without it,
// a minor fault such as an address in use would take the nation off the network.
func (p *process) rollBack(cause error) error {
	c := p.pending
	p.pending = nil
	p.Log.Error("the changeover to this accord failed: its predecessor keeps the sensors and listeners",
		slog.String("accord", c.to.Short()), slog.Any("error", cause))
	p.failures[c.to] = failure{
		reason:  "it cannot take over the sensors and listeners, so the predecessor keeps them: " + cause.Error(),
		retryAt: p.Clock.Now().Add(changeRetryInterval),
	}
	return p.Folder.Activate(c.to, c.from)
}
