package nodefile_test

import (
	"bytes"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"truceline/cli/internal/nodefile"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

func part(text string) sources.TypedOptions {
	p, err := sources.ParsePart(text)
	if err != nil {
		panic(err)
	}
	return p
}

// full returns a File with every field set.
func full() *nodefile.File {
	return &nodefile.File{
		Nation: "POL", Accord: strings.Repeat("0a", 32), Founding: "founding.cbor", Keys: "keys", Data: "data # 1",
		Listen: []string{"/ip4/0.0.0.0/tcp/4701", "/ip6/::/udp/4701/quic-v1"},
		Peers: map[treaty.Nation][]string{
			"DEU": {"/dns4/deu.example/tcp/4701"},
			"FRA": {"/ip4/192.0.2.1/tcp/1", "/ip4/192.0.2.1/udp/1/quic-v1"},
		},
		Observe: ":8701", Observers: map[treaty.Nation]string{"DEU": "https://deu.example/line"},
		Operator: "[::1]:8702", TrustedProxies: []string{"127.0.0.1", "fd00::/8"},
		Sensors: "192.0.2.1:8703", Review: true, Basemap: "land.geojson", Places: "places.csv",
		Sources: []sources.Spec{
			{
				ID: "array: 1", Format: part("ndjson"), Transport: part("stdin"), Replay: true,
				Identity: sources.Identity{
					Trust: treaty.TrustChannel, Sensors: []treaty.SensorID{"acoustic:1"},
					Peers: map[string][]treaty.SensorID{"CN=seven": {"acoustic:7*"}},
				},
			},
			{
				ID: "sky", Format: part("firms"), Transport: part("{type: file, path: a b.csv}"),
				Mode: treaty.ModeExercise,
			},
		},
		Silence: map[string]time.Duration{"sky": 26 * time.Hour, "http": 0},
		Alerts: &nodefile.Alerts{
			Webhook: "https://alarm.example/x", HeaderFile: "webhook.header",
			Command: []string{"page", "--to", "duty officer"},
		},
		Timing: nodefile.Timing{
			Heartbeat: time.Second, Election: 2 * time.Second, Lease: 900 * time.Millisecond, Commit: 1, Round: 3,
			Inclusion: 4, CatchUp: 5, Stagger: 6,
		},
		Adversary: "censor:POL+flooder",
		Clock: &nodefile.Clock{
			At:   time.Date(2026, 11, 23, 8, 0, 0, 5, time.UTC),
			Base: time.Date(2031, 3, 14, 21, 0, 0, 0, time.UTC), Speed: 12.5,
		},
		LogLevel: slog.LevelWarn,
	}
}

// Would catch a setting that node init writes and node run reads differently, or that has no comment in the file.
func TestRoundTrip(t *testing.T) {
	f := full()
	back, err := nodefile.Parse(f.Encode())
	if err != nil {
		t.Fatalf("%v\n%s", err, f.Encode())
	}
	if !reflect.DeepEqual(f, back) {
		t.Errorf("came back different:\n%+v\n%+v\n%s", f, back, f.Encode())
	}
	if n := strings.Count(string(f.Encode()), "\n# "); n < reflect.TypeFor[nodefile.File]().NumField() {
		t.Errorf("%d lines of explanation for %d fields", n, reflect.TypeFor[nodefile.File]().NumField())
	}
}

// The commented examples in a fresh file must themselves be right, or the first edit of an operator fails.
func TestExamples(t *testing.T) {
	f := full()
	f.Peers, f.Observers, f.Sources, f.Sensors, f.Timing, f.Clock = nil, nil, nil, "", nodefile.Timing{}, nil
	f.Silence, f.Alerts, f.TrustedProxies = nil, nil, nil
	var out strings.Builder
	for l := range strings.Lines(string(f.Encode())) {
		for _, start := range []string{
			"# peers:", "#   DEU:", "# observers:", "# sources:", "#   - {", "# timing:",
			"# clock:", "# sensors:", "# trusted_proxies:", "# silence:", "# alerts:", "#   webhook", "#   command",
		} {
			if strings.HasPrefix(l, start) {
				l = l[2:]
			}
		}
		out.WriteString(l)
	}
	g, err := nodefile.Parse([]byte(out.String()))
	if err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	if len(g.Peers) != 1 || len(g.Observers) != 1 || g.Sensors == "" || len(g.Sources) != 2 ||
		g.Timing.Stagger != 250*time.Millisecond || g.Clock == nil || g.Clock.Speed != 10 {
		t.Errorf("examples read as %+v", g)
	}
}

// Would catch a machine-wide setting that is silently accepted in an accord's node.yaml, a Part that does not
// round-trip, and ports that two accords share.
func TestPart(t *testing.T) {
	f := full()
	if f.CheckPart() == nil {
		t.Error("settings of the machine are taken in a part")
	}
	part := f.Part()
	part.Listen = nodefile.NextPorts([]string{
		"/ip4/0.0.0.0/tcp/4701", "/ip6/::/udp/4701/quic-v1",
		"/ip4/127.0.0.1/tcp/0",
	})
	back, err := nodefile.Parse(part.Encode())
	if err != nil || back.CheckPart() != nil || !reflect.DeepEqual(back.Part(), part) {
		t.Errorf("came back as %+v: %v", back, err)
	}
	if got := strings.Join(part.Listen, " "); got != "/ip4/0.0.0.0/tcp/4702 /ip6/::/udp/4702/quic-v1 /ip4/127.0.0.1/tcp/0" {
		t.Error(got)
	}
	if both := f.Under(part); both.Listen[0] != part.Listen[0] || both.Observe != f.Observe || f.Listen[0] == part.Listen[0] {
		t.Errorf("%+v", both)
	}
}

// Would catch a mistake in node.yaml that is ignored, or an error that lists only the first problem.
func TestRefusals(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"nation: POL", "nation: Poland", "three capital letters"},
		{"accord: 0a0a", "accord: zz0a", "64 hexadecimal"},
		{"nation: POL", "nation: POL\nnation: POL", "already defined"},
		{"DEU: https://deu.example/line", "DEU: deu.example", "observers: DEU"},
		{"speed: 12.5", "speed: .nan", "clock: speed"},
		{"speed: 12.5", "speed: 1e9", "clock: speed"},
		{"format: firms", "format: radar", "use one of ndjson"},
		{"format: firms", "kind: firms", "unknown here"},
		{"type: file, path", "type: file, paht", "paht is unknown here"},
		{"mode: EXERCISE", "replay: false", "write mode"},
		{"transport: stdin", "transport: {type: file, path: x, path: y}", "already defined"},
		{"id: sky", "id: sky\n      identity: {sensors: [\"acoustic:*\"]}", "a sensor can have only one source"},
		{"id: sky", "id: http", "the id is taken"},
		{"path: a b.csv", "path: '-'", "name a file"},
		{"trust: channel", "trust: total", "trust \"total\""},
		{"heartbeat: 1s", "heartbeat: -1s", "negative"},
		{"sky: 26h", "moon: 26h", "there is no source \"moon\""},
		{"sky: 26h", "sky: -26h", "silence: sky: the time is negative"},
		{"webhook: https:", "webhook: ftp:", "the webhook is not an address"},
		{"webhook: https://", "webhook: https://duty:secret@", "holds a password"},
		{"webhook: https://alarm.example/x", "webhook: ''", "requires webhook"},
		{"log_level: WARN", "log_level: LOUD", "LOUD"},
		{"- fd00::/8", "- 0.0.0.0/0", "matches every address"},
		{"- fd00::/8", "- proxy.example", "not an address such as"},
		{"review: true", "reviewed: true", "unknown here"},
		{"log_level: WARN", "log_level: WARN\n---\nnation: DEU", "more than one"},
		{"nation: POL", "\tnation: POL", "indented with a tab"},
		{"    heartbeat: 1s", "\theartbeat: 1s", "indented with a tab"},
		{"nation: POL", "nation:\u00a0POL", "no-break space"},
	} {
		text := strings.Replace(string(full().Encode()), c.old, c.new, 1)
		if _, err := nodefile.Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.new, err)
		}
	}
	_, err := nodefile.Parse([]byte("nation: pol\nlisten: []\n"))
	if err == nil || strings.Count(err.Error(), "\n") < 4 {
		t.Errorf("not all problems at once: %v", err)
	}
	if _, err := nodefile.Parse(bytes.Repeat([]byte("#"), 1<<20)); err == nil {
		t.Error("a file of a megabyte was read")
	}
}

