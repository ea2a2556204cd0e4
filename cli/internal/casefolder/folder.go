// Package casefolder writes, reads and verifies an exported consultation. Each entry has a proof of the same name, so
// that any C2SP tool can check the pair against the policy. The layout:
//
//	policy.txt  accord.yaml  checkpoint.txt
//	accords.txt               this accord with its predecessors and successors (offline.Lineage)
//	checkpoint.post-quantum   ties checkpoint.txt to ML-DSA-44 cosignatures, if they exist
//	0001-trigger.entry        the consultation's entries, in the ledger's order
//	0001-trigger/ID.verdict   the breaches that met that trigger
//	answers/ID.record         the records that brought the governments' answers
//	related/ID.verdict        other verdicts on the same events, such as withdrawals
//	harm/ID.record            the nations' remarks on the harm done
//	complete/                 the proof that no entry is missing (offline.Completeness): since.entry, until.entry,
//	                          between.bundle and after.bundle, both in the form of C2SP entry bundles
//	period/                   all verdicts since the period began (offline.PeriodProof): since.entry, verdicts.bundle,
//	                          harm/ID.record and replies/ID.record
//	inquiries/                the entries that ended inquiries (ID.entry), and their determinations (ID.record)
//	unsourced.txt             the breaches that have lost their sources, if no entry proves that; the node's word
//	other/last.entry          the last entry of a consultation about the other party
//	before/                   the consultation under the previous accord that this one continues
//	SHA256SUMS                the list of these files (exportdir.SumsName)
//
// The briefing is written from these files, outside the folder. A stored folder is one of a release up to 1.3.0. It
// has neither accords.txt nor SHA256SUMS, but may have pages and notes (stored.go), and events/ instead of period/.
package casefolder

import (
	"context"
	"encoding/binary"
	"fmt"
	"path"
	"path/filepath"

	"truceline/cli/internal/exportdir"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// Names of the files and subfolders.
const (
	policyName     = "policy.txt"
	accordName     = "accord.yaml"
	checkpointName = "checkpoint.txt"
	answersDir     = "answers"
	relatedDir     = "related"
	harmDir        = "harm"
	completeDir    = "complete"
	periodDir      = "period"
	eventsDir      = "events"
	inquiriesDir   = "inquiries"
	otherName      = "other/last"
	unsourcedName  = "unsourced.txt"
	repliesDir     = "replies"
	beforeDir      = "before"
	verdictsName   = "verdicts.bundle"
	proofEnding    = ".tlog-proof"
)

// MaxBundle is the maximum size of a bundle, which is a file of length-prefixed ledger entries. It fits about ten hours
// of the ledger of 35 nations.
const MaxBundle = 256 << 20

// layout collects the files below one folder.
type layout struct {
	files exportdir.Files
	dir   string
}

func (l layout) sub(dir string) layout { return layout{l.files, path.Join(l.dir, dir)} }

func (l layout) file(name string, b []byte) { l.files[path.Join(l.dir, name)] = b }

// pair adds an entry with its proof, unless p is nil.
func (l layout) pair(name, ending string, p *offline.Proven) {
	if p != nil {
		l.file(name+ending, p.Entry)
		l.file(name+proofEnding, p.Proof)
	}
}

func (l layout) pairs(ending string, all []offline.Proven) {
	for _, p := range all {
		l.pair(treaty.EntryID(p.Entry).String(), ending, &p)
	}
}

func (l layout) bundle(name string, entries [][]byte) {
	var b []byte
	for _, e := range entries {
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(e))), e...)
	}
	l.file(name, b)
}

// dossier adds the files of a verified dossier, except its post-quantum proofs, which may be added later. `period`
// names the subfolder of the period's verdicts.
func (l layout) dossier(d *offline.Dossier, period func(parent string) string) {
	for i, t := range d.Told {
		told, _, _, _ := treaty.PeekConsultation(t.Entry)
		name := fmt.Sprintf("%04d-%s", i+1, told.Event)
		l.pair(name, ".entry", &t.Proven)
		l.sub(name).pairs(".verdict", t.Verdicts)
	}
	l.sub(answersDir).pairs(".record", d.Answers)
	l.sub(relatedDir).pairs(".verdict", d.Related)
	l.sub(harmDir).pairs(".record", d.Harm)
	if p, sub := d.Complete, l.sub(completeDir); p != nil {
		sub.pair("since", ".entry", p.Since)
		sub.pair("until", ".entry", &p.Until)
		sub.bundle("between.bundle", p.Between)
		sub.bundle("after.bundle", p.After)
	}
	if p, sub := d.Period, l.sub(period(l.dir)); p != nil && d.Complete != nil {
		sub.pair("since", ".entry", p.Since)
		sub.bundle(verdictsName, p.Verdicts)
		sub.sub(harmDir).pairs(".record", p.Harm)
		sub.sub(repliesDir).pairs(".record", p.Replies)
	}
	l.sub(inquiriesDir).pairs(".entry", d.Inquiries)
	l.sub(inquiriesDir).pairs(".record", d.Determinations)
	var unsourced []byte
	for _, id := range d.Unsourced {
		unsourced = fmt.Appendln(unsourced, id)
	}
	if unsourced != nil {
		l.file(unsourcedName, unsourced)
	}
	l.pair(otherName, ".entry", d.Other)
	l.file(checkpointName, d.Checkpoint)
	l.file(accordName, append(exportdir.PlainText(d.Accord), '\n'))
	l.file(policyName, d.Policy)
	if d.Before != nil {
		l.sub(beforeDir).dossier(d.Before, period)
	}
}

// filesOf returns the files that a verified dossier and a packed lineage, which may be nil, have in a folder.
func filesOf(d *offline.Dossier, lineage []byte, period func(parent string) string) exportdir.Files {
	l := layout{files: exportdir.Files{}}
	l.dossier(d, period)
	if lineage != nil {
		l.file(offline.LineageFile, lineage)
	}
	return l.files
}

// Write saves a verified dossier and the packed lineage of its accord in dir.
func Write(ctx context.Context, dir string, d *offline.Dossier, lineage []byte) error {
	if err := filesOf(d, lineage, func(string) string { return periodDir }).Write(ctx, dir, 0o644); err != nil {
		return err
	}
	return WritePostQuantum(ctx, dir, d)
}

// WritePostQuantum replaces the post-quantum proofs in the folder of a dossier.
func WritePostQuantum(ctx context.Context, dir string, d *offline.Dossier) error {
	for ; d != nil && d.PostQuantum != nil; d, dir = d.Before, filepath.Join(dir, beforeDir) {
		if err := outfile.Write(ctx, filepath.Join(dir, offline.PostQuantumFile), d.PostQuantum, 0o644); err != nil {
			return term.BadInput(err)
		}
	}
	return nil
}
