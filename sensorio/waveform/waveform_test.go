package waveform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

var (
	begin = treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	chanA = miniseed.SourceID{Network: "XX", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	chanB = miniseed.SourceID{Network: "XX", Station: "BBB", Band: "H", Source: "H", Subsource: "Z"}
)

func sensor(id treaty.SensorID) picker.Sensor {
	return picker.Sensor{
		ID: id, Modality: treaty.ModalitySeismic, Mode: treaty.ModeTest, Trust: treaty.TrustChannel,
		Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		TimeSource: treaty.TimeGNSS, ClockSigma: time.Millisecond, Phase: treaty.PhaseP, Class: treaty.ClassExplosion,
	}
}

func channels() map[miniseed.SourceID]Channel {
	return map[miniseed.SourceID]Channel{
		chanA: {
			Sensor: sensor("A"), Picker: picker.Seismic(100),
			Height: treaty.Original{Field: "hae_m", Value: "0 m", Datum: "MSL"},
		},
		chanB: {Sensor: sensor("B"), Picker: picker.Seismic(100)},
	}
}

// Would catch an onset that is lost, misdated, stored without its records or assigned to the wrong sensor, and an
// unreadable record that is dropped silently.
func TestOnsets(t *testing.T) {
	records := merge(series(t, chanA, 60, 1, 20, 40), series(t, chanB, 60, 2, 20.5))
	stranger := series(t, miniseed.SourceID{Network: "XX", Station: "CCC", Band: "H", Source: "H", Subsource: "Z"}, 2,
		3)[0]
	broken := stranger
	broken.Bytes = slices.Clone(broken.Bytes)
	broken.Bytes[75]++ // corrupt the stored last sample
	s := newStore(append(records, stranger, broken, sensorio.Raw{MediaType: mediaRecord, Bytes: []byte("x")}))
	got := map[string]treaty.Detection{}
	strays := drain(t, connect(t, s), got)
	if len(strays) != 3 || !strings.Contains(fmt.Sprint(strays), "not configured") ||
		!strings.Contains(fmt.Sprint(strays), "last sample") {
		t.Errorf("strays %v", strays)
	}
	if len(got) != 3 {
		t.Errorf("%d detections: %v", len(got), slices.Sorted(maps.Keys(got)))
	}
	for key, d := range got {
		want := 20.5
		if d.Sensor == "A" {
			want = 20
			if d.Time.Value > begin+30e9 {
				want = 40
			}
		}
		if miss := float64(d.Time.Value-begin)/1e9 - want; math.Abs(miss) > 0.03 || d.Time.SigmaNs < 1e6 || d.Time.SigmaNs > 3e7 || d.Arrival.Phase != treaty.PhaseP {
			t.Errorf("%s is off by %v s: %+v", key, miss, d)
		}
	}
}

// Would catch a message whose records do not contain its onset, and an invalid message that the decoder accepts.
func TestMessage(t *testing.T) {
	src := connect(t, newStore(series(t, chanA, 30, 1, 20)))
	raw, _, err := src.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	ds, err := Decoder{}.Decode(raw)
	if err != nil || len(ds) != 1 || ds[0].Raw != treaty.HashOf(raw.Bytes) || len(ds[0].Originals) != 1 {
		t.Fatal(ds, err)
	}
	var m message
	var from, to treaty.Time
	if err := json.Unmarshal(raw.Bytes, &m); err != nil {
		t.Fatal(err)
	}
	for i, b := range m.Records {
		r, err := miniseed.Parse(b)
		if err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			from = r.Start
		}
		to = r.Next()
	}
	if from > ds[0].Time.Value-15e8 || to < ds[0].Time.Value+7e8 {
		t.Errorf("the evidence covers %s to %s around %s", from, to, ds[0].Time.Value)
	}
	for want, b := range map[string]string{
		"malformed": `{"detection":`,
		"sensor":    `{"detection":{}}`,
		"was kept":  strings.Replace(string(raw.Bytes), `"records":["`, `"records":["QQ==","`, 1),
	} {
		raw.Bytes = []byte(b)
		if _, err := (Decoder{}).Decode(raw); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %q", err, want)
		}
	}
}

