package wav

import (
	"fmt"
	"io"
	"time"

	"truceline/internal/localtime"
	"truceline/treaty"
)

// A stamp is a start time that a recorder wrote into a file's name or metadata.
type stamp struct {
	local  time.Time      // the wall-clock time, represented as if it were UTC
	unit   time.Duration  // the resolution of `local`
	offset *time.Duration // the UTC offset, or nil if none is stated
	// byAudioMoth is set if the recorder is an AudioMoth. That model starts exactly on a full second, unless it states
	// milliseconds.
	byAudioMoth bool
	// number is the three-digit number that follows the time in a file name, or -1 if there is none. AudioMoth
	// recorders write milliseconds there, and other recorders write the recording's serial number.
	number int
	// timeReference is the first sample's time according to the sample count in a Broadcast Wave ("bext") chunk. That
	// chunk also states an origination time. timeReference is set only if the two times disagree, and `local` then
	// holds the origination time.
	timeReference time.Time
	err           error // set if the stated offset is unreadable
}

// set parses a time in whole seconds and the digits of its fraction, and reports whether they are valid.
func (s *stamp) set(layout, text, fraction string) bool {
	fraction = fraction[:min(len(fraction), 9)]
	t, err := time.Parse(layout+".000000000", text+"."+(fraction + "000000000")[:9])
	s.local, s.number, s.unit = t, -1, time.Second
	for range fraction {
		s.unit /= 10
	}
	return err == nil
}

// Start is when the first sample of a recording was taken.
type Start struct {
	At treaty.Time
	// Sigma is the uncertainty from the timestamp's resolution: half of its last digit.
	Sigma time.Duration
}

// StartOf returns the start time of a recording, from its file name and its metadata. Pass nil for `file` if the input
// cannot be read twice. `zone` applies to local times without a UTC offset. ok is false if neither the name nor the
// metadata has a time.
func StartOf(name string, file io.ReadSeeker, zone localtime.Zone) (at Start, ok bool, err error) {
	inName, named, err := stampInName(name)
	if err != nil {
		return at, true, err
	}
	var inside stamp
	hasMetadata := false
	if file != nil {
		inside, hasMetadata = stampInFile(file)
	}
	s := inName
	switch {
	case inside.err != nil:
		return at, true, fmt.Errorf("%s: %w", name, inside.err)
	case named && !inside.timeReference.IsZero() && inside.local.Sub(inName.local).Abs() <= 2*time.Second:
		return at, true, fmt.Errorf("the name of %s says %s, and its TimeReference %s: it may be a later part of a "+
			"split recording; set start", name, inName, inside.timeReference.Format("15:04:05.999"))
	case named && hasMetadata:
		if s, err = mergeStamps(name, inName, inside); err != nil {
			return at, true, err
		}
	case hasMetadata:
		s = inside
	case !named:
		return at, false, nil
	}
	utc, err := s.utc(name, zone)
	if s.byAudioMoth && s.unit == time.Second {
		s.unit = 0
	}
	return Start{utc, s.unit / 2}, true, err
}

// utc converts the stamp to UTC. It uses the stamp's own UTC offset or, if the stamp has none, the given time zone.
func (s stamp) utc(name string, zone localtime.Zone) (treaty.Time, error) {
	if s.offset != nil {
		zone = localtime.Fixed(*s.offset)
	}
	if !zone.Known() {
		return 0, fmt.Errorf("the time in the name %q does not say its offset from UTC: "+
			"set offset, to Z or +03:00, or zone, to Europe/Kyiv", name)
	}
	offset, err := zone.Offset(s.local)
	if err != nil {
		return 0, fmt.Errorf("the time in the name %q: %w, such as %s%s.wav, or set start", name, err,
			s.local.Format("20060102_150405"), "+0300")
	}
	return treaty.TimeOf(s.local.Add(-offset)), nil
}

// mergeStamps combines the start time n from a file's name with the start time c from its metadata. It keeps the time
// with the finer resolution, and the UTC offset that either states.
//
// It returns an error unless the two times agree. If exactly one of them states a UTC offset, the other may be in a
// different time zone, so a difference of a multiple of 15 minutes is accepted.
func mergeStamps(name string, n, c stamp) (stamp, error) {
	if c.byAudioMoth && c.unit == time.Second && n.number >= 0 {
		n.local, n.unit = n.local.Add(time.Duration(n.number)*time.Millisecond), time.Millisecond
	}
	var shift time.Duration // the amount to add to the name's local time to get the metadata's local time
	if n.offset != nil && c.offset != nil {
		shift = *c.offset - *n.offset
	}
	apart := n.local.Add(shift).Sub(c.local)
	zones := apart.Round(15 * time.Minute)
	if (apart-zones).Abs() > 2*time.Second || zones.Abs() > 26*time.Hour || zones != 0 &&
		(n.offset == nil) == (c.offset == nil) {
		return n, fmt.Errorf("the name of %s says %s, and its recorder's comment %s: set start", name, n, c)
	}
	shift -= zones
	if n.unit < c.unit {
		c.local, c.unit = n.local.Add(shift), n.unit
	}
	if c.offset == nil && n.offset != nil {
		c.local, c.offset = c.local.Add(-shift), n.offset
	}
	return c, nil
}

func (s stamp) String() string {
	text := s.local.Format("2006-01-02T15:04:05.999")
	if s.offset != nil {
		text += localtime.Text(*s.offset)
	}
	return text
}
