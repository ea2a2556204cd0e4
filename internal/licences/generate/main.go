// Command generate writes PROGRAM.LICENCES for both programs into the current folder. It collects the licence files of
// every package that a released build links, and fails if a module has none.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func main() {
	for _, program := range []string{"truceline", "truceline-verify"} {
		text, err := generate(program)
		if err == nil {
			err = os.WriteFile(program+".LICENCES", []byte(text), 0o644)
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

const header = `Licences of %s

This file is generated. Each text follows the components to which it applies.

The Go modules are unmodified. The source code of each, including those under
the Mozilla or the Eclipse Public License, is available at https://MODULE and
with the command: go mod download MODULE@VERSION
`

// linkedPackage is a part of the output of go list.
type linkedPackage struct {
	Dir        string
	EmbedFiles []string
	Module     *struct {
		Path, Version, Dir string
		Main               bool
	}
}

// linkedPackages returns a program's packages on all released platforms, without the standard library.
func linkedPackages(program string) (all []linkedPackage, err error) {
	for _, arch := range []string{"amd64", "arm64"} {
		list := exec.Command("go", "list", "-deps", "-json=Dir,EmbedFiles,Module", "truceline/cli/"+program)
		list.Env, list.Stderr = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch), os.Stderr
		out, err := list.Output()
		if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
			var p linkedPackage
			if err := dec.Decode(&p); err != nil {
				return nil, err
			}
			if p.Module != nil {
				all = append(all, p)
			}
		}
	}
	return all, nil
}

var licenceName = regexp.MustCompile(
	`(?i)^((licen[cs]es?|copying|notice|patents)(-\w+)?(\.md|\.txt)?|e[dp]l-v\d+|.+\.(?-i:LICENSE))$`)

// licenceFiles returns the licence files beside a package's code and embedded files, and in their parent folders.
func licenceFiles(p linkedPackage) (files []string, err error) {
	dirs := map[string]bool{}
	for _, file := range append(p.EmbedFiles, "doc.go") {
		for dir := filepath.Dir(filepath.Join(p.Dir, file)); len(dir) >= len(p.Module.Dir); dir = filepath.Dir(dir) {
			dirs[dir] = true
		}
	}
	for dir := range dirs {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			name := filepath.Join(dir, e.Name())
			switch {
			case !licenceName.MatchString(e.Name()):
			case !e.IsDir():
				files = append(files, name)
			case !p.Module.Main: // a folder of licences, as in the REUSE convention
				inside, _ := filepath.Glob(filepath.Join(name, "*"))
				files = append(files, inside...)
			}
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("module %s has no licence file, so it cannot be distributed", p.Module.Path)
	}
	return files, nil
}

func generate(program string) (string, error) {
	packages, err := linkedPackages(program)
	if err != nil {
		return "", err
	}
	// `files` maps each licence file's label to its path. The label "Truceline" sorts before the modules' paths,
	// because it begins with a capital letter.
	files := map[string]string{}
	for _, p := range packages {
		found, err := licenceFiles(p)
		if err != nil {
			return "", err
		}
		for _, file := range found {
			m := p.Module
			if m.Main {
				files["Truceline: "+filepath.Base(file)] = file
				continue
			}
			name := strings.TrimPrefix(file, m.Dir+"/")
			files[m.Path+"@"+m.Version+": "+name] = file
			// Use the licence files of golang.org/x/sys for the Go standard library too. Go's own files are identical,
			// and some distributions omit them from GOROOT.
			if m.Path == "golang.org/x/sys" {
				files["the Go standard library and runtime: "+name] = file
			}
		}
	}
	return render(program, files)
}

// render prints each distinct text once, after the labels of all files that contain it.
func render(program string, files map[string]string) (string, error) {
	var texts []string
	labels := map[string][]string{}
	for _, label := range slices.Sorted(maps.Keys(files)) {
		b, err := os.ReadFile(files[label])
		if err != nil {
			return "", err
		}
		text := strings.Trim(strings.ReplaceAll(string(b), "\r\n", "\n"), "\n")
		if labels[text] == nil {
			texts = append(texts, text)
		}
		labels[text] = append(labels[text], label)
	}
	var out strings.Builder
	fmt.Fprintf(&out, header, program)
	rule := strings.Repeat("=", 79)
	for _, text := range texts {
		fmt.Fprintf(&out, "\n%s\n%s\n%s\n\n%s\n", rule, strings.Join(labels[text], "\n"), rule, text)
	}
	return out.String(), nil
}
