package nodedir

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"truceline/cli/nodefile"
	"truceline/cli/term"
	"truceline/internal/durable"
	"truceline/treaty"
)

// A node's folder begins with one accord. Each that follows has a part of its own, accords/DIGEST, with its founding
// document, its data and a node.yaml that names its keys; the settings of the machine stay in the folder's node.yaml.
// One of the accords has the machine's listeners and sensors: accords/current names it, and without that file it is the
// first. accords/ended names those that have nothing more to do.
const (
	accordsDir  = "accords"
	currentFile = "current"
	endedFile   = "ended"
)

// Accord is one accord of a node's folder.
type Accord struct {
	Dir  string         // its part of the folder
	File *nodefile.File // the machine's settings with this accord's
	Net  *treaty.Network
	// Ended: its successor has taken over, and the time for late evidence is over too.
	Ended bool
}

// PartDir is the part of a node's folder for an accord that is joined.
func PartDir(dir string, accord treaty.Hash) string {
	return filepath.Join(dir, accordsDir, accord.String())
}

// Machine is the node's folder that a part belongs to, or the folder itself.
func Machine(dir string) string {
	abs, err := filepath.Abs(dir)
	if err == nil && filepath.Base(filepath.Dir(abs)) == accordsDir {
		return filepath.Dir(filepath.Dir(abs))
	}
	return dir
}

// Accords are all accords of a node's folder, the oldest first, and which of them has the machine's listeners and
// sensors. A part that cannot be read is left out; broken says why, by its accord.
func Accords(dir string) (all []Accord, current int, broken map[string]error, err error) {
	machine, err := readFile(dir)
	if err != nil {
		return nil, 0, nil, err
	}
	now, err := currentAccord(dir, machine)
	if err != nil {
		return nil, 0, nil, err
	}
	names, err := joined(dir)
	if err != nil {
		return nil, 0, nil, err
	}
	ended, err := endedAccords(dir)
	if err != nil {
		return nil, 0, nil, err
	}
	broken = map[string]error{}
	for _, at := range append([]string{dir}, names...) {
		a, err := Accord{Dir: at, File: machine}, error(nil)
		if at != dir {
			a.File, err = readPart(at, machine)
		}
		if err == nil {
			a.Net, _, err = Founding(dir, a.File)
			a.Ended = slices.Contains(ended, a.File.Accord)
		}
		switch {
		case err == nil:
			all = append(all, a)
		case at == dir && now == machine.Accord || filepath.Base(at) == now:
			return nil, 0, nil, term.BadInput(err)
		default:
			accord := machine.Accord
			if at != dir {
				accord = filepath.Base(at)
			}
			broken[accord] = err
		}
	}
	slices.SortStableFunc(all, func(a, b Accord) int { return cmp.Compare(a.Net.Accord.Founded, b.Net.Accord.Founded) })
	current = slices.IndexFunc(all, func(a Accord) bool { return a.File.Accord == now })
	if current < 0 {
		return nil, 0, nil, term.BadInput(fmt.Errorf("%s names accord %.12s, which is missing: restore its subfolder",
			filepath.Join(dir, accordsDir, currentFile), now))
	}
	return all, current, broken, nil
}

// joined are the parts of a node's folder for accords that were joined.
func joined(dir string) ([]string, error) { return partsWith(dir, NodeFile) } // node join writes it last

