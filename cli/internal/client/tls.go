package client

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"

	"truceline/cli/internal/nodedir"
	"truceline/internal/exit"
	"truceline/sensorio/tlsfiles"
)

// useLocal configures a client of the node that runs in dir. The client uses that node's own TLS files, and no proxy,
// which would get the token.
func (c *Client) useLocal(dir string) error {
	direct := http.DefaultTransport.(*http.Transport).Clone() // the simulator replaces its dialer
	direct.Proxy, c.HTTP.Transport = nil, direct
	if c.Base.Scheme != "https" {
		return nil
	}
	f, err := nodedir.Read(nodedir.Machine(dir))
	if err != nil {
		return err
	}
	if f.OperatorTLS == nil {
		return exit.Usagef("the node in %s uses TLS, but node.yaml no longer has operator_tls: restart the node", dir)
	}
	files := nodedir.TLSFiles(dir, f.OperatorTLS)
	files.InUse = nodedir.TLSInUse(dir, "operator_tls")
	cfg, err := tlsfiles.Local(files)
	if err != nil {
		return exit.BadInput(fmt.Errorf("operator_tls: %w", err))
	}
	direct.TLSClientConfig = cfg
	return nil
}

// useRemoteTLS configures a client of an operator's listener from the environment.
func (c *Client) useRemoteTLS() error {
	files := tlsfiles.Files{
		CA: os.Getenv("TRUCELINE_TLS_CA"), Cert: os.Getenv("TRUCELINE_TLS_CERT"), Key: os.Getenv("TRUCELINE_TLS_KEY"),
	}
	if files == (tlsfiles.Files{}) {
		return nil
	}
	cfg, err := tlsfiles.Client(files)
	if err != nil {
		return exit.BadInput(fmt.Errorf("TRUCELINE_TLS_CA, TRUCELINE_TLS_CERT or TRUCELINE_TLS_KEY: %w", err))
	}
	c.Base.Scheme = "https" // a forgotten https:// must not send the token in clear
	c.HTTP.Transport = &http.Transport{TLSClientConfig: cfg, Proxy: http.ProxyFromEnvironment}
	return nil
}

// explainTLS adds the remedy to an error of the TLS handshake. It returns nil for any other error.
func explainTLS(err error) error {
	if _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); untrusted {
		return exit.Unreachable(fmt.Errorf("%w: set TRUCELINE_TLS_CA to the certificate of the node's authority", err))
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" { // a TLS alert
		return exit.Unreachable(fmt.Errorf(
			"%w: set TRUCELINE_TLS_CERT and TRUCELINE_TLS_KEY to a valid client certificate and its key", err))
	}
	return nil
}
