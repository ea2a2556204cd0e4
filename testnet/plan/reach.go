package plan

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

const (
	// reachShots is the number of shots fired from each distance, spread along the whole line.
	reachShots = 20
	// minAttributedShare is the share of a weapon's shots that must get the correct verdict for the report to count the
	// weapon as attributed at that distance.
	minAttributedShare = 0.85
	// radarKm is the length of line that one nation's proposed weapon radar covers.
	radarKm = 10
)

// reachTrials are the weapons whose reach is measured, with their distances behind the line in km.
var reachTrials = []struct {
	trial.Weapon
	km []float64
}{
	{trial.Guns, []float64{3, 6, 10, 15, 20, 25}},
	{trial.Rockets, []float64{3, 6, 10, 15, 20, 25}},
	{trial.Mortars, []float64{1, 3, 5}},
	{trial.Rifles, []float64{0.5, 1, 2}},
}

// Reach holds the distance behind the line up to which one kind of weapon is attributed.
type Reach struct {
	Weapon string `json:"weapon"`
	// Km is the largest distance in Distances up to which at least 85 % of the shots get the right verdict. It is 0 if
	// even the shortest distance falls below that share.
	Km float64 `json:"km"`
	// KmWithRadars is like Km, but simulated with the extra radars of Report.AddRadars. It is nil if this weapon was
	// not simulated with those radars.
	KmWithRadars *float64 `json:"km_with_radars"`
	// Distances holds the results at each distance at which the accord forbids the weapon to fire, in ascending order.
	Distances []Distance `json:"distances"`
	// DistancesWithRadars holds the results of the same shots with the extra radars of Report.AddRadars.
	DistancesWithRadars []Distance `json:"distances_with_radars,omitempty"`
}

// Distance counts the shots from one distance behind the line.
type Distance struct {
	Km float64 `json:"km"`
	Counts
}

// WithSilence returns the distances with the results of the e best-equipped watchers' silence.
func WithSilence(distances []Distance) (out []Distance) {
	for _, d := range distances {
		out = append(out, Distance{d.Km, Counts{Count: d.Silent}})
	}
	return out
}

// ReachOf returns the largest distance up to which a weapon is attributed.
func ReachOf(distances []Distance) (km float64) {
	for _, d := range distances {
		if rightShare(d.Count) < minAttributedShare {
			break
		}
		km = d.Km
	}
	return km
}

// measureReach fills in r.Reach: how far behind the line each weapon's fire is still attributed. If guns or rockets are
// forbidden at a greater distance than that, or silence shortens it, it simulates the same shots again with more weapon radars.
func (r *Report) measureReach(ctx context.Context) error {
	f := r.field
	count, length := cmp.Or(f.Shots, reachShots), r.Stretches[len(r.Stretches)-1].ToKm
	for _, t := range reachTrials {
		var shots []shot
		for i, km := range t.km {
			t.FromM, t.ToM = 1000*km, 1000*km
			for k := range count {
				if s, ok := f.drawShot(t.Weapon, length*float64(k)/float64(count), length/float64(count)); ok {
					s.stretch = i
					shots = append(shots, s)
				}
			}
		}
		if len(shots) == 0 {
			continue
		}
		distances, err := f.playDistances(ctx, "reach of "+t.Name, shots, t.km)
		if err != nil {
			return err
		}
		reach := Reach{Weapon: t.Name, Km: ReachOf(distances), Distances: distances}
		farthest, added := distances[len(distances)-1].Km, r.moreRadars()
		fallsShort := min(reach.Km, ReachOf(WithSilence(distances))) < farthest
		if f.Add > 0 && len(added) > 0 && fallsShort && 1000*farthest > trial.Guns.ToM {
			for i := range shots {
				shots[i].addedRadars = added
			}
			if distances, err = f.playDistances(ctx, t.Name+" with radars", shots, t.km); err != nil {
				return err
			}
			reach.KmWithRadars, reach.DistancesWithRadars = new(ReachOf(distances)), distances
			r.noteRadars(added)
		}
		r.Reach = append(r.Reach, reach)
	}
	return nil
}

// playDistances simulates the shots, and counts their results by distance behind the line. `km` lists the distances.
// Here each shot's `stretch` field holds an index into `km`, instead of the index of a stretch.
func (f *field) playDistances(ctx context.Context, step string, shots []shot, km []float64) ([]Distance, error) {
	if err := f.play(ctx, step, shots); err != nil {
		return nil, err
	}
	distances := make([]Distance, len(km))
	for _, s := range shots {
		distances[s.stretch].Km = km[s.stretch]
		distances[s.stretch].take(&s)
	}
	return slices.DeleteFunc(distances, func(d Distance) bool { return d.Shots == 0 }), nil
}

// moreRadars returns the weapon radars to add, so that in each stretch 2e+2 watchers each have a radar every radarKm.
// The e+1 tracks that a shell needs then remain if e watchers are silent, and one more misses the shell. Watchers that
// already have radars in the stretch are preferred.
func (r *Report) moreRadars() (added []scenario.Radar) {
	const behindM = 6000
	f := r.field
	for _, s := range r.Stretches {
		have := r.radarsIn(&s)
		owners := slices.Clone(s.Watchers)
		if len(owners) == 0 {
			owners = slices.Clone(f.net.Nations())
		}
		slices.SortStableFunc(owners, func(a, b treaty.Nation) int { return cmp.Compare(have[b], have[a]) })
		owners = owners[:min(len(owners), 2*s.watch.ResilienceOr(treaty.Resilience(f.net.N))+2)]
		for k, owner := range owners {
			// Each watcher needs at least two radars, one on each side of the line.
			missing := max(2, int(math.Ceil((s.ToKm-s.FromKm)/radarKm))) - have[owner]
			for i := range missing {
				km := s.FromKm + (s.ToKm-s.FromKm)*(float64(i)+0.5)/float64(missing)
				added = append(added, scenario.Radar{
					ID: treaty.SensorID(fmt.Sprintf("added-radar-%d", len(added))), Nation: owner,
					At: f.beside(km, float64(behindM*(1-(i+k)%2*2))), Faces: f.beside(km, 0),
				})
			}
		}
	}
	return added
}

func (r *Report) noteRadars(added []scenario.Radar) {
	r.AddRadars = r.AddRadars[:0]
	for _, radar := range added {
		lat, lon := radar.At.Degrees()
		r.AddRadars = append(r.AddRadars, Site{radar.Nation, lat, lon})
	}
}
