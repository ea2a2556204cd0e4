package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node"
	"truceline/node/changeover"
	"truceline/node/member"
	"truceline/treaty"
)

// computer is a nation's simulated machine, in a run in which one accord succeeds another. It provides a folder in
// memory, a process that can be stopped, and power that can be cut. The process is changeover.Run, which makes all
// decisions about the nodes.
type computer struct {
	skipsEarlier atomic.Bool // the setting skip_earlier_ledgers

	t      testing.TB
	nation treaty.Nation
	say    func(format string, args ...any) // adds a line to the readable account of the run
	// onError receives each error that package changeover logs. By default it fails the test.
	onError func(line string)
	// fromBackup passes the operator's flag --from-backup to the next start.
	fromBackup bool
	// stopProcess ends the process and waits for it. It is nil while no process runs.
	stopProcess func()
	// `off` keeps the process from starting, until switchOn is called.
	off bool
	// `image` is the disk from which the next replacement starts, or nil.
	image *vfs.MemFS

	mu      sync.Mutex // guards the following fields, which model the node's folder
	parts   []*part    // oldest accord first
	active  *part
	changed bool // whether the folder has changed since the last Load
	// onHandover, if not nil, is called when the process has made a successor the active accord.
	onHandover func()
}

func newComputer(t testing.TB, nation treaty.Nation, say func(string, ...any)) *computer {
	c := &computer{t: t, nation: nation, say: say}
	c.onError = func(line string) { t.Errorf("%s: %s", nation, line) }
	return c
}

// start switches the power on and starts the process, unless the computer is off, the folder is empty or the test is
// over.
func (c *computer) start() {
	if c.off || len(c.parts) == 0 || c.t.Context().Err() != nil {
		return
	}
	for _, p := range c.parts {
		p.world.powerOn(p.seat)
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	cfg := changeover.Config{Folder: c, Clock: changeover.SystemClock{}, FromBackup: c.fromBackup}
	cfg.Log, c.fromBackup = slog.New(slog.NewTextHandler(processLog{c}, nil)).With("nation", c.nation), false
	var process sync.WaitGroup
	process.Go(func() {
		err := changeover.Run(ctx, cfg)
		if (err != nil || ctx.Err() == nil) && !c.activePart().seat.lostPower() {
			c.t.Errorf("the process of %s has ended: %v", c.nation, err)
		}
	})
	c.stopProcess = func() { cancel(); process.Wait() }
}

// stop shuts the process down cleanly.
func (c *computer) stop() {
	if c.stopProcess != nil {
		c.stopProcess()
		c.stopProcess = nil
	}
}

// restart replaces the process, as an upgrade does.
func (c *computer) restart() {
	c.stop()
	c.start()
}

// cut cuts the power of all the computer's nodes at the same moment.
func (c *computer) cut() {
	for _, p := range c.parts {
		p.seat.disk.cut()
	}
	c.stop()
	for _, p := range c.parts {
		p.world.PowerCut(p.seat.i)
	}
}

// switchOff cuts the power until switchOn is called.
func (c *computer) switchOff() {
	c.cut()
	c.off = true
}

func (c *computer) switchOn() {
	c.off = false
	c.start()
}

// join adds an accord to the folder, as `truceline node join` does. A running process finds the accord by itself.
func (c *computer) join(w *World) {
	p := &part{world: w, seat: w.seats[w.Net.Index(c.nation)]}
	c.mu.Lock()
	c.parts, c.changed = append(c.parts, p), true
	if c.active == nil {
		c.active = p
	}
	c.mu.Unlock()
	if c.stopProcess == nil {
		c.start()
	}
}

// takeImage copies the active accord's disk, as the snapshot of a virtual machine does.
func (c *computer) takeImage() {
	c.say("%s takes the disk image for its next machine", c.nation)
	c.image = c.activePart().seat.disk.mem.CrashClone(vfs.CrashCloneCfg{})
	if err := c.image.RemoveAll(secondDisk); err != nil {
		c.t.Error(err)
	}
}

// replace gives the nation a machine that knows only the active accord, and has an empty disk or the image. It starts
// with --from-backup, as the manual prescribes.
func (c *computer) replace() {
	c.cut()
	c.mu.Lock()
	c.parts = []*part{c.active}
	c.mu.Unlock()
	w, s := c.active.world, c.active.seat
	mem := cmp.Or(c.image, vfs.NewCrashableMem())
	c.image = nil
	if err := moveSecondDisk(s.disk.mem, mem); err != nil {
		c.t.Error(err)
	}
	s.disk, s.newDisk, c.fromBackup = w.disk(s, mem), true, true
	c.start()
}

// retire marks an accord as ended; a real node would do so only after 31 days. The process must be stopped. If the
// nation is not a member of the successor, its folder becomes empty.
func (c *computer) retire(w *World) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.active.world == w {
		c.parts = nil
	}
	for _, p := range c.parts {
		p.ended = p.ended || p.world == w
	}
}

