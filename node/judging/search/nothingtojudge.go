package search

import (
	"slices"

	"truceline/attribution"
	"truceline/treaty"
)

// An event that may be fire is proposed whatever the finding, since an undecided or allowed shot is of public interest
// too. Thunder and noise are not proposed unless they gain evidence.

// nothingToJudge reports whether the nations need not judge an assessed event. At the last look that must also hold
// without any one nation, or a liar could have a shot taken for thunder.
func (s *Searcher) nothingToJudge(e *attribution.Event, a *Assessment, docket *treaty.Docket) bool {
	if e.MayBeNoise { // a liar can make a shot look like noise, but cannot hide a breach that way
		return a.Finding != treaty.Breach
	}
	return e.Act == 0 && a.Flight == nil && !mayBeFire(e, &a.Assessment) &&
		(a.Phase != LastLook || !slices.ContainsFunc(e.Nations, func(k treaty.Nation) bool {
			others := slices.DeleteFunc(slices.Clone(s.evidence), func(x attribution.Evidence) bool { return x.Nation == k })
			b := s.prepare().Next(others).Assess(*e, docket)
			return mayBeFire(e, &b)
		}))
}

// mayBeFire reports whether a sound may have been fire: it is that of a weapon, wherever that stood, for a shell comes
// down elsewhere than it was fired; or nobody can tell, and a breach is likelier than not, whichever party held the
// place.
func mayBeFire(e *attribution.Event, a *treaty.Assessment) bool {
	for _, r := range a.Reasons {
		if r == treaty.ReasonNotFire || r == treaty.ReasonNotConfirmed || r == treaty.ReasonExcluded {
			return false
		}
	}
	// Air radars take an aircraft's climb for a shell's now and then.
	if a.Finding == treaty.Inconclusive && slices.Equal(a.Modalities, []treaty.Modality{treaty.ModalityRadar}) {
		return false
	}
	// Radars hear no explosion: their tracks lead back to one place, and none of them shows fire.
	if a.Class == treaty.ClassExplosion && len(a.Modalities) > 0 && !slices.ContainsFunc(a.Modalities, isNoRadar) {
		return false
	}
	return soundsLikeWeapon(e) || 2*a.Likelihood > max(a.Control.A, a.Control.B)
}

func isNoRadar(m treaty.Modality) bool {
	return m != treaty.ModalityRadar && m != treaty.ModalityWeaponRadar
}
