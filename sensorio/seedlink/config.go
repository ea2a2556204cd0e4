package seedlink

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"truceline/treaty"
)

// MediaType is the media type of one miniSEED record of either version.
const MediaType = "application/vnd.fdsn.mseed"

// A Station names a station and the channels to request from it.
type Station struct {
	Network, Code string
	// Select lists the channels to request. If it is empty, all are requested.
	Select []Selector
}

// ID returns the station's identifier as SeedLink version 4 writes it: the network and station codes, joined by "_".
func (s Station) ID() string { return s.Network + "_" + s.Code }

// A Selector is a pattern that matches channels of a station. Channel has three characters, and '?' matches any
// character. Location is a location code, "*" for any location, or "" for the empty location code.
type Selector struct{ Location, Channel string }

// Config configures the connection to one SeedLink server.
type Config struct {
	// The server's `host:port`. The usual port is 18000, or 18500 with TLS.
	Address string `yaml:"address"`
	// The protocol's version, 3 or 4. Default: 4 if the server supports it.
	Version int `yaml:"version"`
	// How long the server may be silent. A keepalive is sent after half of it, and the handshake gets 5s more for each
	// station. Default: 2m.
	Timeout time.Duration `yaml:"timeout"`

	// Dial opens the connection, for example through TLS or a proxy. The default is TCP to Address.
	Dial func(ctx context.Context) (net.Conn, error) `yaml:"-"`
	// Stations lists the 1 to 1,000 stations to request.
	Stations []Station `yaml:"-"`
	// From is the start time for stations without a saved sequence number. If it is 0, they start with the next new
	// record. Servers typically hold hours to days of data.
	From treaty.Time `yaml:"-"`
	// Book is the file of sequence numbers from which each station resumes. It is required, and must not be shared with
	// another server.
	Book *Book `yaml:"-"`
	// Log, if not nil, receives a warning for each station that the server refuses.
	Log *slog.Logger `yaml:"-"`
}

const (
	defaultTimeout      = 2 * time.Minute
	handshakePerStation = 5 * time.Second
	maxStations         = 1000
	maxSelect           = 64
)

// Validate returns all errors in the configuration.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("seedlink: "+format, args...)) }
	if _, _, err := net.SplitHostPort(c.Address); err != nil {
		bad("address %q: %v; give host:port, the port is 18000, or 18500 with TLS", c.Address, err)
	}
	if c.Version != 0 && c.Version != 3 && c.Version != 4 {
		bad("version %d: use 3, 4, or 0 for the highest that the server supports", c.Version)
	}
	if c.Book == nil {
		bad("no file for the sequence numbers: without one, each start loses its position")
	}
	if c.Timeout < 0 || c.From < 0 {
		bad("timeout %s, from %d: neither may be negative", c.Timeout, c.From)
	}
	if n := len(c.Stations); n < 1 || n > maxStations {
		bad("%d stations, must be 1 to %d", n, maxStations)
	}
	seen := map[string]bool{}
	for _, s := range c.Stations {
		if !isCode(s.Network, 8) || !isCode(s.Code, 8) || seen[s.ID()] {
			bad("station %q is listed twice, or its codes are not 1 to 8 of A-Z and 0-9", s.ID())
		}
		seen[s.ID()] = true
		if len(s.Select) > maxSelect {
			bad("station %s: %d selectors, at most %d", s.ID(), len(s.Select), maxSelect)
		}
		for _, x := range s.Select {
			location := x.Location == "*" || x.Location == "" || isCode(x.Location, 2)
			if !location || len(x.Channel) != 3 || !isCode(strings.ReplaceAll(x.Channel, "?", "X"), 3) {
				bad("station %s: selector %+v: a location of 2 characters, * or nothing, and a channel of 3, ? for any",
					s.ID(), x)
			}
		}
	}
	return errors.Join(errs...)
}

func isCode(s string, most int) bool {
	for _, r := range []byte(s) {
		if !(r >= 'A' && r <= 'Z' || r >= '0' && r <= '9') {
			return false
		}
	}
	return len(s) >= 1 && len(s) <= most
}

// formatV3 returns the selector in the syntax of SeedLink version 3: the location code, if any, followed by the channel
// code, as in 00BHZ.
func (s Selector) formatV3() string {
	if s.Location == "*" {
		return "??" + s.Channel
	}
	return s.Location + s.Channel
}

// formatV4 returns the selector in the syntax of SeedLink version 4: the location code and the three letters of the
// channel code, separated by "_", as in 00_B_H_Z.
func (s Selector) formatV4() string {
	return fmt.Sprintf("%s_%c_%c_%c", s.Location, s.Channel[0], s.Channel[1], s.Channel[2])
}
