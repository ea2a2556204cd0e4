package sensor

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/attribution"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/sensorio/blast"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/sources"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

func delayCommand() *ucli.Command {
	return &ucli.Command{
		Name: "delay", Usage: "measure seismic stations' delays from known blasts",
		ArgsUsage: "FOLDER RECORDING...", Action: interruptible(sensorDelay),
		Before: command.Args(2, -1, "the node's folder, and recordings of its stations"),
		Description: "FOLDER is the node's folder. The command takes the stations from its node.yaml and the wave " +
			"speeds from its accord. The recordings are miniSEED or SAC, from 30 s before the blast to " +
			"two minutes after it. The command prints each station's entry for node.yaml. Use blasts " +
			"near the part of the line that matters.",
		Flags: []ucli.Flag{
			&ucli.GenericFlag{
				Name: "blast", Value: new(knownBlasts),
				Usage: "the time of the first charge, with fractions of a second, and the place; may be repeated " +
					"(`TIME,LAT,LON`)",
			},
			term.JSONFlag(),
		},
	}
}

// knownBlast is a calibration blast whose time and position the operator gives with --blast.
type knownBlast struct {
	at    treaty.Time
	sigma time.Duration
	place treaty.Position
}

type knownBlasts []knownBlast

// String returns "", so that the help shows no default.
func (k *knownBlasts) String() string { return "" }

// Set parses TIME,LAT,LON and adds the blast. The time's uncertainty is half a unit of its last digit.
func (k *knownBlasts) Set(text string) error {
	when, where, _ := strings.Cut(text, ",")
	var lat, lon float64
	n, err := fmt.Sscanf(where, "%g,%g", &lat, &lon)
	if err != nil || n != 2 || !(math.Abs(lat) <= 90 && math.Abs(lon) <= 180) {
		return fmt.Errorf("%q: write TIME,LAT,LON, such as 2026-06-24T10:00:03.12Z,48.0123,37.7654", text)
	}
	t, err := time.Parse(time.RFC3339, when)
	if err != nil {
		return fmt.Errorf("%q is not a time with its zone: write 2026-06-24T10:00:03.12Z, or +03:00 for Z", when)
	}
	_, fraction, _ := strings.Cut(when, ".")
	digits := len(fraction) - len(strings.TrimLeft(fraction, "0123456789"))
	if digits == 0 {
		return fmt.Errorf("%s is given in whole seconds, but delays are tenths of a second: "+
			"give the time of the first detonation to 0.01 s", when)
	}
	at := treaty.TimeOf(t)
	if slices.ContainsFunc(*k, func(b knownBlast) bool { return b.at == at }) {
		return fmt.Errorf("the blast of %s is given twice", when)
	}
	*k = append(*k, knownBlast{
		at, time.Duration(math.Ceil(0.5e9 / math.Pow10(digits))),
		treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))},
	})
	return nil
}

// configuredStation is a seismic station with its entry in node.yaml.
type configuredStation struct {
	source string
	entry  waveform.Listen
	*blast.Station
}

func sensorDelay(c *ucli.Context) error {
	blasts := *c.Generic("blast").(*knownBlasts)
	if len(blasts) == 0 {
		return exit.Usagef("%s: give the blast's time and place with --blast", term.Path(c))
	}
	file, is := configuration(c.Args().First())
	if !is {
		return exit.Usagef("%s is not a node's folder: there is no %s in it", c.Args().First(), nodedir.NodeFile)
	}
	rock, stations, err := pickOnsets(c, file, c.Args().Tail())
	if err != nil {
		return exit.BadInput(err)
	}
	var views []*delayView
	for _, s := range stations {
		if s.Recorded() {
			views = append(views, s.delays(rock, blasts))
		}
	}
	missing := slices.ContainsFunc(views, func(v *delayView) bool { return v.P == nil })
	return command.PrintCheck(c, views, !missing, func() { printDelays(c, views) })
}

