package node

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/peer"
)

// fillingDisk is a file system of 100 GiB with a given amount of free space.
type fillingDisk struct {
	vfs.FS
	freeGiB uint64
}

func (d fillingDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.freeGiB << 30, TotalBytes: 100 << 30}, nil
}

// Would catch a forecast that a restart loses, that the metrics or the health check lack, or that the public can read.
func TestDiskForecastSurvivesRestarts(t *testing.T) {
	disk := vfs.NewMem()
	if err := disk.MkdirAll("/data", 0o700); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		for _, free := range []uint64{44, 42, 40} {
			if err := newDiskMonitor(fillingDisk{disk, free}, "/data").update(t.Context()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(24 * time.Hour)
		}
	})
	n := openNode(t, isolatedConfig(t, fillingDisk{disk, 40}))
	if _, body := get(n.operator, "/healthz"); !strings.Contains(body, "the disk will be full in 20.0 days") {
		t.Errorf("no alarm: %s", body)
	}
	_, private := get(n.operator, "/metrics")
	_, public := get(n.Observer(), "/metrics")
	for _, metric := range []string{"truceline_disk_days_left 20\n", `,version="` + peer.Version() + `"} 1`} {
		if !strings.Contains(private, metric) || strings.Contains(public, metric) {
			t.Errorf("%q must be on the operator's listener, and only there", metric)
		}
	}
}
