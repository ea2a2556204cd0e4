package consultation

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/cli/internal/casefolder"
	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// This file fetches the evidence for a consultation's current state: the proof that no entry is missing, and any later
// verdicts that withdraw or supersede its breaches.

// counts fetches two hourly counts and the entries between them. An hourly count is a ledger entry with which a list of
// earlier entries can be checked for completeness. The later count is the ledger's last. The callback `since` receives
// that count's time, and returns the latest acceptable time for the earlier count. The result is nil if the node cannot
// serve counts, as under rules 0.
func (k *collector) counts(since func(last treaty.Time) treaty.Time) (*view.Complete, error) {
	// The parameter "hours" counts back from the ledger's last hourly count, whose time is known only from a response.
	// So ask for one hour first, and then for as many hours as needed.
	for hours, tries := int64(1), 0; tries < 4; tries++ {
		path, counts := fmt.Sprintf("/v1/complete?hours=%d&verdicts=0", hours), new(view.Complete)
		b, err := k.cl.GetWithRetry(k.c.Context, path, casefolder.MaxBundle)
		if refused(err) {
			return nil, nil
		}
		if err == nil {
			err = k.cl.Decode(b, path, counts)
		}
		if err != nil || counts.From == nil {
			return counts, err
		}
		from, errFrom := k.net.ParseHourlyCount(counts.From.Entry)
		last, errLast := k.net.ParseHourlyCount(counts.Until.Entry)
		if errFrom != nil || errLast != nil {
			break
		}
		if from.LedgerTime <= since(last.LedgerTime) {
			return counts, nil
		}
		hours = int64(last.LedgerTime.Sub(since(last.LedgerTime))/time.Hour) + 1
	}
	return nil, term.Unreachable(errors.New("the node does not show the ledger's hourly counts: ask another node"))
}

// completeness builds the proof that the export lacks no entry. It fetches inclusion proofs of the two hourly counts
// (treaty.HourlyCount) under the collector's checkpoint, and all entries after the later count.
func (k *collector) completeness(counts *view.Complete) (p *offline.Completeness, err error) {
	p = &offline.Completeness{Between: counts.Others}
	if counts.From != nil {
		since, err := k.entry(counts.From.Index)
		if err != nil {
			return nil, err
		}
		p.Since = &since
	}
	if p.Until, err = k.entry(counts.Until.Index); err != nil {
		return nil, err
	}
	size := 0
	for i := int64(counts.Until.Index) + 1; i < k.ledger.Tree.N; i++ {
		e, err := k.tiles.Entry(k.c.Context, i)
		if err != nil {
			return nil, term.Unreachable(fmt.Errorf("the node does not show the signed ledger: ask another node: %w", err))
		}
		size += 2 + len(e)
		if size > casefolder.MaxBundle {
			return nil, term.Unreachable(errors.New("the node's last hourly count is too old: ask another node"))
		}
		p.After = append(p.After, e)
	}
	return p, nil
}

// withRecent extends `events`, the node's list of the ledger indexes of a consultation's entries. It appends the
// indexes of the consultation's entries that became FINAL after the node sent that list. `after` holds all ledger
// entries that follow the index `count`.
func withRecent(events []uint64, id treaty.Hash, count uint64, after [][]byte) []uint64 {
	for i, e := range after {
		index := count + 1 + uint64(i)
		if index <= events[len(events)-1] || !treaty.IsConsultation(e) {
			continue
		}
		if c, _, _, err := treaty.PeekConsultation(e); err == nil && c.Opened == id {
			events = append(events, index)
		}
	}
	return events
}

