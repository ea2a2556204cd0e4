package verify

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

// maxProofFile bounds any of the files that prove a verdict.
const maxProofFile = max(treaty.MaxRecord, treaty.MaxProof, treaty.MaxPolicy, treaty.MaxFounding, treaty.MaxAnchorProof)

// MaxPacked bounds the accords in a packed verdict, so that the file stays below maxProofFile with its post-quantum
// proofs.
const MaxPacked = 600 << 10

// A namedFile is the content of a file, or of one block of a packed verdict, after offline.Restore.
type namedFile struct {
	path    string
	content []byte
}

// verdictFiles holds the files of a verdict by their roles. The content of an absent one is nil.
type verdictFiles struct {
	entry, proof namedFile
	// trust is the founding document or policy that the user gave. `claimed` is the policy in the export, which
	// confers no trust.
	trust, claimed namedFile
	anchor         *treaty.AnchorProof
	links          []*treaty.Link
	proofs         *Proofs
	packed         []byte // the whole file, if the verdict is packed
}

// readVerdictFiles sorts the files at `paths` by their content. A path may be a folder with one verdict.
func readVerdictFiles(paths []string) (f *verdictFiles, err error) {
	f = new(verdictFiles)
	if paths, err = f.expandFolders(paths); err != nil {
		return nil, err
	}
	if paths, f.proofs, err = SplitProofs(paths); err != nil {
		return nil, err
	}
	if paths, f.links, err = document.SplitLinks(paths); err != nil {
		return nil, err
	}
	var damaged []namedFile
	for _, path := range paths {
		b, err := term.ReadFile(path, maxProofFile)
		if err != nil {
			return nil, err
		}
		if known, err := f.add(path, b); err != nil {
			return nil, err
		} else if !known {
			damaged = append(damaged, namedFile{path, offline.Restore(b)})
		}
	}
	// A file that is too damaged to be recognized takes a free role, so that the check reports the damage.
	for _, role := range []*namedFile{&f.entry, &f.proof, &f.trust} {
		if role.path == "" && len(damaged) > 0 {
			*role, damaged = damaged[0], damaged[1:]
		}
	}
	if len(damaged) > 0 {
		return nil, exit.Usagef("%s is not a file of this verdict", damaged[0].path)
	}
	return f, nil
}

// add gives a file its role, and reports whether it has recognized one.
func (f *verdictFiles) add(path string, b []byte) (known bool, err error) {
	anchor := offline.UnpackAnchor(b)
	if anchor != nil {
		f.anchor = anchor
	}
	switch parts, err := offline.Unpack(b); {
	case err != nil:
		return false, exit.BadInput(fmt.Errorf("%s: %w", path, err))
	case parts != nil:
		f.packed, f.claimed = b, namedFile{path, parts[2]}
		return true, errors.Join(f.entry.set(path, parts[0], "verdicts"), f.proof.set(path, parts[1], "proofs"))
	case anchor != nil:
		return true, nil
	}
	b = offline.Restore(b)
	switch document.Of(b) {
	case document.Verdict:
		return true, f.entry.set(path, b, "verdicts")
	case document.Proof:
		return true, f.proof.set(path, b, "proofs")
	case document.Policy, document.Founding:
		return true, f.trust.set(path, b, "policies")
	}
	if _, err := document.FoundingIn(path, b); err != nil {
		return false, err
	}
	return false, document.Wrong(path, b, document.Verdict, document.Proof, document.Policy)
}

func (n *namedFile) set(path string, content []byte, plural string) error {
	if n.path != "" {
		return exit.BadInput(fmt.Errorf("%w: two of them are %s; want an entry, its proof and the policy",
			offline.ErrFiles, plural))
	}
	*n = namedFile{path, content}
	return nil
}

// expandFolders replaces a folder among `paths` with the files of its verdict. Any other file in the folder must be
// among the paths too.
func (f *verdictFiles) expandFolders(paths []string) ([]string, error) {
	i := slices.IndexFunc(paths, func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && info.IsDir()
	})
	if i < 0 {
		return paths, nil
	}
	dir, paths := paths[i], slices.Delete(slices.Clone(paths), i, i+1)
	names, err := exportdir.List(dir)
	if err != nil {
		return nil, err
	}
	k := slices.IndexFunc(names, func(name string) bool { return filepath.Ext(name) == ".verdict" })
	if k < 0 {
		return nil, exit.Usagef("%s is a folder without a verdict", dir)
	}
	stem := strings.TrimSuffix(names[k], ".verdict")
	own := []string{stem + ".verdict", stem + ".tlog-proof", stem + ".anchor"}
	for _, name := range names {
		path := filepath.Join(dir, name)
		switch {
		case slices.ContainsFunc(paths, func(given string) bool { return sameFile(given, path) }):
		case name == "policy.txt":
			b, err := term.ReadFile(path, treaty.MaxPolicy)
			if err != nil {
				return nil, err
			}
			f.claimed = namedFile{path, offline.Restore(b)}
		case slices.Contains(own, strings.TrimSuffix(name, offline.PostQuantumSuffix)):
			paths = append(paths, path)
		case filepath.Ext(name) == ".verdict":
			return nil, exit.Usagef("%s has several verdicts: name the file of one, such as %s", dir,
				filepath.Join(dir, names[k]))
		case name != offline.LineageFile:
			return nil, fmt.Errorf("%w; or name the verdict's own file, %s", exportdir.Unknown(name),
				filepath.Join(dir, names[k]))
		}
	}
	return paths, nil
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

// addAccords adds the accords that the export carries to l.
func (f *verdictFiles) addAccords(l *offline.Lineage) (err error) {
	if f.packed != nil {
		_, err = l.Unpack(f.packed)
	} else {
		_, err = l.ReadFile(filepath.Join(filepath.Dir(f.entry.path), offline.LineageFile))
	}
	return err
}

// explain adds the likely cause to the error of a failed check under `policy`.
func (f *verdictFiles) explain(failed error, policy []byte, advice string) error {
	if mismatch := offline.OtherNetwork(f.entry.content, f.proof.content, policy); mismatch != nil {
		return exit.BadInput(fmt.Errorf("%w%s", mismatch, advice))
	}
	for _, file := range []namedFile{f.entry, f.proof, f.trust} {
		failed = offline.Rewritten(failed, file.path, file.content)
	}
	return failed
}
