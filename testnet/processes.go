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
	"truceline/testnet/feed"
	"truceline/treaty"
)

// Processes is a testnet whose nodes are processes of their own: `truceline node run`, each in its own process group,
// so that they outlive the command that started them.
type Processes struct {
	Testnet
	// Clock is the sensor clock of all nodes.
	Clock *sensorio.Clock
	// Land is the scenario on whose land the accord stands.
	Land *feed.Scenario
	// Program is the binary to start; "" is this one.
	Program string
	// Launch goes before the program in the command line of a nation's node, such as ip netns exec NAME; may be nil.
	Launch func(treaty.Nation) []string
	// UntilExit is a process whose end stops all nodes, however it ends; 0: they run until they are stopped.
	UntilExit int
}

// UpConfig is what to start.
type UpConfig struct {
	Dir     string
	Nations int
	// Land is the YAML of the scenario whose land the accord is about.
	Land []byte
	// Speed is the sensor clock's; 1 is real time.
	Speed float64
	// NodeFile makes node.yaml for `truceline node run`; clock is nil for real time.
	NodeFile func(s Seat, accord treaty.Hash, pace Pace, clock *ClockBase) ([]byte, error)
	// Adversaries are NATION=BEHAVIOUR+BEHAVIOUR (ParseHostile), at most f of them unless MoreThanF.
	Adversaries []string
	MoreThanF   bool
	// Hosts are the addresses of a nation's node; nil: 127.0.0.1 for all.
	Hosts func(treaty.Nation) (Hosts, error)
	// Program, Launch and UntilExit are those of Processes.
	Program   string
	Launch    func(treaty.Nation) []string
	UntilExit int
	// Publish is that of Founding.
	Publish treaty.Publish
}

