package run

import (
	"errors"
	"fmt"
	"log/slog"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/sensorio/tlsfiles"
)

// listenersTLS loads the TLS files of the operator's and the sensors' listeners; nil means plain HTTP.
func listenersTLS(dir string, f *nodefile.File, log *slog.Logger) (operator, sensors *tlsfiles.Set, err error) {
	load := func(setting string, t *nodefile.TLS) (*tlsfiles.Set, error) {
		if t == nil {
			return nil, nil
		}
		files := nodedir.TLSFiles(dir, t)
		files.InUse = nodedir.TLSInUse(dir, setting)
		l, err := tlsfiles.Load(files, log)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", setting, err)
		}
		return l, nil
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
