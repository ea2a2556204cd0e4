package search

import (
	"runtime"
	"slices"
	"testing"
	"time"
	"weak"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a detection that keeps its whole batch in memory, whatever the nation's quota.
func TestBackfillReleasesItsBatches(t *testing.T) {
	net, from := treatytest.New(4).Net, treatytest.Founded.Add(time.Hour)
	var unused []weak.Pointer[treaty.Detection]
	sealedAfter := func(k treaty.Nation, delay time.Duration) []Batch {
		b := &treaty.Batch{
			Nation: k, Window: treaty.WindowOf(from.Add(delay), net.Accord.Policy.Window()),
			Detections: []treaty.Detection{shotAt("a", from), shotAt("b", from.Add(30*time.Minute))},
		}
		unused = append(unused, weak.Make(&b.Detections[1]))
		return []Batch{{Batch: b, Seal: treaty.HashOf([]byte(k))}}
	}
	s, _ := NewStore(net).Backfill(from, from.Add(time.Minute), 1<<40).Load(
		slices.Values(sealedAfter("AUT", time.Second)), slices.Values(sealedAfter("BEL", time.Hour)))
	runtime.GC()
	for i, d := range unused {
		if d.Value() != nil {
			t.Errorf("batch %d is still in memory", i)
		}
	}
	if len(s.Evidence) != 2 {
		t.Errorf("the evidence is %v, want one detection of each batch", s.Evidence)
	}
	runtime.KeepAlive(s)
}

// The store keeps only a sensor's last two statuses. Would catch a search after a long outage that uses their weather
// and health, although the batches hold the statuses of the period.
func TestBackfillUsesStatusesOfItsPeriod(t *testing.T) {
	net, from := treatytest.New(4).Net, treatytest.Founded.Add(time.Hour)
	store := NewStore(net)
	var batches []Batch
	for _, report := range []struct {
		sensor string
		minute time.Duration
	}{
		{"rare", -30},
		{"dead", -20},
		{"frequent", -1},
		{"frequent", 1},
		{"frequent", 3},
		{"frequent", 5},
		{"new", 5},
		{"rare", 10},
		{"frequent", 15},
		{"frequent", 17},
		{"rare", 20},
	} {
		d := shotAt(report.sensor, from.Add(report.minute*time.Minute))
		d.Arrival, d.Status = nil, &treaty.SensorStatus{}
		b := Batch{Seal: d.ID(), Batch: &treaty.Batch{
			Nation: "AUT", Window: treaty.WindowOf(d.Time.Value, store.buffer.length), Detections: []treaty.Detection{d},
		}}
		store.buffer.add(b)
		batches = append(batches, b)
	}
	backfill := store.Backfill(from, from.Add(time.Minute), allWindows)
	batches = slices.DeleteFunc(batches, func(b Batch) bool {
		return b.Window < backfill.First || b.Window > backfill.Last
	})
	s, _ := backfill.Load(slices.Values(batches), slices.Values([]Batch{}))
	var got []float64
	for _, e := range s.Evidence {
		got = append(got, e.Detection.Time.Value.Sub(from).Minutes())
	}
	if want := []float64{-20, 1, 10}; !slices.Equal(got, want) {
		t.Errorf("the statuses are those of minutes %v, want %v", got, want)
	}
}

// Would catch backfills that each hold a copy of the same minutes of evidence, or that confuse two nations' detections.
func TestBackfillsShareDetections(t *testing.T) {
	net, at := treatytest.New(4).Net, treatytest.Founded.Add(time.Hour)
	load := func(from treaty.Time, retained []attribution.Evidence, nations ...treaty.Nation) []attribution.Evidence {
		var batches []Batch
		for i, k := range nations {
			batches = append(batches, Batch{Seal: treaty.HashOf([]byte(k)), Batch: &treaty.Batch{
				Nation: k, Window: treaty.WindowOf(at, net.Accord.Policy.Window()),
				Detections: []treaty.Detection{shotAt("a", at+treaty.Time(i))},
			}})
		}
		b := NewStore(net).Backfill(from, from.Add(time.Minute), allWindows)
		b.Retained = append(b.Retained, retained)
		s, _ := b.Load(slices.Values(batches), slices.Values([]Batch{}))
		return s.Evidence
	}
	first := load(at, nil, "AUT")
	second := load(at.Add(time.Minute), first, "AUT", "BEL")
	if len(second) != 2 || second[0].Detection != first[0].Detection || second[1].Detection.Time.Value != at+1 {
		t.Errorf("the second backfill has %v, want the detection of %v and one of BEL", second, first)
	}
}

// Would catch a backfill with less evidence than a live search, in which a barrage makes the sensors seem noisier.
func TestBackfillIsAsDeepAsLiveSearch(t *testing.T) {
	net, from := treatytest.New(4).Net, treatytest.Founded.Add(time.Hour)
	for _, period := range []time.Duration{10 * time.Second, time.Minute} {
		b := NewStore(net).Backfill(from, from.Add(period), allWindows)
		var batches []Batch
		for w := b.First; w <= b.Last; w++ {
			d := shotAt("a", w.End(net.Accord.Policy.Window()))
			batch := &treaty.Batch{Nation: "AUT", Window: w, Detections: []treaty.Detection{d}}
			batches = append(batches, Batch{Batch: batch, Seal: d.ID()})
		}
		s, _ := b.Load(slices.Values(batches), slices.Values([]Batch{}))
		first, last := s.Evidence[0].Detection, s.Evidence[len(s.Evidence)-1].Detection
		if depth := last.Time.Value.Sub(first.Time.Value); depth != EvidenceDepth {
			t.Errorf("a backfill of %s has %s of evidence, want %s", period, depth, EvidenceDepth)
		}
	}
}
