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

// MediaType marks one miniSEED record of either version.
const MediaType = "application/vnd.fdsn.mseed"

// Station is what is asked of one station.
type Station struct {
	Network, Code string
	// Select are the channels; empty: all.
	Select []Selector
}

// ID is the station as version 4 names it.
func (s Station) ID() string { return s.Network + "_" + s.Code }

// Selector is a pattern of channels: a channel of three characters, '?' for any, and a location, "*" for any and "" for
// the empty one.
type Selector struct{ Location, Channel string }

// Config is one connection.
type Config struct {
	// Address is host:port; the port is 18000, or 18500 for TLS.
	Address string
	// Dial opens the connection; nil: TCP to Address. TLS and proxies go here.
	Dial func(ctx context.Context) (net.Conn, error)
	// Stations are asked for, 1 to 1,000.
	Stations []Station
	// Version is 3 or 4; 0: 4 where the server speaks it.
	Version int
	// From is where data begin at the very first connection; 0: with the next record. Servers hold hours to days.
	From treaty.Time
	// Book holds the sequence numbers; it must be there, and belong to this server alone.
	Book *Book
	// Timeout is how long a server may be silent: after half of it it is asked for a sign of life. 0: 2 minutes. It
	// also bounds the handshake, together with 5 seconds for each station.
	Timeout time.Duration
	// Log says which stations the server does not give; nil: nobody does.
	Log *slog.Logger
}

const (
	defaultTimeout = 2 * time.Minute
	perStation     = 5 * time.Second
	maxStations    = 1000
	maxSelect      = 64
)

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("seedlink: "+format, args...)) }
	if _, _, err := net.SplitHostPort(c.Address); err != nil {
		bad("address %q: %v; give host:port, the port is 18000, or 18500 with TLS", c.Address, err)
	}
	if c.Version != 0 && c.Version != 3 && c.Version != 4 {
		bad("version %d: 3, 4, or 0 for what the server speaks", c.Version)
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
		if !code(s.Network, 8) || !code(s.Code, 8) || seen[s.ID()] {
			bad("station %q is listed twice, or its codes are not 1 to 8 of A-Z and 0-9", s.ID())
		}
		seen[s.ID()] = true
		if len(s.Select) > maxSelect {
			bad("station %s: %d selectors, at most %d", s.ID(), len(s.Select), maxSelect)
		}
		for _, x := range s.Select {
			location := x.Location == "*" || x.Location == "" || code(x.Location, 2)
			if !location || len(x.Channel) != 3 || !code(strings.ReplaceAll(x.Channel, "?", "X"), 3) {
				bad("station %s: selector %+v: a location of 2 characters, * or nothing, and a channel of 3, ? for any",
					s.ID(), x)
			}
		}
	}
	return errors.Join(errs...)
}

func code(s string, most int) bool {
	for _, r := range []byte(s) {
		if !(r >= 'A' && r <= 'Z' || r >= '0' && r <= '9') {
			return false
		}
	}
	return len(s) >= 1 && len(s) <= most
}

// three is the selector as version 3 writes it: LLCCC, without LL for the empty location.
func (s Selector) three() string {
	if s.Location == "*" {
		return "??" + s.Channel
	}
	return s.Location + s.Channel
}

// four is the selector as version 4 writes it: LOC_B_S_SS.
func (s Selector) four() string {
	return fmt.Sprintf("%s_%c_%c_%c", s.Location, s.Channel[0], s.Channel[1], s.Channel[2])
}
