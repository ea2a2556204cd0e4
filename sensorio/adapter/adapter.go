// Package adapter is a source that runs a nation's own program. example/east.py has the rules for its author.
//
//	stdout  messages, framed as the format requires
//	stderr  goes to the node's log
//	stdin   "hello 1", then "ack N" once the first N messages are synced
//
// The program runs in its own process group, without the node's environment, and is restarted with backoff. It must
// resend unacknowledged messages. It runs under the node's account, without a sandbox.
package adapter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	"truceline/sensorio"
	"truceline/sensorio/rawlog"
)

// A Source supervises one program. Connect starts it, and Read returns its messages until it exits.
type Source struct {
	cfg Config
	run *run
}

// run is one execution of the program. Four goroutines serve it: they read stdout, read stderr, write acknowledgements
// and wait for the exit. All of them end after the program has exited.
type run struct {
	cmd   *exec.Cmd
	stdin *os.File
	// pieces carries the messages from the program's stdout, and is closed when stdout ends.
	pieces  chan sensorio.Piece
	readErr error         // why stdout could not be split into messages; nil at a normal EOF
	quit    chan struct{} // closed by Source.Close
	exited  chan struct{} // closed when the program and its group are gone
	exitErr error
	wg      sync.WaitGroup
	count   int // messages read

	mu         sync.Mutex
	acked      int           // number of messages, counted from the first, that are durable
	ackChanged chan struct{} // signals that `acked` has changed
	failed     error         // set once a message could not be stored; the program must resend it
}

// New returns a Source for cfg. Connect starts the program.
func New(cfg Config) *Source {
	if cfg.Grace == 0 {
		cfg.Grace = 5 * time.Second
	}
	return &Source{cfg: cfg}
}

// Missing returns an error if the program does not exist or is not executable.
func (s *Source) Missing() error {
	path := s.cfg.Command[0]
	if strings.Contains(path, "/") && !filepath.IsAbs(path) {
		path = filepath.Join(s.cfg.Dir, path)
	}
	_, err := exec.LookPath(path)
	return err
}

