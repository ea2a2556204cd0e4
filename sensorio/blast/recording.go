package blast

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/sac"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// A Station is a seismic channel, or the first element of an array, with the onsets picked from its recordings.
type Station struct {
	waveform.Channel
	Onsets   []Onset            // sorted by time
	recorded bool               // some recording contains this channel
	spans    []span             // gapless periods recorded at the station's present position
	epochs   []waveform.Channel // the channel's settings for each period in which the station stood where it is now
}

type span struct{ from, to treaty.Time }

const (
	// maxRangeM is the distance beyond which nodes do not use a station's detection to locate an explosion.
	maxRangeM = 250_000
	// warmUp is the length of recording that a picker needs before it can find onsets.
	warmUp = 5 * time.Second
)

// atPresentPosition reports whether the station already stood at its present position at the given time.
func (s *Station) atPresentPosition(at treaty.Time) bool {
	return slices.ContainsFunc(s.epochs, func(c waveform.Channel) bool {
		return at >= c.From && (c.Until == 0 || at < c.Until)
	})
}

// Delays returns how much later than predicted the waves of one blast reached the station, as Rock.Delays does. It
// first checks that the blast is in range, and that a recording without gaps covers it.
func (s *Station) Delays(r Rock, b Blast) (waveform.Delays, error) {
	if b.FarM > maxRangeM {
		return waveform.Delays{}, fmt.Errorf("the blast was %.0f km off, but the range is at most %d km: "+
			"are latitude and longitude swapped?", b.FarM/1000, maxRangeM/1000)
	}
	p, end := b.travelTime(r.P), b.travelTime(r.S)
	from, to := b.Time.Add(p-tolerance(p)-warmUp), b.Time.Add(end+tolerance(end)+time.Second)
	if !slices.ContainsFunc(s.spans, func(r span) bool { return r.from <= from && r.to >= to }) {
		return waveform.Delays{}, fmt.Errorf("there is no gapless recording from %s to %s, "+
			"when the blast's waves arrived, at the station's present position", clock(from), clock(to))
	}
	return r.Delays(b, s.Onsets)
}

// Recorded reports whether any recording contains the station's channel.
func (s *Station) Recorded() bool { return s.recorded }

// Recordings collects onsets from waveform files, with the same picker that a node uses.
type Recordings struct {
	Stations map[miniseed.SourceID]*Station
	// Others holds the names of recorded channels that belong to no configured station.
	Others map[string]bool
	cfg    waveform.Config
}

// New returns an empty Recordings for the seismic channels of cfg, at the positions where their stations stand now. It
// ignores any corrections of arrival times (delays) that cfg already has.
func New(cfg waveform.Config) *Recordings {
	r := &Recordings{Stations: map[miniseed.SourceID]*Station{}, Others: map[string]bool{}}
	r.cfg.Channels, r.cfg.Moved = map[miniseed.SourceID]waveform.Channel{}, map[miniseed.SourceID][]waveform.Channel{}
	add := func(id miniseed.SourceID, ch waveform.Channel) {
		if ch.Sensor.Modality != treaty.ModalitySeismic {
			return
		}
		if r.Stations[id] == nil {
			r.Stations[id] = &Station{Channel: ch}
		}
		st := r.Stations[id]
		if st.Sensor.Pose != ch.Sensor.Pose {
			return
		}
		ch.Delays, ch.Sensor.HearsM = waveform.Delays{}, 0
		// Name the sensor after its channel, so that the onsets of a seismometer's components are kept apart.
		ch.Sensor.ID = treaty.SensorID(id.String())
		if len(st.epochs) == 0 {
			r.cfg.Channels[id] = ch
		} else {
			r.cfg.Moved[id] = append(r.cfg.Moved[id], ch)
		}
		st.epochs = append(st.epochs, ch)
	}
	for id, ch := range cfg.Channels {
		add(id, ch)
		for _, then := range cfg.Moved[id] {
			add(id, then)
		}
	}
	for _, a := range cfg.Arrays {
		add(a.Elements[0].ID, a.Channel)
	}
	return r
}

// ErrFormat means that a file is neither miniSEED nor SAC.
var ErrFormat = errors.New("it is neither miniSEED nor SAC")

// maxSAC bounds a SAC file, which is read into memory whole. It allows four days at 200 Hz.
const maxSAC = 256 << 20

