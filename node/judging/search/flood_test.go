package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// flood returns EvidenceDepth of evidence in which f of n nations seal full batches of noise, and the others a few
// shots and false detections. If ghosts is set, each noise arrival comes from a different sensor.
func flood(n int, ghosts bool) (*treaty.Network, *buffer) {
	net := treatytest.New(n).Net
	w, r := newEvidenceBuffer(net), rand.New(rand.NewPCG(1, uint64(n)))
	start := treatytest.Founded.Add(time.Hour)
	places := map[string]treaty.Position{}
	arrival := func(sensor string, at treaty.Time) treaty.Detection {
		p, ok := places[sensor]
		if !ok {
			p = treaty.Position{LatE7: 48e7 + int64(r.IntN(600_000)), LonE7: 38e7 + int64(r.IntN(13_000_000))}
			places[sensor] = p
		}
		d := shotAt(sensor, at)
		d.Pose.Position, d.Pose.SigmaMm, d.Time.SigmaNs = p, 3000, 30e6
		return d
	}
	for k := treaty.WindowOf(start, w.length); k.End(w.length) < start.Add(EvidenceDepth); k++ {
		for i, nation := range net.Nations() {
			b := &treaty.Batch{Nation: nation, Window: k}
			count := max(0, r.IntN(4)-2)
			if i < net.F {
				count = treaty.MaxDetections / 8 // more would only use memory
			}
			for j := range count {
				sensor := fmt.Sprint(nation, j%8)
				if i < net.F && ghosts {
					sensor = fmt.Sprint(nation, k, j)
				}
				b.Detections = append(b.Detections,
					arrival(sensor, k.End(w.length).Add(-time.Duration(r.Int64N(int64(w.length))))))
			}
			if len(b.Detections) > 0 {
				w.add(Batch{b, treaty.HashOf(fmt.Append(nil, nation, k)), true})
			}
		}
	}
	return net, w
}

// BenchmarkFlood measures a search for events while f nations fill their shares with noise.
func BenchmarkFlood(b *testing.B) {
	for _, n := range []int{4, 7, 35} {
		for _, ghosts := range []bool{false, true} {
			b.Run(fmt.Sprintf("n=%d/ghosts=%v", n, ghosts), func(b *testing.B) {
				net, w := flood(n, ghosts)
				j, err := attribution.New(attribution.Config{Net: net})
				if err != nil {
					b.Fatal(err)
				}
				ev := w.all()
				for b.Loop() {
					j.Associate(ev)
				}
				b.ReportMetric(float64(len(ev)), "arrivals")
			})
		}
	}
}

// A nation floods. Would catch evidence that depends on the order of its batches, grows without bound, or displaces
// other nations' measurements, and a share that one sensor of many can fill.
func TestShare(t *testing.T) {
	net := treatytest.New(7).Net
	start := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second) / 30 * 30
	var batches []*treaty.Batch
	for k := range treaty.Window(45) {
		for i, nation := range net.Nations() {
			b := &treaty.Batch{Nation: nation, Window: start + k}
			at := b.Window.End(2 * time.Second)
			for j := range 2 + 189*max(0, 1-i) {
				b.Detections = append(b.Detections, shotAt("loud", at.Add(-time.Duration(j))))
			}
			b.Detections = append(b.Detections, shotAt("mic", at))
			batches = append(batches, b)
		}
	}
	seen := func(batches []*treaty.Batch) (all []treaty.Ref, by map[treaty.Nation]int, mics int, left int) {
		w := newEvidenceBuffer(net)
		by = map[treaty.Nation]int{}
		for _, b := range batches {
			n := uncounted(w, treaty.HashOf(fmt.Append(nil, b.Nation, b.Window)), b)
			left += n
		}
		for _, e := range w.all() {
			all = append(all, e.Ref)
			by[e.Nation]++
			if e.Nation == net.Nations()[0] && e.Detection.Sensor == "mic" {
				mics++
			}
		}
		return all, by, mics, left
	}
	want, by, mics, left := seen(batches)
	flooder, limit := net.Nations()[0], floodArrivals/net.F
	// The last span is only half as long.
	if want := 4*limit + min(limit, 5*192); by[flooder] != want || left != 45*192-want {
		t.Errorf("%d detections of the flooder count, %d do not; its share is %d a span", by[flooder], left, limit)
	}
	for _, k := range net.Nations()[1:] {
		if by[k] != 45*3 {
			t.Errorf("%d of %d detections of %s count", by[k], 45*3, k)
		}
	}
	if mics < 5 {
		t.Errorf("the flooder's quiet sensor counts %d times", mics)
	}
	r := rand.New(rand.NewPCG(1, 1))
	for range 5 {
		r.Shuffle(len(batches), func(i, j int) { batches[i], batches[j] = batches[j], batches[i] })
		if got, _, _, _ := seen(append(slices.Clone(batches), batches[:9]...)); !slices.Equal(got, want) {
			t.Fatal("what counts depends on the order in which batches come")
		}
	}
}
