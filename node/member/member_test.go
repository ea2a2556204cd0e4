package member

import (
	"context"
	"log/slog"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"

	"truceline/consensus/raftnet"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// cluster runs a whole network in this process, with simulated links and in-memory disks.
type cluster struct {
	fix   *treatytest.Fixture
	nodes map[treaty.Nation]*Member
	cfg   map[treaty.Nation]Config
	stop  map[treaty.Nation]func()
	wg    sync.WaitGroup
	t     testing.TB
}

func newCluster(t testing.TB, n int) *cluster {
	t.Helper()
	c := &cluster{
		fix: treatytest.New(n), nodes: map[treaty.Nation]*Member{}, cfg: map[treaty.Nation]Config{},
		stop: map[treaty.Nation]func(){}, t: t,
	}
	wire := &simnet.Simnet{
		Logger:      slog.New(slog.DiscardHandler),
		LatencyFunc: func(*simnet.Packet) time.Duration { return time.Millisecond },
	}
	wire.Start()
	t.Cleanup(wire.Close)
	link := simnet.LinkSettings{BitsPerSecond: 100 * simlibp2p.OneMbps}
	peers := map[treaty.Nation][]string{}
	for i, k := range c.fix.Net.Nations() {
		peers[k] = []string{"/ip4/" + simnet.IntToPublicIPv4(i).String() + "/udp/9000/quic-v1"}
	}
	level := slog.LevelError
	if os.Getenv("TRUCELINE_LOG") != "" {
		level = slog.LevelDebug
	}
	for _, k := range c.fix.Net.Nations() {
		ks := c.fix.Keys[k]
		c.cfg[k] = Config{
			Settings: Settings{
				Dir: "/data", FS: vfs.NewMem(), Net: c.fix.Net, Nation: k,
				Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
				Listen: peers[k], Peers: peers,
				HostOptions: []libp2p.Option{simlibp2p.QUICSimnet(wire,
					simnet.NodeBiDiLinkSettings{Downlink: link, Uplink: link})},
				Timing: raftnet.Timing{
					Heartbeat: 500 * time.Millisecond, Election: 500 * time.Millisecond,
					Lease: 250 * time.Millisecond, Commit: 50 * time.Millisecond,
				},
				RoundTimeout: time.Second,
				Log:          slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level})),
			},
		}
		c.start(k)
	}
	t.Cleanup(func() {
		for _, s := range c.stop {
			s()
		}
		c.wg.Wait()
	})
	return c
}

func (c *cluster) start(k treaty.Nation) {
	c.t.Helper()
	n, err := New(c.cfg[k])
	if err != nil {
		c.t.Fatal(err)
	}
	c.nodes[k] = n
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	c.stop[k] = func() { cancel(); <-done }
	c.wg.Go(func() {
		defer close(done)
		if err := n.Run(ctx, nil); err != nil {
			c.t.Errorf("%s: %v", k, err)
		}
	})
}

// A record submitted anywhere must become FINAL everywhere, with any f nations down, and a nation that was down must
// catch up.
func TestRecordsBecomeFinal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		ks := c.fix.Net.Nations()
		for _, k := range ks {
			if _, err := c.nodes[k].SubmitFinal(ctx, &treaty.Remark{Text: "from " + string(k)}); err != nil {
				t.Fatal(err)
			}
		}
		c.stop[ks[3]]()
		r, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "one is down"})
		if err != nil {
			t.Fatal(err)
		}
		c.start(ks[3])
		if err := c.nodes[ks[3]].WaitFinal(ctx, r.ID); err != nil {
			t.Fatalf("the nation that was down does not catch up: %v", err)
		}
	})
}
