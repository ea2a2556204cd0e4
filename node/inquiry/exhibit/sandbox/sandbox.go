// Package sandbox runs a parser of untrusted files in a child process that can open no file, use no network and affect
// no other process, and that has limits on time and memory.
//
// The child is the running program, started again. In the child, Register runs the parser during package initialization
// and never returns. So the main function never runs in the child, and a program that embeds a node needs no code for
// the sandbox. The child gets no descriptor of the file: it requests byte ranges through a pipe.
//
// A parser may have been subverted by its input, so the caller must validate the output.
package sandbox

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"
)

// Limits bound one run of a parser.
type Limits struct {
	CPU    time.Duration // in whole seconds
	Wall   time.Duration // elapsed time; it ends a child that waits without computing
	Memory int64         // bytes beyond those of the idle program
	Output int64         // bytes
}

// A Parser turns a file into output.
type Parser struct {
	name   string
	limits Limits
	parse  func(*io.SectionReader) []byte
}

// childVariable names the parser in a child's environment.
const childVariable = "TRUCELINE_PARSER"

// Register returns a parser. Call it only to initialize a package-level variable. In the child process that is started
// for this parser, Register parses the file and never returns.
func Register(name string, limits Limits, parse func(*io.SectionReader) []byte) *Parser {
	p := &Parser{name, limits, parse}
	if os.Getenv(childVariable) == name {
		p.serve()
	}
	return p
}

// Errors that Run returns, in addition to those of the file's reader.
var (
	// ErrNotStarted means that the child process did not start. The file is not the cause, so a later attempt may
	// succeed.
	ErrNotStarted = errors.New("the parser did not start")
	// ErrFailed means that the parser crashed, or exceeded a limit.
	ErrFailed = errors.New("the parser failed")
)

// A Result is the outcome of a run.
type Result struct {
	Output []byte
	// Unconfined names any restriction that this machine could not apply to the parser, and the cause. It is normally
	// empty.
	Unconfined string
}

// Run parses a file of the given size. Under testing/synctest it takes no virtual time.
func (p *Parser) Run(file io.ReaderAt, size int64) (Result, error) {
	if err := checkPlatform(); err != nil {
		return p.runInProcess(file, size, err)
	}
	c, err := p.start()
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission) { // no /proc, or a policy forbids the child
		return p.runInProcess(file, size, err)
	}
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrNotStarted, err)
	}
	defer c.close()
	return c.converse(io.NewSectionReader(file, 0, size), p.limits)
}

func (p *Parser) runInProcess(file io.ReaderAt, size int64, cause error) (r Result, err error) {
	r.Unconfined = fmt.Sprintf("the parser runs inside the program, without isolation or limits (%v)", cause)
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("%w: panic: %v", ErrFailed, v)
		}
	}()
	r.Output = p.parse(io.NewSectionReader(file, 0, size))
	return r, nil
}

// A message is the header of each transmission from a child. The parent answers kindReady with the file's size, and
// kindRead with a block of the file. kindReady and kindOutput are followed by Length bytes.
type message struct{ Kind, Offset, Length int64 }

const (
	kindReady = iota + 1 // followed by Result.Unconfined
	kindRead
	kindOutput

	blockSize = 64 << 10
)

// A child is a running parser, with the parent's ends of its pipes.
type child struct {
	cmd                *exec.Cmd
	to, from, failures *os.File
}

func (p *Parser) start() (*child, error) {
	var readers, writers [3]*os.File
	var errs [3]error
	for i := range readers {
		readers[i], writers[i], errs[i] = os.Pipe()
	}
	defer closeAll(readers[0], writers[1], writers[2])
	c := &child{to: writers[0], from: readers[1], failures: readers[2]}
	c.cmd = &exec.Cmd{
		// Unlike the program's path, /proc/self/exe still leads to this executable after an upgrade has replaced the
		// file.
		Path: "/proc/self/exe", Args: []string{"truceline: " + p.name + " parser"}, Dir: "/",
		Env:    []string{childVariable + "=" + p.name, "GOMAXPROCS=1", "GOTRACEBACK=none"},
		Stderr: writers[2], ExtraFiles: []*os.File{readers[0], writers[1]},
	}
	err := errors.Join(errs[:]...)
	if err == nil {
		err = c.cmd.Start()
	}
	if err != nil {
		closeAll(c.to, c.from, c.failures)
		return nil, err
	}
	deadline := time.Now().Add(p.limits.Wall)
	_, _ = c.to.SetDeadline(deadline), c.from.SetDeadline(deadline) // pipes support deadlines
	return c, nil
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		_ = f.Close() // nothing is buffered, and nil is harmless
	}
}

func (c *child) stop() {
	if c.cmd.ProcessState == nil {
		_, _ = c.cmd.Process.Kill(), c.cmd.Wait() // ProcessState has the outcome
	}
}

func (c *child) close() {
	c.stop()
	closeAll(c.to, c.from, c.failures)
}

// converse answers the child's requests until it sends its output.
func (c *child) converse(file *io.SectionReader, limits Limits) (r Result, err error) {
	var m message
	var unconfined []byte
	if err = binary.Read(c.from, binary.BigEndian, &m); err == nil {
		unconfined, err = c.body(m, kindReady, blockSize)
	}
	if err != nil {
		return r, fmt.Errorf("%w: %s", ErrNotStarted, c.explain(err, limits))
	}
	r.Unconfined = string(unconfined)
	block := make([]byte, blockSize)
	for err = binary.Write(c.to, binary.BigEndian, file.Size()); err == nil; {
		if err = binary.Read(c.from, binary.BigEndian, &m); err != nil {
			break
		}
		if m.Kind != kindRead || m.Offset < 0 || m.Offset >= file.Size() {
			if r.Output, err = c.body(m, kindOutput, limits.Output); err == nil {
				return r, nil
			}
			break
		}
		part := block[:min(blockSize, file.Size()-m.Offset)]
		if n, err := file.ReadAt(part, m.Offset); n < len(part) {
			return r, err
		}
		_, err = c.to.Write(part)
	}
	return Result{Unconfined: r.Unconfined}, fmt.Errorf("%w: %s", ErrFailed, c.explain(err, limits))
}

var errOutput = errors.New("its output is too large or malformed")

// body reads the bytes that follow a message of the expected kind.
func (c *child) body(m message, kind, limit int64) ([]byte, error) {
	if m.Kind != kind || m.Length < 0 || m.Length > limit {
		return nil, errOutput
	}
	b := make([]byte, m.Length)
	_, err := io.ReadFull(c.from, b)
	return b, err
}

// outOfMemory matches the Go runtime's messages for a failed allocation.
var outOfMemory = regexp.MustCompile(`out of memory|cannot allocate|address space`)

// explain stops the child, and returns the reason why the conversation ended with err.
func (c *child) explain(err error, limits Limits) string {
	c.stop()
	failures, _ := io.ReadAll(io.LimitReader(c.failures, 1024)) // the child has ended, so this cannot block
	state := c.cmd.ProcessState
	switch firstLine, _, _ := strings.Cut(string(failures), "\n"); {
	case errors.Is(err, errOutput), state == nil:
		return err.Error()
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Sprintf("it did not finish within %s", limits.Wall)
	case state.UserTime()+state.SystemTime() > limits.CPU/2 && !state.Exited() && firstLine == "":
		return fmt.Sprintf("it needs more than %s of processor time", limits.CPU)
	case outOfMemory.Match(failures):
		return fmt.Sprintf("it needs more than %d MB of memory", limits.Memory>>20)
	case firstLine != "":
		return fmt.Sprintf("%.200q", firstLine)
	}
	return state.String()
}
