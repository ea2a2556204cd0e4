// Package keyagent signs with Ed25519 keys behind the ssh-agent protocol, such as OpenSSH's agent, a hardware token or
// a remote signer.
package keyagent

import (
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

const (
	// ForNode is the timeout for a node's signature. It is as long as the first round of voting on finality.
	ForNode = 2 * time.Second
	// ForPerson is the timeout for a signature that may need a person to enter a passphrase or touch a token.
	ForPerson = 5 * time.Minute
	// listWithin is the timeout for connecting and for listing keys. Neither waits for a person.
	listWithin = 2 * time.Second
	// askAgainAfter is how long calls fail at once after a failure, so that callers do not wait for repeated timeouts.
	askAgainAfter = time.Second
)

// Prefix begins a setting that names an ssh-agent's socket. Without the prefix, the setting names a folder of keys.
const Prefix = "agent:"

// Agent is a client of an ssh-agent on a Unix socket. It connects on first use, and reconnects if the connection is
// lost.
type Agent struct {
	socket string
	signs  time.Duration // how long a signature may take

	mu     sync.Mutex
	conn   net.Conn // nil: not connected
	client agent.ExtendedAgent
	failed time.Time
	err    error // the error of the last attempt, or nil if it succeeded
}

// New returns a client for the ssh-agent at the given socket, without connecting. `signs` is the timeout for a
// signature: ForNode or ForPerson.
func New(socket string, signs time.Duration) *Agent { return &Agent{socket: socket, signs: signs} }

// ask runs one request with a timeout. It retries once if an existing connection was lost. After a failure, further
// calls return the same error at once, until askAgainAfter has passed.
func (a *Agent) ask(within time.Duration, question func(agent.ExtendedAgent) error) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.err != nil && time.Since(a.failed) < askAgainAfter {
		return a.err
	}
	old := a.conn != nil
	err := a.askOnce(within, question)
	if err != nil && old && isLost(err) {
		err = a.askOnce(within, question) // the agent may have restarted
	}
	if a.err = nil; err != nil {
		a.failed, a.err = time.Now(), fmt.Errorf("the key agent at %s: %w", a.socket, cause(err, within))
	}
	return a.err
}

func (a *Agent) askOnce(within time.Duration, question func(agent.ExtendedAgent) error) error {
	if a.conn == nil {
		conn, err := net.DialTimeout("unix", a.socket, listWithin)
		if err != nil {
			return err
		}
		// Hide the connection's Close method. Given an io.Closer, the ssh-agent client also reads between requests. The
		// previous request's deadline would then expire during that read, and end the connection.
		a.conn, a.client = conn, agent.NewClient(struct{ io.ReadWriter }{conn})
	}
	err := a.conn.SetDeadline(time.Now().Add(within))
	if err == nil {
		err = question(a.client)
	}
	if err != nil {
		_ = a.conn.Close()
		a.conn = nil
	}
	return err
}

// isTimeout reports whether err is a timeout. It also matches the text, because the agent client does not wrap errors.
func isTimeout(err error) bool {
	return errors.Is(err, os.ErrDeadlineExceeded) || strings.Contains(err.Error(), os.ErrDeadlineExceeded.Error())
}

// isLost reports whether err means that the connection was closed. An agent that only refuses a request keeps the
// connection open.
func isLost(err error) bool { return strings.Contains(err.Error(), "client error") && !isTimeout(err) }

// cause replaces a low-level error by its root cause and, where possible, a remedy.
func cause(err error, within time.Duration) error {
	var op *net.OpError
	switch {
	case isTimeout(err):
		return fmt.Errorf("no answer within %s", within)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w: it belongs to another account; run this as that account, or start an agent as this one",
			fs.ErrPermission)
	case isLost(err):
		return errors.New("it closes the connection: it has stopped, or belongs to another account, " +
			"which alone may use it")
	case errors.As(err, &op):
		return op.Err
	}
	return err
}

// Key is one Ed25519 key in the ssh-agent.
type Key struct {
	Public  ed25519.PublicKey
	Comment string
}

// Keys returns the ssh-agent's Ed25519 keys. It returns an error if the agent lists no key of any type.
func (a *Agent) Keys() (keys []Key, err error) {
	err = a.ask(listWithin, func(c agent.ExtendedAgent) error {
		all, err := c.List()
		if err == nil && len(all) == 0 {
			return a.lockedOrEmpty()
		}
		for _, k := range all {
			if pub, ok := public(k); ok {
				keys = append(keys, Key{pub, k.Comment})
			}
		}
		return err
	})
	return keys, err
}

// lockedOrEmpty returns the error for an agent without keys. A locked agent also lists no keys, so the two cases look
// the same.
func (a *Agent) lockedOrEmpty() error {
	return fmt.Errorf("it is locked or empty: SSH_AUTH_SOCK=%s ssh-add -X unlocks it, truceline keys load fills it",
		a.socket)
}

