package sim

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A vehicle drives over the line and hides. Eight minutes later a weapon fires from there. By then its radar plots have
// left the search's period, and all nodes have restarted. Would catch nodes that forget the intruder, and accuse the
// party that holds the ground.
func TestIntruderIsRemembered(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Nations: 4})
		w.StartAll()
		w.Ready()
		rehearsal, err := w.Scenario.Play(w.Net.Nations())
		if err != nil {
			t.Fatal(err)
		}
		shot, inward := rehearsal.Truth[0], 1.0
		if shot.Party == "B" {
			inward = -1
		}
		const steps, stride = 60, 75 // the vehicle moves stride metres every two seconds
		begin := treaty.TimeOf(time.Now())
		for _, seat := range w.seats[:2] {
			var plots []scenario.Timed
			for i := range steps {
				at := begin.Add(time.Duration(2*i+1) * time.Second)
				plots = append(plots, scenario.Timed{At: at, Detection: treaty.Detection{
					Sensor: "radar:1", Modality: treaty.ModalityRadar, Mode: treaty.ModeSimulated,
					Time: treaty.TimeQuantity{Value: at, SigmaNs: 1e7}, TimeSource: treaty.TimeGNSS,
					Pose: treaty.Pose{Position: shot.Position, SigmaMm: 3000}, Class: treaty.ClassVehicle,
					Confidence: 900_000, Trust: treaty.TrustChannel, Location: &treaty.Location{
						Position:   ground.Shifted(shot.Position, 0, -inward*stride*float64(steps-1-i), 0),
						Covariance: treaty.Covariance{EE: 25e6, NN: 25e6},
					},
				}})
			}
			w.playing.Go(func() { w.sensors(seat, plots) })
		}
		w.playing.Wait()
		time.Sleep(8 * time.Minute)
		w.Stop(0, 1, 2, 3)
		w.StartAll()
		w.Ready()
		w.Play()
		w.playing.Wait()
		w.Wait("a verdict", 5*time.Minute, func() bool { return len(w.Verdicts(0)) > 0 })
		for _, v := range w.Verdicts(0) {
			if v.Verdict.Outcome != treaty.Inconclusive || !slices.Contains(v.Verdict.Reasons, treaty.ReasonContestedGround) {
				t.Error(v.Verdict.Summary)
			}
		}
		w.Settle(3 * time.Minute)
		w.End()
	})
}
