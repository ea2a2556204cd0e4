package inquiry

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/node/inquiry/exhibit/analysis"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

const (
	// actSlack is how far the time in a determination may lie outside the period under inquiry. A larger gap suggests a
	// typing error.
	actSlack = 24 * time.Hour
	// clockSlack is how far the time in a determination may lie in the future, since the officer's clock may be fast.
	clockSlack = time.Minute
	// placeSlackM is how many metres the place in a determination may lie outside the area under inquiry, whatever the
	// weapon.
	placeSlackM = 10_000
)

// check refuses a determination whose time, place or weapon cannot fit the act under inquiry. It applies to the
// officer's own determination and to one copied from another nation.
func (d *Service) check(k *api.Case, b *treaty.Determination) error {
	subject := areaOf(k)
	if b.Finding == treaty.Breach {
		switch {
		case b.Party == "" || b.Clause == "" || b.Class == 0 || b.Time == 0 || len(b.Exhibits) == 0:
			return errors.New("a breach needs a party, a clause and at least one exhibit; " +
				"in an area, also a class and a time")
		case b.Time > d.Now().Add(clockSlack):
			return fmt.Errorf("the time of the act, %s, is in the future", b.Time)
		case subject.Gap(b.Time, b.Time).Abs() > actSlack:
			return fmt.Errorf("the time of the act, %s, is over a day outside the inquiry's period", b.Time)
		}
		if err := checkClass(d.Net.Accord, b); err != nil {
			return err
		}
	}
	return checkPlace(subject, b)
}

// areaOf returns the place and period that an inquiry is about. For an inquiry into a verdict, they come from the
// verdict that now stands, which may have superseded the one in the request.
func areaOf(k *api.Case) analysis.Subject {
	s := analysis.SubjectOf(&k.Request)
	if v := k.Subject; v != nil {
		s.Area.Centre, s.From, s.Until = v.Position, v.Time, v.Time
	}
	return s
}

// reachM returns how many metres a firing position may lie from the impact. Some missiles and drones fly farther, but a
// bound of thousands of kilometres would catch no typing errors.
func reachM(class treaty.EventClass) float64 {
	switch class {
	case treaty.ClassSmallArms, treaty.ClassShot, treaty.ClassBurst, treaty.ClassMortar:
		return placeSlackM
	case treaty.ClassTank:
		return 12_000
	case treaty.ClassArtillery:
		return 40_000
	case treaty.ClassMissile, treaty.ClassUAV, treaty.ClassDroneStrike, treaty.ClassAircraft, treaty.ClassGlideBomb:
		return 500_000
	}
	return 120_000
}

func checkPlace(subject analysis.Subject, b *treaty.Determination) error {
	outside := subject.Distance(b.Position)
	swapped := treaty.Position{LatE7: b.Position.LonE7, LonE7: b.Position.LatE7}
	switch reach := reachM(b.Class); {
	case outside <= placeSlackM:
	case swapped.Check() == nil && subject.Distance(swapped) <= min(placeSlackM, outside/10):
		return fmt.Errorf("the place of the act, %s, is %.0f km outside the inquiry's area, and its latitude and "+
			"longitude seem swapped: give the latitude first", b.Position, outside/1000)
	case outside > reach:
		return fmt.Errorf("the place of the act, %s, is %.0f km outside the inquiry's area, and the limit for %s is "+
			"%.0f km: give the place that was struck, or a firing position in range",
			b.Position, outside/1000, b.Class, reach/1000)
	}
	return nil
}

// siteNotes warns of a breach of a protected zone's clause if the weapon cannot reach any of its zones from the place
// of the act.
func siteNotes(accord *treaty.Accord, b *treaty.Determination) []string {
	sites := accord.SitesOf(b.Clause)
	if b.Finding != treaty.Breach || sites.IsEmpty() {
		return nil
	}
	frame := ground.NewFrame(b.Position)
	_, inRange := ground.NewAtlas(accord).At(&frame, max(b.Time, accord.Founded)).Zones(ground.Vec{}, reachM(b.Class))
	if !inRange.Intersect(sites).IsEmpty() {
		return nil
	}
	return []string{fmt.Sprintf("clause %s forbids fire into a protected zone, but none of its zones was in force within "+
		"%.0f km of %s: check the clause and the place", b.Clause, reachM(b.Class)/1000, b.Position)}
}

// unspecific lists the classes of event that describe a signal without identifying a weapon. A verdict from sensors may
// have such a class, which then becomes the default in the officer's determination.
var unspecific = []treaty.EventClass{
	treaty.ClassUndetermined, treaty.ClassExplosion, treaty.ClassLaunch, treaty.ClassImpact, treaty.ClassProjectile,
	treaty.ClassBurst, treaty.ClassShot, treaty.ClassMuzzleFlash, treaty.ClassThermal, treaty.ClassOther,
}

// checkClass refuses a determination whose clause, or a parent of that clause, cannot apply to the determination's
// class of weapon, whatever the calibre.
func checkClass(accord *treaty.Accord, b *treaty.Determination) error {
	i := slices.IndexFunc(accord.Clauses, func(c treaty.Clause) bool { return c.ID == b.Clause })
	if i < 0 || slices.Contains(unspecific, b.Class) {
		return nil // the tally refuses an unknown clause
	}
	clause := &accord.Clauses[i]
	conduct := treaty.Conduct{
		Act: clause.Act, Time: b.Time, Weapons: []treaty.Hypothesis{{Class: b.Class, Odds: treaty.Whole}},
	}
	if charge := treaty.NewRules(accord).Weigh(&conduct, new(treaty.LedgerFacts))[i]; charge.Inapplicable == 0 &&
		charge.Class+charge.Maybe == 0 {
		return fmt.Errorf("clause %s, %q, does not cover the class %s: give another class or clause "+
			"(truceline accord show)", clause.ID, clause.Text, b.Class)
	}
	return nil
}
