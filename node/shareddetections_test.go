package node

import (
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a standby that loses detections in a crash, or seals again those that it has sealed in another window or
// in another form.
func TestStandbyRecoversDetections(t *testing.T) {
	active, standby := openNode(t, isolatedConfig(t, vfs.NewMem())), openNode(t, isolatedConfig(t, vfs.NewMem()))
	at := func(second int) treaty.Time { return treatytest.Founded.Add(time.Duration(second) * time.Second) }
	seal := func(n *Node, second int, class treaty.EventClass, measured ...int) {
		b := &treaty.Batch{
			Accord: n.cfg.Net.Digest, Nation: n.cfg.Nation, Salt: treaty.Hash{1},
			Window: treaty.WindowOf(at(second), n.cfg.Net.Accord.Policy.Window()),
		}
		for _, m := range measured {
			b.Detections = append(b.Detections, treaty.Detection{
				Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated, Class: class,
				Time: treaty.TimeQuantity{Value: at(m), SigmaNs: 1}, TimeSource: treaty.TimeGNSS, Confidence: 1,
				Pose: treaty.Pose{SigmaMm: 1}, Trust: treaty.TrustChannel,
				Arrival: &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast},
			})
		}
		if _, err := n.member.Evidence().PutOwn(b); err != nil {
			t.Fatal(err)
		}
	}
	older := treaty.ClassAircraft.BeforeFlights()
	seal(active, 20, older, 20) // before the standby first ran
	seal(active, 300, older, 100, 200, 210)
	seal(active, 302, older, 302)
	seal(standby, 100, treaty.ClassAircraft, 100)
	seal(standby, 200, treaty.ClassAircraft, 200)
	standby.sealedAtStart = at(202)
	active.lastBatches.Store(new(active.ownBatchesSince(0)))
	standby.cfg.Accords = func() []AccordNode { return []AccordNode{{Node: standby}, {Node: active, Front: true}} }

	var got []treaty.Time
	for _, d := range standby.lostInCrash() {
		got = append(got, d.Time.Value)
	}
	if want := []treaty.Time{at(210), at(302)}; !slices.Equal(got, want) {
		t.Errorf("the standby recovers the detections of %v, want %v", got, want)
	}
	standby.cfg.Accords = func() []AccordNode {
		return []AccordNode{{Node: active, Accord: standby.cfg.Net.Accord.Follows}}
	}
	if lost := standby.lostInCrash(); len(lost) != len(got) {
		t.Errorf("after a handover it recovers %d detections from its predecessor, want %d", len(lost), len(got))
	}
}