// Up founds a testnet and starts its nodes. It returns as soon as they are started: Session.Join waits until they
// decide, and Clone then starts the second nodes of cloners.
func Up(c UpConfig) (*Processes, error) {
	land, err := feed.Parse(c.Land)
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
	rehearsed, err := founding.rehearse()
	if err != nil {
		return nil, err
	}
	hostile, err := parseAdversaries(c.Adversaries, rehearsed, c.MoreThanF)
	if err != nil {
		return nil, err
	}
	if _, err := p.program(); err != nil {
		return nil, err
	}
	// The accord's digest goes into node.yaml, so the files are made when it is known.
	t, err := Found(founding)
	if err != nil {
		return nil, err
	}
	p.Testnet = *t
	for i := range p.Seats {
		p.Seats[i].Hostile = hostile[p.Seats[i].Nation]
		for _, s := range p.Seats[i].planned() {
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

// start starts a nation's node, and the one of its copied folder.
func (p *Processes) start(s Seat) error {
	for _, s := range s.nodes() {
		if err := p.startIn(s); err != nil {
			return err
		}
	}
	return nil
}

// program is the binary to start.
func (p *Processes) program() (string, error) {
	if p.Program != "" {
		return p.Program, nil
	}
	own, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("testnet: find this program: %w", err)
	}
	if strings.HasSuffix(own, ".test") { // as a node it would run the tests again, and they it
		return "", errors.New("testnet: this program is a Go test and cannot be a node: use package truceline/testnet/trucetest, " +
			"or start the program truceline with testnet up")
	}
	return own, nil
}

// startIn starts a node's process and returns when it has taken its folder, or has ended.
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
	if p.UntilExit > 0 && syscall.Kill(p.UntilExit, 0) == nil { // else somebody starts them again after it
		argv = append(argv, "--until-exit", strconv.Itoa(p.UntilExit))
	}
	if p.Launch != nil {
		argv = append(p.Launch(s.Nation), argv...)
	}
	cmd := exec.Command(argv[0], argv[1:]...) //nolint:gosec // our own program
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("testnet: start the node of %s: %w", s.Nation, err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }() // also keeps it from staying a zombie while this program lives
	if err := durable.WriteFile(filepath.Join(s.Dir, pidName), []byte(strconv.Itoa(cmd.Process.Pid)+"\n"), 0o644); err != nil {
		return err
	}
	for range 2400 { // a minute: machines are busy
		select {
		case err := <-ended:
			return fmt.Errorf("testnet: the node of %s exited at once (%w): see %s", s.Nation,
				errors.Join(err, lastLine(log.Name())), log.Name())
		case <-time.After(25 * time.Millisecond):
			// Not Running: a probe takes the folder for a moment, and the node that starts just then would find it
			// taken.
			b, err := durable.ReadFile(filepath.Join(s.Dir, durable.LockName), maxPIDDigits)
			if err == nil && strings.TrimSpace(string(b)) == strconv.Itoa(cmd.Process.Pid) {
				return nil
			}
		}
	}
	return fmt.Errorf("testnet: the node of %s has not locked its folder: see %s", s.Nation, log.Name())
}

// lastLine is what a log ended with.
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

// Nodes is how many nodes of a nation run: two of a cloner.
func (p *Processes) Nodes(s Seat) (running int) {
	for _, s := range s.nodes() {
		if held(s.Dir) {
			running++
		}
	}
	return running
}

// held reports whether a node's process holds its folder. The kernel keeps that lock, so a stale pid file means nothing.
func held(dir string) bool {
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

// signal reaches every node of a nation.
func (p *Processes) signal(s Seat, sig syscall.Signal) error {
	var errs []error
	for _, s := range s.nodes() {
		errs = append(errs, signalIn(s, sig))
	}
	return errors.Join(errs...)
}

// signalIn reaches the process that holds a node's folder.
func signalIn(s Seat, sig syscall.Signal) error {
	if !held(s.Dir) {
		return nil
	}
	b, err := durable.ReadFile(filepath.Join(s.Dir, pidName), maxPIDDigits)
	if err != nil {
		return fmt.Errorf("testnet: which process runs the node of %s: %w", s.Nation, err)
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

// How long a node may take to end.
const (
	stopWithin = 20 * time.Second
	killWithin = 10 * time.Second
)

// Stop asks a node to end (SIGTERM) and waits until it has.
func (p *Processes) Stop(ctx context.Context, s Seat) error {
	return p.end(ctx, s, syscall.SIGTERM, stopWithin)
}

// Kill ends a node at once (SIGKILL), as a power cut of its machine would, with the disk left whole.
func (p *Processes) Kill(ctx context.Context, s Seat) error {
	return p.end(ctx, s, syscall.SIGKILL, killWithin)
}

// Pause holds a node's process still (SIGSTOP): its machine keeps its connections and answers nothing. Resume lets it
// go on.
func (p *Processes) Pause(s Seat) error { return p.signal(s, syscall.SIGSTOP) }

// Resume lets a paused node go on.
func (p *Processes) Resume(s Seat) error { return p.signal(s, syscall.SIGCONT) }

func (p *Processes) end(ctx context.Context, s Seat, sig syscall.Signal, within time.Duration) error {
	if err := p.signal(s, sig); err != nil {
		return err
	}
	return p.wait(ctx, s, within)
}

// wait returns when no node of a nation runs any more.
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

// openWithin is how long a node may take to read its store on a busy machine.
const openWithin = 2 * time.Minute

// Restart starts a node again; one that runs is stopped first. It returns when the node is open, or has ended: a
// damaged store shows only after the node has taken its folder.
func (p *Processes) Restart(ctx context.Context, s Seat) error {
	if err := p.Stop(ctx, s); err != nil {
		return err
	}
	if err := p.start(s); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, openWithin)
	defer cancel()
	for _, x := range s.nodes() {
		log := filepath.Join(x.Dir, logName)
		for !open(x.Dir) {
			if !held(x.Dir) {
				ended(ctx, x.Dir)
				return fmt.Errorf("testnet: the node of %s has exited again (%w): see %s", s.Nation, lastLine(log), log)
			}
			if err := pause(ctx, 50*time.Millisecond); err != nil {
				return fmt.Errorf("testnet: the node of %s is not open yet (%w): see %s", s.Nation, err, log)
			}
		}
	}
	return nil
}

// ended waits until the process that was started last in a folder is gone: it gives up its folder before it says why.
func ended(ctx context.Context, dir string) {
	b, err := durable.ReadFile(filepath.Join(dir, pidName), maxPIDDigits)
	pid, bad := strconv.Atoi(strings.TrimSpace(string(b)))
	for err == nil && bad == nil && pid > 0 && syscall.Kill(pid, 0) == nil {
		if pause(ctx, 10*time.Millisecond) != nil {
			return
		}
	}
}

// open reports whether the process that was started last in a folder has opened its node. A killed one leaves its file
// behind.
func open(dir string) bool {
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
		errs = append(errs, p.signal(s, syscall.SIGTERM)) // once: a second one ends a node at once
	}
	for _, s := range p.Seats {
		if p.wait(ctx, s, stopWithin) != nil {
			errs = append(errs, p.Kill(ctx, s))
		}
	}
	return errors.Join(errs...)
}

// Session is a session with the nodes that run. Its clients must be closed.
func (p *Processes) Session(w Watch) *Session {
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

// Close lets the clients' connections go.
func (n *Session) Close() {
	for _, c := range n.Clients {
		c.Close()
	}
}
