package sources_test

import (
	"log/slog"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/mqtt"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch a connection to a broker or TAK server that omits TLS by default, a topic that accepts any sensor, and
// configuration errors that show only when messages arrive.
func TestNetworkOptions(t *testing.T) {
	const cot = `{type: cot, stations: [{uid: a, sensor: s, modality: acoustic, lat: 48, lon: 38, pose_sigma_m: 5, ce: ce90, time_sigma: 50ms, time_source: GNSS, confidence: 0.7}]}, mode: REAL`
	for _, c := range []struct{ format, transport, want string }{
		{"ndjson", `{type: mqtt, url: "mqtt://127.0.0.1:1883", plaintext: true, client_id: n, topics: {"a/+": [s]}}`, ""},
		{"ndjson", `{type: mqtt, url: "mqtt://127.0.0.1:1883", client_id: n, topics: {a: [s]}}`, "is not encrypted"},
		{"ndjson", `{type: mqtt, url: "mqtts://b:8883", client_id: n, topics: {a: [s]}}`, "ca: name the PEM file"},
		{"ndjson", `{type: mqtt, url: "mqtts://b:8883", ca: c, cert: x, client_id: n, topics: {a: [s]}}`, "cert and key belong together"},
		{"ndjson", `{type: mqtt, url: "mqtts://b:8883", ca: c, client_id: n, topics: {a: []}}`, "has no sensors"},
		{"ndjson", `{type: mqtt, url: "mqtts://b:8883", ca: c, client_id: n, topics: {"a/#/b": [s]}}`, "a/#/b"},
		{"ndjson", `{type: mqtt, url: "mqtts://b:8883", ca: c, client_id: n, user: u, topics: {a: [s]}}`, "password_file"},
		{"ndjson", `{type: mqtt, url: "mqtts://b:8883", ca: c, client_id: n}`, "filters"},
		{"ndjson", mqttWith(there), ""},
		{"ndjson", mqttWith(strings.Replace(there, "a/there", "+/there", 1)), "topic of one client"},
		{"ndjson", mqttWith(strings.Replace(there, "mode: REAL, ", "", 1)), "mode is missing"},
		{"ndjson", mqttWith(strings.Replace(there, "lat: 48", "lat: 148", 1)), `sensor "s"`},
		{"ndjson", mqttWith(strings.Replace(there, "mode", "up: offline, mode", 1)), "must differ"},
		{"ndjson", mqttWith(strings.Replace(there, "mode", "sigma: -1s, mode", 1)), "a sigma of -1s"},
		{"firms", `{type: mqtt, url: "mqtts://b:8883", ca: c, client_id: n, topics: {a: [s]}}`, "does not carry format firms"},
		{cot, `{type: cot-client, address: "a:8089", plaintext: true}`, ""},
		{cot, `{type: cot-client, address: "a:8089"}`, "no TLS settings"},
		{cot, `{type: cot-client, address: "a:8089", ca: c}`, "ca, cert and key belong together"},
		{cot, `{type: cot-server, listen: ":1"}`, ""},
		{cot, `{type: cot-server, listen: ":1", ca: a, cert: b}`, "belong together, and to TLS over tcp"},
		{"ndjson", `{type: cot-server, listen: ":1"}`, "does not carry format ndjson"},
		{strings.Replace(cot, "ce90", "3m", 1), `{type: cot-server, listen: ":1"}`, "cot: station"},
		{strings.Replace(cot, "lat: 48", "lat: .nan", 1), `{type: cot-server, listen: ":1"}`, "cot: station"},
	} {
		err := sources.Builtin().Check(specs(t, "[{id: a, transport: "+c.transport+", format: "+c.format+"}]"))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s over %s: %v, want %q", c.format, c.transport, err, c.want)
		}
	}
	got, err := sources.Builtin().Build(specs(t, `
- {id: m, format: ndjson, transport: {type: mqtt, url: "mqtt://127.0.0.1:1", plaintext: true, client_id: n, topics: {a: [s]}}}
- {id: c, format: `+cot[:strings.Index(cot, ", mode")]+`, transport: {type: cot-client, address: "127.0.0.1:1", plaintext: true}, mode: EXERCISE, identity: {trust: network}}
`), sources.Env{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if got[0].Decoder.Name() == "ndjson/1" || got[1].Trust != treaty.TrustNetwork {
		t.Errorf("%s, %s: the topics bind nobody, or the trust is another", got[0].Decoder.Name(), got[1].Trust)
	}
	for _, s := range got {
		if err := s.Source.Connect(t.Context()); err == nil {
			t.Errorf("%s connects to nobody", s.ID)
		}
		if err := s.Source.Close(); err != nil {
			t.Error(err)
		}
	}
}

// there is the configuration of a topic for birth and last-will messages.
const there = `{topic: a/there, mode: REAL, sensors: [{sensor: s, modality: acoustic, lat: 48, lon: 38, pose_sigma_m: 5}]}`

func mqttWith(presence string) string {
	return `{type: mqtt, url: "mqtt://127.0.0.1:1883", plaintext: true, client_id: n, presence: [` + presence + `]}`
}

// Would catch a last will that is not subscribed to, or whose status lacks the sensor, its position or the time.
func TestPresence(t *testing.T) {
	got, err := sources.Builtin().Build(specs(t, `[{id: m, format: ndjson, transport: `+mqttWith(there)+`}]`), sources.Env{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	const at = treaty.Time(1_800_000_000_000_000_000)
	for payload, want := range map[string]string{"online": "OK", "offline": "GOODBYE", "gone fishing": ""} {
		ds, err := got[0].Decoder.Decode(sensorio.Raw{
			Peer: mqtt.Origin{Topic: "a/there"}.String(), Recv: at,
			Bytes: []byte(payload),
		})
		if want == "" {
			if err == nil {
				t.Errorf("%q is taken for %+v", payload, ds)
			}
			continue
		}
		if err != nil || len(ds) != 1 || ds[0].Status == nil || ds[0].Check() != nil {
			t.Fatalf("%q: %+v, %v", payload, ds, err)
		}
		if d := ds[0]; d.Status.System != want || d.Sensor != "s" || d.Mode != treaty.ModeReal || d.Time.Value != at || d.Time.SigmaNs != 90e9 || d.Pose.Position.LatE7 != 48e7 {
			t.Errorf("%q: %+v", payload, d)
		}
	}
}

// Would catch a SAPIENT node that any TLS client may impersonate, one whose reports could never become detections, and
// a connection to a middleware that omits TLS by default.
func TestSapientOptions(t *testing.T) {
	const (
		id   = "3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab"
		us   = "7d1e9a52-3c4b-4f60-9a8b-abcdef012345"
		hash = "tls:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
		node = `{node_id: ` + id + `, sensor: s, modality: acoustic, lat: 48, lon: 38, pose_sigma_m: 5, time_source: GNSS, time_sigma: 1ms}`
		good = `{type: sapient, nodes: [` + node + `]}, mode: REAL`
		tls  = `ca: c, cert: d, key: e`
	)
	server := func(more string) string {
		return `{type: sapient-server, listen: ":5020", node_id: ` + us + `, ` + more + `}`
	}
	client := func(more string) string {
		return `{type: sapient-client, address: "a:5001", node_id: ` + us + `, ` + more + `}`
	}
	for _, c := range []struct{ format, transport, want string }{
		{good, server("plaintext: true"), ""},
		{good, server("plaintext: true, peers: {" + id + ": 'tcp:10.0.0.7'}"), ""},
		{good, server(tls + ", peers: {" + id + ": '" + hash + "'}"), ""},
		{good, server("plaintext: true, " + tls), "belong together"},
		{good, server(tls + ", peers: {" + id + ": 'tcp:10.0.0.7'}"), "name a certificate"},
		{good, server(tls + ", peers: {" + id + ": 'tls:12'}"), "64 hexadecimal digits"},
		{good, server("plaintext: true, peers: {me: 'tcp:10.0.0.7'}"), "not a node_id"},
		{good, server("plaintext: true, interval: 1ms"), "interval"},
		{good, strings.Replace(server("plaintext: true"), us, "us", 1), "UUID"},
		{good, client("plaintext: true, name: x"), ""},
		{good, client(tls), ""},
		{good, client("name: x"), "no TLS settings"},
		{good, "{type: file, path: x}", ""},
		{good[:strings.Index(good, ", mode")], server("plaintext: true"), "write mode"},
		{strings.Replace(good, node, node+", "+node, 1), server("plaintext: true"), "listed twice"},
		{strings.Replace(good, id, "x", 1), server("plaintext: true"), "UUID"},
		{strings.Replace(good, "lat: 48", "lat: .nan", 1), server("plaintext: true"), "nodes"},
		{strings.Replace(good, "lat: 48", "lat: 48, geoid_m: 9000", 1), server("plaintext: true"), "geoid_m"},
		{
			strings.Replace(good, "lat: 48", "lat: 48, sigma_per_error: -1", 1), server("plaintext: true"),
			"sigma_per_error",
		},
		{strings.Replace(good, "time_sigma: 1ms", "", 1), server("plaintext: true"), "sigma"},
		{"{type: sapient}, mode: REAL", server("plaintext: true"), "list the nodes"},
		{"ndjson", server("plaintext: true"), "does not carry format ndjson"},
	} {
		err := sources.Builtin().Check(specs(t, "[{id: a, transport: "+c.transport+", format: "+c.format+"}]"))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s over %s: %v, want %q", c.format, c.transport, err, c.want)
		}
	}
	build := func(transport string) error {
		got, err := sources.Builtin().Build(specs(t, "[{id: a, transport: "+transport+", format: "+good+"}]"),
			sources.Env{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
		if err == nil && (len(got) != 1 || got[0].Source == nil || got[0].Decoder.Name() != "sapient/2") {
			t.Errorf("%s built %+v", transport, got)
		}
		return err
	}
	for transport, want := range map[string]string{
		server("plaintext: true"): "", client("plaintext: true"): "", server(tls): "bound to no certificate",
		server("plaintext: true, peers: {" + us + ": 'tcp:10.0.0.7'}"): "not one of the format's nodes",
	} {
		if err := build(transport); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", transport, err, want)
		}
	}
}

// Would catch an invalid port, an address that is trusted like a certificate, a loss without a station for its gap, and
// a format that does not work over UDP.
func TestUDPOptions(t *testing.T) {
	const (
		station = `stations: [{sensor: s, modality: radar, lat: 48, lon: 38, pose_sigma_m: 5}]`
		cot     = `{type: cot, stations: [{uid: a, sensor: s, modality: acoustic, lat: 48, lon: 38, pose_sigma_m: 5, ce: ce90, time_sigma: 50ms, time_source: GNSS, confidence: 0.7}]}`
	)
	for _, c := range []struct{ format, options, want string }{
		{"ndjson", `listen: "0.0.0.0:8600", plaintext: true, ` + station, ""},
		{"cbor", `listen: "[ff05::7]:8600", interface: lo, plaintext: true, peers: [192.0.2.1, "2001:db8::/32"], max_size: 1400, ` + station, ""},
		{"firms, mode: REAL", `listen: "[::1]:8600", ` + station, ""},
		{cot + ", mode: REAL", `listen: "239.2.3.1:6969", plaintext: true`, ""},
		{"ndjson", `listen: "127.0.0.1:8600"`, "name the sensors that report here"},
		{"ndjson, identity: {trust: channel}", `listen: "0.0.0.0:8600", ` + station, "udp gives no more than network"},
		{"livefire", `listen: "0.0.0.0:8600", ` + station, "does not carry"},
		{"ndjson", `listen: ":8600", ` + station, "listen: name an address"},
		{"ndjson", `listen: "0.0.0.0:0", ` + station, "the port is missing"},
		{"ndjson", `listen: "0.0.0.0:1", peers: [example.org], ` + station, "peers: \"example.org\""},
		{"ndjson", `listen: "0.0.0.0:1", max_size: 70000, ` + station, "max_size"},
		{"ndjson", `listen: "0.0.0.0:1", stations: [{sensor: s, lat: .nan}]`, `station "s"`},
	} {
		got, err := sources.Builtin().Build(specs(t,
			"[{id: u, transport: {type: udp, "+c.options+"}, format: "+c.format+"}]"),
			sources.Env{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %s: %v, want %q", c.format, c.options, err, c.want)
		}
		if err == nil && (got[0].Trust != treaty.TrustNetwork || len(got[0].Stations) != 1 ||
			got[0].Stations[0].Mode != treaty.ModeReal) {
			t.Errorf("%s: %+v", c.format, got[0])
		}
	}
}