// Would catch an onset that a crash loses. Whenever the node stops, the resent records must yield all unstored onsets,
// and duplicates must have the same native ID.
func TestCrash(t *testing.T) {
	records := merge(series(t, chanA, 60, 1, 12, 15, 30, 45), series(t, chanB, 60, 2, 12.2, 31, 58))
	want := map[string]treaty.Detection{}
	drain(t, connect(t, newStore(records)), want)
	if len(want) < 7 {
		t.Fatalf("%d onsets", len(want))
	}
	moved := 0
	for stop := range len(records) {
		s := newStore(records[:stop])
		got := map[string]treaty.Detection{}
		src := connect(t, s)
		drain(t, src, got) // everything so far is stored; then the node crashes
		if s.book > 0 {
			moved++
		}
		s.records, s.acked = records, append(s.acked, make([]bool, len(records)-stop)...)
		drain(t, connect(t, s), got)
		if a, b := slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)); !slices.Equal(a, b) {
			t.Errorf("a crash after %d records: onsets %v, not %v", stop, a, b)
		}
	}
	if moved < len(records)/2 {
		t.Errorf("after %d of %d stops nothing was acknowledged", len(records)-moved, len(records))
	}
}

// Would catch a record that is acknowledged although an onset in it is not stored.
func TestRefused(t *testing.T) {
	s := newStore(series(t, chanA, 60, 1, 20, 40))
	src := connect(t, s)
	raw, ack, err := src.Read(t.Context())
	if err != nil || raw.MediaType != MediaType {
		t.Fatal(raw.MediaType, err)
	}
	if _, _, err := src.Read(t.Context()); err != nil { // the second onset, 20 s later
		t.Fatal(err)
	}
	onset := 0
	for i, r := range s.records {
		if rec, _ := miniseed.Parse(r.Bytes); rec.Start <= begin+20e9 {
			onset = i
		}
	}
	if s.book == 0 || s.book > onset {
		t.Errorf("records up to %d are acknowledged; the onset that is not kept lies in %d", s.book, onset)
	}
	full := errors.New("the disk is full")
	if err := ack(t.Context(), full); err != nil {
		t.Fatal(err)
	}
	if _, _, err := src.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) || !errors.Is(err, full) {
		t.Errorf("after a refusal: %v", err)
	}
	if err := src.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	if s.nacks == 0 {
		t.Error("the records that are held were not given back")
	}
	if err := ack(t.Context(), nil); err != nil { // an Ack from before the restart must be ignored
		t.Error(err)
	}
	got := map[string]treaty.Detection{}
	if drain(t, src, got); len(got) != 2 {
		t.Errorf("%d onsets after the refusal", len(got))
	}
	if err := src.Connect(t.Context()); !errors.Is(err, sensorio.ErrEnd) {
		t.Errorf("after the end: %v", err)
	}
}

// Would catch an outage that is treated as quiet. Missing and dead samples must each be reported as gaps, without
// repeats.
func TestGaps(t *testing.T) {
	records := series(t, chanA, 60, 1)
	rec, err := miniseed.Parse(records[len(records)/2].Bytes)
	if err != nil {
		t.Fatal(err)
	}
	lost := rec.Samples
	records = slices.Delete(records, len(records)/2, len(records)/2+1)
	last, err := miniseed.Parse(records[len(records)-1].Bytes)
	if err != nil {
		t.Fatal(err)
	}
	h := last.Header
	h.Start, h.Encoding = last.Next(), miniseed.Int32
	questionable := h.Start
	h.TimeQuestionable = true
	for i := range 20 { // dead for 18 of 20 records
		x := make([]int32, 100)
		for k := range x {
			if x[k] = 7; i > 18 {
				x[k] = int32(k*k + 1)
			}
		}
		b, _, err := miniseed.Format2{}.Append2(nil, h, miniseed.Samples{Ints: x})
		if err != nil {
			t.Fatal(err)
		}
		records, h.Start = append(records, sensorio.Raw{MediaType: mediaRecord, Bytes: b}), h.Start+1e9
	}
	got := map[string]treaty.Detection{}
	drain(t, connect(t, newStore(records)), got)
	causes := map[string]treaty.Detection{}
	for key, d := range got {
		if d.Gap == nil {
			continue
		}
		if _, twice := causes[d.Gap.Cause]; twice {
			t.Errorf("told twice: %s", key)
		}
		causes[d.Gap.Cause] = d
	}
	missing, dead, over := causes["samples are missing"], causes["samples stand still, or are no numbers"],
		causes["samples stood still, or were no numbers"]
	if len(causes) != 3 || missing.Gap.Lost != uint64(lost) || missing.Gap.Begin != rec.Start ||
		missing.Gap.End != rec.Next() {
		t.Fatalf("%d causes; missing: %+v", len(causes), missing.Gap)
	}
	if dead.Gap.Begin != questionable+1e9 || over.Gap.Begin != dead.Gap.Begin || over.Gap.End != questionable+19e9 {
		t.Errorf("dead %+v, over %+v", dead.Gap, over.Gap)
	}
	if dead.Time.SigmaNs < 1e9 || dead.TimeSource != treaty.TimeUnknown || missing.TimeSource != treaty.TimeGNSS {
		t.Errorf("a questionable clock: %+v", dead)
	}
}

