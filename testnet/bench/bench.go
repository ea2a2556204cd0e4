// Package bench measures the latency and throughput from submission to FINAL, with real nodes in one process, loopback
// sockets and synced disks.
package bench

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"truceline/internal/sleep"
	"truceline/node"
	"truceline/node/member"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Config configures a benchmark. Run measures one Point for each combination of Nations and InFlight.
type Config struct {
	Nations []int
	// InFlight lists the numbers of concurrently submitted records.
	InFlight []int
	// Duration is how long each point is measured.
	Duration time.Duration
	// RecordBytes is the size of one signed record.
	RecordBytes int
	Dir         string // a directory on the disk to measure; "" means the temporary directory
	// Warm is the warm-up time before each measurement; 0 means a quarter of Duration.
	Warm time.Duration
	// Starting, if not nil, is called before each network is founded.
	Starting func(nations int)
	Log      *slog.Logger
}

// Point is one measurement. Latencies are from submission to FINAL.
type Point struct {
	Nations   int           `json:"nations"`
	InFlight  int           `json:"in_flight"`
	PerSecond float64       `json:"per_second"`
	P50       time.Duration `json:"p50_ns"`
	P99       time.Duration `json:"p99_ns"`
	// CPU is the process's CPU time per record, for all nodes and the load generator. CPUNode is CPU divided by
	// Nations.
	CPU     time.Duration `json:"cpu_ns"`
	CPUNode time.Duration `json:"cpu_node_ns"`
	Records int           `json:"records"`
	Heights uint64        `json:"heights"` // number of certificates made during the measurement
}

// String formats the point as one line of the table.
func (p Point) String() string {
	return fmt.Sprintf("n=%-3d in flight %-4d %9.0f records/s   p50 %8.2f ms   p99 %8.2f ms   CPU %7.1f us/record (%5.1f a node)   %6.1f records a certificate",
		p.Nations, p.InFlight, p.PerSecond, ms(p.P50), ms(p.P99), us(p.CPU), us(p.CPUNode),
		float64(p.Records)/float64(max(1, p.Heights)))
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }
func us(d time.Duration) float64 { return float64(d) / 1e3 }

// Run measures every combination of cfg.Nations and cfg.InFlight, and passes each result to the callback as soon as it
// is measured.
func Run(ctx context.Context, cfg Config, each func(Point)) error {
	for _, n := range cfg.Nations {
		if cfg.Starting != nil {
			cfg.Starting(n)
		}
		if err := runNations(ctx, cfg, n, each); err != nil {
			return fmt.Errorf("n=%d: %w", n, err)
		}
	}
	return nil
}

func runNations(ctx context.Context, cfg Config, n int, each func(Point)) (err error) {
	dir, err := os.MkdirTemp(cfg.Dir, fmt.Sprintf("bench-%d-", n))
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	made, err := foundNetwork(dir, n)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	nodes, stop, err := start(ctx, made, cancel, func(c *node.Config) { c.Log = cfg.Log })
	if err != nil {
		return err
	}
	defer func() {
		if why := context.Cause(ctx); err != nil && why != nil {
			err = why // report why a node stopped, not the resulting cancellation
		}
		stop()
	}()
	for _, k := range nodes { // wait until every node can get a record finalized
		if _, err := k.Member().SubmitFinal(ctx, remark(cfg.RecordBytes, 0)); err != nil {
			return err
		}
	}
	for _, c := range cfg.InFlight {
		p, err := measure(ctx, cfg, nodes, c)
		if err != nil {
			return err
		}
		each(p)
	}
	return nil
}

// overhead is the size in bytes of a signed remark without its text: header, signature, number and time.
const overhead = 210

func remark(size int, i uint64) *treaty.Remark {
	text := fmt.Sprintf("%d ", i)
	return &treaty.Remark{Text: text + strings.Repeat("x", max(1, size-overhead-len(text)))}
}

