package accuracy

import (
	"context"
	"fmt"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// streets measures the location of shots by six microphones among houses, with echoes and background noise.
func streets(ctx context.Context, r *run) ([]Row, error) {
	j, err := judgeFor(fireNations)
	if err != nil {
		return nil, err
	}
	shots, near, other := 0, 0, 0
	total := r.scaled(1000)
	for seed := range total {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(seed, total)
		s := scenario.NewStreets(r.seed(seed), sceneStart.Std(), scenario.Place{Lat: sceneLat, Lon: sceneLon},
			treatytest.Names[:fireNations])
		var ev []attribution.Evidence
		for _, k := range treatytest.Names[:fireNations] {
			for i := range s.Feed[k] {
				ev = append(ev, attribution.Evidence{
					Ref: treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: uint32(i)}, Nation: k,
					Detection: &s.Feed[k][i], Independent: true,
				})
			}
		}
		shots += len(s.Shots)
		found := make([]bool, len(s.Shots))
		for _, e := range j.Associate(ev) {
			hit := false
			for i, t := range s.Shots {
				if dt := e.Time.Sub(treaty.TimeOf(t)); !found[i] && dt > -fireTime/2 && dt < fireTime/2 && distance(e.Position, s.Shooter) < 15 {
					found[i], hit = true, true
					near++
					break
				}
			}
			if !hit {
				other++
			}
		}
	}
	all := with(share(near, shots), "shots that six sensors among simulated houses locate within 15 m")
	all.Note = fmt.Sprintf("%d events are elsewhere", other)
	return []Row{all.atLeast(96)}, nil
}