// Connect stops the previous run of the program, if any, and starts a new one.
func (s *Source) Connect(context.Context) error {
	if err := s.Close(); err != nil {
		return err
	}
	cmd := exec.Command(s.cfg.Command[0], s.cfg.Command[1:]...)
	cmd.Dir = s.cfg.Dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC"}
	for name, value := range s.cfg.Env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	r := &run{
		cmd: cmd, pieces: make(chan sensorio.Piece), quit: make(chan struct{}), exited: make(chan struct{}),
		ackChanged: make(chan struct{}, 1),
	}
	var files []*os.File // both ends of three pipes
	for range 3 {
		in, out, err := os.Pipe()
		if err != nil {
			closeAll(files)
			return fmt.Errorf("start %s: %w", s.cfg.Command[0], err)
		}
		files = append(files, in, out)
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = files[0], files[3], files[5]
	r.stdin = files[1]
	if err := cmd.Start(); err != nil {
		closeAll(files)
		return fmt.Errorf("start %s: %w", s.cfg.Command[0], err)
	}
	closeAll([]*os.File{files[0], files[3], files[5]})
	stdout, stderr := files[2], files[4]
	r.wg.Go(func() { r.read(s.cfg.Cut(stdout)); _ = stdout.Close() })
	r.wg.Go(func() { s.logStderr(stderr); _ = stderr.Close() })
	r.wg.Go(r.sendAcknowledgements)
	go func() {
		r.exitErr = cmd.Wait()
		// Kill the program's children. The group's id cannot have been reused yet, because process ids wrap slowly.
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		close(r.exited)
	}()
	s.run = r
	s.cfg.Log.Info("the adapter runs", slog.String("program", s.cfg.Command[0]), slog.Int("pid", cmd.Process.Pid))
	go func() {
		<-r.exited
		// A child that left the process group could keep the pipes open forever, so close them after Config.Grace.
		end := time.AfterFunc(s.cfg.Grace, func() { closeAll([]*os.File{stdout, stderr}) })
		r.wg.Wait()
		end.Stop()
	}()
	return nil
}

func closeAll(files []*os.File) {
	for _, f := range files {
		_ = f.Close()
	}
}

// read sends the messages from the program's stdout to r.pieces.
func (r *run) read(c sensorio.Splitter) {
	defer close(r.pieces)
	for {
		p, err := c.Next()
		if err != nil {
			if !errors.Is(err, io.EOF) && !errors.Is(err, os.ErrClosed) { // ErrClosed follows the program's exit
				r.readErr = err
			}
			return
		}
		select {
		case r.pieces <- p:
		case <-r.quit:
			return
		}
	}
}

// Limits on the stderr output that a program may write into the node's log.
const (
	maxStderrLine        = 1024
	stderrLinesPerSecond = 10
	stderrBurst          = 100
)

// logStderr copies the program's stderr to the node's log, with a rate limit.
func (s *Source) logStderr(r io.Reader) {
	cut := sensorio.NewLineSplitter(r, sensorio.LineSplitter{Limit: maxStderrLine})
	limit := rate.NewLimiter(stderrLinesPerSecond, stderrBurst)
	left := 0
	for {
		p, err := cut.Next()
		if err != nil {
			_, _ = io.Copy(io.Discard, r) // otherwise output that is not text would fill the pipe, and block the program
			return
		}
		if !limit.Allow() {
			left++
			continue
		}
		s.cfg.Log.Info("the adapter says", slog.String("text", strings.ToValidUTF8(string(p.Bytes), "?")),
			slog.Int("left_out_before", left))
		left = 0
	}
}

// sendAcknowledgements writes the number of stored messages to the program's stdin. It has its own goroutine, so a
// program that does not read its stdin blocks nothing else.
func (r *run) sendAcknowledgements() {
	_, err := io.WriteString(r.stdin, "hello 1\n")
	for told := 0; err == nil; {
		select {
		case <-r.ackChanged:
		case <-r.quit:
			return
		case <-r.exited:
			return
		}
		r.mu.Lock()
		n := r.acked
		r.mu.Unlock()
		if n > told {
			_, err = fmt.Fprintf(r.stdin, "ack %d\n", n)
			told = n
		}
	}
}

// Read returns the next message. After the program has exited and its output is consumed, it returns the cause as an
// error.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	r := s.run
	r.mu.Lock()
	failed := r.failed
	r.mu.Unlock()
	if failed != nil {
		return sensorio.Raw{}, nil, failed
	}
	select {
	case p, ok := <-r.pieces:
		if !ok {
			return sensorio.Raw{}, nil, s.endReason(ctx)
		}
		r.count++
		n := r.count
		ack := func(_ context.Context, err error) error { return r.acknowledge(n, err) }
		return sensorio.Raw{Peer: s.cfg.Command[0], MediaType: cmp.Or(p.MediaType, s.cfg.MediaType), Bytes: p.Bytes},
			ack, nil
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}

// endReason returns an error that explains why no more messages come: the program exited, or its output cannot be split
// into messages.
func (s *Source) endReason(ctx context.Context) error {
	r := s.run
	if r.readErr != nil {
		return fmt.Errorf("the adapter's output cannot be read: %w", r.readErr)
	}
	select {
	case <-r.exited:
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(s.cfg.Grace):
		return fmt.Errorf("%w: the adapter has closed its output and does not exit", sensorio.ErrNotConnected)
	}
	if r.exitErr != nil {
		return fmt.Errorf("%w: the adapter has ended: %w", sensorio.ErrNotConnected, r.exitErr)
	}
	return fmt.Errorf("%w: the adapter has ended", sensorio.ErrNotConnected)
}

// acknowledge records the result of storing message n. Calls arrive in the order of the messages.
func (r *run) acknowledge(n int, err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.failed != nil:
		return r.failed
	// Acknowledge an oversized message although it was not stored. Otherwise the program would resend it forever.
	case err != nil && !errors.Is(err, rawlog.ErrTooLarge):
		r.failed = fmt.Errorf("message %d of the adapter was not kept: %w", n, err)
		return r.failed
	}
	r.acked = n
	select {
	case r.ackChanged <- struct{}{}:
	default:
	}
	return nil
}

// Close asks the program to exit by closing its stdin. If the program is still running after Config.Grace, Close kills
// its process group.
func (s *Source) Close() error {
	r := s.run
	if r == nil {
		return nil
	}
	s.run = nil
	close(r.quit)
	_ = r.stdin.Close() // the program may have closed its end
	t := time.NewTimer(s.cfg.Grace)
	defer t.Stop()
	select {
	case <-r.exited:
	case <-t.C:
		s.cfg.Log.Warn("the adapter does not exit, and is killed", slog.Int("pid", r.cmd.Process.Pid))
		_ = syscall.Kill(-r.cmd.Process.Pid, syscall.SIGKILL)
		<-r.exited
	}
	r.wg.Wait()
	return nil
}