// partsWith are the parts of a node's folder that have a file.
func partsWith(dir, file string) (parts []string, err error) {
	list, err := os.ReadDir(filepath.Join(dir, accordsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range list {
		if _, bad := treaty.ParseHash(e.Name()); bad != nil || !e.IsDir() {
			continue
		}
		part := filepath.Join(dir, accordsDir, e.Name())
		if _, missing := os.Stat(filepath.Join(part, file)); missing == nil {
			parts = append(parts, part)
		}
	}
	return parts, err
}

// Outside are the accords in a node's folder of which its nation is not a member: it leaves when one of them takes over.
func Outside(dir string, nation treaty.Nation) (all []*treaty.Network) {
	parts, _ := partsWith(dir, FoundingFile) // what cannot be read is not known here, and the duty officer hears so
	for _, part := range parts {
		b, err := durable.ReadFile(filepath.Join(part, FoundingFile), treaty.MaxFounding)
		if err != nil {
			continue
		}
		net, err := treaty.VerifyFounding(b)
		if err != nil {
			continue
		}
		if _, member := net.Member(nation); !member {
			all = append(all, net)
		}
	}
	return all
}

// Joined names the accords in a node's folder, and where governments have handed over, so that a running node sees a
// new one.
func Joined(dir string) string {
	var all []string
	for _, file := range []string{NodeFile, FoundingFile, HandoverFile} {
		found, _ := filepath.Glob(filepath.Join(dir, accordsDir, "*", file)) // what cannot be read now is read later
		all = append(all, found...)
	}
	return strings.Join(all, "\n")
}

// readPart is the machine's settings with those of a part, whose paths start there.
func readPart(part string, machine *nodefile.File) (*nodefile.File, error) {
	f, err := readFile(part)
	if err != nil {
		return nil, err
	}
	return underMachine(part, f, machine)
}

// underMachine checks the node.yaml of a part, and combines it with the machine's.
func underMachine(part string, f, machine *nodefile.File) (_ *nodefile.File, err error) {
	if err := f.CheckPart(); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(part, NodeFile), err)
	}
	if f.Accord != filepath.Base(part) || f.Nation != machine.Nation {
		return nil, fmt.Errorf("%s belongs to %s under accord %.12s, and does not belong here",
			filepath.Join(part, NodeFile), f.Nation, f.Accord)
	}
	if f, err = absolute(part, f); err != nil {
		return nil, err
	}
	// Earlier releases wrote the absolute path of keys inside the node's folder, which may have moved since.
	if _, err := os.Stat(f.Keys); errors.Is(err, fs.ErrNotExist) && filepath.IsAbs(f.Keys) && filepath.Base(f.Keys) != KeysDir {
		moved := filepath.Join(Machine(part), filepath.Base(f.Keys))
		if _, err := os.Stat(moved); err == nil {
			f.Keys = moved
		}
	}
	return machine.Under(f.Part()), nil
}

// absolute is a node.yaml whose accord is found from everywhere.
func absolute(dir string, f *nodefile.File) (*nodefile.File, error) {
	p := f.Part()
	abs, err := filepath.Abs(dir)
	p.Founding, p.Keys, p.Data = term.Beside(abs, p.Founding), KeyPlace(abs, p.Keys), term.Beside(abs, p.Data)
	return f.Under(p), err
}

func currentAccord(dir string, machine *nodefile.File) (string, error) {
	b, err := durable.ReadFile(filepath.Join(dir, accordsDir, currentFile), 100)
	if errors.Is(err, fs.ErrNotExist) {
		return machine.Accord, nil
	}
	return strings.TrimSpace(string(b)), err
}

// HandoverFile is in an accord's part of the folder where governments have handed over to it: the link that says so.
const HandoverFile = "handover.link"

// HandoverLink reads the link by which governments have handed over to an accord; nil: they have not.
func HandoverLink(a *Accord) (*treaty.Link, error) {
	b, err := durable.ReadFile(filepath.Join(a.Dir, HandoverFile), treaty.MaxLink)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return treaty.DecodeLink(b)
}

// SetCurrent gives the machine's listeners and sensors to another accord, from the next start on. What sources remember
// goes along: which files they have brought, and whom observers' links belong to.
func SetCurrent(dir string, from, to *Accord) error {
	state := func(a *Accord) string { return SourcesState(dir, a.File) }
	if err := copyFolder(state(from), state(to)); err != nil {
		return fmt.Errorf("take along what sources remember: %w", err)
	}
	return durable.WriteFile(filepath.Join(dir, accordsDir, currentFile), []byte(to.File.Accord+"\n"), 0o644)
}

func endedAccords(dir string) ([]string, error) {
	b, err := durable.ReadFile(filepath.Join(dir, accordsDir, endedFile), 64<<10)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return strings.Fields(string(b)), err
}

// SetEnded notes that an accord has nothing more to do.
func SetEnded(dir string, accord treaty.Hash) error {
	list, err := endedAccords(dir)
	if err != nil || slices.Contains(list, accord.String()) {
		return err
	}
	list = append(list, accord.String())
	return durable.WriteFile(filepath.Join(dir, accordsDir, endedFile), []byte(strings.Join(list, "\n")+"\n"), 0o644)
}

// copyFolder copies files with their times, and may be done again.
func copyFolder(from, to string) error {
	list, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = os.MkdirAll(to, 0o700)
	}
	for _, e := range list {
		if err != nil || !e.Type().IsRegular() {
			continue
		}
		var b []byte
		var info fs.FileInfo
		if b, err = os.ReadFile(filepath.Join(from, e.Name())); err == nil {
			err = durable.WriteFile(filepath.Join(to, e.Name()), b, 0o600)
		}
		if err == nil {
			info, err = e.Info()
		}
		if err == nil {
			err = os.Chtimes(filepath.Join(to, e.Name()), info.ModTime(), info.ModTime())
		}
	}
	return err
}
