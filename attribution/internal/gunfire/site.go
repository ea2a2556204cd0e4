package gunfire

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// model holds the blasts around one shot, and their sites.
type model struct {
	blasts []Blast
	shot   int
	// For each blast, isLaunch says whether it counts as a launch, and canBeNamed whether it may get a breach.
	isLaunch, canBeNamed []bool
	sites                []*site // in the order of their first blasts
	own                  *site   // the shot's
}

// site is a weapon's position or a target.
type site struct {
	*Blast       // the first
	index  int   // in model.sites
	blasts []int // in time order
	spanS  float64
	fires  bool   // its blasts are launches
	aims   []*aim // the best first
}

func newModel(blasts []Blast, shot int) *model {
	m := &model{blasts: blasts, shot: shot}
	m.classify()
	m.formSites()
	for _, from := range m.sites {
		for _, target := range m.sites {
			if m.mayAim(from, target) {
				from.aims = append(from.aims, m.fitAims(from, target)...)
			}
		}
		slices.SortStableFunc(from.aims, func(a, b *aim) int { return cmp.Compare(b.alone, a.alone) })
	}
	return m
}

func distanceM(a, b *Blast) float64 {
	return num.Norm3(a.PlaceM[0]-b.PlaceM[0], a.PlaceM[1]-b.PlaceM[1], a.PlaceM[2]-b.PlaceM[2])
}

// sigmaM returns the standard deviation of the distance between two blasts.
func sigmaM(a, b *Blast) float64 { return num.Norm3(a.SigmaM, b.SigmaM, 0) }

// classify separates launches from impacts. The blasts around one outweigh its own sound: a weapon fires again from its
// position, and shells land where others have landed.
func (m *model) classify() {
	asLaunch, asImpact := make([]float64, len(m.blasts)), make([]float64, len(m.blasts))
	for i := range m.blasts {
		for k := range i {
			a, b := &m.blasts[i], &m.blasts[k]
			d := distanceM(a, b)
			if d > neighbourM {
				continue
			}
			sigma := sigmaM(a, b)
			density := func(scatterM float64) float64 {
				v := num.Norm3(scatterM, sigma, 0)
				return normal(d, v) / v
			}
			battery := num.Mul(batteryShare, density(batteryScatterM))
			weapon, target := density(weaponScatterM)+battery, density(impactScatterM)+battery
			for _, pair := range [...][2]int{{i, k}, {k, i}} {
				launch := 0.5 + num.Mul(0.5-misheard, float64(m.blasts[pair[1]].Sound))
				asLaunch[pair[0]] += num.Mul(launch, weapon)
				asImpact[pair[0]] += num.Mul(1-launch, target)
			}
		}
	}
	for i, b := range m.blasts {
		launch := num.Mul(num.Exp(num.Mul(soundNats, float64(b.Sound))), loneBlast+asLaunch[i])
		isClear := launch >= num.Mul(clearLaunch, num.Mul(loneImpactShare, loneBlast)+asImpact[i])
		isLaunch := i == m.shot || launch > loneBlast+asImpact[i]
		m.isLaunch = append(m.isLaunch, isLaunch)
		// The caller has examined the shot's flying targets more closely than those of the other launches.
		m.canBeNamed = append(m.canBeNamed,
			isLaunch && isClear && b.Side == Home && b.Sound == Launch && (i == m.shot || !b.AirDefence))
	}
}

// formSites joins blasts of one kind by chains of short steps.
func (m *model) formSites() {
	joined := make([]bool, len(m.blasts))
	for first := range m.blasts {
		if joined[first] {
			continue
		}
		s := &site{Blast: &m.blasts[first], index: len(m.sites), blasts: []int{first}, fires: m.isLaunch[first]}
		for next := 0; next < len(s.blasts); next++ {
			for i := first + 1; i < len(m.blasts); i++ {
				b := &m.blasts[i]
				if !joined[i] && m.isLaunch[i] == s.fires && b.Side == s.Side && (!s.fires || b.Mortar == s.Mortar) &&
					distanceM(b, &m.blasts[s.blasts[next]]) < siteStepM {
					joined[i], s.blasts = true, append(s.blasts, i)
				}
			}
		}
		slices.Sort(s.blasts)
		// The first and last of n random times lie closer together than the period in which they were drawn.
		n := float64(len(s.blasts))
		s.spanS = max(shortestSpanS, num.Mul(m.blasts[s.blasts[len(s.blasts)-1]].TimeS-s.TimeS, n+1)/max(1, n-1))
		if m.sites = append(m.sites, s); slices.Contains(s.blasts, m.shot) {
			m.own = s
		}
	}
}

// most reports whether more than half of a site's blasts satisfy the predicate.
func (m *model) most(s *site, is func(*Blast) bool) bool {
	balance := 0
	for _, i := range s.blasts {
		if balance--; is(&m.blasts[i]) {
			balance += 2
		}
	}
	return balance > 0
}

// The standard normal density is tabulated in normalSteps steps for each deviation, up to normalReach deviations. A
// barrage needs it a million times for each shot.
const normalSteps, normalReach = 64, 6

var normalTable = func() (table []float64) {
	for i := range int(normalSteps * normalReach) {
		table = append(table, num.Exp(-num.Sq(float64(i)/normalSteps)/2)/math.Sqrt(2*math.Pi))
	}
	return table
}()

// normal returns the density at x of a normal distribution with the deviation sigma.
func normal(x, sigma float64) float64 {
	step := num.Mul(math.Abs(x)/sigma, normalSteps) + 0.5
	if step < float64(len(normalTable)) {
		return normalTable[int(step)] / sigma
	}
	return 0
}
