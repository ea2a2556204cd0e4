package status

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"truceline/node/alert"
	"truceline/sensorio/tlsfiles"
)

// Certificate is a TLS certificate on which a listener, a source or an officer depends.
type Certificate struct {
	// Use says where the certificate is used: a setting such as sensors_tls.client_ca, or "officer NAME".
	Use      string    `json:"use"`
	Subject  string    `json:"subject"`
	NotAfter time.Time `json:"not_after"`
	// Vital means that no client can connect once the certificate has expired.
	Vital bool `json:"vital,omitempty"`
	// Problem is why the listener or source cannot use its present files, and keeps this certificate.
	Problem string `json:"problem,omitempty"`
}

// CertificatesOf describes the certificates that a listener or a source uses. `authority` is the setting's key for the
// other end's authorities. l may be nil.
func CertificatesOf(setting, authority string, l *tlsfiles.Set) (all []Certificate) {
	if l == nil {
		return nil
	}
	add := func(key string, c *x509.Certificate, vital bool) {
		all = append(all, Certificate{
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
	for _, c := range authorities {
		outlasts := func(other *x509.Certificate) bool { return other.NotAfter.After(c.NotAfter) }
		renews := func(other *x509.Certificate) bool {
			return outlasts(other) && bytes.Equal(other.RawSubject, c.RawSubject) &&
				bytes.Equal(other.RawSubjectPublicKeyInfo, c.RawSubjectPublicKeyInfo)
		}
		if !slices.ContainsFunc(authorities, renews) {
			add(authority, c, !slices.ContainsFunc(authorities, outlasts))
		}
	}
	if err := l.Problem(); err != nil && len(all) > 0 {
		all[0].Problem = err.Error()
	}
	return all
}

// Backup is the state of the machine's backups.
type Backup struct {
	// Last is the time of the last complete backup, or zero. Interval is 0 if the operator has set none.
	Last     time.Time     `json:"last,omitzero"`
	Interval time.Duration `json:"interval_ns,omitempty"`
	// OnOneDisk says why cited evidence or the archive would be lost with the data's disk.
	OnOneDisk string `json:"on_one_disk,omitempty"`
	// UncopiedKeys is the digest of an accord whose new keys have no offline copy.
	UncopiedKeys string `json:"uncopied_keys,omitempty"`
}

// certificates warns 30 days, 7 days and one day before an expiry. A certificate that is still valid is no fault.
func (c *conditions) certificates() {
	const day = 24 * time.Hour
	for _, cert := range c.s.Certificates {
		if cert.Problem != "" {
			setting := strings.TrimSuffix(cert.Use, path.Ext(cert.Use))
			c.add(alert.Condition{
				Kind: alert.CertificateUnusable, Class: alert.Fault, About: setting,
				What: fmt.Sprintf("the files of %s are unusable, so the previous ones stay in use: %s", setting,
					strings.ReplaceAll(cert.Problem, "\n", "; ")),
				Do: "install a matching certificate and key that the node's account can read; no restart is needed",
			})
		}
		left, date := cert.NotAfter.Sub(c.now), cert.NotAfter.UTC().Format("2006-01-02 15:04 UTC")
		k := alert.Condition{
			Kind: alert.CertificateExpiring, Class: alert.News,
			What: fmt.Sprintf("the certificate %s (%s) expires at %s", cert.Subject, cert.Use, moment(cert.NotAfter)),
			Do:   "renew the certificate, or remove it if it is no longer used; no restart is needed",
		}
		stage := ""
		switch {
		case left <= 0:
			stage = "expired"
			k.What = fmt.Sprintf("the certificate %s (%s) expired at %s", cert.Subject, cert.Use, moment(cert.NotAfter))
			if cert.Vital {
				k.Kind, k.Class, k.Since = alert.CertificateExpired, alert.Fault, cert.NotAfter
			}
		case left <= day:
			stage = "1 day"
		case left <= 7*day:
			stage = "7 days"
		case left <= 30*day:
			stage = "30 days"
		default:
			continue
		}
		// Alerts are told apart by About. It includes the stage of the warning (such as 7 days left), so each stage
		// sends a new alert.
		k.About = fmt.Sprintf("%s, %s, %s, %s", cert.Use, cert.Subject, date, stage)
		c.add(k)
	}
}

// backups reports what the loss of the machine's disk would destroy. A backup may be 10 % older than the interval,
// because timers vary and a backup takes time.
func (c *conditions) backups() {
	const remedy = "run truceline node backup, and check the backup timer with systemctl status truceline-backup"
	b := c.s.Backup
	if b.OnOneDisk != "" {
		c.fault(alert.SecondDisk, time.Time{},
			"mount another disk, name it as second_disk in node.yaml, and restart (docs/operators/recovery.md#back-up)",
			"a failed disk would destroy this nation's recordings: %s", b.OnOneDisk)
	}
	if b.UncopiedKeys != "" {
		c.fault(alert.KeysUncopied, time.Time{},
			"copy the new keys, take a backup, and run truceline node restore --check FILE --dir D --keys COPY",
			"the keys for accord %.12s are new, and their offline copy is not renewed", b.UncopiedKeys)
	}
	switch due := b.Last.Add(b.Interval + b.Interval/10); {
	case b.Interval == 0:
	case b.Last.IsZero():
		c.fault(alert.BackupStale, time.Time{}, remedy,
			"no backup has been taken yet")
	case c.now.After(due):
		c.fault(alert.BackupStale, due, remedy, "a backup is overdue: the last one was taken at %s",
			moment(b.Last))
	}
}
