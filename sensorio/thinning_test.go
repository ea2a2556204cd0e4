package sensorio

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// radarPlot returns plot i of a track that began at a time and is reported ten times a second.
func radarPlot(m treaty.Modality, began treaty.Time, i int) treaty.Detection {
	d := detection(i)
	d.Sensor, d.Modality, d.Class, d.Arrival = treaty.SensorID(m.String()), m, treaty.ClassUAV, nil
	d.Time.Value = began.Add(time.Duration(i) * 100 * time.Millisecond)
	at := treaty.Position{LatE7: 48e7 + int64(200*i), LonE7: 37e7, HAEmm: 300_000}
	if m == treaty.ModalityWeaponRadar {
		d.Class, at.LatE7 = treaty.ClassProjectile, 48e7+int64(3000*i)
	}
	d.Location = &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}}
	d.SetTrack("17")
	return d
}

// A radar reports a drone, and a weapon radar a round, for eight seconds. The node stops at some moment and starts
// again. Would catch a last plot or a round that was acknowledged and held, and is then lost, and one that is sealed
// twice because the stop came between its seal and the checkpoint.
func TestThinningAcrossRestart(t *testing.T) {
	fullset.InCI(t)
	const plots = 81
	for stop := 0; stop <= 150; stop += 3 { // tenths of a second
		for _, checkpointed := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				fs, s, began := vfs.NewMem(), &sealing{}, treaty.TimeOf(time.Now())
				play := func(from, until int) Stats {
					log := openLog(t, fs)
					defer log.Close()
					in := intake(t, log, s.hand, nil, PushSource("http"))
					if n := len(s.kept); n > 0 {
						if err := in.Sealed(s.kept[n-1]); err != nil {
							t.Fatal(err)
						}
					}
					h, _ := in.Handler("http")
					err := run(t, in, func() {
						for i := from; i < until; i++ {
							if i < plots {
								postPlots(t, h, radarPlot(treaty.ModalityRadar, began, i),
									radarPlot(treaty.ModalityWeaponRadar, began, i))
							}
							time.Sleep(100 * time.Millisecond)
							synctest.Wait()
							if i%20 == 0 {
								s.seal(t, in, 1000)
							}
						}
					})
					if err != nil {
						t.Fatal(err)
					}
					if !checkpointed && len(s.open) > 0 {
						s.kept = append(s.kept, s.open)
					}
					s.open = nil
					return in.Stats()
				}
				play(0, stop)
				stats := play(stop, 250)
				var kept []treaty.Time
				var rounds []*treaty.Trajectory
				for _, d := range slices.Concat(s.kept...) {
					if d.Trajectory != nil {
						rounds = append(rounds, d.Trajectory)
					} else {
						kept = append(kept, d.Time.Value)
					}
				}
				slices.Sort(kept)
				last := began.Add(8 * time.Second)
				if n := len(kept); n < 4 || n > 10 || len(slices.Compact(kept)) != n ||
					kept[0] != began || kept[n-1] != last {
					t.Errorf("stop at %d: sealed the plots of %v", stop, kept)
				}
				if len(rounds) != 1 || rounds[0].Points[0].Time != began || rounds[0].Points[15].Time != last {
					t.Errorf("stop at %d: sealed %d rounds, want one whole", stop, len(rounds))
				}
				if stats.Pending > 0 || stop == 0 && int(stats.Thinned) != plots-len(kept) {
					t.Errorf("stop at %d: %+v", stop, stats)
				}
			})
		}
	}
}

func postPlots(t *testing.T, h http.Handler, ds ...treaty.Detection) {
	t.Helper()
	var body []byte
	for _, d := range ds {
		body = append(append(body, line(t, d)...), '\n')
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/v1/detections", bytes.NewReader(body)))
	if w.Code != http.StatusOK {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
}
