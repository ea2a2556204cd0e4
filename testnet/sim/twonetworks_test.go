package sim

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/member"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One process must be able to run a nation's members of two networks, each with its own disk. A record of one network
// must never appear in the other. Would catch state that members in one process share, and messages that do not name
// their accord.
func TestTwoNetworks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const n = 4
		wire := newWire(2*n, 20*time.Millisecond)
		journal := &journal{}
		ctx, stop := context.WithCancel(context.Background())
		ended := make(chan error, 2*n)
		var networks [2][]*member.Member
		for k, purpose := range []string{"the armistice", "the grain corridor"} {
			fix := treatytest.NewWith(n, func(a *treaty.Accord) { a.Name = purpose })
			peers := map[treaty.Nation][]string{}
			for i, nation := range fix.Net.Nations() {
				peers[nation] = []string{address(k*n + i)}
			}
			for _, nation := range fix.Net.Nations() {
				keys := fix.Keys[nation]
				m, err := member.New(member.Config{
					Settings: member.Settings{
						Dir: "/data", FS: vfs.NewCrashableMem(), Net: fix.Net, Nation: nation,
						Keys:   member.Keys{Treaty: keys.Treaty, Cosign: keys.Cosign, Node: keys.Node},
						Listen: peers[nation], Peers: peers, HostOptions: wire.plug(), Timing: timing,
						CacheBytes: 1 << 20, MemTableBytes: 64 << 10, Log: slog.New(slog.NewTextHandler(journal, nil)),
					},
				})
				if err != nil {
					t.Fatal(err)
				}
				networks[k] = append(networks[k], m)
				go func() { ended <- m.Run(ctx, nil) }()
			}
		}
		limit, cancel := context.WithTimeout(ctx, 2*time.Minute)
		defer cancel()
		var said [2]treaty.Hash
		for k, members := range networks {
			r, err := members[k].SubmitFinal(limit, &treaty.Remark{Text: "said in one of two"})
			if err != nil {
				t.Fatalf("network %d: %v\n%s", k, err, journal)
			}
			said[k] = r.ID
		}
		for k, members := range networks {
			for _, m := range members {
				if err := m.WaitFinal(limit, said[k]); err != nil {
					t.Errorf("network %d: %v", k, err)
				}
				if _, _, ok := m.Ledger().Find(said[1-k]); ok {
					t.Errorf("network %d contains a record of the other network", k)
				}
			}
		}
		stop()
		for range 2 * n {
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
		wire.sim.Close()
	})
}
