package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/status"
)

// certificates returns the TLS certificates of the listeners and of the active officers. It returns nil if
// Config.Certificates is unset, as on a node that does not have the machine's listeners.
func (c *Config) certificates() []status.Certificate {
	if c.Certificates == nil {
		return nil
	}
	all := c.Certificates()
	for _, s := range c.Sources {
		all = append(all, status.CertificatesOf("source "+s.ID, "ca", s.TLS)...)
	}
	if c.Access == nil {
		return all
	}
	for _, o := range c.Access.Officers.List() {
		if o.Active() && !o.Expires.IsZero() {
			all = append(all, status.Certificate{Use: "officer " + o.Name, Subject: o.Subject, NotAfter: o.Expires})
		}
	}
	return all
}

func (c *Config) backupStatus() status.Backup {
	if c.Backups == nil {
		return status.Backup{}
	}
	return c.Backups()
}

var (
	certificateDesc = prometheus.NewDesc("truceline_certificate_expiry_timestamp_seconds",
		"When a certificate of a listener, an authority or an officer expires, in Unix time.",
		[]string{"use", "subject"}, nil)
	backupDesc = prometheus.NewDesc("truceline_backup_timestamp_seconds",
		"When the last complete backup was taken, in Unix time.", nil, nil)
)

// upkeepMetrics exports the expiry of certificates and the time of the last backup.
type upkeepMetrics struct{ cfg *Config }

func (upkeepMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- certificateDesc
	ch <- backupDesc
}

func (u upkeepMetrics) Collect(ch chan<- prometheus.Metric) {
	seen := map[[2]string]bool{} // a repeated series would fail the whole scrape
	for _, c := range u.cfg.certificates() {
		labels := [2]string{c.Use, c.Subject}
		m, err := prometheus.NewConstMetric(certificateDesc, prometheus.GaugeValue, float64(c.NotAfter.Unix()),
			labels[:]...)
		if err == nil && !seen[labels] {
			ch <- m
		}
		seen[labels] = true
	}
	if last := u.cfg.backupStatus().Last; !last.IsZero() {
		ch <- prometheus.MustNewConstMetric(backupDesc, prometheus.GaugeValue, float64(last.Unix()))
	}
}

func (c *Config) flushAudit(stopping bool) error {
	if c.Access == nil {
		return nil
	}
	return c.Access.Audit.Flush(time.Now(), stopping)
}
