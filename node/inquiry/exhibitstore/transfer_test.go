package exhibitstore

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A nation has a real mesh on a simulated wire.
type nation struct {
	*Store
	mesh   *peer.Mesh
	served atomic.Int64
}

// connect returns four nations. The first has a link of the given capacity. The last serves no exhibits, and
// counts such a call as a violation.
func connect(t *testing.T, bitsPerSecond int, oneWay time.Duration) (nations []*nation) {
	fixture, log := treatytest.New(4), slog.New(slog.DiscardHandler)
	wire := &simnet.Simnet{Logger: log, LatencyFunc: simnet.StaticLatency(oneWay)}
	wire.Start()
	t.Cleanup(func() { wire.Close() })
	addresses := map[treaty.Nation][]string{}
	for i, name := range fixture.Net.Nations() {
		addresses[name] = []string{"/ip4/" + simnet.IntToPublicIPv4(i).String() + "/udp/9000/quic-v1"}
	}
	for i, name := range fixture.Net.Nations() {
		link := simnet.LinkSettings{BitsPerSecond: bitsPerSecond}
		bitsPerSecond = 100e6
		host, err := peer.NewHost(peer.HostConfig{
			Net: fixture.Net, Nation: name, Key: fixture.Keys[name].Node, Listen: addresses[name], Log: log,
			Options: []libp2p.Option{
				simlibp2p.QUICSimnet(wire, simnet.NodeBiDiLinkSettings{Downlink: link, Uplink: link}),
			},
		})
		check(t, err)
		n := &nation{Store: newStore(t, vfs.NewCrashableMem(), "/data")}
		n.mesh, err = peer.New(peer.Config{
			Host: host, Net: fixture.Net, Nation: name, Peers: addresses,
			Registerer: prometheus.NewRegistry(), Log: log,
			Handler: func(treaty.Nation, peer.Class, []byte) {},
		})
		check(t, err)
		if i < 3 {
			n.mesh.Handle(peer.MethodExhibit, func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
				chunk, err := n.Serve(ctx, k, req)
				n.served.Add(int64(len(chunk)))
				return chunk, err
			})
		}
		check(t, n.mesh.Start())
		t.Cleanup(func() { n.mesh.Close(); host.Close() })
		nations = append(nations, n)
	}
	time.Sleep(10 * time.Second)
	return nations
}

func (n *nation) start(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	go n.Run(ctx, n.mesh)
	return func() { cancel(); synctest.Wait() }
}

func (n *nation) await(t *testing.T, f File, reached func(Status) bool) {
	t.Helper()
	for start := time.Now(); !reached(n.Status(f.Hash)); time.Sleep(20 * time.Millisecond) {
		if time.Since(start) > 3*time.Minute {
			t.Fatalf("stuck at %+v", n.Status(f.Hash))
		}
	}
}

func held(s Status) bool { return s.State == Held }

// Would catch a transfer that starts from zero, or is forgotten, after a power cut or a change of accord.
func TestTransferResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nations := connect(t, 100e6, 10*time.Millisecond)
		filer, n := nations[0], nations[1]
		f := keep(t, filer.Store, syncEvery+2<<20)
		stop := n.start(t)
		check(t, n.Fetch(f))
		n.await(t, f, func(s Status) bool { return s.Received > syncEvery })
		synctest.Wait()
		disk := n.cfg.FS.(*vfs.MemFS).CrashClone(vfs.CrashCloneCfg{})
		stop()

		n.Store = newStore(t, disk, "/data")
		stop = n.start(t)
		n.await(t, f, func(s Status) bool { return s.Received > syncEvery+1<<20 })
		stop()

		for _, n := range nations[:2] {
			n.Store = newStore(t, n.cfg.FS, "/successor")
			n.cfg.Earlier = func() []Earlier { return []Earlier{{n.cfg.FS, "/data", true}} }
		}
		n.start(t)
		n.await(t, f, held)
		check(t, n.own.verify(f.Hash, content))
		check(t, filer.Keep(f))
		if sent := filer.served.Load(); sent > f.Size+1<<20 {
			t.Errorf("%d bytes were sent for a file of %d", sent, f.Size)
		}
	})
}

// Would catch a filer that can give one nation other bytes, or keep it from asking the rest.
func TestWrongCopyIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nations := connect(t, 100e6, 10*time.Millisecond)
		f, n := keep(t, nations[0].Store, 50_000), nations[1]
		alter(t, nations[0].own, f)
		n.start(t)
		check(t, n.Fetch(f))
		n.await(t, f, func(s Status) bool { return strings.Contains(s.Problem, string(f.Filer)+" is altered") })
		keep(t, nations[2].Store, f.Size)
		n.await(t, f, held)
		check(t, n.own.verify(f.Hash, content))

		check(t, n.own.remove(f.Hash, content))
		n.await(t, f, func(Status) bool { return len(n.Health().Damaged) == 1 })
		n.await(t, f, held)
	})
}

// pingDuringTransfers has each nation ping the filer until it holds the file, and returns the sorted round trips. One
// nation alone is a poor sample, because its pings fall into step with its chunks.
func pingDuringTransfers(t *testing.T, nations []*nation, f File) []time.Duration {
	roundTrips := make([][]time.Duration, len(nations))
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var pinging sync.WaitGroup
	for i, n := range nations {
		pinging.Go(func() {
			for ; !held(n.Status(f.Hash)); time.Sleep(20 * time.Millisecond) {
				sent := time.Now()
				if _, err := n.mesh.Call(ctx, f.Filer, peer.MethodPing, nil); err != nil {
					t.Errorf("ping at %+v: %v", n.Status(f.Hash), err)
					return
				}
				roundTrips[i] = append(roundTrips[i], time.Since(sent))
			}
		})
	}
	pinging.Wait()
	return slices.Sorted(slices.Values(slices.Concat(roundTrips...)))
}

// Three nations fetch from one on a link of 2 Mbit/s. Would catch transfers that queue in front of its votes.
func TestThinLinkStaysResponsive(t *testing.T) {
	for _, oneWay := range []time.Duration{20 * time.Millisecond, 300 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			nations := connect(t, 2e6, oneWay)
			f, start := keep(t, nations[0].Store, 1<<20), time.Now()
			for _, n := range nations[1:] {
				n.start(t)
				check(t, n.Fetch(f))
			}
			roundTrips := pingDuringTransfers(t, nations[1:], f)
			delay := roundTrips[len(roundTrips)*9/10] - 2*oneWay
			rate := float64(8*nations[0].served.Load()) / time.Since(start).Seconds()
			t.Logf("round trip %v: %.2f Mbit/s; 90 %% of messages wait at most %v", 2*oneWay, rate/1e6, delay)
			if delay > 50*time.Millisecond+oneWay/8 || rate < 0.25e6 {
				t.Error("the transfers are too greedy or too slow")
			}
		})
	}
}
