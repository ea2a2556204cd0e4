package sight

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Act is what one sensor saw done, from the moment on at which a clause surely forbids it.
type Act struct {
	sighting
	Conduct treaty.Conduct // as it may be held against somebody
	Holds   [2]float64     // odds that each party holds the place

	course course
	refs   []treaty.Ref
	depth  float64 // how surely a clause binds where it was surest
	begun  beginning
}

// beginning is what a nation knows of how an act began. Only who saw it begin makes an event of it; the others are
// witnesses.
type beginning int

const (
	seenToBegin beginning = iota
	unseen                // it was beyond the line, or in the zone, when this sensor found it
	seenBefore            // by another of the nation's sensors, or before it was lost
)

const (
	// convinced is what each sensor must be by itself; confirmed is how many plots on end must say so.
	convinced = 0.9
	confirmed = 3
	// tellers are how many plots of a sensor an act cites: those that confirm it, and as many before.
	tellers = confirmed + confirmed
	// wholeWay is how many sigmas around a place, of the sensor and of the drawn line, must all lie where a clause
	// forbids to be.
	wholeWay = 2.5
	// maxActs bounds the acts of one sensor in one look, maxTracked the plots of one that are followed.
	maxActs    = 16
	maxTracked = 4096
)

// holders are the odds that each party holds a place, at the spot around it where they are least.
func holders(spots []ground.Spot) [2]float64 {
	least := [2]float64{1, 1}
	for i := range spots {
		for x := range least {
			least[x] = min(least[x], spots[i].Odds[x])
		}
	}
	return least
}

