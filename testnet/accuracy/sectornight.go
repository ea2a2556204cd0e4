package accuracy

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

const (
	sectorNations = 35
	// shotsPerNight is the number of shots on the whole line in four minutes: about a fifth of the peak wartime rate.
	shotsPerNight = 30
	nightLength   = 5 * time.Minute
	// outsidersPerSector is the number of nations that claim sensors in a sector which they do not watch. The number is
	// large enough to invent a breach in any stretch of the scenario, if the judge wrongly counted these nations as
	// watchers.
	outsidersPerSector = 7
)

// sectorNight is one night of the scenario "sectors", with its own weather, sensor sites and shots.
type sectorNight struct {
	*night
	scenario *scenario.Scenario
	rng      *rand.Rand
	// hostile holds the indexes of the nations that lie or withhold their detections.
	hostile []int
	// `invented` holds false shots, reported only by nations that do not watch the sector.
	invented []scenario.Event
}

// newSectorNight simulates one run of the scenario "sectors", in which the nations behave as c describes. `portion`,
// from 0 to 1, is the fraction of the line to use.
func newSectorNight(seed uint64, portion float64, c condition) (*sectorNight, error) {
	s, err := scenario.Builtin("sectors")
	if err != nil {
		return nil, err
	}
	n := &sectorNight{scenario: s, rng: rand.New(rand.NewPCG(seed, 57))}
	s.Noise.Gusts = int(time.Duration(s.Noise.Gusts) * nightLength / s.Duration)
	s.Seed, s.Duration = seed, nightLength
	shorten(s, portion)
	if c.thin {
		s.Sensors.Acoustic, s.Sensors.Holdover = s.Sensors.Acoustic/2, s.Sensors.Holdover/2
	}
	trial.DrawWeather(s, n.rng)
	s.Events = n.drawShots(max(9, int(shotsPerNight*portion)))
	n.night, err = nightOf(s, sectorNations)
	if err == nil && c.apply != nil {
		err = c.apply(n)
	}
	return n, err
}

// shorten keeps the first portion of a scenario's line, at least 100 km of it, with sensors as dense as before.
func shorten(s *scenario.Scenario, portion float64) {
	if portion >= 1 {
		return
	}
	whole := lineKm(s)
	for lineKm(s) > max(120, portion*whole) {
		s.Terms.LineKm = s.Terms.LineKm[:len(s.Terms.LineKm)-1]
	}
	s.Sectors = s.Sectors[:s.SectorAt(lineKm(s)-10)+1]
	y := &s.Sensors
	for _, count := range []*int{&y.Acoustic, &y.Arrays, &y.Observers, &y.Holdover, &s.Noise.Gusts} {
		*count = int(float64(*count) * lineKm(s) / whole)
	}
}

func lineKm(s *scenario.Scenario) (km float64) {
	for i, to := range s.Terms.LineKm[1:] {
		from := s.Terms.LineKm[i]
		km += math.Hypot(to[0]-from[0], to[1]-from[1])
	}
	return km
}

// drawShots returns single rounds of all weapons in equal parts, anywhere along the line. Shells land on the other
// side, where they are heard too.
func (n *sectorNight) drawShots(count int) (shots []scenario.EventSpec) {
	s, length := n.scenario, lineKm(n.scenario)
	for i := range count {
		w := trial.Weapons[i%len(trial.Weapons)]
		e := scenario.EventSpec{
			ID: fmt.Sprintf("s%d", i), Kind: w.Kind, Side: s.Terms.Parties[n.rng.IntN(2)].Code,
			At:      time.Duration(n.rng.Float64() * float64(s.Duration-time.Minute)),
			AlongKm: length * n.rng.Float64(), OffM: w.Distance(n.rng),
		}
		if w.Kind != scenario.KindSmallArms {
			e.ImpactAlongKm = min(length, max(0, e.AlongKm+n.rng.NormFloat64()))
			e.ImpactOffM = trial.LandingDepth(n.rng)
		}
		shots = append(shots, e)
	}
	return shots
}

