package plot

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Movement is a brief act that one camera or radar of each watcher tracks. So little evidence is cheap, so the real
// judge assesses it even in a modelled plot. It happens at an end of the line, away from all other acts, and has no
// event in Plot.Truth.
type Movement struct {
	movementKind
	Party    treaty.Party
	At       treaty.Time
	Watchers []treaty.Nation
	place    treaty.Position // on the line; Plot.Stage sets it
}

type movementKind struct {
	Name string
	// A Provable movement must get a BREACH, and a Permitted one none. The others resemble acts of the opponent.
	Provable, Permitted bool
	legs                []leg
}

// leg is a straight part of a track. Its distances from the line are positive on the acting party's side.
type leg struct {
	class               treaty.EventClass
	markings            markings
	fromM, toM, heightM float64
	after, lasts        time.Duration
}

type markings int

const (
	unmarked markings = iota
	trueMarkings
	falseMarkings
)

// TrackedFor is the longest duration of a leg.
const TrackedFor = 24 * time.Second

const glimpse = 8 * time.Second

var parkedTank = movementKind{Name: "a marked tank parks", Provable: true, legs: []leg{
	{class: treaty.ClassTank, markings: trueMarkings, fromM: 2000, toM: 2000, lasts: glimpse},
}}

var movementKinds = []movementKind{
	{Name: "a marked vehicle crosses the line", Provable: true, legs: []leg{
		{class: treaty.ClassVehicle, markings: trueMarkings, fromM: 220, toM: -330, lasts: TrackedFor},
	}},
	{Name: "a drone flies home", legs: []leg{
		{class: treaty.ClassUAV, fromM: -600, toM: 600, heightM: 400, lasts: TrackedFor},
	}},
	{Name: "an unmarked tank crosses the line and parks", legs: []leg{
		{class: treaty.ClassTank, fromM: 180, toM: -290, lasts: TrackedFor},
		{class: treaty.ClassTank, fromM: -450, toM: -450, after: 50 * time.Second, lasts: glimpse},
	}},
	{Name: "a drone with false markings", legs: []leg{
		{class: treaty.ClassUAV, markings: falseMarkings, fromM: 700, toM: 500, heightM: 90, lasts: glimpse},
	}},
	{Name: "an unmarked vehicle drives home", legs: []leg{
		{class: treaty.ClassVehicle, fromM: -220, toM: 330, lasts: TrackedFor},
	}},
	{Name: "an interceptor meets a drone beyond the line", Permitted: true, legs: []leg{
		{class: treaty.ClassUAV, fromM: -3000, toM: -1800, heightM: 900, lasts: TrackedFor},
		{class: treaty.ClassMissile, fromM: 3000, toM: -1800, heightM: 900, after: glimpse, lasts: TrackedFor - glimpse},
	}},
	{Name: "a missile crosses the line", Provable: true, legs: []leg{
		{class: treaty.ClassMissile, fromM: 2400, toM: -2400, heightM: 400, lasts: 2 * glimpse},
	}},
	{Name: "an aircraft flies home", legs: []leg{
		{class: treaty.ClassAircraft, fromM: -2000, toM: 2000, heightM: 1500, lasts: 2 * glimpse},
	}},
}

func (m *Movement) String() string { return fmt.Sprintf("%s: %s", m.Party, m.Name) }

// MovementAt returns the movement that a verdict at the given place is about, or nil.
func (p *Plot) MovementAt(place treaty.Position) *Movement {
	for _, m := range p.Movements {
		abeam := place // its tracks run north or south
		if abeam.LatE7 = m.place.LatE7; wgs84.Apart(abeam, m.place) < 500 && wgs84.Apart(place, abeam) < 4000 {
			return m
		}
	}
	return nil
}

