// Package casefolder writes, reads and verifies an exported consultation. A single entry has a C2SP proof of the same
// name, and a bundle has the form of a C2SP entry bundle. The layout (see offline.Excerpt):
//
//	policy.txt  accord.yaml  checkpoint.txt
//	accords.txt               this accord with its predecessors and successors (offline.Lineage)
//	checkpoint.post-quantum   ties checkpoint.txt to ML-DSA-44 cosignatures, if they exist
//	opening.entry             the consultation's first entry
//	range.bundle              every entry of the log up to the checkpoint; range.tlog-proof proves the first
//	others.bundle             the entries on consultations, inquiries and the succession before the range
//	earlier/ID.entry          single entries before the range
//	since.entry               with verdicts.bundle: the period's verdicts before the range, if that has seals
//	unsourced.txt             the breaches that have lost their sources, if no entry proves that; the node's word
//	before/                   the consultation under the previous accord that this one continues
//	SHA256SUMS                the list of these files (exportdir.SumsName)
//
// The briefing is written from these files, outside the folder. Releases up to 1.4.0 wrote selected entries instead of
// an excerpt (selection.go). A stored folder is one of a release up to 1.3.0. It has neither accords.txt nor
// SHA256SUMS, but may have pages and notes (stored.go).
package casefolder

import (
	"context"
	"encoding/binary"
	"fmt"
	"path"
	"path/filepath"

	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Names of the files and subfolders.
const (
	policyName     = "policy.txt"
	accordName     = "accord.yaml"
	checkpointName = "checkpoint.txt"
	unsourcedName  = "unsourced.txt"
	beforeDir      = "before"
	verdictsName   = "verdicts.bundle"
	proofEnding    = ".tlog-proof"
)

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
// names the subfolder of the period's verdicts in a selection.
func (l layout) dossier(d *offline.Dossier, period func(parent string) string) {
	if d.Excerpt != nil {
		l.excerpt(d.Excerpt)
	} else {
		l.selection(d, period(l.dir))
	}
	var unsourced []byte
	for _, id := range d.Unsourced {
		unsourced = fmt.Appendln(unsourced, id)
	}
	if unsourced != nil {
		l.file(unsourcedName, unsourced)
	}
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
	return WritePostQuantum(dir, d)
}

// WritePostQuantum replaces the post-quantum proofs in the folder of a dossier.
func WritePostQuantum(dir string, d *offline.Dossier) error {
	for ; d != nil && d.PostQuantum != nil; d, dir = d.Before, filepath.Join(dir, beforeDir) {
		if err := durable.WriteFile(filepath.Join(dir, offline.PostQuantumFile), d.PostQuantum, 0o644); err != nil {
			return exit.BadInput(err)
		}
	}
	return nil
}
