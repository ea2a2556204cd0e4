package plan

import (
	"cmp"
	"context"
	"math"
	"slices"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// StrikeCount counts the outcomes of the drone strikes at one depth and height. Right counts those that are named.
type StrikeCount struct {
	// These fields hold the ranges of the drones' heights, and of their targets' distances beyond the line.
	HeightM [2]float64 `json:"height_m"`
	DepthM  [2]float64 `json:"depth_m"`
	Counts
	// Located counts the blasts whose verdict has their place, whether it names a party or not.
	Located       int `json:"located"`
	SilentLocated int `json:"e_silent_located"`
}

// measureStrikes fills in each stretch's Strikes, or warns why it cannot.
func (r *Report) measureStrikes(ctx context.Context) error {
	f, a := r.field, r.field.net.Accord
	presumes := slices.ContainsFunc(a.Clauses, func(c treaty.Clause) bool { return a.BlamesOrigin(c.ID) })
	switch {
	case r.AirRadars == 0 && presumes:
		r.warn("The list has no air radars, so no drone strike is played. Without them none is named.")
	case r.AirRadars > 0 && !presumes:
		r.warn("The sensors name nobody for a drone strike, because no clause on strikes has \"by: origin\".")
	}
	if r.AirRadars == 0 || !a.Forbids(treaty.ActStrike) {
		return nil
	}
	var shots []shot
	for i := range r.Stretches {
		s, count := &r.Stretches[i], cmp.Or(f.Shots, minShots)
		part := (s.ToKm - s.FromKm) / float64(count)
		for _, heightM := range [][2]float64{trial.HighDroneM, trial.LowDroneM} {
			for _, depthM := range trial.StrikeDepthsM {
				for k := range count {
					// A gun's shot supplies a place along the line, and the party that holds one side of it.
					if drone, ok := f.drawShot(trial.Guns, s.FromKm+part*float64(k), part); ok {
						f.makeStrike(&drone, f.between(depthM[0], depthM[1]), f.between(heightM[0], heightM[1]))
						drone.stretch, drone.weapon = i, len(s.Strikes)
						shots = append(shots, drone)
					}
				}
				s.Strikes = append(s.Strikes, StrikeCount{HeightM: heightM, DepthM: depthM})
			}
		}
	}
	if err := f.play(ctx, "drones", shots); err != nil {
		return err
	}
	for _, s := range shots {
		r.Stretches[s.stretch].Strikes[s.weapon].take(&s)
	}
	return nil
}

// makeStrike replaces a shot by a drone that starts on the same side, and strikes depthM beyond the line.
func (f *field) makeStrike(s *shot, depthM, heightM float64) {
	s.At, s.Landing = f.beside(s.km, -math.Copysign(depthM, s.leftM)), treaty.Position{}
	s.Drone = &scenario.Drone{
		From: f.beside(s.km, math.Copysign(f.between(1000, 3000), s.leftM)), HeightM: heightM, SpeedMS: f.between(14, 33),
	}
}

func (f *field) between(low, high float64) float64 { return low + (high-low)*f.rng.Float64() }

func (c *StrikeCount) take(s *shot) {
	c.Counts.take(s)
	if s.located {
		c.Located++
	}
	if s.silentLocated {
		c.SilentLocated++
	}
}
