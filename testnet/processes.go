package testnet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Processes is a testnet in which each node is a `truceline node run` process. Each has its own process group, so that
// the nodes outlive the command that started them.
type Processes struct {
	Testnet
	// Clock is the sensor clock of all nodes.
	Clock *sensorio.Clock
	// Land is the scenario that supplied the accord's parties, line, zones and clauses.
	Land *scenario.Scenario
	// Program is the binary to start. If it is empty, the running program is used.
	Program string
	// Launch returns a prefix for the command line of a nation's node, such as "ip netns exec NAME". It may be nil.
	Launch func(treaty.Nation) []string
	// UntilExit is the id of a process whose exit stops all nodes. If it is 0, they run until they are stopped.
	UntilExit int
}

// UpConfig configures the testnet that Up starts.
type UpConfig struct {
	Dir     string
	Nations int
	// Land is the YAML of the scenario that supplies the accord's parties, line, zones and clauses.
	Land []byte
	// Speed is the rate of the sensor clock; 1 is real time.
	Speed float64
	// NodeFile returns a nation's node.yaml for `truceline node run`. `clock` is nil if the nodes run in real time.
	NodeFile func(s Seat, accord treaty.Hash, pace Pace, clock *ClockBase) ([]byte, error)
	// Adversaries have the form NATION=BEHAVIOUR+BEHAVIOUR; see ParseHostile. At most f are allowed, unless MoreThanF
	// is set.
	Adversaries []string
	MoreThanF   bool
	// Hosts returns the addresses of a nation's node. If it is nil, all nodes use 127.0.0.1.
	Hosts func(treaty.Nation) (Hosts, error)
	// Program, Launch and UntilExit set the fields of the same names in Processes.
	Program   string
	Launch    func(treaty.Nation) []string
	UntilExit int
	// Publish sets Founding.Publish.
	Publish treaty.Publish
}

// Up founds a testnet and starts its nodes, without waiting for consensus. Call Session.Join to wait until finality
// advances. Then call Clone to start the second node of each nation with the hostile behaviour "cloner".
func Up(c UpConfig) (*Processes, error) {
	land, err := scenario.Parse(c.Land)
	if err != nil {
		return nil, err
	}
	if c.NodeFile == nil || !(c.Speed > 0 && c.Speed <= sensorio.MaxSpeed) {
		return nil, fmt.Errorf("testnet: speed %g: must be more than 0, at most %d", c.Speed, sensorio.MaxSpeed)
	}
	now := time.Now().UTC().Truncate(time.Millisecond)
	var clock *ClockBase
	if c.Speed != 1 {
		clock = &ClockBase{At: now, Base: now, Speed: c.Speed}
	}
	onLand := *land
	onLand.Start = now
	pace := PaceFor(c.Nations)
	p := &Processes{Land: land, Program: c.Program, Launch: c.Launch, UntilExit: c.UntilExit}
	founding := Founding{
		Dir: c.Dir, Nations: c.Nations, Scenario: &onLand, Founded: treaty.TimeOf(now.Add(-time.Minute)),
		Hosts: c.Hosts, Publish: c.Publish,
	}
	preview, err := founding.previewNetwork()
	if err != nil {
		return nil, err
	}
	hostile, err := parseAdversaries(c.Adversaries, preview, c.MoreThanF)
	if err != nil {
		return nil, err
	}
	if _, err := p.program(); err != nil {
		return nil, err
	}
	// node.yaml contains the accord's digest, so it is written only after the founding.
	t, err := Found(founding)
	if err != nil {
		return nil, err
	}
	p.Testnet = *t
	for i := range p.Seats {
		p.Seats[i].Hostile = hostile[p.Seats[i].Nation]
		for _, s := range p.Seats[i].plannedSeats() {
			b, err := c.NodeFile(s, t.Net.Digest, pace, clock.wrongBy(s.Hostile.Clock, now))
			if err != nil {
				return nil, fmt.Errorf("testnet: %s of %s: %w", NodeName, s.Nation, err)
			}
			if err := os.MkdirAll(s.Dir, 0o700); err != nil {
				return nil, fmt.Errorf("testnet: make the folder of %s: %w", s.Nation, err)
			}
			if err := create(filepath.Join(s.Dir, NodeName), b, 0o600); err != nil {
				return nil, err
			}
		}
	}
	if p.Clock, err = clock.clock(); err != nil {
		return nil, err
	}
	if err := p.save(clock, c.Land); err != nil {
		return nil, err
	}
	for _, s := range p.Seats {
		if err := p.start(s); err != nil {
			return p, errors.Join(err, p.Down(context.Background()))
		}
	}
	return p, nil
}

// start starts a nation's node. If the nation has a second, cloned node, it starts that too.
func (p *Processes) start(s Seat) error {
	for _, s := range s.existingSeats() {
		if err := p.startIn(s); err != nil {
			return err
		}
	}
	return nil
}

