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

	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/treaty"
)

// Names in the accords subfolder of a node's folder.
const (
	// the folder with one subfolder for each accord that was joined after the first
	accordsDir = "accords"
	// the file with the active accord's digest; if it is absent, the first accord is active
	currentFile = "current"
	// the file with the digests of the accords that have ended
	endedFile = "ended"
)

// Accord is one accord of a node's folder.
type Accord struct {
	Dir  string         // the accord's subfolder, or the node's folder for the first accord
	File *nodefile.File // the machine's settings combined with this accord's
	Net  *treaty.Network
	// Ended reports whether the successor has taken over and the period for late evidence has passed.
	Ended bool
}

// PartDir returns the subfolder of the node's folder dir that holds the given accord.
func PartDir(dir string, accord treaty.Hash) string {
	return filepath.Join(dir, accordsDir, accord.String())
}

// Machine returns the node's folder that contains dir if dir is an accord's subfolder, and dir itself otherwise.
func Machine(dir string) string {
	abs, err := filepath.Abs(dir)
	if err == nil && filepath.Base(filepath.Dir(abs)) == accordsDir {
		return filepath.Dir(filepath.Dir(abs))
	}
	return dir
}

// Accords returns all accords in a node's folder, oldest first. `current` is the index of the active accord, whose node
// uses the machine's listeners and sensors. An inactive accord that cannot be read is omitted, and `broken` maps its
// digest to the error.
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
			return nil, 0, nil, exit.BadInput(err)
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
		return nil, 0, nil, exit.BadInput(fmt.Errorf("%s names accord %.12s, which is missing: restore its subfolder",
			filepath.Join(dir, accordsDir, currentFile), now))
	}
	return all, current, broken, nil
}

// joined returns the subfolders of the accords that the node has joined.
func joined(dir string) ([]string, error) { return partsWith(dir, NodeFile) } // `node join` writes node.yaml last

// partsWith returns the accords' subfolders in dir that contain the given file.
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

// Outside returns the accords in a node's folder of which the nation is not a member. The nation leaves the network
// when one of them takes over.
func Outside(dir string, nation treaty.Nation) (all []*treaty.Network) {
	parts, _ := partsWith(dir, FoundingFile) // an unreadable accord is treated as not joined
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

// Joined returns one string that lists the paths of every joined accord's node.yaml, founding document and
// HandoverFile. A running node polls the string for changes, to detect a newly joined accord.
func Joined(dir string) string {
	var all []string
	for _, file := range []string{NodeFile, FoundingFile, HandoverFile} {
		found, _ := filepath.Glob(filepath.Join(dir, accordsDir, "*", file)) // the next poll retries after an error
		all = append(all, found...)
	}
	return strings.Join(all, "\n")
}

// readPart reads the node.yaml in an accord's subfolder, and combines it with the machine's settings.
func readPart(part string, machine *nodefile.File) (*nodefile.File, error) {
	f, err := readFile(part)
	if err != nil {
		return nil, err
	}
	return underMachine(part, f, machine)
}

// underMachine checks f, the node.yaml in an accord's subfolder, and combines it with the machine's settings. `part` is
// the subfolder's path.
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

// absolute returns a copy of f in which the paths of the founding document, keys and data are resolved against dir.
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

// HandoverFile is a file in the subfolder of an accord whose predecessor's network could no longer finalize. It holds
// the link in which the governments name this accord as the successor.
const HandoverFile = "handover.link"

// HandoverLink reads an accord's HandoverFile. It returns nil if there is none.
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

// SetCurrent makes `to` the active accord in place of `from`, with effect from the next start. It also copies the state
// of the sensor sources, such as the files already read and the owners of the web links through which human observers
// report.
func SetCurrent(dir string, from, to *Accord) error {
	state := func(a *Accord) string { return SourcesState(dir, a.File) }
	if err := copyFolder(state(from), state(to)); err != nil {
		return fmt.Errorf("copy the sources' state: %w", err)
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

// SetEnded records that an accord has ended, so that no node runs for it any more.
func SetEnded(dir string, accord treaty.Hash) error {
	list, err := endedAccords(dir)
	if err != nil || slices.Contains(list, accord.String()) {
		return err
	}
	list = append(list, accord.String())
	return durable.WriteFile(filepath.Join(dir, accordsDir, endedFile), []byte(strings.Join(list, "\n")+"\n"), 0o644)
}

// copyFolder copies the regular files in `from` to `to`, with their modification times. It is idempotent.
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
