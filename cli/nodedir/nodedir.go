// Package nodedir resolves the paths in a node's folder, and locks the folder against a second process. It works on the
// folders of stopped and running nodes alike.
package nodedir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"truceline/cli/document"
	"truceline/cli/internal/httptls"
	"truceline/cli/nodefile"
	"truceline/cli/term"
	"truceline/internal/durable"
	"truceline/internal/keyagent"
	"truceline/treaty"
)

// Names in a node's folder.
const (
	NodeFile     = "node.yaml"
	FoundingFile = "founding.cbor"
	RunningFile  = "running.json"
	KeysDir      = "keys" // in the part of an accord
	HistoryDir   = "earlier"
)

// Read reads and checks node.yaml, with the accord in it that has the machine's listeners and sensors.
func Read(dir string) (*nodefile.File, error) {
	f, err := readFile(dir)
	if errors.Is(err, fs.ErrNotExist) && Machine(dir) != dir { // the first accord's settings stand with the machine's
		if first, bad := readFile(Machine(dir)); bad == nil && first.Accord == filepath.Base(dir) {
			return absolute(Machine(dir), first)
		}
	}
	if err != nil {
		return nil, err
	}
	now, err := currentAccord(dir, f)
	if err != nil || now == f.Accord {
		return f, err
	}
	f, err = readPart(filepath.Join(dir, accordsDir, now), f)
	return f, term.BadInput(err)
}

func readFile(dir string) (*nodefile.File, error) {
	file := filepath.Join(dir, NodeFile)
	b, err := term.ReadFile(file, nodefile.MaxSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, term.BadInput(fmt.Errorf("%w: make the node's folder with truceline node init", err))
	}
	if err != nil {
		return nil, err
	}
	f, err := nodefile.Parse(b)
	if err != nil {
		return nil, term.BadInput(fmt.Errorf("%s:\n%w", file, err))
	}
	return f, nil
}

// Founding reads the founding document that node.yaml names, and holds it against the accord that it names too.
func Founding(dir string, f *nodefile.File) (*treaty.Network, []byte, error) {
	b, err := durable.ReadFile(term.Beside(dir, f.Founding), treaty.MaxFounding)
	if err != nil {
		return nil, nil, err
	}
	network, err := treaty.VerifyFounding(b)
	if err != nil {
		return nil, nil, document.Explain(err, term.Beside(dir, f.Founding), b, document.Founding)
	}
	if got := network.Digest.String(); got != f.Accord {
		return nil, nil, fmt.Errorf("%w: %s founds accord %s, but this node was set up for %s: put the right founding document back, or make a new node folder for the new accord",
			treaty.ErrWrongAccord, term.Beside(dir, f.Founding), got[:12], f.Accord[:12])
	}
	return network, b, nil
}

// Running is running.json: the addresses of a running node. That of a TLS listener begins with https://.
type Running struct {
	Nation   treaty.Nation `json:"nation"`
	PID      int           `json:"pid"`
	Accord   treaty.Hash   `json:"accord"`
	Exercise bool          `json:"exercise"`
	Observe  string        `json:"observe"`
	Operator string        `json:"operator"`
	Sensors  string        `json:"sensors,omitempty"`
}

// RunningIn is what a running node says of itself in its folder, or in the part for its accord; nil: none runs there.
// The accord in force has its file with the machine's settings.
func RunningIn(dir string) *Running {
	if dir == "" {
		return nil
	}
	machine := Machine(dir)
	if locked, err := durable.Locked(machine); err == nil && !locked {
		return nil // the node was killed, and left the file behind
	}
	if r := readRunning(machine); machine == dir || r != nil && r.Accord.String() == filepath.Base(dir) {
		return r
	}
	return readRunning(dir)
}

func readRunning(dir string) *Running {
	b, err := durable.ReadFile(filepath.Join(dir, RunningFile), 4<<10)
	if err != nil {
		return nil
	}
	r := new(Running)
	if json.Unmarshal(b, r) != nil {
		return new(Running)
	}
	return r
}

// KeyPlace resolves the keys' place in a file against the file's folder.
func KeyPlace(dir, keys string) string {
	if socket, ok := strings.CutPrefix(keys, keyagent.Prefix); ok {
		return keyagent.Prefix + term.Beside(dir, socket)
	}
	return term.Beside(dir, keys)
}

// EvidenceCopy returns the folder for the second copy of cited evidence, or "". dir may be the part of an accord.
func EvidenceCopy(dir string, f *nodefile.File) string {
	return term.Beside(Machine(dir), f.EvidenceCopy)
}

// TLSFiles resolves the paths of a listener's TLS files. dir may be the part of an accord.
func TLSFiles(dir string, t *nodefile.TLS) httptls.Files {
	resolve := func(name string) string { return term.Beside(Machine(dir), name) }
	return httptls.Files{Cert: resolve(t.Cert), Key: resolve(t.Key), CA: resolve(t.ClientCA)}
}

// RelativeKeys is the keys' place as node.yaml in dir names it.
func RelativeKeys(dir, keys string) (string, error) {
	socket, ok := strings.CutPrefix(keys, keyagent.Prefix)
	if !ok {
		return Relative(dir, keys)
	}
	abs, err := filepath.Abs(socket)
	return keyagent.Prefix + abs, err
}

// Relative names a path from a folder, where that is shorter than its full name.
func Relative(dir, path string) (string, error) {
	absDir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	if rel, err := filepath.Rel(absDir, abs); err == nil && filepath.IsLocal(rel) {
		return rel, nil
	}
	return abs, nil
}

// Lock takes the node's folder, its keys and its data, so that no second process speaks for the nation on this machine,
// whichever of them it shares. What it writes from then on is closed to other accounts, also what libraries write.
func Lock(log *slog.Logger, node, keys, data string) (unlock func(), err error) {
	return lock(log, false, node, keys, data)
}

// LockBeside takes the keys and data of one accord in a node's folder, while others there may run.
func LockBeside(log *slog.Logger, node, keys, data string) (unlock func(), err error) {
	return lock(log, true, node, keys, data)
}

func lock(log *slog.Logger, nodeLocked bool, node, keys, data string) (unlock func(), err error) {
	syscall.Umask(0o077)
	var locks []*durable.Lock
	unlock = func() {
		for _, l := range locks {
			_ = l.Unlock() // the process is ending; the kernel releases what is left
		}
	}
	if err := os.MkdirAll(data, 0o700); err != nil {
		return nil, fmt.Errorf("make the data folder: %w", err)
	}
	dirs := []string{node, keys, data}
	for i, d := range dirs {
		// the nations notice a second node with an agent's keys
		if i == 0 && nodeLocked || strings.HasPrefix(d, keyagent.Prefix) {
			continue
		}
		if slices.ContainsFunc(dirs[:i], func(o string) bool { return sameDir(o, d) }) {
			continue // one folder for two purposes: locked already
		}
		l, err := durable.LockDir(d)
		switch {
		case d == keys && (errors.Is(err, syscall.EROFS) || errors.Is(err, fs.ErrPermission)):
			log.Warn("the keys' folder cannot be locked, because it is read-only: make sure yourself that no other node uses these keys", slog.String("keys", keys))
		case errors.Is(err, durable.ErrLocked):
			unlock()
			return nil, fmt.Errorf("a node is running already: %w", err)
		case err != nil:
			unlock()
			return nil, err
		default:
			locks = append(locks, l)
		}
	}
	return unlock, nil
}

func sameDir(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}