// program returns the path of the binary to start.
func (p *Processes) program() (string, error) {
	if p.Program != "" {
		return p.Program, nil
	}
	own, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("testnet: find this program: %w", err)
	}
	if strings.HasSuffix(own, ".test") { // each node would run the tests again, recursively
		return "", errors.New("testnet: this program is a Go test and cannot be a node: use package truceline/testnet/trucetest, " +
			"or start the program truceline with testnet up")
	}
	return own, nil
}

var errExitedAtOnce = errors.New("exited at once")

// startIn starts one node's process, and returns when the process has locked its folder or has exited.
func (p *Processes) startIn(s Seat) error {
	program, err := p.program()
	if err != nil {
		return err
	}
	log, err := os.OpenFile(filepath.Join(s.Dir, logName), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("testnet: log of %s: %w", s.Nation, err)
	}
	defer func() { _ = log.Close() }()
	argv := []string{program, "node", "run", "--dir", s.Dir}
	if p.UntilExit > 0 && syscall.Kill(p.UntilExit, 0) == nil { // ignore UntilExit if that process has already exited
		argv = append(argv, "--until-exit", strconv.Itoa(p.UntilExit))
	}
	if p.Launch != nil {
		argv = append(p.Launch(s.Nation), argv...)
	}
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("testnet: start the node of %s: %w", s.Nation, err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }() // also reaps the process, so that it leaves no zombie
	if err := durable.WriteFile(filepath.Join(s.Dir, pidName), []byte(strconv.Itoa(cmd.Process.Pid)+"\n"), 0o644); err != nil {
		return err
	}
	for range 2400 { // up to a minute, for a busy machine
		select {
		case err := <-ended:
			return fmt.Errorf("testnet: the node of %s %w (%w): see %s", s.Nation, errExitedAtOnce,
				errors.Join(err, lastLine(log.Name())), log.Name())
		case <-time.After(25 * time.Millisecond):
			// Read the lock file instead of calling Running. Running briefly takes the lock, and a node that starts at
			// that moment would find its folder locked.
			b, err := durable.ReadFile(filepath.Join(s.Dir, durable.LockName), maxPIDDigits)
			if err == nil && strings.TrimSpace(string(b)) == strconv.Itoa(cmd.Process.Pid) {
				return nil
			}
		}
	}
	return fmt.Errorf("testnet: the node of %s has not locked its folder: see %s", s.Nation, log.Name())
}

// lastLine returns the last line of a log file as an error.
func lastLine(path string) error {
	b, err := durable.ReadFile(path, 64<<20)
	if err != nil {
		return err
	}
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	return errors.New(lines[len(lines)-1])
}

// Running reports whether any node of a nation runs.
func (p *Processes) Running(s Seat) bool { return p.Nodes(s) > 0 }

// Nodes returns the number of a nation's running nodes. A nation with the hostile behaviour "cloner" has two.
func (p *Processes) Nodes(s Seat) (running int) {
	for _, s := range s.existingSeats() {
		if isLocked(s.Dir) {
			running++
		}
	}
	return running
}

// isLocked reports whether a process holds the lock on a node's folder. The kernel releases the lock when the process
// exits, so a stale pid file does not matter.
func isLocked(dir string) bool {
	l, err := durable.LockDir(dir)
	if err == nil {
		_ = l.Unlock()
	}
	return errors.Is(err, durable.ErrLocked)
}

// Seat finds a nation by its code or its number, from 1.
func (p *Processes) Seat(name string) (Seat, error) {
	for i, s := range p.Seats {
		if strings.EqualFold(name, string(s.Nation)) || name == strconv.Itoa(i+1) {
			return s, nil
		}
	}
	return Seat{}, fmt.Errorf("no nation %q here: give a code or a number from 1 to %d (see truceline testnet status)",
		name, len(p.Seats))
}

// signal sends sig to every node of a nation.
func (p *Processes) signal(s Seat, sig syscall.Signal) error {
	var errs []error
	for _, s := range s.existingSeats() {
		errs = append(errs, signalIn(s, sig))
	}
	return errors.Join(errs...)
}

// signalIn sends sig to the process that has locked the node's folder s.Dir, if there is one.
func signalIn(s Seat, sig syscall.Signal) error {
	if !isLocked(s.Dir) {
		return nil
	}
	b, err := durable.ReadFile(filepath.Join(s.Dir, pidName), maxPIDDigits)
	if err != nil {
		return fmt.Errorf("testnet: read the process id of the node of %s: %w", s.Nation, err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(b)))
	if err != nil || pid < 2 {
		return fmt.Errorf("testnet: %s of %s holds no process id", pidName, s.Nation)
	}
	if err := syscall.Kill(pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("testnet: signal process %d of %s: %w", pid, s.Nation, err)
	}
	return nil
}

// The times that a node may take to exit after SIGTERM and after SIGKILL.
const (
	stopWithin = 20 * time.Second
	killWithin = 10 * time.Second
)

// Stop sends SIGTERM to a nation's node, and waits until it has exited.
func (p *Processes) Stop(ctx context.Context, s Seat) error {
	return p.end(ctx, s, syscall.SIGTERM, stopWithin)
}