// hangsUp is a store that drops the connection before one of its records.
type hangsUp struct {
	*store
	at int
}

func (h *hangsUp) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if h.next == h.at {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	return h.store.Read(ctx)
}

// Would catch records that the server lost during a disconnection and that yield no gap, and resent records that are
// reported as missing.
func TestMissedWhileAway(t *testing.T) {
	records := series(t, chanA, 240, 1)
	server := &hangsUp{newStore(records), len(records) / 2}
	src, err := New(Config{Records: server, Channels: channels()})
	if err != nil {
		t.Fatal(err)
	}
	next := func() sensorio.Raw {
		t.Helper()
		if err := src.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		raw, _, err := src.Read(t.Context())
		if len(raw.Bytes) == 0 && !errors.Is(err, sensorio.ErrNotConnected) {
			t.Fatal(err)
		}
		return raw
	}
	if next(); server.book == 0 || server.book >= server.at {
		t.Fatalf("%d of %d records are acknowledged", server.book, server.at)
	}
	if raw := next(); len(raw.Bytes) > 0 {
		t.Errorf("all came again, and yet: %s", raw.Bytes)
	}
	last, err1 := miniseed.Parse(records[server.at-1].Bytes)
	server.book, server.at = server.at+3, -1
	first, err2 := miniseed.Parse(records[server.book].Bytes)
	ds, err := Decoder{}.Decode(next())
	if err := errors.Join(err, err1, err2); err != nil {
		t.Fatal(err)
	}
	if g := ds[0].Gap; g == nil || g.Begin != last.Next() || g.End != first.Start || g.Lost == 0 {
		t.Errorf("%+v, want a gap from %s to %s", ds[0], last.Next(), first.Start)
	}
}

