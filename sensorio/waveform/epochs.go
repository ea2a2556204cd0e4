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

// Config reads the inventory, from dir where its path is relative, and is what a Source needs but its records. Each
// record is placed where its channel stood when it was made. at is the node's start: Channels, and the first Array of
// each sensor, are those of then.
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

// builder makes channels of options and an inventory.
type builder struct {
	*Options
	inv   *stationxml.Inventory
	mode  treaty.Mode
	trust treaty.Trust
	at    treaty.Time
}

// epochs are those of a channel that the inventory has.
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

// channel is a channel at all places where it stood, that of the node's start first.
func (b builder) channel(l Listen) (out []Channel, id miniseed.SourceID, err error) {
	all, id, err := b.epochs(l.Channel)
	for _, where := range all {
		ch := b.heard(l, where)
		if n := len(out); n > 0 && out[n-1].Until == ch.From && out[n-1].same(ch) {
			out[n-1].Until = ch.Until // something else has changed
			continue
		}
		out = append(out, ch)
	}
	out = present(out, b.at, func(c Channel) Channel { return c })
	for i := range out {
		out[i].Delays = out[i].delaysAt(out[0].Sensor.Pose)
	}
	return out, id, err
}

// delaysAt are a station's delays if it stood at a place: elsewhere it had others.
func (c Channel) delaysAt(p treaty.Pose) Delays {
	if c.Sensor.Pose != p {
		return Delays{}
	}
	return c.Delays
}

// heard is how a channel is heard in one epoch.
func (b builder) heard(l Listen, where stationxml.Channel) Channel {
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

// same reports whether nothing but the times differs.
func (c Channel) same(d Channel) bool {
	c.From, c.Until = d.From, d.Until
	return c == d
}

// present puts what holds at a time first, or else what held last.
func present[T any](all []T, at treaty.Time, channel func(T) Channel) []T {
	for i, x := range all {
		if c := channel(x); c.holds(at) || i == len(all)-1 {
			return slices.Concat(all[i:i+1], all[:i], all[i+1:])
		}
	}
	return nil
}

// array is an array in all shapes that it had: one for each time in which no element was moved, and all stood.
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
		a, err := b.shape(l, from)
		a.From, a.Until = from, 0
		if i+1 < len(changes) {
			a.Until = changes[i+1]
		}
		switch n := len(out); {
		case err != nil && a.holds(b.at):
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
	out = present(out, b.at, func(a Array) Channel { return a.Channel })
	for i := range out {
		out[i].Delays = out[i].delaysAt(out[0].Sensor.Pose)
	}
	return out, nil
}

// shape is an array at a time.
func (b builder) shape(l Listen, at treaty.Time) (a Array, err error) {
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
			a.Channel, origin = b.heard(l, where), where
		} else if where.Rate != origin.Rate {
			return a, fmt.Errorf("waveform: array %q: %s has %v Hz, its first element %v", l.Sensor, id, where.Rate,
				origin.Rate)
		}
		a.Elements = append(a.Elements, Element{id, local(origin, where)})
	}
	return a, nil
}

// local is where a channel stands from another, in metres along the ellipsoid's radii of curvature (WGS-84): right to a
// millimetre in a kilometre, and arrays are not larger than some.
func local(from, to stationxml.Channel) picker.Element {
	lat := float64(from.LatE7) / 1e7 * math.Pi / 180
	s := 1 - wgs84.Ecc2*math.Sin(lat)*math.Sin(lat)
	radian := math.Pi / 180 / 1e7
	return picker.Element{
		East:  float64(to.LonE7-from.LonE7) * radian * wgs84.Axis / math.Sqrt(s) * math.Cos(lat),
		North: float64(to.LatE7-from.LatE7) * radian * wgs84.Axis * (1 - wgs84.Ecc2) / (s * math.Sqrt(s)),
	}
}