// remove stops the process, deletes an accord from the folder and starts the process again.
func (c *computer) remove(w *World) {
	c.stop()
	c.mu.Lock()
	c.parts = slices.DeleteFunc(c.parts, func(p *part) bool { return p.world == w })
	if len(c.parts) == 0 {
		c.active = nil
	} else if c.active.world == w {
		c.active = c.parts[len(c.parts)-1]
	}
	c.mu.Unlock()
	c.start()
}

// opening reports whether the process is running but has not yet opened a node for every accord in the folder.
func (c *computer) opening() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	down := func(p *part) bool { return !p.ended && p.seat.up() == nil && !p.seat.lostPower() }
	return c.stopProcess != nil && (c.changed || slices.ContainsFunc(c.parts, down))
}

func (c *computer) activePart() *part {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.active
}

// activeWorld returns the network of the accord that currently receives the sensors' reports.
func (c *computer) activeWorld() *World { return c.activePart().world }

// post sends sensor reports to the active node and reports whether the node has stored them.
func (c *computer) post(lines []byte) bool {
	p := c.activePart()
	return p != nil && p.world.post(p.seat, lines)
}

// Load implements changeover.Folder.
func (c *computer) Load() (_ *changeover.Contents, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.changed = false
	contents := &changeover.Contents{Active: slices.Index(c.parts, c.active), HistoryDir: "/earlier"}
	if c.skipsEarlier.Load() {
		contents.HistoryDir = ""
	}
	for _, p := range c.parts {
		contents.Accords = append(contents.Accords, changeover.Accord{
			Net: p.world.Net, Part: p, Ended: p.ended, Handover: p.handover,
		})
	}
	contents.ActiveConfig, contents.Release, err = c.active.NodeConfig()
	return contents, err
}

// Changed implements changeover.Folder.
func (c *computer) Changed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.changed
}

// Activate implements changeover.Folder.
func (c *computer) Activate(_, to treaty.Hash) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.active = c.parts[slices.IndexFunc(c.parts, func(p *part) bool { return p.world.Net.Digest == to })]
	c.say("%s hands its sensors over to accord %d", c.nation, c.active.world.Net.Accord.Epoch)
	if c.onHandover != nil {
		c.onHandover()
	}
	return nil
}

// processLog writes the log of package changeover to the collected node logs of the active accord's network.
type processLog struct{ *computer }

func (l processLog) Write(line []byte) (int, error) {
	p := l.activePart()
	if strings.Contains(string(line), " level=ERROR ") && !p.seat.lostPower() {
		l.onError(string(line))
	}
	return p.world.log.Write(line)
}

// part implements changeover.Part. It is a nation's disk and node in the network of one accord.
type part struct {
	world *World
	seat  *seat
	ended bool
	// `handover` is set if the governments themselves named this accord as the successor. It is nil if the
	// predecessor's ledger named the successor.
	handover *treaty.Link
}

func (p *part) NodeConfig() (node.Config, func(), error) {
	cfg, err := p.world.config(p.seat)
	return cfg, func() {}, err
}

// Serve makes the node visible to the World until the node begins to stop.
func (p *part) Serve(ctx context.Context, n, _ *node.Node) error {
	s := p.seat
	s.mu.Lock()
	s.node = n
	s.mu.Unlock()
	hide := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.node == n {
			s.node = nil
		}
	}
	defer hide()
	defer context.AfterFunc(ctx, hide)()
	err := n.Run(ctx)
	// When a node is closed in order to be reopened, Run returns the cause of ctx's cancellation, which is not a
	// failure. Compare the error texts, because errors.Is would also match a real error that is joined to that cause.
	reopening := fmt.Sprintf("%s stopped: %v", s.nation, context.Cause(ctx))
	if err != nil && err.Error() != reopening && !s.lostPower() && (!s.newDisk || !errors.Is(err, member.ErrAgain)) {
		p.world.t.Errorf("%s: %v", s.nation, err)
	}
	return err
}

// errTooEarly is returned if package changeover tries to end an accord by itself. No run lasts long enough for that to
// be correct. Package changeover logs the error, which fails the run.
var errTooEarly = errors.New("the accord has ended before its time for late evidence was over")

func (p *part) MarkEnded() error                            { return errTooEarly }
func (p *part) ArchiveConfig() (node.Config, func(), error) { return p.NodeConfig() }
func (p *part) KeysAt() string                              { return "" }
