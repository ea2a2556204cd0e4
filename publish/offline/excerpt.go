package offline

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/treaty"
)

// An Excerpt is the part of a log from which a consultation's latest round of answers is derived. The verifier selects
// the entries, so the exporter can neither omit one nor present an outdated one as the latest.
type Excerpt struct {
	// Opening is the consultation's first entry, and names it.
	Opening Proven
	// Range holds every entry up to the checkpoint, from an hourly count or from the start of the log. RangeProof is
	// the inclusion proof of its first entry. The range is empty under rules 0, which have no hourly counts.
	Range      [][]byte
	RangeProof []byte
	// NonVerdicts holds all entries that the range's first hourly count covers, except verdicts. They are few, and give
	// the state of consultations, inquiries and the succession.
	NonVerdicts [][]byte
	// Since and Verdicts are set only if the range begins after the period does, because the log has every seal.
	// Verdicts holds all verdicts from the hourly count Since, or else from the start of the log, up to the range.
	Since    *Proven
	Verdicts [][]byte
	// Earlier holds single entries from before the range: the records that NamedRecords lists and, if the range begins
	// after the period does, reports of harm and replies. Under rules 0 it holds all entries.
	Earlier []Proven
}

// MaxRange is the number of entries up to which a range with seals must cover the whole period. That is about 25 MB, or
// half a day of four nations.
const MaxRange = 100_000

// NeededFrom returns the time from which an excerpt must have every verdict, given a consultation's entries.
func NeededFrom(a *treaty.Accord, told []*treaty.Consultation) treaty.Time {
	return roundStart(a, told).Add(-periodMargin)
}

// roundStart returns the start of the period that an excerpt shows, which is that of the latest round of answers. Each
// trigger that is met at that moment has an entry of its own. A round that nations have requested has no breaches of
// its own, so its period includes the previous round.
func roundStart(a *treaty.Accord, told []*treaty.Consultation) (start treaty.Time) {
	var latest *treaty.Consultation
	for _, c := range slices.Backward(told) {
		switch {
		case !beginsRound(c):
			continue
		case latest == nil:
			latest, start = c, periodStart(a, c)
		case c.LedgerTime != latest.LedgerTime && (latest.Grounds != nil || latest.Round != told[len(told)-1].Round):
			return start
		}
		latest, start = c, min(start, periodStart(a, c))
	}
	return start
}

func beginsRound(c *treaty.Consultation) bool {
	return c.Event == treaty.EventTrigger || c.Event == treaty.EventAsked
}

// EntriesOf returns the entries of the consultation with the given id among `entries`, parsed and as they are.
func EntriesOf(net *treaty.Network, id treaty.Hash, entries [][]byte) (told []*treaty.Consultation, raw [][]byte) {
	for _, e := range entries {
		if !treaty.IsConsultation(e) {
			continue
		}
		if c, err := net.ParseConsultation(e); err == nil && c.Name(treaty.HashOf(e)) == id {
			told, raw = append(told, c), append(raw, e)
		}
	}
	return told, raw
}

// NamedRecords returns the ids of the records that an excerpt must have: the governments' answers that count or have
// come since `from`, and the determinations of the inquiries that were decided since then, which it also returns.
func NamedRecords(
	net *treaty.Network, told []*treaty.Consultation, entries [][]byte, from treaty.Time,
) (records map[treaty.Hash]bool, decided []*treaty.Inquiry) {
	records = map[treaty.Hash]bool{}
	for _, c := range told {
		if c.Event == treaty.EventAnswer && c.LedgerTime >= from {
			records[c.Answer] = true
		}
	}
	for _, a := range told[len(told)-1].Answers {
		records[a.Record] = true
	}
	for _, e := range entries {
		if !treaty.IsInquiry(e) {
			continue
		}
		q, err := net.ParseInquiry(e)
		if err != nil || q.State != treaty.InquiryDecided || q.Unsourced || q.LedgerTime < from {
			continue
		}
		decided = append(decided, q)
		for _, vote := range q.Votes {
			records[vote.Record] = true
		}
	}
	return records, decided
}

