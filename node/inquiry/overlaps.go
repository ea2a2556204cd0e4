package inquiry

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"truceline/consensus/tally"
	"truceline/node/inquiry/exhibit/analysis"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// Two reports of the same act can differ by this much in time and place. Only an officer can tell whether such reports
// describe one act, so the tally cannot keep the act from being counted twice.
const (
	sameActTime = 5 * time.Minute
	sameActM    = 2000
)

// overlaps returns the verdicts and open inquiries that may concern the same act as the inquiry k. Each is close in
// time and place either to k's subject or to a breach that one of the given determinations finds. A verdict is included
// only if it is not superseded, and is a BREACH or the result of an inquiry.
func (d *Service) overlaps(k *api.Case, acts ...*treaty.Determination) (found []api.Overlap, err error) {
	areas := []analysis.Subject{areaOf(k)}
	for _, b := range acts {
		act := analysis.Subject{Area: treaty.Circle{Centre: b.Position}, From: b.Time, Until: b.Time}
		if b.Finding == treaty.Breach && (areas[0].Distance(b.Position) > 0 || areas[0].Gap(b.Time, b.Time) != 0) &&
			!slices.Contains(areas, act) {
			areas = append(areas, act)
		}
	}
	for _, area := range areas {
		verdicts, err := d.verdictsIn(k, area)
		if err != nil {
			return nil, err
		}
		for _, x := range slices.Concat(verdicts, d.inquiriesIn(k, area)) {
			if !slices.ContainsFunc(found, func(o api.Overlap) bool { return o.ID == x.ID }) {
				found = append(found, x)
			}
		}
	}
	return found, nil
}

func (d *Service) verdictsIn(k *api.Case, s analysis.Subject) (found []api.Overlap, err error) {
	lat, lon := s.Area.Centre.Degrees()
	verdicts, _, err := d.standingVerdicts(&index.Filter{
		From: s.From.Add(-sameActTime), Until: min(s.Until, math.MaxInt64/2).Add(sameActTime),
		Near: &index.Near{Lat: lat, Lon: lon, Km: (float64(s.Area.RadiusM) + sameActM) / 1000},
	})
	for _, v := range verdicts {
		// If the inquiry is into a verdict from sensors, skip other verdicts from sensors: the sensors have already
		// told those acts apart.
		relevant := v.Basis == treaty.BasisInquiry || v.Outcome == treaty.Breach && k.Subject == nil
		if relevant && v.ID != subjectID(k) && v.Inquiry != k.ID {
			text := fmt.Sprintf("verdict %s: %s", v.ID.Short(), events.Summary(v.Verdict))
			found = append(found, api.Overlap{ID: v.ID, Verdict: v.Verdict, Text: text})
		}
	}
	return found, err
}

func (d *Service) inquiriesIn(k *api.Case, s analysis.Subject) (found []api.Overlap) {
	for _, v := range d.allPending() {
		other := analysis.SubjectOf(&v.Request)
		near := s.Distance(other.Area.Centre) <= float64(other.Area.RadiusM)+sameActM &&
			s.Gap(other.From, other.Until).Abs() <= sameActTime
		// Skip another inquiry into the same verdict. The later result supersedes the earlier, so nothing counts twice.
		if near && v.State == treaty.InquiryOpen && v.ID != k.ID && (k.Subject == nil || v.Subject != k.Subject.ID) {
			text := fmt.Sprintf("open inquiry %s: %q", v.ID.Short(), v.Request.Question)
			found = append(found, api.Overlap{ID: v.ID, Inquiry: &v.Inquiry, Text: text})
		}
	}
	return found
}

func (d *Service) allPending() (views []tally.InquiryView) {
	d.Tally(func(s *tally.State) { views = s.Inquiries() })
	return views
}

// maxListed bounds the overlaps that an error message lists.
const maxListed = 5

// checkOverlaps refuses a determination of BREACH if a nearby verdict or open inquiry may already count the same act,
// unless the officer has said that the acts differ.
//
// If two open inquiries concern the same act, a nation may accuse in only one of them. Any two quorums share an honest
// nation, so at most one of the inquiries finds the breach.
func (d *Service) checkOverlaps(k *api.Case, b *treaty.Determination, o *api.Determine) error {
	if b.Finding != treaty.Breach || k.Subject != nil && k.Subject.Party == b.Party {
		return nil // only a new accusation can count twice
	}
	overlaps, err := d.overlaps(k, b)
	if err != nil {
		return err
	}
	repeats := func(party treaty.Party, clause treaty.ClauseID) bool {
		return party == b.Party && topClause(clause) == topClause(b.Clause)
	}
	var unanswered []api.Overlap
	for _, x := range overlaps {
		var accusers []treaty.Nation
		if x.Inquiry != nil {
			for _, v := range x.Inquiry.Votes {
				if repeats(v.Party, v.Clause) {
					accusers = append(accusers, v.Nation)
				}
			}
		}
		switch same := names(o.SameAct, x.ID); {
		case len(accusers) == 0 && (x.Verdict == nil || !repeats(x.Verdict.Party, x.Verdict.Clause)):
		case same && x.Verdict != nil:
			return fmt.Errorf("this breach already has a verdict, and would count twice: "+
				"request an inquiry into verdict %s", x.ID)
		case same && slices.Contains(accusers, d.Nation):
			return fmt.Errorf("this nation already accuses %s of this act in inquiry %s: let that inquiry decide, "+
				"or first determine there that it is inconclusive", b.Party, x.ID.Short())
		case !same && !names(o.OtherAct, x.ID):
			unanswered = append(unanswered, x)
		}
	}
	if len(unanswered) == 0 {
		return nil
	}
	return askSameAct(b.Party, unanswered)
}

func askSameAct(party treaty.Party, overlaps []api.Overlap) error {
	var list []string
	for _, x := range overlaps[:min(len(overlaps), maxListed)] {
		if x.Verdict != nil {
			list = append(list, "verdict "+x.ID.String())
		} else {
			list = append(list, "open inquiry "+x.ID.String())
		}
	}
	if more := len(overlaps) - maxListed; more > 0 {
		list = append(list, fmt.Sprintf("%d more", more))
	}
	return errors.New(string(party) + " is already accused under this clause near this place and time, in " +
		strings.Join(list, ", ") + ", and one act must not count twice: say whether it is the same act, " +
		"with --same-act ID or --other-act ID")
}

func topClause(id treaty.ClauseID) string {
	top, _, _ := strings.Cut(string(id), ".")
	return top
}

// names reports whether an officer's list contains id, a prefix of it, or the word "all".
func names(list []string, id treaty.Hash) bool {
	const minPrefix = 8
	return slices.ContainsFunc(list, func(name string) bool {
		return name == "all" || len(name) >= minPrefix && strings.HasPrefix(id.String(), name)
	})
}
