package sound

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// A plain recorder makes a hundred false picks an hour, and has no period or class that would keep them out of a fit. So
// some of them agree by chance several times a minute along 100 km, with each other or with what one liar has made up.

// oneSite is the distance in metres within which two nations' sensors count as one.
const oneSite = 10

// mayBeNoise reports whether an event may be thunder, or consist of reports that agree by chance. Sensors at one site
// count once: any three sounds fit some place, and a liar's copies would make six of them.
func (s *scene) mayBeNoise(f *found, heardBy []bool, quiet int) bool {
	if len(f.fit.picks) == 0 {
		return s.trackedFromOneSite(&f.fit)
	}
	distinct := *f
	distinct.fit.picks = s.onePerSite(f.fit.picks)
	sites := len(distinct.fit.picks)
	return sites < len(f.fit.picks) && sites < confirmable ||
		f.isVague() || s.isUnrecognized(&distinct.fit, quiet) || s.skipsNearest(&distinct, heardBy)
}

// onePerSite returns the arrivals without those at the site of another nation's microphone that also has one.
func (s *scene) onePerSite(picks []int) []int {
	return slices.DeleteFunc(slices.Clone(picks), func(p int) bool {
		own := &s.sensors[s.picks[p].sensor]
		return slices.ContainsFunc(picks, func(o int) bool {
			other := &s.sensors[s.picks[o].sensor]
			return other.nation < own.nation && distance(own.at, other.at) <= oneSite
		})
	})
}

// rumblePitch is the decimal logarithm of 70,000 microseconds. A distant gun's period is shorter, and that of thunder
// or a gust nearly always longer.
const rumblePitch = 4.845

// isUnrecognized reports whether classifiers recognize no blast in a fit's sounds, and the sounds do not show one
// either: they are few, fewer than the quiet microphones, or a rumble. The nation that has recognized most of them is
// left out.
func (s *scene) isUnrecognized(f *fit, quiet int) bool {
	all, recognized := s.arrivalsByNation(f), s.recognizedByNation(f)
	most, rest, others := slices.Max(recognized), len(f.picks), 0
	for _, n := range recognized {
		others += n
	}
	if others -= most; most > 0 {
		rest -= all[slices.Index(recognized, most)]
	}
	return others < min(rest, event.Backing) && (rest < manyArrivals || quiet >= rest || s.pitch(f) > rumblePitch)
}

// recognizedByNation returns how many of a fit's arrivals each nation calls fire or an explosion. A classifier errs now
// and then, so the count is zero where those are less than a third of the arrivals that the nation has analysed.
func (s *scene) recognizedByNation(f *fit) []int {
	recognized, analysed := make([]int, len(s.nations)), make([]int, len(s.nations))
	for _, p := range f.picks {
		k := &s.picks[p]
		d, nation := s.ev[k.ev].Detection, s.sensors[k.sensor].nation
		if k.pitch > 0 || !event.Unclassified(d) {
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

// isPartOfLightning reports whether an event is one of several rumbles that began at once, at different places of a few
// kilometres. A lightning's channel is that long, so this holds even if classifiers call its thunder a launch.
func (s *scene) isPartOfLightning(f *found, all []found) bool {
	const seconds, fromM, toM, others = 8, 500, 7000, 2
	if s.pitch(&f.fit) <= rumblePitch {
		return false
	}
	parts := 0
	for i := range all {
		a, b := &f.fit.v, &all[i].fit.v
		apart := num.Norm3(a[nX]-b[nX], a[nY]-b[nY], 0)
		if math.Abs(a[nT]-b[nT]) < seconds && apart > fromM && apart < toM && s.pitch(&all[i].fit) > rumblePitch {
			parts++
		}
	}
	return parts >= others
}

// trackedFromOneSite reports whether an event consists of the tracks of radars at one site. A radar's false track and
// a liar's copy of it make such an event.
func (s *scene) trackedFromOneSite(f *fit) bool {
	site := func(w sight.Line) ground.Vec { return ground.ECEF(s.ev[w.Evidence].Detection.Pose.Position) }
	return !slices.ContainsFunc(f.sights, func(w sight.Line) bool {
		return s.ev[w.Evidence].Detection.Trajectory == nil || distance(site(w), site(f.sights[0])) > oneSite
	})
}

// skipsNearest reports whether more microphones missed an event than heard it, although they are nearer to it than half
// of those that did.
func (s *scene) skipsNearest(f *found, heardBy []bool) bool {
	ways := make([]float64, 0, len(f.fit.picks))
	for _, p := range f.fit.picks {
		ways = append(ways, s.distanceTo(&s.sensors[s.picks[p].sensor], &f.fit))
	}
	median, skipped := num.Median(ways), 0
	for _, i := range f.cluster.sensors {
		if sn := &s.sensors[i]; !heardBy[i] && !sn.gone && s.distanceTo(sn, &f.fit) < min(median, sn.reach) {
			skipped++
		}
	}
	return skipped > len(ways)
}

// vaguest is the sigma of a place, in metres, beyond which sounds locate nothing. One nation's copies of another's
// sounds make such events.
const vaguest = 10_000

func (f *found) isVague() bool { return f.modes[0].cov[0][0]+f.modes[0].cov[1][1] > num.Sq(vaguest) }
