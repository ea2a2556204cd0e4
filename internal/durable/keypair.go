package durable

import (
	"crypto/tls"
	"fmt"
)

// maxPEM bounds a certificate with its chain, or a key.
const maxPEM = 256 << 10

// ReadKeyPair reads a certificate and its private key from PEM files. The key file must pass the checks of ReadKey.
func ReadKeyPair(cert, key string) (tls.Certificate, error) {
	secret, err := ReadKey(key, maxPEM)
	if err != nil {
		return tls.Certificate{}, err
	}
	public, err := ReadFile(cert, maxPEM)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(public, secret)
	if err != nil {
		return pair, fmt.Errorf("%s with %s: %w", cert, key, err)
	}
	return pair, nil
}
