package tlsfiles

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"log/slog"
	"os"
	"sync"

	"truceline/internal/durable"
)

// A Set holds the configuration of one end, which as a server requires client certificates if Files.CA is set. It
// reloads the files when they change. While they are unusable, as in the middle of a renewal, it keeps the previous
// ones.
type Set struct {
	files Files
	log   *slog.Logger

	mu                 sync.Mutex
	inUse              contents
	problem            error // why the files are not those in use
	config             *tls.Config
	chain, authorities []*x509.Certificate
}

// Load reads the files. If they are unusable, it takes the copy in Files.InUse.
func Load(f Files, log *slog.Logger) (*Set, error) {
	s := &Set{files: f, log: log}
	if c, ok := f.readInUse(); ok {
		_ = s.use(c) // a corrupt copy is like none
	}
	if s.refresh(); s.config == nil {
		return nil, s.problem
	}
	return s, nil
}

func (s *Set) use(c contents) error {
	build := s.files.serverConfig
	if s.files.Role == SourceClient {
		build = s.files.clientConfig
	}
	config, err := build(c)
	if err != nil {
		return err
	}
	s.inUse, s.config, s.chain, s.authorities = c, config, certificatesIn(c.Cert), certificatesIn(c.CA)
	return nil
}

// refresh loads changed files. The caller holds s.mu.
func (s *Set) refresh() {
	c, err := s.files.read()
	if err == nil && (c != s.inUse || s.config == nil) {
		if err = s.use(c); err == nil {
			s.saveInUse()
		}
	}
	if err != nil && s.problem == nil && s.config != nil {
		s.log.Warn("the changed TLS files are unusable, so the previous ones stay in use", slog.Any("error", err))
	}
	s.problem = err
}

func (s *Set) saveInUse() {
	if s.files.InUse == "" {
		return
	}
	b, err := json.Marshal(s.inUse)
	if err == nil {
		err = durable.WriteFile(s.files.InUse, b, 0o600)
	}
	if err != nil {
		_ = os.Remove(s.files.InUse) // an outdated copy must not come into use again
		s.log.Warn("the TLS files cannot be copied, so a failed renewal would prevent a start", slog.Any("error", err))
	}
}

// Problem returns why the files were unusable when they were last read, or nil.
func (s *Set) Problem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.problem
}

// Current returns the configuration for the next connection. The caller must not modify it.
func (s *Set) Current() *tls.Config {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refresh()
	return s.config
}

// Config returns the configuration for tls.NewListener. It returns nil if s is nil.
func (s *Set) Config() *tls.Config {
	if s == nil {
		return nil
	}
	return &tls.Config{
		ClientAuth:         tls.RequireAndVerifyClientCert, // the safe value; each connection takes that of Current
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return s.Current(), nil },
	}
}

// Certificates returns this end's chain and the other end's authorities, as the next connection would get them.
func (s *Set) Certificates() (chain, authorities []*x509.Certificate) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refresh()
	return s.chain, s.authorities
}

// certificatesIn returns the readable certificates of a PEM file.
func certificatesIn(text string) (all []*x509.Certificate) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}
