package status

import (
	"cmp"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
	"truceline/node/alert"
	"truceline/sensorio"
	"truceline/treaty"
)

// A SensorFault is a series of lost or rejected sensor messages.
type SensorFault struct {
	Kind alert.Kind `json:"kind"`
	// About is the source that lost messages, or "raw log". It is empty for rejected messages.
	About string `json:"about,omitempty"`
	// Count is the number of messages or, for the raw log, of bytes.
	Count uint64      `json:"count"`
	Last  treaty.Time `json:"last"`
}

const (
	rawLog = "raw log"
	// A series ends after these quiet periods, measured by Status.Clock.
	rejectedAlarm = 15 * time.Minute
	lostAlarm     = time.Hour

	faultLogName = "sensor-faults.json"
	maxDoubts    = 100
	// clockDelay is the time that the peers need to notice a wrong clock, and a started node to ask them.
	clockDelay = time.Minute
)

func (f SensorFault) same(o SensorFault) bool { return f.Kind == o.Kind && f.About == o.About }

func (f SensorFault) over(now treaty.Time) bool {
	if f.Kind == alert.DeadLetters {
		return now.Sub(f.Last) >= rejectedAlarm
	}
	return now.Sub(f.Last) >= lostAlarm
}

// faultsSinceStart returns the intake's counts of faults, which a restart resets.
func faultsSinceStart(s *sensorio.Stats) (all []SensorFault) {
	for _, src := range s.Sources {
		all = append(all, SensorFault{Kind: alert.MessagesLost, About: src.ID, Count: src.Lost})
	}
	all = append(all, SensorFault{Kind: alert.MessagesLost, About: rawLog, Count: uint64(s.RawLost)},
		SensorFault{Kind: alert.DeadLetters, Count: s.DeadLetters})
	return slices.DeleteFunc(all, func(f SensorFault) bool { return f.Count == 0 })
}

// A doubt is a period, by the node's own clock, in which the node rejected messages while that clock was behind or
// could not be compared.
type doubt struct {
	From  treaty.Time `json:"from"`
	Until treaty.Time `json:"until"`
}

type storedFaults struct {
	Faults []SensorFault `json:"faults"`
	Doubts []doubt       `json:"clock_doubts,omitempty"`
}

// A FaultLog remembers faults of the sensor input across restarts. It is safe for concurrent use.
type FaultLog struct {
	fs  vfs.FS
	dir string

	mu        sync.Mutex
	stored    storedFaults
	changed   bool
	counted   map[SensorFault]uint64 // the intake's last counts, by kind and subject
	earlier   int                    // the number of doubts from before this start
	compared  bool                   // a peer has reported its clock since the start
	confirmed bool                   // the peers say that the clock is not behind
	rejected  treaty.Time            // the last rejection since the start
	previous  treaty.Time            // the last observation
}

// OpenFaultLog reads the log in a data folder. If the file is missing or corrupt, the log starts empty.
func OpenFaultLog(disk vfs.FS, dir string) *FaultLog {
	l := &FaultLog{fs: disk, dir: dir, counted: map[SensorFault]uint64{}}
	f, err := disk.Open(disk.PathJoin(dir, faultLogName))
	if err != nil {
		return l
	}
	defer f.Close()
	if json.NewDecoder(f).Decode(&l.stored) != nil {
		l.stored = storedFaults{}
	}
	l.earlier = len(l.stored.Doubts)
	return l
}

// Observe notes what the peers say about the node's clock, and then calls Count.
func (l *FaultLog) Observe(s *Status) []SensorFault {
	offsets := clockOffsets(s)
	l.mu.Lock()
	l.confirmed = len(offsets) > 0 && offsets[(len(offsets)-1)/2] <= maxClockError
	if l.confirmed && !l.compared && s.Network.Node.Uptime < clockDelay && len(l.stored.Doubts) > l.earlier {
		l.stored.Doubts, l.changed = l.stored.Doubts[:l.earlier], true // the peers were only still connecting
	}
	l.compared = l.compared || len(offsets) > 0
	l.mu.Unlock()
	return l.Count(&s.Sensors, s.Clock.Now)
}

// Count takes new faults from the intake's counters, and returns those that are not over. The result is never nil.
func (l *FaultLog) Count(s *sensorio.Stats, now treaty.Time) []SensorFault {
	l.mu.Lock()
	defer l.mu.Unlock()
	faults := slices.DeleteFunc(append([]SensorFault{}, l.stored.Faults...), func(f SensorFault) bool {
		return f.over(now)
	})
	for i := range faults {
		faults[i].Last = min(faults[i].Last, now) // the clock may have been set back
	}
	for _, total := range faultsSinceStart(s) {
		key := SensorFault{Kind: total.Kind, About: total.About}
		if total.Count <= l.counted[key] {
			continue
		}
		i := slices.IndexFunc(faults, key.same)
		if i < 0 {
			i, faults = len(faults), append(faults, key)
		}
		if key.About == rawLog { // each start finds the same loss again, until a new message arrives
			faults[i].Count = 0
		}
		if key.Kind == alert.DeadLetters {
			l.rejected = now
		}
		faults[i].Count += total.Count - l.counted[key]
		faults[i].Last, l.counted[key] = now, total.Count
	}
	l.changed = l.changed || !slices.Equal(faults, l.stored.Faults)
	l.stored.Faults = faults
	l.doubtClock(now)
	return slices.Clone(faults)
}

// doubtClock records a doubt if messages were rejected lately, unless the peers confirm the clock.
func (l *FaultLog) doubtClock(now treaty.Time) {
	doubts := l.stored.Doubts
	d := doubt{min(l.rejected, cmp.Or(l.previous, now)).Add(-clockDelay), l.rejected.Add(clockDelay)}
	l.previous = now
	if l.confirmed || l.rejected == 0 || now > d.Until {
		return
	}
	if last := len(doubts) - 1; last >= l.earlier && d.From <= doubts[last].Until && doubts[last].From <= d.Until {
		d = doubt{min(d.From, doubts[last].From), max(d.Until, doubts[last].Until)}
		doubts[last], l.changed = d, l.changed || d != doubts[last]
		return
	}
	if len(doubts) >= maxDoubts {
		doubts, l.earlier = doubts[1:], max(0, l.earlier-1)
	}
	l.stored.Doubts, l.changed = append(doubts, d), true
}

// ClockInDoubt implements sensorio.IntakeConfig.ClockInDoubt.
func (l *FaultLog) ClockInDoubt(at treaty.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.stored.Doubts, func(d doubt) bool { return d.From <= at && at <= d.Until })
}

// Redriven ends the series of rejected messages if a redrive has recovered them all.
func (l *FaultLog) Redriven(done sensorio.Redriven) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if done.Again == done.Letters {
		l.stored.Faults = slices.DeleteFunc(l.stored.Faults, SensorFault{Kind: alert.DeadLetters}.same)
		l.changed = true
	}
}

// Save writes the log durably, if it has changed. Observe does not wait for it. Only one Save may run at a time.
func (l *FaultLog) Save() error {
	l.mu.Lock()
	changed, stored := l.changed, storedFaults{slices.Clone(l.stored.Faults), slices.Clone(l.stored.Doubts)}
	l.changed = false
	l.mu.Unlock()
	if !changed {
		return nil
	}
	b, err := json.Marshal(stored)
	if err == nil {
		err = vfsfile.Replace(l.fs, l.dir, l.fs.PathJoin(l.dir, faultLogName), b)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changed = l.changed || err != nil
	return err
}
