// Package tlsfiles builds the TLS configurations of the node's listeners, of their clients and of the sensors' sources
// from PEM files.
//
// Commands on the node's machine need no certificate of their own. They accept exactly the listener's certificate, and
// present the same one; the listener admits a client that holds its private key.
package tlsfiles

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"

	"truceline/internal/durable"
	"truceline/sensorio/textio"
)

// Files holds the paths of PEM files.
type Files struct {
	// Cert is this end's certificate chain, and Key is its private key.
	Cert, Key string
	// CA holds the certificate authorities that may issue the other end's certificate. It may be empty.
	CA string
	// InUse, if set, is where a Set keeps a copy of the last usable files, for restarts and for Local.
	InUse string
	// Role says which end of a connection the files belong to.
	Role Role
}

// Role is the use of a Set. The key of a source must be readable by its owner alone.
type Role uint8

// The roles.
const (
	// Listener is the operator's or the sensors' listener, which also admits a client with its own certificate.
	Listener Role = iota
	SourceServer
	SourceClient
)

// contents holds what the files contained at one time.
type contents struct {
	Paths [3]string `json:"paths"`
	Cert  string    `json:"cert"`
	Key   string    `json:"key"`
	CA    string    `json:"ca,omitempty"`
}

func (f Files) absolute() [3]string {
	paths := [3]string{f.Cert, f.Key, f.CA}
	for i, name := range paths {
		if abs, err := filepath.Abs(name); name != "" && err == nil {
			paths[i] = abs
		}
	}
	return paths
}

func (f Files) read() (c contents, err error) {
	text := func(name string, read func(string, int) ([]byte, error)) string {
		if name == "" {
			return ""
		}
		b, unread := read(name, maxPEM)
		err = errors.Join(err, unread)
		return string(textio.Convert(b)) // also as Windows editors save it
	}
	readKey := durable.ReadKey
	if f.Role == Listener {
		readKey = durable.ReadFile
	}
	c = contents{
		Paths: f.absolute(), Cert: text(f.Cert, durable.ReadFile), Key: text(f.Key, readKey),
		CA: text(f.CA, durable.ReadFile),
	}
	return c, err
}

// readInUse returns the listener's copy of the last usable files. It ignores a copy of other files, which might lack an
// authority that is required now.
func (f Files) readInUse() (c contents, ok bool) {
	b, err := durable.ReadKey(f.InUse, 4*maxPEM)
	ok = err == nil && json.Unmarshal(b, &c) == nil && c.Paths == f.absolute()
	return c, ok
}

func (f Files) serverConfig(c contents) (*tls.Config, error) {
	own, err := f.parseKeyPair(c)
	if err != nil {
		return nil, err
	}
	cfg := &tls.Config{Certificates: []tls.Certificate{own}}
	if f.CA == "" {
		return cfg, nil
	}
	cfg.ClientCAs, err = f.parseAuthorities([]byte(c.CA))
	if err != nil {
		return nil, err
	}
	cfg.ClientAuth = tls.RequireAnyClientCert
	cfg.VerifyConnection = func(c tls.ConnectionState) error {
		if f.Role == Listener && len(c.PeerCertificates) > 0 && c.PeerCertificates[0].Equal(own.Leaf) {
			return nil
		}
		return verifyClient(c.PeerCertificates, cfg.ClientCAs)
	}
	return cfg, nil
}

// verifyClient accepts a client certificate that one of the authorities issued.
func verifyClient(chain []*x509.Certificate, authorities *x509.CertPool) error {
	if len(chain) == 0 {
		return errors.New("no client certificate")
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
// and key, or its copy of the last usable ones.
func Local(listener Files) (*tls.Config, error) {
	var pairs []tls.Certificate
	own, err := listener.keyPair()
	if err == nil {
		pairs = append(pairs, own)
	}
	if c, ok := listener.readInUse(); ok {
		if inUse, err := listener.parseKeyPair(c); err == nil {
			pairs = append(pairs, inUse)
		}
	}
	if len(pairs) == 0 {
		return nil, err
	}
	var served atomic.Int32 // the index of the pair that the listener has presented
	return &tls.Config{
		// Skip the usual verification, because the listener's certificate need not name the local address.
		// VerifyConnection instead requires exactly that certificate.
		InsecureSkipVerify: true,
		VerifyConnection: func(c tls.ConnectionState) error {
			i := slices.IndexFunc(pairs, func(p tls.Certificate) bool { return c.PeerCertificates[0].Equal(p.Leaf) })
			if i < 0 {
				return fmt.Errorf("the listener's certificate is not the one in %s", listener.Cert)
			}
			served.Store(int32(i))
			return nil
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &pairs[served.Load()], nil
		},
	}, nil
}

// Client returns the configuration of a remote client. Without f.CA it trusts the system's authorities, and without
// f.Cert it presents no certificate.
func Client(f Files) (*tls.Config, error) {
	c, err := f.read()
	if err != nil {
		return nil, err
	}
	return f.clientConfig(c)
}

func (f Files) clientConfig(c contents) (cfg *tls.Config, err error) {
	cfg = new(tls.Config)
	if f.CA != "" {
		cfg.RootCAs, err = f.parseAuthorities([]byte(c.CA))
		if err != nil {
			return nil, err
		}
	}
	if f.Cert != "" || f.Key != "" {
		own, err := f.parseKeyPair(c)
		if err != nil {
			return nil, err
		}
		cfg.Certificates = []tls.Certificate{own}
	}
	return cfg, nil
}

func (f Files) keyPair() (tls.Certificate, error) {
	c, err := Files{Cert: f.Cert, Key: f.Key}.read()
	if err != nil {
		return tls.Certificate{}, err
	}
	return f.parseKeyPair(c)
}

func (f Files) parseKeyPair(c contents) (tls.Certificate, error) {
	if f.Cert == "" || f.Key == "" {
		return tls.Certificate{}, errors.New("give both the certificate and its key")
	}
	pair, err := tls.X509KeyPair([]byte(c.Cert), []byte(c.Key))
	if err != nil {
		return pair, fmt.Errorf("%s and %s: %w; use a PEM certificate and its unencrypted PEM key", f.Cert, f.Key, err)
	}
	return pair, nil
}

func (f Files) parseAuthorities(b []byte) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(b) {
		return nil, fmt.Errorf("%s contains no PEM certificate: convert it with openssl x509 -inform der", f.CA)
	}
	return pool, nil
}

const maxPEM = 1 << 20
