// Package casefolder writes, reads and verifies an exported consultation. Each entry has a proof of the same name, so
// that any C2SP tool can check the pair against the policy. The layout:
//
//	briefing.html             all of it as a page to read
//	case.html                 the page in an older format; releases up to 1.3.0 wrote it
//	policy.txt  accord.yaml  checkpoint.txt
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
//	events/                   the same, instead of period/, where a release's case.html omits these verdicts
//	inquiries/                the entries that ended inquiries (ID.entry), and their determinations (ID.record)
//	unsourced.txt             the breaches that have lost their sources, if no entry proves that; not signed
//	other/last.entry          the last entry of a consultation about the other party
//	before/                   the consultation under the previous accord that this one continues, without a page
package casefolder

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// Names of the files and subfolders.
const (
	PageName       = "case.html"
	BriefingName   = "briefing.html"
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
	proofEnding    = ".tlog-proof"
)

const readMe = "Read " + BriefingName + ". It also says how to answer.\n"

// MaxBundle is the maximum size of a bundle, which is a file of length-prefixed ledger entries. It fits about ten hours
// of the ledger of 35 nations.
const MaxBundle = 256 << 20

// folderWriter writes files below a folder, and keeps the first error.
type folderWriter struct {
	c   *ucli.Context
	dir string
	err error
}

func (w *folderWriter) file(name string, b []byte) {
	path := filepath.Join(w.dir, name)
	if w.err == nil {
		w.err = term.MakeDir(filepath.Dir(path), 0o755)
	}
	if w.err == nil {
		w.err = term.WriteNew(w.c, path, b, 0o644)
	}
}

func (w *folderWriter) pair(name, ending string, p offline.Proven) {
	w.file(name+ending, p.Entry)
	w.file(name+proofEnding, p.Proof)
}

func (w *folderWriter) pairs(dir, ending string, all []offline.Proven) {
	for _, p := range all {
		w.pair(filepath.Join(dir, treaty.EntryID(p.Entry).String()), ending, p)
	}
}

func (w *folderWriter) bundle(dir, name string, entries [][]byte) {
	var b []byte
	for _, e := range entries {
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(e))), e...)
	}
	w.file(filepath.Join(dir, name), b)
}

// ids writes one id in each line, unless there are none.
func (w *folderWriter) ids(name string, ids []treaty.Hash) {
	var b []byte
	for _, id := range ids {
		b = fmt.Appendln(b, id)
	}
	if b != nil {
		w.file(name, b)
	}
}

// Write saves an exported consultation and its briefing in dir. The file policy.txt is written last, so a folder
// without that file is unfinished.
func Write(c *ucli.Context, dir string, d *offline.Dossier, briefing []byte) error {
	if d.Before != nil {
		if err := Write(c, filepath.Join(dir, beforeDir), d.Before, nil); err != nil {
			return err
		}
	}
	w := &folderWriter{c: c, dir: dir}
	for i, t := range d.Told {
		told, _, _, err := treaty.PeekConsultation(t.Entry)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("%04d-%s", i+1, told.Event)
		w.pair(name, ".entry", t.Proven)
		w.pairs(name, ".verdict", t.Verdicts)
	}
	w.pairs(answersDir, ".record", d.Answers)
	w.pairs(relatedDir, ".verdict", d.Related)
	w.pairs(harmDir, ".record", d.Harm)
	if p := d.Complete; p != nil {
		if p.Since != nil {
			w.pair(filepath.Join(completeDir, "since"), ".entry", *p.Since)
		}
		w.pair(filepath.Join(completeDir, "until"), ".entry", p.Until)
		w.bundle(completeDir, "between.bundle", p.Between)
		w.bundle(completeDir, "after.bundle", p.After)
	}
	if p, sub := d.Period, periodDir; p != nil {
		// The README ensures that the subfolder survives e-mail. Its other files can be absent or empty, and some mail
		// programs drop empty files and folders.
		w.file(filepath.Join(sub, "README.txt"), []byte("Both parties' verdicts. "+BriefingName+" shows them.\n"))
		if p.Since != nil {
			w.pair(filepath.Join(sub, "since"), ".entry", *p.Since)
		}
		w.bundle(sub, "verdicts.bundle", p.Verdicts)
		w.pairs(filepath.Join(sub, harmDir), ".record", p.Harm)
		w.pairs(filepath.Join(sub, repliesDir), ".record", p.Replies)
	}
	w.pairs(inquiriesDir, ".entry", d.Inquiries)
	w.pairs(inquiriesDir, ".record", d.Determinations)
	w.ids(unsourcedName, d.Unsourced)
	if d.Other != nil {
		w.pair(otherName, ".entry", *d.Other)
	}
	if briefing != nil {
		w.file(BriefingName, briefing)
		w.file("README.txt", []byte(readMe))
	}
	if d.PostQuantum != nil {
		w.file(offline.PostQuantumFile, d.PostQuantum)
	}
	w.file(checkpointName, d.Checkpoint)
	w.file(accordName, d.Accord)
	w.file(policyName, d.Policy)
	return w.err
}

// WritePostQuantum replaces the post-quantum proofs in the folder of a dossier.
func WritePostQuantum(c *ucli.Context, dir string, d *offline.Dossier) error {
	for ; d != nil; d, dir = d.Before, filepath.Join(dir, beforeDir) {
		err := outfile.Write(c.Context, filepath.Join(dir, offline.PostQuantumFile), d.PostQuantum, 0o644)
		if err != nil {
			return term.BadInput(err)
		}
	}
	return nil
}

// folderReader reads files below a folder, and keeps the first error.
type folderReader struct {
	dir string
	err error
}

func (r *folderReader) has(name string) bool {
	_, err := os.Stat(filepath.Join(r.dir, name))
	return r.err == nil && !errors.Is(err, os.ErrNotExist)
}

