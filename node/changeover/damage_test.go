package changeover

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/consensus/finality"
	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node"
	"truceline/node/alert"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member"
	"truceline/node/status"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Each kind of damage meets each role of a store. Would catch a panic or a hang, damage that stops another accord's
// node, damage without an alarm and a remedy, and a day of breaches that is shown as if it had none.
func TestDamagedStores(t *testing.T) {
	fullset.InCI(t)
	first := treatytest.New(4)
	w := ledgertest.New(t, first)
	w.Night()
	w.Cosign(w.Certify())
	second := ledgertest.New(t, treatytest.NextOf(first, w.Now.Add(48*time.Hour), first.Net.Nations(), nil))
	second.Now = second.Net.Accord.Founded.Add(time.Hour)
	second.Advance(time.Minute)
	second.Cosign(second.Certify())
	original, successor := newStore(w), newStore(second)
	day := "/day/" + w.Now.Std().Format(time.DateOnly)

	for _, role := range []string{"active", "standby", "ended", "copied"} {
		for kind, damage := range damages {
			t.Run(role+"/"+kind, func(t *testing.T) {
				m := newMachine(t, role, original, successor)
				damage(m)
				stopped := m.run()
				var refusal error
				await(t, "the damage shows, or the day's page", func() bool {
					select {
					case refusal = <-stopped:
						return true
					default:
					}
					return m.fault() != "" || kind == "none" && m.get(day) == http.StatusOK
				})
				switch {
				case kind == "none":
					if refusal != nil || m.fault() != "" {
						t.Errorf("an intact store: %v %s", refusal, m.fault())
					}
				case role == "active":
					if refusal == nil || !strings.Contains(refusal.Error(), "truceline node fsck") {
						t.Errorf("the process ends with %v", refusal)
					}
				case refusal != nil:
					t.Errorf("the accord in force stops too: %v", refusal)
				case !strings.Contains(m.fault(), "fsck") || m.get(day) != http.StatusServiceUnavailable:
					t.Errorf("the alarm is %q, and the day's page answers %d", m.fault(), m.get(day))
				}
			})
		}
	}
}

// damages are the accidents that can befall the store under test.
var damages = map[string]func(*machine){
	"none": func(*machine) {},
	"flipped bits": func(m *machine) {
		m.rewrite(".sst", func(b []byte) []byte {
			for i := 20; i < len(b)*3/4; i += 500 {
				b[i] ^= 4
			}
			return b
		})
	},
	"a truncated table": func(m *machine) { m.rewrite(".sst", func(b []byte) []byte { return b[:len(b)/2] }) },
	"a lost table":      func(m *machine) { m.rewrite(".sst", nil) },
	"a lost marker":     func(m *machine) { m.rewrite("marker.manifest", nil) },
	"a zeroed manifest": func(m *machine) {
		m.rewrite("MANIFEST-", func(b []byte) []byte { return bytes.Repeat([]byte{0}, len(b)) })
	},
	"read errors": func(m *machine) { m.unreadable.Store(true) },
}

// store is a node's data folder, /data on `disk`, with the World's ledger.
type store struct {
	*ledgertest.World
	disk vfs.FS
}

func newStore(w *ledgertest.World) store {
	s := store{w, vfs.NewMem()}
	over, cancel := context.WithCancel(context.Background())
	cancel()
	err := ledgertest.Must(node.New(s.config(s.disk, "/data"))).Run(over)
	db := ledgertest.Must(kv.Open(s.disk, "/data/store"))
	set := func(k, v []byte) error { return db.Set(k, v, nil) }
	nation := w.Net.Nations()[0]
	own := ledgertest.Must(evidence.Open(evidence.Config{DB: db, Net: w.Net, Nation: nation, Log: slog.New(slog.DiscardHandler)}))
	if err := errors.Join(err, kv.Each(w.DB, nil, nil, set), own.MarkFinal(w.Seq[nation]),
		set(finalize.KeyVoted, (&finality.State{Height: w.Height + 1}).Encode()), db.Flush(), db.Close()); err != nil {
		w.T.Fatal(err)
	}
	return s
}

func (s store) config(disk vfs.FS, dir string) node.Config {
	k := s.Net.Nations()[0]
	keys := s.Fixture.Keys[k]
	return node.Config{
		Settings: member.Settings{
			Dir: dir, FS: disk, Net: s.Net, Nation: k, Log: slog.New(slog.DiscardHandler),
			Keys:   node.Keys{Treaty: keys.Treaty, Cosign: keys.Cosign, Node: keys.Node},
			Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		},
		Founding: s.Fixture.Founding(), Observe: "127.0.0.1:0",
	}
}

