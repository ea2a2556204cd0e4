package inquiry

import (
	"fmt"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// The texts in this file are signed, so rewording them requires a new version of the rules.

func (s *State) openingText(q *Pending) string {
	e := s.describe(q)
	text := fmt.Sprintf("is open at the request of %d nations, which accuses nobody. ", len(e.Joined))
	if len(q.Covered) > 0 {
		text += fmt.Sprintf("It covers %d verdicts. ", 1+len(q.Covered))
	}
	if s.net.Accord.Policy.HearsNamedParty() {
		return text + fmt.Sprintf("A party is heard once %d nations name it. The inquiry ends at %s.",
			s.net.F+1, verdicts.TimeText(e.Deadline))
	}
	return text + fmt.Sprintf("The hearing ends at %s, and the inquiry at %s.",
		verdicts.TimeText(e.HearingEnds), verdicts.TimeText(e.Deadline))
}

// openEntry returns the ledger entry that announces a development in an open inquiry. The entry lists no votes, because
// they can still change.
func (s *State) openEntry(q *Pending, now treaty.Time, event string) []byte {
	e := s.describe(q)
	e.Votes = []treaty.InquiryVote{}
	return s.encodeEntry(&e, now, event)
}

// closingEntry returns the entry that ends an inquiry.
func (s *State) closingEntry(q *Pending, state treaty.InquiryState, verdict treaty.Hash, now treaty.Time) []byte {
	e, group := s.describe(q), q.largestAgreement()
	e.State, e.Verdict = state, verdict
	count := fmt.Sprintf("Determinations: %d of %d nations. Largest agreement: %d; the quorum is %d.",
		len(q.Votes), s.net.N, len(group), s.net.Q)
	var event string
	switch state {
	case treaty.InquiryDecided:
		event = fmt.Sprintf("is decided by verdict %s. %s", verdict.Short(), count)
	case treaty.InquiryLapsed:
		event = "has lapsed without a verdict. " + count
		switch {
		case q.dismissed:
			event = fmt.Sprintf("ends, because verdict %s has withdrawn or cleared its incursion. %s",
				q.subjectID.Short(), count)
		case len(group) < s.net.Q:
		case s.lacksGround(q, group):
			event += " The quorum did not agree on the occupied ground."
		case s.hearingOver(q, group[0].Body.Party, now):
			event += " The quorum relied on too few sources."
		default:
			event += " The hearing had not ended."
		}
	default:
		event = "ends under this accord, because the next has taken over. " + count
	}
	return s.encodeEntry(&e, now, event)
}

func (s *State) encodeEntry(e *treaty.Inquiry, now treaty.Time, event string) []byte {
	e.LedgerTime = s.net.Accord.Policy.EntryTime(now)
	e.Summary = fmt.Sprintf("Inquiry %s %s", e.Request.ID().Short(), event)
	if e.Exercise {
		e.Summary = "EXERCISE. " + e.Summary
	}
	return s.net.InquiryEntry(e)
}
