package run

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"truceline/cli/internal/httptls"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/node/status"
)

// listenersTLS loads the TLS files of the operator's and the sensors' listeners; nil means plain HTTP.
func listenersTLS(dir string, f *nodefile.File, log *slog.Logger) (operator, sensors *httptls.Listener, err error) {
	load := func(setting string, t *nodefile.TLS) (*httptls.Listener, error) {
		if t == nil {
			return nil, nil
		}
		files := nodedir.TLSFiles(dir, t)
		files.InUse = nodedir.TLSInUse(dir, setting)
		l, err := httptls.Load(files, log)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", setting, err)
		}
		return l, nil
	}
	operator, errOperator := load("operator_tls", f.OperatorTLS)
	sensors, errSensors := load("sensors_tls", f.SensorsTLS)
	return operator, sensors, errors.Join(errOperator, errSensors)
}

// certificatesOf describes the certificates that a listener uses. l may be nil.
func certificatesOf(setting string, l *httptls.Listener) (all []status.Certificate) {
	if l == nil {
		return nil
	}
	add := func(key string, c *x509.Certificate, vital bool) {
		all = append(all, status.Certificate{
			Use: setting + "." + key, Subject: cmp.Or(c.Subject.String(), strings.Join(c.DNSNames, " ")),
			NotAfter: c.NotAfter, Vital: vital,
		})
	}
	chain, authorities := l.Certificates()
	for i, c := range chain {
		// Only the expiry of the leaf certificate locks out all clients, because clients may bypass an expired
		// intermediate.
		add("cert", c, i == 0)
	}
	if err := l.Problem(); err != nil && len(all) > 0 {
		all[0].Problem = err.Error()
	}
	for _, c := range authorities {
		outlasts := func(other *x509.Certificate) bool { return other.NotAfter.After(c.NotAfter) }
		renews := func(other *x509.Certificate) bool {
			return outlasts(other) && bytes.Equal(other.RawSubject, c.RawSubject) &&
				bytes.Equal(other.RawSubjectPublicKeyInfo, c.RawSubjectPublicKeyInfo)
		}
		if !slices.ContainsFunc(authorities, renews) {
			add("client_ca", c, !slices.ContainsFunc(authorities, outlasts))
		}
	}
	return all
}

// withScheme prefixes the address of a TLS listener with https://.
func withScheme(address string, t *nodefile.TLS) string {
	if address == "" || t == nil {
		return address
	}
	return "https://" + address
}
