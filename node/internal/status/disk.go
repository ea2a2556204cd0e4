package status

import (
	"time"

	"truceline/node/alert"
)

// Disk is the capacity of the data folder's file system, in bytes. Both numbers are 0 if it is unknown.
type Disk struct {
	Free  uint64 `json:"free"`
	Total uint64 `json:"total"`
}

// A disk is low on space if less than LowDisk bytes and less than lowDiskPercent are free.
const (
	LowDisk        = 2 << 30
	lowDiskPercent = 10
)

func (c *conditions) disk() {
	d := c.s.Disk
	switch {
	case c.s.Sensors.Low:
		c.fault(alert.DiskFull, time.Time{}, "free space on the disk of the data folder; "+
			"intake then resumes automatically", "the disk is almost full: sensor intake is paused")
	case d.Total > 0 && d.Free < LowDisk && d.Free < d.Total/100*lowDiskPercent:
		c.fault(alert.DiskLow, time.Time{}, "free space on the disk of the data folder before it is full",
			"the disk has only %d MiB left", d.Free>>20)
	}
}
