package judge

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/internal/flight"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A second search is costly, so it runs only where some detections belong to no finding, and could prove a breach. The
// tests below only count such detections. They use no fit, so whatever a liar adds can only raise the counts.

const (
	// soundTravel is the longest time from a shot to the detections that prove it, and earshotM their greatest distance.
	soundTravel, earshotM = 40 * time.Second, 15_000
	// The speed of sound lies between these bounds, in m/s.
	slowestSoundMps, fastestSoundMps = 310, 365
	// maxPairedLeads is the most reports of fire around which the others are grouped. Each nation has an equal part
	// of it, so that one nation's flood does not displace the reports of the others.
	maxPairedLeads = 1000
	// minFireReports is the fewest microphones that can prove outgoing fire.
	minFireReports = 3
	// slowestStrikeMps is the speed that is assumed for an object that crossed the line more slowly.
	slowestStrikeMps = 50
)

// A suspicion is a set of leads that may be about one breach.
type suspicion struct {
	leads []event.Lead // the first is its seed
	// A proof needs the leads of `nations` nations, `backing` of them honest, and `least` leads without any e nations. A
	// tracked lead counts as minFireReports.
	nations, backing, least int
	isBlast                 bool
	beside                  []suspicion // further suspicions that the proof needs
	tally                   []share     // set by `count`
}

// share is the number of one nation's leads in a suspicion.
type share struct {
	nation treaty.Nation
	leads  int
}

// count counts each nation's leads, except those that belong to a finding.
func (s *suspicion) count(judged map[treaty.Ref]bool) {
	s.tally = nil
	for _, l := range s.leads {
		if judged[l.Ref] {
			continue
		}
		i := slices.IndexFunc(s.tally, func(k share) bool { return k.nation == l.Nation })
		if i < 0 {
			i, s.tally = len(s.tally), append(s.tally, share{nation: l.Nation})
		}
		if s.tally[i].leads++; l.Tracked {
			s.tally[i].leads += minFireReports - 1
		}
	}
	slices.SortFunc(s.tally, func(a, b share) int { return b.leads - a.leads })
	for i := range s.beside {
		s.beside[i].count(nil)
	}
}

// survives reports whether the counted leads suffice for a proof without the given nations.
func (s *suspicion) survives(w treaty.WatcherSet, absent []treaty.Nation) bool {
	var nations []treaty.Nation
	left := 0
	for _, k := range s.tally {
		if slices.Contains(absent, k.nation) || !w.Counts(k.nation) {
			continue
		}
		if nations = append(nations, k.nation); len(nations) > w.Resilience {
			left += k.leads
		}
	}
	return len(nations) >= s.nations && w.Honest(nations) >= s.backing && left >= s.least &&
		!slices.ContainsFunc(s.beside, func(o suspicion) bool { return !o.survives(w, absent) })
}

// suspicions returns those about the breaches of the period. It may omit those that begin in another area.
func (h *secondSearcher) suspicions() []suspicion {
	j, s, in := h.judge, h.scene, &h.SecondSearch
	var reports, sounds []event.Lead
	unclassified := map[treaty.Ref]bool{}
	for _, x := range s.between(in.From, in.Until.Add(soundTravel)) {
		d := x.Detection
		if h.judged[x.Ref] || !x.Independent || !event.IsWitness(j.accord, d) {
			continue
		}
		l := event.Lead{Ref: x.Ref, Nation: x.Nation, Time: d.Time.Value, At: d.Pose.Position}
		switch t := d.Trajectory; {
		case event.Heard(d):
			if sounds = append(sounds, l); event.Unclassified(d) {
				unclassified[x.Ref] = true
			}
			if sight.EndSaid(d) == sight.Muzzle && !h.landed[x.Ref] {
				reports = append(reports, l)
			}
		case d.Arrival != nil && d.Modality == treaty.ModalityAcoustic, !sight.HasLine(d), !sight.TellsOfFire(d), sight.OfFlight(d):
		default:
			if t != nil && len(t.Points) > 0 {
				l.At = t.Points[0].Position
			} else if t != nil && t.Launch != nil {
				l.At = t.Launch.Position
			}
			l.Tracked = true
			reports = append(reports, l)
		}
	}
	isJudged := func(members []treaty.Ref) bool {
		return !slices.ContainsFunc(members, func(r treaty.Ref) bool { return !h.judged[r] })
	}
	// An act has a lead from each sensor, but its breach cites only one of each nation.
	isKnown := func(l event.Lead) bool {
		return h.judged[l.Ref] || slices.ContainsFunc(in.Breaches, func(b *treaty.Assessment) bool {
			return j.IsOnSeenAct(b) && event.Within(b.Time, l.Time, sameshot.SightingWindow) &&
				groundDistanceM(b.Position, l.At) <= sameshot.SightingRadius
		})
	}
	return slices.Concat(fireSuspicions(reports, func(l event.Lead) bool { return h.due[l.Ref] && h.isInArea(l) }),
		strikeSuspicions(s.air.Dives(in.From, in.Until), s.air.Approaches(), sounds, unclassified),
		grouped(s.air.FastCrossings(isJudged), in, sameshot.SightingWindow, event.Backing),
		// Further nations can confirm an act whose beginning they missed.
		grouped(slices.DeleteFunc(j.movers.Leads(s.seen), isKnown), in, sameshot.SightingWindow, 1),
		grouped(slices.DeleteFunc(j.movers.Reports(s.seen), isKnown), in, sameshot.ReportWindow, event.Backing))
}

