package accuracy

import (
	"context"
	"fmt"
	"path/filepath"

	"truceline/testnet/scenario"
)

// soundingNights is the number of nights played under real soundings, at the default sample size. It exceeds
// conditionNights because the nights' air differs widely.
const soundingNights = 6

// underSoundings measures single rounds in real air. Each night has one of the radiosonde profiles of Vienna.
func underSoundings(ctx context.Context, r *run) ([]Row, error) {
	const name = "real soundings"
	if r.Data == "" {
		return missing(name), nil
	}
	soundings, err := readSoundings(filepath.Join(r.Data, "soundings_vienna", "soundings.csv"))
	if err != nil {
		return nil, err
	}
	c := nightCondition{name: name, draw: roundsUnder(soundings), mostOnNothing: 3}
	rows, err := c.measure(ctx, r, soundingNights)
	if err != nil {
		return nil, err
	}
	regions, err := c.regions(ctx, r, soundingNights)
	return append(rows, regions), err
}

func roundsUnder(soundings [][]scenario.AirLevel) func(*airScene, int) {
	return func(s *airScene, rounds int) {
		s.singleRounds(rounds)
		s.Sounding = soundings[s.IntN(len(soundings))]
	}
}

// readSoundings reads a table of air levels. Each level at the ground begins a new sounding.
func readSoundings(file string) (soundings [][]scenario.AirLevel, err error) {
	c, n, err := columns(file)
	if err != nil {
		return nil, err
	}
	height, temp, east, north := c["height_m"], c["temp_c"], c["wind_east_ms"], c["wind_north_ms"]
	if min(len(height), len(temp), len(east), len(north)) < n || height[0] != 0 {
		return nil, fmt.Errorf("%s needs the columns height_m (from 0), temp_c, wind_east_ms and wind_north_ms", file)
	}
	for i := range n {
		if height[i] == 0 {
			soundings = append(soundings, nil)
		}
		last := &soundings[len(soundings)-1]
		*last = append(*last, scenario.AirLevel{
			HeightM: height[i], TempC: temp[i], WindEastMS: east[i], WindNorthMS: north[i],
		})
	}
	return soundings, nil
}

// regions returns the share of the blasts located by sound whose 95 % region holds the truth. It takes the nights
// without liars that `measure` plays, and searches each once, as a whole.
func (c nightCondition) regions(ctx context.Context, r *run, full int) (Row, error) {
	const chiSquared95 = 5.991 // two degrees of freedom
	var nights []part
	n, acts := r.nightsAndActs(full)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		s, err := c.scenario(r.seed(i), acts)
		if err != nil {
			return Row{}, err
		}
		played, err := playReference(s, false)
		if err != nil {
			return Row{}, err
		}
		var held part
		found := played.judge.Associate(played.ev)
		for k, truth := range played.origins(found) {
			if truth != nil && !found[k].MayBeNoise {
				east, north := apartEN(found[k].Position, truth.Position)
				held.k, held.n = held.k+one(mahalanobis(&found[k], east, north) <= chiSquared95), held.n+1
			}
		}
		nights = append(nights, held)
	}
	return with(shareOverNights(nights), c.name+": 95 % regions that hold the truth").reported(), ctx.Err()
}
