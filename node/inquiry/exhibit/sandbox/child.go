package sandbox

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"syscall"
)

// The descriptors of exec.Cmd.ExtraFiles. Standard output is not used, because any package may print to it.
const fromParent, toParent = 3, 4

// serve is the main function of a child process, and never returns. It confines the process before reading any byte of
// the file.
func (p *Parser) serve() {
	f := &remoteFile{in: os.NewFile(fromParent, "from parent"), out: os.NewFile(toParent, "to parent")}
	// Make the garbage collector run early, so that garbage does not take the process to its hard memory limit.
	debug.SetMemoryLimit(p.limits.Memory / 2)
	unconfined := ""
	if err := confine(p.limits); err != nil {
		unconfined = err.Error()
	}
	f.send(message{Kind: kindReady}, []byte(unconfined))
	exitOn(binary.Read(f.in, binary.BigEndian, &f.size))
	f.send(message{Kind: kindOutput}, p.parse(io.NewSectionReader(f, 0, f.size)))
	syscall.Exit(0)
}

// exitOn exits the child process if err is not nil, which means that the parent has gone.
func exitOn(err error) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s is for the program's own use: %v\n", childVariable, err)
		syscall.Exit(2)
	}
}

// A remoteFile reads the parent's file, and caches one block. It is not safe for concurrent use.
type remoteFile struct {
	in, out *os.File
	size    int64
	block   []byte
	offset  int64 // of block
}

func (f *remoteFile) send(m message, body []byte) {
	m.Length = int64(len(body))
	exitOn(binary.Write(f.out, binary.BigEndian, m))
	if len(body) > 0 {
		_, err := f.out.Write(body)
		exitOn(err)
	}
}

// ReadAt implements io.ReaderAt. It relies on io.SectionReader to keep the range within the file.
func (f *remoteFile) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		if at < f.offset || at >= f.offset+int64(len(f.block)) {
			f.offset = at - at%blockSize
			f.block = append(f.block[:0], make([]byte, min(blockSize, f.size-f.offset))...)
			f.send(message{Kind: kindRead, Offset: f.offset}, nil)
			_, err := io.ReadFull(f.in, f.block)
			exitOn(err)
		}
		n += copy(p[n:], f.block[at-f.offset:])
	}
	return n, nil
}
