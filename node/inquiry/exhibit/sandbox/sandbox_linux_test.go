//go:build amd64 || arm64

package sandbox

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"truceline/internal/fullset"
)

// The wall limit is long, because on a busy machine a child can need over a minute to use its second of processor time.
var testLimits = Limits{CPU: time.Second, Wall: 8 * time.Minute, Memory: 512 << 20, Output: 1 << 10}

var (
	obedient  = Register("obedient", testLimits, obey)
	impatient = Register("impatient", Limits{CPU: time.Second, Wall: time.Second, Memory: 512 << 20}, obey)
	hasher    = Register("hasher", testLimits, func(r *io.SectionReader) []byte {
		tail, _ := io.ReadAll(io.NewSectionReader(r, r.Size()-3, 100))
		all, _ := io.ReadAll(r)
		return fmt.Appendf(tail, "%x", sha256.Sum256(all))
	})
)

var hoard []byte

// obey simulates a parser that its input has subverted. It runs the command in the file, and returns the outcome.
func obey(r *io.SectionReader) []byte {
	text, _ := io.ReadAll(r)
	command, argument, _ := strings.Cut(string(text), " ")
	number, _ := strconv.Atoi(argument)
	var err error
	switch command {
	case "read": // try on several threads, some of which started before the seccomp filter
		errs := make(chan error)
		for range 8 {
			go func() {
				runtime.LockOSThread()
				_, err := os.ReadFile(argument)
				errs <- err
			}()
		}
		for range 8 {
			if err = <-errs; err == nil {
				break
			}
		}
	case "remove":
		err = os.Remove(argument)
	case "dial":
		_, err = net.Dial("tcp", argument)
	case "signal":
		err = syscall.Tgkill(number, number, 0)
	case "inherit":
		_, err = syscall.Read(number, make([]byte, 1))
	case "environment":
		if os.Getenv(argument) == "" {
			err = errors.New("unset")
		}
	case "panic":
		panic("bad index")
	case "spin":
		for {
			runtime.Gosched()
		}
	case "sleep":
		time.Sleep(time.Hour)
	case "allocate":
		hoard = make([]byte, 1<<30)
	case "flood":
		return make([]byte, 2<<10)
	}
	return fmt.Append(nil, err)
}

func run(p *Parser, command string) (Result, error) {
	return p.Run(strings.NewReader(command), int64(len(command)))
}

// Would catch a child process that can access any resource of its parent.
func TestConfinement(t *testing.T) {
	t.Setenv("SECRET", "1")
	key := filepath.Join(t.TempDir(), "key")
	errWrite := os.WriteFile(key, []byte("secret"), 0o600)
	leaked, errOpen := syscall.Open(key, syscall.O_RDONLY, 0)
	high, errDup := unix.FcntlInt(uintptr(leaked), unix.F_DUPFD, 100) // without FD_CLOEXEC
	listener, errListen := net.Listen("tcp", "127.0.0.1:0")
	if err := errors.Join(errWrite, errOpen, errDup, errListen); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(listener.Close(), syscall.Close(leaked), syscall.Close(high)) })
	for _, command := range []string{
		"read " + key, "dial " + listener.Addr().String(), fmt.Sprint("signal ", os.Getpid()),
		fmt.Sprint("inherit ", high), "environment SECRET", "remove " + key,
	} {
		if r, err := run(obedient, command); err != nil || r.Unconfined != "" || string(r.Output) == "<nil>" {
			t.Errorf("%s: %q, %q, %v", command, r.Output, r.Unconfined, err)
		}
		if got := obey(io.NewSectionReader(strings.NewReader(command), 0, 1000)); string(got) != "<nil>" {
			t.Errorf("%s fails outside the sandbox too: %s", command, got)
		}
	}
}

// Would catch a failure that reaches the parent, or that is not explained.
func TestFailures(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for command, want := range map[string]string{
		"panic": "bad index", "spin": "processor time", "allocate": "512 MB", "flood": "too large",
	} {
		if _, err := run(obedient, command); !errors.Is(err, ErrFailed) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", command, err, want)
		}
	}
	if _, err := run(impatient, "sleep"); err == nil || !strings.Contains(err.Error(), "within 1s") {
		t.Errorf("sleep: %v", err)
	}
	if _, err := hasher.Run(strings.NewReader("short"), 100); !errors.Is(err, io.EOF) {
		t.Errorf("a truncated file: %v", err)
	}
	r, err := obedient.runInProcess(strings.NewReader("panic"), 5, errors.New("no /proc"))
	if !errors.Is(err, ErrFailed) || !strings.Contains(r.Unconfined, "no /proc") {
		t.Errorf("without a child: %q, %v", r.Unconfined, err)
	}
}

// Would catch a block that is lost or misplaced, and a deadline that virtual time lets expire.
func TestLargeFileInVirtualTime(t *testing.T) {
	t.Parallel()
	file := append(bytes.Repeat([]byte("0123456"), 3*blockSize/7), "the end"...)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		r, err := hasher.Run(bytes.NewReader(file), int64(len(file)))
		if err != nil || string(r.Output) != fmt.Sprintf("end%x", sha256.Sum256(file)) || time.Since(start) != 0 {
			t.Errorf("%q, %v, after %s", r.Output, err, time.Since(start))
		}
	})
}

// denyOnThread makes system calls fail for the calling thread and its children, as a service manager does.
func denyOnThread(calls ...uint32) error {
	runtime.LockOSThread() // the thread ends with its goroutine
	program := []unix.SockFilter{{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}}
	for _, call := range calls {
		program = append(program, unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: call, Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)})
	}
	program = append(program, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW})
	header := &unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
		uintptr(unsafe.Pointer(header)))
	if errno != 0 {
		return errno
	}
	return err
}

// Would catch a confinement that the systemd unit disables, and a missing one that goes unreported.
func TestUnderAnotherFilter(t *testing.T) {
	t.Parallel()
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_GETPID, 0, 0, 0); errno != 0 {
		t.Skip("a program with cgo needs seccomp(2)")
	}
	file := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, denied := range map[string][]uint32{
		"":                   {unix.SYS_SECCOMP},
		"can reach files":    {unix.SYS_SECCOMP, unix.SYS_PRCTL},
		"inside the program": {unix.SYS_EXECVE},
	} {
		done := make(chan struct{})
		go func() {
			defer close(done)
			errDeny := denyOnThread(denied...)
			r, err := run(obedient, "read "+file)
			confined := string(r.Output) != "<nil>"
			if errDeny != nil || err != nil || !strings.Contains(r.Unconfined, want) ||
				confined != (want == "") || confined != (r.Unconfined == "") {
				t.Errorf("without calls %v: %q, %q, %v, %v", denied, r.Output, r.Unconfined, err, errDeny)
			}
		}()
		<-done
	}
}
