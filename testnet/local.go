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
	"truceline/node"
	"truceline/sensorio"
	"truceline/testnet/feed"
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
	broken context.CancelCauseFunc
}

// Pace is how patient the nodes of a network on one machine are.
type Pace struct {
	Timing       raftnet.Timing
	RoundTimeout time.Duration
}

// PaceFor fits n nodes that share one machine: on loopback half a second is long, but n nodes share the cores, and the
// messages between them grow with the square of n: 0.5 s up to 11 nodes, 1.5 s for 16, 5 s for 35.
func PaceFor(n int) Pace {
	beat := 500 * time.Millisecond * time.Duration(1+n*n/128)
	return Pace{
		Timing:       raftnet.Timing{Heartbeat: beat, Election: beat, Lease: beat / 2, Commit: 500 * time.Millisecond},
		RoundTimeout: 2 * beat,
	}
}

func (p Pace) times(n time.Duration) Pace {
	p.Timing.Heartbeat, p.Timing.Election, p.Timing.Lease, p.RoundTimeout = n*p.Timing.Heartbeat, n*p.Timing.Election,
		n*p.Timing.Lease, n*p.RoundTimeout
	return p
}

// LocalConfig is a network whose nodes all run in this process. All fields are required.
type LocalConfig struct {
	Dir      string
	Nations  int
	Scenario *feed.Scenario // whose land the accord is about
	// Founded is when the accord begins, by the clock of all nodes.
	Founded treaty.Time
	Clock   *sensorio.Clock
	Log     *slog.Logger
}

// Local founds a network and starts its nodes in this process: they end with it, however it ends. stop ends them
// before, and says what has stopped by itself; the context ends then.
func Local(ctx context.Context, c LocalConfig) (_ context.Context, _ *Session, stop func() error, err error) {
	return foundLocal(ctx, nil, c)
}

// foundLocal is like Local. Unless hostile is nil, it controls the last nation.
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

// localCache is what the stores of all nodes in this process keep in memory of what they read, and of what they write.
const localCache = 128 << 20

// startLocal starts every node. The context that it returns ends when a node stops by itself; close stops them all.
func startLocal(
	ctx context.Context, t *Testnet, clock *sensorio.Clock, log *slog.Logger, hostile node.Tamper,
) (_ context.Context, _ *local, err error) {
	l := &local{}
	run, stop := context.WithCancel(context.WithoutCancel(ctx))
	l.stop = stop
	watched, broken := context.WithCancelCause(ctx)
	l.broken = broken
	defer func() {
		if err != nil {
			err = errors.Join(err, l.close())
		}
	}()
	// All is well here, or the process ends; but all nodes wait while one judges a barrage, and a change of leaders is
	// work for each.
	pace := PaceFor(t.Net.N).times(3)
	shared := new(node.SharedWork)
	for i, s := range t.Seats {
		cfg := node.Config{
			Shared: shared,
			Dir:    filepath.Join(s.Dir, DataName), Net: t.Net, Nation: s.Nation, Keys: s.Keys,
			Listen: s.Peers[s.Nation], Peers: s.Peers, Observe: s.Ports.ObserveAddr(), Operator: s.Ports.OperatorAddr(),
			Clock: clock, Timing: pace.Timing, RoundTimeout: pace.RoundTimeout, CacheBytes: localCache / int64(t.Net.N),
			MemTableBytes: localCache / int64(t.Net.N),
			Registry:      prometheus.NewRegistry(), Log: log,
			ObserversPerSecond: 2000, // in the end one observer asks every node for every proof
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
				if !again { // else it is found where it was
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

// close stops all nodes and says what stopped by itself.
func (l *local) close() error {
	l.stop()
	l.wg.Wait()
	l.broken(nil)
	for _, c := range l.clients {
		c.Close()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failed
}

// logTo opens a log file in a folder.
func logTo(path string, level slog.Level) (*slog.Logger, func() error, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, nil, fmt.Errorf("testnet: open the log: %w", err)
	}
	return slog.New(slog.NewTextHandler(f, &slog.HandlerOptions{Level: level})), f.Close, nil
}
