package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"

	"truceline/cli/internal/httptls"
	"truceline/cli/nodedir"
	"truceline/cli/nodefile"
)

// listenersTLS returns the TLS configurations of the operator's and the sensors' listeners; nil means plain HTTP.
func listenersTLS(dir string, f *nodefile.File, log *slog.Logger) (operator, sensors *tls.Config, err error) {
	load := func(setting string, t *nodefile.TLS) (*tls.Config, error) {
		if t == nil {
			return nil, nil
		}
		cfg, err := httptls.Server(nodedir.TLSFiles(dir, t), log)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", setting, err)
		}
		return cfg, nil
	}
	operator, errOperator := load("operator_tls", f.OperatorTLS)
	sensors, errSensors := load("sensors_tls", f.SensorsTLS)
	return operator, sensors, errors.Join(errOperator, errSensors)
}

// withScheme prefixes the address of a TLS listener with https://.
func withScheme(address string, t *nodefile.TLS) string {
	if address == "" || t == nil {
		return address
	}
	return "https://" + address
}

// beyondLoopback reports whether other machines can reach a listener's address.
func beyondLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && host != "localhost" && !net.ParseIP(host).IsLoopback()
}
