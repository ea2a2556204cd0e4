package stationxml

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// inventory converts the document to an Inventory. Invalid channels are omitted and listed in Problems.
func (d *document) inventory() (*Inventory, error) {
	if len(d.Source) > maxText {
		return nil, malformed("a source of %d bytes, at most %d", len(d.Source), maxText)
	}
	inv := &Inventory{Source: strings.TrimSpace(d.Source)}
	if created, err := timeOf("Created", d.Created); err != nil {
		inv.Problems = append(inv.Problems, err)
	} else {
		inv.Created = boundedTime(created)
	}
	bad := 0
	for _, n := range d.Networks {
		for _, s := range n.Stations {
			for _, c := range s.Channels {
				out, err := c.channel(n.Code, s.Code)
				if err != nil {
					if bad++; bad <= maxProblems {
						inv.Problems = append(inv.Problems,
							fmt.Errorf("%.8q.%.8q.%.8q.%.8q: %w", n.Code, s.Code, c.Location, c.Code, err))
					}
					continue
				}
				inv.Channels = append(inv.Channels, out)
			}
		}
	}
	if bad > maxProblems {
		inv.Problems = append(inv.Problems, malformed("%d more channels cannot be used", bad-maxProblems))
	}
	inv.Problems = append(inv.Problems, inv.sortAndDropOverlaps()...)
	if len(inv.Channels) == 0 && len(inv.Problems) > 0 {
		return nil, errors.Join(inv.Problems[:min(len(inv.Problems), maxFatalProblems)]...)
	}
	return inv, nil
}

// maxProblems bounds the invalid channels that an Inventory lists. If a document has no valid channel at all,
// maxFatalProblems bounds the problems that the returned error lists.
const (
	maxProblems      = 100
	maxFatalProblems = 10
)

func (c *channel) channel(network, station string) (out Channel, err error) {
	if out.ID, err = miniseed.SEED(strings.TrimSpace(network), strings.TrimSpace(station), strings.TrimSpace(c.Location), strings.TrimSpace(c.Code)); err != nil {
		return out, err
	}
	if out.Begin, out.End, err = epoch(c.Begin, c.End); err != nil {
		return out, err
	}
	for _, f := range []struct {
		name string
		from *number
		to   *int64
		unit *big.Rat
		in   string // the unit that the standard prescribes
	}{
		{"Latitude", c.Latitude, &out.LatE7, e7, "DEGREES"},
		{"Longitude", c.Longitude, &out.LonE7, e7, "DEGREES"},
		{"Elevation", c.Elevation, &out.ElevationMm, millimetre, "METERS"},
		{"Depth", c.Depth, &out.DepthMm, millimetre, "METERS"},
	} {
		if f.from == nil {
			return out, malformed("%s is missing", f.name)
		}
		if *f.to, err = f.from.fixed(f.name, f.unit, f.in); err != nil {
			return out, err
		}
	}
	if out.SigmaMm, err = c.sigma(); err != nil {
		return out, err
	}
	if out.Azimuth, err = c.Azimuth.angle("Azimuth"); err != nil {
		return out, err
	}
	if out.Dip, err = c.Dip.angle("Dip"); err != nil {
		return out, err
	}
	if c.Rate != nil {
		if out.Rate, err = float("SampleRate", c.Rate.Text); err != nil {
			return out, err
		}
	}
	if c.Response != nil && c.Response.Sensitivity != nil {
		if out.Sensitivity, err = c.Response.Sensitivity.sensitivity(); err != nil {
			return out, err
		}
	}
	return out, out.check()
}

// fixed returns the number as an integer multiple of `unit`. `in` is the name of the unit that the standard prescribes,
// such as "METERS". It is an error if the XML element declares another unit, or a geodetic datum other than WGS 84.
func (n *number) fixed(name string, unit *big.Rat, in string) (int64, error) {
	if n.Unit != "" && !strings.EqualFold(n.Unit, in) {
		return 0, malformed("%s in %.20q: the standard has %s", name, n.Unit, in)
	}
	if d := strings.NewReplacer(" ", "", "-", "", "_", "").Replace(n.Datum); d != "" && !strings.EqualFold(d, "WGS84") {
		return 0, malformed("%s in datum %.40q: have it converted to WGS 84", name, n.Datum)
	}
	return fixed(name, n.Text, unit)
}

