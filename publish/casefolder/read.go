package casefolder

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/torchwood"

	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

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
		b, r.err = readFile(filepath.Join(r.dir, name), limit)
	}
	return b
}

// readFile reads at most `limit` bytes. An unreadable file is bad input, not a failed verification.
func readFile(path string, limit int) ([]byte, error) {
	b, err := durable.ReadFile(path, limit)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	return b, nil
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
		b, _ := readFile(path, treaty.MaxRecord)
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
	r.err = exit.BadInput(err)
	for _, f := range files {
		name, is := strings.CutSuffix(f.Name(), ending)
		if is && !exportdir.IsSystemFile(f.Name()) {
			names, out = append(names, name), append(out, r.pair(filepath.Join(dir, name), ending))
		}
	}
	return names, out
}

// bundle reads a file of length-prefixed entries.
func (r *folderReader) bundle(dir, name string, limit int) (entries [][]byte) {
	name = filepath.Join(dir, name)
	if !r.has(name) { // some mail programs drop empty files
		return nil
	}
	for b := r.file(name, limit); len(b) > 0; {
		entry, rest, err := torchwood.ReadTileEntry(b)
		if err != nil {
			r.err = fmt.Errorf("%s is cut short: export the consultation again", name)
			return nil
		}
		entries, b = append(entries, entry), rest
	}
	return entries
}

// since reads the file since.entry in a subfolder: the hourly count (a ledger entry; see treaty.HourlyCount) at which
// that subfolder's proof of completeness begins. It returns nil if the file is absent.
func (r *folderReader) since(dir string) *offline.Proven {
	name := filepath.Join(dir, sinceName)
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
			r.err = exit.BadInput(fmt.Errorf("%s is not a list of ids: export the consultation again", name))
		}
		ids = append(ids, id)
	}
	return ids
}

// A Folder is an exported consultation that has been read, but not verified.
type Folder struct {
	*offline.Dossier
	// Net is the accord that the folder names.
	Net *treaty.Network

	dir     string
	names   []string // of all files
	sums    []byte   // nil for a stored folder
	lineage []byte
}

// Read loads the exported consultation in dir. It adds the accords in the folder to `accords`.
func Read(dir string, accords *offline.Lineage) (f *Folder, err error) {
	f = &Folder{dir: dir}
	if f.names, err = exportdir.List(dir); err != nil {
		return nil, err
	}
	if f.sums, err = exportdir.ReadSums(dir); err != nil {
		return nil, err
	}
	if f.Dossier, err = f.read(""); err != nil {
		return nil, err
	}
	for d := f.Dossier; d != nil; d = d.Before {
		net, err := offline.ParseAccord(d.Accord)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", accordName, err)
		}
		f.Net, accords.Accords = cmp.Or(f.Net, net), append(accords.Accords, net)
	}
	if f.sums != nil {
		f.lineage, err = accords.ReadFile(filepath.Join(dir, offline.LineageFile))
	}
	return f, err
}

// read loads the dossier in a subfolder, or in the folder itself.
func (f *Folder) read(below string) (*offline.Dossier, error) {
	dir := filepath.Join(f.dir, below)
	r, d := &folderReader{dir: dir}, new(offline.Dossier)
	d.Policy = offline.Restore(r.file(policyName, treaty.MaxPolicy))
	if r.err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s is not a complete exported consultation: %w", dir, r.err))
	}
	d.Checkpoint = offline.Restore(r.file(checkpointName, treaty.MaxCheckpointNote))
	d.Accord = r.file(accordName, treaty.MaxAccordFile)
	if slices.Contains(f.names, openingName+".entry") { // the top folder decides, so that formats cannot be mixed
		d.Excerpt = r.excerpt()
	} else {
		f.readSelection(r, below, d)
	}
	d.Unsourced = r.ids(unsourcedName)
	if r.has(offline.PostQuantumFile) {
		d.PostQuantum, r.err = offline.ReadPostQuantum(filepath.Join(dir, offline.PostQuantumFile))
	}
	if r.has(beforeDir) {
		d.Before, r.err = f.read(path.Join(below, beforeDir))
	}
	return d, r.err
}
