package sound

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A plain recorder reports a hundred false arrivals an hour, with no period or class that would keep them out of a fit.
// Along 100 km, such arrivals agree by chance several times a minute, with each other or with arrivals that a lying
// nation has invented.

// mayBeNoise reports whether an event may be thunder, a shock wave, or a chance match of false alarms. Several nations'
// sensors at one site count as one. Any three arrivals fit some place, so a liar could otherwise copy three false
// alarms and make them look like six arrivals that agree.
func (s *scene) mayBeNoise(f *found, heardBy []bool, quiet, liars int) bool {
	if len(f.fit.picks) == 0 {
		return s.trackedFromOneSite(&f.fit)
	}
	distinct := *f
	distinct.fit.picks = s.onePerSite(f.fit.picks)
	sites := len(distinct.fit.picks)
	return sites < len(f.fit.picks) && sites < minConfirmable ||
		f.isVague() || s.isUnrecognized(&distinct.fit, quiet) || s.skipsNearest(&distinct, heardBy, liars) ||
		s.isShockWave(&f.fit)
}

// onePerSite returns the given arrivals with only one nation per site. Where several nations have sensors at a site, it
// keeps the arrivals of the nation with the lowest index.
func (s *scene) onePerSite(picks []int) []int {
	return slices.DeleteFunc(slices.Clone(picks), func(p int) bool {
		own := &s.sensors[s.picks[p].sensor]
		return slices.ContainsFunc(picks, func(o int) bool {
			other := &s.sensors[s.picks[o].sensor]
			return other.nation < own.nation && distance(own.at, other.at) <= sameshot.SiteM
		})
	})
}

// rumbleLogPeriod is log10 of 70,000 microseconds, the dominant period above which a sound counts as a rumble. A
// distant gun's period is shorter, and that of thunder or a gust is nearly always longer.
const rumbleLogPeriod = 4.845

// isUnrecognized reports whether f may be noise because sensors do not recognize it as a blast. Two conditions must
// hold. First, too few of f's arrivals are classified as a blast. Second, the arrivals are weak evidence by themselves:
// they are few, or they have the long period of a rumble, or they do not outnumber the nearby microphones that heard
// nothing. `quiet` is the number of those microphones. The counts omit the nation with the most arrivals classified as
// a blast, because it may be lying.
func (s *scene) isUnrecognized(f *fit, quiet int) bool {
	all, recognized := s.arrivalsByNation(f), s.recognizedByNation(f)
	most, rest, others := slices.Max(recognized), len(f.picks), 0
	for _, n := range recognized {
		others += n
	}
	if others -= most; most > 0 {
		rest -= all[slices.Index(recognized, most)]
	}
	return others < min(rest, event.Backing) &&
		(rest < manyArrivals || quiet >= rest || s.medianLogPeriod(f) > rumbleLogPeriod)
}

// recognizedByNation returns how many of f's arrivals each nation classifies as fire or an explosion. Classifiers make
// occasional errors, so a few such arrivals among many prove nothing. A nation's count is therefore set to zero if it
// is less than a third of the arrivals for which the nation reports a class or a period.
func (s *scene) recognizedByNation(f *fit) []int {
	recognized, analysed := make([]int, len(s.nations)), make([]int, len(s.nations))
	for _, p := range f.picks {
		k := &s.picks[p]
		d, nation := s.ev[k.ev].Detection, s.sensors[k.sensor].nation
		if k.logPeriod > 0 || !event.Unclassified(d) {
			analysed[nation]++
		}
		if !event.Unclassified(d) && !slices.Contains(noBlast[:], d.Class) {
			recognized[nation]++
		}
	}
	for nation, n := range recognized {
		if int(3*n) < analysed[nation] {
			recognized[nation] = 0
		}
	}
	return recognized
}

// noBlast lists the classes of sounds that are neither fire nor an explosion.
var noBlast = [...]treaty.EventClass{treaty.ClassOther, treaty.ClassThunder, treaty.ClassVehicle, treaty.ClassUAV}

// isPartOfLightning reports whether f is one of three or more rumbles that began at about the same time, a few
// kilometres apart. Thunder comes from the whole length of a lightning bolt, which is a few kilometres. The test uses
// no classifications, so it works even if sensors mistake the thunder for a launch.
func (s *scene) isPartOfLightning(f *found, all []found) bool {
	const seconds, fromM, toM, others = 8, 500, 7000, 2
	if s.medianLogPeriod(&f.fit) <= rumbleLogPeriod {
		return false
	}
	parts := 0
	for i := range all {
		a, b := &f.fit.state, &all[i].fit.state
		apart := num.Norm3(a[iEast]-b[iEast], a[iNorth]-b[iNorth], 0)
		if math.Abs(a[iTime]-b[iTime]) < seconds && apart > fromM && apart < toM &&
			s.medianLogPeriod(&all[i].fit) > rumbleLogPeriod {
			parts++
		}
	}
	return parts >= others
}

// trackedFromOneSite reports whether an event consists only of the tracks of radars at one site. Such an event may be
// one radar's false track together with a liar's copy of that track.
func (s *scene) trackedFromOneSite(f *fit) bool {
	site := func(w sight.Line) ground.Vec { return ground.ECEF(s.ev[w.Evidence].Detection.Pose.Position) }
	return !slices.ContainsFunc(f.sights, func(w sight.Line) bool {
		return s.ev[w.Evidence].Detection.Trajectory == nil ||
			distance(site(w), site(f.sights[0])) > sameshot.SiteM
	})
}

// skipsNearest reports whether the nearby microphones that missed an event outnumber all the microphones that heard it.
// A microphone is nearby if it is closer to the event than the median distance of the microphones that heard it.
// The result must hold without any `liars` nations, because microphones that do not exist hear nothing.
func (s *scene) skipsNearest(f *found, heardBy []bool, liars int) bool {
	distancesM := make([]float64, 0, len(f.fit.picks))
	excess := make([]int, len(s.nations)) // by nation: nearby microphones that missed it, less those that heard it
	for _, p := range f.fit.picks {
		sn := &s.sensors[s.picks[p].sensor]
		distancesM = append(distancesM, s.distanceTo(sn, &f.fit))
		excess[sn.nation]--
	}
	median := num.Median(distancesM)
	for _, i := range f.cluster.sensors {
		if sn := &s.sensors[i]; !heardBy[i] && !sn.movedAway && s.distanceTo(sn, &f.fit) < min(median, sn.reachM) {
			excess[sn.nation]++
		}
	}
	return countWithout(excess, liars) > 0
}

// maxSigmaM is the position error in metres above which an event counts as not located. Such large errors arise when
// one nation copies another's arrivals.
const maxSigmaM = 10_000

// isVague reports whether the position error of f's most probable location exceeds maxSigmaM.
func (f *found) isVague() bool { return f.modes[0].cov[0][0]+f.modes[0].cov[1][1] > num.Sq(maxSigmaM) }