// Kill sends SIGKILL to a nation's node, and waits until it has exited. This imitates a power cut, except that unsynced
// writes survive.
func (p *Processes) Kill(ctx context.Context, s Seat) error {
	return p.end(ctx, s, syscall.SIGKILL, killWithin)
}

// Pause suspends a node's process with SIGSTOP until Resume. Its connections stay open, but it does not respond.
func (p *Processes) Pause(s Seat) error { return p.signal(s, syscall.SIGSTOP) }

// Resume continues a paused node.
func (p *Processes) Resume(s Seat) error { return p.signal(s, syscall.SIGCONT) }

func (p *Processes) end(ctx context.Context, s Seat, sig syscall.Signal, within time.Duration) error {
	if err := p.signal(s, sig); err != nil {
		return err
	}
	return p.wait(ctx, s, within)
}

// wait waits until all nodes of a nation have exited.
func (p *Processes) wait(ctx context.Context, s Seat, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for p.Running(s) {
		if err := pause(ctx, 25*time.Millisecond); err != nil {
			return fmt.Errorf("testnet: the node of %s has not exited within %s: "+
				"kill it with truceline testnet kill %s", s.Nation, within, s.Nation)
		}
	}
	return nil
}

// openWithin is the time that a node may take to open its store on a busy machine.
const openWithin = 2 * time.Minute

// Restart stops a nation's node if it is running, and starts it again. It waits until the node is open or has exited,
// because a corrupt store is detected only after the node has locked its folder.
func (p *Processes) Restart(ctx context.Context, s Seat) error {
	if err := p.Stop(ctx, s); err != nil {
		return err
	}
	if err := p.start(s); err != nil && !errors.Is(err, errExitedAtOnce) { // the loop reports every exit alike
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, openWithin)
	defer cancel()
	for _, x := range s.existingSeats() {
		log := filepath.Join(x.Dir, logName)
		for !isOpen(x.Dir) {
			if !isLocked(x.Dir) {
				awaitExit(ctx, x.Dir)
				return fmt.Errorf("testnet: the node of %s has exited again (%w): see %s", s.Nation, lastLine(log), log)
			}
			if err := pause(ctx, 50*time.Millisecond); err != nil {
				return fmt.Errorf("testnet: the node of %s is not open yet (%w): see %s", s.Nation, err, log)
			}
		}
	}
	return nil
}

// awaitExit waits until the process last started in dir has exited. A failing node unlocks its folder before it logs
// the reason, so its log is complete only after the exit.
func awaitExit(ctx context.Context, dir string) {
	b, err := durable.ReadFile(filepath.Join(dir, pidName), maxPIDDigits)
	pid, bad := strconv.Atoi(strings.TrimSpace(string(b)))
	for err == nil && bad == nil && pid > 0 && syscall.Kill(pid, 0) == nil {
		if pause(ctx, 10*time.Millisecond) != nil {
			return
		}
	}
}

// isOpen reports whether the process last started in dir has opened its node. It compares process ids, because a killed
// node leaves running.json behind.
func isOpen(dir string) bool {
	pid, errPID := durable.ReadFile(filepath.Join(dir, pidName), maxPIDDigits)
	b, err := durable.ReadFile(filepath.Join(dir, runningName), 4<<10)
	var at struct{ PID int }
	return errors.Join(errPID, err) == nil && json.Unmarshal(b, &at) == nil &&
		strconv.Itoa(at.PID) == strings.TrimSpace(string(pid))
}

// Down stops every node, and kills those that do not stop.
func (p *Processes) Down(ctx context.Context) error {
	var errs []error
	for _, s := range p.Seats {
		errs = append(errs, p.signal(s, syscall.SIGTERM)) // only once: a second SIGTERM aborts the orderly shutdown
	}
	for _, s := range p.Seats {
		if p.wait(ctx, s, stopWithin) != nil {
			errs = append(errs, p.Kill(ctx, s))
		}
	}
	return errors.Join(errs...)
}

// Session returns a session with the running nodes. The caller must close it.
func (p *Processes) Session(w Progress) *Session {
	n := &Session{Net: &p.Testnet, Clock: p.Clock, Watch: w, Hostile: map[treaty.Nation]Hostile{}}
	seats := map[treaty.Nation]Seat{}
	for _, s := range p.Seats {
		seats[s.Nation] = s
		if s.Hostile != (Hostile{}) {
			n.Hostile[s.Nation] = s.Hostile
		}
		c := NewClient(s.Nation, s.Ports.ObserveAddr(), s.Ports.OperatorAddr())
		c.Dir, c.Ledger = s.Dir, p.Net.IsPublicLog()
		n.Clients = append(n.Clients, c)
	}
	n.Down = func(k treaty.Nation) bool { return !p.Running(seats[k]) }
	return n
}

// Close closes the idle connections of all clients.
func (n *Session) Close() {
	for _, c := range n.Clients {
		c.Close()
	}
}
