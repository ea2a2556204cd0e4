package status

import (
	"fmt"
	"time"

	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/sensorio"
	"truceline/treaty"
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
			lost.Do = "look for the source's errors in the node's log, and fix its software or connection; " +
				"until then, detections may be lost"
			lost.What = fmt.Sprintf("source %s has disconnected %d times since %s UTC (%s)", src.ID, n,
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
				"to allow longer gaps, raise the source's `silence` setting in node.yaml"
			k.What = fmt.Sprintf("no data has arrived from source %s for %s", src.ID,
				span(now.Sub(lastHeard)))
			if src.ID == sensorio.PushID {
				k.What = fmt.Sprintf("no sensor has posted anything for %s",
					span(now.Sub(lastHeard)))
			}
			c.add(k)
		}
		if ago := now.Sub(src.LateAt); src.LateAt != 0 && ago < lateAlarm {
			c.add(alert.Condition{
				Kind: alert.SensorsLate, Class: alert.Task, About: src.ID,
				Do: "check the source's clock and time zone, and find out what is delaying its " +
					"messages (docs/integrators/README.md)",
				What: fmt.Sprintf("detections from source %s are arriving %s late, so they carry less weight", src.ID,
					span(src.LateBy)),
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
			k.What = count(f.Count, "sensor message") + " could not be read"
			k.Do = "find out why the messages failed (truceline sensor letters lists them), fix the cause, " +
				"then run truceline sensor redrive"
		case f.About == rawLog:
			k.What = fmt.Sprintf(
				"sensor messages were lost: at least %d bytes are missing from the raw log", f.Count)
			k.Do = "check the disk, and find out what removed files from data/raw; this alarm will clear after an hour"
		default:
			k.What = fmt.Sprintf("source %s has lost %s", f.About, count(f.Count, "message"))
			k.Do = "the node's log has the cause: for UDP increase the receive buffer " +
				"(set net.core.rmem_max to 8388608); for MQTT publish shorter messages, with QoS 1, " +
				"and set Mosquitto's max_queued_messages to 0; or use a faster disk"
		}
		c.add(k)
	}
}

// movedSensors reports all displaced sensors in one condition, because GNSS spoofing moves them together.
func (c *conditions) movedSensors() {
	moved := c.s.Sensors.Moved
	if len(moved) == 0 {
		return
	}
	c.fault(alert.SensorsMoved, time.Time{},
		"warn the other nations that GPS signals may have been spoofed; if a sensor really has moved, "+
			"or is mobile, update the inventory (docs/integrators/README.md)",
		"fixed sensors (%s) have reported a sudden change of position, so their detections are being rejected",
		someSensors(moved))
}

// unlistedSensors reports the sensors that a real accord cannot rely on. It omits their entries, because an alert may
// pass through other people's services, and positions are secret.
func (c *conditions) unlistedSensors() {
	if c.s.Network.Exercise {
		return
	}
	var unlisted, clockOnly []treaty.SensorID
	for _, u := range c.s.Sensors.Unlisted {
		if u.Entry == "" {
			clockOnly = append(clockOnly, u.Sensor)
		} else {
			unlisted = append(unlisted, u.Sensor)
		}
	}
	add := func(about string, sensors []treaty.SensorID, what, do string) {
		if len(sensors) > 0 {
			c.add(alert.Condition{
				Kind: alert.Unlisted, Class: alert.Fault, About: about, After: time.Minute,
				What: fmt.Sprintf(what, someSensors(sensors)), Do: do,
			})
		}
	}
	add("inventory", unlisted,
		"the inventory lacks the position or range of fixed sensors (%s), so their loss or spoofing may go unnoticed",
		"add or complete the lines that truceline node status prints (in a CSV file, as rows), "+
			"with surveyed positions, and restart the node; "+
			"RANGE is how far a microphone hears a howitzer, such as 9km")
	add("statuses", clockOnly,
		"the statuses of microphones (%s) describe only their clocks, so they give no coverage",
		"let them send range_m with clock")
}

// someSensors names the first few sensors, and counts the others.
func someSensors(all []treaty.SensorID) string {
	const maxNamed = 10
	if len(all) > maxNamed {
		return fmt.Sprintf("%s and %d more", plain.List(all[:maxNamed]), len(all)-maxNamed)
	}
	return list(all)
}
