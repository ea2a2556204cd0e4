package cover

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Monitor follows the statuses of all nations' microphones, radars and cameras minute by minute, and finds the sectors
// that have lost their coverage. The zero value is ready for use. Its JSON encoding is its whole state.
type Monitor struct {
	Sensors []monitored `json:"sensors,omitempty"` // sorted by nation and sensor
	// Sectors lists the sectors that are blind now, in order along the line.
	Sectors []BlindSector `json:"sectors,omitempty"`
	// Days lists the days that had a blind sector, oldest first.
	Days []BlindDay `json:"days,omitempty"`

	line *Hearing // caches the sample points of one accord and day
}

// monitored is a sensor, as its latest status describes it.
type monitored struct {
	Nation   treaty.Nation   `json:"nation"`
	Sensor   treaty.SensorID `json:"sensor"`
	Acoustic bool            `json:"acoustic,omitempty"`
	At       treaty.Position `json:"at"`
	RangeM   int64           `json:"range_m,omitempty"`
	Sectors  []treaty.Sector `json:"sectors,omitempty"`
	// First and Last are the times of the first and the latest status.
	First treaty.Time `json:"first"`
	Last  treaty.Time `json:"last"`
	// Gaps holds the times between the latest statuses, newest first. Unused elements are 0.
	Gaps [5]time.Duration `json:"gaps_ns"`
	// Minutes counts the minutes that have ended since the latest status was sealed.
	Minutes int  `json:"minutes"`
	Lost    bool `json:"lost,omitempty"`
}

const (
	missedStatuses = 3
	// statusJitter is the delay after which a status counts as missed. Statuses that follow each other more closely
	// count as one.
	statusJitter = 5 * time.Second
	// leastSilence keeps a short break of a link from losing the sensors that report every few seconds.
	leastSilence = 2 * time.Minute
	// lostKeptFor is the time after which a lost sensor counts as removed for good.
	lostKeptFor = 30 * treaty.CoverageDay
	// maxMonitored bounds one nation's sensors. Further ones are ignored.
	maxMonitored = 10_000
)

// interval returns the time between the sensor's statuses. No status states it, so it is the median of the latest gaps,
// which one outage does not change.
func (s *monitored) interval() time.Duration {
	all := s.Gaps
	gaps := slices.DeleteFunc(all[:], func(d time.Duration) bool { return d == 0 })
	if len(gaps) == 0 {
		return Quarter
	}
	slices.Sort(gaps)
	return min(gaps[len(gaps)/2], Quarter)
}

// entry returns a sensor's entry, which it adds if necessary. It returns nil if the nation has too many.
func (m *Monitor) entry(nation treaty.Nation, id treaty.SensorID) *monitored {
	i, found := sort.Find(len(m.Sensors), func(i int) int {
		return cmp.Or(cmp.Compare(nation, m.Sensors[i].Nation), cmp.Compare(id, m.Sensors[i].Sensor))
	})
	if !found {
		last := sort.Search(i, func(k int) bool { return m.Sensors[k].Nation == nation }) + maxMonitored - 1
		if last < len(m.Sensors) && m.Sensors[last].Nation == nation {
			return nil
		}
		m.Sensors = slices.Insert(m.Sensors, i, monitored{Nation: nation, Sensor: id})
	}
	return &m.Sensors[i]
}

// showsCoverage reports whether d is the status of a working microphone, radar or camera whose range is known.
func showsCoverage(d *treaty.Detection) bool {
	s := d.Status
	if s == nil || s.System == "ERROR" || s.System == "GOODBYE" {
		return false
	}
	sees := d.Modality == treaty.ModalityRadar || d.Modality == treaty.ModalityCamera
	return s.RangeM > 0 && (sees || d.Modality == treaty.ModalityAcoustic) || sees && len(s.Sectors) > 0
}

// Take notes a detection that a nation sealed at the given time, in the current minute. A status that reports a
// failure, states no range or is stale counts as missed.
func (m *Monitor) Take(a *treaty.Accord, nation treaty.Nation, sealed treaty.Time, d *treaty.Detection) {
	if !showsCoverage(d) || !event.Counts(a, d) || sealed.Sub(d.Time.Value) > treaty.MaxBehind {
		return
	}
	s, at := m.entry(nation, d.Sensor), min(d.Time.Value, sealed)
	switch {
	case s == nil:
		return
	case s.First == 0:
		s.First, s.Last = at, at
	case at.Sub(s.Last) >= statusJitter:
		copy(s.Gaps[1:], s.Gaps[:])
		s.Gaps[0], s.Last = at.Sub(s.Last), at
	}
	s.Acoustic, s.At = d.Modality == treaty.ModalityAcoustic, d.Pose.Position
	s.RangeM, s.Sectors = d.Status.RangeM, d.Status.Sectors
	s.Minutes, s.Lost = 0, false
}

// EndMinute ends the current minute at the given time, and updates the blind sectors. `unread` lists the nations of
// which the caller may lack a status of this minute. Their sensors' silence is counted anew, so that a fault of the
// caller loses no sensor.
func (m *Monitor) EndMinute(net *treaty.Network, end treaty.Time, unread []treaty.Nation) {
	for i := range m.Sensors {
		s := &m.Sensors[i]
		if slices.Contains(unread, s.Nation) {
			s.Minutes = 0
		}
		silence := time.Duration(s.Minutes) * time.Minute
		s.Lost = s.Lost || silence >= max(missedStatuses*s.interval()+statusJitter, leastSilence)
		s.Minutes++
	}
	m.Sensors = slices.DeleteFunc(m.Sensors, func(s monitored) bool {
		_, member := net.Member(s.Nation)
		// A sensor with a single status has promised no second one.
		return !member || s.Lost && (s.First == s.Last || end.Sub(s.Last) > lostKeptFor)
	})
	m.updateSectors(net, end)
}

// Clone returns a copy that shares nothing mutable with m.
func (m *Monitor) Clone() *Monitor {
	return &Monitor{Sensors: slices.Clone(m.Sensors), Sectors: slices.Clone(m.Sectors), Days: slices.Clone(m.Days)}
}

// Inherit adds what the Monitor of the preceding accord knows. A sensor that was destroyed before the change sends no
// status under the new accord, and would otherwise never be missed.
func (m *Monitor) Inherit(old *Monitor) {
	for _, o := range old.Sensors {
		switch s := m.entry(o.Nation, o.Sensor); {
		case s == nil:
		case s.Last <= o.Last:
			*s = o
		default:
			s.First, s.Gaps = min(s.First, o.First), o.Gaps
		}
	}
	for _, day := range old.Days {
		m.noteDay(day)
	}
	if len(m.Sectors) == 0 {
		m.Sectors = slices.Clone(old.Sectors)
	}
}
