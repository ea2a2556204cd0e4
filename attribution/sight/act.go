package sight

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Act is a forbidden act as one sensor tracked it, from the first plot at which a clause clearly applies.
type Act struct {
	sighting
	Conduct treaty.Conduct // the act as input for the accord's rules
	Holds   [2]float64     // probability that each party holds the place

	course      course
	refs        []treaty.Ref
	probability float64 // highest probability along the track that a clause applies
	onset       onset
}

// onset records whether a nation saw an act begin. Only an act that was seen to begin can start an event; the others
// can only corroborate one.
type onset int

const (
	seenToBegin onset = iota
	onsetUnseen       // the object was already beyond the line or in the zone when first plotted
	seenBefore        // the nation had seen the act earlier, with any of its sensors
)

const (
	// minProbability is the probability of a forbidden act that each sensor must reach from its own plots. confirmPlots
	// is the number of consecutive plots that must reach that probability.
	minProbability = 0.9
	confirmPlots   = 3
	// citedPlots is the number of plots that an act cites as evidence: the plots that confirm it, and equally many from
	// just before.
	citedPlots = confirmPlots + confirmPlots
	// marginSigmas is the radius, in sigmas, of the error region around an object's position. That whole region must
	// lie in the forbidden area. A sigma here combines the sensor's error with the error of the accord's line.
	marginSigmas = 2.5
	// maxActs bounds the forbidden acts that one sensor can contribute to one search. maxTracked bounds the plots of
	// one sensor that are tracked.
	maxActs    = 16
	maxTracked = 4096
)

// leastControl returns, for each party, the lowest probability that it holds the ground at any of the given map
// samples.
func leastControl(spots []ground.Spot) [2]float64 {
	least := [2]float64{1, 1}
	for i := range spots {
		for x := range least {
			least[x] = min(least[x], spots[i].Odds[x])
		}
	}
	return least
}

// classHypotheses returns the probability of each class of object, and the most frequent class among the plots.
// Successive classifications are correlated, so the plots count as only two independent observations.
func classHypotheses(ps []plot) (hs []treaty.Hypothesis, best treaty.EventClass) {
	classes := [...]treaty.EventClass{treaty.ClassVehicle, treaty.ClassUAV, treaty.ClassPerson, treaty.ClassTank}
	var n [len(classes)]int
	for i := range ps {
		n[slices.Index(classes[:], ps[i].class)]++
	}
	pairs := 0
	for _, k := range n {
		pairs += int(k * k)
	}
	most := 0
	for i, k := range n {
		if k == 0 {
			continue
		}
		hs = append(hs, treaty.Hypothesis{
			Class: classes[i],
			Odds:  num.PPB(float64(0.98 * float64(int(k*k)) / float64(pairs))),
		})
		if k > most {
			best, most = classes[i], k
		}
	}
	return hs, best
}

// owner returns the index of the party whose markings (insignia) the sensor saw on the tracked object. It ignores plots
// that may be another object's. It returns -1 if the plots show no markings, or those of both parties.
func (j *Finder) owner(tr *track) int {
	who := treaty.Party("")
	for i := range tr.plots[min(tr.ambiguousUntil, len(tr.plots)):] {
		switch o := tr.plots[tr.ambiguousUntil+i].owner; {
		case o == "" || o == who:
		case who != "":
			return -1
		default:
			who = o
		}
	}
	return slices.IndexFunc(j.accord.Parties, func(p treaty.PartyInfo) bool { return p.Code == who })
}

