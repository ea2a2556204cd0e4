package node

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/internal/sleep"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func blast(at treaty.Time, class treaty.EventClass) treaty.Detection {
	return treaty.Detection{
		Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated, Class: class,
		Time: treaty.TimeQuantity{Value: at, SigmaNs: 1}, TimeSource: treaty.TimeGNSS, Confidence: 1,
		Pose: treaty.Pose{SigmaMm: 1}, Trust: treaty.TrustChannel,
		Arrival: &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast},
	}
}

// storeBatch stores a batch of the node's own nation without signing its seal.
func storeBatch(t *testing.T, n *Node, window treaty.Window, ds []treaty.Detection) treaty.Hash {
	t.Helper()
	digest, err := n.member.Evidence().PutOwn(&treaty.Batch{
		Accord: n.cfg.Net.Digest, Nation: n.cfg.Nation, Salt: treaty.Hash{1}, Window: window, Detections: ds,
	})
	if err != nil {
		t.Fatal(err)
	}
	return digest
}

// Would catch a standby that loses detections in a crash, or seals again those that it has sealed in another window or
// in another form.
func TestStandbyRecoversDetections(t *testing.T) {
	active, standby := openNode(t, isolatedConfig(t, vfs.NewMem())), openNode(t, isolatedConfig(t, vfs.NewMem()))
	at := func(second int) treaty.Time { return treatytest.Founded.Add(time.Duration(second) * time.Second) }
	seal := func(n *Node, second int, class treaty.EventClass, measured ...int) {
		var ds []treaty.Detection
		for _, m := range measured {
			ds = append(ds, blast(at(m), class))
		}
		digest := storeBatch(t, n, treaty.WindowOf(at(second), n.cfg.Net.Accord.Policy.Window()), ds)
		if err := n.member.Evidence().Reveal(digest); err != nil {
			t.Fatal(err)
		}
	}
	older := treaty.ClassAircraft.BeforeFlights()
	seal(active, 20, older, 20) // before the standby first ran
	seal(active, 300, older, 100, 200, 210)
	seal(active, 302, older, 302)
	seal(standby, 100, treaty.ClassAircraft, 100)
	seal(standby, 200, treaty.ClassAircraft, 200)
	unsigned := treaty.WindowOf(at(210), standby.cfg.Net.Accord.Policy.Window())
	storeBatch(t, standby, unsigned, []treaty.Detection{blast(at(210), treaty.ClassAircraft)})
	standby.shared.sealedAtStart = at(212)
	active.shared.lastBatches.Store(new(active.shared.ownBatchesSince(0)))
	standby.cfg.Siblings = siblingList{nodes: []AccordNode{{Node: standby}, {Node: active, Front: true}}}

	var got []treaty.Time
	for _, d := range standby.shared.lostInCrash() {
		got = append(got, d.Time.Value)
	}
	if want := []treaty.Time{at(210), at(302)}; !slices.Equal(got, want) {
		t.Errorf("the standby recovers the detections of %v, want %v", got, want)
	}
	standby.cfg.Siblings = siblingList{nodes: []AccordNode{{Node: active, Accord: standby.cfg.Net.Accord.Follows}}}
	if lost := standby.shared.lostInCrash(); len(lost) != len(got) {
		t.Errorf("after a handover it recovers %d detections from its predecessor, want %d", len(lost), len(got))
	}
}

// signsAlone changes nothing, but lets a node sign without its peers' confirmation.
type signsAlone struct{}

func (signsAlone) Author(b treaty.Body) treaty.Body                       { return b }
func (signsAlone) Out(_ treaty.Nation, _ peer.Class, msg []byte) [][]byte { return [][]byte{msg} }
func (signsAlone) In(treaty.Nation, peer.Class, []byte) bool              { return true }
func (signsAlone) Serve(treaty.Nation) bool                               { return true }
func (signsAlone) Run(context.Context, AdversaryAPI) error                { return nil }

// After a stop, the other node's raw log replays what only this node had sealed, and this node recovers what its own
// raw log replays too. Would catch a detection that is then sealed twice, or never.
func TestSharedDetectionsAreSealedOnce(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Siblings, cfg.Tamper = siblingList{adjacent: true}, signsAlone{}
	start := treaty.TimeOf(time.Now())
	numbered := func(i treaty.Time) []treaty.Detection {
		return []treaty.Detection{blast(start+i, treaty.ClassArtillery)}
	}
	// run starts the node, and stops it when it has sealed the last detection.
	run := func(last treaty.Time, deliver func(context.Context, *Node) error) (sealed []treaty.Time) {
		n, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		err = errors.Join(deliver(ctx, n), n.Take(ctx, numbered(last)))
		done := make(chan error)
		go func() { done <- n.Run(ctx) }()
		for err == nil && !slices.Contains(sealed, last) && sleep.For(ctx, 50*time.Millisecond) {
			var ds []treaty.Detection
			ds, err = n.member.LastSealed()
			sealed = nil
			for _, d := range ds {
				sealed = append(sealed, d.Time.Value-start)
			}
		}
		stop()
		if err = errors.Join(err, <-done); err != nil {
			t.Fatal(err)
		}
		return slices.Sorted(slices.Values(sealed))
	}
	run(1, func(_ context.Context, n *Node) error {
		storeBatch(t, n, treaty.WindowOf(start, cfg.Net.Accord.Policy.Window())-2, numbered(2))
		return nil
	})
	got := run(5, func(ctx context.Context, n *Node) error {
		return errors.Join(
			n.Take(ctx, numbered(1)), n.Take(ctx, numbered(2)),
			n.Take(ctx, numbered(3)), n.shared.fromIntake(ctx, numbered(3)),
			n.shared.fromIntake(ctx, numbered(4)), n.Take(ctx, numbered(4)),
		)
	})
	if want := []treaty.Time{1, 2, 3, 4, 5}; !slices.Equal(got, want) {
		t.Errorf("the node has sealed the detections %d, want %d", got, want)
	}
}
