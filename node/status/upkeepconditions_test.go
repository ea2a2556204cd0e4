package status

import (
	"testing"
	"time"

	"truceline/node/alert"
)

// Would catch a late or missing alarm, and a fault at a node whose certificates are valid or that has set no interval.
func TestUpkeep(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	now := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	expiring := func(in time.Duration, vital bool) Status {
		return Status{Certificates: []Certificate{{NotAfter: now.Add(in), Vital: vital}}}
	}
	for name, c := range map[string]struct {
		status Status
		kind   alert.Kind
		quiet  bool
	}{
		"31 days left":         {expiring(31*day, true), "", true},
		"30 days left":         {expiring(30*day, true), alert.CertificateExpiring, true},
		"expired":              {expiring(-time.Second, true), alert.CertificateExpired, false},
		"a replaced authority": {expiring(-day, false), alert.CertificateExpiring, true},
		"no interval":          {Status{Backup: Backup{Last: now.Add(-900 * day)}}, "", true},
		"no backup":            {Status{Backup: Backup{Interval: 7 * day}}, alert.BackupStale, false},
		"a delayed timer":      {Status{Backup: Backup{Last: now.Add(-181 * time.Hour), Interval: 7 * day}}, "", true},
		"a missed backup":      {Status{Backup: Backup{Last: now.Add(-8 * day), Interval: 7 * day}}, alert.BackupStale, false},
		"one disk":             {Status{Backup: Backup{OnOneDisk: "no second disk is set"}}, alert.SecondDisk, false},
		"new keys":             {Status{Backup: Backup{UncopiedKeys: "ab12"}}, alert.KeysUncopied, false},
	} {
		found := &conditions{s: &c.status, now: now}
		found.certificates()
		found.backups()
		var kind alert.Kind
		for _, k := range found.all {
			kind += k.Kind
		}
		if kind != c.kind || Quiet(found.all) != c.quiet {
			t.Errorf("%s: %+v", name, found.all)
		}
	}
}