// IsOnSeenAct reports whether a breach is one on the ground that sensors saw, such as a crossing or a parked weapon.
func (j *Judge) IsOnSeenAct(b *treaty.Assessment) bool {
	i := slices.IndexFunc(j.accord.Clauses, func(c treaty.Clause) bool { return c.ID == b.Clause })
	return i >= 0 && b.Flight == nil && j.accord.Clauses[i].Act != treaty.ActFire
}

// between returns the evidence of a period.
func (s *Scene) between(from, until treaty.Time) []*event.Evidence {
	ev := s.Sounds.Evidence()
	index := func(t treaty.Time) int {
		return sort.Search(len(ev), func(i int) bool { return ev[i].Detection.Time.Value >= t })
	}
	return ev[index(from):index(until+1)]
}

// around returns the lead `seed`, followed by the other leads that `fits` accepts. `fits` gets a lead's distance from the
// seed in metres, and its delay in seconds.
func around(seed event.Lead, leads []event.Lead, fits func(l event.Lead, metres, later float64) bool) []event.Lead {
	metresTo, group := roughDistanceFrom(seed.At), []event.Lead{seed}
	for _, l := range leads {
		if l != seed && fits(l, metresTo(l.At), l.Time.Sub(seed.Time).Seconds()) {
			group = append(group, l)
		}
	}
	return group
}

// dueSeeds returns the detections that may seed a suspicion in the period. A shot's sounds spread over several
// periods, of which one must suffice. So a detection takes the time of its event in the first search, and an echo that
// of the sound before it. A liar can thereby move a seed to another period, but not remove it.
func (h *secondSearcher) dueSeeds() map[treaty.Ref]bool {
	ev := h.scene.between(h.From, h.Until.Add(soundTravel))
	origins := make(map[treaty.Ref]treaty.Time, len(ev))
	for i := range h.Events {
		if e := &h.Events[i]; h.isAudible(e) {
			for _, r := range slices.Concat(e.Members, e.Tracks) {
				origins[r] = e.Time
			}
		}
	}
	type explained struct{ heard, origin treaty.Time }
	due, last := map[treaty.Ref]bool{}, map[sensor]explained{}
	for _, x := range ev {
		if x.Detection.Status != nil {
			continue
		}
		t, k := x.Detection.Time.Value, sensor{x.Nation, x.Detection.Sensor}
		if origin, ok := origins[x.Ref]; ok && origin <= t && t.Sub(origin) < soundTravel {
			t, last[k] = origin, explained{t, origin}
		} else if before, ok := last[k]; ok && t.Sub(before.heard).Seconds() <= sameshot.EchoTime {
			t = before.origin
		}
		if t >= h.From && t < h.Until {
			due[x.Ref] = true
		}
	}
	return due
}

