package mqtt

import (
	"os"
	"time"

	"truceline/internal/durable"
)

// unqueuedFor is how long one message of QoS 0 makes a source expect more of them.
const unqueuedFor = 30 * 24 * time.Hour

// unqueued remembers that a sender uses QoS 0, whose messages a broker need not queue during an outage.
type unqueued struct {
	file string    // Config.Memory; its modification time is `last`
	last time.Time // when such a message arrived, to within an hour
}

func loadUnqueued(file string) unqueued {
	if info, err := os.Stat(file); err == nil {
		return unqueued{file, info.ModTime()}
	}
	return unqueued{file: file}
}

func (u *unqueued) expected() bool { return time.Since(u.last) < unqueuedFor }

// note records that a message of QoS 0 has arrived.
func (u *unqueued) note() error {
	if time.Since(u.last).Abs() < time.Hour {
		return nil
	}
	if u.last = time.Now(); u.file == "" {
		return nil
	}
	return durable.WriteFile(u.file, nil, 0o600)
}
