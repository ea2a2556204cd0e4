package node

import (
	"context"
	"encoding/json"
	"math"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/vfsfile"
	"truceline/node/status"
)

const diskHistoryName = "disk-usage.json"

// diskMonitor samples the usage of the data folder's file system, and forecasts when it will be full. It stores the
// samples, so that the forecast survives a restart.
type diskMonitor struct {
	fs       vfs.FS
	dir      string
	history  status.DiskHistory // used only by update
	forecast atomic.Pointer[status.DiskForecast]
}

// newDiskMonitor loads the stored samples. If they are missing or corrupt, the history starts again.
func newDiskMonitor(disk vfs.FS, dir string) *diskMonitor {
	m := &diskMonitor{fs: disk, dir: dir}
	f, err := disk.Open(disk.PathJoin(dir, diskHistoryName))
	if err != nil {
		return m
	}
	defer f.Close()
	if json.NewDecoder(f).Decode(&m.history) != nil {
		m.history = status.DiskHistory{}
	}
	if usage := m.usage(); usage.Total > 0 {
		m.forecast.Store(m.history.Forecast(usage))
	}
	return m
}

// usage returns the zero value if the file system does not report its size.
func (m *diskMonitor) usage() status.Disk {
	u, err := m.fs.GetDiskUsage(m.dir)
	if err != nil {
		return status.Disk{}
	}
	return status.Disk{Free: u.AvailBytes, Total: u.TotalBytes}
}

// update refreshes the forecast, and stores a sample if one is due.
func (m *diskMonitor) update(context.Context) error {
	usage := m.usage()
	if usage.Total == 0 {
		return nil
	}
	sampled := m.history.Record(time.Now().UTC(), usage)
	m.forecast.Store(m.history.Forecast(usage))
	if !sampled {
		return nil
	}
	b, err := json.Marshal(&m.history)
	if err != nil {
		return err
	}
	return vfsfile.Replace(m.fs, m.dir, m.fs.PathJoin(m.dir, diskHistoryName), b)
}

func (m *diskMonitor) metric() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "truceline_disk_days_left",
		Help: "Days until the data folder's disk is full; +Inf if its usage does not grow, NaN on the first day.",
	}, func() float64 {
		switch f := m.forecast.Load(); {
		case f == nil:
			return math.NaN()
		case f.DaysLeft == nil:
			return math.Inf(1)
		default:
			return *f.DaysLeft
		}
	})
}