// Add picks the onsets in a miniSEED or SAC file, and adds them to their stations.
func (r *Recordings) Add(ctx context.Context, in io.Reader) error {
	head := make([]byte, 4096)
	n, err := io.ReadFull(in, head)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, io.EOF) {
		return err
	}
	head = head[:n]
	in = io.MultiReader(bytes.NewReader(head), in)
	switch {
	case sac.Begins(head):
		b, err := io.ReadAll(io.LimitReader(in, maxSAC+1))
		if err == nil && len(b) > maxSAC {
			err = fmt.Errorf("%w: over %d MiB: cut out the minutes around the blast", treaty.ErrTooLarge, maxSAC>>20)
		}
		if err != nil {
			return err
		}
		if in, err = sacToMiniSEED(b); err != nil {
			return err
		}
	case !miniseed.Begins(head):
		return ErrFormat
	}
	return r.pickOnsets(ctx, &file{in: miniseed.NewReader(in), r: r})
}

// sacToMiniSEED converts a SAC trace to miniSEED, the format that a node's picker reads.
func sacToMiniSEED(b []byte) (io.Reader, error) {
	t, err := sac.Decode(b)
	if err != nil {
		return nil, err
	}
	h := miniseed.Header{
		Version: 3, Source: t.Channel, Start: t.Start, Rate: t.Rate, Encoding: miniseed.Float32,
		TimingQuality: miniseed.NoQuality,
	}
	var out []byte
	for done := 0; done < len(t.Samples); {
		var n int
		if out, n, err = miniseed.Append3(out, h, miniseed.Samples{Floats: t.Samples[done:]}, 4096); err != nil {
			return nil, err
		}
		done += n
		h.Start = t.Start.Add(time.Duration(float64(done) / t.Rate * 1e9))
	}
	return bytes.NewReader(out), nil
}

// minOnsetSpacing is the interval within which two onsets count as duplicates. Distinct onsets are further apart,
// because the picker waits one second before it triggers again.
const minOnsetSpacing = time.Second / 2

// pickOnsets finds the onsets in f, and adds them to their stations. It removes the duplicate onsets that arise when
// files repeat the same miniSEED records.
func (r *Recordings) pickOnsets(ctx context.Context, f *file) error {
	cfg := r.cfg
	cfg.Records = f
	if len(cfg.Channels) == 0 {
		return errors.New("no seismic channels are configured")
	}
	s, err := waveform.New(cfg)
	if err == nil {
		err = s.Connect(ctx)
	}
	if err != nil {
		return err
	}
	for {
		raw, ack, err := s.Read(ctx)
		if errors.Is(err, sensorio.ErrEnd) {
			break
		}
		if err == nil && ack != nil {
			err = ack(ctx, nil)
		}
		if err != nil {
			return err
		}
		ds, err := waveform.Decoder{}.Decode(raw)
		if err != nil || ds[0].Arrival == nil {
			continue // not an onset, but a report of missing samples or of an unknown channel
		}
		id, err := miniseed.ParseSourceID(string(ds[0].Sensor))
		if err != nil {
			return err
		}
		st := r.Stations[id]
		st.Onsets = append(st.Onsets, Onset{ds[0].Time.Value, time.Duration(ds[0].Time.SigmaNs)})
	}
	for _, st := range r.Stations {
		slices.SortFunc(st.Onsets, func(a, b Onset) int { return int(a.Time - b.Time) })
		st.Onsets = slices.CompactFunc(st.Onsets, func(a, b Onset) bool {
			return a.Time.Sub(b.Time).Abs() < minOnsetSpacing
		})
	}
	return nil
}

// file is a sensorio.Source of miniSEED records that also notes which channels and periods they cover.
type file struct {
	in *miniseed.Reader
	r  *Recordings
}

func (f *file) Connect(context.Context) error { return nil }
func (f *file) Close() error                  { return nil }

func (f *file) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	for ctx.Err() == nil {
		rec, err := f.in.Next()
		if errors.Is(err, io.EOF) {
			return sensorio.Raw{}, nil, sensorio.ErrEnd
		}
		if _, one := errors.AsType[*miniseed.RecordError](err); err != nil && !one {
			return sensorio.Raw{}, nil, err
		}
		if err != nil || rec.Encoding == miniseed.Text {
			continue
		}
		st := f.r.Stations[rec.Source]
		if st == nil {
			f.r.Others[rec.Source.String()] = true
			continue
		}
		if st.recorded = true; !st.atPresentPosition(rec.Start) {
			continue
		}
		if n := len(st.spans); n > 0 && rec.Start.Sub(st.spans[n-1].to).Abs() < time.Duration(1e9/rec.Rate) {
			st.spans[n-1].to = rec.Next()
		} else {
			st.spans = append(st.spans, span{rec.Start, rec.Next()})
		}
		return sensorio.Raw{Bytes: bytes.Clone(rec.Bytes())}, nil, nil
	}
	return sensorio.Raw{}, nil, ctx.Err()
}

// OtherNames returns the sorted names of the recorded channels that belong to no configured station.
func (r *Recordings) OtherNames() []string { return slices.Sorted(maps.Keys(r.Others)) }
