package nodefile

import (
	"fmt"
)

// TLS names the PEM files of a listener.
type TLS struct {
	// The PEM file of the server's certificate.
	Cert string `yaml:"cert"`
	// The PEM file of the certificate's private key.
	Key string `yaml:"key"`
	// A PEM file of authorities. Every client then needs a certificate from one of them.
	ClientCA string `yaml:"client_ca,omitempty"`
}

func (t *TLS) validate(listener, address string) error {
	switch {
	case t == nil:
		return nil
	case address == "":
		return fmt.Errorf("%s_tls: there is no such listener: set %s too", listener, listener)
	case t.Cert == "" || t.Key == "":
		return fmt.Errorf("%s_tls: give both cert and key", listener)
	}
	return nil
}

// encoded returns the comment and the value of a listener's setting. An unset one appears as an example in the comment.
func (t *TLS) encoded(listener string) (comment string, value any) {
	comment = "HTTPS for that listener, from PEM files. With client_ca it also requires client certificates."
	if t == nil {
		const example = "{cert: tls/server.crt, key: tls/server.key, client_ca: tls/ca.crt}"
		return comment + "\n" + listener + "_tls: " + example, nil
	}
	return comment, map[string]*TLS{listener + "_tls": t}
}
