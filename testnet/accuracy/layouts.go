package accuracy

import (
	"context"
	"time"

	"truceline/testnet/scenario"
)

const layoutsGroup = "layouts"

// radarLayout changes the weapon radars of the reference layout.
type radarLayout struct {
	name   string
	nights int // at the default sample size
	change func(*scenario.Scenario)
}

var radarLayouts = []radarLayout{
	{"weapon radars of 2e+2 watchers", 7, func(*scenario.Scenario) {}},
	{"weapon radars of three nations", 2, func(s *scenario.Scenario) {
		s.Sensors.WeaponRadarOwners = s.Sensors.WeaponRadarOwners[:3]
	}},
	{"weapon radars on for a quarter of the time", 7, func(s *scenario.Scenario) { s.Sensors.WeaponRadarDuty = 0.25 }},
}

// layouts measures single rounds along the whole reference line, because a reference night has too few of them for a
// percentage. The weaker layouts of weapon radars repeat the first nights.
func layouts(ctx context.Context, r *run) (rows []Row, err error) {
	for _, l := range radarLayouts {
		n, rounds := r.nightsAndActs(l.nights)
		nights, err := playNights(ctx, r, n, func(seed uint64) (*scenario.Scenario, error) {
			return l.scenario(seed, rounds)
		})
		if err != nil {
			return nil, err
		}
		wrong, _, _ := nights.errors()
		rows = append(rows, nights.attributed(l.name+": single rounds", gunKind, rocketKind, mortarKind).reported(),
			with(wrong, l.name+": "+wrong.What).atMost(0))
	}
	return rows, nil
}

func (l radarLayout) scenario(seed uint64, rounds int) (*scenario.Scenario, error) {
	return peaceScene(seed, func(s *airScene) {
		s.roundsEvery(20*time.Second, rounds)
		l.change(s.Scenario)
	})
}
