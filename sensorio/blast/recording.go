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

// Station is a seismic channel, or an array's first one, and what a node would find in its recordings.
type Station struct {
	waveform.Channel
	Onsets []Onset            // by time
	came   bool               // any recording has
	spans  []span             // of those that were made where it stands now
	epochs []waveform.Channel // in which it stood there
}

type span struct{ from, to treaty.Time }

const (
	// farthest is from where attribution takes no station's word on an explosion, metres.
	farthest = 250_000
	// warm is how much of a recording a picker needs before it finds onsets.
	warm = 5 * time.Second
)

// stood reports whether the station stood at a time where it does now.
func (s *Station) stood(at treaty.Time) bool {
	return slices.ContainsFunc(s.epochs, func(c waveform.Channel) bool {
		return at >= c.From && (c.Until == 0 || at < c.Until)
	})
}

// Delays are those of the station by one blast, as far as they could be found: Rock.Delays has the rest.
func (s *Station) Delays(r Rock, b Blast) (waveform.Delays, error) {
	if b.FarM > farthest {
		return waveform.Delays{}, fmt.Errorf("the blast was %.0f km off, but the range is at most %d km: "+
			"are latitude and longitude swapped?", b.FarM/1000, farthest/1000)
	}
	p, end := b.way(r.P), b.way(r.S)
	from, to := b.Time.Add(p-most(p)-warm), b.Time.Add(end+most(end)+time.Second)
	if !slices.ContainsFunc(s.spans, func(r span) bool { return r.from <= from && r.to >= to }) {
		return waveform.Delays{}, fmt.Errorf("there is no gapless recording from %s to %s, "+
			"when the blast's waves arrived, at the station's present position", clock(from), clock(to))
	}
	return r.Delays(b, s.Onsets)
}

// Recorded reports whether any recording is of the station.
func (s *Station) Recorded() bool { return s.came }

// Recordings are files, listened to as a node would.
type Recordings struct {
	Stations map[miniseed.SourceID]*Station
	// Others are the channels in them that are not among the stations'.
	Others map[string]bool
	cfg    waveform.Config
}

// New is for the seismic channels of a configuration where they stand now. Their delays are left aside.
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
		ch.Sensor.ID = treaty.SensorID(id.String()) // the components of one sensor are told apart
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

// ErrFormat: a file is neither miniSEED nor SAC.
var ErrFormat = errors.New("it is neither miniSEED nor SAC")

// maxSAC bounds a file of SAC, which is read as a whole: four days at 200 Hz.
const maxSAC = 256 << 20

// Add listens to a file.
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
		if in, err = records(b); err != nil {
			return err
		}
	case !miniseed.Begins(head):
		return ErrFormat
	}
	return r.listen(ctx, &file{in: miniseed.NewReader(in), r: r})
}

// records are a trace of SAC as miniSEED, which is what a node listens to.
func records(b []byte) (io.Reader, error) {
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

// apart is the least time between two onsets: a picker's dead time is a second.
const apart = time.Second / 2

// listen finds the onsets, each once however often its records come.
func (r *Recordings) listen(ctx context.Context, f *file) error {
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
			continue // a record of another channel, which file has noted, or a gap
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
		st.Onsets = slices.CompactFunc(st.Onsets, func(a, b Onset) bool { return a.Time.Sub(b.Time).Abs() < apart })
	}
	return nil
}

// file is a source of records that notes whose they are, and from when.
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
		if st.came = true; !st.stood(rec.Start) {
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

// OtherNames are the channels that are not among the stations', in order.
func (r *Recordings) OtherNames() []string { return slices.Sorted(maps.Keys(r.Others)) }
