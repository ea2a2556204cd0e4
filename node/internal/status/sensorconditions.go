package status

import (
	"fmt"
	"time"

	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/sensorio"
)

const (
	// A source is flapping if it disconnects sensorio.KeptLosses times within flappingWindow.
	flappingWindow = 10 * time.Minute
	// lateAlarm is how long the alarm about a late detection stays on, measured by Status.Clock.
	lateAlarm = 10 * time.Minute
)

func (c *conditions) sensors() {
	now := c.s.Clock.Now
	began := now.Add(-time.Duration(float64(c.s.Network.Node.Uptime) * c.s.Clock.Speed))
	for _, src := range c.s.Sensors.Sources {
		k := alert.Condition{Class: alert.Fault, About: src.ID}
		k.Kind, k.Do = alert.SourceDown, "check the sensor and its settings in node.yaml"
		switch n := len(src.Losses); {
		case src.Ended:
		case n == sensorio.KeptLosses && c.now.Sub(src.Losses[0]) < flappingWindow:
			lost := k
			lost.Since = src.Losses[0]
			lost.Do = "repair the source's program or connection: detections may be lost meanwhile; " +
				"the node's log has its output"
			lost.What = fmt.Sprintf("source %s disconnects repeatedly, %d times since %s UTC: %s", src.ID, n,
				src.Losses[0].Format(time.TimeOnly), src.LastError)
			c.add(lost)
		case !src.Connected:
			k.What = fmt.Sprintf("source %s is not connected: %s", src.ID, src.LastError)
			c.add(k)
		}
		lastHeard := max(src.Heard, began)
		if limit := c.s.Silence[src.ID]; limit > 0 && !src.Ended && now != 0 && now.Sub(lastHeard) > limit {
			k.Kind, k.Since = alert.SensorsSilent, c.wallTime(lastHeard)
			k.After = time.Duration(float64(limit) / c.s.Clock.Speed)
			k.Do = "check the sensors and their connection to this node; " +
				"`silence` in node.yaml sets how long each source may be quiet"
			k.What = fmt.Sprintf("no data has arrived from source %s for %s", src.ID,
				now.Sub(lastHeard).Round(time.Second))
			if src.ID == sensorio.PushID {
				k.What = fmt.Sprintf("no sensor has posted anything for %s",
					now.Sub(lastHeard).Round(time.Second))
			}
			c.add(k)
		}
		if ago := now.Sub(src.LateAt); src.LateAt != 0 && ago < lateAlarm {
			c.add(alert.Condition{
				Kind: alert.SensorsLate, Class: alert.Task, About: src.ID,
				Do: "compare its clock and time zone with UTC, and find out what delays its " +
					"messages (docs/integrators/README.md)",
				What: fmt.Sprintf("detections of source %s arrive %s late, and count for less", src.ID,
					src.LateBy.Round(time.Second)),
			})
		}
	}
	c.sensorFaults()
}

func (c *conditions) sensorFaults() {
	faults := c.s.SensorFaults
	if faults == nil {
		faults = faultsSinceStart(&c.s.Sensors)
	}
	for _, f := range faults {
		k := alert.Condition{Kind: f.Kind, Class: alert.Task, About: f.About}
		switch {
		case f.Kind == alert.DeadLetters:
			k.What = fmt.Sprintf("%d sensor messages could not be read", f.Count)
			k.Do = "truceline sensor letters lists them with the reasons; " +
				"after correcting the cause, truceline sensor redrive"
		case f.About == rawLog:
			k.What = fmt.Sprintf(
				"sensor messages were lost: the raw log lacks at least %d bytes that the disk had stored", f.Count)
			k.Do = "check the disk, and find out what removed files from data/raw; this alarm ends after an hour"
		default:
			k.What = fmt.Sprintf("source %s has lost %d messages", f.About, f.Count)
			k.Do = "datagrams need a larger receive buffer (set net.core.rmem_max to 8388608) or a faster disk"
		}
		c.add(k)
	}
}

// movedSensors reports all displaced sensors in one condition, because GNSS spoofing moves them together.
func (c *conditions) movedSensors() {
	const maxNamed = 10
	moved := c.s.Sensors.Moved
	if len(moved) == 0 {
		return
	}
	names := plain.List(moved[:min(len(moved), maxNamed)])
	if len(moved) > maxNamed {
		names += fmt.Sprintf(", and %d more", len(moved)-maxNamed)
	}
	c.fault(alert.SensorsMoved, time.Time{},
		"satellite positions may be faked, so tell the other nations; if a sensor was really moved, "+
			"or is mobile, say so in the inventory (docs/integrators/README.md)",
		"fixed sensors report a sudden change of position, so their detections are refused: %s", names)
}
