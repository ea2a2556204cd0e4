// Package httptls builds the TLS configurations of the operator's and the sensors' listeners, and of their clients.
//
// Commands on the node's machine need no certificate of their own. They accept exactly the listener's certificate, and
// present the same one; the listener admits a client that holds its private key.
package httptls

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"

	"truceline/internal/durable"
)

// Files holds the paths of PEM files.
type Files struct {
	// Cert is this end's certificate chain, and Key is its private key.
	Cert, Key string
	// CA holds the certificate authorities that may issue the other end's certificate. It may be empty.
	CA string
}

// Server loads the files, and returns a server configuration that reloads them when they change.
func Server(f Files, log *slog.Logger) (*tls.Config, error) {
	l, err := Load(f, log)
	if err != nil {
		return nil, err
	}
	return l.Config(), nil
}

// version returns the hashes of the files, so that a Listener can detect a change.
func (f Files) version() (sums [3][sha256.Size]byte) {
	for i, name := range []string{f.Cert, f.Key, f.CA} {
		b, _ := readPEM(name) // serverConfig reports the error
		sums[i] = sha256.Sum256(b)
	}
	return sums
}

func (f Files) serverConfig() (*tls.Config, error) {
	own, err := f.keyPair()
	if err != nil {
		return nil, err
	}
	cfg := &tls.Config{Certificates: []tls.Certificate{own}}
	if f.CA == "" {
		return cfg, nil
	}
	cfg.ClientCAs, err = f.authorities()
	if err != nil {
		return nil, err
	}
	cfg.ClientAuth = tls.RequireAnyClientCert
	cfg.VerifyConnection = func(c tls.ConnectionState) error {
		return verifyClient(c.PeerCertificates, own.Leaf, cfg.ClientCAs)
	}
	return cfg, nil
}

// verifyClient accepts the listener's own certificate, or a client certificate that one of the authorities issued.
func verifyClient(chain []*x509.Certificate, own *x509.Certificate, authorities *x509.CertPool) error {
	if len(chain) == 0 {
		return errors.New("no client certificate")
	}
	if chain[0].Equal(own) {
		return nil
	}
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{
		Roots: authorities, Intermediates: intermediates, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
	return err
}

// Local returns the TLS configuration for a client on the node's machine, which can read the listener's own certificate
// and key.
func Local(listener Files) (*tls.Config, error) {
	own, err := listener.keyPair()
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		// Skip the usual verification, because the listener's certificate need not name the local address.
		// VerifyConnection instead requires exactly that certificate.
		InsecureSkipVerify: true,
		VerifyConnection: func(c tls.ConnectionState) error {
			if !c.PeerCertificates[0].Equal(own.Leaf) {
				return fmt.Errorf("the listener's certificate is not the one in %s", listener.Cert)
			}
			return nil
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil },
	}, nil
}

// Client returns the configuration of a remote client. Without f.CA it trusts the system's authorities, and without
// f.Cert it presents no certificate.
func Client(f Files) (cfg *tls.Config, err error) {
	cfg = new(tls.Config)
	if f.CA != "" {
		cfg.RootCAs, err = f.authorities()
		if err != nil {
			return nil, err
		}
	}
	if f.Cert != "" || f.Key != "" {
		own, err := f.keyPair()
		if err != nil {
			return nil, err
		}
		cfg.Certificates = []tls.Certificate{own}
	}
	return cfg, nil
}

func (f Files) keyPair() (tls.Certificate, error) {
	if f.Cert == "" || f.Key == "" {
		return tls.Certificate{}, errors.New("give both the certificate and its key")
	}
	cert, errCert := readPEM(f.Cert)
	key, errKey := readPEM(f.Key)
	if err := errors.Join(errCert, errKey); err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return pair, fmt.Errorf("%s and %s: %w; use a PEM certificate and its unencrypted PEM key", f.Cert, f.Key, err)
	}
	return pair, nil
}

func (f Files) authorities() (*x509.CertPool, error) {
	b, err := readPEM(f.CA)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(b) {
		return nil, fmt.Errorf("%s contains no PEM certificate: convert it with openssl x509 -inform der", f.CA)
	}
	return pool, nil
}

// readPEM reads a file without the byte order mark that Windows editors add.
func readPEM(name string) ([]byte, error) {
	b, err := durable.ReadFile(name, 1<<20)
	return bytes.TrimPrefix(b, []byte("\ufeff")), err
}
