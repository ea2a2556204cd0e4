package cot

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"
	"unicode"

	"truceline/sensorio"
	"truceline/sensorio/internal/tlslink"
)

// ClientConfig configures a Client.
type ClientConfig struct {
	// The server's `host:port`.
	Addr string `yaml:"address"`
	// Allows a connection without TLS.
	Plaintext bool `yaml:"plaintext"`
	// The callsign that the server's users see. Default: `Truceline`.
	Name string `yaml:"name"`

	// TLS returns the client certificate and the trusted authorities for the next connection.
	TLS func() *tls.Config `yaml:"-"`
}

// Validate returns all errors in the configuration.
func (c ClientConfig) Validate() error {
	errs := tlslink.CheckClient("server", c.Addr, c.TLS, c.Plaintext)
	if len(c.Name) > maxText || strings.ContainsFunc(c.Name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		errs = append(errs, fmt.Errorf("name: at most %d printable characters", maxText))
	}
	return joinConfigErrors(errs)
}

// A Client is a source that receives Cursor on Target events from a Team Awareness Kit (TAK) server. Connect, Read and
// Close must be called from one goroutine. Send is safe for concurrent use.
type Client struct {
	cfg ClientConfig
	uid string // random, so that it is unique among the server's clients

	mu   sync.Mutex
	link *link
	in   chan sensorio.Raw
	done chan struct{} // closed when the stream has ended
	stop chan struct{} // closed by Close
}

// NewClient returns a Client that is not connected yet.
func NewClient(cfg ClientConfig) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Name = cmp.Or(cfg.Name, "Truceline")
	return &Client{cfg: cfg, uid: "truceline-" + strings.ToLower(rand.Text()[:12])}, nil
}

// Connect dials the server and announces the client's identity.
func (c *Client) Connect(ctx context.Context) error {
	if err := c.Close(); err != nil {
		return err
	}
	conn, peer, err := tlslink.Dial(ctx, c.cfg.Addr, c.cfg.TLS)
	if err != nil {
		return fmt.Errorf("cot: %w", err)
	}
	k := &link{conn: conn, name: peer}
	if err := k.introduce(c.uid, c.cfg.Name); err != nil {
		_ = k.conn.Close()
		return fmt.Errorf("cot: %w", err)
	}
	in, done, stop := make(chan sensorio.Raw), make(chan struct{}), make(chan struct{})
	c.mu.Lock()
	c.link, c.in, c.done, c.stop = k, in, done, stop
	c.mu.Unlock()
	go func() {
		defer close(done)
		_ = k.read(func(r sensorio.Raw) error {
			select {
			case in <- r:
				return nil
			case <-stop:
				return net.ErrClosed
			}
		})
		_ = k.conn.Close()
	}()
	go func() {
		t := time.NewTicker(idleTimeout / 4)
		defer t.Stop()
		for {
			select {
			case <-t.C:
				_ = k.introduce(c.uid, c.cfg.Name) // errors are ignored: the reading goroutine detects a broken stream
				_ = k.ping()
			case <-done:
				return
			}
		}
	}()
	return nil
}

// Read returns the next event's bytes. CoT has no acknowledgement.
func (c *Client) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if c.link == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	select {
	case r := <-c.in:
		return r, nil, nil
	case <-c.done:
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}

// Send sends one event to the server.
func (c *Client) Send(e *Event) error {
	c.mu.Lock()
	k := c.link
	c.mu.Unlock()
	if k == nil {
		return sensorio.ErrNotConnected
	}
	return k.send(e)
}

// Close closes the connection and waits for the reading goroutine.
func (c *Client) Close() error {
	c.mu.Lock()
	k, done, stop := c.link, c.done, c.stop
	c.link = nil
	c.mu.Unlock()
	if k == nil {
		return nil
	}
	close(stop)
	_ = k.conn.Close() // the stream may already be closed
	<-done
	return nil
}
