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

// noTLS stands in for the real TLS configuration while options are validated, because validation must not read the PEM
// files. The files are loaded when the source is built.
func noTLS() *tls.Config { return new(tls.Config) }

// checkPEMFiles returns an error unless the paths ca, cert and key are all empty, or are all set while `allowed`
// permits TLS.
func checkPEMFiles(ca, cert, key string, allowed bool) error {
	if ca == "" && cert == "" && key == "" {
		return nil
	}
	if ca == "" || cert == "" || key == "" || !allowed {
		return errors.New("ca, cert and key belong together, and to TLS over tcp")
	}
	return nil
}

// loadTLS loads the PEM files of the trusted CA, and of the node's certificate and key. It returns nil without a CA.
func loadTLS(env Env, role tlsfiles.Role, ca, cert, key string) (*tlsfiles.Set, error) {
	if ca == "" {
		return nil, nil
	}
	f := tlsfiles.Files{
		Role: role, CA: resolvePath(env.Dir, ca), Cert: resolvePath(env.Dir, cert), Key: resolvePath(env.Dir, key),
	}
	if env.TLSInUse != nil {
		f.InUse = env.TLSInUse(env.ID)
	}
	files, err := tlsfiles.Load(f, cmp.Or(env.Log, slog.New(slog.DiscardHandler)))
	if err != nil {
		return nil, fmt.Errorf("ca, cert and key: %w", err)
	}
	return files, nil
}
