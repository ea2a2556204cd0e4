package nodefile

import (
	"errors"
	"fmt"
	"net"

	"truceline/sensorio/sources"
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

// CheckEncrypted returns an error if other machines could reach the operator's or the sensors' listener without TLS,
// unless Plaintext allows that. Validate does not call it, so that such a folder can still be read and backed up.
func (f *File) CheckEncrypted() error {
	check := func(listener, address string, t *TLS) error {
		_, _, err := net.SplitHostPort(address)
		if err != nil || t != nil || f.Plaintext || sources.IsLoopback(address) {
			return nil
		}
		return fmt.Errorf("%s: other machines can reach %s, and tokens and sensors' positions would travel in clear "+
			"text: set %[1]s_tls in node.yaml (docs/operators/service.md#tls), or `plaintext: true` if a VPN "+
			"encrypts the traffic", listener, address)
	}
	return errors.Join(check("operator", f.Operator, f.OperatorTLS), check("sensors", f.Sensors, f.SensorsTLS))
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
