package network

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
	"truceline/treaty"
)

// Would catch an acknowledgement of a message that a power cut could lose, and a detection or silence that the intake
// delivers wrongly. A node registers, reports and falls silent, all through the raw log.
func TestThroughTheIntake(t *testing.T) { synctest.Test(t, throughTheIntake) }

// piped is a Server that listens in memory.
type piped struct {
	*Server
	p *pipes
}

func (s piped) Connect(context.Context) error { s.tick(s.server.Accept(s.p)); return nil }

// bearing returns a detection report with an azimuth of 10 degrees from true north.
func bearing() []byte {
	rb := protowire.AppendFixed64(protowire.AppendTag(nil, 2, protowire.Fixed64Type), 0x4024000000000000)
	rb = protowire.AppendVarint(protowire.AppendTag(rb, 7, protowire.VarintType), 1)
	rb = protowire.AppendVarint(protowire.AppendTag(rb, 8, protowire.VarintType), 1)
	body := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), sapient.ULID(0, "r", 0))
	body = protowire.AppendString(protowire.AppendTag(body, 2, protowire.BytesType), sapient.ULID(0, "o", 0))
	body = protowire.AppendBytes(protowire.AppendTag(body, 5, protowire.BytesType), rb)
	return body
}

func throughTheIntake(t *testing.T) {
	disk := vfs.NewCrashableMem()
	open := func(fs vfs.FS) *rawlog.Log {
		l, err := rawlog.Open(rawlog.Config{
			FS: fs, Dir: "raw", SegmentBytes: 8192, MaxBytes: 1 << 24,
			Log: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	s, err := NewServer(ServerConfig{
		Addr: ":1", Session: session.FusionConfig{Self: us, Nodes: map[string]string{ear: ""}, Interval: time.Second},
	})
	if err != nil {
		t.Fatal(err)
	}
	p := &pipes{make(chan net.Conn), make(chan struct{})}
	handed := make(chan treaty.Detection, 16)
	l := open(disk)
	in, err := sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(),
		Log: slog.New(slog.DiscardHandler),
		Hand: func(_ context.Context, ds []treaty.Detection) error {
			for _, d := range ds {
				handed <- d
			}
			return nil
		},
		Sources: []sensorio.SourceConfig{{
			ID: "sapient", Source: piped{s, p},
			Bindings: []sensorio.Binding{{Peer: "tcp:pipe", Sensors: []treaty.SensorID{"acoustic:17"}}},
			Decoder: sapient.Decoder{Nodes: map[string]sapient.Node{ear: {
				Sensor: "acoustic:17", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal,
				Trust:       treaty.TrustChannel,
				TimeSource:  treaty.TimeNTP,
				TimeSigmaNs: 1e7, Pose: treaty.Pose{
					Position: treaty.Position{LatE7: 480000000, LonE7: 377500000},
					SigmaMm:  1500,
				},
				SigmaPerError: 1, AngleSigmaDeg: 2,
			}}},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- in.Run(ctx) }()
	near, far := net.Pipe()
	p.in <- far
	e := newEdge(t, near)
	e.say(registration(10 * time.Second))
	if m := e.hear(); m.RegistrationAck == nil || !m.RegistrationAck.Accepted {
		t.Fatalf("%+v", m)
	}
	cut := open(disk.CrashClone(vfs.CrashCloneCfg{})) // the power fails now
	entry, err := cut.Reader(0).Next()
	if err != nil {
		t.Fatalf("acknowledged, and not on the disk: %v", err)
	}
	if m, err := sapient.Parse(entry.Raw.Bytes); err != nil || m.Registration == nil {
		t.Fatalf("%+v %v", m, err)
	}
	e.say(&sapient.Message{Kind: sapient.KindDetectionReport, Body: bearing()})
	for _, want := range []string{"bearing", "status"} {
		select {
		case d := <-handed:
			if d.Sensor != "acoustic:17" || (d.Bearing != nil) != (want == "bearing") ||
				want == "status" && (d.Status == nil || d.Status.System != "ERROR") {
				t.Errorf("%+v, want a %s", d, want)
			}
		case err := <-done:
			t.Fatal(err)
		case <-ctx.Done():
			t.Fatalf("no %s came", want)
		}
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}
