package judging

import (
	"slices"

	"truceline/attribution"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// Nobody is asked about thunder. What was fire, or may have been, is proposed whatever this node finds, an INCONCLUSIVE
// too: people want to know of a shot near the line, or of one that was allowed. What else is heard is left alone, until
// more tells of it.

// nothingToJudge reports whether the nations need not judge an event that was assessed. At the last look it must be so
// without any one nation too: else a liar could have a shot taken for thunder, and nobody would hear of it.
func nothingToJudge(j *attribution.Judge, job *judgeJob, a *treaty.Assessment) bool {
	e := job.event
	return e.Act == 0 && a.Flight == nil && !mayBeFire(e, a) &&
		(job.phase != cases.LastLook || !slices.ContainsFunc(e.Nations, func(k treaty.Nation) bool {
			others := slices.DeleteFunc(slices.Clone(job.evidence), func(x attribution.Evidence) bool {
				return x.Nation == k
			})
			b := j.AssessWith(others, *e, job.grounds.Docket)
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
	return cases.SoundsLikeWeapon(e) || 2*a.Likelihood > max(a.Control.A, a.Control.B)
}
