package sensorio

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty"
)

func station(id treaty.SensorID) Station {
	return Station{
		Sensor: id, Modality: treaty.ModalityRadar, Mode: treaty.ModeReal,
		Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
	}
}

// says is a source that reports one Loss, and is then silent.
type says struct {
	Loss
	done bool
}

func (s *says) Connect(context.Context) error { return nil }
func (s *says) Close() error                  { return nil }

func (s *says) Read(ctx context.Context) (Raw, Ack, error) {
	if s.done {
		return Raw{}, nil, ErrEnd
	}
	s.done = true
	return s.Raw(), nil, nil
}

// Would catch a Loss that does not yield a gap for every station, including one bound to a single peer. Would also
// catch a Loss that no metric shows, that a crash erases, or that vanishes because no station is configured.
func TestLossIsGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Loss{Count: 7, Within: 1500 * time.Millisecond, Cause: "datagrams dropped: here"}
		fs := vfs.NewCrashableMem()
		log := openLog(t, fs)
		source := SourceConfig{
			ID: "u", Source: &says{Loss: l}, Decoder: NDJSON{},
			Stations: []Station{station("radar:1"), station("radar:2")},
			Bindings: []Binding{
				{Peer: "udp:192.0.2.1", Sensors: []treaty.SensorID{"radar:1"}},
				{Sensors: []treaty.SensorID{"radar:2"}},
			},
		}
		var sealer sealing
		reg := prometheus.NewRegistry()
		in := intake(t, log, sealer.hand, func(c *IntakeConfig) { c.Registerer = reg }, source)
		if err := run(t, in, func() {}); err != nil {
			t.Fatal(err)
		}
		check := func(ds []treaty.Detection) {
			t.Helper()
			if len(ds) != 2 || ds[0].Sensor != "radar:1" || ds[1].Sensor != "radar:2" {
				t.Fatalf("%+v, want a gap of each station", ds)
			}
			for _, d := range ds {
				if g := d.Gap; g == nil || g.Lost != 7 || g.End.Sub(g.Begin) != l.Within || g.Cause != l.Cause || d.Time.Value != g.Begin {
					t.Errorf("%+v, %+v", d, g)
				}
			}
		}
		check(sealer.open)
		if s := in.Stats(); s.Sources[0].Lost != 7 || s.DeadLetters != 0 {
			t.Errorf("%+v", s)
		}
		families, err := reg.Gather()
		if err != nil {
			t.Fatal(err)
		}
		i := 0
		for i < len(families) && families[i].GetName() != "sensorio_lost_total" {
			i++
		}
		if i == len(families) || families[i].Metric[0].Counter.GetValue() != 7 {
			t.Error("no metric shows the loss")
		}

		// Nothing was sealed, so after a restart the gaps are decoded again from the raw log.
		if err := log.Close(); err != nil {
			t.Fatal(err)
		}
		log = openLog(t, fs.CrashClone(vfs.CrashCloneCfg{}))
		source.Source = nil
		var again sealing
		if err := run(t, intake(t, log, again.hand, nil, source), func() {}); err != nil {
			t.Fatal(err)
		}
		check(again.open)

		// Without stations, the Loss stays a dead letter until some are configured.
		source.Source, source.Stations = &says{Loss: l}, nil
		log = openLog(t, vfs.NewMem())
		in = intake(t, log, func(context.Context, []treaty.Detection) error {
			return errors.New("nobody's gap")
		}, nil, source)
		if err := run(t, in, func() {}); err != nil || in.Stats().DeadLetters != 1 {
			t.Errorf("%+v, %v", in.Stats(), err)
		}
		source.Source, source.Stations = nil, []Station{station("radar:1"), station("radar:2")}
		if done, err := intake(t, log, again.hand, nil, source).Redrive(t.Context()); err != nil || done.Again != 1 {
			t.Errorf("%+v, %v", done, err)
		}
	})
}

// Would catch stations that another source claims, a replay whose gaps count as real, and stations whose gaps no batch
// could hold.
func TestStations(t *testing.T) {
	r := Loss{Count: 1, Cause: "x"}.Raw()
	r.Recv = 1e18
	c := SourceConfig{ID: "a", Decoder: NDJSON{}, Stations: []Station{station("radar:1")}}
	other := SourceConfig{ID: "b", Decoder: NDJSON{}, Sensors: []treaty.SensorID{"radar:*"}}
	list := []SourceConfig{c, other}
	bindClaims(list)
	if ds, err := decodeAndCheck(&list[0], time.Second, r); len(ds) != 0 || !errors.Is(err, ErrClaimed) {
		t.Errorf("%v, %v", ds, err)
	}
	c.Replay = true
	if ds, err := decodeAndCheck(&c, time.Second, r); len(ds) != 0 || !errors.Is(err, ErrReplayReal) {
		t.Errorf("%v, %v", ds, err)
	}
	c.Stations = append(c.Stations, Station{Sensor: "radar:2"})
	if err := c.Validate(); err == nil {
		t.Error("a station without a place")
	}
	c.Stations = slices.Repeat([]Station{station("radar:1")}, MaxStations+1)
	if err := c.Validate(); err == nil {
		t.Error("too many stations")
	}
}

func FuzzParseLoss(f *testing.F) {
	f.Add([]byte(Loss{Count: 3, Within: 5, Cause: "a \"b\"\n"}.String()))
	f.Add([]byte(`lost 1 within -1 ns: ""`))
	f.Fuzz(func(t *testing.T, b []byte) {
		l, err := ParseLoss(b)
		if err == nil && (l.String() != string(b) || l.Within < 0) {
			t.Errorf("%q is read as %+v", b, l)
		}
		c := SourceConfig{ID: "a", Decoder: NDJSON{}, Stations: []Station{station("radar:1")}}
		ds, _ := decodeAndCheck(&c, time.Second, Raw{Recv: 1e18, MediaType: MediaLoss, Bytes: b})
		for _, d := range ds {
			if err := d.Check(); err != nil {
				t.Error(err)
			}
		}
	})
}
