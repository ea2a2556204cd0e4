package status

import (
	"fmt"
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

// diskWarningDays is how many days before the disk is full the operator is warned. It leaves time to order and install
// a disk.
const diskWarningDays = 30

func (c *conditions) disk() {
	d, f := c.s.Disk, c.s.DiskForecast
	switch {
	case c.s.Sensors.Low:
		c.fault(alert.DiskFull, time.Time{},
			"free up space on the data disk; data collection will then resume automatically",
			"the disk is almost full, so the node has stopped collecting sensor data")
	case d.Total > 0 && d.Free < LowDisk && d.Free < d.Total/100*lowDiskPercent:
		c.fault(alert.DiskLow, time.Time{}, "free up space on the data disk before it fills",
			"the disk has only %d MiB left", d.Free>>20)
	case f != nil && f.DaysLeft != nil && *f.DaysLeft <= diskWarningDays && c.isActive():
		c.add(alert.Condition{
			Kind: alert.DiskFilling, Class: alert.Task,
			What: fmt.Sprintf("the disk will be full in %.1f days at the current rate of %d MiB a day", *f.DaysLeft,
				f.GrowthPerDay>>20),
			Do: "enlarge the data disk, or free up space on it (docs/operators/storage.md#the-disk)",
		})
	}
}
