package inquiry

import (
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// hearing is the period in which a party can reply to an accusation. It is immutable.
type hearing struct {
	Party treaty.Party `cbor:"1,keyasint"`
	Since treaty.Time  `cbor:"2,keyasint"`
	// Urgent, under rules 5, selects the shorter hearing for a major incursion.
	Urgent bool `cbor:"3,keyasint,omitempty"`
}

// hearings returns the hearings that have started, oldest first. Before rules 4, the hearings of both parties start
// when the inquiry opens.
func (s *State) hearings(q *Pending) []hearing {
	if s.net.Accord.Policy.HearsNamedParty() {
		return q.Hearings
	}
	parties := s.net.Accord.Parties
	return []hearing{{Party: parties[0].Code, Since: q.Since}, {Party: parties[1].Code, Since: q.Since}}
}

func (s *State) hearingEnd(h hearing) treaty.Time {
	return h.Since.Add(s.hearingLength(h.Urgent))
}

func (s *State) hearingLength(urgent bool) time.Duration {
	if urgent {
		return s.net.Accord.Inquiries.UrgentHearing()
	}
	return s.net.Accord.Inquiries.Hearing()
}

// hearingOver reports whether a party's hearing has ended.
func (s *State) hearingOver(q *Pending, party treaty.Party, now treaty.Time) bool {
	return slices.ContainsFunc(s.hearings(q),
		func(h hearing) bool { return h.Party == party && s.hearingEnd(h) <= now })
}

// startHearing starts a party's hearing once f+1 nations accuse it, and returns the entry that announces it. The
// threshold keeps Byzantine nations from letting the hearing run out before there is a real accusation.
func (s *State) startHearing(q *Pending, party treaty.Party, now treaty.Time) (entries [][]byte) {
	if party == "" || slices.ContainsFunc(s.hearings(q), func(h hearing) bool { return h.Party == party }) {
		return nil
	}
	naming := 0
	for _, v := range q.Votes {
		if v.Body.Party == party {
			naming++
		}
	}
	if naming <= s.net.F {
		return nil
	}
	h := hearing{party, s.publishedAt(now), q.isUrgent()}
	q.Hearings = append(slices.Clip(q.Hearings), h)
	return [][]byte{s.openEntry(q, now, fmt.Sprintf(
		"hears %s, which %d nations have named. That is not a verdict. The hearing ends at %s.",
		verdicts.PartyText(s.net, party), naming, verdicts.TimeText(s.hearingEnd(h))))}
}

// deadline returns the time at which an undecided inquiry lapses. That is normally the accord's time limit for
// inquiries. If a hearing started within that limit, the inquiry lasts at least until the hearing ends.
func (s *State) deadline(q *Pending) treaty.Time {
	term := q.Since.Add(s.net.Accord.Inquiries.Within())
	latest := term
	for _, h := range q.Hearings {
		if h.Since <= term {
			latest = max(latest, s.hearingEnd(h))
		}
	}
	return latest
}