// FuzzParse checks that any accepted file round-trips through Encode.
func FuzzParse(f *testing.F) {
	f.Add(full().Encode())
	f.Add([]byte("nation: POL\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = nodefile.Sources(b) // Sources reads the same files, and must not crash either
		g, err := nodefile.Parse(b)
		if err != nil {
			return
		}
		h, err := nodefile.Parse(g.Encode())
		if err != nil || h.Nation != g.Nation || h.Accord != g.Accord ||
			!reflect.DeepEqual(h.Peers, g.Peers) && len(g.Peers) > 0 || h.Timing != g.Timing {
			t.Fatalf("%v\n%+v\n%+v", err, g, h)
		}
	})
}

// Would catch an accord's port that conflicts with one of the node's HTTP listeners, so that the node could not start
// when that accord takes over.
func TestTaken(t *testing.T) {
	f := &nodefile.File{Observe: "127.0.0.1:4702", Operator: "[::1]:4703", Sensors: ":4704"}
	for listen, want := range map[string]string{
		"/ip4/0.0.0.0/tcp/4702": "observe", "/ip4/127.0.0.1/tcp/4702": "observe", "/ip6/::/tcp/4703": "operator",
		"/ip4/192.0.2.1/tcp/4704": "sensors", "/ip4/192.0.2.1/tcp/4702": "", "/ip4/0.0.0.0/tcp/4701": "",
		"/ip4/0.0.0.0/udp/4702/quic-v1": "",
	} {
		if got := f.Taken([]string{"/ip4/0.0.0.0/tcp/1", listen}); got != want {
			t.Errorf("%s: %q, want %q", listen, got, want)
		}
	}
}
