package accuracy

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// rifleHeard is the typical detection range of a rifle shot, in metres.
const rifleHeard = 2500

// bestLie returns the most plausible false position for a shot that was really fired at `from`: the position beyond the
// line that best fits the arrival times at the honest microphones.
//
// `ears` holds the positions of those microphones. `across` is the vector from the shot to its mirror image across the
// line. `later` is the shift of the firing time, in seconds, that goes with the false position.
func bestLie(ears []treaty.Position, from treaty.Position, across [2]float64) (at treaty.Position, later float64) {
	wide, least := math.Hypot(across[0], across[1]), math.Inf(1)
	e, n := across[0]/wide, across[1]/wide
	for over := wide/2 + 60; over < wide/2+2000; over += 60 {
		for along := -2000.0; along <= 2000; along += 60 {
			p := attribution.Shifted(from, over*e-along*n, over*n+along*e, 0)
			sum, squares := 0.0, 0.0
			for _, x := range ears {
				d := (distance(x, from) - distance(x, p)) / 340
				sum, squares = sum+d, squares+d*d
			}
			k := float64(len(ears))
			if off := squares - sum*sum/k; off < least {
				at, later, least = p, sum/k, off
			}
		}
	}
	return at, later
}

// overLine makes the given number of nations lie, starting with the first. For each true shot, their microphones report
// a shot at the false position that bestLie chooses, instead of what they heard.
func (n *night) overLine(s *scenario.Scenario, liars int) error {
	rng := rand.New(rand.NewPCG(s.Seed, 43))
	mirror, err := nightOf(s.OtherSide(), len(n.net.Nations()))
	if err != nil {
		return err
	}
	image := map[string]treaty.Position{}
	for _, e := range mirror.truth {
		image[e.ID] = e.Position
	}
	honest, own := map[treaty.SensorID]treaty.Position{}, map[treaty.SensorID]int{}
	var kept []attribution.Evidence
	for i, e := range n.ev {
		d := e.Detection
		lies := n.net.Index(e.Nation) < liars
		switch {
		case d.Modality != treaty.ModalityAcoustic:
		case lies:
			own[d.Sensor] = i
		default:
			honest[d.Sensor] = d.Pose.Position
		}
		if !lies || d.Arrival == nil {
			kept = append(kept, e)
		}
	}
	next := uint32(1 << 20)
	for i := range n.truth {
		e := &n.truth[i]
		var ears []treaty.Position
		for _, id := range slices.Sorted(maps.Keys(honest)) {
			if distance(honest[id], e.Position) < rifleHeard {
				ears = append(ears, honest[id])
			}
		}
		if len(ears) == 0 {
			continue
		}
		east, north := apartEN(image[e.ID], e.Position)
		at, later := bestLie(ears, e.Position, [2]float64{east, north})
		for _, id := range slices.Sorted(maps.Keys(own)) {
			like := n.ev[own[id]]
			d := *like.Detection
			far := distance(d.Pose.Position, at)
			if far > rifleHeard {
				continue
			}
			d.Status, d.Gap, d.Class, d.Confidence = nil, nil, treaty.ClassShot, 900_000
			d.Time.Value = e.Time.Add(time.Duration((later + far/340 + 0.01*rng.NormFloat64()) * 1e9))
			d.Time.SigmaNs = 20_000_000
			level := 158 - 20*math.Log10(far) - far/150 // dB
			d.Arrival = &treaty.Arrival{
				Phase: treaty.PhaseMuzzleBlast, SNRmB: 2500, AmplitudeMB: int64(100 * level), PeriodUs: 2200,
			}
			like.Detection = &d
			like.Ref.Index = next
			next++
			kept = append(kept, like)
		}
	}
	n.ev = kept
	return nil
}
