package offline

import (
	"fmt"
	"maps"
	"slices"

	"truceline/publish/standing"
	"truceline/treaty"
)

// lostSources returns the breach that has lost its sources according to a ledger entry, if there is one.
func lostSources(entry []byte) (verdict treaty.Hash, ok bool) {
	if !treaty.IsInquiry(entry) {
		return verdict, false
	}
	q, _, _, err := treaty.PeekInquiry(entry)
	if err != nil {
		return verdict, false
	}
	return q.Verdict, q.Unsourced
}

// markUnsourced sets out.Unsourced from a verified dossier, and marks those breaches. It also reads the proof of
// completeness, so that an exporter cannot hide the entry that announces the loss.
func (out *Consulted) markUnsourced(d *Dossier) error {
	out.Unsourced = map[treaty.Hash]bool{}
	for _, id := range d.Unsourced {
		if !slices.ContainsFunc(out.Inquiries, func(q Decided) bool { return q.Verdict == id }) {
			return fmt.Errorf("%w: %s is said to have lost its sources, but no inquiry in the folder reached it",
				treaty.ErrMalformed, id.Short())
		}
		out.Unsourced[id] = false
	}
	if out.Before != nil {
		maps.Copy(out.Unsourced, out.Before.Unsourced)
	}
	var entries [][]byte
	if d.Complete != nil {
		entries = slices.Concat(d.Complete.Between, d.Complete.After)
	}
	for _, p := range d.Inquiries {
		entries = append(entries, p.Entry)
	}
	for _, e := range entries {
		if id, ok := lostSources(e); ok {
			out.Unsourced[id] = true
		}
	}
	if o := out.Other; o != nil && out.Period != nil {
		for _, j := range out.Period.Verdicts {
			_, listed := out.Unsourced[j.ID]
			o.Corrected = o.Corrected || listed && j.Verdict.Party == o.Party
		}
	}
	var lost standing.Set
	for id := range out.Unsourced {
		lost.MarkUnsourced(id)
	}
	out.update(&lost)
	return nil
}
