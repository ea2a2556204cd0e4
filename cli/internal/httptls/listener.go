package httptls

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

// A Listener holds a listener's configuration, which requires client certificates if Files.CA is set. It reloads the
// files when they change. While they are unusable, as in the middle of a renewal, it keeps the previous ones.
type Listener struct {
	files Files
	log   *slog.Logger

	mu                 sync.Mutex
	inUse              contents
	problem            error // why the files are not those in use
	config             *tls.Config
	chain, authorities []*x509.Certificate
}

// Load reads a listener's files. If they are unusable, it takes the copy in Files.InUse.
func Load(f Files, log *slog.Logger) (*Listener, error) {
	l := &Listener{files: f, log: log}
	if c, ok := f.readInUse(); ok {
		_ = l.use(c) // a corrupt copy is like none
	}
	if l.refresh(); l.config == nil {
		return nil, l.problem
	}
	return l, nil
}

func (l *Listener) use(c contents) error {
	config, err := l.files.serverConfig(c)
	if err != nil {
		return err
	}
	l.inUse, l.config, l.chain, l.authorities = c, config, certificatesIn(c.Cert), certificatesIn(c.CA)
	return nil
}

// refresh loads changed files. The caller holds l.mu.
func (l *Listener) refresh() {
	c, err := l.files.read()
	if err == nil && (c != l.inUse || l.config == nil) {
		if err = l.use(c); err == nil {
			l.saveInUse()
		}
	}
	if err != nil && l.problem == nil && l.config != nil {
		l.log.Warn("the changed TLS files are unusable, so the previous ones stay in use", slog.Any("error", err))
	}
	l.problem = err
}

func (l *Listener) saveInUse() {
	if l.files.InUse == "" {
		return
	}
	b, err := json.Marshal(l.inUse)
	if err == nil {
		err = durable.WriteFile(l.files.InUse, b, 0o600)
	}
	if err != nil {
		_ = os.Remove(l.files.InUse) // an outdated copy must not come into use again
		l.log.Warn("the TLS files cannot be copied, so a failed renewal would prevent a start", slog.Any("error", err))
	}
}

// Problem returns why the files were unusable when they were last read, or nil.
func (l *Listener) Problem() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.problem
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
func certificatesIn(text string) (all []*x509.Certificate) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}
