package accuracy

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// tremor is an explosion with the reports of seven nations' seismic stations, which surround it or lie to one side.
// Wave speeds differ from the accord's with a sigma of 4 %, and sediments below each station add a delay. S waves are
// often missed, or detected late in the tail of the P wave. The stations label every onset as a P wave, and have ten
// false triggers an hour.
type tremor struct {
	r        *rand.Rand
	ev       []attribution.Evidence
	from     place
	stations []place
	next     map[treaty.Nation]uint32
}

// tremorAt is the time of the explosion, in seconds from the scene's start.
const tremorAt = 600.0

func newTremor(seed uint64) *tremor {
	t := &tremor{r: rand.New(rand.NewPCG(seed, 23)), next: map[treaty.Nation]uint32{}}
	t.from = place{(t.r.Float64() - 0.5) * 20_000, (t.r.Float64() - 0.5) * 20_000}
	wide := 2 * math.Pi // angular width of the sector that contains the stations
	if t.r.IntN(2) == 0 {
		wide = 2 * math.Pi / 3
	}
	turn := 2 * math.Pi * t.r.Float64()
	for range 6 + t.r.IntN(7) {
		far, az := 10_000*math.Pow(20, t.r.Float64()), turn+wide*t.r.Float64()
		t.stations = append(t.stations, place{t.from.e + far*math.Sin(az), t.from.n + far*math.Cos(az)})
	}
	p := 6500 * (1 + 0.04*max(-2, min(2, t.r.NormFloat64())))
	s := p / (1.733 * (1 + 0.015*t.r.NormFloat64()))
	for i, q := range t.stations {
		far := apart(t.from, q)
		below := 0.15 + 0.15*math.Abs(t.r.NormFloat64()) // the station's local delay in seconds
		heard := 1 / (1 + math.Pow(far/150_000, 4))
		if t.r.Float64() < heard {
			t.onset(i, tremorAt+far/p+below, 0.03+0.15*far/200_000)
		}
		if t.r.Float64() < 0.8*heard {
			t.onset(i, tremorAt+far/s+1.8*below+0.1*t.r.ExpFloat64(), 0.1+0.3*far/200_000)
		}
		for at := t.r.ExpFloat64() * 360; at < 2*tremorAt; at += t.r.ExpFloat64() * 360 {
			t.onset(i, at, 0.1)
		}
	}
	return t
}

// onset adds station i's detection of a wave at the given time, with a normal error of sigma seconds.
func (t *tremor) onset(i int, at, sigma float64) {
	k := treatytest.Names[i%7]
	t.ev = append(t.ev, attribution.Evidence{
		Ref: treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: t.next[k]}, Nation: k, Independent: true,
		Detection: &treaty.Detection{
			Sensor: stationName(i), Modality: treaty.ModalitySeismic, Mode: treaty.ModeSimulated,
			Time: treaty.TimeQuantity{
				Value:   sceneStart.Add(time.Duration((at + sigma*t.r.NormFloat64()) * 1e9)),
				SigmaNs: int64(sigma * 1e9),
			},
			TimeSource: treaty.TimeGNSS, Pose: treaty.Pose{Position: t.stations[i].position(), SigmaMm: 3000},
			Class: treaty.ClassUndetermined, Confidence: 800_000, Trust: treaty.TrustChannel,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseP},
		},
	})
	t.next[k]++
}

func stationName(i int) treaty.SensorID { return treaty.SensorID(fmt.Sprintf("seismic:%d", i)) }

// found returns the best-scored event within 15 s of the explosion, or nil if there is none.
func (t *tremor) found(es []attribution.Event) (e *attribution.Event) {
	for i := range es {
		if dt := es[i].Time.Sub(sceneStart).Seconds() - tremorAt; math.Abs(dt) < 15 && (e == nil || es[i].Score > e.Score) {
			e = &es[i]
		}
	}
	return e
}

// seismic measures how well seismic stations alone locate explosions at 10 to 200 km, and checks that no finding rests
// on their data alone.
func seismic(ctx context.Context, r *run) ([]Row, error) {
	j, err := judgeFor(7)
	if err != nil {
		return nil, err
	}
	// The seeds start at 5000, because the solver's allowance for an error common to all stations was tuned on lower
	// seeds.
	total := r.scaled(1000)
	found, in, more, decided := 0, 0, 0, 0
	var off, nees []float64
	for seed := range total {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(seed, total)
		t := newTremor(r.seed(5000 + seed))
		es := j.Associate(t.ev)
		for i := range es {
			if a := j.Assess(t.ev, es[i]); a.Finding != treaty.Inconclusive {
				decided++
			}
		}
		e := t.found(es)
		if e == nil {
			more += len(es)
			continue
		}
		found++
		more += len(es) - 1
		q := placeOf(e.Position)
		d := mahalanobis(e, q.e-t.from.e, q.n-t.from.n)
		off, nees = append(off, math.Hypot(q.e-t.from.e, q.n-t.from.n)/1000), append(nees, d)
		if d < chi2at95 {
			in++
		}
	}
	located := with(share(found, total),
		"explosions at 10 to 200 km that 6 to 12 seismic stations locate without other sensors").reported()
	located.Note = fmt.Sprintf("false events: %d; median error %.1f km, median NEES %.2f (1.39 is calibrated)",
		more, median(off), median(nees))
	known, err := knownBlast(ctx, r)
	return append([]Row{
		located,
		with(share(in, found), "their 95 % regions that contain the true position").atLeast(90),
		with(share(decided, total), "findings that rest on seismic data alone").atMost(0),
	}, known...), err
}