// chooseHostile marks as many random nations as hostile as it can without giving any sector more than e hostile
// watchers. A hostile nation is hostile in all the sectors that it watches, so a few sectors end with fewer than e.
func (n *sectorNight) chooseHostile() {
	for _, nation := range n.rng.Perm(sectorNations) {
		full := func(c scenario.Sector) bool { return slices.Contains(c.Owners, nation) && n.isFull(c) }
		if !slices.ContainsFunc(n.scenario.Sectors, full) {
			n.hostile = append(n.hostile, nation)
		}
	}
}

// isFull reports whether e watchers of a sector are hostile.
func (n *sectorNight) isFull(c scenario.Sector) bool {
	honest := func(nation int) bool { return !slices.Contains(n.hostile, nation) }
	return len(slices.DeleteFunc(c.Watchers(), honest)) == int(c.Resilience)
}

// counts reports whether a shot is included in the share of right verdicts. In a night with hostile watchers, a shot is
// included only if its stretch has exactly e hostile watchers.
func (n *sectorNight) counts(e *scenario.Event) bool {
	return n.hostile == nil || n.isFull(n.scenario.Sectors[n.net.Accord.StretchOf(e.Position, e.Time)])
}

// isOf returns a predicate that matches the evidence of the nations with the given indexes.
func (n *sectorNight) isOf(nations []int) func(attribution.Evidence) bool {
	return func(e attribution.Evidence) bool { return slices.Contains(nations, n.net.Index(e.Nation)) }
}

// mute makes e watchers of each stretch send status reports, but no detections.
func (n *sectorNight) mute() error {
	n.chooseHostile()
	n.silence(n.hostile)
	return nil
}

func (n *sectorNight) silence(nations []int) {
	silent := n.isOf(nations)
	n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool { return silent(e) && e.Detection.Status == nil })
}

// mirror makes e watchers of each stretch report every shot as if the other party had fired it from its side.
func (n *sectorNight) mirror() error {
	n.chooseHostile()
	return n.tellOtherSide(n.hostile)
}

// tellOtherSide replaces the given nations' evidence with detections of a false night, in which every event is on the
// other side of the line. All these nations report the same false night.
func (n *sectorNight) tellOtherSide(nations []int) error {
	story, err := n.scenario.OtherSide().PlayThinned(n.net.Nations())
	if err != nil {
		return err
	}
	lying := n.isOf(nations)
	n.ev = slices.DeleteFunc(n.ev, lying)
	for _, e := range trial.Evidence(n.net, story) {
		if lying(e) {
			n.ev = append(n.ev, e)
		}
	}
	return nil
}

// intrude makes outsiders claim as many sensors in each sector as the sector's watchers have. An outsider is a nation
// that watches neither the sector nor its neighbours. The claimed sensors report no true shot, but as many invented
// shots as there are true ones.
func (n *sectorNight) intrude() error {
	story := *n.scenario
	story.Seed = ^story.Seed
	story.Events = n.drawShots(len(story.Events))
	story.Sectors = slices.Clone(story.Sectors)
	for i := range story.Sectors {
		near := n.scenario.Sectors[max(0, i-1):min(len(story.Sectors), i+2)]
		outsiders := slices.DeleteFunc(n.rng.Perm(sectorNations), func(nation int) bool {
			return slices.ContainsFunc(near, func(c scenario.Sector) bool { return slices.Contains(c.Owners, nation) })
		})
		story.Sectors[i].Owners = outsiders[:outsidersPerSector]
	}
	told, err := story.PlayThinned(n.net.Nations())
	if err != nil {
		return err
	}
	n.invented = told.Truth
	for _, e := range trial.Evidence(n.net, told) {
		e.Ref.Seal = treaty.HashOf([]byte("invented by " + e.Nation))
		e.Detection.Sensor = "claimed-" + e.Detection.Sensor
		n.ev = append(n.ev, e)
	}
	return nil
}
