package search

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// farEastM is the distance from the origin of a worldtest.World to the far stretch of worldtest.TwoStretches.
const farEastM = 300_000

func twoStretches() *treaty.Network { return treatytest.NewWith(13, worldtest.TwoStretches).Net }

// batchesOf returns the detections of a world as the nations seal them, in the order of their windows.
func batchesOf(net *treaty.Network, w *worldtest.World) (all []Batch) {
	byID := map[treaty.Hash]*treaty.Batch{}
	for _, e := range w.Evidence {
		window := treaty.WindowOf(e.Detection.Time.Value, net.Accord.Policy.Window())
		id := treaty.HashOf(fmt.Append(nil, e.Nation, window))
		if byID[id] == nil {
			byID[id] = &treaty.Batch{Nation: e.Nation, Window: window}
			all = append(all, Batch{byID[id], id, true})
		}
		byID[id].Detections = append(byID[id].Detections, *e.Detection)
	}
	slices.SortStableFunc(all, func(a, b Batch) int { return cmp.Compare(a.Window, b.Window) })
	return all
}

// Would catch one share of sounds for the whole line. Noise in one stretch then hides the nation's sounds in all others.
func TestNoiseHidesNoGunInAnotherStretch(t *testing.T) {
	const rounds = 5
	net := twoStretches()
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	w := worldtest.New(3, 3, 18, 9_000, 3_500)
	w.Weather(12_000)
	for i := range rounds {
		w.Shoot(-700, 2_400, float64(23+20*i), worldtest.Howitzer, nil)
	}
	for span := range rounds + 2 {
		for i := range floodArrivals/net.F + 10 {
			d := shotAt("noisy", w.Start.Add(time.Duration(span)*shareSpan+time.Duration(i)*time.Millisecond))
			d.Pose.Position = w.Frame.Position(ground.Vec{farEastM, 0, 0})
			w.Add(treatytest.Names[0], &d)
		}
	}
	findings, dropped := Replay(net, judge, slices.Values(batchesOf(net, w)), new(treaty.LedgerFacts))
	breaches := slices.DeleteFunc(findings, func(a treaty.Assessment) bool { return a.Finding != treaty.Breach })
	if len(breaches) != rounds {
		t.Errorf("%d of %d rounds are breaches", len(breaches), rounds)
	}
	if len(dropped) != 10*(rounds+2) {
		t.Errorf("%d sounds were dropped, want only the %d of the noisy stretch's excess", len(dropped), 10*(rounds+2))
	}
}

// Would catch a kind of measurement that has one share for the whole line, and a nation that gains shares by inventing
// sensors in stretches that it does not watch.
func TestEachWatchedStretchHasItsShares(t *testing.T) {
	net, frame := twoStretches(), worldtest.New(1, 1, 0, 0, 0).Frame
	at := treatytest.Founded.Add(time.Hour)
	for name, change := range map[string]func(*treaty.Detection){
		"sounds": func(*treaty.Detection) {},
		"sightings": func(d *treaty.Detection) {
			d.Arrival, d.Class, d.Location = nil, treaty.ClassTank, new(treaty.Location)
		},
		"plots":  func(d *treaty.Detection) { d.Arrival, d.Class, d.Location = nil, treaty.ClassUAV, new(treaty.Location) },
		"others": func(d *treaty.Detection) { d.Modality = treaty.ModalitySeismic },
	} {
		counted := func(nation int, eastM ...float64) int {
			b := &treaty.Batch{Nation: treatytest.Names[nation], Window: treaty.WindowOf(at, net.Accord.Policy.Window())}
			for _, x := range eastM {
				for range floodArrivals {
					d := shotAt(fmt.Sprint(x), at)
					change(&d)
					d.Pose.Position = frame.Position(ground.Vec{x, 0, 0})
					b.Detections = append(b.Detections, d)
				}
			}
			return len(b.Detections) - uncounted(newEvidenceBuffer(net), treaty.Hash{1}, b)
		}
		share := counted(0, 0)
		if share == floodArrivals || counted(0, 0, farEastM) != 2*share || counted(0, 0, 20_000) != share {
			t.Errorf("%s: a watcher of two stretches must have one share of %d in each", name, share)
		}
		if got := counted(12, 0, farEastM/2, farEastM); got != share {
			t.Errorf("%s: %d count from a nation that watches nothing, want one share of %d", name, got, share)
		}
	}
}
