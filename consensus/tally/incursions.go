package tally

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// Under rules 5 an incident can propose an incursion. Its verdict is INCONCLUSIVE, but it needs a quorum like a
// finding, because it contests ground. An incursion lasts longer than its detections can be cited, so it is identified
// by origin, place and period (treaty.Contests.Same), and not by its detections.

func (c *incident) isIncursion() bool { return c.Body.IncursionFrom != "" }

// fits reports whether an assessment is of the kind that incident c asks for. Any incident may be answered with a plain
// INCONCLUSIVE.
func (c *incident) fits(a *treaty.Assessment) bool {
	if a.Incursion != nil {
		return a.Incursion.CameFrom == c.Body.IncursionFrom
	}
	return !c.isIncursion() || a.Finding == treaty.Inconclusive
}

// decideIncursion derives a verdict if a quorum's attestations to c report a new incursion, or add to a known one. It
// reports whether it did.
func (s *State) decideIncursion(c *incident, now treaty.Time, res *Result) bool {
	group := slices.DeleteFunc(slices.Clone(c.Attestations), func(a *attestation) bool { return a.Incursion == nil })
	if len(group) < s.net.Q || c.inCase.Closed {
		return false
	}
	count := outcome{finding: treaty.Inconclusive, quorum: true, agreeing: group, support: s.supportOf(group)}
	v := s.buildVerdict(c, count, now, true, false)
	found := s.net.Accord.ContestOf(s.incursionOf(group), v.Time, v.Position)
	v.Amends, v.Incursion = c.inCase.Current, &found.Incursion

	known := s.contests.Same(&found)
	if i := s.contests.Index(c.inCase.Current); i >= 0 {
		if known = s.contests[i : i+1].Same(&found); known == nil {
			return false // the amendment would replace its case's incursion with another
		}
	}
	if known != nil {
		found.Incursion = known.Incursion.Merge(found.Incursion)
		other := s.incidents[known.Incident]
		if found.Incursion == known.Incursion || known.ClosedAt != 0 || other != nil && other.inCase != c.inCase {
			return false
		}
		v.Amends, v.Time = known.Verdict, min(v.Time, known.Time)
	}
	v.Class = v.Incursion.Class()
	becomesMajor := v.Incursion.Major && (known == nil || !known.Incursion.Major)
	s.enterVerdict(c, v, true, now, res)
	if becomesMajor {
		res.Derived = append(res.Derived, s.inquiries.OpenUrgent(now, s.net.VerdictEntry(v))...)
	}
	return true
}

// incursionOf returns the medians of a quorum's counts. A flag that protects the invaded party needs more than f
// nations, and a return needs all but f of the group.
func (s *State) incursionOf(group []*attestation) treaty.Incursion {
	var major, wide, staying int
	for _, a := range group {
		if a.Incursion.Major {
			major++
		}
		if a.Incursion.Major && !a.Incursion.Light {
			wide++
		}
		if a.Incursion.ReturnedAt == 0 {
			staying++
		}
	}
	in := treaty.Incursion{
		CameFrom:  group[0].Incursion.CameFrom,
		Vehicles:  verdicts.Median(group, func(a *attestation) uint32 { return a.Incursion.Vehicles }),
		Armoured:  verdicts.Median(group, func(a *attestation) uint32 { return a.Incursion.Armoured }),
		People:    verdicts.Median(group, func(a *attestation) uint32 { return a.Incursion.People }),
		DepthM:    verdicts.Median(group, func(a *attestation) uint32 { return a.Incursion.DepthM }),
		CountedAt: verdicts.Median(group, func(a *attestation) treaty.Time { return a.Incursion.CountedAt }),
		Major:     major > s.net.F,
		Light:     major > s.net.F && wide <= s.net.F,
	}
	if staying <= s.net.F {
		in.ReturnedAt = verdicts.Median(group, func(a *attestation) treaty.Time { return a.Incursion.ReturnedAt })
	}
	return in
}

// isContested reports whether a quorum's BREACH accuses an invaded party of an act on contested ground.
func (s *State) isContested(count *outcome) bool {
	if len(s.contests) == 0 {
		return false
	}
	g := count.agreeing
	class := verdicts.Mode(g, func(a *attestation) treaty.EventClass { return a.Class })
	return s.contests.Protect(count.party, class, medianTime(g), medianPosition(g))
}

