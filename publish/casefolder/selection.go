package casefolder

import (
	"bytes"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"truceline/publish/offline"
	"truceline/treaty"
)

// Releases up to 1.4.0 wrote the entries that the exporter had selected, each with its proof:
//
//	0001-trigger.entry        the consultation's entries, in the ledger's order
//	0001-trigger/ID.verdict   the breaches that met that trigger
//	answers/ID.record         the records that brought the governments' answers
//	related/ID.verdict        other verdicts on the same events, such as withdrawals
//	harm/ID.record            the nations' remarks on the harm done
//	complete/                 the proof that no entry is missing (offline.Completeness): since.entry, until.entry,
//	                          between.bundle and after.bundle
//	period/ or events/        all verdicts since the period began (offline.PeriodProof): since.entry, verdicts.bundle,
//	                          harm/ID.record and replies/ID.record
//	inquiries/                the entries that ended inquiries (ID.entry), and their determinations (ID.record)
//	other/last.entry          the last entry of a consultation about the other party
const (
	answersDir   = "answers"
	relatedDir   = "related"
	harmDir      = "harm"
	completeDir  = "complete"
	periodDir    = "period"
	eventsDir    = "events"
	inquiriesDir = "inquiries"
	otherName    = "other/last"
	repliesDir   = "replies"
)

// maxBundle is the limit that those releases had for a bundle.
const maxBundle = 256 << 20

// selection adds the files of a dossier without an excerpt. `period` names the subfolder of the period's verdicts.
func (l layout) selection(d *offline.Dossier, period string) {
	for i, t := range d.Entries {
		told, _, _, _ := treaty.PeekConsultation(t.Entry)
		name := fmt.Sprintf("%04d-%s", i+1, told.Event)
		l.pair(name, ".entry", &t.Proven)
		l.sub(name).pairs(".verdict", t.Verdicts)
	}
	l.sub(answersDir).pairs(".record", d.Answers)
	l.sub(relatedDir).pairs(".verdict", d.Related)
	l.sub(harmDir).pairs(".record", d.Harm)
	if p, sub := d.Complete, l.sub(completeDir); p != nil {
		sub.pair(sinceName, ".entry", p.Since)
		sub.pair("until", ".entry", &p.Until)
		sub.bundle("between.bundle", p.Between)
		sub.bundle("after.bundle", p.After)
	}
	if p, sub := d.Period, l.sub(period); p != nil && d.Complete != nil {
		sub.pair(sinceName, ".entry", p.Since)
		sub.bundle(verdictsName, p.Verdicts)
		sub.sub(harmDir).pairs(".record", p.Harm)
		sub.sub(repliesDir).pairs(".record", p.Replies)
	}
	l.sub(inquiriesDir).pairs(".entry", d.Inquiries)
	l.sub(inquiriesDir).pairs(".record", d.Determinations)
	l.pair(otherName, ".entry", d.Other)
}

// periodDir returns the name of the subfolder of `parent` that holds the period's verdicts.
func (f *Folder) periodDir(parent string) string {
	prefix := path.Join(parent, eventsDir) + "/"
	if f.sums == nil && slices.ContainsFunc(f.names, func(name string) bool { return strings.HasPrefix(name, prefix) }) {
		return eventsDir
	}
	return periodDir
}

// readSelection reads the files of a dossier without an excerpt into d. `below` is r's subfolder.
func (f *Folder) readSelection(r *folderReader, below string, d *offline.Dossier) {
	names, told := r.pairs(".", ".entry")
	// A folder lists entry 10000 before entry 9999.
	order := make([]int, len(names))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return strings.Index(names[a], "-") - strings.Index(names[b], "-")
	})
	for _, i := range order {
		_, verdicts := r.pairs(names[i], ".verdict")
		d.Entries = append(d.Entries, offline.ConsultationEntry{Proven: told[i], Verdicts: verdicts})
	}
	_, d.Answers = r.pairs(answersDir, ".record")
	_, d.Related = r.pairs(relatedDir, ".verdict")
	_, d.Harm = r.pairs(harmDir, ".record")
	if r.has(completeDir) {
		d.Complete = &offline.Completeness{
			Since: r.since(completeDir), Until: r.pair(filepath.Join(completeDir, "until"), ".entry"),
			Between: r.bundle(completeDir, "between.bundle", maxBundle),
			After:   r.bundle(completeDir, "after.bundle", maxBundle),
		}
	}
	// Some mail programs drop the subfolder if its only file is empty.
	sub := f.periodDir(below)
	if r.has(sub) || bytes.Contains(f.sums, []byte(" "+path.Join(below, sub, verdictsName))) {
		d.Period = &offline.PeriodProof{Since: r.since(sub), Verdicts: r.bundle(sub, verdictsName, maxBundle)}
		_, d.Period.Harm = r.pairs(filepath.Join(sub, harmDir), ".record")
		_, d.Period.Replies = r.pairs(filepath.Join(sub, repliesDir), ".record")
	}
	_, d.Inquiries = r.pairs(inquiriesDir, ".entry")
	_, d.Determinations = r.pairs(inquiriesDir, ".record")
	if r.has(otherName + ".entry") {
		d.Other = new(r.pair(otherName, ".entry"))
	}
}
