package search

import (
	"slices"

	"truceline/attribution"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
)

// One round can be found twice: as the launch that radars tracked, and as a sound that was misclassified. The launch
// gets the verdict. The sound needs none, unless it is a BREACH, which is always judged.

// isByproduct reports whether the blast e is a sound of a round whose tracked launch is another event of `all`.
func isByproduct(e *attribution.Event, all []attribution.Event) bool {
	return e.Act == 0 && slices.ContainsFunc(all, func(launch attribution.Event) bool {
		if launch.Impact || launch.MayBeNoise || len(launch.Tracks) == 0 {
			return false
		}
		if e.Impact {
			return isMuzzleBlast(e, &launch)
		}
		return len(e.Tracks) == 0 && isShockWave(e, &launch)
	})
}

// isMuzzleBlast reports whether e has the place and time of the launch.
func isMuzzleBlast(e, launch *attribution.Event) bool {
	if e.Time.Sub(launch.Time).Abs() > sameshot.RoundWindow {
		return false
	}
	east, north, _ := attribution.Offset(launch.Position, e.Position)
	return num.Norm3(east, north, 0) < sameshot.PlaceRadius(0)
}

// isShockWave reports whether e lies below the launched round's flight, at a time when only a supersonic round could
// have been there. A shock wave that microphones call a muzzle blast is located there.
func isShockWave(e, launch *attribution.Event) bool {
	// The round's mean speed over the ground lies between these bounds, in m/s. The shock wave comes from a height of
	// kilometres, so a fit on the ground may lie up to besideM from the line of fire.
	const slowest, fastest, besideM = 300, 1000, 2000
	if launch.Landing == nil || e.Time <= launch.Time || e.Time >= launch.Landing.Time {
		return false
	}
	east, north, _ := attribution.Offset(launch.Position, e.Position)
	aimEast, aimNorth, _ := attribution.Offset(launch.Position, launch.Landing.Position)
	rangeM := max(1, num.Norm3(aimEast, aimNorth, 0))
	along := (num.Mul(east, aimEast) + num.Mul(north, aimNorth)) / rangeM
	across := (num.Mul(east, aimNorth) - num.Mul(north, aimEast)) / rangeM
	speed := along / e.Time.Sub(launch.Time).Seconds()
	return speed > slowest && speed < fastest && along < rangeM && max(across, -across) < besideM
}