func (r *folderReader) file(name string, limit int) (b []byte) {
	if r.err == nil {
		b, r.err = term.ReadFile(filepath.Join(r.dir, name), limit)
	}
	return b
}

func (r *folderReader) pair(name, ending string) offline.Proven {
	return offline.Proven{
		Entry: r.file(name+ending, treaty.MaxRecord), Proof: offline.Restore(r.file(name+proofEnding, treaty.MaxProof)),
	}
}

// withDamage adds a likely cause to the verification error `failed`: the name of the first file in dir that was altered
// in transit, for example by a mail program. If there is no such file, it returns the error unchanged.
func withDamage(failed error, dir string) error {
	named := failed
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // unreadable files were reported before
		checked := []string{policyName, checkpointName, proofEnding, ".entry", ".verdict", ".record"}
		if !slices.ContainsFunc(checked, func(ending string) bool { return strings.HasSuffix(path, ending) }) {
			return nil
		}
		b, _ := term.ReadFile(path, treaty.MaxRecord)
		if err := offline.Rewritten(failed, path, offline.Restore(b)); err != failed {
			named = err
			return fs.SkipAll
		}
		return nil
	})
	return named
}

// pairs reads the entries in a subfolder whose names have the given ending, each with its proof, sorted by name. The
// subfolder may be absent.
func (r *folderReader) pairs(dir, ending string) (names []string, out []offline.Proven) {
	if !r.has(dir) {
		return nil, nil
	}
	files, err := os.ReadDir(filepath.Join(r.dir, dir))
	r.err = term.BadInput(err)
	for _, f := range files {
		name, is := strings.CutSuffix(f.Name(), ending)
		if is && !strings.HasPrefix(name, ".") { // file managers leave hidden files in folders
			names, out = append(names, name), append(out, r.pair(filepath.Join(dir, name), ending))
		}
	}
	return names, out
}

// bundle reads a file of length-prefixed entries. A truncated bundle yields fewer or shorter entries, which later fail
// verification.
func (r *folderReader) bundle(dir, name string) (entries [][]byte) {
	name = filepath.Join(dir, name)
	if !r.has(name) { // some mail programs drop empty files
		return nil
	}
	for b := r.file(name, MaxBundle); len(b) >= 2; {
		end := min(2+int(binary.BigEndian.Uint16(b)), len(b))
		entries, b = append(entries, b[2:end]), b[end:]
	}
	return entries
}

// since reads the file since.entry in a subfolder: the hourly count (a ledger entry; see treaty.HourlyCount) at which
// that subfolder's proof of completeness begins. It returns nil if the file is absent.
func (r *folderReader) since(dir string) *offline.Proven {
	name := filepath.Join(dir, "since")
	if !r.has(name + ".entry") {
		return nil
	}
	return new(r.pair(name, ".entry"))
}

// ids reads a list of ids. The file may be absent.
func (r *folderReader) ids(name string) (ids []treaty.Hash) {
	if !r.has(name) {
		return nil
	}
	for word := range strings.FieldsSeq(string(offline.Restore(r.file(name, 1<<20)))) {
		id, err := treaty.ParseHash(word)
		if err != nil {
			r.err = term.BadInput(fmt.Errorf("%s is not a list of ids: export the consultation again", name))
		}
		ids = append(ids, id)
	}
	return ids
}

// Read loads the exported consultation in dir without verifying it.
func Read(dir string) (*offline.Dossier, error) {
	r, d := &folderReader{dir: dir}, new(offline.Dossier)
	d.Policy = offline.Restore(r.file(policyName, treaty.MaxPolicy))
	if r.err != nil {
		return nil, term.BadInput(fmt.Errorf("%s is not a complete exported consultation: %w", dir, r.err))
	}
	d.Checkpoint = offline.Restore(r.file(checkpointName, treaty.MaxCheckpointNote))
	d.Accord = r.file(accordName, treaty.MaxAccordFile)
	names, told := r.pairs(".", ".entry")
	for i, p := range told {
		_, verdicts := r.pairs(names[i], ".verdict")
		d.Told = append(d.Told, offline.Told{Proven: p, Verdicts: verdicts})
	}
	_, d.Answers = r.pairs(answersDir, ".record")
	_, d.Related = r.pairs(relatedDir, ".verdict")
	_, d.Harm = r.pairs(harmDir, ".record")
	if r.has(completeDir) {
		d.Complete = &offline.Completeness{
			Since: r.since(completeDir), Until: r.pair(filepath.Join(completeDir, "until"), ".entry"),
			Between: r.bundle(completeDir, "between.bundle"), After: r.bundle(completeDir, "after.bundle"),
		}
	}
	for _, sub := range []string{periodDir, eventsDir} {
		if r.has(sub) {
			d.Period = &offline.PeriodProof{Since: r.since(sub), Verdicts: r.bundle(sub, "verdicts.bundle")}
			_, d.Period.Harm = r.pairs(filepath.Join(sub, harmDir), ".record")
			_, d.Period.Replies = r.pairs(filepath.Join(sub, repliesDir), ".record")
		}
	}
	_, d.Inquiries = r.pairs(inquiriesDir, ".entry")
	_, d.Determinations = r.pairs(inquiriesDir, ".record")
	d.Unsourced = r.ids(unsourcedName)
	if r.has(otherName + ".entry") {
		d.Other = new(r.pair(otherName, ".entry"))
	}
	if r.has(offline.PostQuantumFile) {
		d.PostQuantum, r.err = offline.ReadPostQuantum(filepath.Join(dir, offline.PostQuantumFile))
	}
	if r.has(beforeDir) {
		d.Before, r.err = Read(filepath.Join(dir, beforeDir))
	}
	return d, r.err
}