// fireSuspicions groups reports of outgoing fire, around each for which isSeed is true.
func fireSuspicions(reports []event.Lead, isSeed func(event.Lead) bool) (all []suspicion) {
	by, passed := map[treaty.Nation]int{}, map[treaty.Nation]int{}
	for _, l := range reports {
		by[l.Nation]++
	}
	for i, seed := range reports {
		passed[seed.Nation]++
		stride := int(by[seed.Nation]*len(by))/maxPairedLeads + 1
		if len(reports) > maxPairedLeads && (passed[seed.Nation]-1)%stride > 0 || !isSeed(seed) {
			continue
		}
		s := suspicion{backing: event.Backing, least: minFireReports, isBlast: true}
		s.leads = around(seed, reports[i:], func(l event.Lead, metres, later float64) bool {
			if seed.Tracked || l.Tracked {
				return metres <= earshotM
			}
			return metres <= earshotM && later <= 1+metres/slowestSoundMps
		})
		if slices.ContainsFunc(s.leads, func(l event.Lead) bool { return l.Tracked }) {
			s.backing = 1
		}
		all = append(all, s)
	}
	return all
}

// strikeSuspicions joins the ends of tracks (see flight.Picture.Dives) to the sounds that may have come from there.
// `unclassified` marks the sounds of plain recorders. Those are mostly false alarms, so only the nearest count.
func strikeSuspicions(
	dives [][]event.Lead, approaches []flight.Approach, sounds []event.Lead, unclassified map[treaty.Ref]bool,
) (all []suspicion) {
	const slackS, heardM, recordedM, besideM = 1.5, 8000, 3000, 1000
	ends := slices.Concat(dives...)
	for _, dive := range dives {
		passage := suspicion{leads: reaching(approaches, dive[len(dive)-1]), nations: event.Backing}
		if len(passage.leads) < passage.nations {
			continue
		}
		// Each plot of the dive is compared with the sounds, so omit at once those that are too early or late for all.
		byTime := func(a, b event.Lead) int { return cmp.Compare(a.Time, b.Time) }
		first := slices.MinFunc(dive, byTime).Time.Sub(dive[0].Time).Seconds()
		last := slices.MaxFunc(dive, byTime).Time.Sub(dive[0].Time).Seconds()
		near := around(dive[0], sounds, func(_ event.Lead, metres, later float64) bool {
			return metres <= earshotM &&
				later >= first-float64(2*slackS) && later <= last+float64(heardM)/slowestSoundMps+float64(2*slackS)
		})[1:]
		var best []event.Lead
		for _, end := range dive {
			if heard := around(end, near, func(l event.Lead, metres, later float64) bool {
				return metres <= heardM && (metres <= recordedM || !unclassified[l.Ref]) &&
					later >= metres/fastestSoundMps-slackS && later <= metres/slowestSoundMps+slackS
			}); len(heard) > len(best) {
				best = heard
			}
		}
		if len(best) > sound.MinArrivals {
			tracks := around(best[0], ends, func(_ event.Lead, metres, later float64) bool {
				return metres <= besideM && math.Abs(later) <= slackS
			})
			all = append(all, suspicion{
				leads: best, backing: 1, least: sound.MinArrivals, isBlast: true,
				beside: []suspicion{{leads: tracks, backing: 1}, passage},
			})
		}
	}
	return all
}

// reaching returns the crossings of the line from which an object can have reached the end of a track in time.
func reaching(approaches []flight.Approach, end event.Lead) (leads []event.Lead) {
	// A passage joins crossings that are some way apart, and its object can speed up.
	const slack, speedUp = sameshot.SightingWindow + 20*time.Second, 2
	metresTo := roughDistanceFrom(end.At)
	for _, a := range approaches {
		flown := end.Time.Sub(a.Time)
		reachM := sameshot.PassageReach + float64(speedUp*max(a.SpeedMps, slowestStrikeMps)*max(0, flown.Seconds()))
		if flown >= -slack && flown <= event.StrikeLookback+slack && metresTo(a.At) <= reachM {
			leads = append(leads, a.Lead)
		}
	}
	return leads
}

// grouped returns a suspicion for each lead of the period, with the leads nearby.
func grouped(leads []event.Lead, in *SecondSearch, window time.Duration, backing int) (all []suspicion) {
	for _, seed := range leads {
		if seed.Time >= in.From && seed.Time < in.Until {
			all = append(all, suspicion{backing: backing, leads: around(seed, leads, func(_ event.Lead, metres, later float64) bool {
				return metres <= sameshot.PassageReach && math.Abs(later) <= window.Seconds()
			})})
		}
	}
	return all
}