// acts forms tracks from a sensor's plots, and returns the forbidden acts that the tracks show. The result `marks` has
// a sighting for each plot that is part of an act, and for each plot of an object whose markings identify its owner.
// The result `dropped` lists the plots that exceed the limits for one sensor.
//
// A crossing or an entry into a zone can start an event only if the track begins outside the forbidden area. A vehicle
// that is lost and reacquired beyond the line therefore does not cross twice. A forbidden flight or a parked weapon
// needs no such beginning, because drones take off, and tanks leave cover, inside forbidden areas.
func (j *Finder) acts(w *sensor) (out []Act, marks []sighting, dropped []treaty.Ref) {
	for i := maxTracked; i < len(w.plots); i++ {
		dropped = append(dropped, w.plots[i].ref)
	}
	w.plots = w.plots[:min(len(w.plots), maxTracked)]
	if len(w.plots) < confirmPlots {
		return nil, nil, nil
	}
	g := j.atlas.At(&w.frame, w.plots[0].t)
	home := func(p *plot) int {
		holds := leastControl(g.Around(p.at[0], p.at[1], p.ee+p.biasM2, p.en, p.nn+p.biasM2, marginSigmas))
		return slices.IndexFunc(holds[:], func(p float64) bool { return p >= minProbability })
	}
	w.tracks = w.follow(home)
	for _, tr := range w.tracks {
		tr.owner = j.owner(tr)
	}
	for _, tr := range w.tracks {
		// A track that is too short to confirm an act is still useful if it shows the owner's markings.
		if len(tr.plots) < confirmPlots && tr.owner < 0 {
			continue
		}
		ks, class := classHypotheses(tr.plots)
		run, came, owner, begun := 0, false, tr.owner, tr.at(0)
		var latest *Act
		doing := treaty.Act(0)
		for i := range tr.plots {
			c := tr.at(i)
			spots := g.Around(c.x, c.y, c.ee, c.en, c.nn, marginSigmas)
			a := Act{course: c, Holds: leastControl(spots)}
			a.sighting = sighting{
				sensor: w, track: tr, class: class, owner: owner, t: tr.plots[i].t, place: w.frame.Earth(c.x, c.y),
				speedMps: min(speedOf(class), math.Sqrt(num.Sq(c.vx)+num.Sq(c.vy))),
			}
			a.Nation, a.ref, a.sighting.Sealed = w.nation, tr.plots[i].ref, tr.plots[i].independent
			a.varianceM2 = c.ee + c.nn
			moved := num.Sq(c.x-begun.x)+num.Sq(c.y-begun.y) > float64(9*(c.ee+c.nn+begun.ee+begun.nn))
			if a.probability = j.matchClause(&a, spots, ks, tr.startParty, moved); a.What != doing {
				run, came, latest, doing = 0, i > 0, nil, a.What
			}
			if doing == 0 {
				// Keep the sighting because it identifies the owner. This sensor may lose the object before another
				// sensor sees it do something forbidden.
				if owner >= 0 {
					marks = append(marks, a.sighting)
				}
				continue
			}
			run++
			a.confirmed = run >= confirmPlots
			marks = append(marks, a.sighting)
			// If this plot shows the current act with a higher probability, as when it is deeper in the forbidden area,
			// base the act on this plot.
			if latest != nil && a.probability > latest.probability && a.t.Sub(latest.t) <= sameActWindow {
				latest.probability, latest.Conduct, latest.Holds = a.probability, a.Conduct, a.Holds
				latest.refs[len(latest.refs)-1] = a.ref
			}
			if run != confirmPlots {
				continue
			}
			if len(out) >= maxActs {
				dropped = append(dropped, a.ref)
				continue
			}
			if !came && a.isEntry() {
				a.onset = onsetUnseen
			}
			a.t = tr.plots[i+1-confirmPlots].t
			a.cite(tr.plots[max(0, i+1-citedPlots) : i+1])
			a.refs = append(a.refs, a.ref) // Also cite the plot at which the act is most probable.
			out = append(out, a)
			latest = &out[len(out)-1]
		}
	}
	return out, marks, dropped
}

// Time returns when the act began.
func (a *Act) Time() treaty.Time { return a.t }

// Modality returns the modality of the sensor that saw the act.
func (a *Act) Modality() treaty.Modality { return a.sensor.modality }

// isEntry reports whether the act is a crossing of a line or a movement into a zone.
func (a *Act) isEntry() bool { return a.What == treaty.ActCrossing || a.What == treaty.ActMovement }

// surer reports whether the act `a` is better evidence than b, which the same nation saw. An act wins if its plots were
// sealed before they could have been copied from another nation. If both or neither were, the more probable act wins.
func (a *Act) surer(b *Act) bool {
	return a.Sealed && !b.Sealed || a.Sealed == b.Sealed && a.probability > b.probability
}

func (a *Act) cite(ps []plot) {
	a.Sealed = true
	for i := range ps {
		a.refs = append(a.refs, ps[i].ref)
		a.Sealed = a.Sealed && ps[i].independent
	}
}

// matchClause returns the probability that a clause forbids what the sighting shows, or 0. It fills in a.What and
// a.Conduct. `home` is the index of the party on whose ground the track started.
//
// Only an object's markings establish its owner, because an unmarked object that crosses the line may be returning to
// its own side. Without markings, the clauses are tested as if the object belonged to the party on whose ground it
// started. If a clause then applies, the act becomes an event, but accuses no party. A parked weapon counts against the
// holder of the ground, unless it came from the other side.
func (j *Finder) matchClause(a *Act, spots []ground.Spot, ks []treaty.Hypothesis, home int, moved bool) (odds float64) {
	suspect := a.owner
	if suspect < 0 {
		suspect = home
	}
	if suspect < 0 {
		return 0
	}
	a.Conduct = treaty.Conduct{Time: a.t, Weapons: ks, Places: make([]treaty.Spot, len(spots))}
	for i := range spots {
		a.Conduct.Places[i] = spots[i].Treaty()
	}
	deeds := []treaty.Act{treaty.ActCrossing}
	switch {
	case flies(a.class):
		deeds = append(deeds, treaty.ActFlight)
	case a.class == treaty.ClassTank && a.Holds[suspect] >= minProbability:
		deeds = append(deeds, treaty.ActPresence)
	}
	if moved && !flies(a.class) {
		deeds = append(deeds, treaty.ActMovement)
	}
	for _, what := range deeds {
		supposed := a.Conduct
		supposed.Act, supposed.Owner[suspect] = what, treaty.Whole
		if odds = clauseProbability(j.rules.Weigh(&supposed, new(treaty.LedgerFacts))); odds == 0 {
			continue
		}
		a.What, a.Conduct.Act = what, what
		if a.owner >= 0 {
			a.Conduct.Owner[a.owner] = treaty.Whole
		}
		return odds
	}
	return 0
}

// clauseProbability returns the highest probability that a clause applies to the weapon and place, for either party. It
// returns 0 if that probability is below the square of minProbability. It ignores the clauses' exceptions, which the
// assessment applies later.
func clauseProbability(charges []treaty.Charge) (odds float64) {
	for _, c := range charges {
		if c.Inapplicable == 0 {
			odds = max(odds, float64((c.Class+c.Maybe).Float()*c.Area.Float()))
		}
	}
	if odds < float64(minProbability*minProbability) {
		return 0
	}
	return odds
}
