package search

import (
	"fmt"
	"runtime"
	"testing"
	"time"
	"weak"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a buffer that grows without bound from detections dated in the future, or from statuses of invented
// sensors.
func TestWindowForgets(t *testing.T) {
	w := newEvidenceBuffer(treatytest.New(4).Net)
	now := treatytest.Founded.Add(time.Hour)
	for i := range 20 {
		b := &treaty.Batch{Nation: "DNK", Window: treaty.WindowOf(now, 2*time.Second)}
		for j := range 1000 {
			b.Detections = append(b.Detections, shotAt("mic", now.Add(100*365*24*time.Hour)))
			s := shotAt(fmt.Sprintf("ghost %d %d", i, j), now)
			s.Arrival, s.Status = nil, &treaty.SensorStatus{}
			b.Detections = append(b.Detections, s)
		}
		b.Window += treaty.Window(i)
		w.add(Batch{b, treaty.HashOf(fmt.Append(nil, i)), true})
	}
	w.forget(now.Add(10 * 365 * 24 * time.Hour)) // ten years later
	if n := len(w.all()); n > w.sensors {
		t.Errorf("ten years later %d detections are still kept, copied and sorted at every window", n)
	}
	if len(w.shares) > 0 {
		t.Errorf("measurements of %d spans are kept for ever", len(w.shares))
	}
}

// The longest line has 10,000 sensors. Would catch a node that drops some of their statuses, and one that does not
// report the statuses beyond a nation's limit.
func TestStatusOfEverySensorOfALongLine(t *testing.T) {
	for _, n := range []int{4, 7, 35} {
		net := treatytest.New(n).Net
		w := newEvidenceBuffer(net)
		tell := func(nation treaty.Nation, sensors int) (left int) {
			at := treatytest.Founded.Add(time.Hour)
			b := &treaty.Batch{Nation: nation, Window: treaty.WindowOf(at, w.length)}
			for i := range sensors {
				s := shotAt(fmt.Sprint("mic ", i), at)
				s.Arrival, s.Status = nil, &treaty.SensorStatus{}
				b.Detections = append(b.Detections, s)
			}
			return uncounted(w, treaty.HashOf(fmt.Append(nil, nation, sensors)), b)
		}
		each := 10_000/n + 1
		for _, nation := range net.Nations() {
			if left := tell(nation, each); left > 0 {
				t.Errorf("%d nations: %d of %d sensors of %s have no status", n, left, each, nation)
			}
		}
		if got := len(w.all()); got != n*each {
			t.Errorf("%d nations: %d of %d sensors have a status", n, got, n*each)
		}
		if left := tell(net.Nations()[0], w.sensors+5); left != 5 {
			t.Errorf("%d nations: one has 5 sensors too many, and %d are said to be", n, left)
		}
	}
}

// One of 35 nations has most of a stretch's microphones. Would catch a node that drops its statuses or the arrivals of
// a volley, and one that gives the same room to a nation that watches nothing.
func TestSharesFollowDeclaredMicrophones(t *testing.T) {
	net := treatytest.NewWith(35, func(a *treaty.Accord) {
		a.Policy.Rules = 2
		a.Stretches = []treaty.Stretch{{ID: "all", ToMm: 150e6, Watchers: treaty.ListOf(treatytest.Names[:4]...), Microphones: 900}}
	}).Net
	at := treatytest.Founded.Add(time.Hour)
	for nation, want := range map[int][2]int{0: {0, 0}, 4: {630 - 571, 630 - floodArrivals/net.F}} {
		w := newEvidenceBuffer(net)
		var left [2]int
		for kind := range left {
			b := &treaty.Batch{Nation: net.Nations()[nation], Window: treaty.WindowOf(at, w.length)}
			for i := range 630 {
				s := shotAt(fmt.Sprint("mic ", i), at)
				if kind == 0 {
					s.Arrival, s.Status = nil, &treaty.SensorStatus{}
				}
				b.Detections = append(b.Detections, s)
			}
			left[kind] = uncounted(w, treaty.HashOf([]byte{byte(kind)}), b)
		}
		if left != want || w.shareOf(net.Nations()[nation]) > floodShare {
			t.Errorf("nation %d: %v statuses and arrivals are left out, want %v", nation, left, want)
		}
	}
}

// uncounted adds a batch, and returns how many detections of its nation do not count.
func uncounted(w *buffer, seal treaty.Hash, b *treaty.Batch) int {
	over, statuses := w.add(Batch{b, seal, true})
	return len(over) + statuses
}

func shotAt(sensor string, at treaty.Time) treaty.Detection {
	return treaty.Detection{
		Sensor: treaty.SensorID(sensor), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated,
		Time: treaty.TimeQuantity{Value: at, SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
		Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
	}
}

// Would catch a status, which is kept however old it is, that keeps all other detections of its batch in memory.
func TestStatusDoesNotRetainItsBatch(t *testing.T) {
	w := newEvidenceBuffer(treatytest.New(4).Net)
	now := treatytest.Founded.Add(time.Hour)
	status := shotAt("mic", now)
	status.Arrival, status.Status = nil, &treaty.SensorStatus{}
	b := &treaty.Batch{
		Nation: "DNK", Window: treaty.WindowOf(now, w.length),
		Detections: []treaty.Detection{shotAt("mic", now), status},
	}
	shot := weak.Make(&b.Detections[0])
	w.add(Batch{Batch: b})
	w.forget(now.Add(time.Hour))
	runtime.GC()
	if shot.Value() != nil {
		t.Error("a forgotten detection is still in memory")
	}
	if kept := w.all(); len(kept) != 1 || kept[0].Detection.Status == nil {
		t.Errorf("kept %v, want only the status", kept)
	}
}
