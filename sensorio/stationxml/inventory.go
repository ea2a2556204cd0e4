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

// An Inventory holds the channels of one document, sorted by source identifier and then by time.
type Inventory struct {
	// Source is the document's author. Created is its creation time, or 0 if that is not stated.
	Source   string
	Created  treaty.Time
	Channels []Channel
	// Problems has an error for each of the document's channel entries that was omitted as invalid.
	Problems []error
}

// A Channel describes one channel of a station during one epoch: a period in which the channel's position and other
// metadata do not change.
type Channel struct {
	ID miniseed.SourceID
	// Begin and End bound the period in which this description is valid. An End of 0 means that the period is
	// open-ended.
	Begin, End treaty.Time
	// LatE7 and LonE7 are in 1e-7 degree (WGS-84). ElevationMm is the sensor's own height above sea level, and DepthMm
	// its depth below the ground.
	LatE7, LonE7, ElevationMm, DepthMm int64
	// SigmaMm is the largest stated error of the horizontal position, or 0 if none is stated.
	SigmaMm int64
	// Azimuth is clockwise from north, and Dip downwards from the horizontal, in microradians. Each is nil if not
	// stated.
	Azimuth, Dip *int64
	// Rate is the number of samples per second, or 0 if the channel is not a time series.
	Rate float64
	// Sensitivity is nil where none is given.
	Sensitivity *Sensitivity
}

// A Sensitivity is a channel's gain. Value is the gain, in output units per input unit, as measured at Frequency. Input
// and Output name those units.
type Sensitivity struct {
	Value, Frequency float64 // Frequency is in Hz
	Input, Output    string  // such as "m/s", "Pa" and "count"
}

const (
	maxChannels = 100_000
	maxText     = 1024
)

// Find returns the description of a channel that is valid at the given time, and reports whether there is one.
func (inv *Inventory) Find(id miniseed.SourceID, at treaty.Time) (Channel, bool) {
	for _, c := range inv.Epochs(id) {
		if at >= c.Begin && (c.End == 0 || at < c.End) {
			return c, true
		}
	}
	return Channel{}, false
}

// Epochs returns all descriptions of a channel, one for each period of unchanged metadata, sorted by time.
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

// Pose returns the sensor's position. undulationMm is the height of sea level (the geoid) above the WGS 84 ellipsoid at
// the sensor. sigmaMm is the default for a position without a stated error.
func (c Channel) Pose(undulationMm, sigmaMm int64) treaty.Pose {
	if c.SigmaMm > 0 {
		sigmaMm = c.SigmaMm
	}
	return treaty.Pose{
		Position: treaty.Position{LatE7: c.LatE7, LonE7: c.LonE7, HAEmm: c.ElevationMm + undulationMm},
		SigmaMm:  sigmaMm,
	}
}

// Height returns the elevation above sea level as the document states it. Pose converts that value to a height above
// the ellipsoid, and a detection keeps this original for audits.
func (c Channel) Height() treaty.Original {
	return treaty.Original{Field: "hae_m", Value: fmt.Sprintf("%v m", float64(c.ElevationMm)/1000), Datum: "MSL"}
}

// Pascals returns the sound pressure, in pascals, that one count (one step of the digitiser's output) stands for. It
// returns 0 unless the channel's sensitivity is in counts per pascal.
func (c Channel) Pascals() float64 {
	s := c.Sensitivity
	if s == nil || !strings.EqualFold(s.Input, "Pa") || !strings.HasPrefix(strings.ToLower(s.Output), "count") {
		return 0
	}
	return 1 / math.Abs(s.Value)
}

// check returns an error unless the channel's codes and numbers are valid.
func (c *Channel) check() error {
	bad := func(format string, args ...any) error {
		return fmt.Errorf("%w: StationXML: channel %s: %s", treaty.ErrMalformed, c.ID, fmt.Sprintf(format, args...))
	}
	if err := c.ID.Check(); err != nil {
		return err
	}
	if c.ID.Network == "" || c.ID.Station == "" || c.ID.Channel() == "" {
		return bad("it needs a network, a station and a channel code of three characters")
	}
	if c.Begin < 0 || c.End < 0 || c.End != 0 && c.End <= c.Begin {
		return bad("it is valid from %s to %s", c.Begin, c.End)
	}
	// No borehole is deeper than 12 km. Latitude and longitude get the same check as in a detection.
	if c.DepthMm < -1e6 || c.DepthMm > 12e6 || c.ElevationMm < -12e6 || c.ElevationMm > 10e6 || c.SigmaMm < 0 ||
		c.SigmaMm > 1e9 {
		return bad("elevation %d mm, depth %d mm or error %d mm is not a sensor's: correct the inventory",
			c.ElevationMm, c.DepthMm, c.SigmaMm)
	}
	if err := (treaty.Position{LatE7: c.LatE7, LonE7: c.LonE7}).Check(); err != nil {
		return bad("%v", err)
	}
	if a := c.Azimuth; a != nil && (*a < 0 || *a > 6_283_186) {
		return bad("azimuth %d microradians is out of range", *a)
	}
	if d := c.Dip; d != nil && (*d < -1_570_797 || *d > 1_570_797) {
		return bad("dip %d microradians is out of range", *d)
	}
	if !(c.Rate >= 0 && c.Rate <= 1e6) {
		return bad("%v samples a second is out of range", c.Rate)
	}
	if s := c.Sensitivity; s != nil {
		if !(math.Abs(s.Value) <= math.MaxFloat64) || s.Value == 0 || !(math.Abs(s.Frequency) <= 1e9) ||
			len(s.Input) > maxText || len(s.Output) > maxText {
			return bad("invalid sensitivity %+v", *s)
		}
	}
	return nil
}

// sortAndDropOverlaps sorts the channels. If two descriptions of the same channel cover overlapping periods, it removes
// both, because the sensor's position is then ambiguous. It returns an error for each overlap.
func (inv *Inventory) sortAndDropOverlaps() (errs []error) {
	slices.SortStableFunc(inv.Channels, func(a, b Channel) int {
		return cmp.Or(compareID(a.ID, b.ID), cmp.Compare(a.Begin, b.Begin))
	})
	overlaps := make([]bool, len(inv.Channels))
	last := 0 // the index of the entry whose period ends last, among the current channel's entries so far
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

// compareID orders identifiers like their String forms, without building those strings: sorting a large inventory takes
// millions of comparisons.
func compareID(a, b miniseed.SourceID) int {
	text := func(a, b string) int { return strings.Compare(a+"_", b+"_") }
	return cmp.Or(text(a.Network, b.Network), text(a.Station, b.Station), text(a.Location, b.Location),
		text(a.Band, b.Band), text(a.Source, b.Source), strings.Compare(a.Subsource, b.Subsource))
}
