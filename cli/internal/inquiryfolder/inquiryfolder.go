// Package inquiryfolder defines the case folder of an inquiry, and verifies it offline.
//
//	founding.cbor         the accord and its signatures
//	entries/N.cbor        entry N of the members' ledger
//	entries/N.tlog-proof  its C2SP proof
//	files/HASH-NAME       the exhibits' files; any may be absent
//	summary.txt           the exporting node's description and calculations, unsigned
//	checkpoint.post-quantum  ties the proofs' checkpoint to ML-DSA-44 cosignatures, if they exist
package inquiryfolder

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode"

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
func (r *Result) checkFiles(dir string) error {
	list, err := os.ReadDir(filepath.Join(dir, Files))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, file := range list {
		name, known := filepath.Join(Files, file.Name()), false
		hash, err := HashFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		for i, x := range r.Exhibits {
			if x.File == hash {
				r.Exhibits[i].Present, known = true, true
			} else if strings.HasPrefix(file.Name(), x.File.Short()) {
				return fmt.Errorf("%s was altered: its SHA-256 is not the one that %s filed", name, x.Nation)
			}
		}
		if !known {
			r.NotChecked = append(r.NotChecked, name+" is not an exhibit of this inquiry")
		}
	}
	for _, x := range r.Exhibits {
		if !x.Present {
			r.MissingFiles = append(r.MissingFiles, FileName(x.InquiryExhibit))
		}
	}
	return nil
}
