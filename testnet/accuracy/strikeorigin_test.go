package accuracy

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// originScene returns 8 km of line with sensors to a depth of 7 km, and a route from A's ground to depthM
// beyond the line.
func originScene(depthM float64) (*airScene, route) {
	s := newAirScene(1, 8, time.Minute)
	s.listen()
	s.Sensors.FastRadars, s.Noise.FalsePerHour = false, 0
	s.Sensors.Rear = scenario.RearSensors{Acoustic: 32, AirRadars: 48, DepthKm: [2]float64{1, 7}}
	return s, route{{AlongKm: 4, OffM: -1000, HeightM: 120}, {AlongKm: 4, OffM: depthM, HeightM: 120}}
}

// wantAccused checks that a scene has a strike, and whether A is accused of it.
func wantAccused(t *testing.T, n *night, want bool) {
	t.Helper()
	if got := story(n); !strings.Contains(got, "strike") || strings.Contains(got, "BREACH A presumed") != want {
		t.Errorf("A is to be accused: %t; the verdicts are %s", want, got)
	}
}

func (s *airScene) mustPlayWithLiar(t *testing.T, lie *scenario.Scenario) *night {
	t.Helper()
	n, err := s.play(roster{4, 1}, lie)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// Would catch a judge that forgets a passage before its strike, and one that takes B's drone for A's.
func TestOriginOfStrike(t *testing.T) {
	t.Parallel()
	const speed, height, back = 25, 120, math.Pi
	// `circles` flies squares with sides of 20 s.
	circles := func(r route, sides int) route {
		for i := range sides {
			r = r.then(float64(i+1)*math.Pi/2, 20*speed, height)
		}
		return r
	}
	for _, c := range []struct {
		name    string
		accused bool
		depthM  float64
		draw    func(s *airScene, in route)
	}{
		{"6 km deep", true, 6000, func(s *airScene, in route) { s.fly("A", 0, speed, dive(in), true) }},
		{"after a search", true, 1500, func(s *airScene, in route) { s.fly("A", 0, speed, dive(circles(in, 10)), true) }},
		{"after crossing three times", true, 500, func(s *airScene, in route) {
			s.fly("A", 0, speed, dive(in.then(2.5, 1200, height).then(0, 2000, height)), true)
		}},
		{"a round trip", false, 1500, func(s *airScene, in route) {
			s.fly("B", 0, speed, dive(slices.Concat(in[1:].then(math.Pi/2, 400, height).then(back, 2500, height), in)),
				true)
		}},
		{"a round trip with a long wait", false, 1500, func(s *airScene, in route) {
			s.fly("B", 0, speed, dive(append(circles(in[1:].then(back, 2500, height), 28), in[1])), true)
		}},
		{"a start below a scout", false, 1500, func(s *airScene, in route) {
			times := s.fly("A", 0, speed, in.then(1.2, 2500, height), false)
			s.startAt(in.end(), times[1], 0, in)
		}},
		{"a start where a scout came down", false, 1500, func(s *airScene, in route) {
			times := s.fly("A", 0, speed, dive(in), false)
			s.startAt(in.end(), times[2]+6*time.Second, 0, in)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, in := originScene(c.depthM)
			c.draw(s, in)
			wantAccused(t, s.mustPlay(t, 4), c.accused)
		})
	}
}

// Two drones start together, and cross the line 2 km apart. Would catch a judge that joins both strikes to the first
// passage, which can account for only one.
func TestDronesFromOneSite(t *testing.T) {
	t.Parallel()
	s, in := originScene(1500)
	s.fly("A", 0, 25, dive(in), true)
	s.fly("A", 0, 25, dive(in[:1].then(1.2, 2000, 120).then(0, 2000, 120)), true)
	if got := story(s.mustPlay(t, 4)); strings.Count(got, "BREACH A presumed") != 2 {
		t.Errorf("A is to be accused twice; the verdicts are %s", got)
	}
}

// The liar reports that A's scout has flown on into B's blast, although it came down. Would catch a liar who
// bridges the gap.
func TestLiarJoinsNoDrones(t *testing.T) {
	t.Parallel()
	s, in := originScene(1500)
	times := s.fly("A", 0, 25, dive(in), false)
	lie := s.startAt(in.then(0, 300, 0).end(), times[2]+12*time.Second, 0, in)
	wantAccused(t, s.mustPlayWithLiar(t, lie), false)
	s.Scenario = lie
	wantAccused(t, s.mustPlay(t, 4), true)
}

// B's drone starts five seconds after A's scout came down, so each honest radar misses a scan. Would catch a judge that
// accepts the liar's own radars as the ones that missed none.
func TestLiarFillsNoMissedScan(t *testing.T) {
	t.Parallel()
	s, in := originScene(1500)
	times := s.fly("A", 0, 25, dive(in), false)
	lie := s.startAt(in.end(), times[2]+5*time.Second, 0, in)
	wantAccused(t, s.mustPlayWithLiar(t, lie), false)
}

// Would catch a liar who hides A's strike by reporting a round trip, or a second drone on its way.
func TestLiarCastsNoDoubtOnOrigin(t *testing.T) {
	t.Parallel()
	s, in := originScene(2000)
	lie := &airScene{s.with(), s.Rand, s.km}
	s.fly("A", 2*time.Minute, 25, dive(in), true)
	lie.fly("B", 0, 25, dive(slices.Concat(in[1:], in)), true)
	lie.fly("B", 3*time.Minute, 25, route{{AlongKm: 3.5, OffM: 1000, HeightM: 120}}.then(math.Pi/2, 2000, 120), false)
	wantAccused(t, s.mustPlayWithLiar(t, lie.Scenario), true)
}

// Would catch a judge that ignores a radio system's own positions, which the manual offers in place of radars.
func TestRadioPositionsFollowADrone(t *testing.T) {
	t.Parallel()
	s, in := originScene(6000)
	s.Sensors.Rear.AirRadars = 0
	times := s.fly("A", 0, 25, dive(in), true)
	n := s.mustPlay(t, 4)
	if got := story(n); strings.Contains(got, "BREACH") {
		t.Fatalf("the radars at the line suffice: %s", got)
	}
	const sigmaM, every = 60, 2 * time.Second
	passage, blast := n.truth[0], n.truth[1]
	east, north, _ := attribution.Offset(blast.Position, passage.Position)
	for k, nation := range n.net.Nations() {
		for at := times[0] + time.Duration(k)*every/4; at < times[2]; at += every {
			when := treaty.TimeOf(s.Start).Add(at)
			left := blast.Time.Sub(when).Seconds() / blast.Time.Sub(passage.Time).Seconds()
			fix := attribution.Shifted(blast.Position, east*left+sigmaM*s.NormFloat64(),
				north*left+sigmaM*s.NormFloat64(), 0)
			fix.HAEmm = 0
			d := &treaty.Detection{
				Sensor: "rf:1", Modality: treaty.ModalityPassiveRF, Mode: n.ev[0].Detection.Mode,
				Trust: treaty.TrustChannel,
				Time:  treaty.TimeQuantity{Value: when, SigmaNs: 1e8}, Pose: treaty.Pose{Position: passage.Position},
				Class: treaty.ClassUAV, Confidence: 800_000,
				Location: &treaty.Location{
					Position: fix, Covariance: treaty.Covariance{EE: 1e6 * sigmaM * sigmaM, NN: 1e6 * sigmaM * sigmaM},
				},
			}
			ref := treaty.Ref{Seal: treaty.HashOf([]byte("radio")), Index: uint32(len(n.ev))}
			n.ev = append(n.ev, attribution.Evidence{Ref: ref, Nation: nation, Detection: d, Independent: true})
		}
	}
	wantAccused(t, n, true)
}
