package network

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/internal/tlslink"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

// ClientConfig configures a Client.
type ClientConfig struct {
	// The server's `host:port`.
	Addr string `yaml:"address"`
	// Allows a connection without TLS.
	Plaintext bool                `yaml:"plaintext"`
	Session   session.ChildConfig `yaml:",inline"`

	// TLS returns the client certificate and the trusted authorities for the next connection.
	TLS func() *tls.Config `yaml:"-"`
	Log *slog.Logger       `yaml:"-"`
}

// Validate returns all errors in the configuration.
func (c ClientConfig) Validate() error {
	return validateConfig(tlslink.CheckClient("middleware", c.Addr, c.TLS, c.Plaintext),
		c.Session.Self, c.Session.Interval)
}

// validateConfig checks our own node_id and status interval. `all` holds the errors already found in the connection's
// settings. The result joins those errors with any new ones.
func validateConfig(all []error, self string, interval time.Duration) error {
	if !sapient.IsNodeID(self) {
		all = append(all, fmt.Errorf("node_id %q: our own must be a UUID of version 4 in lower case", self))
	}
	if interval < time.Second || interval > 24*time.Hour {
		all = append(all, fmt.Errorf("interval %s: must be 1 s to 1 day", interval))
	}
	for i, err := range all {
		all[i] = fmt.Errorf("sapient: %w", err)
	}
	return errors.Join(all...)
}

// A Client receives sensors' reports from a middleware (a SAPIENT message broker), at which it registers as a fusion
// node (a receiver of reports). Connect, Read and Close must be called from one goroutine. If the connection is lost or
// the middleware rejects the registration, the sensor intake calls Connect again, with backoff.
type Client struct {
	cfg   ClientConfig
	child *session.Child // guarded by x.mu
	x     *exchange

	link *link
	done chan struct{} // closed by Close, to unblock the goroutines that wait to hand a message to Read
	lost chan struct{} // closed when the connection has ended
	work sync.WaitGroup
}

// NewClient returns a Client that is not connected yet.
func NewClient(cfg ClientConfig) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c := session.NewChild(cfg.Session, now())
	return &Client{cfg: cfg, child: c, x: newExchange(c, cfg.Log)}, nil
}

// Measure registers the source's metrics.
func (c *Client) Measure(reg prometheus.Registerer, source string) error {
	return c.x.counts.measure(reg, source)
}

// Connect dials, and sends our registration.
func (c *Client) Connect(ctx context.Context) error {
	if err := c.Close(); err != nil {
		return err
	}
	conn, peer, err := tlslink.Dial(ctx, c.cfg.Addr, c.cfg.TLS)
	if err != nil {
		return fmt.Errorf("sapient: %w", err)
	}
	c.start(newLink(conn, peer))
	return nil
}

func (c *Client) start(k *link) {
	c.link, c.done, c.lost = k, make(chan struct{}), make(chan struct{})
	done, lost := c.done, c.lost
	_, outs := c.x.open(k, 1) // cannot fail: Close has waited for the previous connection to end
	_ = c.x.perform(outs, done)
	c.work.Go(func() { defer close(lost); c.x.run(k, done) })
	c.work.Go(func() { c.x.runTicker(done) })
}

// Read returns the next message. Its Ack sends any reply once the message is stored.
func (c *Client) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	return c.x.read(ctx, c.lost)
}

// Close sends a GOODBYE status, closes the connection and waits for its goroutines.
func (c *Client) Close() error {
	if c.link == nil {
		return nil
	}
	c.x.mu.Lock()
	outs := c.child.Goodbye(now())
	c.x.mu.Unlock()
	for _, o := range outs {
		c.x.post(o) // the writer closes the connection after sending the status
	}
	close(c.done)
	if len(outs) > 0 {
		select {
		case <-c.link.gone:
		case <-time.After(writeTimeout):
		}
	}
	c.link.hangUp()
	c.work.Wait()
	c.link, c.lost = nil, nil
	return nil
}