// guesses are the odds of what a thing is, from what its plots took it for: as if two of them, drawn at random, were
// two looks of their own and the rest repeated them.
func guesses(ps []plot) (hs []treaty.Hypothesis, best treaty.EventClass) {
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

// owner is whose a thing is, where plots say so and none says otherwise: an index into Parties, or -1.
func (j *Finder) owner(tr *track) int {
	who := treaty.Party("")
	for i := range tr.plots[min(tr.mixed, len(tr.plots)):] {
		switch o := tr.plots[tr.mixed+i].owner; {
		case o == "" || o == who:
		case who != "":
			return -1
		default:
			who = o
		}
	}
	return slices.IndexFunc(j.accord.Parties, func(p treaty.PartyInfo) bool { return p.Code == who })
}

// acts are what a sensor saw done that some clause forbids, and marks where it went on, or where its markings were read
// before. Whoever goes over a line or into a zone must have been seen to come, by some: a vehicle that is lost and
// found again beyond the line has not crossed it again. Drones start, and tanks come out of a wood, where they may not
// be. dropped are the plots that exceed the sensor's limits.
func (j *Finder) acts(w *watcher) (out []Act, marks []sighting, dropped []treaty.Ref) {
	for i := maxTracked; i < len(w.plots); i++ {
		dropped = append(dropped, w.plots[i].ref)
	}
	w.plots = w.plots[:min(len(w.plots), maxTracked)]
	if len(w.plots) < confirmed {
		return nil, nil, nil
	}
	g := j.atlas.At(&w.frame, w.plots[0].t)
	home := func(p *plot) int {
		holds := holders(g.Around(p.at[0], p.at[1], p.ee+p.common, p.en, p.nn+p.common, wholeWay))
		return slices.IndexFunc(holds[:], func(p float64) bool { return p >= convinced })
	}
	w.tracks = w.follow(home)
	for _, tr := range w.tracks {
		tr.owner = j.owner(tr)
	}
	for _, tr := range w.tracks {
		if len(tr.plots) < confirmed && tr.owner < 0 { // one look is enough to read markings
			continue
		}
		ks, class := guesses(tr.plots)
		run, came, owner, begun := 0, false, tr.owner, tr.at(0)
		var latest *Act
		doing := treaty.Act(0)
		for i := range tr.plots {
			c := tr.at(i)
			spots := g.Around(c.x, c.y, c.ee, c.en, c.nn, wholeWay)
			a := Act{course: c, Holds: holders(spots)}
			a.sighting = sighting{
				by: w, track: tr, class: class, owner: owner, t: tr.plots[i].t, place: w.frame.Earth(c.x, c.y),
				speed: min(speedOf(class), math.Sqrt(num.Sq(c.vx)+num.Sq(c.vy))),
			}
			a.Nation, a.ref, a.sighting.Sealed = w.nation, tr.plots[i].ref, tr.plots[i].independent
			a.off2 = c.ee + c.nn
			moved := num.Sq(c.x-begun.x)+num.Sq(c.y-begun.y) > float64(9*(c.ee+c.nn+begun.ee+begun.nn))
			if a.depth = j.forbidden(&a, spots, ks, tr.home, moved); a.What != doing {
				run, came, latest, doing = 0, i > 0, nil, a.What
			}
			if doing == 0 {
				if owner >= 0 { // who reads markings may lose the thing before it does what it may not
					marks = append(marks, a.sighting)
				}
				continue
			}
			run++
			a.firm = run >= confirmed
			marks = append(marks, a.sighting)
			if latest != nil && a.depth > latest.depth && a.t.Sub(latest.t) <= atOnce { // farther in, and surer
				latest.depth, latest.Conduct, latest.Holds = a.depth, a.Conduct, a.Holds
				latest.refs[len(latest.refs)-1] = a.ref
			}
			if run != confirmed {
				continue
			}
			if len(out) >= maxActs {
				dropped = append(dropped, a.ref)
				continue
			}
			if !came && a.came() {
				a.begun = unseen
			}
			a.t = tr.plots[i+1-confirmed].t
			a.cite(tr.plots[max(0, i+1-tellers) : i+1])
			a.refs = append(a.refs, a.ref) // where it was surest
			out = append(out, a)
			latest = &out[len(out)-1]
		}
	}
	return out, marks, dropped
}

// Time returns when the act began.
func (a *Act) Time() treaty.Time { return a.t }

// Modality is how it was seen.
func (a *Act) Modality() treaty.Modality { return a.by.modality }

// came reports whether an act is one of coming: over a line, or into a zone.
func (a *Act) came() bool { return a.What == treaty.ActCrossing || a.What == treaty.ActMovement }

// surer reports whether an act is better evidence than another of its nation: sealed in time, and farther in.
func (a *Act) surer(b *Act) bool {
	return a.Sealed && !b.Sealed || a.Sealed == b.Sealed && a.depth > b.depth
}

func (a *Act) cite(ps []plot) {
	a.Sealed = true
	for i := range ps {
		a.refs = append(a.refs, ps[i].ref)
		a.Sealed = a.Sealed && ps[i].independent
	}
}

// forbidden reports whether a clause forbids what is done where a sensor sees it, and fills in by whom and how. Whose a
// thing is only its marks tell, or who saw them: it may be on its way home. For whoever came over from home it seems
// so, which is worth a look and no accusation. A weapon that stands somewhere is the responsibility of who holds the
// place, unless it came from the other side.
func (j *Finder) forbidden(a *Act, spots []ground.Spot, ks []treaty.Hypothesis, home int, moved bool) (odds float64) {
	a.Conduct = treaty.Conduct{Time: a.t, Weapons: ks}
	for i := range spots {
		a.Conduct.Places = append(a.Conduct.Places, spots[i].Treaty())
	}
	suspect := a.owner
	if suspect < 0 {
		suspect = home
	}
	if suspect < 0 {
		return 0
	}
	deeds := []treaty.Act{treaty.ActCrossing}
	switch {
	case flies(a.class):
		deeds = append(deeds, treaty.ActFlight)
	case a.class == treaty.ClassTank && a.Holds[suspect] >= convinced:
		deeds = append(deeds, treaty.ActPresence)
	}
	if moved && !flies(a.class) {
		deeds = append(deeds, treaty.ActMovement)
	}
	for _, what := range deeds {
		supposed := a.Conduct
		supposed.Act, supposed.Owner[suspect] = what, treaty.Whole
		if odds = binding(j.rules.Weigh(&supposed, new(treaty.Docket))); odds == 0 {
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

// binding is how surely some clause binds there, whoever did it, and 0 where that is not sure enough; whether an
// exception allows it is for the assessment to say.
func binding(charges []treaty.Charge) (odds float64) {
	for _, c := range charges {
		if c.Silent == 0 {
			odds = max(odds, float64((c.Class+c.Maybe).Float()*c.Area.Float()))
		}
	}
	if odds < float64(convinced*convinced) {
		return 0
	}
	return odds
}
