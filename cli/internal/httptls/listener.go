package httptls

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"sync"
)

// A Listener holds a listener's configuration, which requires client certificates if Files.CA is set. It reloads the
// files when they change. While they are unusable, as in the middle of a renewal, it keeps the previous ones.
type Listener struct {
	files Files
	log   *slog.Logger

	mu                 sync.Mutex
	version            [3][sha256.Size]byte
	config             *tls.Config
	chain, authorities []*x509.Certificate
}

// Load reads a listener's files.
func Load(f Files, log *slog.Logger) (*Listener, error) {
	l := &Listener{files: f, log: log, version: f.version()}
	return l, l.load()
}

func (l *Listener) load() error {
	config, err := l.files.serverConfig()
	if err != nil {
		return err
	}
	l.config, l.chain, l.authorities = config, certificatesIn(l.files.Cert), certificatesIn(l.files.CA)
	return nil
}

// refresh loads changed files. The caller holds l.mu.
func (l *Listener) refresh() {
	version := l.files.version()
	if version == l.version {
		return
	}
	l.version = version
	if err := l.load(); err != nil {
		l.log.Warn("the changed TLS files are unusable, so the previous ones stay in use", slog.Any("error", err))
	}
}

// Config returns the configuration for tls.NewListener. It returns nil if l is nil.
func (l *Listener) Config() *tls.Config {
	if l == nil {
		return nil
	}
	return &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.refresh()
		return l.config, nil
	}}
}

// Certificates returns the listener's chain and its clients' authorities, as the next connection would get them.
func (l *Listener) Certificates() (chain, authorities []*x509.Certificate) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refresh()
	return l.chain, l.authorities
}

// certificatesIn returns the readable certificates of a PEM file.
func certificatesIn(name string) (all []*x509.Certificate) {
	text, _ := readPEM(name) // serverConfig has reported the error
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}
