package inquiry

import (
	"fmt"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// IncursionQuestion is the question of an inquiry that opens without a request. The text is signed.
const IncursionQuestion = "Whose forces made this incursion, and do they hold ground?"

// IsCount reports whether v is the sensors' verdict on an incursion. If one such verdict amends another, only the
// measurements have changed, so the officers' requests and determinations remain valid.
func IsCount(v *treaty.Verdict) bool {
	return v != nil && v.Incursion != nil && v.Basis != treaty.BasisInquiry
}

// dismisses reports whether v, which supersedes the count of an incursion, leaves nothing to inquire into.
func (s *State) dismisses(v *treaty.Verdict) bool {
	return s.net.Accord.Policy.RestoresBreaches() && (v.Withdrawn || v.Outcome == treaty.NoBreach)
}

// isUrgent reports whether the inquiry concerns a major incursion.
func (q *Pending) isUrgent() bool {
	v, _ := q.subject()
	return v != nil && v.Incursion != nil && v.Incursion.Major
}

// OpenUrgent runs when an incursion has become major in the verdict with the given ledger entry. It makes sure that an
// inquiry into that verdict is open, with the urgent hearing, and returns the resulting entries.
//
// If the next accord has already taken over, the inquiry opens too, and Advance then transfers it.
func (s *State) OpenUrgent(now treaty.Time, entry []byte) (entries [][]byte) {
	if s.net.Accord.Inquiries == nil {
		return nil
	}
	var chosen *Pending
	id := treaty.HashOf(entry)
	for _, q := range s.Pending {
		if q.subjectID != id || !q.Open && s.net.Accord.Policy.IgnoresLoneRequests() {
			continue
		}
		entries = append(entries, s.shortenHearings(q, now)...)
		if chosen == nil || q.Joined.count() > chosen.Joined.count() { // an open inquiry has more than any request
			chosen = q
		}
	}
	if chosen == nil {
		chosen = s.add(&treaty.InquiryRequest{Verdict: entry, Question: IncursionQuestion}, now)
	}
	if chosen.Open {
		return entries
	}
	chosen.Open, chosen.Since = true, s.publishedAt(now)
	return append(entries, s.openEntry(chosen, now, fmt.Sprintf("is open because of a major incursion, and accuses "+
		"nobody. A party is heard once %d nations name it. The inquiry ends at %s.",
		s.net.F+1, verdicts.TimeText(s.deadline(chosen)))))
}

// shortenHearings replaces each running hearing by an urgent one, if that ends sooner. The urgent hearing starts now,
// because the party was told that it had more time.
func (s *State) shortenHearings(q *Pending, now treaty.Time) (entries [][]byte) {
	q.Hearings = slices.Clone(q.Hearings) // clones of the state share the slice
	for i, h := range q.Hearings {
		if urgent := (hearing{h.Party, s.publishedAt(now), true}); s.hearingEnd(urgent) < s.hearingEnd(h) {
			q.Hearings[i] = urgent
			entries = append(entries, s.openEntry(q, now, fmt.Sprintf(
				"now concerns a major incursion. The hearing of %s ends at %s.",
				verdicts.PartyText(s.net, h.Party), verdicts.TimeText(s.hearingEnd(urgent)))))
		}
	}
	return entries
}