// statusAndHarm fetches the verdicts that determine the current status of the consultation's breaches. These are the
// withdrawn verdicts that met no trigger, and the other verdicts on the same events as the breaches. It also fetches
// the nations' reports of the harm done.
func (k *collector) statusAndHarm(withdrawn []treaty.Hash) (related, harm []offline.Proven, err error) {
	queue := slices.SortedFunc(maps.Keys(k.views), treaty.CompareHash)
	fetch := func(ids []treaty.Hash) error {
		for _, id := range ids {
			if _, known := k.views[id]; known || id.IsZero() {
				continue
			}
			var other view.Verdict
			if err := k.read("/v1/verdicts/"+id.String(), &other); err != nil {
				return err
			}
			if other.Verdict == nil || !k.covers(other.Index) {
				continue
			}
			p, err := k.entry(other.Index)
			if err != nil {
				return err
			}
			if treaty.HashOf(p.Entry) != id {
				return term.Unreachable(fmt.Errorf("the node shows another entry for %s: ask another node", id.Short()))
			}
			related, queue, k.views[id] = append(related, p), append(queue, id), other
		}
		return nil
	}
	withdrawn, err = k.inThisAccord(withdrawn)
	if err != nil {
		return nil, nil, err
	}
	if err := fetch(append(withdrawn, k.later[k.net.Digest]...)); err != nil {
		return nil, nil, err
	}
	for ; len(queue) > 0; queue = queue[1:] {
		v := k.views[queue[0]]
		others := []treaty.Hash{v.SupersededBy}
		if later := v.Later(); later != nil {
			others = nil // this accord's checkpoint cannot prove a later accord's verdict
			k.later[later.Accord] = append(k.later[later.Accord], later.Verdict)
			term.Note(k.c, "The node says that the later accord %s has superseded verdict %s.\n",
				later.Accord.Short(), v.ID.Short())
		}
		// A report of harm may name any verdict or incident of the same event, so follow superseded verdicts too.
		if v.Harm != nil {
			remarks, _, err := k.harmAndReplies(v.Verdict.Incident)
			if err != nil {
				return nil, nil, err
			}
			harm = append(harm, remarks...)
			if v.Verdict.EarlierAccord.IsZero() {
				others = append(others, v.Verdict.Amends)
			}
		}
		if err := fetch(others); err != nil {
			return nil, nil, err
		}
	}
	return related, harm, nil
}

// inThisAccord maps the ids of withdrawn verdicts to ids in this accord's ledger. The id of an earlier accord's verdict
// is replaced with the id of the verdict that supersedes it under this accord. If the node lacks the earlier accord's
// ledger, that id is omitted.
func (k *collector) inThisAccord(withdrawn []treaty.Hash) (ids []treaty.Hash, err error) {
	if k.net.Accord.Follows.IsZero() {
		return withdrawn, nil
	}
	for _, id := range withdrawn {
		if id.IsZero() {
			continue
		}
		var v view.Verdict
		switch err := k.read("/v1/verdicts/"+id.String(), &v); {
		case refused(err):
		case err != nil:
			return nil, err
		case v.Later() != nil:
			ids = append(ids, v.Later().Verdict)
		default:
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// harmAndReplies fetches the nations' reports of harm, and the parties' replies, that concern an incident or its
// verdicts.
func (k *collector) harmAndReplies(incident treaty.Hash) (out []offline.Proven, replies []view.Reply, err error) {
	path := "/v1/incidents/" + incident.String()
	for next, seen := path, uint64(0); strings.HasPrefix(next, path); {
		var page view.Incident
		if err := k.read(next, &page); err != nil {
			return nil, nil, err
		}
		next, replies = "", page.Replies
		for _, r := range page.Records {
			if r.Index <= seen || !k.covers(r.Index) {
				continue
			}
			seen, next = r.Index, page.Next // continue to the next page only if this page has a new record
			if _, ok := treaty.ReadHarm(r.Remark); !ok {
				continue
			}
			p, err := k.entry(r.Index)
			if err != nil {
				return nil, nil, err
			}
			out = append(out, p)
		}
	}
	return out, replies, nil
}

// covers reports whether a ledger index is under the collector's checkpoint.
func (k *collector) covers(index uint64) bool { return index < uint64(k.ledger.Tree.N) }

// read fetches path and decodes the JSON response into v. It retries after HTTP 429.
func (k *collector) read(path string, v any) error {
	b, err := k.cl.GetWithRetry(k.c.Context, path, client.MaxAnswer)
	if err != nil {
		return err
	}
	return k.cl.Decode(b, path, v)
}
