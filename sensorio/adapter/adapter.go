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

// Config is what a Source needs.
type Config struct {
	// Command is the program and its arguments.
	Command []string
	// Dir is where it runs.
	Dir string
	// Env are its variables, NAME=value, beside PATH, LANG and TZ.
	Env []string
	// Grace is how long it may take to end after its stdin was closed; 0: 5 s.
	Grace time.Duration
	// Cut cuts its output into messages.
	Cut       func(io.Reader) sensorio.Cutter
	MediaType string
	Log       *slog.Logger
}

// Source supervises one program. Connect starts it, Read waits for its output and its end.
type Source struct {
	cfg Config
	run *run
}

// run is one life of the program. Four goroutines serve it: one reads its output, one its complaints, one writes
// acknowledgements, one waits for its end; all of them end after the program has.
type run struct {
	cmd    *exec.Cmd
	stdin  *os.File
	pieces chan sensorio.Piece // closed by the one that reads the output
	readEr error               // why, unless it was the end
	quit   chan struct{}       // closed by stop
	exited chan struct{}       // closed when the program and its group are gone
	exitEr error
	wg     sync.WaitGroup
	count  int // messages read

	mu     sync.Mutex
	acked  int           // how many messages from the first on are kept
	news   chan struct{} // has one entry when acked has moved
	failed error         // a message was not kept: the program must send it again
}

// New makes a source that has not started its program.
func New(cfg Config) *Source {
	if cfg.Grace == 0 {
		cfg.Grace = 5 * time.Second
	}
	return &Source{cfg: cfg}
}

// Missing says why the program cannot be started: it is not there, or it is not a program.
func (s *Source) Missing() error {
	path := s.cfg.Command[0]
	if strings.Contains(path, "/") && !filepath.IsAbs(path) {
		path = filepath.Join(s.cfg.Dir, path)
	}
	_, err := exec.LookPath(path)
	return err
}

// Connect starts the program, after ending the one before.
func (s *Source) Connect(context.Context) error {
	if err := s.Close(); err != nil {
		return err
	}
	cmd := exec.Command(s.cfg.Command[0], s.cfg.Command[1:]...)
	cmd.Dir = s.cfg.Dir
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC"}, s.cfg.Env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	r := &run{
		cmd: cmd, pieces: make(chan sensorio.Piece), quit: make(chan struct{}), exited: make(chan struct{}),
		news: make(chan struct{}, 1),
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
	r.wg.Go(func() { s.complain(stderr); _ = stderr.Close() })
	r.wg.Go(r.sendAcknowledgements)
	go func() {
		r.exitEr = cmd.Wait()
		// What it started dies with it. Its number cannot be another's yet: numbers come round late.
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		close(r.exited)
	}()
	s.run = r
	s.cfg.Log.Info("the adapter runs", slog.String("program", s.cfg.Command[0]), slog.Int("pid", cmd.Process.Pid))
	go func() {
		<-r.exited
		// A child that left the group may hold the pipes for ever; nobody listens to it.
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

// read cuts the output.
func (r *run) read(c sensorio.Cutter) {
	defer close(r.pieces)
	for {
		p, err := c.Next()
		if err != nil {
			if !errors.Is(err, io.EOF) && !errors.Is(err, os.ErrClosed) { // closed by us: the program has ended
				r.readEr = err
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

// Bounds of what a program may write into the node's log.
const (
	maxComplaint     = 1024
	complaintsSecond = 10
	complaintsBurst  = 100
)

// complain logs what the program says on stderr.
func (s *Source) complain(r io.Reader) {
	cut := sensorio.NewLineCutter(r, sensorio.LineCutter{Limit: maxComplaint})
	limit := rate.NewLimiter(complaintsSecond, complaintsBurst)
	left := 0
	for {
		p, err := cut.Next()
		if err != nil {
			break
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

// sendAcknowledgements tells the program what was kept. A program that does not read them holds up nobody but itself.
func (r *run) sendAcknowledgements() {
	_, err := io.WriteString(r.stdin, "hello 1\n")
	for told := 0; err == nil; {
		select {
		case <-r.news:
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

// Read returns the next message. When the program has ended and all it wrote is read, it returns the reason.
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
			return sensorio.Raw{}, nil, s.ended(ctx)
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

// ended says why there is no more output: the program's end, or output that cannot be cut.
func (s *Source) ended(ctx context.Context) error {
	r := s.run
	if r.readEr != nil {
		return fmt.Errorf("the adapter's output cannot be read: %w", r.readEr)
	}
	select {
	case <-r.exited:
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(s.cfg.Grace):
		return fmt.Errorf("%w: the adapter has closed its output and does not exit", sensorio.ErrNotConnected)
	}
	if r.exitEr != nil {
		return fmt.Errorf("%w: the adapter has ended: %w", sensorio.ErrNotConnected, r.exitEr)
	}
	return fmt.Errorf("%w: the adapter has ended", sensorio.ErrNotConnected)
}

// acknowledge notes what became of message n. They come in their order.
func (r *run) acknowledge(n int, err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.failed != nil:
		return r.failed
	case err != nil && !errors.Is(err, rawlog.ErrTooLarge): // that one is never to be kept, and would come again for ever
		r.failed = fmt.Errorf("message %d of the adapter was not kept: %w", n, err)
		return r.failed
	}
	r.acked = n
	select {
	case r.news <- struct{}{}:
	default:
	}
	return nil
}

// Close asks the program to end by closing its stdin, and kills it with its group when it does not.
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
