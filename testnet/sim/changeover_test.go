package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// Would catch a nation that never changes over, detections that reach only the active node, notices that do not reach
// the successor, and a nation that stops working because its new node cannot listen. No gun fires, so the test is cheap
// enough to run always.
func TestChangeover(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		run := NewDecade(seed, []int{4})
		run.peaceful = true
		d := run.foundDecade(t)
		old, at := d.inForce, d.now().Add(90*time.Second)
		nations := old.Net.Nations()
		next := d.open(d.text(old, at, nations))
		for i := range old.Net.Q {
			d.support(old, i, next.fix.Founding())
		}
		old.fileNotice(treaty.ExceptExercise, d.now(), 0, 2)

		const unlucky = 1
		next.seats[unlucky].nextConfig = func(cfg *node.Config) { cfg.Observe = "an address without a port" }
		var logged []string
		d.computers[nations[unlucky]].onError = func(line string) { logged = append(logged, line) }

		d.sleepUntil(at.Add(-5 * time.Second))
		d.postStatus("before")
		d.sleepUntil(at.Add(110 * time.Second)) // on a quiet line the first nation changes over only after a heartbeat
		d.postStatus("after")
		d.sleepUntil(at.Add(120 * time.Second))

		for i, k := range nations {
			if changed := d.computers[k].activeWorld() == next.World; changed != (i != unlucky) {
				t.Errorf("%s has changed over: %v", k, changed)
			}
			notices := next.seats[i].up().Filer().Notices()
			if len(notices) != 1 || notices[0].Accord != old.Net.Digest {
				t.Errorf("%s knows these notices under the successor: %v", k, notices)
			}
		}
		status := old.seats[unlucky].up().Status().Accords
		explained := len(status) == 1 && status[0].Runs && strings.Contains(status[0].Why, "without a port")
		if !explained || len(logged) != 1 {
			t.Errorf("after the rollback the status is %+v, and the log has %q", status, logged)
		}
		for _, a := range []*accord{old, next} {
			d.end(a)
			sealed := a.sealedDetections()
			if !slices.Equal(sealed, []uint32{2, 2, 2, 2}) {
				t.Errorf("accord %d: the nations sealed %v detections, want 2 each", a.Net.Accord.Epoch, sealed)
			}
		}
	})
}

// postStatus has one sensor of each nation report its status to the active node.
func (d *decade) postStatus(sensor treaty.SensorID) {
	status := treaty.Detection{
		Sensor: sensor, Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated, Class: treaty.ClassOther,
		Time: treaty.TimeQuantity{Value: d.now(), SigmaNs: 1e6}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		Trust: treaty.TrustChannel, Status: &treaty.SensorStatus{System: "OK"},
	}
	line, err := ndjson.Encode(&status)
	if err != nil {
		d.t.Fatal(err)
	}
	for k, c := range d.computers {
		if !c.post(append(line, '\n')) {
			d.t.Fatalf("%s refuses the status", k)
		}
	}
}

// sealedDetections returns how many detections each nation has sealed in the ledger. The nodes must be down.
func (w *World) sealedDetections() []uint32 {
	db, l, err := w.store(w.seats[0])
	if err != nil {
		w.t.Fatal(err)
	}
	defer db.Close()
	counts := make([]uint32, w.Net.N)
	entries, failed := l.Entries(0, l.CosignedSize())
	for _, e := range entries {
		if r, err := treaty.ParseRecord(e); err == nil && r.Seal != nil {
			counts[w.Net.Index(r.Nation)] += r.Seal.Count
		}
	}
	if err := failed(); err != nil {
		w.t.Fatal(err)
	}
	return counts
}