// pickOnsets finds the onsets (arrival times) of waves at a node's seismic stations in recordings, in the same way as
// the node.
func pickOnsets(
	c *ucli.Context, file string, recordings []string,
) (rock blast.Rock, out []configuredStation, err error) {
	dir := filepath.Dir(file)
	b, err := term.ReadFile(file, nodefile.MaxSize)
	if err != nil {
		return rock, nil, err
	}
	f, err := nodefile.Parse(b)
	if err != nil {
		return rock, nil, fmt.Errorf("%s:\n%w", file, err)
	}
	net, _, err := nodedir.Founding(dir, f)
	if err != nil {
		return rock, nil, err
	}
	var all []*blast.Recordings
	for i := range f.Sources {
		o, err := sources.Builtin().Waveforms(&f.Sources[i])
		if err != nil || o == nil {
			continue // not a waveform source; Parse has rejected invalid ones
		}
		cfg, err := o.Config(dir, treaty.ModeTest, treaty.TrustManual, treaty.TimeOf(time.Now()))
		if err != nil {
			return rock, nil, fmt.Errorf("source %s: %w", f.Sources[i].ID, err)
		}
		r := blast.New(cfg)
		for _, l := range slices.Concat(o.Channels, o.Arrays) {
			id, err := miniseed.ParseSourceID(pickedChannel(l))
			if s := r.Stations[id]; err == nil && s != nil {
				out = append(out, configuredStation{f.Sources[i].ID, l, s})
			}
		}
		if len(r.Stations) > 0 {
			all = append(all, r)
		}
	}
	if len(out) == 0 {
		return rock, nil, fmt.Errorf("%s has no source that listens to seismic stations: truceline sensor sources "+
			"shows one, with format waveform", file)
	}
	for _, name := range recordings {
		if err := addRecording(c, name, all); err != nil {
			return rock, nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if !slices.ContainsFunc(out, func(l configuredStation) bool { return l.Recorded() }) {
		return rock, nil, fmt.Errorf("the recordings match no seismic station in %s: they contain %s",
			file, strings.Join(all[0].OtherNames(), ", "))
	}
	return blast.RockOf(net.Accord.Policy), out, nil
}

// pickedChannel returns the seismic channel in which the arrival times of waves are measured, according to a station's
// entry in node.yaml.
func pickedChannel(l waveform.Listen) string {
	if len(l.Channels) > 0 {
		return l.Channels[0]
	}
	return l.Channel
}

func addRecording(c *ucli.Context, name string, all []*blast.Recordings) error {
	for _, r := range all {
		in, err := os.Open(name)
		if err != nil {
			return errors.Unwrap(err)
		}
		err = r.Add(c.Context, in)
		if err := errors.Join(err, in.Close()); err != nil {
			return err
		}
	}
	return nil
}

// delays measures how much later than predicted the seismic P and S waves reached the station. It returns the delays
// for each blast, and their means.
func (l *configuredStation) delays(rock blast.Rock, blasts []knownBlast) *delayView {
	v := &delayView{Source: l.source, Sensor: l.entry.Sensor, Channel: pickedChannel(l.entry)}
	var p, s []waveform.Delay
	for _, b := range blasts {
		b.place.HAEmm = l.Sensor.Pose.Position.HAEmm
		e, n, u := attribution.Offset(l.Sensor.Pose.Position, b.place)
		far := math.Sqrt(e*e + n*n + u*u)
		found, err := l.Delays(rock, blast.Blast{Time: b.at, Sigma: b.sigma, FarM: far})
		one := blastView{Time: b.at, DistanceM: math.Round(far), P: delayOf(found.P), S: delayOf(found.S)}
		if err != nil {
			one.Problem = err.Error()
		}
		if one.P != nil {
			p = append(p, found.P)
		}
		if one.S != nil {
			s = append(s, found.S)
		}
		v.Blasts = append(v.Blasts, one)
	}
	v.P, v.S = meanOf(p), meanOf(s)
	if v.P != nil {
		v.Entry = entryOf(l.entry, v)
	}
	return v
}
