package consultation

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// period fetches all verdicts since the start of a consultation's period (offline.PeriodStart), with the nations'
// reports of harm and the parties' replies. `until` is the ledger index of the last hourly count (treaty.HourlyCount)
// in d. The result is nil if there are more than offline.MaxPeriod verdicts.
func (k *collector) period(v *view.Consultation, d *offline.Dossier, until uint64) (p *offline.PeriodProof, err error) {
	p, since := new(offline.PeriodProof), uint64(0)
	// If the consultation continues one from the previous accord, its period began before this ledger did, and all of
	// this ledger's verdicts are needed.
	if v.Continues == "" {
		p.Since, since, err = k.periodStart(d.Told[0].Entry)
		if err != nil {
			return nil, err
		}
	}
	var verdicts []view.Verdict
	err = k.eachVerdict(uint64(k.ledger.Tree.N), func(v view.Verdict) bool {
		if v.Index >= since {
			verdicts = append(verdicts, v)
		}
		return v.Index >= since && len(verdicts) <= offline.MaxPeriod
	})
	if err != nil {
		return nil, err
	}
	if len(verdicts) > offline.MaxPeriod {
		term.Note(k.c, "Over %d verdicts have followed, so the folder has only those of the triggers.\n", offline.MaxPeriod)
		return nil, nil
	}
	replies, fetched := slices.Clone(v.Replies), map[treaty.Hash]bool{}
	for _, shown := range slices.Backward(verdicts) {
		k.noteInquiry(shown.Verdict)
		if shown.Index < until {
			entry, err := k.verdictEntry(&shown)
			if err != nil {
				return nil, err
			}
			p.Verdicts = append(p.Verdicts, entry)
		}
		if incident := shown.Verdict.Incident; (shown.Harm != nil || shown.Replied) && !fetched[incident] {
			harm, more, err := k.harmAndReplies(incident)
			if err != nil {
				return nil, err
			}
			p.Harm, replies, fetched[incident] = append(p.Harm, harm...), append(replies, more...), true
		}
	}
	p.Replies, err = k.filings(replies)
	return p, err
}

// verdictEntry returns the ledger entry of a listed verdict. To save a request it re-encodes the verdict, and fetches
// the entry only if the result does not hash to the verdict's id.
func (k *collector) verdictEntry(v *view.Verdict) ([]byte, error) {
	if entry := k.net.VerdictEntry(v.Verdict); treaty.HashOf(entry) == v.ID {
		return entry, nil
	}
	p, err := k.entry(v.Index)
	return p.Entry, err
}

// periodStart fetches an hourly count (a ledger entry with running hashes of the tally's output) from before the start
// of a consultation's period (offline.PeriodStart). It returns nil if the ledger has no such count. `entry` is the
// consultation's first ledger entry.
func (k *collector) periodStart(entry []byte) (count *offline.Proven, index uint64, err error) {
	first, _, _, err := treaty.PeekConsultation(entry)
	if err != nil {
		return nil, 0, err
	}
	start := offline.PeriodStart(k.net.Accord, first).Add(-offline.PeriodMargin)
	counts, err := k.counts(func(treaty.Time) treaty.Time { return start })
	if err != nil || counts == nil || counts.From == nil {
		return nil, 0, err
	}
	since, err := k.entry(counts.From.Index)
	return &since, counts.From.Index, err
}

// filings fetches the records that prove the parties' replies: the given replies, and those in open inquiries. A party
// has no key, so a reply counts once f+1 nations have each filed it in a record.
func (k *collector) filings(replies []view.Reply) (records []offline.Proven, err error) {
	if k.net.Accord.Inquiries != nil {
		var open view.InquiryList
		if err := k.read("/v1/inquiries?state=OPEN", &open); err != nil {
			return nil, err
		}
		for _, q := range open.Inquiries {
			replies = append(replies, q.Replies...)
		}
	}
	var indexes []uint64
	for _, r := range replies {
		if len(r.Filings) == 0 {
			term.Note(k.c, "The folder lacks a reply of %s: export from a node of version 1.1 or later.\n",
				term.Printable(string(r.Party)))
		}
		indexes = append(indexes, r.Filings[:min(len(r.Filings), k.net.F+1)]...)
	}
	slices.Sort(indexes)
	for _, i := range slices.Compact(indexes) {
		if !k.covers(i) {
			break
		}
		p, err := k.entry(i)
		if err != nil {
			return nil, err
		}
		records = append(records, p)
	}
	return records, nil
}

// eachVerdict calls `more` for each verdict whose ledger index is below `before`, newest first, until `more` returns
// false.
func (k *collector) eachVerdict(before uint64, more func(view.Verdict) bool) error {
	bar, read := term.NewDisplay(k.c.App.ErrWriter), 0
	defer bar.Close()
	for {
		var page view.VerdictList
		if err := k.read(fmt.Sprintf("/v1/verdicts?before=%d&limit=%d", before, view.MaxPage), &page); err != nil {
			return err
		}
		for _, v := range page.Verdicts {
			if v.Verdict == nil || v.Index >= before {
				return term.Unreachable(errors.New("the node's list of verdicts is not in descending time order: " +
					"ask another node"))
			}
			before = v.Index
			if !more(v) {
				return nil
			}
		}
		if len(page.Verdicts) == 0 || !strings.HasPrefix(page.Next, "/v1/verdicts?") {
			return nil
		}
		read += len(page.Verdicts)
		if bar.Live() {
			bar.Progress(term.Bar{Label: "verdicts", Done: int64(read), Unit: "read"})
		}
	}
}
