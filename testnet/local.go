package testnet

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/raftnet"
	"truceline/internal/durable"
	"truceline/node"
	"truceline/node/judging"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// local is a testnet whose nodes all run in this process, each with its own libp2p host, Raft, Pebble and listeners.
type local struct {
	clients    []*Client
	registries []*prometheus.Registry // each node's metrics
	stop       context.CancelFunc
	wg         sync.WaitGroup

	mu     sync.Mutex
	failed error
	abort  context.CancelCauseFunc
}

// Pace holds the Raft and finality timeouts of nodes that share one machine.
type Pace struct {
	Timing       raftnet.Timing
	RoundTimeout time.Duration
}

// PaceFor returns the timeouts for n nodes on one machine. The nodes share the cores, and the number of their messages
// grows with the square of n. So the heartbeat interval grows too: it is 0.5 s for up to 11 nodes, 1.5 s for 16, and 5
// s for 35.
func PaceFor(n int) Pace {
	beat := 500 * time.Millisecond * time.Duration(1+n*n/128)
	return Pace{
		Timing:       raftnet.Timing{Heartbeat: beat, Election: beat, Lease: beat / 2, Commit: 500 * time.Millisecond},
		RoundTimeout: 2 * beat,
	}
}

func (p Pace) scaled(n time.Duration) Pace {
	p.Timing.Heartbeat, p.Timing.Election, p.Timing.Lease, p.RoundTimeout = n*p.Timing.Heartbeat, n*p.Timing.Election,
		n*p.Timing.Lease, n*p.RoundTimeout
	return p
}

// LocalConfig configures a network whose nodes all run in this process. All fields are required.
type LocalConfig struct {
	Dir      string
	Nations  int
	Scenario *scenario.Scenario // supplies the accord's parties, line, zones and clauses
	// Founded is the time on Clock at which the accord begins.
	Founded treaty.Time
	Clock   *sensorio.Clock
	Log     *slog.Logger
}

// Local founds a network and starts its nodes in this process. The returned context ends if a node fails. The returned
// function stops all nodes, and returns the errors of the nodes that failed.
func Local(ctx context.Context, c LocalConfig) (_ context.Context, _ *Session, stop func() error, err error) {
	return foundLocal(ctx, nil, c)
}

// foundLocal is like Local. If `hostile` is not nil, the last nation's node runs with that hostile behaviour.
func foundLocal(
	ctx context.Context, hostile node.Tamper, c LocalConfig,
) (_ context.Context, _ *Session, stop func() error, err error) {
	t, err := Found(Founding{Dir: c.Dir, Nations: c.Nations, Scenario: c.Scenario, Founded: c.Founded})
	if err != nil {
		return nil, nil, nil, err
	}
	ctx, l, err := startLocal(ctx, t, c.Clock, c.Log, hostile)
	if err != nil {
		return nil, nil, nil, err
	}
	return ctx, &Session{Net: t, Clients: l.clients, Clock: c.Clock, Usage: func() (Usage, error) {
		return l.usage(t.Dir)
	}}, l.close, nil
}

// localCache is a number of bytes that is divided among all nodes in this process. They get this much for their
// databases' block caches, and as much again for memtables.
const localCache = 128 << 20

// startLocal starts every node. The returned context ends if a node fails. local.close stops the nodes.
func startLocal(
	ctx context.Context, t *Testnet, clock *sensorio.Clock, log *slog.Logger, hostile node.Tamper,
) (_ context.Context, _ *local, err error) {
	l := &local{}
	run, stop := context.WithCancel(context.WithoutCancel(ctx))
	l.stop = stop
	watched, broken := context.WithCancelCause(ctx)
	l.abort = broken
	defer func() {
		if err != nil {
			err = errors.Join(err, l.close())
		}
	}()
	founding, err := durable.ReadFile(filepath.Join(t.Dir, FoundingName), treaty.MaxFounding)
	if err != nil {
		return watched, l, err
	}
	// Use long timeouts. During a barrage, all nodes wait while one of them does a computation that they share, and
	// short timeouts would then cause costly changes of leader. Long timeouts are safe here: a node that fails ends the
	// whole process, so no failed leader needs replacing.
	pace := PaceFor(t.Net.N).scaled(3)
	shared := new(judging.SharedWork)
	for i, s := range t.Seats {
		cfg := node.Config{
			Settings: member.Settings{
				Shared: shared,
				Dir:    filepath.Join(s.Dir, DataName), Net: t.Net, Nation: s.Nation, Keys: s.Keys,
				Listen: s.Peers[s.Nation], Peers: s.Peers, Timing: pace.Timing, RoundTimeout: pace.RoundTimeout,
				CacheBytes:    localCache / int64(t.Net.N),
				MemTableBytes: localCache / int64(t.Net.N),
				Registry:      prometheus.NewRegistry(), Log: log,
			},
			Founding: founding, Observe: s.Ports.ObserveAddr(), Operator: s.Ports.OperatorAddr(),
			Clock:              clock,
			ObserversPerSecond: 2000, // the final check requests every proof from every node
		}
		if i == len(t.Seats)-1 {
			cfg.Tamper = hostile
		}
		l.registries = append(l.registries, cfg.Registry)
		opened := make(chan *Client, 1) // closed when the node has ended
		var failed error
		l.wg.Go(func() {
			defer close(opened)
			again := false
			failed = node.Supervise(cfg, func(n *node.Node) error {
				if !again { // a reopened node keeps its addresses, so its client stays valid
					again = true
					opened <- NewClient(s.Nation, n.ObserveAddr(), n.OperatorAddr())
				}
				return n.Run(run)
			})
			if failed != nil && again {
				l.mu.Lock()
				l.failed = errors.Join(l.failed, failed)
				l.mu.Unlock()
				broken(failed)
			}
		})
		c, ok := <-opened
		if !ok {
			return watched, l, failed
		}
		l.clients = append(l.clients, c)
	}
	return watched, l, nil
}

// close stops all nodes, and returns the errors of those that had failed.
func (l *local) close() error {
	l.stop()
	l.wg.Wait()
	l.abort(nil)
	for _, c := range l.clients {
		c.Close()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failed
}

// logTo returns a logger that appends to the file at path, and a function that closes the file.
func logTo(path string, level slog.Level) (*slog.Logger, func() error, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, nil, fmt.Errorf("testnet: open the log: %w", err)
	}
	return slog.New(slog.NewTextHandler(f, &slog.HandlerOptions{Level: level})), f.Close, nil
}