// angle returns the number in microradians, or nil if n is nil.
func (n *number) angle(name string) (*int64, error) {
	if n == nil {
		return nil, nil
	}
	v, err := n.fixed(name, microradian, "DEGREES")
	return &v, err
}

// sigma returns the largest stated error of latitude and longitude, in mm. It uses 111.32 km per degree for both, which
// safely overestimates the error in longitude.
func (c *channel) sigma() (sigma int64, err error) {
	unit := big.NewRat(1, 111_320_000) // one millimetre in degrees
	for _, n := range []*number{c.Latitude, c.Longitude} {
		for _, s := range []string{n.Plus, n.Minus} {
			if s == "" {
				continue
			}
			v, err := fixed("an error of the position", s, unit)
			if err != nil {
				return 0, err
			}
			sigma = max(sigma, v, -v)
		}
	}
	return sigma, nil
}

func (s *sensitivity) sensitivity() (out *Sensitivity, err error) {
	out = &Sensitivity{Input: strings.TrimSpace(s.Input.Name), Output: strings.TrimSpace(s.Output.Name)}
	if out.Value, err = float("InstrumentSensitivity", s.Value.Text); err != nil {
		return nil, err
	}
	out.Frequency, err = float("Frequency", s.Frequency.Text)
	return out, err
}

// document converts the inventory to the XML structure, with networks and stations sorted by their codes.
func (inv *Inventory) document() (*document, error) {
	sorted := Inventory{Source: inv.Source, Channels: slices.Clone(inv.Channels)}
	if len(sorted.Channels) > maxChannels || len(inv.Source) > maxText {
		return nil, fmt.Errorf("%w: StationXML: %d channels, at most %d", treaty.ErrTooLarge, len(sorted.Channels),
			maxChannels)
	}
	for i := range sorted.Channels {
		if err := sorted.Channels[i].check(); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(sorted.sortAndDropOverlaps()...); err != nil {
		return nil, err
	}
	d := &document{Version: "1.2", Source: inv.Source, Created: date(inv.Created)}
	for _, c := range sorted.Channels {
		n := lastOrAppend(&d.Networks, func(n *network) bool { return n.Code == c.ID.Network })
		n.Code = c.ID.Network
		s := lastOrAppend(&n.Stations, func(s *station) bool { return s.Code == c.ID.Station })
		if s.Code == "" {
			s.Code, s.Site.Name = c.ID.Station, c.ID.Station
			s.Latitude.Text, s.Longitude.Text, s.Elevation.Text = text(c.LatE7, e7), text(c.LonE7, e7),
				text(c.ElevationMm, millimetre)
		}
		s.Channels = append(s.Channels, c.document())
	}
	return d, nil
}

// lastOrAppend returns the last element of list if the predicate accepts that element. Otherwise it appends a zero
// element and returns the new element.
func lastOrAppend[T any](list *[]T, is func(*T) bool) *T {
	if n := len(*list); n == 0 || !is(&(*list)[n-1]) {
		var fresh T
		*list = append(*list, fresh)
	}
	return &(*list)[len(*list)-1]
}

func (c Channel) document() channel {
	degrees := func(v *int64) *number {
		if v == nil {
			return nil
		}
		return &number{Text: text(*v, microradian)}
	}
	f := func(v float64) string { return strconv.FormatFloat(v, 'g', -1, 64) }
	out := channel{
		Code: c.ID.Channel(), Location: c.ID.Location, Begin: date(c.Begin), End: date(c.End),
		Latitude: &number{Text: text(c.LatE7, e7)}, Longitude: &number{Text: text(c.LonE7, e7)},
		Elevation: &number{Text: text(c.ElevationMm, millimetre)}, Depth: &number{Text: text(c.DepthMm, millimetre)},
		Azimuth: degrees(c.Azimuth), Dip: degrees(c.Dip), Rate: &number{Text: f(c.Rate)},
	}
	if c.SigmaMm > 0 {
		out.Latitude.Plus = text(c.SigmaMm, big.NewRat(1, 111_320_000))
		out.Latitude.Minus = out.Latitude.Plus
	}
	if s := c.Sensitivity; s != nil {
		out.Response = &response{&sensitivity{
			number{Text: f(s.Value)},
			number{Text: f(s.Frequency)},
			units{s.Input},
			units{s.Output},
		}}
	}
	return out
}
