package stationxml

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// Inventory is the channels of one document, by source identifier and then by time.
type Inventory struct {
	// Source is who made the document, Created when, 0 where it does not say.
	Source   string
	Created  treaty.Time
	Channels []Channel
	// Problems are the channels, or epochs of them, that the document has and this has not, and why.
	Problems []error
}

// Channel is one epoch of a channel.
type Channel struct {
	ID miniseed.SourceID
	// Begin and End are when this is valid; an End of 0 is open.
	Begin, End treaty.Time
	// LatE7 and LonE7 are in 1e-7 degree (WGS-84), ElevationMm is that of the sensor itself above sea level, and
	// DepthMm how much higher the ground is above it.
	LatE7, LonE7, ElevationMm, DepthMm int64
	// SigmaMm is the uncertainty of the horizontal position, the larger of the errors that are given; 0 where none is.
	SigmaMm int64
	// Azimuth is clockwise from north and Dip downwards from the horizon, in microradians, where they are given.
	Azimuth, Dip *int64
	// Rate is samples per second, 0 for channels that are not series in time.
	Rate float64
	// Sensitivity is nil where none is given.
	Sensitivity *Sensitivity
}

// Sensitivity says that one Input is Value Outputs at Frequency.
type Sensitivity struct {
	Value, Frequency float64 // Hz
	Input, Output    string  // such as "m/s", "Pa" and "count"
}

const (
	maxChannels = 100_000
	maxText     = 1024
)

// Find is the epoch of a channel at a time.
func (inv *Inventory) Find(id miniseed.SourceID, at treaty.Time) (Channel, bool) {
	for _, c := range inv.Epochs(id) {
		if at >= c.Begin && (c.End == 0 || at < c.End) {
			return c, true
		}
	}
	return Channel{}, false
}

// Epochs are those of one channel, by time.
func (inv *Inventory) Epochs(id miniseed.SourceID) []Channel {
	first, _ := slices.BinarySearchFunc(inv.Channels, id, func(c Channel, id miniseed.SourceID) int {
		return compareID(c.ID, id)
	})
	n := first
	for n < len(inv.Channels) && inv.Channels[n].ID == id {
		n++
	}
	return inv.Channels[first:n:n]
}

// Pose is where the sensor stands, given the height of sea level above the ellipsoid there (the geoid's undulation). A
// position without an error gets sigma, the caller's judgement.
func (c Channel) Pose(undulationMm, sigmaMm int64) treaty.Pose {
	if c.SigmaMm > 0 {
		sigmaMm = c.SigmaMm
	}
	return treaty.Pose{
		Position: treaty.Position{LatE7: c.LatE7, LonE7: c.LonE7, HAEmm: c.ElevationMm + undulationMm},
		SigmaMm:  sigmaMm,
	}
}

// Height is what the inventory says of it, as Pose converts it.
func (c Channel) Height() treaty.Original {
	return treaty.Original{Field: "hae_m", Value: fmt.Sprintf("%v m", float64(c.ElevationMm)/1000), Datum: "MSL"}
}

// Pascals is the sound pressure of one count, for channels whose sensitivity is from Pa to counts; else 0.
func (c Channel) Pascals() float64 {
	s := c.Sensitivity
	if s == nil || !strings.EqualFold(s.Input, "Pa") || !strings.HasPrefix(strings.ToLower(s.Output), "count") {
		return 0
	}
	return 1 / math.Abs(s.Value)
}

// check bounds one channel.
func (c *Channel) check() error {
	bad := func(format string, args ...any) error {
		return fmt.Errorf("%w: StationXML: channel %s: %s", treaty.ErrMalformed, c.ID, fmt.Sprintf(format, args...))
	}
	if err := c.ID.Check(); err != nil {
		return err
	}
	if c.ID.Network == "" || c.ID.Station == "" || c.ID.Channel() == "" {
		return bad("it needs a network, a station and a channel code of three")
	}
	if c.Begin < 0 || c.End < 0 || c.End != 0 && c.End <= c.Begin {
		return bad("it is valid from %s to %s", c.Begin, c.End)
	}
	// 12 km are deeper than any hole; the position itself is judged as it would stand in a detection.
	if c.DepthMm < -1e6 || c.DepthMm > 12e6 || c.ElevationMm < -12e6 || c.ElevationMm > 10e6 || c.SigmaMm < 0 ||
		c.SigmaMm > 1e9 {
		return bad("elevation %d mm, depth %d mm or error %d mm is not a sensor's", c.ElevationMm, c.DepthMm, c.SigmaMm)
	}
	if err := (treaty.Position{LatE7: c.LatE7, LonE7: c.LonE7}).Check(); err != nil {
		return bad("%v", err)
	}
	if a := c.Azimuth; a != nil && (*a < 0 || *a > 6_283_186) {
		return bad("azimuth %d microradians", *a)
	}
	if d := c.Dip; d != nil && (*d < -1_570_797 || *d > 1_570_797) {
		return bad("dip %d microradians", *d)
	}
	if !(c.Rate >= 0 && c.Rate <= 1e6) {
		return bad("%v samples a second", c.Rate)
	}
	if s := c.Sensitivity; s != nil {
		if !(math.Abs(s.Value) <= math.MaxFloat64) || s.Value == 0 || !(math.Abs(s.Frequency) <= 1e9) ||
			len(s.Input) > maxText || len(s.Output) > maxText {
			return bad("sensitivity %+v", *s)
		}
	}
	return nil
}

// order sorts the channels and takes out the epochs that overlap: where the sensor stood then, nobody can say. Those
// are its errors.
func (inv *Inventory) order() (errs []error) {
	slices.SortStableFunc(inv.Channels, func(a, b Channel) int {
		return cmp.Or(compareID(a.ID, b.ID), cmp.Compare(a.Begin, b.Begin))
	})
	overlaps := make([]bool, len(inv.Channels))
	last := 0 // which of those before ends last
	for i := 1; i < len(inv.Channels); i++ {
		a, b := &inv.Channels[last], &inv.Channels[i]
		if a.ID == b.ID && (a.End == 0 || a.End > b.Begin) {
			overlaps[last], overlaps[i] = true, true
			errs = append(errs, fmt.Errorf("%w: StationXML: two epochs of %s overlap: one ends at %s, the next begins at %s", treaty.ErrMalformed, a.ID, a.End, b.Begin))
			if a.End == 0 || b.End != 0 && b.End <= a.End {
				continue
			}
		}
		last = i
	}
	if len(errs) > 0 {
		i := -1
		inv.Channels = slices.DeleteFunc(inv.Channels, func(Channel) bool { i++; return overlaps[i] })
	}
	return errs
}

// compareID orders identifiers as their texts are, without writing those: a large inventory is compared millions of
// times.
func compareID(a, b miniseed.SourceID) int {
	text := func(a, b string) int { return strings.Compare(a+"_", b+"_") }
	return cmp.Or(text(a.Network, b.Network), text(a.Station, b.Station), text(a.Location, b.Location),
		text(a.Band, b.Band), text(a.Source, b.Source), strings.Compare(a.Subsource, b.Subsource))
}