// proveExcerpt verifies that an excerpt's range ends at the checkpoint, and that no derived entry before it is missing,
// apart from verdicts. It returns the range's first index, and its first hourly count unless that index is 0.
func (c *checked) proveExcerpt(x *Excerpt, size uint64) (first uint64, count *treaty.HourlyCount, err error) {
	count = new(treaty.HourlyCount)
	if !c.net.Accord.Policy.CountsHourly() {
		if len(x.Range)+len(x.RangeProof)+len(x.NonVerdicts)+len(x.Verdicts) > 0 || x.Since != nil {
			err = fmt.Errorf("%w: a ledger of rules 0 has no hourly counts to prove a range", treaty.ErrMalformed)
		}
		return size, count, err
	}
	if len(x.Range) == 0 {
		return 0, nil, fmt.Errorf("%w: the range of the log is missing", treaty.ErrMalformed)
	}
	head := Proven{Entry: x.Range[0], Proof: x.RangeProof}
	if first, err = c.prove(head); err == nil && first > 0 {
		count, err = c.net.ParseHourlyCount(head.Entry)
	}
	if err != nil {
		return 0, nil, fmt.Errorf("the first entry of the range: %w", err)
	}
	if first+uint64(len(x.Range)) != size || !c.endsWith(head, first, x.Range[1:]) {
		return 0, nil, fmt.Errorf("%w: the entries of the range are not those that the nations signed",
			treaty.ErrMalformed)
	}
	if extend(treaty.RunningCount{}, x.NonVerdicts) != count.NonVerdicts {
		return 0, nil, fmt.Errorf("%w: the entries before the range are not those that the ledger counts",
			treaty.ErrMalformed)
	}
	return first, count, nil
}

// proveVerdicts verifies that an excerpt has every verdict since `from`. `count` is the hourly count with which its
// range begins, and `size` that of the checkpoint. The result `whole` is true if the range alone reaches back that far,
// and so has every record too.
func (c *checked) proveVerdicts(
	x *Excerpt, count *treaty.HourlyCount, from treaty.Time, size uint64,
) (whole bool, err error) {
	if count.LedgerTime <= from {
		if x.Since != nil || len(x.Verdicts) > 0 {
			return false, fmt.Errorf("%w: it has verdicts from before its range", treaty.ErrMalformed)
		}
		return len(x.Range) > 0, nil
	}
	since, err := c.countBefore(x.Since, from)
	if err != nil {
		return false, err
	}
	var start uint64
	if x.Since != nil {
		start, _ = IndexOf(x.Since.Proof)
	}
	// Only seals excuse a late start: if they are many, or confidential.
	late := fmt.Errorf("%w: the range of the log begins at %s, and must begin by %s", treaty.ErrMalformed,
		count.LedgerTime, from)
	switch {
	case c.net.LogOf([]byte(c.text)).IsPublicLog():
		return false, late
	case size-start <= MaxRange && !c.net.Accord.Policy.HasPublicLog():
		return false, late
	case extend(since.Verdicts, x.Verdicts) != count.Verdicts:
		return false, fmt.Errorf("%w: the verdicts before the range are not those that the ledger counts",
			treaty.ErrMalformed)
	}
	return false, nil
}

// proveEarlier verifies the single entries of an excerpt whose range begins at the index `first`, and returns them in
// the log's order.
func (c *checked) proveEarlier(x *Excerpt, first uint64) (earlier []Proven, _ error) {
	for _, p := range x.Earlier {
		index, err := c.prove(p)
		if err == nil && index >= first {
			err = fmt.Errorf("%w: it does not precede the range", treaty.ErrMalformed)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %s: %w", treaty.EntryID(p.Entry).Short(), err)
		}
		earlier = append(earlier, placed(p.Entry, index))
	}
	slices.SortFunc(earlier, func(a, b Proven) int { return cmp.Compare(a.position, b.position) })
	return slices.CompactFunc(earlier, func(a, b Proven) bool { return a.position == b.position }), nil
}

// placed returns an entry that is known to be in the log. `position` orders it among the entries of its kind.
func placed(entry []byte, position uint64) Proven {
	return Proven{Entry: entry, position: position, isPlaced: true}
}

// extend returns a running count after the given entries.
func extend(count treaty.RunningCount, entries [][]byte) treaty.RunningCount {
	for _, e := range entries {
		count = count.Add(treaty.HashOf(e))
	}
	return count
}
