package sources

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"

	"truceline/sensorio/tlsfiles"
)

// IsLoopback reports whether only this machine can reach a listener at host:port.
func IsLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}

// listener holds the options of every transport that opens a port.
type listener struct {
	// The address and port to listen on. `[::]` stands for all addresses of IPv4 and IPv6.
	Listen string `yaml:"listen"`
	// Allows listening beyond loopback without TLS. Anybody who reaches the port can then forge detections.
	Plaintext bool `yaml:"plaintext"`
}

// checkExposure refuses an unprotected listener beyond loopback. It is called when a source is built and not when its
// options are validated, so that a node's folder with such a source can still be read and backed up.
func (l *listener) checkExposure(protected bool, remedy string) error {
	if protected || l.Plaintext || IsLoopback(l.Listen) {
		return nil
	}
	return fmt.Errorf("listen: anybody who reaches %s could forge detections: %s, or set `plaintext: true` if only "+
		"sensors can reach it", l.Listen, remedy)
}

// pemFiles holds the options of every transport that has TLS with certificates on both sides.
type pemFiles struct {
	// The PEM file of the authority that signs the other side's certificates.
	CA string `yaml:"ca"`
	// The PEM file of the node's certificate.
	Cert string `yaml:"cert"`
	// The PEM file of its private key.
	Key string `yaml:"key"`
}

// check returns an error unless the files are all unset, or all set for a transport that is not `plaintext`.
func (f *pemFiles) check(plaintext bool) error {
	if *f != (pemFiles{}) && (f.CA == "" || f.Cert == "" || f.Key == "" || plaintext) {
		return errors.New("ca, cert and key belong together, and to TLS over tcp")
	}
	return nil
}

// load reads the files. It returns nil without a CA.
func (f *pemFiles) load(env Env, role tlsfiles.Role) (*tlsfiles.Set, error) {
	if f.CA == "" {
		return nil, nil
	}
	paths := tlsfiles.Files{
		Role: role, CA: resolvePath(env.Dir, f.CA), Cert: resolvePath(env.Dir, f.Cert), Key: resolvePath(env.Dir, f.Key),
	}
	if env.TLSInUse != nil {
		paths.InUse = env.TLSInUse(env.ID)
	}
	files, err := tlsfiles.Load(paths, cmp.Or(env.Log, slog.New(slog.DiscardHandler)))
	if err != nil {
		return nil, fmt.Errorf("ca, cert and key: %w", err)
	}
	return files, nil
}

// client returns a client's TLS settings from the loaded files, or nil without a CA. Validation must not read files, so
// it passes nil and gets a placeholder.
func (f *pemFiles) client(loaded *tlsfiles.Set) func() *tls.Config {
	switch {
	case f.CA == "":
		return nil
	case loaded == nil:
		return func() *tls.Config { return new(tls.Config) }
	}
	return loaded.Current
}
