package waveform

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"

	"truceline/internal/wgs84"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
)

// Config reads the StationXML inventory and returns a Source's configuration, complete except for cfg.Records. A
// relative path is resolved against dir.
//
// The result covers every epoch (period of unchanged metadata) of each channel, so that old data gets the position that
// was valid at its time. `at` is the node's start time. The epochs valid at that time go into cfg.Channels, and come
// first among each sensor's entries in cfg.Arrays.
func (o *Options) Config(dir string, mode treaty.Mode, trust treaty.Trust, at treaty.Time) (cfg Config, err error) {
	path := o.Inventory
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	f, err := os.Open(path)
	if err != nil {
		return cfg, fmt.Errorf("waveform: inventory: %w", err)
	}
	defer f.Close()
	inv, err := stationxml.Decode(f)
	if err != nil {
		return cfg, fmt.Errorf("waveform: inventory %s: %w", path, err)
	}
	b := builder{o, inv, mode, trust, at}
	cfg.Problems = inv.Problems
	cfg.Channels, cfg.Moved = map[miniseed.SourceID]Channel{}, map[miniseed.SourceID][]Channel{}
	var errs []error
	for _, l := range o.Channels {
		all, id, err := b.channel(l)
		if _, twice := cfg.Channels[id]; twice && err == nil {
			err = fmt.Errorf("waveform: channel %s is there twice", id)
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		cfg.Channels[id] = all[0]
		if len(all) > 1 {
			cfg.Moved[id] = all[1:]
		}
	}
	for _, l := range o.Arrays {
		all, err := b.array(l)
		errs, cfg.Arrays = append(errs, err), append(cfg.Arrays, all...)
	}
	return cfg, errors.Join(errs...)
}

// A builder combines the options and the StationXML inventory into Channels and Arrays.
type builder struct {
	*Options
	inv   *stationxml.Inventory
	mode  treaty.Mode
	trust treaty.Trust
	at    treaty.Time
}

// epochs returns the inventory's descriptions of the named channel, one for each epoch (period of unchanged metadata).
// It is an error if there are none.
func (b builder) epochs(name string) (all []stationxml.Channel, id miniseed.SourceID, err error) {
	if id, err = miniseed.ParseSourceID(name); err != nil {
		return nil, id, err
	}
	if all = b.inv.Epochs(id); len(all) > 0 {
		return all, id, nil
	}
	err = fmt.Errorf("waveform: the inventory has no channel %s", id)
	if n := len(b.inv.Problems); n > 0 {
		err = fmt.Errorf("%w; %d of its entries cannot be used, the first: %w", err, n, b.inv.Problems[0])
	}
	return nil, id, err
}

// channel returns a Channel for each distinct epoch (period of unchanged metadata) of the channel that l names. The
// epoch that is valid when the node starts comes first.
func (b builder) channel(l Listen) (out []Channel, id miniseed.SourceID, err error) {
	all, id, err := b.epochs(l.Channel)
	for _, where := range all {
		ch := b.channelInEpoch(l, where)
		if n := len(out); n > 0 && out[n-1].Until == ch.From && out[n-1].same(ch) {
			out[n-1].Until = ch.Until // merge consecutive periods that differ only in metadata that is not used here
			continue
		}
		out = append(out, ch)
	}
	out = currentFirst(out, b.at, func(c Channel) Channel { return c })
	for i := range out {
		out[i].Delays = out[i].delaysAt(out[0].Sensor.Pose)
	}
	return out, id, err
}

// delaysAt returns the channel's corrections to arrival times if its sensor stands at p, and zero corrections
// otherwise. The corrections are valid only for one site.
func (c Channel) delaysAt(p treaty.Pose) Delays {
	if c.Sensor.Pose != p {
		return Delays{}
	}
	return c.Delays
}

// channelInEpoch returns the Channel for the configured sensor l during one epoch (period of unchanged metadata).
// `where` is the inventory's entry for that epoch.
func (b builder) channelInEpoch(l Listen, where stationxml.Channel) Channel {
	k := kinds[l.As]
	return Channel{
		Sensor: picker.Sensor{
			ID: l.Sensor, Modality: k.modality, Mode: b.mode, Trust: b.trust, Phase: k.phase, Class: k.class,
			Pascals:    where.Pascals(),
			Pose:       where.Pose(int64(math.Round(b.GeoidM*1000)), int64(math.Round(b.PoseSigmaM*1000))),
			TimeSource: b.Clock.Source, ClockSigma: b.Clock.Sigma,
		},
		Height: where.Height(), From: where.Begin, Until: where.End,
		Picker: k.picker(where.Rate), Questionable: b.Clock.Questionable, Delays: l.Delays,
	}
}

// same reports whether c and d are equal apart from their periods of validity.
func (c Channel) same(d Channel) bool {
	c.From, c.Until = d.From, d.Until
	return c == d
}

// currentFirst returns a copy of the slice in which the element that is valid at the given time comes first. If no
// element is valid then, the last one comes first.
func currentFirst[T any](all []T, at treaty.Time, channel func(T) Channel) []T {
	for i, x := range all {
		if c := channel(x); c.validAt(at) || i == len(all)-1 {
			return slices.Concat(all[i:i+1], all[:i], all[i+1:])
		}
	}
	return nil
}

// array returns an Array for each period during which the inventory describes all channels of l, and none of those
// descriptions changes.
func (b builder) array(l Listen) (out []Array, err error) {
	var changes []treaty.Time
	for _, name := range l.Channels {
		all, _, err := b.epochs(name)
		if err != nil {
			return nil, err
		}
		for _, c := range all {
			changes = append(changes, c.Begin)
			if c.End != 0 {
				changes = append(changes, c.End)
			}
		}
	}
	slices.Sort(changes)
	changes = slices.Compact(changes)
	var last error
	for i, from := range changes {
		a, err := b.arrayAt(l, from)
		a.From, a.Until = from, 0
		if i+1 < len(changes) {
			a.Until = changes[i+1]
		}
		switch n := len(out); {
		case err != nil && a.validAt(b.at):
			return nil, err
		case err != nil:
			last = err
		case n > 0 && out[n-1].Until == from && out[n-1].same(a.Channel) && slices.Equal(out[n-1].Elements, a.Elements):
			out[n-1].Until = a.Until
		default:
			out = append(out, a)
		}
	}
	if len(out) == 0 {
		return nil, last
	}
	out = currentFirst(out, b.at, func(a Array) Channel { return a.Channel })
	for i := range out {
		out[i].Delays = out[i].delaysAt(out[0].Sensor.Pose)
	}
	return out, nil
}

// arrayAt returns the array's geometry at the given time.
func (b builder) arrayAt(l Listen, at treaty.Time) (a Array, err error) {
	var origin stationxml.Channel
	for i, name := range l.Channels {
		id, err := miniseed.ParseSourceID(name)
		if err != nil {
			return a, err
		}
		where, ok := b.inv.Find(id, at)
		if !ok {
			return a, fmt.Errorf("waveform: array %q: the inventory has no channel %s at %s", l.Sensor, id, at)
		}
		if i == 0 {
			a.Channel, origin = b.channelInEpoch(l, where), where
		} else if where.Rate != origin.Rate {
			return a, fmt.Errorf("waveform: array %q: %s has %v Hz, its first element %v", l.Sensor, id, where.Rate,
				origin.Rate)
		}
		a.Elements = append(a.Elements, Element{id, eastNorth(origin, where)})
	}
	return a, nil
}

// eastNorth returns the offset from one channel's sensor to another's, in metres east and north. It treats the ground
// as flat, with the scale of the WGS-84 ellipsoid at the first sensor. The approximation suits arrays, which span a few
// kilometres at most.
func eastNorth(from, to stationxml.Channel) picker.Element {
	lat := float64(from.LatE7) / 1e7 * math.Pi / 180
	s := 1 - wgs84.Ecc2*math.Sin(lat)*math.Sin(lat)
	radian := math.Pi / 180 / 1e7
	return picker.Element{
		East:  float64(to.LonE7-from.LonE7) * radian * wgs84.Axis / math.Sqrt(s) * math.Cos(lat),
		North: float64(to.LatE7-from.LatE7) * radian * wgs84.Axis * (1 - wgs84.Ecc2) / (s * math.Sqrt(s)),
	}
}
