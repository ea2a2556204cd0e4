package changeover

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"truceline/node"
	"truceline/node/judging"
	"truceline/node/member"
	"truceline/treaty"
)

// pollInterval is the time between two checks for a changed folder or a ready successor.
const pollInterval = 5 * time.Second

// errReopen means that the nodes were closed in order to be opened again.
var errReopen = errors.New("the nodes are being reopened")

// process holds the state that is kept when all nodes are closed and reopened. Its fields change only while no node
// runs. The exception is `pending`, which only the goroutine of Run uses.
type process struct {
	Config
	id       member.Instance
	pending  *change                 // the change whose new active node has not opened yet, or nil
	failures map[treaty.Hash]failure // changes that were rolled back, by successor
}

// Run runs the nodes of all accords in the folder until ctx ends or the active node stops. It returns after all nodes
// are closed.
func Run(ctx context.Context, cfg Config) error {
	p := &process{Config: cfg, id: member.NewInstance(), failures: map[treaty.Hash]failure{}}
	for {
		err := p.loadAndRun(ctx)
		p.FromBackup, p.VoteAnyway = false, false
		if errors.Is(err, errReopen) {
			continue
		}
		if err == nil || p.pending == nil || ctx.Err() != nil {
			return err
		}
		if rollBackErr := p.rollBack(err); rollBackErr != nil {
			return errors.Join(err, rollBackErr)
		}
	}
}

// loadAndRun loads the folder once and runs its nodes. It returns errReopen if the folder must be loaded again.
func (p *process) loadAndRun(ctx context.Context) error {
	contents, err := p.Folder.Load()
	if err != nil {
		return err
	}
	defer contents.Release()
	g := newGroup(p, contents)
	err = g.run(ctx, contents.ActiveConfig)
	if errors.Is(err, errReopen) && g.successor != nil {
		if err := p.changeOver(g.active.Net.Digest, g.successor.Net.Digest); err != nil {
			return err
		}
	}
	return err
}

// group is the set of nodes, one for each accord, that are opened together and closed together.
type group struct {
	*process
	nation      treaty.Nation
	instances   []*instance // oldest accord first
	active      *instance
	withoutNode []node.AccordNode
	history     *node.History
	successor   *instance // set by group.watch when it stops the group for a changeover
}

func newGroup(p *process, c *Contents) *group {
	g := &group{process: p, nation: c.ActiveConfig.Nation, withoutNode: c.WithoutNode}
	for i, a := range c.Accords {
		in := newInstance(a, p.Config)
		in.ended.Store(a.Ended && i != c.Active)
		g.instances = append(g.instances, in)
	}
	g.active = g.instances[c.Active]
	cfg := c.ActiveConfig
	cfg.Siblings = &siblings{group: g, others: g.instances}
	g.history = new(node.History) // NewHistory lists the siblings, which include the history's own copies
	g.history = node.NewHistory(c.HistoryDir, cfg, g.active.node.Load)
	return g
}

// run runs all nodes until ctx ends, the active node stops, or group.watch requests that all nodes be reopened.
func (g *group) run(ctx context.Context, activeConfig node.Config) error {
	ctx, stop := context.WithCancelCause(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop(nil)
	for _, in := range g.instances {
		wg.Go(func() { in.deliverShared(ctx) })
		if in != g.active {
			wg.Go(func() { g.superviseStandby(ctx, in) })
		}
	}
	wg.Go(func() { g.watch(ctx, stop) })
	wg.Go(func() { g.history.Run(ctx, g.active.Net) })
	err := g.supervise(g.active, activeConfig, func(n *node.Node) error {
		g.pending = nil
		return g.active.Part.Serve(ctx, n, nil)
	})
	if err == nil && errors.Is(context.Cause(ctx), errReopen) {
		return errReopen
	}
	return err
}

// supervise opens the node of an instance, connects it to its siblings and calls `serve`; see node.Supervise.
func (g *group) supervise(in *instance, cfg node.Config, serve func(*node.Node) error) error {
	cfg.Instance, cfg.FromBackup, cfg.VoteAnyway = g.id, in.fromBackup, in.voteAnyway
	cfg.Siblings, cfg.HandedOver = g.siblingsOf(in), g.handover(in)
	if cfg.HandedOver != nil && in != g.active {
		// The governments have replaced this accord, so its network is expected to stall. It must raise no alerts.
		cfg.Receivers = nil
	}
	return node.Supervise(cfg, func(n *node.Node) error {
		in.fromBackup, in.voteAnyway = false, false
		in.problem.Store(nil)
		in.node.Store(n)
		defer in.node.Store(nil)
		return serve(n)
	})
}

// handover returns the governments' decision to replace the accord of the given instance. It returns nil unless the
// link file of a successor contains such a decision.
func (g *group) handover(in *instance) *judging.HandedOver {
	for _, next := range g.instances {
		if next.Handover == nil || !next.follows(in) {
			continue
		}
		h, err := in.Net.HandedOver(next.Handover)
		if err != nil {
			next.log.Error("the link to this accord is invalid: join the accord again with the right link",
				slog.Any("error", err))
		} else if h != nil {
			return &judging.HandedOver{Handover: *h, From: next.Net.Accord.Founded}
		}
	}
	return nil
}

// watch stops the group with errReopen once the folder has changed or a changeover is due.
func (g *group) watch(ctx context.Context, stop context.CancelCauseFunc) {
	for sleep(ctx, g.Clock, pollInterval) {
		if g.Folder.Changed() {
			g.Log.Info("the accords in the node's folder have changed: reopening all nodes")
			stop(errReopen)
			return
		}
		g.successor = g.dueSuccessor()
		if g.successor != nil {
			g.successor.log.Info("this accord has taken over: its node gets the sensors and listeners")
			stop(errReopen)
			return
		}
	}
}

// sleep waits for d and reports whether ctx is still live.
func sleep(ctx context.Context, clock Clock, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-clock.After(d):
	}
	return ctx.Err() == nil
}
