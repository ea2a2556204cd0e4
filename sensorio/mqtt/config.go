package mqtt

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	"truceline/internal/durable"
	"truceline/sensorio/rawlog"
)

// Config says which broker, as whom, and what to listen to.
type Config struct {
	// URL is mqtts://host:port, or mqtt://host:port with Plaintext.
	URL string
	// Plaintext allows mqtt://: whoever is on the wire may then read the password and forge detections. For a broker on
	// the same machine only.
	Plaintext bool
	// TLS is required for mqtts://: whom to trust, and the client certificate. See LoadTLS.
	TLS *tls.Config
	// ClientID names the session at the broker. It must stay the same over restarts, and no two clients may share it.
	ClientID       string
	User, Password string
	// Filters are the topics to subscribe to.
	Filters []string
	// Share is the group of a shared subscription: the broker gives each message to one client of the group. Empty:
	// none.
	Share string
	// MaxInflight bounds the messages that are received and not acknowledged (Receive Maximum): set it to the queue
	// bound of the source. 0: 1,000.
	MaxInflight int
	// MaxMessage bounds one packet in bytes; the broker drops longer ones. 0: 64 KiB.
	MaxMessage int
	// SessionExpiry is how long the broker keeps what we missed; 0: 24 hours.
	SessionExpiry time.Duration
	// KeepAlive is after how long a silent connection is asked whether it lives; 0: 30 s.
	KeepAlive time.Duration
	// MediaType is that of messages without a content type.
	MediaType string
	Log       *slog.Logger
}

const (
	defaultMaxInflight   = 1000
	defaultMaxMessage    = 64 << 10
	defaultSessionExpiry = 24 * time.Hour
	defaultKeepAlive     = 30 * time.Second
	// packetOverhead is what a packet has besides topic and payload: header and properties we may see.
	packetOverhead = 4096
	maxFilters     = 64
)

func (c Config) withDefaults() Config {
	if c.MaxInflight == 0 {
		c.MaxInflight = defaultMaxInflight
	}
	if c.MaxMessage == 0 {
		c.MaxMessage = defaultMaxMessage
	}
	if c.SessionExpiry == 0 {
		c.SessionExpiry = defaultSessionExpiry
	}
	if c.KeepAlive == 0 {
		c.KeepAlive = defaultKeepAlive
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	return c
}

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("mqtt: "+format, args...)) }
	u, err := url.Parse(c.URL)
	switch {
	case err != nil:
		bad("url: %v", err)
	case u.Scheme != "mqtt" && u.Scheme != "mqtts" || u.Port() == "" || u.Hostname() == "" || u.User != nil:
		bad("url %q: write mqtts://host:port; user and password have their own fields", c.URL)
	case u.Scheme == "mqtt" && !c.Plaintext:
		bad("url %q is not encrypted: use mqtts, or set plaintext for a broker on this machine", c.URL)
	case u.Scheme == "mqtts" && c.TLS == nil:
		bad("url %q needs TLS settings: a CA, and a client certificate where the broker asks for one", c.URL)
	case u.Scheme == "mqtts" && c.TLS.InsecureSkipVerify:
		bad("TLS must verify the broker's certificate")
	}
	if c.ClientID == "" || len(c.ClientID) > 64 {
		bad("client_id must have 1 to 64 bytes, and stay the same: the session is kept under it")
	}
	if c.Password != "" && c.User == "" {
		bad("a password without a user")
	}
	if len(c.Filters) == 0 || len(c.Filters) > maxFilters {
		bad("filters: 1 to %d, not %d", maxFilters, len(c.Filters))
	}
	for _, f := range c.Filters {
		if err := checkFilter(f); err != nil {
			bad("%v", err)
		}
	}
	if strings.ContainsAny(c.Share, "/+#") {
		bad("share %q: a group's name has no / + #", c.Share)
	}
	if c.MaxInflight < 0 || c.MaxInflight > 65535 {
		bad("max_inflight %d: 1 to 65535", c.MaxInflight)
	}
	if c.MaxMessage < 0 || c.MaxMessage > rawlog.MaxRaw {
		bad("max_message %d: 1 to %d bytes, what the raw log takes", c.MaxMessage, rawlog.MaxRaw)
	}
	if c.SessionExpiry < 0 || c.KeepAlive < 0 || c.KeepAlive > 65535*time.Second ||
		c.SessionExpiry >= 1<<32*time.Second {
		bad("session_expiry or keep_alive is out of range")
	}
	return errors.Join(errs...)
}

// subscriptions are the filters as the broker gets them.
func (c Config) subscriptions() []string {
	out := make([]string, len(c.Filters))
	for i, f := range c.Filters {
		if out[i] = f; c.Share != "" {
			out[i] = "$share/" + c.Share + "/" + f
		}
	}
	return out
}

func (c Config) address() (host, addr string, secure bool) {
	u, err := url.Parse(c.URL)
	if err != nil {
		return "", "", true // Validate refused it
	}
	return u.Hostname(), net.JoinHostPort(u.Hostname(), u.Port()), u.Scheme == "mqtts"
}

// LoadTLS reads PEM files: whom we trust to be the broker, and our own certificate with its key (both empty: none).
func LoadTLS(ca, cert, key string) (*tls.Config, error) {
	pem, err := os.ReadFile(ca)
	if err != nil {
		return nil, fmt.Errorf("mqtt: the broker's CA: %w", err)
	}
	cfg := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}
	if !cfg.RootCAs.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("mqtt: %s holds no certificate", ca)
	}
	if cert != "" || key != "" {
		pair, err := durable.ReadKeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("mqtt: our client certificate: %w", err)
		}
		cfg.Certificates = []tls.Certificate{pair}
	}
	return cfg, nil
}
