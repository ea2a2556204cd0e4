package node

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/node/backup"
	"truceline/node/operator"
)

// settingsFinder finds the files and folders that a node's settings name. It takes every value of a YAML file for a
// possible path, so that it needs no list of each source's options. A file that no setting names is never found, because
// it may be a copy of the keys.
type settingsFinder struct {
	dir     string
	root    *os.Root // confines links, because root may take the backup of a folder that another account controls
	found   map[string]fs.FileInfo
	outside []string
}

// follow adds a path that may be relative to the subfolder `from`, and the paths that its file names.
func (s *settingsFinder) follow(from, path string) {
	path = term.Beside(filepath.Join(s.dir, from), path)
	name, err := nodedir.Relative(s.dir, path)
	if err != nil || name == "." || s.found[name] != nil {
		return
	}
	info, err := s.root.Stat(name)
	if err != nil {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && !slices.Contains(s.outside, path) {
			s.outside = append(s.outside, path)
		}
		return
	}
	if !info.IsDir() && !info.Mode().IsRegular() {
		return
	}
	s.found[name] = info
	if ext := filepath.Ext(name); ext != ".yaml" && ext != ".yml" || info.Size() > backup.MaxSettings {
		return
	}
	var document yaml.Node
	if b, err := s.root.ReadFile(name); err == nil && yaml.Unmarshal(b, &document) == nil {
		s.followValues(filepath.Dir(name), &document)
	}
}

func (s *settingsFinder) followValues(from string, n *yaml.Node) {
	if n.Tag == "!!str" && n.Value != "" {
		s.follow(from, n.Value)
	}
	for i, child := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 {
			s.followValues(from, child)
		}
	}
}

// signingKeyTitle stands in every file with a nation's private key.
const signingKeyTitle = "Truceline private key"

// readSettings returns node.yaml, the programs' tokens, and the files in dir that the settings name. It never returns a
// signing key, because a stolen key opens the backup and would reveal its successor. leftOut lists the named files that
// are outside dir, unreadable or too large.
func readSettings(dir string) (settings map[string]backup.Setting, leftOut []string, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, nil, err
	}
	defer root.Close()
	s := settingsFinder{dir: dir, root: root, found: map[string]fs.FileInfo{}}
	for _, name := range []string{nodedir.NodeFile, operator.SensorTokenFile, operator.MonitorTokenFile} {
		s.follow(".", name)
	}
	settings, leftOut = map[string]backup.Setting{}, s.outside
	room := int64(backup.MaxSettings)
	// Smallest first, so that a map or a log cannot displace the others.
	for _, name := range slices.SortedFunc(maps.Keys(s.found), func(a, b string) int {
		return cmp.Or(cmp.Compare(s.found[a].Size(), s.found[b].Size()), cmp.Compare(a, b))
	}) {
		info := s.found[name]
		if info.IsDir() {
			settings[name] = backup.Setting{Folder: true}
			continue
		}
		var b []byte
		if info.Size() <= room {
			b, err = root.ReadFile(name)
		}
		if info.Size() > room || err != nil || bytes.Contains(b, []byte(signingKeyTitle)) {
			leftOut = append(leftOut, filepath.Join(dir, name))
			continue
		}
		settings[name] = backup.Setting{Content: b, Executable: info.Mode()&0o100 != 0}
		room -= int64(len(b))
	}
	return settings, leftOut, nil
}

// lacksSettings reports whether dir is yet to become a node's folder.
func lacksSettings(dir string) bool {
	_, err := os.Lstat(filepath.Join(nodedir.Machine(dir), nodedir.NodeFile))
	return errors.Is(err, fs.ErrNotExist)
}

// writeSettings puts a backup's settings into dir, and keeps the files that are there. It writes node.yaml last, so
// that an interrupted restore begins again.
func writeSettings(dir string, settings map[string]backup.Setting) error {
	if _, ok := settings[nodedir.NodeFile]; !ok {
		return errors.New("the backup has no settings: put your copy of node.yaml and its files into --dir")
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(settings)), func(n string) bool { return n == nodedir.NodeFile })
	for _, name := range append(names, nodedir.NodeFile) {
		if !filepath.IsLocal(name) {
			return fmt.Errorf("%q does not belong in a node's folder", name)
		}
		s, path := settings[name], filepath.Join(dir, name)
		if _, err := os.Lstat(path); err == nil {
			continue
		}
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		switch {
		case err != nil:
		case s.Folder:
			err = os.Mkdir(path, 0o700)
		case s.Executable:
			err = durable.WriteFile(path, s.Content, 0o700)
		default:
			err = durable.WriteFile(path, s.Content, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
