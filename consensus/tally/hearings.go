package tally

import (
	"fmt"
	"slices"

	"truceline/treaty"
)

// hearing is the time in which a party can reply to an accusation. It is immutable.
type hearing struct {
	Party treaty.Party `cbor:"1,keyasint"`
	Since treaty.Time  `cbor:"2,keyasint"`
}

// hearings returns the hearings that have started, oldest first. Under rules 3 those of both parties start with the
// inquiry.
func (s *State) hearings(q *inquiry) []hearing {
	if s.net.Accord.Policy.HearsNamedParty() {
		return q.Hearings
	}
	parties := s.net.Accord.Parties
	return []hearing{{parties[0].Code, q.Since}, {parties[1].Code, q.Since}}
}

func (s *State) hearingEnd(h hearing) treaty.Time {
	return h.Since.Add(s.net.Accord.Inquiries.Hearing())
}

// heard reports whether a party's hearing has ended.
func (s *State) heard(q *inquiry, party treaty.Party, now treaty.Time) bool {
	return slices.ContainsFunc(s.hearings(q),
		func(h hearing) bool { return h.Party == party && s.hearingEnd(h) <= now })
}

// startHearing starts a party's hearing once f+1 nations name it, so that liars alone cannot use it up.
func (s *State) startHearing(q *inquiry, party treaty.Party, now treaty.Time, res *Result) {
	if party == "" || slices.ContainsFunc(s.hearings(q), func(h hearing) bool { return h.Party == party }) {
		return
	}
	naming := 0
	for _, v := range q.Votes {
		if v.Body.Party == party {
			naming++
		}
	}
	if naming <= s.net.F {
		return
	}
	// The hearing starts when the accused can read the entry.
	h := hearing{party, min(s.net.Accord.Policy.EntryTime(now), maxTime)}
	q.Hearings = append(slices.Clip(q.Hearings), h)
	res.Derived = append(res.Derived, s.openEntry(q, now, fmt.Sprintf(
		"hears %s, which %d nations have named. That is not a verdict. The hearing ends at %s.",
		s.partyText(party), naming, timeText(s.hearingEnd(h)))))
}

// inquiryDeadline returns the time at which an undecided inquiry lapses. A hearing that has started within the
// accord's term runs to its end.
func (s *State) inquiryDeadline(q *inquiry) treaty.Time {
	term := q.Since.Add(s.net.Accord.Inquiries.Within())
	deadline := term
	for _, h := range q.Hearings {
		if h.Since <= term {
			deadline = max(deadline, s.hearingEnd(h))
		}
	}
	return deadline
}
