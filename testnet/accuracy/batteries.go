package accuracy

import (
	"context"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

const batteriesGroup = "batteries"

// batteryScenes is the number of scenes of each case, at the default sample size.
const batteryScenes = 100

var batteryCases = []barrageCase{
	{name: "guns or mortars with weapon radars", radars: true},
	{name: "guns without weapon radars", weapon: &trial.Guns},
	{name: "mortars without weapon radars", weapon: &trial.Mortars},
}

// batteries measures one battery in each scene. A battery's rounds succeed or fail together, so only many scenes give a
// percentage. To afford them, each scene is played with liars only.
func batteries(ctx context.Context, r *run) (rows []Row, err error) {
	for k, c := range batteryCases {
		r.progress(k, len(batteryCases))
		n := r.scaled(batteryScenes)
		scenes, counts := make([]*scenario.Scenario, n), make(nightCounts, n)
		if err := eachScene(ctx, n, func(i int) (_ *night, err error) {
			if scenes[i], err = peaceScene(r.seed((300+k)<<20+i), c.draw); err != nil {
				return nil, err
			}
			return playReference(scenes[i], true)
		}, func(i int, t *scenario.Table) { counts[i] = countNight(t, scenes[i]) }); err != nil {
			return nil, err
		}
		for _, row := range batteryRows(counts) {
			rows = append(rows, with(row, c.name+": "+row.What))
		}
	}
	return rows, nil
}

// batteryRows counts scenes of one battery each, which were played once.
func batteryRows(scenes nightCounts) []Row {
	var rounds []part
	some, half := 0, 0
	for i := range scenes {
		guns, mortars := &scenes[i].kinds[gunKind], &scenes[i].kinds[mortarKind]
		p := part{guns.Named + guns.Presumed + mortars.Named + mortars.Presumed, guns.All() + mortars.All()}
		rounds, some, half = append(rounds, p), some+one(p.k > 0), half+one(2*p.k >= p.n)
	}
	wrong, _, _ := scenes.errors()
	return []Row{
		with(share(some, len(scenes)), "batteries with a named round").reported(),
		with(share(half, len(scenes)), "batteries with half of their rounds named").reported(),
		with(shareOverNights(rounds), "rounds named").ofActs(len(scenes)).reported(),
		scenes.accusations().atMost(0), wrong.reported(), scenes.misplaced(),
	}
}