// public returns a listed key as an Ed25519 key. ok is false for other types, including FIDO keys, which cannot sign
// plain messages.
func public(k *agent.Key) (pub ed25519.PublicKey, ok bool) {
	if k.Type() != ssh.KeyAlgoED25519 {
		return nil, false
	}
	parsed, err := ssh.ParsePublicKey(k.Marshal())
	if err != nil {
		return nil, false
	}
	key, ok := parsed.(ssh.CryptoPublicKey)
	if !ok {
		return nil, false
	}
	pub, ok = key.CryptoPublicKey().(ed25519.PublicKey)
	return pub, ok
}

// Add puts a private key into the ssh-agent. Some agents ask the user for a passphrase first.
func (a *Agent) Add(private ed25519.PrivateKey, comment string) error {
	return a.ask(ForPerson, func(c agent.ExtendedAgent) error {
		err := c.Add(agent.AddedKey{PrivateKey: private, Comment: comment})
		if err == nil || isLost(err) || isTimeout(err) {
			return err
		}
		return fmt.Errorf("it refuses the key: it is locked (SSH_AUTH_SOCK=%s ssh-add -X unlocks it), "+
			"its confirmation prompt was declined, or its keys are in hardware", a.socket)
	})
}

// Find returns a signer for the ssh-agent's key with the given public key. If that public key is nil or not in the
// agent, Find uses the key with the given comment. If neither key exists, the error lists the agent's keys.
func (a *Agent) Find(public ed25519.PublicKey, comment string) (crypto.Signer, error) {
	keys, err := a.Keys()
	if err != nil {
		return nil, err
	}
	k := slices.IndexFunc(keys, func(k Key) bool { return public.Equal(k.Public) })
	if k < 0 {
		k = slices.IndexFunc(keys, func(k Key) bool { return k.Comment == comment })
	}
	if k >= 0 {
		return a.Signer(keys[k].Public), nil
	}
	var have []string
	for _, k := range keys {
		have = append(have, fmt.Sprintf("%q", k.Comment))
	}
	slices.Sort(have)
	wanted := fmt.Sprintf("no Ed25519 key with the comment %q", comment)
	if public != nil {
		wanted = fmt.Sprintf("neither the key %s nor an Ed25519 key with the comment %q", fingerprint(public), comment)
	}
	have = append(have, fmt.Sprintf("%d in all", len(have)))
	return nil, fmt.Errorf("the key agent at %s has %s; it has %s", a.socket, wanted, strings.Join(have, ", "))
}

// fingerprint returns a key's fingerprint as ssh-add -l shows it.
func fingerprint(pub ed25519.PublicKey) string {
	key, err := ssh.NewPublicKey(pub)
	if err != nil {
		return fmt.Sprintf("%x", []byte(pub))
	}
	return ssh.FingerprintSHA256(key)
}

// Signer returns a signer for the ssh-agent's key with the public key pub. It does not contact the agent, so a missing
// key is reported only by Sign.
func (a *Agent) Signer(pub ed25519.PublicKey) crypto.Signer { return signer{a, slices.Clone(pub)} }

type signer struct {
	agent *Agent
	pub   ed25519.PublicKey
}

func (s signer) Public() crypto.PublicKey { return s.pub }

// Sign returns a plain Ed25519 signature of a whole message. It verifies the agent's signature before returning it, so
// that an invalid signature never leaves this machine.
func (s signer) Sign(_ io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	if opts.HashFunc() != 0 {
		return nil, errors.New("a key agent signs whole Ed25519 messages, not digests")
	}
	key, err := ssh.NewPublicKey(s.pub)
	if err != nil {
		return nil, err
	}
	var sig *ssh.Signature
	if err := s.agent.ask(s.agent.signs, func(c agent.ExtendedAgent) (err error) {
		if sig, err = c.Sign(key, message); err == nil || isLost(err) || isTimeout(err) {
			return err
		}
		return s.refused(c)
	}); err != nil {
		return nil, err
	}
	if !ed25519.Verify(s.pub, message, sig.Blob) {
		return nil, fmt.Errorf("the key agent at %s has made an invalid signature", s.agent.socket)
	}
	return sig.Blob, nil
}

// refused returns the likely reason why the ssh-agent refused to sign. It infers the reason from the agent's list of
// keys.
func (s signer) refused(c agent.ExtendedAgent) error {
	all, err := c.List()
	has := func(k *agent.Key) bool { pub, ok := public(k); return ok && s.pub.Equal(pub) }
	switch {
	case err != nil:
		return err
	case len(all) == 0:
		return s.agent.lockedOrEmpty()
	case !slices.ContainsFunc(all, has):
		return fmt.Errorf("it no longer has the key %s: truceline keys load puts it there", fingerprint(s.pub))
	}
	return fmt.Errorf("it refuses to sign with the key %s: its confirmation prompt was declined, "+
		"or the key's token is unplugged", fingerprint(s.pub))
}
