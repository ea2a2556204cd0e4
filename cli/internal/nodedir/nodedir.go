// Package nodedir resolves the paths in a node's folder, and locks the folder against a second process. It works on the
// folders of stopped and running nodes alike.
//
// A node's folder begins with one accord. Each later accord has a subfolder, or "part", accords/DIGEST, with its
// founding document, its data, and a node.yaml that names its keys. The settings of the machine as a whole stay in the
// top-level node.yaml. One accord is active: it has the machine's listeners and sensors.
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

	"truceline/cli/internal/document"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// Names in a node's folder.
const (
	NodeFile     = "node.yaml"
	FoundingFile = "founding.cbor"
	RunningFile  = "running.json"
	KeysDir      = "keys" // in an accord's subfolder
	HistoryDir   = "earlier"
)

// Read reads and validates node.yaml. For a node's folder it returns the machine's settings combined with the active
// accord's.
func Read(dir string) (*nodefile.File, error) {
	f, err := readFile(dir)
	// the first accord's settings are in the top-level node.yaml
	if errors.Is(err, fs.ErrNotExist) && Machine(dir) != dir {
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
	return f, exit.BadInput(err)
}

func readFile(dir string) (*nodefile.File, error) {
	file := filepath.Join(dir, NodeFile)
	b, err := term.ReadFile(file, nodefile.MaxSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, exit.BadInput(fmt.Errorf("%w: make the node's folder with truceline node init", err))
	}
	if err != nil {
		return nil, err
	}
	f, err := nodefile.Parse(b)
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s:\n%w", file, err))
	}
	return f, nil
}

// Founding reads the founding document that node.yaml names, and checks that it has the digest that node.yaml gives.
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

// Running is the content of running.json: the addresses of a running node. The address of a TLS listener begins with
// https://.
type Running struct {
	Nation   treaty.Nation `json:"nation"`
	PID      int           `json:"pid"`
	Accord   treaty.Hash   `json:"accord"`
	Exercise bool          `json:"exercise"`
	Observe  string        `json:"observe"`
	Operator string        `json:"operator"`
	Sensors  string        `json:"sensors,omitempty"`
}

// RunningIn returns the running.json of the node that runs in dir, or nil if none does. dir may be an accord's
// subfolder; the active accord's running.json is at the top level.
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

// KeyPlace resolves the setting "keys", which is a folder or agent:SOCKET (an ssh-agent), relative to dir.
func KeyPlace(dir, keys string) string {
	if socket, ok := strings.CutPrefix(keys, keyagent.Prefix); ok {
		return keyagent.Prefix + term.Beside(dir, socket)
	}
	return term.Beside(dir, keys)
}

// TLSFiles resolves the paths of a listener's TLS files. dir may be an accord's subfolder.
func TLSFiles(dir string, t *nodefile.TLS) tlsfiles.Files {
	resolve := func(name string) string { return term.Beside(Machine(dir), name) }
	return tlsfiles.Files{Cert: resolve(t.Cert), Key: resolve(t.Key), CA: resolve(t.ClientCA)}
}

// CheckTLS returns an error unless the listeners' TLS files are usable. It writes nothing.
func CheckTLS(dir string, f *nodefile.File) error {
	check := func(setting string, t *nodefile.TLS) error {
		if t == nil {
			return nil
		}
		if _, err := tlsfiles.Load(TLSFiles(dir, t), slog.New(slog.DiscardHandler)); err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
		return nil
	}
	return errors.Join(check("operator_tls", f.OperatorTLS), check("sensors_tls", f.SensorsTLS))
}

// TLSInUse returns the file in which a node keeps the last usable TLS files of a setting, such as operator_tls.
func TLSInUse(dir, setting string) string { return filepath.Join(Machine(dir), "."+setting+".in-use") }

// RelativeKeys converts a key folder or agent:SOCKET to the value of "keys" for a node.yaml in dir.
func RelativeKeys(dir, keys string) (string, error) {
	socket, ok := strings.CutPrefix(keys, keyagent.Prefix)
	if !ok {
		return Relative(dir, keys)
	}
	abs, err := filepath.Abs(socket)
	return keyagent.Prefix + abs, err
}

// Relative returns path relative to dir if it lies inside dir, and as an absolute path otherwise.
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

// Lock locks the node's folder, its keys and its data, so that no second process on this machine can sign for the
// nation with any of them. It also sets the umask to 077, so that all files written later, including those of
// libraries, are private.
func Lock(log *slog.Logger, node, keys, data string) (unlock func(), err error) {
	return lock(log, false, node, keys, data)
}

// LockBeside is like Lock, but locks only one accord's keys and data, so that other accords in the folder can run.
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
	if err := makeData(node, data); err != nil {
		return nil, fmt.Errorf("make the data folder: %w", err)
	}
	dirs := []string{node, keys, data}
	for i, d := range dirs {
		// Skip an ssh-agent, which cannot be locked. If a second node uses the same agent's keys, the other nations
		// detect it.
		if i == 0 && nodeLocked || strings.HasPrefix(d, keyagent.Prefix) {
			continue
		}
		if slices.ContainsFunc(dirs[:i], func(o string) bool { return sameDir(o, d) }) {
			continue // already locked for another purpose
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
