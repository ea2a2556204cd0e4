package keyagent

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"errors"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

// opensshAgent starts OpenSSH's own agent; stop ends it.
func opensshAgent(t *testing.T) (socket string, stop func()) {
	t.Helper()
	program, err := exec.LookPath("ssh-agent")
	if err != nil {
		t.Skip("ssh-agent is not installed (Debian: openssh-client)")
	}
	dir, err := os.MkdirTemp("", "agent") // short: a socket's path has 108 bytes at most
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket = filepath.Join(dir, "s")
	cmd := exec.Command(program, "-D", "-a", socket)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = func() { _ = cmd.Process.Kill(); _ = cmd.Wait(); _ = os.Remove(socket) }
	t.Cleanup(stop)
	if _, err := out.Read(make([]byte, 64)); err != nil { // the agent prints its socket once it is listening
		t.Fatal(err)
	}
	return socket, stop
}

func TestOpenSSHAgent(t *testing.T) {
	socket, stop := opensshAgent(t)
	pub, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	a := New(socket, ForNode)
	if _, err := a.Find(pub, "POL treaty"); !says(err, "locked or empty") {
		t.Errorf("an empty agent: %v", err)
	}
	a = New(socket, ForNode) // a new client, because the old one backs off for a second after a failure
	if err := a.Add(private, "cardno:000612345678"); err != nil {
		t.Fatal(err)
	}
	_, err = a.Find(nil, "POL treaty")
	if !says(err, `no Ed25519 key with the comment "POL treaty"; it has "cardno:000612345678"`) {
		t.Errorf("a key that is not there: %v", err)
	}
	if _, err := a.Find(nil, "cardno:000612345678"); err != nil {
		t.Error(err)
	}
	key, err := a.Find(pub, "POL treaty")
	if err != nil {
		t.Fatal(err)
	}
	if !pub.Equal(key.Public()) {
		t.Error("the agent's key is another one")
	}
	message := bytes.Repeat([]byte("a long message "), 10_000)
	sig, err := key.Sign(nil, message, crypto.Hash(0))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(sig, ed25519.Sign(private, message)) {
		t.Error("the agent signs otherwise than the key itself")
	}
	// Let the last request's deadline expire. The next request must still succeed.
	if err := a.conn.SetDeadline(time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	if _, err := key.Sign(nil, message, crypto.Hash(0)); err != nil {
		t.Errorf("after a pause: %v", err)
	}
	// A locked agent lists no keys, and accepts none.
	if err := a.client.Lock([]byte("secret")); err != nil {
		t.Fatal(err)
	}
	if _, err := key.Sign(nil, message, crypto.Hash(0)); !says(err, "ssh-add -X") {
		t.Errorf("a locked agent: %v", err)
	}
	if err := New(socket, ForNode).Add(private, "another"); !says(err, "locked") {
		t.Errorf("a locked agent gets a key: %v", err)
	}
	stop()
	key = New(socket, ForNode).Signer(pub)
	if _, err := key.Sign(nil, message, crypto.Hash(0)); !says(err, "the key agent at "+socket) {
		t.Errorf("an agent that is gone: %v", err)
	}
}

// Would catch a node's short timeout being applied while the agent asks a person for a passphrase.
func TestSlowPrompt(t *testing.T) {
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	socket := filepath.Join(t.TempDir(), "s")
	l, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	go func() {
		conn, err := l.Accept()
		if err == nil {
			_ = agent.ServeAgent(agent.NewKeyring(), conn)
		}
	}()
	a := New(socket, time.Nanosecond)
	if err := a.Add(private, "POL treaty"); err != nil {
		t.Errorf("a person types: %v", err)
	}
	pub := private.Public().(ed25519.PublicKey)
	if _, err := a.Signer(pub).Sign(nil, []byte("hello"), crypto.Hash(0)); !says(err, "no answer within 1ns") {
		t.Errorf("got %v", err)
	}
}

// The socket of another account's agent cannot be opened. Would catch an error that does not explain this.
func TestOtherAccount(t *testing.T) {
	socket, _ := opensshAgent(t)
	if os.Getuid() == 0 { // root may open everything
		runtime.LockOSThread() // never unlocked: the thread ends with the test
		if err := syscall.Setfsuid(65534); err != nil {
			t.Fatal(err)
		}
	} else if err := os.Chmod(socket, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := New(socket, ForNode).Keys(); !errors.Is(err, fs.ErrPermission) || !says(err, "run this as that account") {
		t.Errorf("got %v", err)
	}
}

func says(err error, what string) bool { return err != nil && strings.Contains(err.Error(), what) }

// Would catch a client that does not reconnect at once to a restarted agent.
func TestRestart(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	pub, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	keys := agent.NewKeyring()
	if err := keys.Add(agent.AddedKey{PrivateKey: private}); err != nil {
		t.Fatal(err)
	}
	key := New(socket, ForNode).Signer(pub)
	for range 2 {
		l, err := net.Listen("unix", socket)
		if err != nil {
			t.Fatal(err)
		}
		conns := make(chan net.Conn, 1)
		go func() {
			if conn, err := l.Accept(); err == nil {
				conns <- conn
				_ = agent.ServeAgent(keys, conn)
			}
		}()
		if _, err := key.Sign(nil, []byte("hello"), crypto.Hash(0)); err != nil {
			t.Fatal(err)
		}
		_ = l.Close()
		_ = (<-conns).Close()
	}
}

// Would catch a signature by the wrong key that is returned without being verified.
func TestLiar(t *testing.T) {
	pub, _, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	_, other, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	socket := filepath.Join(t.TempDir(), "s")
	l, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	go func() {
		conn, err := l.Accept()
		if err == nil {
			_ = agent.ServeAgent(liar{agent.NewKeyring(), other}, conn)
		}
	}()
	if _, err := New(socket, ForNode).Signer(pub).Sign(nil, []byte("hello"), crypto.Hash(0)); !says(err, "invalid signature") {
		t.Errorf("got %v", err)
	}
}

type liar struct {
	agent.Agent
	key ed25519.PrivateKey
}

func (l liar) Sign(_ ssh.PublicKey, data []byte) (*ssh.Signature, error) {
	return &ssh.Signature{Format: ssh.KeyAlgoED25519, Blob: ed25519.Sign(l.key, data)}, nil
}
