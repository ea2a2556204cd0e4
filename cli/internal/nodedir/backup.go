package nodedir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"truceline/cli/internal/nodefile"
	"truceline/internal/durable"
	"truceline/treaty"
)

// partFiles are the files in an accord's subfolder, other than data and keys.
var partFiles = []string{NodeFile, FoundingFile, HandoverFile}

// FilesOf returns the files of an accord's subfolder that belong in a backup, keyed by their paths relative to dir. If
// inForce is true, it adds the files accords/current and accords/ended.
func FilesOf(dir string, a *Accord, inForce bool) (map[string][]byte, error) {
	var names []string
	if a.Dir != dir {
		for _, name := range partFiles {
			names = append(names, path.Join(accordsDir, a.Net.Digest.String(), name))
		}
	}
	if inForce {
		names = append(names, path.Join(accordsDir, currentFile), path.Join(accordsDir, endedFile))
	}
	files := map[string][]byte{}
	for _, name := range names {
		b, err := durable.ReadFile(filepath.Join(dir, name), treaty.MaxLink)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		files[name] = b
	}
	return files, nil
}

// PutBack restores the files that FilesOf collected for a backup, and skips any that dir already has. It returns the
// files and folders that it created, in order of creation.
func PutBack(dir string, files map[string][]byte) (made []string, err error) {
	missing := func(name string, do func(string) error) error {
		name = filepath.Join(dir, name)
		if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		made = append(made, name)
		return do(name)
	}
	for name, b := range files {
		folder, file := path.Split(name)
		_, err := treaty.ParseHash(path.Base(folder))
		if path.Join(accordsDir, currentFile) != name && path.Join(accordsDir, endedFile) != name &&
			(err != nil || !slices.Contains(partFiles, file) ||
				path.Join(accordsDir, path.Base(folder), file) != name) {
			return made, fmt.Errorf("%q does not belong in a node's folder", name)
		}
		mkdir := func(name string) error { return os.Mkdir(name, 0o700) }
		err = errors.Join(missing(accordsDir, mkdir), missing(path.Clean(folder), mkdir))
		if err == nil {
			err = missing(name, func(name string) error { return durable.WriteFile(name, b, 0o600) })
		}
		if err != nil {
			return made, err
		}
	}
	return made, nil
}

// InBackup returns an accord as the node's folder would have it after PutBack(dir, files). It writes nothing.
func InBackup(dir string, accord treaty.Hash, files map[string][]byte) (*Accord, error) {
	machine, err := readFile(dir)
	if err != nil {
		return nil, err
	}
	a := &Accord{Dir: dir, File: machine}
	if machine.Accord == accord.String() {
		a.Net, _, err = Founding(dir, machine)
		return a, err
	}
	read := func(name string) ([]byte, error) {
		name = path.Join(accordsDir, accord.String(), name)
		b, err := durable.ReadFile(filepath.Join(dir, name), treaty.MaxLink)
		if errors.Is(err, fs.ErrNotExist) && files[name] != nil {
			return files[name], nil
		}
		return b, err
	}
	settings, errSettings := read(NodeFile)
	founding, errFounding := read(FoundingFile)
	if err := errors.Join(errSettings, errFounding); err != nil {
		return nil, err
	}
	a.Dir = PartDir(dir, accord)
	if a.File, err = nodefile.Parse(settings); err != nil {
		return nil, err
	}
	if a.File, err = underMachine(a.Dir, a.File, machine); err != nil {
		return nil, err
	}
	a.Net, err = treaty.VerifyFounding(founding)
	return a, err
}

// EndedIn returns the accords that had ended when a backup with these files was taken.
func EndedIn(files map[string][]byte) []string {
	return strings.Fields(string(files[path.Join(accordsDir, endedFile)]))
}
