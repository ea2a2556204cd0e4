package testnet

import (
	"errors"
	"io/fs"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/peer"
)

// Usage is the resource usage of one node during a scenario. If all nodes run in one process, it is an equal share of
// that process's usage, which includes the simulated sensors and observers.
type Usage struct {
	CPU    time.Duration `json:"cpu_ns"`
	Memory int64         `json:"memory_bytes"` // at the end of the run
	Disk   int64         `json:"disk_bytes"`
	// Sent is the number of bytes sent to other nodes, before encryption.
	Sent int64 `json:"sent_bytes"`
}

// usage returns the total resource usage of all nodes in this process.
func (l *local) usage(dir string) (u Usage, err error) {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		return u, err
	}
	u.CPU = time.Duration(r.Utime.Nano() + r.Stime.Nano())
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	u.Memory = int64(m.Sys - m.HeapReleased)
	if u.Disk, err = folderSize(dir); err != nil {
		return u, err
	}
	for _, registry := range l.registries {
		sent, err := sentBytes(registry)
		if err != nil {
			return u, err
		}
		u.Sent += sent
	}
	return u, nil
}

func sentBytes(g prometheus.Gatherer) (int64, error) {
	families, err := g.Gather()
	if err != nil {
		return 0, err
	}
	for _, f := range families {
		if f.GetName() != peer.TrafficMetric {
			continue
		}
		for _, m := range f.Metric {
			if m.Label[0].GetValue() == "sent" {
				return int64(m.Counter.GetValue()), nil
			}
		}
	}
	return 0, errors.New("a node has no metric of sent bytes")
}

// folderSize returns the total size of the files below dir. It tolerates files that running nodes remove meanwhile.
func folderSize(dir string) (size int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			var info fs.FileInfo
			if info, err = e.Info(); err == nil {
				size += info.Size()
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return size, err
}

// perNode returns one node's share of the usage since an earlier measurement.
func (u Usage) perNode(since Usage, nodes int) *Usage {
	n := int64(nodes)
	return &Usage{
		CPU: (u.CPU - since.CPU) / time.Duration(n), Memory: u.Memory / n, Disk: (u.Disk - since.Disk) / n,
		Sent: (u.Sent - since.Sent) / n,
	}
}