// Would catch an unreported loss of clock lock, a clock status that repeats with every record, and a status for a
// digitiser that gives no clock information.
func TestClock(t *testing.T) {
	type said = miniseed.Header
	flag, none, bad := said{ClockLocked: true}, said{}, said{TimeQuestionable: true}
	quality := func(q int8) said { return said{TimingQuality: q} }
	for name, c := range map[string]struct {
		records []said
		want    []string
	}{
		"by flags": {
			[]said{flag, flag, none, none, bad, bad, none, flag},
			[]string{locked, holdover, unlocked, holdover, locked},
		},
		"by quality": {
			[]said{quality(90), quality(100), quality(90), quality(20), quality(90), quality(100)},
			[]string{locked, holdover, locked},
		},
		"by questions alone": {[]said{none, bad, none, none}, []string{unlocked, locked}},
		"not at all":         {[]said{none, quality(0), quality(80)}, nil},
		"both, and disagreed": {
			[]said{{ClockLocked: true, TimingQuality: 10}, {TimingQuality: 100}},
			[]string{locked, holdover},
		},
	} {
		var records []sensorio.Raw
		at := begin
		for _, h := range c.records {
			if h.TimingQuality == 0 && name != "not at all" {
				h.TimingQuality = miniseed.NoQuality
			}
			h.Source, h.Quality, h.Start, h.Rate, h.Encoding = chanA, 'D', at, 100, miniseed.Int32
			b, n, err := miniseed.Format2{}.Append2(nil, h, miniseed.Samples{Ints: []int32{1, -2, 3, -4, 5}})
			if err != nil {
				t.Fatal(err)
			}
			records, at = append(records, sensorio.Raw{MediaType: mediaRecord, Bytes: b}), at+treaty.Time(n)*1e7
		}
		got := map[string]treaty.Detection{}
		drain(t, connect(t, newStore(records)), got)
		var states []string
		for _, key := range slices.SortedFunc(maps.Keys(got), func(a, b string) int {
			return int(got[a].Time.Value - got[b].Time.Value)
		}) {
			d := got[key]
			if d.Status == nil || d.Status.ClockNs != 1e6 && d.Status.Clock != unlocked {
				t.Errorf("%s: %+v", name, d)
				continue
			}
			states = append(states, d.Status.Clock)
		}
		if !slices.Equal(states, c.want) {
			t.Errorf("%s: %v, want %v", name, states, c.want)
		}
	}

	// Three channels of one digitiser yield one clock status, and so does an array.
	chanN := chanA
	chanN.Subsource = "N"
	src, err := New(Config{
		Records:  newStore(nil),
		Channels: map[miniseed.SourceID]Channel{chanA: channels()[chanA], chanN: channels()[chanA]},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := src.Connect(t.Context()); err != nil || src.reportsStatus(src.streams[chanA][0], begin) || !src.reportsStatus(src.streams[chanN][0], begin) {
		t.Errorf("%v: want the first channel alone to speak", err)
	}
}

// Would catch a file that is not read to its end, and damage in its middle that silently ends the reading.
func TestFile(t *testing.T) {
	var b []byte
	for _, r := range series(t, chanA, 30, 1, 20) {
		b = append(b, r.Bytes...)
	}
	b = append(b, strings.Repeat("rubbish", 1000)...)
	for _, r := range series(t, chanB, 30, 1, 20) {
		b = append(b, r.Bytes...)
	}
	path := filepath.Join(t.TempDir(), "a.mseed")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	src, err := New(Config{Records: &File{Path: path}, Channels: channels()})
	if err != nil {
		t.Fatal(err)
	}
	if err := src.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	got := map[string]treaty.Detection{}
	if strays := drain(t, src, got); len(strays) != 1 || len(got) != 2 {
		t.Errorf("%v, %d detections", strays, len(got))
	}
	if err := src.Connect(t.Context()); !errors.Is(err, sensorio.ErrEnd) {
		t.Errorf("again: %v", err)
	}
	if err := src.Close(); err != nil {
		t.Error(err)
	}
	if src, err = New(Config{Records: &File{Path: path + "x"}, Channels: channels()}); err != nil {
		t.Fatal(err)
	}
	if err := src.Connect(t.Context()); err == nil {
		t.Error("a file that is not there")
	}
}

// Would catch a stopped channel that blocks its station's acknowledgements forever, and records that are released
// before their onset is stored.
func TestHeld(t *testing.T) {
	var h ackQueue
	h.restart(t.Context())
	acked := map[string]int{}
	ack := func(name string) sensorio.Ack {
		return func(context.Context, error) error { acked[name]++; return nil }
	}
	add := func(id miniseed.SourceID, name string, end treaty.Time, onsets int) {
		t.Helper()
		if err := h.add(t.Context(), id, end, 1e9, onsets, ack(name)); err != nil {
			t.Fatal(err)
		}
	}
	add(chanA, "ended", 1e9, 0)
	add(chanB, "open", 1e9, 1)
	keep := h.onsetAck(chanB)
	for i := range maxBehind + 2*sweepEvery {
		add(chanB, "behind", treaty.Time(i)*1e9, 0)
		if early := i < maxBehind-1; early && acked["ended"] > 0 {
			t.Fatalf("the channel that has ended is given up after %d records", i)
		}
	}
	if acked["ended"] != 1 || acked["open"] != 0 || acked["behind"] != 0 {
		t.Errorf("with an onset that is not kept: %v", acked)
	}
	if err := keep(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if acked["open"] != 1 || acked["behind"] != maxBehind+2*sweepEvery-1 {
		t.Errorf("when it is kept: %v", acked)
	}
	h.restart(t.Context())
	if acked["behind"] != maxBehind+2*sweepEvery || len(h.lanes) != 0 {
		t.Errorf("after a restart: %v, %d lanes", acked, len(h.lanes))
	}
}

// Would catch a message that makes the decoder panic or return an invalid detection.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"detection":{},"records":["QQ=="]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, media := range []string{MediaType, mediaRecord} {
			ds, err := Decoder{}.Decode(sensorio.Raw{MediaType: media, Bytes: b})
			if err == nil && (len(ds) != 1 || ds[0].Check() != nil) {
				t.Fatalf("%v", ds)
			}
		}
	})
}

func BenchmarkSource(b *testing.B) {
	records := series(b, chanA, 600, 1, 100, 200, 300)
	size := 0
	for _, r := range records {
		size += len(r.Bytes)
	}
	b.SetBytes(int64(size))
	for b.Loop() {
		drain(b, connect(b, newStore(records)), map[string]treaty.Detection{})
	}
	b.ReportMetric(float64(b.N)*600/b.Elapsed().Seconds(), "channels")
}
