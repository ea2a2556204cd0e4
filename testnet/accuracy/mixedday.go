package accuracy

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// The shares of a mixed day are assumptions.

const mixedDayGroup = "mixed-day"

// tactic is the way in which a drone attacks.
type tactic int

const (
	direct    tactic = iota
	searching        // circles near its target for one to three minutes
	onFibre          // flies at 3 to 20 m, without a radio
	dropping         // drops a grenade, and flies home
)

// A scene of the mixed day has one drone for each entry of these lists, which are paired at random. dayDepths holds
// indices into trial.StrikeDepthsM.
var (
	dayTactics = slices.Concat(slices.Repeat([]tactic{direct, dropping}, 5), slices.Repeat([]tactic{searching}, 6),
		slices.Repeat([]tactic{onFibre}, 4))
	dayDepths = slices.Concat(slices.Repeat([]int{0}, 11), slices.Repeat([]int{1}, 4), slices.Repeat([]int{2}, 3),
		slices.Repeat([]int{3}, 2))
)

const (
	// dayScenes is the number of scenes with each layout, at the default sample size.
	dayScenes = 320
	// rearPerKm is the number of radars in depth, and of microphones, for each kilometre of the line.
	rearPerKm = 8
)

// watchRear adds air radars and microphones up to 15 km from the line.
func (s *airScene) watchRear() {
	count := int(rearPerKm * s.km)
	s.Sensors.Rear = scenario.RearSensors{Acoustic: count, AirRadars: count, DepthKm: [2]float64{1, 15}}
}

// attack adds a small drone that crosses the line at km, and attacks a target beyondM from it.
func (s *airScene) attack(how tactic, side string, at time.Duration, km, beyondM float64) {
	height, speed := s.between(trial.HighDroneM[0], trial.HighDroneM[1]), s.between(14, 33)
	if how == onFibre {
		height = s.between(trial.LowDroneM[0], trial.LowDroneM[1])
	}
	r := route(s.over(km, -s.between(1000, 3000), -beyondM, height))
	target := r.end()
	switch how {
	case searching:
		const legS = 20
		for range int(s.between(60, 200) / legS) {
			from := r.end()
			towards := math.Atan2(1000*(target.AlongKm-from.AlongKm), target.OffM-from.OffM)
			r = r.then(towards+s.between(-1, 1), legS*speed, height)
		}
	case dropping:
		r[1].Drops = true
		r = append(r, r[0])
	}
	if how != dropping {
		r = dive(r)
	}
	if side == "B" {
		r = r.mirrored()
	}
	s.fly(side, at, speed, r, how != dropping)
	s.Flights[len(s.Flights)-1].Silent = how == onFibre
}

// mixedDayScene returns twenty attacks that begin within ten minutes, on the first 40 km of the reference layout. The
// radars stand on masts of 15 m, among tree belts.
func mixedDayScene(seed uint64, inDepth bool) (*scenario.Scenario, error) {
	return peaceScene(seed, func(s *airScene) {
		s.firstStretch()
		s.Duration, s.TreeBelts, s.Sensors.AirMastM = 0, trial.TreeBelts, 15
		if inDepth {
			s.watchRear()
		}
		for i, k := range s.Perm(len(dayDepths)) {
			depth := trial.StrikeDepthsM[dayDepths[k]]
			s.attack(dayTactics[i], s.anySide(), time.Duration(s.between(5e9, 600e9)), s.between(8, s.km-8),
				s.between(depth[0], depth[1]))
		}
	})
}

// dayCount holds the results of a mixed day.
type dayCount struct {
	named, drops, wrong part
	wrongScenes         []int
	// These fields omit the dropped grenades.
	locatedAt, namedAt [len(trial.StrikeDepthsM)]part
}

func (c *dayCount) take(scene int, t *scenario.Table) {
	if t.Count[scenario.ResultWrong]+t.Count[scenario.ResultTwice] > 0 {
		c.wrongScenes = append(c.wrongScenes, scene)
	}
	count := func(p *part, is bool) { p.k, p.n = p.k+one(is), p.n+1 }
	for _, row := range t.Rows {
		if row.Verdict != nil {
			count(&c.wrong, row.Result == scenario.ResultWrong || row.Result == scenario.ResultTwice)
		}
		if row.Event == nil || row.Event.Kind != scenario.KindStrike {
			continue
		}
		named := accuses(row) && row.Result == scenario.ResultRight
		if count(&c.named, named); !strings.HasSuffix(row.Event.ID, "-strike") {
			count(&c.drops, accuses(row))
			continue
		}
		band := 0
		for band+1 < len(c.namedAt) && row.Event.LineM > trial.StrikeDepthsM[band][1] {
			band++
		}
		count(&c.locatedAt[band], row.Verdict != nil && row.ErrorM <= trial.LocatedM)
		count(&c.namedAt[band], named)
	}
}

// mixedDay measures the same attacks with sensors at the line and in depth, each without and with liars.
func mixedDay(ctx context.Context, r *run) (rows []Row, err error) {
	plays := []struct {
		name           string
		inDepth, liars bool
		leastNamed     float64 // in percent; 0 if there is no aim
	}{
		{"sensors at the line, no liars", false, false, 35},
		{"sensors at the line, with liars", false, true, 0},
		{"sensors to 15 km, no liars", true, false, 55},
		{"sensors to 15 km, with liars", true, true, 0},
	}
	for k, l := range plays {
		r.progress(k, len(plays))
		var c dayCount
		if err := eachScene(ctx, r.scaled(dayScenes), func(i int) (*night, error) {
			s, err := mixedDayScene(r.seed(i), l.inDepth)
			if err != nil {
				return nil, err
			}
			return playReference(s, l.liars)
		}, c.take); err != nil {
			return nil, err
		}
		row := func(p part, what string) Row { return with(share(p.k, p.n), l.name+": "+what) }
		named, wrong := row(c.named, "attacks named").reported(), row(c.wrong, "wrong verdicts").atMost(0)
		if l.leastNamed > 0 {
			named = named.atLeast(l.leastNamed)
		}
		if slices.Sort(c.wrongScenes); len(c.wrongScenes) > 0 {
			wrong.Note = fmt.Sprint("scenes ", c.wrongScenes)
		}
		rows = append(rows, named, row(c.drops, "dropped grenades that name a party").atMost(0), wrong)
		for i, depth := range trial.StrikeDepthsM {
			band := fmt.Sprintf("strikes at %g to %g km", depth[0]/1000, depth[1]/1000)
			rows = append(rows, row(c.locatedAt[i], band+" located").reported(),
				row(c.namedAt[i], band+" named").reported())
		}
	}
	return rows, nil
}
