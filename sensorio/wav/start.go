package wav

import (
	"fmt"
	"io"
	"time"

	"truceline/internal/localtime"
	"truceline/treaty"
)

// stamp is a time that a recorder wrote into a file's name or comments.
type stamp struct {
	local  time.Time      // by the clock on its wall
	unit   time.Duration  // of its last digit
	offset *time.Duration // from UTC; nil: it does not say
	// byAudioMoth: those begin on the second, or say at which millisecond.
	byAudioMoth bool
	// number follows the second behind an underscore: milliseconds with AudioMoth, and others count recordings with
	// it. -1: none does.
	number int
	// timeReference is the first sample's time in a bext chunk whose origination time, local, disagrees with it.
	timeReference time.Time
	err           error // why the offset cannot be read
}

// set reads a time of whole seconds and the digits of their fraction.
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
	// Sigma is what the recorder leaves open: one that writes whole seconds may have begun anywhere in them.
	Sigma time.Duration
}

// StartOf finds when a recording was begun, by its file's name and by what its recorder wrote into it; file is nil
// where it cannot be read twice. zone is for local times that do not say their offset from UTC. ok is false where
// nobody says a time.
func StartOf(name string, file io.ReadSeeker, zone localtime.Zone) (at Start, ok bool, err error) {
	inName, named, err := stampInName(name)
	if err != nil {
		return at, true, err
	}
	var inside stamp
	told := false
	if file != nil {
		inside, told = stampInFile(file)
	}
	s := inName
	switch {
	case inside.err != nil:
		return at, true, fmt.Errorf("%s: %w", name, inside.err)
	case named && !inside.timeReference.IsZero() && inside.local.Sub(inName.local).Abs() <= 2*time.Second:
		return at, true, fmt.Errorf("the name of %s says %s, and its TimeReference %s: it may be a later part of a "+
			"split recording; set start", name, inName, inside.timeReference.Format("15:04:05.999"))
	case named && told:
		if s, err = together(name, inName, inside); err != nil {
			return at, true, err
		}
	case told:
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

// utc is the time by its own offset, or else by the zone.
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

// together is what a file's name and the comment in it say of one beginning: the finer time, with the offset that
// either states. Where one of them states none, they may be whole quarters of an hour apart.
func together(name string, n, c stamp) (stamp, error) {
	if c.byAudioMoth && c.unit == time.Second && n.number >= 0 {
		n.local, n.unit = n.local.Add(time.Duration(n.number)*time.Millisecond), time.Millisecond
	}
	var shift time.Duration // from the name's clock to the comment's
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
