package api

import (
	"cmp"
	"net/http"
	"slices"
	"sync"

	"truceline/publish/accordmux"
	"truceline/publish/index"
	"truceline/publish/view"
)

// A Chain connects the servers of successive accords, as a node does, for logs that stay open. It is safe for
// concurrent use.
type Chain struct {
	mu      sync.Mutex
	servers []*Server // oldest first
}

// New is like the function New, for a server that also reads the logs of the chain's other accords.
func (c *Chain) New(cfg Config) (*Server, error) {
	accord := cfg.Net.Accord
	cfg.Later = func() (later []*index.Index) {
		for _, s := range c.all() {
			if s.Views.Accord().Epoch > accord.Epoch {
				later = append(later, s.Index)
			}
		}
		return later
	}
	cfg.Before = func(read func(*view.Reader) error) error {
		for _, s := range c.all() {
			if s.Index.Net().Digest == accord.Follows {
				return read(s.Views)
			}
		}
		return nil
	}
	return New(cfg)
}

// Add lets the chain's servers read the log of s.
func (c *Chain) Add(s *Server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.servers = slices.SortedFunc(slices.Values(append(slices.Clone(c.servers), s)), func(a, b *Server) int {
		return cmp.Compare(a.Views.Accord().Epoch, b.Views.Accord().Epoch)
	})
}

func (c *Chain) all() []*Server {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.servers
}

// Handler serves `own` at the root, and each accord of the chain below /accords/DIGEST.
func (c *Chain) Handler(own *Server) http.Handler {
	whileOpen := func(serve func()) bool { serve(); return true }
	others := func() (others []accordmux.Accord) {
		for _, s := range c.all() {
			if s != own {
				others = append(others,
					accordmux.Accord{Digest: s.Index.Net().Digest, Handler: s.Handler(), WhileOpen: whileOpen})
			}
		}
		return others
	}
	return &accordmux.Mux{Digest: own.Index.Net().Digest, Own: own.Handler(), Others: others}
}
