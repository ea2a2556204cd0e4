package search

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// Any event that may be weapons fire is proposed, whatever the finding, because an undecided or permitted shot is also
// of public interest. Thunder and noise are not proposed unless they gain evidence.

// nothingToJudge reports whether an assessed event needs no verdict. In the event's final assessment (phase LastLook)
// the answer must also hold with each nation's evidence left out in turn, so that one Byzantine nation cannot disguise
// a shot as thunder. `all` holds the events of the same search.
func (s *Searcher) nothingToJudge(
	in *Snapshot, e *attribution.Event, a *Assessment, all []attribution.Event, facts *treaty.LedgerFacts,
) bool {
	// Forged evidence can make a shot look like noise or like another round's sound, so a BREACH is always judged.
	if e.MayBeNoise || a.Flight == nil && (e.Absence != nil || isByproduct(e, all)) {
		return a.Finding != treaty.Breach
	}
	return e.Act == 0 && a.Flight == nil && !mayBeFire(e, &a.Assessment) &&
		(a.Phase != LastLook || !slices.ContainsFunc(e.Nations, func(k treaty.Nation) bool {
			// Preparing the whole line again costs as much as twenty assessments.
			whole := s.prepare(in).Analysis
			if p, ok := whole.(*attribution.Prepared); ok && !p.LocatesWithout(k, e, all) {
				return false
			}
			others := slices.DeleteFunc(slices.Clone(in.Evidence), func(x attribution.Evidence) bool { return x.Nation == k })
			b, _ := s.analyse(s.Judge, others, whole).Examine(*e, facts, attribution.Context{Events: all, Early: true})
			return mayBeFire(e, &b)
		}))
}

// mayBeFire reports whether an event may have been weapons fire. An event that sounds like a weapon qualifies wherever
// it happened, since a shell lands far from its gun. Any other event qualifies if a breach is more likely than not, on
// the assumption that the place belongs to the party most likely to hold it. So doubt about who holds the place does
// not disqualify an event.
func mayBeFire(e *attribution.Event, a *treaty.Assessment) bool {
	for _, r := range a.Reasons {
		if r == treaty.ReasonNotFire || r == treaty.ReasonNotConfirmed || r == treaty.ReasonExcluded {
			return false
		}
	}
	// Air surveillance radars sometimes mistake a climbing aircraft for a shell.
	if a.Finding == treaty.Inconclusive && slices.Equal(a.Modalities, []treaty.Modality{treaty.ModalityRadar}) {
		return false
	}
	// Radars cannot detect an explosion. If radars are the only evidence, ClassExplosion merely means that several
	// tracks begin at one place.
	if a.Class == treaty.ClassExplosion && len(a.Modalities) > 0 && !slices.ContainsFunc(a.Modalities, isNonRadar) {
		return false
	}
	return soundsLikeWeapon(e) || 2*a.Likelihood > max(a.Control.A, a.Control.B)
}

func isNonRadar(m treaty.Modality) bool {
	return m != treaty.ModalityRadar && m != treaty.ModalityWeaponRadar
}

// isUnmarked reports whether an event is an undecided sighting of a person or a vehicle without markings.
func isUnmarked(e *attribution.Event, a *Assessment) bool {
	return e.Act != 0 && !e.Act.IsFlight() && a.Finding == treaty.Inconclusive && len(e.Corroborating) == 0 &&
		attribution.OnGround(&treaty.Detection{Class: e.ClassGuess})
}

// An incursion's verdict replaces those on its single objects for partOfIncursion after its last change.
const partOfIncursion = time.Hour

// belongsToIncursion reports whether the verdict on an incursion already describes an unmarked object.
func belongsToIncursion(e *attribution.Event, a *Assessment, facts *treaty.LedgerFacts) bool {
	return isUnmarked(e, a) && slices.ContainsFunc(facts.Contested, func(c treaty.Contest) bool {
		changed := max(c.Incursion.CountedAt, c.Incursion.ReturnedAt)
		// Without numbers the reach is the narrow one. The wider reach is that of the defender's guns.
		c.Incursion = treaty.Incursion{CameFrom: c.Incursion.CameFrom}
		return !c.Verdict.IsZero() && e.Time.Sub(changed) <= partOfIncursion && c.Contains(e.Time, e.Position)
	})
}