// reverseContested supersedes the sensors' breaches on ground that has become contested. The defender can fire, and be
// judged, before enough of a column has been counted. Under rules 6 it finds only the breaches that were not kept.
func (s *State) reverseContested(now treaty.Time, res *Result) {
	var accusing []*incident
	for _, c := range s.incidents {
		if c.Outcome == treaty.Breach && c.Verdict == c.inCase.Current {
			accusing = append(accusing, c)
		}
	}
	sortIncidents(accusing)
	for _, c := range accusing {
		if count := s.countVotes(c.Attestations); s.isContested(&count) {
			count.finding = treaty.Inconclusive
			count.failed.add(int(treaty.ReasonContestedGround))
			v := s.buildVerdict(c, count, now, false, false)
			v.Amends = c.Verdict
			s.enterVerdict(c, v, true, now, res)
		}
	}
}

// noteStanding updates the passages, the kept breaches and the contested ground with a new standing verdict.
func (s *State) noteStanding(id treaty.Hash, v *treaty.Verdict) {
	if i := s.findKept(v.Amends); i >= 0 {
		s.kept = slices.Delete(s.kept, i, i+1)
	}
	s.groundChanged = s.groundChanged || v.Incursion != nil || v.Occupation != nil ||
		s.net.Accord.Policy.RestoresBreaches() && s.contests.Index(v.Amends) >= 0
	s.passages = s.passages.With(id, v)
	s.contests = s.contests.With(s.net.Accord, id, v)
}

// advanceContests prolongs the incursions that would expire during their inquiry. It drops a contest once every node's
// own count of it has expired too.
func (s *State) advanceContests(before, now treaty.Time) {
	for i := range s.contests {
		c := &s.contests[i]
		if c.Until <= before || c.Until > now || c.ClosedAt != 0 {
			continue
		}
		for _, q := range s.inquiries.Views() {
			if q.Subject == c.Verdict && q.State == treaty.InquiryOpen {
				c.Until = max(c.Until, q.Deadline)
			}
		}
	}
	// While the horizon is held, older acts on that ground can still be judged.
	expired := s.Horizon(now).Add(s.net.Accord.Policy.Horizon() - treaty.ContestLife)
	s.contests = slices.DeleteFunc(s.contests, func(c treaty.Contest) bool {
		over := c.Until != 0 && c.Until < expired
		if over {
			s.forgetProtected(&c)
		}
		return over
	})
}

// Contests returns the incursions and occupations that contest ground, or have done so recently.
func (s *State) Contests() treaty.Contests { return slices.Clone(s.contests) }

// checkContests validates the contests of a decoded state.
func (s *State) checkContests() error {
	for i, c := range s.contests {
		switch {
		case !s.net.Accord.Policy.JudgesGround():
			return errors.New("it has contested ground, but the accord's rules have none")
		case c.Verdict.IsZero():
			return fmt.Errorf("contest %d has no verdict", i)
		case len(c.Ring) > 0:
			if _, err := treaty.NewOccupation(treaty.Hash{}, c.Ring); err != nil {
				return fmt.Errorf("contest %d: %w", i, err)
			}
		}
		if err := c.Position.Check(); err != nil {
			return fmt.Errorf("contest %d: %w", i, err)
		}
	}
	return nil
}

// incursionText returns the sentences about an incursion for a verdict's summary. The text is signed.
func (s *State) incursionText(v *treaty.Verdict) string {
	in, title := v.Incursion, "Incursion"
	if in.Major {
		title = "Major incursion"
	}
	var who []string
	switch {
	case in.Armoured > 0:
		who = append(who, fmt.Sprintf("%d vehicles (%d armoured)", in.Vehicles, in.Armoured))
	case in.Vehicles > 0:
		who = append(who, fmt.Sprintf("%d vehicles", in.Vehicles))
	}
	if in.People > 0 {
		who = append(who, fmt.Sprintf("%d people", in.People))
	}
	depth := "entered the buffer"
	if in.DepthM > 0 {
		depth = fmt.Sprintf("went at least %d m beyond the line", in.DepthM)
	}
	text := fmt.Sprintf("%s at %s, %s: about %s left the ground of %s and %s, say %d of %d nations.",
		title, verdicts.PositionText(v.Position), verdicts.TimeText(v.Time), strings.Join(who, " and "),
		verdicts.PartyText(s.net, in.CameFrom), depth, len(v.Attesters), s.net.N)
	if in.ReturnedAt != 0 {
		text += fmt.Sprintf(" As many had crossed the other way by %s.", verdicts.TimeText(in.ReturnedAt))
	}
	return text + " Sensors cannot tell an attack from a retreat, so this accuses nobody."
}
