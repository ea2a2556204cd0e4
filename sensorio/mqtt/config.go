package mqtt

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"time"

	"truceline/sensorio/rawlog"
)

// Config holds the broker's address, the client's credentials and the subscriptions.
type Config struct {
	// The broker, as `mqtts://host:port`.
	URL string `yaml:"url"`
	// Allows `mqtt://`, over which the network can read the password and forge detections.
	Plaintext bool `yaml:"plaintext"`
	// The name of the node's session at the broker. Never change or share it.
	ClientID string `yaml:"client_id"`
	// The node's user name at the broker.
	User string `yaml:"user"`
	// The group of a shared subscription. The broker gives each message to one client of the group.
	Share string `yaml:"share"`
	// How long the broker queues messages for a disconnected node. Default: 24h.
	SessionExpiry time.Duration `yaml:"session_expiry"`
	// The idle time after which the node pings the broker. Default: 30s.
	KeepAlive time.Duration `yaml:"keep_alive"`

	// TLS returns the trusted CA and the client certificate for the next connection. It is required for mqtts://.
	TLS      func() *tls.Config `yaml:"-"`
	Password string             `yaml:"-"`
	// Filters are the topics to subscribe to.
	Filters []string `yaml:"-"`
	// MaxInflight bounds the unacknowledged messages (MQTT's Receive Maximum). Set it to the size of the source's
	// queue. The default is 1,000.
	MaxInflight int `yaml:"-"`
	// MaxMessage bounds a message in bytes. A longer one is reported as lost. The default is 256 KiB.
	MaxMessage int `yaml:"-"`
	// Memory is the path of a file from which a restarted node learns that a sender uses QoS 0. It may be empty.
	Memory string `yaml:"-"`
	// MediaType is used for messages that have no content type.
	MediaType string       `yaml:"-"`
	Log       *slog.Logger `yaml:"-"`
}

const (
	defaultMaxInflight   = 1000
	defaultMaxMessage    = 256 << 10
	defaultSessionExpiry = 24 * time.Hour
	defaultKeepAlive     = 30 * time.Second
	// packetOverhead is the allowance for a packet's header and properties, in addition to MaxMessage.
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
	case u.Scheme == "mqtts" && c.TLS().InsecureSkipVerify:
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
		bad("max_message %d: 1 to %d bytes, the limit of the raw log", c.MaxMessage, rawlog.MaxRaw)
	}
	if c.SessionExpiry < 0 || c.SessionExpiry >= 1<<32*time.Second {
		bad("session_expiry %s is out of range: use 0 to 4294967295s", c.SessionExpiry)
	}
	if c.KeepAlive < 0 || c.KeepAlive > 65535*time.Second {
		bad("keep_alive %s is out of range: use 0 to 65535s", c.KeepAlive)
	}
	return errors.Join(errs...)
}

// subscriptions returns the topic filters, with the prefix for a shared subscription if Share is set.
func (c Config) subscriptions() []string {
	out := make([]string, len(c.Filters))
	for i, f := range c.Filters {
		if out[i] = f; c.Share != "" {
			out[i] = "$share/" + c.Share + "/" + f
		}
	}
	return out
}

func (c Config) address() (addr string, secure bool) {
	u, err := url.Parse(c.URL)
	if err != nil {
		return "", true // unreachable: Validate rejects such a URL
	}
	return net.JoinHostPort(u.Hostname(), u.Port()), u.Scheme == "mqtts"
}