// drawMovements draws a movement at each end of the line, under the first accord. A plot with a column has none,
// because the clauses against them would apply to each of its tanks.
func (d *drawer) drawMovements() {
	if !d.Modelled || d.Attack != nil {
		return
	}
	d.land.Terms.NoCrossing, d.land.Terms.NoTanks, d.land.Terms.NoFlightKm = true, true, 1
	at, oneAccord := d.QuietUntil.Add(2*time.Second), len(d.Accords) == 1
	if oneAccord {
		at = at.Add(d.variants.between(0, 30*time.Second))
	}
	kinds := []movementKind{movementKinds[d.Seed%uint64(len(movementKinds))], pick(d.variants, movementKinds...)}
	// A tank that is seen again is the same act only within one accord's horizon.
	if later := d.busyUntil.Sub(at); oneAccord && !d.Prunes() && later > time.Minute {
		again := parkedTank.legs[0]
		again.after = later
		kinds[1] = parkedTank
		kinds[1].legs = []leg{parkedTank.legs[0], again}
	}
	for i, sector := range []scenario.Sector{d.land.Sectors[0], d.land.Sectors[len(d.land.Sectors)-1]} {
		watchers := slices.DeleteFunc(slices.Clone(d.Nations), func(k treaty.Nation) bool {
			return !d.watches(k, sector)
		})
		d.Movements = append(d.Movements, &Movement{
			movementKind: kinds[i], Party: pick[treaty.Party](d.variants, "A", "B"), At: at, Watchers: watchers,
		})
	}
}

// stageMovements adds the watchers' plots of all movements to the reports.
func (p *Plot) stageMovements() {
	const fromEndM = 2000
	line, rng := slices.Clone(p.Accords[0].Net.Accord.Lines[0].Vertices), rand.New(rand.NewPCG(p.Seed, 46))
	for i, m := range p.Movements {
		share := fromEndM / wgs84.Apart(line[0], line[1])
		m.place = line[0]
		m.place.LatE7 += int64(share * float64(line[1].LatE7-line[0].LatE7))
		m.place.LonE7 += int64(share * float64(line[1].LonE7-line[0].LonE7))
		slices.Reverse(line)
		for _, k := range m.Watchers {
			for _, l := range m.legs {
				p.track(k, i, l, rng)
			}
		}
	}
}

// track has a nation plot one leg of the i-th movement. A liar reads the opponent's markings on everything.
func (p *Plot) track(k treaty.Nation, i int, l leg, rng *rand.Rand) {
	const every, sigmaM = 2 * time.Second, 5
	m := p.Movements[i]
	north, mastM := map[treaty.Party]float64{"A": 1, "B": -1}[m.Party], 500+100*float64(slices.Index(m.Watchers, k))
	d := treaty.Detection{
		Modality: treaty.ModalityCamera, Mode: treaty.ModeSimulated, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: ground.Shifted(m.place, mastM, 600*north, 0), SigmaMm: 3000},
		Class: l.class, Confidence: 900_000, Trust: treaty.TrustChannel,
	}
	switch {
	case l.heightM > 100:
		d.Modality = treaty.ModalityRadar
	case l.markings == falseMarkings || slices.Contains(p.Liars, k):
		d.Owner = Other(m.Party)
	case l.markings == trueMarkings:
		d.Owner = m.Party
	}
	d.Sensor = treaty.SensorID(fmt.Sprintf("mast:%s%d", k, i))
	for t := time.Duration(rng.IntN(1000)) * time.Millisecond; t <= l.lasts; t += every {
		offM := l.fromM + (l.toM-l.fromM)*float64(t)/float64(l.lasts) + sigmaM*rng.NormFloat64()
		d.NativeID = fmt.Sprint("plot ", len(p.Reports[k]))
		d.Time = treaty.TimeQuantity{Value: m.At.Add(l.after + t), SigmaNs: 1e6}
		d.Time.Value -= d.Time.Value % treaty.Time(time.Microsecond)
		d.Location = &treaty.Location{
			Position:   ground.Shifted(m.place, sigmaM*rng.NormFloat64(), north*offM, l.heightM),
			Covariance: treaty.Covariance{EE: sigmaM * sigmaM * 1e6, NN: sigmaM * sigmaM * 1e6},
		}
		p.Reports[k] = append(p.Reports[k], scenario.Timed{At: d.Time.Value.Add(300 * time.Millisecond), Detection: d})
	}
}
