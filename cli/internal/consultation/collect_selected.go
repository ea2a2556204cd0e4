package consultation

import (
	"errors"
	"fmt"
	"iter"
	"net/url"
	"slices"
	"strings"
	"time"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
)

// This file selects entries by the node's API, from a ledger whose seals make the period's range too long.

// selectPeriod adds the verdicts, reports of harm and replies between a time and the range. It does nothing, and
// reports false, if the range can reach back that far instead.
func (k *collector) selectPeriod(from treaty.Time) (selected bool, err error) {
	since, isCounted := uint64(0), k.count != nil
	if isCounted && from > 0 {
		// The hours count back from the last hourly count, which may be later than the range's by now.
		listed, err := k.complete(fmt.Sprint("&hours=", int64(k.count.LedgerTime.Sub(from)/time.Hour)+2))
		if err != nil {
			return false, err
		}
		if listed.From != nil {
			since = listed.From.Index
		}
	}
	if k.net.Accord.Policy.HasPublicLog() { // the members' seals are confidential
		term.Note(k.c, "Only the public log can prove the harm: export from a node's public address.\n")
	} else if isCounted && k.first-min(since, k.first)+uint64(len(k.x.Range)) <= offline.MaxRange {
		return false, nil
	}
	if since > 0 {
		count, err := k.proven(since)
		if err != nil {
			return false, err
		}
		k.x.Since = &count
	}
	replies, fetched := slices.Clone(k.view.Replies), map[treaty.Hash]bool{}
	for v, err := range k.verdictsBefore(k.first + uint64(len(k.x.Range))) {
		if err != nil {
			return false, err
		}
		if v.Index < since || !isCounted && v.Verdict.LedgerTime < from {
			break
		}
		if err := k.addVerdict(&v); err != nil {
			return false, err
		}
		if incident := v.Verdict.Incident; (v.Harm != nil || v.Replied) && !fetched[incident] {
			more, err := k.addHarm(incident)
			if err != nil {
				return false, err
			}
			replies, fetched[incident] = append(replies, more...), true
		}
	}
	slices.Reverse(k.x.Verdicts)
	return true, k.addReplies(replies)
}

// verdictsBefore yields the verdicts whose index is below the given one, newest first.
func (k *collector) verdictsBefore(before uint64) iter.Seq2[view.Verdict, error] {
	return func(yield func(view.Verdict, error) bool) {
		for more := true; more; {
			var page view.VerdictList
			err := k.read(fmt.Sprintf("/v1/verdicts?before=%d&limit=%d", before, view.MaxPage), &page)
			for _, v := range page.Verdicts {
				if v.Verdict == nil || v.Index >= before {
					err = errOrder
					break
				}
				if before = v.Index; !yield(v, nil) {
					return
				}
			}
			if err != nil {
				yield(view.Verdict{}, err)
				return
			}
			more = len(page.Verdicts) > 0 && strings.HasPrefix(page.Next, "/v1/verdicts?")
		}
	}
}

// errOrder ends a list that a lying node could make endless.
var errOrder = exit.Unreachable(errors.New("the node's list is not in descending time order: ask another node"))

// addVerdict adds a listed verdict unless the range has it. To save a request it re-encodes the verdict, and fetches
// the entry only if the result does not hash to the verdict's id.
func (k *collector) addVerdict(v *view.Verdict) (err error) {
	switch {
	case k.count == nil: // under rules 0 each needs a proof, so take only those that can concern the consultation
		if v.Verdict.Party == k.view.Party || !v.Verdict.Amends.IsZero() || v.Harm != nil {
			k.singles[v.Index] = true
		}
	case v.Index < k.first:
		entry := k.net.VerdictEntry(v.Verdict)
		if treaty.HashOf(entry) != v.ID {
			entry, err = k.entry(v.Index)
		}
		k.x.Verdicts = append(k.x.Verdicts, entry)
	}
	return err
}

// addHarm adds the nations' reports of harm about an incident or its verdicts, and returns the parties' replies.
func (k *collector) addHarm(incident treaty.Hash) (replies []view.Reply, _ error) {
	path := "/v1/incidents/" + incident.String()
	for next, seen := path, uint64(0); strings.HasPrefix(next, path); {
		var page view.Incident
		if err := k.read(next, &page); err != nil {
			return nil, err
		}
		next, replies = "", page.Replies
		for _, r := range page.Records {
			if r.Index <= seen {
				continue
			}
			seen, next = r.Index, page.Next // continue to the next page only if this page has a new record
			if _, isHarm := treaty.ReadHarm(r.Remark); isHarm {
				k.singles[r.Index] = true
			}
		}
	}
	return replies, nil
}

// addReplies adds the records that prove the given replies, and those in open inquiries. A party has no key, so a reply
// counts once f+1 nations have each filed it in a record.
func (k *collector) addReplies(replies []view.Reply) error {
	if k.net.Accord.Inquiries != nil {
		var open view.InquiryList
		if err := k.read("/v1/inquiries?state=OPEN", &open); err != nil {
			return err
		}
		for _, q := range open.Inquiries {
			replies = append(replies, q.Replies...)
		}
	}
	for _, r := range replies {
		for _, index := range r.Filings[:min(len(r.Filings), k.net.F+1)] {
			k.singles[index] = true
		}
	}
	return nil
}

// addOwnEntries adds, under rules 0, the consultation's entries, and the last entry about the other party.
// It returns the consultation's entries.
func (k *collector) addOwnEntries() (entries [][]byte, _ error) {
	var indexes []uint64
	for path := "/v1/consultations/" + k.view.ID.String(); path != ""; {
		var page view.Consultation
		if err := k.read(path, &page); err != nil {
			return nil, err
		}
		var older []uint64
		for _, e := range page.Events {
			older = append(older, e.Index)
		}
		if len(older) == 0 || len(indexes) > 0 && slices.Max(older) >= indexes[0] {
			return nil, errOrder
		}
		indexes, path = append(older, indexes...), page.Earlier
	}
	for _, index := range slices.DeleteFunc(indexes, func(i uint64) bool { return i >= k.first }) {
		e, err := k.entry(index)
		if err != nil {
			return nil, err
		}
		entries, k.singles[index] = append(entries, e), true
	}
	var others view.ConsultationList
	other := k.net.Accord.Parties[1-max(0, k.net.Accord.Party(k.view.Party))].Code
	err := k.read("/v1/consultations?limit=1&party="+url.QueryEscape(string(other)), &others)
	for _, c := range others.Consultations {
		if len(c.Events) > 0 {
			k.singles[c.Events[len(c.Events)-1].Index] = true
		}
	}
	return entries, err
}
