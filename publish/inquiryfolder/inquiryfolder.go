// Package inquiryfolder defines the case folder of an inquiry, and verifies it offline.
//
//	founding.cbor         the accord and its signatures
//	entries/N.cbor        entry N of the members' ledger
//	entries/N.tlog-proof  its C2SP proof
//	files/HASH-NAME       the exhibits' files; any may be absent
//	accords.txt           the accord with its predecessors and successors (offline.Lineage)
//	SHA256SUMS            the list of the files above, without the exhibits' (exportdir.SumsName)
//	checkpoint.post-quantum  ties the proofs' checkpoint to ML-DSA-44 cosignatures, if they exist
//
// Releases up to 1.3.0 wrote neither accords.txt nor SHA256SUMS, but summary.txt: the node's unsigned description.
package inquiryfolder

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"truceline/publish/exportdir"
	"truceline/treaty"
)

// Names of the files and subfolders in a case folder.
const (
	Founding    = "founding.cbor"
	Entries     = "entries"
	Files       = "files"
	Summary     = "summary.txt"
	EntrySuffix = ".cbor"
	ProofSuffix = ".tlog-proof"
)

// maxNameRunes keeps a file name below 255 bytes.
const maxNameRunes = 56

// FileName returns a name for an exhibit's file that is safe on every operating system. The original name is untrusted,
// because another nation chose it.
func FileName(x *treaty.InquiryExhibit) string {
	name := []rune(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, strings.TrimRight(x.Name, ".")))
	return x.File.Short() + "-" + string(name[max(0, len(name)-maxNameRunes):])
}

// AddEntry adds a ledger entry and its proof to the files of a folder.
func AddEntry(files exportdir.Files, index uint64, entry, proof []byte) {
	name := fmt.Sprint(Entries, "/", index)
	files[name+EntrySuffix], files[name+ProofSuffix] = entry, proof
}

// HashFile returns the SHA-256 of a regular file that is small enough to be an exhibit.
func HashFile(path string) (treaty.Hash, error) {
	info, err := os.Stat(path)
	if err != nil {
		return treaty.Hash{}, err
	}
	if !info.Mode().IsRegular() || info.Size() > treaty.MaxExhibitFile {
		return treaty.Hash{}, fmt.Errorf("%s is not a regular file of at most 512 MB", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return treaty.Hash{}, err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return treaty.Hash(h.Sum(nil)), err
}

// checkFiles matches the files in the folder to the inquiry's exhibits by their hashes. A file that the user adds to
// the folder later may therefore have any name.
func (r *Result) checkFiles(dir string, names []string) error {
	for _, name := range names {
		known := false
		hash, err := HashFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		for i, x := range r.Exhibits {
			if x.File == hash {
				r.Exhibits[i].Present, known = true, true
			} else if strings.HasPrefix(filepath.Base(name), x.File.Short()) {
				return fmt.Errorf("%s was altered: its SHA-256 is not the one that %s filed", name, x.Nation)
			}
		}
		if !known {
			return exportdir.Unknown(name)
		}
	}
	for _, x := range r.Exhibits {
		if !x.Present {
			r.MissingFiles = append(r.MissingFiles, FileName(x.InquiryExhibit))
		}
	}
	return nil
}
