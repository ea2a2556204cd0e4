package waveform

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// series returns records of a channel at 100 Hz for the given duration, with an event at each of the given seconds.
func series(t testing.TB, id miniseed.SourceID, seconds int, seed uint64, events ...float64) (out []sensorio.Raw) {
	t.Helper()
	rng := rand.New(rand.NewPCG(seed, seed))
	x := make([]int32, 100*seconds)
	for i := range x {
		v := 100 * rng.NormFloat64()
		for _, e := range events {
			if d := float64(i)/100 - e; d >= 0 {
				v += 4000 * math.Exp(-d*2) * math.Sin(2*math.Pi*10*d)
			}
		}
		x[i] = int32(v)
	}
	h := miniseed.Header{
		Source: id, Quality: 'D', Start: begin, Rate: 100, Encoding: miniseed.Steim2,
		TimingQuality: miniseed.NoQuality,
	}
	for len(x) > 0 {
		b, n, err := miniseed.Format2{}.Append2(nil, h, miniseed.Samples{Ints: x})
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, sensorio.Raw{MediaType: mediaRecord, Bytes: b})
		x, h.Start = x[n:], h.Start+treaty.Time(n)*1e7
	}
	return out
}

// merge orders records of several channels by time.
func merge(all ...[]sensorio.Raw) []sensorio.Raw {
	out := slices.Concat(all...)
	slices.SortStableFunc(out, func(a, b sensorio.Raw) int {
		x, _ := miniseed.Parse(a.Bytes)
		y, _ := miniseed.Parse(b.Bytes)
		return int(x.Start - y.Start)
	})
	return out
}

// store is a source that resends unacknowledged records after a reconnection, as SeedLink does.
type store struct {
	records []sensorio.Raw
	next    int
	acked   []bool
	book    int // all records before this index are acknowledged
	nacks   int
}

func newStore(records []sensorio.Raw) *store {
	return &store{records: records, acked: make([]bool, len(records))}
}

func (s *store) Connect(context.Context) error { s.next = s.book; return nil }
func (s *store) Close() error                  { return nil }

func (s *store) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if s.next == len(s.records) {
		return sensorio.Raw{}, nil, sensorio.ErrEnd
	}
	i := s.next
	s.next++
	return s.records[i], func(_ context.Context, err error) error {
		if err != nil {
			s.nacks++
			return nil
		}
		s.acked[i] = true
		for s.book < len(s.acked) && s.acked[s.book] {
			s.book++
		}
		return nil
	}, nil
}

func connect(t testing.TB, s *store) *Source {
	t.Helper()
	src, err := New(Config{Records: s, Channels: channels()})
	if err != nil {
		t.Fatal(err)
	}
	if err := src.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	return src
}

// drain reads src to its end, acknowledges every message, and collects the detections.
func drain(t testing.TB, src *Source, into map[string]treaty.Detection) (strays []error) {
	t.Helper()
	for {
		raw, ack, err := src.Read(t.Context())
		if errors.Is(err, sensorio.ErrEnd) {
			return strays
		}
		if err != nil {
			t.Fatal(err)
		}
		ds, err := Decoder{}.Decode(raw)
		if err != nil {
			strays = append(strays, err)
		}
		for _, d := range ds {
			into[string(d.Sensor)+" "+d.NativeID] = d
		}
		if ack != nil {
			if err := ack(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
	}
}