// measure keeps c records in flight, spread over the nodes, and measures for cfg.Duration after the warm-up.
func measure(ctx context.Context, cfg Config, nodes []*node.Node, c int) (Point, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex
	var took []time.Duration
	var counting atomic.Bool
	var failed atomic.Pointer[error]
	var wg sync.WaitGroup
	for i := range c {
		wg.Go(func() {
			at := nodes[i%len(nodes)]
			for k := uint64(1); ctx.Err() == nil; k++ {
				begin := time.Now()
				if _, err := at.Member().SubmitFinal(ctx, remark(cfg.RecordBytes, k)); err != nil {
					if ctx.Err() == nil {
						failed.Store(&err)
						cancel()
					}
					return
				}
				if counting.Load() {
					d := time.Since(begin)
					mu.Lock()
					took = append(took, d)
					mu.Unlock()
				}
			}
		})
	}
	sleep.For(ctx, cmp.Or(cfg.Warm, cfg.Duration/4))
	height := nodes[0].Network().Node.Height
	cpu, begin := cpuTime(), time.Now()
	counting.Store(true)
	sleep.For(ctx, cfg.Duration)
	counting.Store(false)
	wall, used := time.Since(begin), cpuTime()-cpu
	heights := nodes[0].Network().Node.Height - height
	cancel()
	wg.Wait()
	if err := failed.Load(); err != nil {
		return Point{}, *err
	}
	if len(took) == 0 {
		return Point{}, fmt.Errorf("no record became FINAL within %s", cfg.Duration)
	}
	slices.Sort(took)
	p := Point{
		Nations: len(nodes), InFlight: c, Records: len(took), Heights: heights,
		PerSecond: float64(len(took)) / wall.Seconds(),
		P50:       took[len(took)/2], P99: took[min(len(took)-1, len(took)*99/100)], CPU: used / time.Duration(len(took)),
	}
	p.CPUNode = p.CPU / time.Duration(len(nodes))
	return p, nil
}

func cpuTime() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		return 0
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

// foundNetwork creates a test network of the given number of nations in dir, founded an hour ago.
func foundNetwork(dir string, nations int) (*testnet.Testnet, error) {
	land, err := scenario.Builtin("breach")
	if err != nil {
		return nil, err
	}
	land.Terms.Rules = 5 // the load would spend the nations' allowances of rules 6 within seconds
	return testnet.Found(testnet.Founding{
		Dir: dir, Nations: nations, Scenario: land,
		Founded: treaty.TimeOf(time.Now().Add(-time.Hour)),
	})
}

// start starts all nodes, and returns a function that stops them. If a node fails, or merely asks to be reopened
// (member.ErrAgain), `fail` is called, because figures from a network with a missing signer would be invalid.
func start(
	ctx context.Context, made *testnet.Testnet, fail context.CancelCauseFunc, configure func(*node.Config),
) (nodes []*node.Node, stop func(), err error) {
	var wg sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	stop = func() { cancel(); wg.Wait() }
	peers := map[treaty.Nation][]string{}
	for _, s := range made.Seats {
		peers[s.Nation] = s.Ports.Multiaddrs()[:1] // TCP
	}
	pace := testnet.PaceFor(len(made.Seats))
	for _, s := range made.Seats {
		cfg := node.Config{Settings: member.Settings{
			Dir: filepath.Join(s.Dir, testnet.DataName), Nation: s.Nation, Keys: s.Keys,
			Listen: peers[s.Nation], Peers: peers, Timing: pace.Timing, RoundTimeout: pace.RoundTimeout,
		}}
		configure(&cfg)
		var x *node.Node
		// Give each node its own treaty.Network. Nodes that share one would verify each signature only once between
		// them, which would flatter the figures.
		if cfg.Net, err = treaty.NewNetwork(made.Net.Accord); err == nil {
			x, err = node.New(cfg)
		}
		if err != nil {
			stop()
			return nil, nil, err
		}
		nodes = append(nodes, x)
		wg.Go(func() {
			if err := x.Run(ctx); err != nil && ctx.Err() == nil {
				fail(fmt.Errorf("the node of %s stopped: %w", s.Nation, err))
			}
		})
	}
	return nodes, stop, nil
}
