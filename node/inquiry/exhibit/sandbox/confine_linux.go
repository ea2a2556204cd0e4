//go:build amd64 || arm64

package sandbox

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// checkPlatform returns an error if the node was built as a library or plugin. The sandbox starts the running
// executable again as a child process, and in such a build that child would never call [Register].
func checkPlatform() error {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, s := range info.Settings {
		if s.Key == "-buildmode" && s.Value != "exe" && s.Value != "pie" {
			return fmt.Errorf("the node was built with -buildmode=%s", s.Value)
		}
	}
	return nil
}

// confine irreversibly restricts the calling process. It applies every restriction that it can, and returns an error
// that lists the restrictions that failed. It needs neither privileges nor namespaces, which the systemd unit and
// containers deny.
func confine(limits Limits) error {
	// best effort: the OOM killer should choose this process before the node
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)
	var errs []error
	if err := setLimits(limits); err != nil {
		errs = append(errs, fmt.Errorf("the parser's memory or processor time is not limited (%w)", err))
	}
	if err := errors.Join(closeInherited(), installFilter()); err != nil {
		errs = append(errs, fmt.Errorf("the parser has its own process, but can reach files and the network (%w)", err))
	}
	return errors.Join(errs...)
}

func setLimits(limits Limits) error {
	lower := func(resource int, value uint64) error {
		var old unix.Rlimit
		if err := unix.Getrlimit(resource, &old); err != nil {
			return err
		}
		return unix.Setrlimit(resource, &unix.Rlimit{Cur: min(value, old.Cur), Max: min(value, old.Cur)})
	}
	err := errors.Join(lower(unix.RLIMIT_CORE, 0), lower(unix.RLIMIT_CPU, uint64(limits.CPU.Seconds())))
	// The Go runtime reserves much address space that it never uses, so the memory limit is added to the current size.
	statm, errRead := os.ReadFile("/proc/self/statm")
	var pages uint64
	if _, errScan := fmt.Sscan(string(statm), &pages); errScan != nil {
		return errors.Join(err, errRead, errScan)
	}
	return errors.Join(err, lower(unix.RLIMIT_AS, pages*uint64(os.Getpagesize())+uint64(limits.Memory)))
}

// closeInherited closes the descriptors that the parent's own parent left open. Go opens all others with FD_CLOEXEC.
func closeInherited() error {
	entries, err := os.ReadDir("/proc/self/fd")
	for _, e := range entries {
		fd, _ := strconv.Atoi(e.Name())
		flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)
		if fd > toParent && err == nil && flags&unix.FD_CLOEXEC == 0 {
			_ = unix.Close(fd) // Linux releases the descriptor even after an error
		}
	}
	return err
}

// allowedCalls are the system calls that the Go runtime needs to compute and to use open pipes, also with cgo.
var allowedCalls = []uint32{
	unix.SYS_READ, unix.SYS_WRITE, unix.SYS_CLOSE, unix.SYS_EXIT, unix.SYS_EXIT_GROUP,
	unix.SYS_MMAP, unix.SYS_MUNMAP, unix.SYS_MPROTECT, unix.SYS_MADVISE, unix.SYS_BRK,
	unix.SYS_FUTEX, unix.SYS_SCHED_YIELD, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_RESTART_SYSCALL,
	unix.SYS_RT_SIGACTION, unix.SYS_RT_SIGPROCMASK, unix.SYS_RT_SIGRETURN, unix.SYS_SIGALTSTACK,
	unix.SYS_EPOLL_CREATE1, unix.SYS_EPOLL_CTL, unix.SYS_EPOLL_PWAIT, unix.SYS_EVENTFD2,
	unix.SYS_CLOCK_GETTIME, unix.SYS_GETPID, unix.SYS_GETTID, unix.SYS_GETRANDOM,
	unix.SYS_RSEQ, unix.SYS_SET_ROBUST_LIST,
}

// filter returns a seccomp program that allows allowedCalls, new threads, and signals to the process itself. Other
// calls fail with ENOSYS, which makes a C library fall back from clone3 to clone.
func filter() []unix.SockFilter {
	const callAt, archAt, firstArgumentAt = 0, 4, 16 // in struct seccomp_data, little-endian
	const equals, hasBits = unix.BPF_JEQ, unix.BPF_JSET
	load := func(offset uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
	}
	skip := func(test uint16, value uint32, ifTrue, ifFalse uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: value, Jt: ifTrue, Jf: ifFalse}
	}
	allow := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}
	deny := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)}
	arch := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]

	program := []unix.SockFilter{load(archAt), skip(equals, arch, 1, 0), deny, load(callAt)}
	for _, call := range allowedCalls {
		program = append(program, skip(equals, call, 0, 1), allow)
	}
	allowIf := func(call uint32, test uint16, value uint32) {
		program = append(program, skip(equals, call, 0, 4), load(firstArgumentAt), skip(test, value, 0, 1), allow, deny)
	}
	allowIf(unix.SYS_CLONE, hasBits, unix.CLONE_THREAD)
	allowIf(unix.SYS_TGKILL, equals, uint32(os.Getpid()))
	return append(program, deny)
}

// installFilter applies the filter to all threads.
func installFilter() error {
	runtime.LockOSThread() // PR_SET_NO_NEW_PRIVS affects only the calling thread
	program := filter()
	header := &unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("prctl: %w", err)
	}
	thread, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC,
		uintptr(unsafe.Pointer(header)))
	if errno == 0 && thread == 0 {
		return nil
	}
	// systemd 252 denies seccomp(2) to a service, but allows prctl(2), which affects one thread at a time.
	_, _, errno = syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0)
	if errno == 0 {
		_, _, errno = syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
			uintptr(unsafe.Pointer(header)))
	}
	if errno != 0 {
		return fmt.Errorf("seccomp: %w", errno)
	}
	return nil
}
