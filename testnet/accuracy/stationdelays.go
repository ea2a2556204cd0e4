package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/sensorio/blast"
	"truceline/sensorio/waveform"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// quarry is a calibration site with seismic stations 10 to 200 km away. The wave speed on each path differs from the
// accord's by up to 4 %, half of which is common to all paths. The ground below each station adds a delay.
type quarry struct {
	r        *rand.Rand
	at       place
	stations []station
}

// station is a seismic station, with the wave speeds on its path and its local delays.
type station struct {
	at           place
	p, s         float64 // speeds of the P and S waves in m/s
	lateP, lateS float64 // true delays of the P and S waves in seconds
	learnt       waveform.Delays
}

func newQuarry(seed uint64) *quarry {
	q := &quarry{r: rand.New(rand.NewPCG(seed, 29))}
	q.at = place{(q.r.Float64() - 0.5) * 20_000, (q.r.Float64() - 0.5) * 20_000}
	either := func(part float64) float64 { return part * (2*q.r.Float64() - 1) }
	region, ratio := either(0.02), 1.733*(1+0.015*q.r.NormFloat64())
	for range 6 + q.r.IntN(7) {
		far, az := 10_000*math.Pow(20, q.r.Float64()), 2*math.Pi*q.r.Float64()
		p, below := 6500*(1+region+either(0.02)), 0.15+0.15*math.Abs(q.r.NormFloat64())
		q.stations = append(q.stations, station{
			at: place{q.at.e + far*math.Sin(az), q.at.n + far*math.Cos(az)}, p: p, s: p / ratio, lateP: below,
			lateS: 1.8 * below,
		})
	}
	return q
}

// explode returns the stations' reports of an explosion at the given place.
func (q *quarry) explode(from place) *tremor {
	t := &tremor{r: q.r, from: from, next: map[treaty.Nation]uint32{}}
	for _, s := range q.stations {
		t.stations = append(t.stations, s.at)
	}
	for i, s := range q.stations {
		far := apart(from, s.at)
		heard := 1 / (1 + math.Pow(far/150_000, 4))
		if q.r.Float64() < heard {
			t.onset(i, tremorAt+far/s.p+s.lateP, 0.03+0.15*far/200_000)
		}
		if q.r.Float64() < 0.8*heard {
			t.onset(i, tremorAt+far/s.s+s.lateS+0.1*q.r.ExpFloat64(), 0.1+0.3*far/200_000)
		}
		for at := q.r.ExpFloat64() * 360; at < 2*tremorAt; at += q.r.ExpFloat64() * 360 {
			t.onset(i, at, 0.1)
		}
	}
	slices.SortFunc(t.ev, func(a, b attribution.Evidence) int {
		return cmp.Compare(a.Detection.Time.Value, b.Detection.Time.Value)
	})
	return t
}

// learn estimates the stations' delays from a blast at the quarry, whose position and time are known.
func (q *quarry) learn(rock blast.Rock) {
	t := q.explode(q.at)
	for i := range q.stations {
		var onsets []blast.Onset
		for _, e := range t.ev {
			if e.Detection.Sensor == stationName(i) {
				onsets = append(onsets, blast.Onset{
					Time:  e.Detection.Time.Value,
					Sigma: time.Duration(e.Detection.Time.SigmaNs),
				})
			}
		}
		b := blast.Blast{Time: sceneStart.Add(tremorAt * 1e9), Sigma: 5 * time.Millisecond, FarM: apart(q.at,
			q.stations[i].at)}
		q.stations[i].learnt, _ = rock.Delays(b, onsets) // a station that missed the blast gets no correction
	}
}

// correct returns a copy of ev in which some of the seven nations have corrected their arrival times for their
// stations' estimated delays. `nations` is how many have done so, starting with the first.
func (q *quarry) correct(ev []attribution.Evidence, nations int) []attribution.Evidence {
	ev = slices.Clone(ev)
	for i := range q.stations {
		if i%7 >= nations {
			continue
		}
		before := treaty.Time(0)
		for k := range ev {
			if ev[k].Detection.Sensor != stationName(i) {
				continue
			}
			d := *ev[k].Detection
			raw := d.Time.Value
			q.stations[i].learnt.Correct(&d, before)
			ev[k].Detection, before = &d, raw
		}
	}
	return ev
}

// aroundQuarry is the largest distance of a test explosion from the calibration blast, in metres.
const aroundQuarry = 8000

// knownBlast measures how much one calibration blast improves the location of later explosions near it.
func knownBlast(ctx context.Context, r *run) ([]Row, error) {
	j, err := judgeFor(7)
	if err != nil {
		return nil, err
	}
	rock := blast.RockOf(treatytest.Accord(7, nil).Policy)
	total := r.scaled(1000)
	know := [...]int{0, 4, 7}          // numbers of nations that apply the delays
	var off, size [len(know)][]float64 // position errors in km; areas of the 95 % ellipses in km²
	var in [len(know)]int
	for seed := range total {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(seed, total)
		q := newQuarry(r.seed(9000 + seed))
		q.learn(rock)
		away, az := aroundQuarry*math.Sqrt(q.r.Float64()), 2*math.Pi*q.r.Float64()
		t := q.explode(place{q.at.e + away*math.Sin(az), q.at.n + away*math.Cos(az)})
		for k, nations := range know {
			e := t.found(j.Associate(q.correct(t.ev, nations)))
			if e == nil {
				continue
			}
			at := placeOf(e.Position)
			off[k], size[k] = append(off[k], apart(at, t.from)/1000), append(size[k], regionKm2(e))
			if mahalanobis(e, at.e-t.from.e, at.n-t.from.n) < chi2at95 {
				in[k]++
			}
		}
	}
	held := with(share(in[2], len(off[2])), "their 95 % regions that contain the true position").atLeast(90)
	held.Note = fmt.Sprintf(
		"without the delays %.1f %%; half of the regions are smaller than %.0f km², without the delays than %.0f km²",
		share(in[0], len(off[0])).Value, median(size[2]), median(size[0]))
	return []Row{
		Row{
			What:  "median error within 8 km of a known blast, with all station delays",
			Value: median(off[2]), Unit: " km", N: len(off[2]),
			Note: fmt.Sprintf("without the delays %.2f km, with those of four of seven nations %.2f km",
				median(off[0]), median(off[1])),
		}.reported(),
		held,
	}, nil
}

// regionKm2 returns the area of an event's 95 % confidence ellipse.
func regionKm2(e *attribution.Event) float64 {
	ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
	return math.Pi * chi2at95 * math.Sqrt(ee*nn-en*en) / 1e6
}