// machine is a Folder in memory, with one store under test.
type machine struct {
	t          *testing.T
	disk       vfs.FS
	store      string // the folder of the store under test
	unreadable atomic.Bool
	contents   Contents
	active     atomic.Pointer[node.Node]
}

// newMachine returns a machine on which the ledger `tested` has the given role. `next` is its successor's.
func newMachine(t *testing.T, role string, tested, next store) *machine {
	m := &machine{t: t, store: "/first/store", contents: Contents{HistoryDir: "/earlier", Release: func() {}}}
	m.disk = errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		table := strings.HasPrefix(op.Path, m.store) && strings.HasSuffix(op.Path, ".sst")
		if table && op.Kind == errorfs.OpFileReadAt && m.unreadable.Load() {
			return syscall.EIO
		}
		return nil
	}))
	if role == "copied" {
		dir := "/earlier/" + tested.Net.Digest.String()
		m.store = dir + "/store"
		m.install(tested, dir)
		m.write(dir+"/founding.cbor", tested.Fixture.Founding())
	} else {
		m.add(tested, "/first", role == "ended")
	}
	if role != "active" {
		m.add(next, "/second", false)
	}
	return m
}

// add adds an accord to the folder, and makes it the active one.
func (m *machine) add(w store, dir string, ended bool) {
	m.install(w, dir)
	c := &m.contents
	c.Active, c.ActiveConfig = len(c.Accords), w.config(m.disk, dir)
	c.Accords = append(c.Accords, Accord{Net: w.Net, Part: machinePart{m, c.ActiveConfig}, Ended: ended})
}

func (m *machine) install(w store, dir string) {
	ledgertest.Must(vfs.Clone(w.disk, m.disk, "/data", dir))
}

// rewrite changes the store's files whose names contain `part`, or removes them if `change` is nil.
func (m *machine) rewrite(part string, change func([]byte) []byte) {
	for _, name := range ledgertest.Must(m.disk.List(m.store)) {
		switch path := m.store + "/" + name; {
		case !strings.Contains(name, part) || strings.HasPrefix(name, "marker") != strings.HasPrefix(part, "marker"):
		case change != nil:
			m.write(path, change(ledgertest.Must(io.ReadAll(ledgertest.Must(m.disk.Open(path))))))
		case m.disk.Remove(path) != nil:
			m.t.Fatalf("%s cannot be removed", path)
		}
	}
}

func (m *machine) write(path string, content []byte) {
	ledgertest.Must(ledgertest.Must(m.disk.Create(path, "test")).Write(content))
}

// run starts the process, and returns the channel of its result.
func (m *machine) run() <-chan error {
	stopped, done := make(chan error, 1), make(chan struct{})
	go func() {
		defer close(done)
		stopped <- Run(m.t.Context(), Config{Folder: m, Clock: SystemClock{}, Log: slog.New(slog.DiscardHandler)})
	}()
	m.t.Cleanup(func() { <-done })
	return stopped
}

// fault returns the active node's alarm about another accord, or "".
func (m *machine) fault() string {
	n := m.active.Load()
	if n == nil || len(m.contents.Accords) == 1 && strings.HasPrefix(m.store, "/first") {
		return ""
	}
	s := n.Status()
	all := status.Conditions(&s, s.Now)
	if i := slices.IndexFunc(all, func(c alert.Condition) bool { return c.Kind == alert.Successor }); i >= 0 {
		return all[i].What
	}
	return ""
}

// get returns the status code of a public page, or 0.
func (m *machine) get(path string) int {
	n := m.active.Load()
	if n == nil {
		return 0
	}
	answer, err := http.Get("http://" + n.ObserveAddr() + path)
	if err != nil {
		return 0
	}
	defer answer.Body.Close()
	return answer.StatusCode
}

func (m *machine) Load() (*Contents, error)        { return &m.contents, nil }
func (m *machine) Changed() bool                   { return false }
func (m *machine) Activate(_, _ treaty.Hash) error { return errors.ErrUnsupported }

type machinePart struct {
	*machine
	cfg node.Config
}

func (p machinePart) NodeConfig() (node.Config, func(), error)    { return p.cfg, func() {}, nil }
func (p machinePart) ArchiveConfig() (node.Config, func(), error) { return p.NodeConfig() }
func (p machinePart) MarkEnded() error                            { return nil }
func (p machinePart) KeysAt() string                              { return "" }

func (p machinePart) Serve(ctx context.Context, n, active *node.Node) error {
	if active == nil {
		p.active.Store(n)
	}
	return n.Run(ctx)
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(25 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("never: %s", what)
		}
	}
}
